package io.ratiskv.server.raft;

import static io.ratiskv.server.raft.ScriptedGroup.NO_ELECTIONS;
import static io.ratiskv.server.raft.ScriptedGroup.entry;
import static io.ratiskv.server.raft.ScriptedGroup.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.raft.disk.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower with entries 0 to 4 of term 1, none of them committed, is sent a snapshot in which n4 has replaced n3. */
class SnapshotGuardIT {
    private static final List<String> OLD_VOTERS = List.of("n1", "n2", "n3");
    private static final List<String> NEW_VOTERS = List.of("n1", "n2", "n4");
    private static final TermIndex LOG_END = TermIndex.valueOf(1, 4);

    private final HangingDisk disk = new HangingDisk();
    private final Semaphore applicable = new Semaphore(0);
    private ScriptedGroup group;

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        group = new ScriptedGroup(root);
        group.start(NO_ELECTIONS, new RaftParts() {
            @Override
            public void syncing(long index) {
                disk.syncing(index);
            }

            @Override
            public List<byte[]> apply(ReplicatedState state, long term, long index, CommandBatch batch) {
                applicable.acquireUninterruptibly();
                return RaftParts.super.apply(state, term, index, batch);
            }
        });
        group.append(1, null, -1, entry(1, 0), entry(1, 1), entry(1, 2), entry(1, 3), entry(1, 4));
    }

    @AfterEach
    void stop() throws Exception {
        disk.goOn();
        applicable.release(100);
        group.close();
        assertThat(group.faults).isEmpty();
    }

    @Test
    void a_log_that_conflicts_with_the_snapshot_is_discarded() throws Exception {
        send(snapshot(2, 2, 2));
        group.awaitApplied(2);

        assertThat(log().getLastEntryTermIndex()).isNull();
        assertThat(group.append(2, TermIndex.valueOf(2, 2), -1, entry(2, 3)).getResult())
                .isEqualTo(AppendResult.SUCCESS);
        group.restart();
        assertThat(log().getStartIndex()).isEqualTo(3);
        assertThat(log().getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(2, 3));
        assertThat(group.voters()).isEqualTo(NEW_VOTERS);
    }

    @Test
    void a_log_that_contains_the_last_entry_of_the_snapshot_is_kept_even_if_that_arrived_during_the_transfer()
            throws Exception {
        List<InstallSnapshotRequestProto> chunks = snapshot(2, 2, 5);
        send(allButLast(chunks));
        group.append(2, LOG_END, -1, entry(2, 5), entry(2, 6));

        assertThat(install(last(chunks))).isEqualTo(InstallSnapshotResult.SUCCESS);

        assertThat(log().getSnapshotIndex()).isEqualTo(-1);
        assertThat(group.append(2, TermIndex.valueOf(2, 6), -1, entry(2, 7)).getResult())
                .isEqualTo(AppendResult.SUCCESS);
        assertThat(group.voters()).isEqualTo(OLD_VOTERS);
    }

    @Test
    void chunks_from_the_leader_of_an_earlier_term_change_nothing() throws Exception {
        List<InstallSnapshotRequestProto> conflicting = snapshot(2, 2, 2);
        send(allButLast(conflicting));
        group.append(3, LOG_END, -1);

        assertThat(install(last(conflicting))).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(install(conflicting.get(0))).isEqualTo(InstallSnapshotResult.NOT_LEADER);
        assertThat(install(snapshot(2, 1, 2).get(0)))
                .as("of a snapshot that the log contains")
                .isEqualTo(InstallSnapshotResult.NOT_LEADER);

        assertUnchanged();
    }

    @Test
    void an_incomplete_transfer_changes_nothing_and_is_not_completed_by_a_chunk_of_another() throws Exception {
        List<InstallSnapshotRequestProto> abandoned = snapshot(2, 2, 2);
        send(allButLast(abandoned));
        send(allButLast(snapshot(2, 2, 2)));
        assertUnchanged();

        assertThatThrownBy(() -> install(last(abandoned))).hasMessageContaining("does not continue");

        assertUnchanged();
    }

    @Test
    void a_configuration_newer_than_the_snapshot_stays_in_force_when_earlier_entries_are_appended() throws Exception {
        send(group.snapshot(2, TermIndex.valueOf(2, 6), group.configuration(2, 9, "n1", "n2", "n4")));

        group.append(2, TermIndex.valueOf(2, 6), -1, entry(2, 7));

        assertThat(group.voters()).isEqualTo(NEW_VOTERS);
    }

    @Test
    void the_configuration_of_a_snapshot_is_recovered_if_the_log_was_dropped_before_it_was_stored() throws Exception {
        Path current = group.storage().resolve("current");
        List<Path> obstacles = List.of(current.resolve("raft-meta.conf.tmp"), current.resolve("raft-meta.conf.new"));
        for (Path obstacle : obstacles) {
            Files.createDirectories(obstacle.resolve("not empty"));
        }
        List<InstallSnapshotRequestProto> chunks = snapshot(2, 2, 6);
        send(allButLast(chunks));
        assertThatThrownBy(() -> install(last(chunks))).hasMessageContaining("raft-meta.conf");
        group.awaitApplied(6);
        for (Path obstacle : obstacles) {
            DurableFiles.deleteTree(obstacle);
        }

        group.restart();

        assertThat(group.voters()).isEqualTo(NEW_VOTERS);
    }

    @Test
    void the_installation_waits_for_entries_that_are_being_written() throws Exception {
        List<InstallSnapshotRequestProto> chunks = snapshot(2, 2, 9);
        send(allButLast(chunks));
        disk.hang();
        group.n1().appendEntriesAsync(group.appendRequest(2, LOG_END, -1, entry(1, 5)));
        eventually().until(disk::isWaitedFor);
        CompletableFuture<?> queued =
                group.n1().appendEntriesAsync(group.appendRequest(2, TermIndex.valueOf(1, 5), -1, entry(2, 6)));
        FutureTask<InstallSnapshotResult> installed = new FutureTask<>(() -> install(last(chunks)));
        Thread installer = new Thread(installed);
        installer.start();
        eventually()
                .until(() -> installed.isDone()
                        || Arrays.stream(installer.getStackTrace())
                                .anyMatch(frame -> frame.getMethodName().equals("awaitDisk")));
        assertThat(installed).isNotDone();

        disk.goOn();

        assertThat(queued).succeedsWithin(TIMEOUT);
        assertThat(installed.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(InstallSnapshotResult.SUCCESS);
    }

    @Test
    void a_candidate_that_lacks_the_entries_of_a_snapshot_gets_no_vote_while_the_snapshot_is_loaded() throws Exception {
        // The apply thread, which also loads snapshots, waits in entry 0.
        group.append(1, LOG_END, 0);
        eventually().until(applicable::hasQueuedThreads);
        send(snapshot(2, 2, 6));

        assertThatThrownBy(() -> group.grantsVote("n4", 3, TermIndex.valueOf(1, 1)))
                .hasMessageContaining("does not vote until");

        applicable.release();
        group.awaitApplied(6);
        assertThat(group.grantsVote("n4", 3, TermIndex.valueOf(1, 1))).isFalse();
        assertThat(group.grantsVote("n4", 4, TermIndex.valueOf(2, 6))).isTrue();
    }

    private void assertUnchanged() {
        assertThat(group.voters()).isEqualTo(OLD_VOTERS);
        assertThat(log().getLastEntryTermIndex()).isEqualTo(LOG_END);
        assertThat(log().getSnapshotIndex()).isEqualTo(-1);
        assertThat(group.storage().resolve("current/raft-meta.conf")).doesNotExist();
    }

    private List<InstallSnapshotRequestProto> snapshot(long leaderTerm, long lastTerm, long lastIndex)
            throws IOException {
        return group.snapshot(
                leaderTerm, TermIndex.valueOf(lastTerm, lastIndex), group.configuration(1, 1, "n1", "n2", "n4"));
    }

    private void send(List<InstallSnapshotRequestProto> chunks) throws IOException {
        for (InstallSnapshotRequestProto chunk : chunks) {
            assertThat(install(chunk)).isEqualTo(InstallSnapshotResult.SUCCESS);
        }
    }

    private InstallSnapshotResult install(InstallSnapshotRequestProto chunk) throws IOException {
        return group.n1().installSnapshot(chunk).getResult();
    }

    private static List<InstallSnapshotRequestProto> allButLast(List<InstallSnapshotRequestProto> chunks) {
        return chunks.subList(0, chunks.size() - 1);
    }

    private static InstallSnapshotRequestProto last(List<InstallSnapshotRequestProto> chunks) {
        return chunks.get(chunks.size() - 1);
    }

    private RaftLog log() {
        return group.division().getRaftLog();
    }
}
