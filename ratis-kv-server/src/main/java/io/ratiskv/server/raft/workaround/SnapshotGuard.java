package io.ratiskv.server.raft.workaround;

import io.ratiskv.server.raft.disk.ConfigurationFile;
import io.ratiskv.server.raft.disk.IncomingSnapshot;
import io.ratiskv.server.raft.disk.KeptTables;
import io.ratiskv.server.raft.disk.ReceivedSnapshots;
import io.ratiskv.server.raft.disk.SnapshotFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the chunks of a snapshot as figure 13 of the Raft paper prescribes, and leaves only the files to Ratis.
 *
 * <ul>
 *   <li>A chunk from a former leader, or one that does not continue the current transfer, changes nothing.
 *   <li>If the log contains the snapshot's last entry, the log is kept and nothing is installed (step 6).
 *   <li>Otherwise the whole log is discarded (step 7). Ratis 3.3.1 deletes only the segments that end within the
 *       snapshot, so the conflicting entries from the snapshot's index on are truncated first.
 *   <li>The configuration changes only with the chunk that completes the snapshot, and is on disk before that chunk.
 *   <li>A snapshot replaces nothing unless all its files have arrived intact or were kept; see {@link KeptTables}.
 *   <li>Nor does it if it contradicts an entry that this member has committed; see {@link CommitGuard}.
 * </ul>
 *
 * <p>Test: {@code SnapshotGuardIT}. {@code docs/internals/ratis.md} describes what Ratis does instead.
 *
 * <p>Thread: one at a time, and not concurrently with a vote or a request with entries; see {@link PeerRequests}.
 */
