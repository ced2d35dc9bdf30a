package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.ServerCommand;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * One of three members returns without its disk, with an old disk, or after its removal. Each test leaves three healthy
 * members.
 */
class ReturningMemberIT {
    private static LocalCluster cluster;
    private static Scenario scenario;
    private static KvClient client;

    @BeforeAll
    static void start() {
        cluster = LocalCluster.start(Scenario.spec("returning-member"));
        scenario = new Scenario();
        client = scenario.client(cluster);
    }

    @AfterAll
    static void stop() {
        scenario.close();
        cluster.close();
    }

    @Test
    void a_wiped_leader_rejoins_automatically_with_a_new_incarnation() {
        client.put("kept", "yes");
        Member leader = cluster.awaitLeader(TIMEOUT);
        Map<String, String> before = MembershipIT.incarnations(leader);

        leader.killAndWipe();
        leader.start();
        cluster.awaitServing(leader, TIMEOUT);
        cluster.awaitSameState(TIMEOUT);

        Map<String, String> after = MembershipIT.incarnations(leader);
        assertThat(after.get(leader.id())).isNotEqualTo(before.get(leader.id()));
        after.remove(leader.id());
        assertThat(before).containsAllEntriesOf(after);
        assertThat(client.get("kept").orElseThrow().valueText()).isEqualTo("yes");
    }

    @Test
    void a_member_with_an_older_copy_of_its_disk_does_not_use_it_and_is_refilled_automatically() {
        client.put("before", "1");
        Member member = cluster.follower();
        Map<String, String> before = MembershipIT.incarnations(member);
        member.kill();
        Path copy = member.dataDirectory().resolveSibling("copy");
        Directories.copy(member.dataDirectory(), copy);
        member.start();
        cluster.awaitServing(member, TIMEOUT);
        long copied = member.logEnd().orElseThrow();
        client.put("after", "2");
        await("another member to learn what " + member.id() + " has committed")
                .until(() -> cluster.members().stream()
                        .anyMatch(other -> !other.id().equals(member.id()) && other.knownCommitOf(member) > copied));

        member.killAndWipe();
        Directories.copy(copy, member.dataDirectory());
        member.start();
        cluster.awaitServing(member, TIMEOUT);

        assertThat(member.process().log()).contains("is older than what this member has acknowledged");
        await("a new incarnation of " + member.id())
                .until(() -> !MembershipIT.incarnations(member).get(member.id()).equals(before.get(member.id())));
        cluster.awaitSameState(TIMEOUT);
    }

    @Test
    void a_member_that_was_removed_while_it_was_down_is_added_again_with_the_log_that_it_has() {
        client.put("before", "the snapshot");
        Member away = cluster.follower();
        client.admin().snapshot(cluster.awaitLeader(TIMEOUT).endpoint());
        client.put("behind", "the snapshot");
        cluster.awaitSameState(TIMEOUT);
        String incarnation = MembershipIT.incarnations(away).get(away.id());
        away.kill();
        // Without its store it does not know how much of its log was committed.
        Directories.delete(away.dataDirectory().resolve("store"));
        assertThat(client.admin().change(MembershipChange.remove(away.id()))).isTrue();
        // If it asked for votes before it is added, it would learn of its removal, exit and give up its log.
        ServerCommand usual = away.command();
        away.set("raft.election-timeout-min", "60s").set("raft.election-timeout-max", "120s");
        away.start();

        await("the removed member to respond")
                .ignoreExceptions()
                .until(() -> client.admin().change(MembershipIT.adding(away)));

        cluster.awaitServing(away, TIMEOUT);
        cluster.awaitSameState(TIMEOUT);
        assertThat(MembershipIT.incarnations(away)).containsEntry(away.id(), incarnation);

        // The other tests need its usual election timeout.
        away.kill();
        away.startNextAs(usual).start();
        cluster.awaitServing(away, TIMEOUT);
    }

    @Test
    @Tag("soak")
    void an_idle_follower_that_lost_its_disk_recovers_and_recovers_again_when_all_restart_with_its_old_disk() {
        client.put("idle", "before");
        cluster.members().forEach(member -> client.admin().snapshot(member.endpoint()));
        Member member = cluster.follower();
        Path oldDisk = member.dataDirectory().resolveSibling("old-incarnation");
        member.kill();
        Directories.move(member.dataDirectory(), oldDisk);
        member.start();
        cluster.awaitServing(member, TIMEOUT);
        client.put("idle", "after");
        cluster.awaitSameState(TIMEOUT);

        cluster.members().forEach(Member::kill);
        Directories.delete(member.dataDirectory());
        Directories.move(oldDisk, member.dataDirectory());
        cluster.members().forEach(Member::start);

        // The outdated incarnation exits when it learns that it was replaced. Restart it, as a supervisor would.
        await(member.id() + " to serve")
                .ignoreExceptionsInstanceOf(IllegalStateException.class)
                .until(() -> {
                    if (!member.process().isAlive()) {
                        member.start();
                    }
                    cluster.awaitServing(member, Duration.ofSeconds(5));
                    return true;
                });
        cluster.awaitServing(TIMEOUT);
        cluster.awaitSameState(TIMEOUT);
        assertThat(client.get("idle").orElseThrow().valueText()).isEqualTo("after");
    }
}
