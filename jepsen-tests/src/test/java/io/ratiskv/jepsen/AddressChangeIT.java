package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.MovingHosts;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.nemesis.Nemesis;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members keep their host names and come back at different IP addresses. */
class AddressChangeIT {
    private static final int MISSING_ENTRIES_MIN = 20;

    /** Less than the two minutes after which TCP itself gives up a connection attempt to an old address. */
    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    /**
     * Only the successor can be elected, and only with the vote of a member that has moved. The successor was leader
     * earlier, so it has Raft connections to the old addresses. It is a follower while the voter moves, and so has no
     * reason to reconnect. The leader's last entries reach the successor but not the voter; then the leader fails.
     */
    @Test
    void a_candidate_reaches_a_voter_that_has_moved() {
        RequiredTools.require(Hosts.unavailable());
        underLoad(
                ClusterSpec.named("moved-voter")
                        .longElectionTimeouts()
                        .setting("storage.min-free-bytes", "0")
                        .hosts(),
                (cluster, operator) -> {
                    MovingHosts hosts = cluster.movingHosts().orElseThrow();
                    Member leader = cluster.awaitLeader(TIMEOUT);
                    List<Member> followers = cluster.members().stream()
                            .filter(member -> member != leader)
                            .toList();
                    Member successor = followers.get(0);
                    Member voter = followers.get(1);
                    moveLeadership(cluster, operator, successor);
                    moveLeadership(cluster, operator, leader);
                    hosts.takeOffline(voter);
                    startElsewhere(cluster, voter);

                    String leadersAddress = cluster.host(leader).address();
                    cluster.host(voter).dropFrom(leadersAddress);
                    await("the voter to fall behind")
                            .until(() -> appliedIndex(successor) - appliedIndex(voter) >= MISSING_ENTRIES_MIN);
                    hosts.takeOffline(leader);

                    assertThat(cluster.awaitLeader(RECOVERY_TIMEOUT).id()).isEqualTo(successor.id());
                    cluster.host(voter).acceptFrom(leadersAddress);
                    startElsewhere(cluster, leader);
                });
    }

    @Test
    @Tag("soak")
    void the_cluster_recovers_from_every_kind_of_address_change_in_network_namespaces() {
        RequiredTools.require(Hosts.unavailable());
        underLoad(Scenario.spec("address-change-hosts").hosts(), (cluster, operator) -> injectEveryKind(cluster));
    }

    @Test
    @Tag("soak")
    void the_cluster_recovers_from_every_kind_of_address_change_on_loopback() {
        underLoad(Scenario.spec("address-change-loopback"), (cluster, operator) -> injectEveryKind(cluster));
    }

    private static void injectEveryKind(LocalCluster cluster) {
        for (Nemesis nemesis : Nemeses.of(cluster).select("dns")) {
            // Each fault takes its four causes in turn.
            for (int seed = 0; seed < 4; seed++) {
                String description = nemesis.name() + ", " + nemesis.begin(new Random(TestSeed.get() + seed));
                nemesis.end();
                System.out.println(description);
                assertThat(nemesis.evidence()).as(description).isPresent();
            }
        }
    }

    private static void underLoad(ClusterSpec spec, BiConsumer<LocalCluster, KvClient> faults) {
        try (LocalCluster cluster = LocalCluster.start(spec.hostNames());
                Scenario scenario = new Scenario()) {
            scenario.assertConsistentDuring(
                    cluster, cluster::members, () -> faults.accept(cluster, scenario.client(cluster)));
            cluster.awaitSameState(TIMEOUT);
        }
    }

    private static void startElsewhere(LocalCluster cluster, Member member) {
        cluster.movingHosts().orElseThrow().startElsewhere(member, new Random(1));
        // The time that a JVM needs to start depends on the machine and does not count.
        Poll.until(member.id() + " to listen", LocalCluster.START_TIMEOUT, member::greeting);
        cluster.awaitServing(RECOVERY_TIMEOUT);
    }

    private static void moveLeadership(LocalCluster cluster, KvClient operator, Member to) {
        operator.admin().change(MembershipChange.moveLeader(to.id()));
        Poll.until(to.id() + " to lead", TIMEOUT, () -> cluster.leader().filter(leader -> leader == to));
        cluster.awaitServing(TIMEOUT);
    }

    private static long appliedIndex(Member member) {
        return Poll.until(member.id() + " to report its status", TIMEOUT, member::status)
                .getAppliedIndex();
    }
}
