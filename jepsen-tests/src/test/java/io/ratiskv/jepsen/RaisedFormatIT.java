package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.ProtocolMismatchException;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the transition from this version's log format to that of a next version, in which {@code protect} is new. */
class RaisedFormatIT {
    private static final int WRITES = 25;
    // Far longer than a restart of all members on a busy machine.
    private static final Duration TTL = Duration.ofMinutes(3);
    private static final int EXIT_OTHER_FORMAT = 4;

    // Over a minute. Run it when a format changes.
    @Test
    @Tag("soak")
    void an_upgraded_cluster_can_roll_back_until_the_operator_raises_the_log_format_and_keeps_its_history()
            throws IOException {
        try (LocalCluster cluster = LocalCluster.prepare(Scenario.spec("raised-format")
                        .setting("raft.log-segment-bytes", "8MiB")
                        .setting("raft.log-preserved-entries", "0"));
                Scenario scenario = new Scenario()) {
            for (Member member : cluster.members()) {
                startAs(member, ServerCommand.SERVER_MAIN);
            }
            cluster.awaitServing(TIMEOUT);
            KvClient client = scenario.client(cluster);
            Map<Long, String> past = new TreeMap<>();
            write(client, "first", past);
            Lease before = client.leases().grant(TTL, 7);

            restartAll(cluster);
            write(client, "upgraded", past);
            assertThatThrownBy(() -> client.admin().protect(KeyRange.prefix("rejected/")))
                    .isInstanceOf(ProtocolMismatchException.class)
                    .hasMessageContaining("raft.log-format=10");
            Member back = cluster.follower();
            restartAs(cluster, back, ServerCommand.SERVER_MAIN);
            write(client, "one went back", past);

            cluster.members().forEach(member -> member.set("raft.log-format", "10"));
            restartAll(cluster);
            awaitRaised(cluster, cluster.follower(), client);
            write(client, "raised", past);
            client.admin().protect(KeyRange.prefix("accepted/"));
            assertThat(before.state()).as("granted in the older format").isEqualTo(Lease.State.ALIVE);
            before.close();
            Lease overtaken = client.leases().grant(TTL, 7);
            client.leases().revoke(7);
            client.leases().grantOnce(TTL, 7);
            overtaken.close();
            assertThat(client.leases().list()).extracting(LeaseInfo::id).containsExactly(7L);

            Member lost = cluster.follower();
            cluster.awaitLeader(TIMEOUT).takeSnapshot(TIMEOUT);
            lost.killAndWipe();
            lost.start();
            cluster.awaitServing(lost, TIMEOUT);
            cluster.awaitSameState(TIMEOUT);
            past.forEach((revision, value) -> assertThat(valueAt(client, revision))
                    .as("as of revision %d", revision)
                    .isEqualTo(value));
        }
    }

    /** Until the version before refuses to start on what a member has: then the member is put back. */
    private static void awaitRaised(LocalCluster cluster, Member member, KvClient client) {
        ServerCommand present = member.command();
        AtomicInteger writes = new AtomicInteger(WRITES);
        Poll.until("the version before to refuse the store", TIMEOUT, () -> {
            // More each time: a new leader writes the old format until it has asked what the members read.
            for (int left = writes.getAndUpdate(count -> 2 * count); left > 0; left--) {
                client.put("raise", "");
            }
            stop(member);
            startAs(member, ServerCommand.SERVER_MAIN);
            int exit = Poll.until(
                    "the version before to serve or to end",
                    TIMEOUT,
                    () -> member.process().isAlive()
                            ? member.status().map(serves -> 0)
                            : Optional.of(member.process().awaitExit(TIMEOUT).orElseThrow()));
            stop(member);
            member.startNextAs(present).start();
            cluster.awaitServing(member, TIMEOUT);
            return exit == EXIT_OTHER_FORMAT ? Optional.of(exit) : Optional.empty();
        });
        assertThat(member.process().log()).contains("has format 10, but this build reads formats 2 to 9 only");
    }

    private static void write(KvClient client, String what, Map<Long, String> past) {
        for (int i = 0; i < WRITES; i++) {
            String value = what + " " + i;
            past.put(client.put("k", value).revision(), value);
        }
    }

    private static String valueAt(KvClient client, long revision) {
        return client.range(Range.key("k").atRevision(revision))
                .entries()
                .get(0)
                .valueText();
    }

    /** Restarts all members together as the next version. Mixed versions are tested where one member is rolled back. */
    private static void restartAll(LocalCluster cluster) {
        cluster.members().parallelStream().forEach(RaisedFormatIT::stop);
        cluster.members().forEach(member -> startAs(member, ServerCommand.NEXT_MAIN));
        cluster.awaitServing(TIMEOUT);
    }

    private static void restartAs(LocalCluster cluster, Member member, String mainClass) {
        stop(member);
        startAs(member, mainClass);
        cluster.awaitServing(member, TIMEOUT);
    }

    private static void startAs(Member member, String mainClass) {
        member.startNextAs(member.command().running(mainClass)).start();
    }

    private static void stop(Member member) {
        if (member.process().isAlive()) {
            member.process().terminate();
            assertThat(member.process().awaitExit(TIMEOUT)).isPresent();
        }
    }
}
