package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.testing.RequiredTools;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A firewall that refuses connections makes a running leader look crashed to one follower. */
@Tag("soak")
class RejectedConnectionsIT {
    /** Several election timeouts. */
    private static final Duration OBSERVED = Duration.ofSeconds(8);

    @Test
    void a_follower_whose_connections_are_refused_does_not_depose_the_leader() {
        RequiredTools.require(Hosts.unavailable());
        try (LocalCluster cluster = LocalCluster.start(
                        Scenario.specForElections("rejected-connections").hosts());
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            Member leader = cluster.awaitLeader(TIMEOUT);
            List<Member> followers =
                    cluster.members().stream().filter(one -> one != leader).toList();
            Member victim = followers.get(0);
            client.put("k", "before");
            long term = leader.status().orElseThrow().getTerm();

            // Nothing is written, so its log stays up to date and the other follower would vote for it.
            cluster.host(leader).rejectFrom(cluster.host(victim).address());
            cluster.host(victim).rejectFrom(cluster.host(leader).address());
            assertTermStays(leader, term);

            assertThat(cluster.host(victim).stopRejecting(cluster.host(leader).address()))
                    .isPositive();
            cluster.host(followers.get(1)).rejectFrom(cluster.host(victim).address());
            assertTermStays(leader, term);
            client.put("k", "after");
        }
    }

    private static void assertTermStays(Member leader, long term) {
        Awaitility.await()
                .during(OBSERVED)
                .atMost(OBSERVED.multipliedBy(3))
                .untilAsserted(() ->
                        assertThat(leader.status().orElseThrow().getTerm()).isEqualTo(term));
    }
}
