package io.ratiskv.server.raft.workaround;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/**
 * Serializes the requests of other members that modify this member's disk, and delays each response until everything
 * that it acknowledges is durable. It sits between Raft's transport and Ratis.
 *
 * <p><b>One request at a time</b>, as in the Raft paper. Ratis 3.3.1 checks under its lock whether entries match the
 * log, but appends them outside it. In between, entries from another connection may be appended, even from the next
 * leader, and the delayed entries would then truncate them although they were acknowledged. Or the member may grant a
 * vote that the delayed entries would have forbidden. Two appends that overlap inside the log fail with an error, which
 * happens after a leader reconnects to a member whose disk stalled. A leader's request to start an election also waits,
 * or entries could be appended after this member has won. Heartbeats bypass the queue: they append nothing, and must
 * arrive while entries wait for the disk.
 *
 * <p><b>Durable before acknowledged.</b> Ratis 3.3.1 immediately acknowledges entries that it finds in its log, even if
 * their first copy has not been written yet; a response therefore waits for all earlier entries, from any connection.
 * After a truncation, Ratis treats new entries as written when they are not, so the log is checked too. It never syncs
 * the directory of its files (see {@code DurableNames}). It also keeps a term in memory that it failed to write, and
 * accepts entries in that term; after a restart it would be back in the earlier term, whose leader might truncate them.
 *
 * <p>A vote is rejected without a write, because a rejection promises nothing.
 *
 * <p>Tests: {@code PeerRequestsTest}, {@code HangingVoteIT}. Can go when Ratis appends, votes and responds under one
 * lock.
 *
 * <p>Thread: gRPC's and those of {@code DirectPort}; each waits while another's request is handled.
 */
public final class PeerRequests {
    private static final Executor SOON = CompletableFuture.delayedExecutor(5, TimeUnit.MILLISECONDS);

    private final RaftServer server;
    private final Handler handler;
    private final Disk disk;
    private final ReentrantLock turn = new ReentrantLock(true);
    /** Completes when all appended entries are on disk or were refused. Guarded by {@link #turn}. */
    private CompletableFuture<?> earlier = CompletableFuture.completedFuture(null);

    /** What of this member's log and its surroundings is durable. */
    public interface Disk {
        /** Index of the last entry of the log, on disk or not. */
        long logEnd() throws IOException;

        /** Index up to which the log was written and synced. */
        long syncedEnd() throws IOException;

        /** Makes this term and the vote in it durable, unless it or a later term already is. */
        void sync(long term) throws IOException;

        /** Makes durable what came with a piece of a snapshot. */
        void syncReceived(InstallSnapshotRequestProto piece) throws IOException;
    }

    /** Handles the requests. Heartbeats come on any thread, all others one at a time. */
    public interface Handler {
        /** Waits until the member can take the request's entries. Other requests are handled meanwhile. */
        default void admit(@SuppressWarnings("unused") AppendEntriesRequestProto request) // unlimited by default
                throws IOException {}

        CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException;

        /** Returns the refusal of a vote that need not wait for its turn. Thread: any. */
        default Optional<RequestVoteReplyProto> refuseWithoutWaiting(
                @SuppressWarnings("unused") RequestVoteRequestProto request) // none by default
                throws IOException {
            return Optional.empty();
        }

        RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException;

        /** @param earlierAppends done once all entries that were appended are on disk, or were refused */
        InstallSnapshotReplyProto install(InstallSnapshotRequestProto request, Future<?> earlierAppends)
                throws IOException;
    }

    /** @param server receives all calls that the handler has no method for */
    public PeerRequests(RaftServer server, Handler handler, Disk disk) {
        this.server = server;
        this.handler = handler;
        this.disk = disk;
    }

    /** The server, to be given to the transport. */
    public RaftServer guarded() {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "appendEntriesAsync" -> append((AppendEntriesRequestProto) arguments[0]);
                    case "requestVote" -> vote((RequestVoteRequestProto) arguments[0]);
                    case "installSnapshot" -> install((InstallSnapshotRequestProto) arguments[0]);
                    case "startLeaderElection" -> passInTurn(method, arguments);
                    default -> pass(method, arguments);
                });
    }

    /** Whether a request is waiting for its turn. */
    boolean isAwaited() {
        return turn.hasQueuedThreads();
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() == 0) {
            return handler.append(request);
        }
        handler.admit(request);
        turn.lock();
        try {
            CompletableFuture<AppendEntriesReplyProto> own = handler.append(request);
            CompletableFuture<AppendEntriesReplyProto> inOrder = earlier.thenCompose(done -> own);
            earlier = inOrder.handle((reply, failure) -> null);
            return inOrder.thenCompose(reply -> onceDurable(reply, request.getLeaderTerm()));
        } finally {
            turn.unlock();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> onceDurable(AppendEntriesReplyProto reply, long term) {
        long acknowledged = reply.getMatchIndex();
        try {
            if (acknowledged > disk.syncedEnd()) {
                if (acknowledged > disk.logEnd()) {
                    throw new IOException("entry " + acknowledged + " was cut off before it was on disk");
                }
                return CompletableFuture.supplyAsync(() -> reply, SOON).thenCompose(later -> onceDurable(later, term));
            }
            disk.sync(term);
            return CompletableFuture.completedFuture(reply);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        Optional<RequestVoteReplyProto> refusal = handler.refuseWithoutWaiting(request);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        RequestVoteReplyProto reply;
        turn.lock();
        try {
            reply = handler.vote(request);
        } finally {
            turn.unlock();
        }
        // A pre-vote is not binding. This member may also start an election meanwhile, which writes its newer term
        // itself.
        if (reply.getServerReply().getSuccess() && !request.getPreVote()) {
            disk.sync(request.getCandidateTerm());
        }
        return reply;
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto piece) throws IOException {
        InstallSnapshotReplyProto reply;
        turn.lock();
        try {
            reply = handler.install(piece, earlier);
        } finally {
            turn.unlock();
        }
        if (reply.getResult() == InstallSnapshotResult.SUCCESS) {
            disk.syncReceived(piece);
            disk.sync(piece.getLeaderTerm());
        }
        return reply;
    }

    private Object passInTurn(Method method, Object[] arguments) throws Throwable {
        turn.lock();
        try {
            return pass(method, arguments);
        } finally {
            turn.unlock();
        }
    }

    private Object pass(Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
