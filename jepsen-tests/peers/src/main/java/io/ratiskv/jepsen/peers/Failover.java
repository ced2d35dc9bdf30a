package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/** Repeatedly kills the leader under load, and measures how long no write is acknowledged. */
final class Failover {
    /** The minimum number of acknowledged writes between two kills, so that each kill hits a healthy cluster. */
    private static final int WRITES_BETWEEN = 500;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final StoreCluster cluster;
    private final RetryingWriters writers;

    Failover(StoreCluster cluster, Target target, int keys, Duration attemptTimeout) {
        this.cluster = cluster;
        this.writers = new RetryingWriters(target, keys, attemptTimeout);
    }

    /** Returns, for each kill, the longest interval without an acknowledged write, in seconds. */
    List<Double> run(int trials) {
        List<Double> gaps = new ArrayList<>();
        try (writers) {
            writers.start();
            for (int i = 0; i < trials; i++) {
                writers.awaitMore(WRITES_BETWEEN);
                int leader = cluster.awaitLeader();
                writers.resetGap();
                cluster.processes().get(leader).kill();
                awaitAnotherLeader(leader);
                writers.awaitMore(WRITES_BETWEEN);
                gaps.add(writers.longestGapSeconds());
                cluster.start(leader);
                cluster.awaitServing(leader);
            }
        }
        return gaps;
    }

    private void awaitAnotherLeader(int killed) {
        Poll.until("a leader other than member " + killed, TIMEOUT, () -> {
            OptionalInt leader = cluster.leader();
            return leader.isPresent() && leader.getAsInt() != killed ? Optional.of(leader) : Optional.empty();
        });
    }
}
