package io.ratiskv.server.raft.workaround;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Before a Ratis that appends and votes as the test wants. Its log holds entries up to 9, all of them on disk at first.
 */
class PeerRequestsTest {
    private static final long SLOW = 1;
    private static final long TERM = 4;

    private final List<String> done = new CopyOnWriteArrayList<>();
    private final CountDownLatch appending = new CountDownLatch(1);
    private final CountDownLatch goOn = new CountDownLatch(1);
    private final CompletableFuture<Void> written = new CompletableFuture<>();
    private volatile long syncedEnd = 9;
    private volatile boolean foundInLog;
    private volatile boolean grantsVotes = true;
    private volatile long replyTerm = TERM;
    private volatile long durableTermMax = TERM;
    private volatile Future<?> appendsBeforeSnapshot = CompletableFuture.completedFuture(null);
    private volatile InstallSnapshotResult installs = InstallSnapshotResult.SUCCESS;

    private final PeerRequests requests = new PeerRequests(ratis(), new Unguarded(), new PeerRequests.Disk() {
        @Override
        public long logEnd() {
            return 9;
        }

        @Override
        public long syncedEnd() {
            return syncedEnd;
        }

        @Override
        public void sync(long term) throws IOException {
            if (term > durableTermMax) {
                throw new IOException("the disk refuses term " + term);
            }
            done.add("term " + term + " and names synced");
        }

        @Override
        public void syncReceived(InstallSnapshotRequestProto piece) {
            done.add("piece synced");
        }
    });
    private final RaftServer guarded = requests.guarded();

    @AfterEach
    void let_everybody_end() {
        goOn.countDown();
    }

    @Test
    void entries_of_another_connection_wait_until_those_before_them_are_in_the_log() throws Exception {
        written.complete(null);
        CompletableFuture<Void> first = slowAppend();
        CompletableFuture<Void> second = CompletableFuture.runAsync(() -> append(2));
        awaitWaiting(second);
        goOn.countDown();
        second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        first.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(done).filteredOn(step -> step.startsWith("appended")).containsExactly("appended 1", "appended 2");
    }

    @Test
    void a_vote_waits_for_entries_that_may_forbid_it() throws Exception {
        CompletableFuture<Void> append = slowAppend();
        CompletableFuture<Void> vote = CompletableFuture.runAsync(this::vote);
        awaitWaiting(vote);
        goOn.countDown();
        vote.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        append.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(done).startsWith("appended 1", "voted");
    }