final class SnapshotGuard {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotGuard.class);

    /** A disk that takes longer hangs; the leader then sends the snapshot again. */
    private static final Duration DISK_TIMEOUT = Duration.ofSeconds(5);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final RaftServer.Division division;
    private final RaftLog log;
    private final ConfigurationFile configuration;
    private final KeptTables keptTables;
    private final CommitGuard commits;
    private final AppendGuard appends;
    private final ReceivedSnapshots received;
    private @Nullable IncomingSnapshot incoming;
    private String transferId = "";
    private int nextChunk;
    private CompletableFuture<?> truncation = CompletableFuture.completedFuture(null);

    SnapshotGuard(
            RaftServer.Division division,
            ConfigurationFile configuration,
            KeptTables keptTables,
            CommitGuard commits,
            AppendGuard appends) {
        this.division = division;
        this.log = division.getRaftLog();
        this.configuration = configuration;
        this.keptTables = keptTables;
        this.commits = commits;
        this.appends = appends;
        this.received = new ReceivedSnapshots(
                division.getRaftStorage().getStorageDir().getRoot().toPath());
    }

    /** @param earlierAppends done once the entries that leaders have sent so far are written */
    InstallSnapshotReplyProto install(InstallSnapshotRequestProto request, Future<?> earlierAppends)
            throws IOException {
        if (!ResumedTransfer.isMarked(request)) {
            return install(request, false, earlierAppends);
        }
        InstallSnapshotReplyProto reply = install(ResumedTransfer.unmark(request), true, earlierAppends);
        return reply.hasRequestIndex()
                ? reply.toBuilder()
                        .setRequestIndex(request.getSnapshotChunk().getRequestIndex())
                        .build()
                : reply;
    }

    private InstallSnapshotReplyProto install(
            InstallSnapshotRequestProto request, boolean resumed, Future<?> earlierAppends) throws IOException {
        SnapshotChunkProto chunk = request.getSnapshotChunk();
        TermIndex last = TermIndex.valueOf(chunk.getTermIndex());
        commits.check(request.getServerRequest(), request.getLeaderTerm(), last);
        follow(request);
        boolean needed;
        synchronized (division) {
            if (!isFromLeader(request)) {
                return reply(request, InstallSnapshotResult.NOT_LEADER);
            }
            needed = log.getLastCommittedIndex() < last.getIndex() && !log.contains(last);
            if (needed) {
                requireInOrder(chunk);
            }
        }
        if (!needed) {
            return acknowledgeWithoutInstalling(request, last);
        }
        IncomingSnapshot snapshot = account(request, resumed);
        if (chunk.getDone()) {
            commits.check(request.getServerRequest(), request.getLeaderTerm(), snapshot.terms());
            return ElectionFence.of(division).reconfiguring(() -> complete(request, earlierAppends));
        }
        return division.getRaftServer()
                .installSnapshot(request.toBuilder()
                        .clearLastRaftConfigurationLogEntryProto()
                        .build());
    }

    /** Fails if the transfer cannot, or with its last chunk does not, result in a complete and intact snapshot. */
    private IncomingSnapshot account(InstallSnapshotRequestProto request, boolean resumed) throws IOException {
        IncomingSnapshot snapshot = incoming;
        // After a failure, the chunks that are still in flight are rejected too.
        incoming = null;
        if (request.getSnapshotChunk().getRequestIndex() == 0) {
            Set<SnapshotFile> kept = keptTables.takeFor(transferId);
            snapshot = resumed && kept.isEmpty() ? null : received.begin(request, kept);
        }
        if (snapshot == null) {
            throw new IOException(
                    "snapshot transfer " + transferId + " cannot be continued; the leader will start another");
        }
        snapshot.add(request);
        incoming = request.getSnapshotChunk().getDone() ? null : snapshot;
        return snapshot;
    }

    /**
     * Fails between the installation of a snapshot and the moment the state machine has loaded it. The log is empty
     * then, and Ratis 3.3.1 would compare a candidate's log with the previous snapshot.
     */
    void requireKnownLastEntry() throws IOException {
        if (log.getLastEntryTermIndex() != null) {
            return;
        }
        SnapshotInfo loaded = division.getStateMachine().getLatestSnapshot();
        if ((loaded == null ? RaftLog.INVALID_LOG_INDEX : loaded.getIndex()) < log.getSnapshotIndex()) {
            throw new IOException(
                    "this member does not vote until it has loaded the snapshot up to entry " + log.getSnapshotIndex());
        }
    }

    /** Lets Ratis recognize or reject the sender, by a heartbeat that has no other effect. */
    private void follow(InstallSnapshotRequestProto request) throws IOException {
        AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(request.getServerRequest())
                .setLeaderTerm(request.getLeaderTerm())
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .setInitializing(true)
                .build();
        CompletableFuture<?> reply = appends.append(heartbeat);
        try {
            reply.get(DISK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("cannot follow the leader of term " + request.getLeaderTerm(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while receiving a snapshot");
        }
    }

    private boolean isFromLeader(InstallSnapshotRequestProto request) {
        DivisionInfo info = division.getInfo();
        return info.isFollower()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && RaftPeerId.valueOf(request.getServerRequest().getRequestorId())
                        .equals(info.getLeaderId());
    }

    /** Ratis 3.3.1 compares only the chunk's number, so it would complete one transfer with a chunk of another. */
    private void requireInOrder(SnapshotChunkProto chunk) throws IOException {
        if (chunk.getRequestIndex() == 0) {
            transferId = chunk.getRequestId();
        } else if (!chunk.getRequestId().equals(transferId) || chunk.getRequestIndex() != nextChunk) {
            throw new IOException("chunk " + chunk.getRequestIndex() + " of snapshot transfer " + chunk.getRequestId()
                    + " does not continue the current transfer");
        }
        nextChunk = chunk.getRequestIndex() + 1;
    }

    private InstallSnapshotReplyProto acknowledgeWithoutInstalling(InstallSnapshotRequestProto request, TermIndex last)
            throws IOException {
        if (request.getSnapshotChunk().getDone()) {
            LOG.info("The leader's snapshot up to {} is not installed: this member has these entries.", last);
            awaitDisk(() -> log.getFlushIndex() >= last.getIndex());
        }
        return reply(request, InstallSnapshotResult.SUCCESS);
    }

    private InstallSnapshotReplyProto complete(InstallSnapshotRequestProto request, Future<?> earlierAppends)
            throws IOException {
        TermIndex last = TermIndex.valueOf(request.getSnapshotChunk().getTermIndex());
        synchronized (division) {
            if (!isFromLeader(request)) {
                return reply(request, InstallSnapshotResult.NOT_LEADER);
            }
            if (log.getTermIndex(last.getIndex()) != null) {
                // Safe even if the installation fails: these entries conflict with a committed one.
                LOG.info("The log conflicts with the leader's snapshot up to {} and is discarded.", last);
                truncation = appends.truncating(() -> log.truncate(last.getIndex()));
            }
        }
        // Ratis drops the log's pending disk operations when it installs; its files would then not match its memory.
        awaitDisk(
                () -> earlierAppends.isDone() && truncation.isDone() && log.getFlushIndex() >= log.getNextIndex() - 1);
        if (truncation.isCompletedExceptionally()) {
            throw new IOException(
                    "the conflicting log could not be truncated. Check the disk and restart this member.");
        }
        InstallSnapshotRequestProto completing = withConfigurationInSnapshot(request);
        configuration.storeWithReceivedSnapshot(completing);
        InstallSnapshotReplyProto reply;
        // Ratis adopts the configuration even if it rejects the sender, so the term must not change after this check.
        synchronized (division) {
            if (!isFromLeader(request)) {
                return reply(request, InstallSnapshotResult.NOT_LEADER);
            }
            reply = division.getRaftServer().installSnapshot(completing);
        }
        configuration.adoptReceived();
        return reply;
    }

    /**
     * A leader sends its current configuration, which may come from an entry after the snapshot. Ratis would forget
     * it with the next append, and return to the configuration from before the snapshot. Under the snapshot's index
     * it stays in force until the log supplies the next one.
     */
    private static InstallSnapshotRequestProto withConfigurationInSnapshot(InstallSnapshotRequestProto request) {
        LogEntryProto entry = request.getLastRaftConfigurationLogEntryProto();
        long snapshotIndex = request.getSnapshotChunk().getTermIndex().getIndex();
        return entry.getIndex() <= snapshotIndex
                ? request
                : request.toBuilder()
                        .setLastRaftConfigurationLogEntryProto(entry.toBuilder().setIndex(snapshotIndex))
                        .build();
    }

    private static void awaitDisk(BooleanSupplier written) throws IOException {
        long start = System.nanoTime();
        while (!written.getAsBoolean()) {
            if (System.nanoTime() - start >= DISK_TIMEOUT.toNanos()) {
                throw new IOException("the snapshot was not accepted: the log has not been written within "
                        + DISK_TIMEOUT.toSeconds() + " s. Check the disk.");
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private InstallSnapshotReplyProto reply(InstallSnapshotRequestProto request, InstallSnapshotResult result) {
        RaftRpcRequestProto header = request.getServerRequest();
        return InstallSnapshotReplyProto.newBuilder()
                .setServerReply(RaftRpcReplyProto.newBuilder()
                        .setRequestorId(header.getRequestorId())
                        .setReplyId(header.getReplyId())
                        .setRaftGroupId(header.getRaftGroupId())
                        .setCallId(header.getCallId())
                        .setSuccess(result == InstallSnapshotResult.SUCCESS))
                .setTerm(division.getInfo().getCurrentTerm())
                .setRequestIndex(request.getSnapshotChunk().getRequestIndex())
                .setResult(result)
                .build();
    }
}
