package io.ratiskv.server.explorer;

import io.ratiskv.server.raft.RaftMemberConfig;
import io.ratiskv.server.raft.disk.MemberAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;

/**
 * The settings of one round's cluster. Timeouts are short, segments tiny and snapshots frequent, so that a few seconds
 * contain many elections, purges and snapshot installations.
 *
 * @param direct whether entries and heartbeats use the direct connections instead of gRPC
 * @param failover whether the members run {@link Failover}
 */
record Settings(
        int founders, boolean direct, int segmentBytes, int snapshotEveryEntries, int entriesKept, boolean failover) {
    static final String CLUSTER = "explorer";
    static final int ELECTION_MILLIS_MAX = 600;

    private static final int ENTRY_BYTES_MAX = 16 << 10;
    private static final int SNAPSHOTS_KEPT = 2;

    static Settings draw(Random random) {
        return new Settings(
                random.nextInt(4) == 0 ? 5 : 3,
                random.nextBoolean(),
                1024 << random.nextInt(4),
                20 << random.nextInt(4),
                random.nextInt(4) == 0 ? 30 : 0,
                false);
    }

    /** One to five founders; in half of the rounds, a member that lags receives the log instead of a snapshot. */
    static Settings drawOfAnySize(Random random) {
        return new Settings(
                List.of(1, 2, 3, 3, 3, 4, 5, 5).get(random.nextInt(8)),
                random.nextBoolean(),
                2048,
                random.nextBoolean() ? 60 : 100_000,
                0,
                true);
    }

    /** @param group empty for a member that joins later */
    RaftMemberConfig config(String raftId, int port, List<MemberAddresses> group) {
        return new RaftMemberConfig(
                CLUSTER,
                raftId,
                group,
                new RaftMemberConfig.Bind("127.0.0.1", port, null, direct),
                new RaftMemberConfig.Timeouts(
                        Duration.ofMillis(ELECTION_MILLIS_MAX / 2),
                        Duration.ofMillis(ELECTION_MILLIS_MAX),
                        Duration.ofMillis(1_500),
                        Duration.ofMinutes(5)),
                new RaftMemberConfig.Snapshots(snapshotEveryEntries, 1L << 30, SNAPSHOTS_KEPT),
                new RaftMemberConfig.Log(segmentBytes, entriesKept, ENTRY_BYTES_MAX),
                !group.isEmpty());
    }

    /** Scales the timeouts that a member does not derive from its election timeout. */
    static RaftProperties shortened(RaftProperties properties) {

        RaftServerConfigKeys.setStagingTimeout(properties, millis(5_000));
        GrpcConfigKeys.Server.setInstallSnapshotRequestTimeout(properties, millis(1_000));
        return properties;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
