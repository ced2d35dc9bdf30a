package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.membership.Group;
import io.ratiskv.server.membership.GroupMember;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.OldSnapshots;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests, over real Ratis, that a flipped bit in a snapshot is found when the snapshot is used. */
class DamagedSnapshotIT {
    @TempDir
    Path root;

    @Test
    void a_leader_replaces_a_damaged_snapshot_before_it_sends_one() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.electOnlyN1();
            group.start("n1");
            group.start("n2");
            flipBit(largest(snapshotThatReplacesTheLog(group), "MANIFEST-.*"));

            group.start("n3");

            group.awaitAllApplied();
            assertThat(group.member("n3").snapshots().last().index()).isPositive();
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void a_leader_with_a_damaged_table_transfers_leadership_instead_of_sending_it_and_keeps_its_vote()
            throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.start("n1");
            group.start("n2");
            Path table = largest(snapshotThatReplacesTheLog(group), ".*\\.sst");
            flipBit(table);
            String leader = group.leader();

            group.start("n3");

            group.awaitAllApplied();
            assertThat(group.leader()).isNotEqualTo(leader);
            group.stop(leader);
            RatisMember restarted = group.start(leader);
            // A leader that has not reconnected to it would step down without n3, and fail the write.
            await().until(() -> restarted.log().status().leaderId() != null);
            group.stop("n3");
            group.put("with the vote of the damaged member", 1);
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void a_leader_with_a_damaged_table_gives_up_leadership_while_a_new_member_waits_for_its_snapshot()
            throws Exception {
        try (LocalGroup group = new LocalGroup(root, 3)) {
            group.start("n1");
            group.start("n2");
            flipBit(largest(snapshotThatReplacesTheLog(group), ".*\\.sst"));
            String damaged = group.leader();
            GroupMember added = group.startOutside("n4");

            await().until(() -> {
                Group leader = group.member(group.leader()).group();
                List<GroupMember> from = leader.configuration().members();
                if (!from.contains(added)) {
                    List<GroupMember> to =
                            Stream.concat(from.stream(), Stream.of(added)).toList();
                    var _ = leader.change(from, to);
                }
                return from.contains(added);
            });

            group.awaitAllApplied();
            assertThat(group.leader()).isNotEqualTo(damaged);
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void a_snapshot_is_read_at_a_start_only_if_the_store_is_rebuilt_from_it() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 1)) {
            group.start("n1");
            group.put("a", 10);
            snapshot(group);
            group.put("b", 10);
            Path newest = snapshot(group);
            long revision = group.member("n1").state().get().revision();
            group.stop("n1");
            flipBit(largest(newest, "OPTIONS-.*"));

            group.start("n1");
            group.leader();
            group.stop("n1");
            assertThat(newest).exists();

            DurableFiles.deleteTree(group.directoryOf("n1").resolve("store"));
            group.start("n1");
            group.awaitAllApplied();
            assertThat(newest.resolveSibling("damaged." + newest.getFileName())).exists();
            assertThat(group.member("n1").state().get().revision()).isEqualTo(revision);
            assertThat(group.faults).isEmpty();
        }
    }

    @Test
    void a_table_that_is_damaged_before_its_snapshot_keeps_the_log_and_is_rebuilt_at_the_next_start() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 1)) {
            RatisMember member = group.start("n1");
            Path intact = snapshotThatReplacesTheLog(group);
            group.putIncompressible("new", 8);
            member.state().get().flush();
            long revision = member.state().get().revision();
            long logStart = member.division().getRaftLog().getStartIndex();
            flipBit(largest(group.directoryOf("n1").resolve("store"), ".*\\.sst"));

            assertThatThrownBy(() -> snapshot(group)).hasMessageContaining("damaged");
            await().until(() -> !group.faults.isEmpty());
            assertThat(group.faults).singleElement().asString().contains("rebuilds the store");
            assertThat(member.division().getRaftLog().getStartIndex()).isEqualTo(logStart);
            assertThat(intact).exists();

            group.stop("n1");
            member = group.start("n1");
            group.awaitAllApplied();
            assertThat(member.state().get().revision()).isEqualTo(revision);
            assertThat(snapshot(group)).isNotEqualTo(intact);
        }
    }

    @Test
    void a_member_that_cannot_rebuild_its_store_keeps_running_starts_again_and_purges_its_log() throws Exception {
        try (LocalGroup group = new LocalGroup(root, 1)) {
            group.start("n1");
            group.putIncompressible("old", 8);
            Path snapshot = snapshotThatReplacesTheLog(group);
            group.stop("n1");
            flipBit(largest(snapshot, ".*\\.sst"));
            OldSnapshots.certify(snapshot);

            RatisMember member = group.start("n1");
            group.putIncompressible("z", 8);
            long logStart = member.division().getRaftLog().getStartIndex();
            assertThatThrownBy(() -> snapshot(group)).hasMessageContaining("damaged");
            await().ignoreExceptions().until(() -> snapshot(group) != null);
            await().until(() -> member.division().getRaftLog().getStartIndex() > logStart);

            group.stop("n1");
            group.start("n1");
            group.put("zz", 1);
            assertThat(group.member("n1").state().get().damage().found()).isPresent();
            assertThat(group.faults).isEmpty();
        }
    }

    private static Path snapshotThatReplacesTheLog(LocalGroup group) throws Exception {
        for (int k = 0; k < 8; k++) {
            group.put("key " + k, LocalGroup.ENTRY_BYTES_MAX * 3 / 4);
        }
        Path snapshot = snapshot(group);
        await().until(() -> group.member(group.leader()).division().getRaftLog().getStartIndex() > 0);
        return snapshot;
    }

    private static Path snapshot(LocalGroup group) throws Exception {
        RatisMember leader = group.member(group.leader());
        leader.snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        return ((SnapshotArchive) leader.division().getStateMachine().getStateMachineStorage())
                .latest()
                .directory();
    }

    private static Path largest(Path directory, String nameRegex) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().matches(nameRegex))
                    .max(Comparator.comparingLong(file -> file.toFile().length()))
                    .orElseThrow();
        }
    }

    private static void flipBit(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[20] ^= 1;
        Files.write(file, bytes);
    }
}
