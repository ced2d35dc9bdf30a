package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.raft.disk.CommitMark;
import io.ratiskv.server.raft.disk.DataDirectoryException;
import io.ratiskv.server.raft.disk.DurableFiles;
import io.ratiskv.server.raft.disk.StoredHistory;
import io.ratiskv.server.raft.disk.TermHistory;
import io.ratiskv.server.raft.disk.WrittenDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower has committed entries 0 and 1 of term 1 and entries 2 and 3 of term 3. Entry 4 is not committed. */
class CommitGuardIT {
    private static final TermIndex COMMITTED = TermIndex.valueOf(3, 3);

    private ScriptedGroup group;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = new ScriptedGroup(root);
        group.start();
        group.append(3, null, 3, entry(1, 0), entry(1, 1), entry(3, 2), entry(3, 3), entry(3, 4));
        group.append(3, COMMITTED, 3);
        group.awaitApplied(3);
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
    }

    @Test
    void a_leader_with_another_term_at_the_committed_index_stops_the_member_for_good() {
        assertStops(() -> group.append(4, TermIndex.valueOf(4, 3), 9));

        assertThatThrownBy(() -> OwnDisk.loss(group.directory()))
                .isInstanceOf(DataDirectoryException.class)
                .hasMessageContaining("has committed entry 3 of term 3, but the leader n2 has entry 3 of term 4");
    }

    @Test
    void a_leader_whose_log_is_shorter_stops_the_member() {
        assertStops(() -> group.append(4, TermIndex.valueOf(1, 1), 1, entry(4, 2)));
    }

    @Test
    void a_leader_with_an_earlier_term_after_the_committed_index_stops_the_member() {
        assertStops(() -> group.append(4, TermIndex.valueOf(2, 8), 8));
    }

    @Test
    void a_second_leader_of_the_same_term_with_other_commands_stops_the_member() {
        LogEntryProto.Builder other = entry(3, 2).toBuilder();
        other.getStateMachineLogEntryBuilder()
                .setLogData(ByteString.copyFrom(CommandBatch.newBuilder()
                        .setFormat(LogFormat.VERSION)
                        .setLogTimeMs(1)
                        .build()
                        .toByteArray()));

        assertStops(() -> group.append(3, TermIndex.valueOf(1, 1), 1, other.build()));
    }

    @Test
    void committed_entries_are_protected_after_a_crash_that_the_store_has_not_survived() throws Exception {
        eventually().until(() -> CommitMark.read(group.storage()).equals(COMMITTED));
        group.close();
        DurableFiles.deleteTree(group.directory().store());
        group.start();

        assertThatThrownBy(() -> group.append(4, TermIndex.valueOf(1, 1), 1, entry(4, 2)))
                .hasMessageContaining("has committed entry 3");

        assertThat(group.division().getRaftLog().contains(COMMITTED)).isTrue();
    }

    @Test
    void a_snapshot_from_another_history_replaces_nothing() throws Exception {
        assertStops(() -> install(snapshot(4, 9, 1, 1, 4, 4, 4, 4, 4, 4, 4)));

        group.restart();
        assertThat(group.member().snapshots().last().index()).isZero();
    }

    @Test
    void a_snapshot_from_a_second_leader_of_the_committed_term_replaces_nothing(@TempDir Path other) throws Exception {
        assertStops(() -> install(snapshotOfLog(other, 1)));
    }

    @Test
    void a_snapshot_with_other_commands_is_rejected_even_after_the_local_log_was_purged(@TempDir Path other)
            throws Exception {
        group.append(4, COMMITTED, 3, entry(4, 4));
        group.member().snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        eventually().until(() -> group.division().getRaftLog().getStartIndex() > 3);

        assertThatThrownBy(() -> install(snapshotOfLog(other, 1))).hasMessageContaining("other commands");
    }

    @Test
    void a_snapshot_with_the_same_commands_is_installed(@TempDir Path other) throws Exception {
        install(snapshotOfLog(other, 0));

        group.awaitApplied(9);
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_snapshot_that_ends_before_the_committed_entry_in_a_later_term_stops_the_member() {
        assertStops(() -> install(snapshot(4, 2, 1, 1)));
    }

    @Test
    void a_snapshot_that_continues_the_committed_entries_is_installed() throws Exception {
        install(snapshot(4, 9, 1, 1, 3, 3, 4, 4, 4, 4, 4));

        group.awaitApplied(9);
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_snapshot_taken_here_records_the_terms_of_its_entries() throws Exception {
        group.member().snapshots().takeNow().get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        group.restart();

        TermHistory terms = ((KvStateMachine) group.division().getStateMachine()).snapshotTerms();
        assertThat(terms.nearest(1)).isEqualTo(TermIndex.valueOf(1, 1));
        assertThat(terms.nearest(2)).isEqualTo(TermIndex.valueOf(3, 2));
    }

    @Test
    void a_former_leader_a_repeated_request_and_a_replaced_uncommitted_entry_are_no_contradiction() throws Exception {
        assertThat(group.append(2, TermIndex.valueOf(2, 3), 1).getResult()).isEqualTo(AppendResult.NOT_LEADER);
        group.append(3, TermIndex.valueOf(1, 0), 0, entry(1, 1), entry(3, 2));
        assertThat(group.append(4, TermIndex.valueOf(4, 4), 3).getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(group.append(4, COMMITTED, 3, entry(4, 4)).getResult()).isEqualTo(AppendResult.SUCCESS);

        assertThat(group.faults).isEmpty();
    }

    private void assertStops(ThrowingCallable request) {
        assertThatThrownBy(request).isInstanceOf(IOException.class);
        assertThat(group.faults).singleElement().asString().contains("A leader contradicts", "only copy");
        assertThat(group.division().getRaftLog().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(3, 4));
        assertThat(group.member().state().get().applied().index()).isEqualTo(3);
    }

    /** @param terms of the entries before the last */
    private List<InstallSnapshotRequestProto> snapshot(long term, long index, long... terms) throws IOException {
        TermIndex last = TermIndex.valueOf(term, index);
        return group.snapshot(
                term,
                last,
                group.configuration(1, 0, "n1", "n2", "n3"),
                TermHistory.NONE.upTo(last, at -> TermIndex.valueOf(terms[(int) at], at)));
    }

    /** Its log has the committed terms and indexes, and with log time 0 also the same commands. */
    private List<InstallSnapshotRequestProto> snapshotOfLog(Path root, long logTimeOfTerm3) throws IOException {
        CommandBatch same =
                CommandBatch.newBuilder().setFormat(LogFormat.VERSION).build();
        WrittenDisk disk = new WrittenDisk(root);
        disk.segment(1, 0, 1, false, index -> same);
        disk.segment(
                3,
                2,
                3,
                false,
                index -> same.toBuilder().setLogTimeMs(logTimeOfTerm3).build());
        Path last = disk.segment(4, 4, 9, true, index -> same);
        return group.snapshot(
                4,
                TermIndex.valueOf(4, 9),
                group.configuration(1, 0, "n1", "n2", "n3"),
                StoredHistory.read(last.getParent().getParent(), 9));
    }

    private void install(List<InstallSnapshotRequestProto> chunks) throws IOException {
        for (InstallSnapshotRequestProto chunk : chunks) {
            group.n1().installSnapshot(chunk);
        }
    }
}