    @Test
    void heartbeats_are_answered_during_a_slow_append() throws Exception {
        CompletableFuture<Void> append = slowAppend();
        assertThat(guarded.appendEntriesAsync(AppendEntriesRequestProto.getDefaultInstance()))
                .isCompleted();
        goOn.countDown();
        append.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void a_resent_entry_is_not_acknowledged_before_its_first_copy_is_on_disk() {
        CompletableFuture<AppendEntriesReplyProto> first = append(9);
        foundInLog = true;
        CompletableFuture<AppendEntriesReplyProto> again = append(9);
        assertThat(again).isNotDone();
        written.complete(null);
        assertThat(first).isCompleted();
        assertThat(again).isCompleted();
    }

    @Test
    void an_entry_that_ratis_reports_as_written_too_early_is_acknowledged_only_after_the_sync() {
        written.complete(null);
        syncedEnd = 8;
        CompletableFuture<AppendEntriesReplyProto> reply = append(9);
        assertThat(reply).isNotDone();
        syncedEnd = 9;
        await().until(reply::isDone);
        assertThat(reply).isCompleted();
    }

    @Test
    void an_entry_that_was_truncated_from_the_log_is_not_acknowledged() {
        written.complete(null);
        assertThat(append(10)).isCompletedExceptionally();
    }

    @Test
    void a_snapshot_installation_is_notified_when_earlier_appends_are_written() throws Exception {
        append(5);
        lastPiece();
        assertThat(appendsBeforeSnapshot).isNotDone();
        written.complete(null);
        assertThat(appendsBeforeSnapshot).isDone();
    }

    @Test
    void a_rejected_piece_of_a_snapshot_is_answered_without_a_write() throws Exception {
        installs = InstallSnapshotResult.NOT_LEADER;
        lastPiece();
        assertThat(done).containsExactly("installed");
    }

    @Test
    void an_election_that_the_leader_asks_for_waits_until_earlier_entries_are_in_the_log() throws Exception {
        CompletableFuture<Void> append = slowAppend();
        CompletableFuture<Void> election = CompletableFuture.runAsync(this::startElection);
        awaitWaiting(election);
        goOn.countDown();
        election.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        append.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(done).containsExactly("appended 1", "startLeaderElection");
    }

    @Test
    void entries_and_votes_of_a_term_that_is_not_on_disk_are_not_answered_until_it_is() {
        written.complete(null);
        durableTermMax = TERM - 1;
        assertThat(append(9)).isCompletedExceptionally();
        assertThatThrownBy(this::vote).hasRootCauseMessage("the disk refuses term 4");
        durableTermMax = TERM;
        assertThat(append(9)).isCompleted();
    }

    @Test
    void a_vote_and_a_received_piece_are_answered_once_they_are_durable() throws Exception {
        vote();
        guarded.installSnapshot(InstallSnapshotRequestProto.getDefaultInstance());
        assertThat(done)
                .containsExactly(
                        "voted", "term 4 and names synced", "installed", "piece synced", "term 0 and names synced");
    }

    @Test
    void a_vote_is_refused_without_a_write_that_could_undo_the_vote_for_another_candidate() {
        grantsVotes = false;
        vote();
        assertThat(done).containsExactly("voted");
    }

    @Test
    void a_pre_vote_is_answered_without_a_write_that_could_undo_the_vote_for_this_member_itself() {
        vote(true);
        assertThat(done).containsExactly("voted");
    }

    @Test
    void a_vote_persists_the_term_of_the_candidate_and_not_a_later_term_of_this_member() {
        replyTerm = TERM + 1;
        vote();
        assertThat(done).containsExactly("voted", "term 4 and names synced");
    }

    private CompletableFuture<Void> slowAppend() throws InterruptedException {
        CompletableFuture<Void> append = CompletableFuture.runAsync(() -> append(SLOW));
        assertThat(appending.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return append;
    }

    /** Waits until it is queued; without a queue it would finish shortly. */
    private void awaitWaiting(CompletableFuture<Void> other) {
        await().until(() -> requests.isAwaited() || other.isDone());
    }

    private CompletableFuture<AppendEntriesReplyProto> append(long index) {
        try {
            return guarded.appendEntriesAsync(AppendEntriesRequestProto.newBuilder()
                    .setLeaderTerm(TERM)
                    .addEntries(LogEntryProto.newBuilder().setIndex(index))
                    .build());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void lastPiece() throws IOException {
        guarded.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                .setSnapshotChunk(SnapshotChunkProto.newBuilder().setDone(true))
                .build());
    }

    private void vote() {
        vote(false);
    }

    private void vote(boolean preVote) {
        try {
            guarded.requestVote(RequestVoteRequestProto.newBuilder()
                    .setCandidateTerm(TERM)
                    .setPreVote(preVote)
                    .build());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private void startElection() {
        try {
            guarded.startLeaderElection(StartLeaderElectionRequestProto.getDefaultInstance());
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private RaftServer ratis() {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(), new Class<?>[] {RaftServer.class}, (self, method, arguments) -> {
                    done.add(method.getName());
                    return null;
                });
    }

    private final class Unguarded implements PeerRequests.Handler {
        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            try {
                return appended(request);
            } catch (InterruptedException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public RequestVoteReplyProto vote(RequestVoteRequestProto request) {
            done.add("voted");
            return RequestVoteReplyProto.newBuilder()
                    .setTerm(replyTerm)
                    .setServerReply(RaftRpcReplyProto.newBuilder().setSuccess(grantsVotes))
                    .build();
        }

        @Override
        public InstallSnapshotReplyProto install(InstallSnapshotRequestProto request, Future<?> earlierAppends) {
            done.add("installed");
            appendsBeforeSnapshot = earlierAppends;
            return InstallSnapshotReplyProto.newBuilder().setResult(installs).build();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> appended(AppendEntriesRequestProto request)
            throws InterruptedException {
        if (request.getEntriesCount() == 0) {
            return CompletableFuture.completedFuture(AppendEntriesReplyProto.getDefaultInstance());
        }
        long index = request.getEntries(0).getIndex();
        if (index == SLOW) {
            appending.countDown();
            assertThat(goOn.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        }
        done.add("appended " + index);
        AppendEntriesReplyProto reply =
                AppendEntriesReplyProto.newBuilder().setMatchIndex(index).build();
        return foundInLog ? CompletableFuture.completedFuture(reply) : written.thenApply(ignored -> reply);
    }
}
