package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A killed leader is replaced immediately because, unlike a paused one, its process cannot return. */
class LeaderDeathIT {
    private static final Duration ELECTION_TIMEOUT_MIN = Duration.ofSeconds(60);

    /** The leader sends two heartbeats per timeout, so no election timeout can expire before this. */
    private static final Duration SILENCE_MIN = ELECTION_TIMEOUT_MIN.dividedBy(2);

    @Test
    void a_killed_leader_is_replaced_without_waiting_for_the_election_timeout() {
        try (LocalCluster cluster = LocalCluster.start(Scenario.spec("leader-death")
                        .setting("raft.election-timeout-min", ELECTION_TIMEOUT_MIN.toSeconds() + "s")
                        .setting("raft.election-timeout-max", ELECTION_TIMEOUT_MIN.toSeconds() * 2 + "s")
                        // n1 becomes a candidate first, so that the others have a leader to lose.
                        .setting("n1", "raft.election-timeout-min", "700ms")
                        .setting("n1", "raft.election-timeout-max", "1400ms"));
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            client.put("k", "before");
            Member leader = cluster.awaitLeader(TIMEOUT);
            assertThat(leader.id())
                    .as("those that are left wait long for silence")
                    .isEqualTo("n1");
            long killed = System.nanoTime();
            leader.kill();
            client.put("k", "after");
            assertThat(Duration.ofNanos(System.nanoTime() - killed)).isLessThan(SILENCE_MIN);
        }
    }
}
