package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.jepsen.cluster.Directories;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.FileDamage;
import io.ratiskv.jepsen.fault.LogFiles;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.nemesis.Nemesis;
import io.ratiskv.testing.TestSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of three members loses entries that it has acknowledged while a second member is down. */
class ForgottenEntriesIT {
    private static final int FAULT = 1;
    private static final int REFUSED_DIRECTORY = 4;

    @Test
    void a_member_that_has_lost_the_end_of_its_log_does_not_vote_and_heals_when_both_others_run() {
        inject("lost-log-tail");
    }

    @Test
    @Tag("soak")
    void a_member_whose_disk_was_rolled_back_does_not_vote_and_heals_when_both_others_run() {
        inject("rolled-back-disk");
    }

    private static void inject(String fault) {
        try (LocalCluster cluster = LocalCluster.start(Scenario.spec(fault))) {
            Nemesis nemesis = Nemeses.of(cluster).named(fault);
            nemesis.begin(new Random(TestSeed.get()));
            nemesis.end();

            assertThat(nemesis.evidence()).isPresent();
            cluster.awaitSameState(TIMEOUT);
            await("the data that was set aside to be deleted")
                    .until(() -> cluster.members().stream()
                            .noneMatch(member ->
                                    Files.exists(member.dataDirectory().resolve("earlier"))));
        }
    }

    @Test
    @Tag("soak")
    void an_old_copy_is_detected_when_a_witness_responds_after_the_start() {
        // The witness must not lead, or it would send the missing entries before it is asked.
        try (LocalCluster cluster = LocalCluster.start(Scenario.specForElections("late-witness")
                        .setting("n1", "raft.election-timeout-min", "60s")
                        .setting("n1", "raft.election-timeout-max", "120s"));
                Scenario scenario = new Scenario()) {
            Member witness = cluster.member("n1");
            Member victim = cluster.member("n2");
            Path copy = copyDisk(cluster, victim);
            long copied = victim.logEnd().orElseThrow();
            cluster.member("n3").kill();
            scenario.client(cluster).put("key", "acknowledged");
            await().until(() -> witness.knownCommitOf(victim) > copied);
            witness.process().pause();
            rollBack(victim, copy);
            victim.start();
            await().until(() -> victim.status().isPresent());

            witness.process().resume();

            assertThat(victim.process().awaitExit(TIMEOUT)).hasValue(FAULT);
            assertThat(victim.process().log()).contains("n1 knows it to have had entry");
            witness.kill();
            witness.set("raft.election-timeout-min", "700ms").set("raft.election-timeout-max", "1400ms");
            cluster.members().forEach(Member::start);
            cluster.awaitServing(TIMEOUT);
            cluster.awaitSameState(TIMEOUT);
        }
    }

    @Test
    @Tag("soak")
    void the_only_member_with_a_lost_committed_entry_rejects_a_snapshot_exits_and_keeps_its_log() throws IOException {
        try (LocalCluster cluster = LocalCluster.start(
                        Scenario.specForElections("only-witness").setting("raft.log-preserved-entries", "0"));
                Scenario scenario = new Scenario()) {
            Member witness = cluster.member("n1");
            Member victim = cluster.member("n2");
            Member lagging = cluster.member("n3");
            KvClient client = scenario.client(cluster);
            Path copy = copyDisk(cluster, victim);
            // No election follows the loss of a follower, so the others will not reuse a term of the witness.
            moveLeader(client, witness);
            cluster.awaitSameState(TIMEOUT);
            lagging.kill();
            for (int i = 0; i < 5; i++) {
                client.put("lost/" + i, "acknowledged");
            }
            long last = witness.logEnd().orElseThrow();
            await().until(() -> LogFiles.committed(witness.dataDirectory()) >= last);
            witness.kill();
            rollBack(victim, copy);
            victim.start();
            lagging.start();
            cluster.awaitServing(TIMEOUT);
            KvClient later = scenario.client(cluster);
            for (int i = 0; i < 20; i++) {
                later.put("new/" + i, "acknowledged");
            }
            // A new term ends the segment, so that the snapshot purges it.
            Member leader = cluster.awaitLeader(TIMEOUT).id().equals(victim.id()) ? lagging : victim;
            moveLeader(later, leader);
            later.put("new/last", "acknowledged");
            long term = leader.status().orElseThrow().getTerm();
            leader.takeSnapshot(TIMEOUT);
            await("the log before term " + term + " to be purged")
                    .ignoreExceptions()
                    .until(() -> FileDamage.find(leader.dataDirectory(), "log_\\d+-\\d+")
                            .isEmpty());

            witness.start();

            assertThat(witness.process().awaitExit(TIMEOUT)).hasValue(FAULT);
            assertThat(witness.process().log()).contains("A leader contradicts a committed entry");
            witness.start();
            assertThat(witness.process().awaitExit(TIMEOUT)).hasValue(REFUSED_DIRECTORY);
            assertThat(LogFiles.committed(witness.dataDirectory())).isGreaterThanOrEqualTo(last);
            assertThat(FileDamage.find(witness.dataDirectory(), "log_.*")).isNotEmpty();
            assertThat(FileDamage.find(witness.dataDirectory(), "MANIFEST.ratiskv"))
                    .isEmpty();
        }
    }

    private static void moveLeader(KvClient client, Member to) {
        await(to.id() + " to lead")
                .ignoreExceptions()
                .untilAsserted(() -> client.admin().change(MembershipChange.moveLeader(to.id())));
    }

    private static Path copyDisk(LocalCluster cluster, Member member) {
        Path copy = member.dataDirectory().resolveSibling("copy");
        member.kill();
        Directories.copy(member.dataDirectory(), copy);
        member.start();
        cluster.awaitServing(TIMEOUT);
        return copy;
    }

    private static void rollBack(Member member, Path copy) {
        member.killAndWipe();
        Directories.move(copy, member.dataDirectory());
    }
}
