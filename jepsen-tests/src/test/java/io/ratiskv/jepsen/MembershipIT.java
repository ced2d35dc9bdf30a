package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.client.MembershipException;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.protocol.StatusResponse;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests membership changes with real processes. Members n1 to n3 form the cluster, and the others wait to be added. */
class MembershipIT {
    private static final Duration LONG = TIMEOUT.multipliedBy(2);

    @Test
    void the_history_stays_linearizable_while_members_are_added_replaced_and_removed() {
        try (LocalCluster cluster = cluster("linearizable", 5);
                Scenario scenario = new Scenario()) {
            KvClient operator = scenario.client(cluster);
            List<Member> current = new CopyOnWriteArrayList<>(cluster.members().subList(0, 3));

            scenario.assertConsistentDuring(cluster, () -> current, () -> {
                for (Member added : cluster.members().subList(3, 5)) {
                    change(operator, adding(added));
                    current.add(added);
                }
                assertThat(names(operator)).containsExactly("n1", "n2", "n3", "n4", "n5");

                Member leader = cluster.awaitLeader(TIMEOUT);
                current.remove(leader);
                Member dead = current.remove(0);
                dead.kill();
                change(operator, MembershipChange.remove(leader.id()));
                change(operator, MembershipChange.remove(dead.id()));
                assertThat(leader.process().awaitExit(TIMEOUT)).hasValue(0);
                List<String> remaining = current.stream().map(Member::id).toList();

                // The replacement runs at the address that the dead member has left.
                Member replaced = current.remove(0);
                replaced.kill();
                dead.killAndWipe();
                dead.set("member.id", replaced.id())
                        .set("cluster.bootstrap", "false")
                        .start();
                Poll.until("the replacement to listen", LONG, dead::status);
                change(operator, MembershipChange.replace(replaced.id(), dead.raftEndpoint(), dead.endpoint()));
                current.add(dead);

                current.forEach(member -> cluster.awaitServing(member, LONG));
                assertThat(names(operator)).isEqualTo(remaining);
            });
        }
    }

    // FormationTest of the server tries many more orders in every build.
    @Test
    @Tag("soak")
    void members_that_start_late_and_in_any_order_form_one_cluster() {
        try (LocalCluster cluster = prepared("any-order", 3);
                Scenario scenario = new Scenario()) {
            cluster.member("n3").start();
            await("n3 to have an identity")
                    .until(() ->
                            Files.exists(cluster.member("n3").dataDirectory().resolve("member.properties")));
            cluster.member("n1").start();
            cluster.member("n3").kill();
            cluster.member("n2").start();
            cluster.member("n3").killAndWipe();
            cluster.member("n3").start();
            cluster.awaitServing(LONG);

            assertThat(incarnations(cluster.member("n1")))
                    .isEqualTo(incarnations(cluster.member("n2")))
                    .isEqualTo(incarnations(cluster.member("n3")))
                    .hasSize(3);
        }
    }

    // As ChangePlanTest and MembershipServiceTest of the server do, without processes.
    @Test
    @Tag("soak")
    void unsafe_or_invalid_membership_changes_are_rejected_with_their_reason() {
        try (LocalCluster cluster = cluster("refused-changes", 3);
                Scenario scenario = new Scenario()) {
            KvClient client = scenario.client(cluster);
            Member leader = cluster.awaitLeader(TIMEOUT);
            Member dead = cluster.follower();

            refused(
                    client,
                    MembershipChange.add("n9", "127.0.0.1:1", "127.0.0.1:2"),
                    MembershipException.Reason.UNREACHABLE);
            refused(
                    client,
                    MembershipChange.add("n9", leader.raftEndpoint(), "127.0.0.1:2"),
                    MembershipException.Reason.ADDRESS_TAKEN);
            refused(
                    client,
                    MembershipChange.add(leader.id(), "127.0.0.1:1", "127.0.0.1:2"),
                    MembershipException.Reason.NAME_TAKEN);
            refused(client, MembershipChange.moveLeader("n9"), MembershipException.Reason.NOT_A_MEMBER);
            dead.kill();
            refused(client, MembershipChange.moveLeader(dead.id()), MembershipException.Reason.UNREACHABLE);
            Member alive = cluster.members().stream()
                    .filter(m -> m != dead && m != leader)
                    .findFirst()
                    .orElseThrow();
            refused(client, MembershipChange.remove(alive.id()), MembershipException.Reason.QUORUM);
            assertThat(client.admin().change(MembershipChange.remove(dead.id())))
                    .isTrue();
            assertThat(client.admin().change(MembershipChange.remove(alive.id())))
                    .isTrue();
            refused(client, MembershipChange.remove(leader.id()), MembershipException.Reason.LAST_VOTER);
        }
    }

    /** Starts a cluster that n1 to n3 form. Any further members are running and wait to be added. */
    private static LocalCluster cluster(String name, int members) {
        LocalCluster cluster = prepared(name, members);
        try {
            cluster.members().forEach(Member::start);
            for (Member member : cluster.members().subList(0, 3)) {
                cluster.awaitServing(member, LONG);
            }
            // A member that has just started may respond too slowly for a membership change.
            for (Member member : cluster.members()) {
                Poll.until(member.id() + " to respond", LONG, member::status);
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private static void change(KvClient admin, MembershipChange change) {
        assertThat(request(admin, change)).as("%s has an effect", change).isTrue();
        assertThat(request(admin, change)).as("its repetition has an effect").isFalse();
    }

    /** Repeats a refused change: on a busy machine, a running member can miss the leader's timeout. */
    private static boolean request(KvClient admin, MembershipChange change) {
        return await(change.toString())
                .atMost(LONG)
                .pollInSameThread()
                .ignoreExceptionsMatching(failure -> failure instanceof MembershipException refused
                        && (refused.reason() == MembershipException.Reason.UNREACHABLE
                                || refused.reason() == MembershipException.Reason.QUORUM))
                .until(() -> admin.admin().change(change), changed -> true);
    }

    private static LocalCluster prepared(String name, int members) {
        return LocalCluster.prepare(
                Scenario.spec("membership-" + name).members(members).founders(3));
    }

    private static void refused(KvClient client, MembershipChange change, MembershipException.Reason reason) {
        assertThatThrownBy(() -> client.admin().change(change))
                .isInstanceOfSatisfying(
                        MembershipException.class,
                        e -> assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason));
    }

    static MembershipChange adding(Member member) {
        return MembershipChange.add(member.id(), member.raftEndpoint(), member.endpoint());
    }

    private static List<String> names(KvClient client) {
        return client.admin().members().stream()
                .map(io.ratiskv.client.Member::id)
                .sorted(Comparator.naturalOrder())
                .toList();
    }

    /** The incarnation of each member, as this one knows it. */
    static Map<String, String> incarnations(Member member) {
        Optional<StatusResponse> status = member.status();
        return status.orElseThrow().getMembersList().stream()
                .collect(Collectors.toMap(
                        io.ratiskv.protocol.Member::getId, io.ratiskv.protocol.Member::getIncarnation));
    }
}
