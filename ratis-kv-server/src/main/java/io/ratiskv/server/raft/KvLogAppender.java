package io.ratiskv.server.raft;

import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.membership.Group.Stall;
import io.ratiskv.server.raft.disk.KeptTablesResponse;
import io.ratiskv.server.raft.disk.SnapshotArchive;
import io.ratiskv.server.raft.disk.SnapshotVerifier;
import io.ratiskv.server.raft.workaround.CatchUpRetention;
import io.ratiskv.server.raft.workaround.ChunkBuffers;
import io.ratiskv.server.raft.workaround.EntriesToSend;
import io.ratiskv.server.raft.workaround.LostReplyDetector;
import io.ratiskv.server.raft.workaround.OutgoingFollower;
import io.ratiskv.server.raft.workaround.PreviousCommands;
import io.ratiskv.server.raft.workaround.ResumedTransfer;
import io.ratiskv.server.raft.workaround.Wakeups;
import io.ratiskv.server.storage.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.server.GrpcLogAppender;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the log to one follower as Ratis does, and works around these defects of its appender.
 *
 * <p><b>Failures.</b> Ratis 3.3.1 replaces a failed appender only if its follower is already a member. A new member
 * that is catching up would receive nothing more, so the change would either never end or admit a member that receives
 * no entries. Such an appender therefore restarts itself. A purge of the log is not a failure; see
 * {@link EntriesToSend}. An entry that stays unreadable stops this member if the others can do without it, because its
 * follower would never catch up.
 *
 * <p><b>Lost responses.</b> Reconnecting loses the responses in flight. Ratis 3.3.1 continues after the affected
 * entries and learns that they arrived only from the response to the next entry, because heartbeat responses do not
 * contain the end of the log. While entries are outstanding there is no next one, so replication would stall; a disk
 * that hangs for some seconds can cause this. The last entry is therefore resent; see {@link LostReplyDetector}.
 *
 * <p><b>Needless wakeups.</b> Ratis 3.3.1 wakes each appender for every entry, response and commit: 3.5 times for a
 * single write, with something to send only once. These wakeups dominate the cost of such a write. Worse, while the
 * maximum number of messages waits for a follower's disk, each round sends a heartbeat whose response triggers the next
 * round, thousands of times a second. A signal is therefore ignored if the appender would only wait again.
 *
 * <p><b>Useless snapshot transfers.</b> The files that a follower needs during and after a transfer are retained; see
 * {@link CatchUpRetention}. No snapshot is sent before the follower has responded to a heartbeat: Ratis 3.3.1 starts a
 * transfer to a follower that is down and waits 24 s for it, even if it restarts in the meantime. Nor is one
 * sent before its files are verified; see {@link TransferGate}. Nor while the members differ; see
 * {@link SnapshotConsent}.
 *
 * <p><b>Repeated transfers.</b> Ratis 3.3.1 sends every file of a snapshot in every transfer. The follower is therefore
 * asked first which tables it has, and these are omitted; see {@link TableInquiry}.
 */
class KvLogAppender extends GrpcLogAppender {
    static final String SILENT = "the new member does not respond at its Raft address; check that address";

    private static final Logger LOG = LoggerFactory.getLogger(KvLogAppender.class);
    private static final TimeDuration CHECK_INTERVAL = TimeDuration.ONE_SECOND;

    /** Bounds of one wait for a verification, which otherwise lasts until the next heartbeat is due. */
    private static final long VERIFY_WAIT_MILLIS_MIN = 10;

    private static final long VERIFY_WAIT_MILLIS_MAX = 500;

    /** A lack of file descriptors, for example, may pass. */
    private static final int READ_ATTEMPTS = 3;

    private final SnapshotVerifier verifier;
    private final SnapshotConsent consent;
    private final @Nullable TableInquiry inquiry;
    private final TransferGate gate = new TransferGate(this::prepare);
    private final EntriesToSend toSend;
    private final PreviousCommands previousCommands;
    private final KnownFollower known;
    private final OutgoingFollower outgoing;
    private final CatchUpRetention.Claim claim;
    private final CatchUpProgress progress = new CatchUpProgress(System::nanoTime);
    private final Wakeups wakeups = new Wakeups(this);
    // Only written by the appender's thread.
    private Timestamp lastCheck = Timestamp.currentTime();
    private final LostReplyDetector lostReplies = new LostReplyDetector(System::nanoTime);
    private boolean lastChunkSent;
    private int preparations;
    private volatile long unreadableIndex = -1;
    private int failedReads;
    /** The follower's tables of the snapshot that the gate prepares, or that is being sent. */
    private volatile CompletableFuture<KeptTablesResponse> kept = new CompletableFuture<>();

    private volatile CompletableFuture<?> preparation = CompletableFuture.completedFuture(null);
    private volatile @Nullable SnapshotInfo sent;
    private volatile boolean asksFirst;
    private volatile @Nullable Object unfinishedRead;

    /** @param inquiry null if the follower cannot be asked for its tables, and is sent all of them */
    KvLogAppender(
            RaftServer.Division server, LeaderState leader, FollowerInfo follower, @Nullable TableInquiry inquiry) {
        super(server, leader, follower);
        RaftProperties settings = server.getRaftServer().getProperties();
        this.toSend = new EntriesToSend(
                server.getRaftLog(),
                RaftServerConfigKeys.Log.Appender.bufferByteLimit(settings).getSize());
        this.previousCommands = new PreviousCommands(server);
        this.known = new KnownFollower(follower);
        this.outgoing = new OutgoingFollower(server, follower.getId());
        this.claim = ((KvStateMachine) server.getStateMachine()).retention().claim(known);
        this.verifier = ((KvStateMachine) server.getStateMachine()).verifier();
        this.consent = ((KvStateMachine) server.getStateMachine())
                .snapshotConsent(follower.getId().toString());
        this.inquiry = inquiry;
    }

    @Override
    public void run() throws IOException {
        Set<KvLogAppender> running = ((KvStateMachine) getServer().getStateMachine()).appenders();
        running.add(this);
        try {
            while (failsAndMustResume()) {
                CHECK_INTERVAL
                        .sleep(); // Pause, so that a permanent failure is not retried thousands of times a second.
                checkProgress();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            running.remove(this);
            abandonPreparation();
            claim.end();
        }
    }

    /** Runs Ratis' loop until it is stopped, or fails. */
    private boolean failsAndMustResume() throws IOException {
        try {
            super.run();
            return false;
        } catch (IOException | RuntimeException e) {
            // Stopping an appender interrupts its read, and the next leader may truncate the log.
            if (e instanceof RaftLogIOException && isRunning()) {
                onUnreadableLog(e);
                return true;
            }
            if (!isRunning() || getServer().getRaftConf().getPeer(getFollowerId()) != null) {
                throw e;
            }
            LOG.warn("Replication to new member {} failed and will resume shortly.", getFollowerId(), e);
            return true;
        }
    }

    /** A member cannot start again with a damaged log, so one that the cluster needs keeps serving. */
    private void onUnreadableLog(Exception e) {
        long index = getFollower().getNextIndex();
        failedReads = index == unreadableIndex ? failedReads + 1 : 1;
        unreadableIndex = index;
        String what = "The Raft log cannot be read from entry " + index + ", which another member needs. ";
        if (failedReads >= READ_ATTEMPTS && othersAreMajority()) {
            String advice = MachineFault.isCauseOf(e)
                    ? "Fix the fault of this machine, and start the member again."
                    : "Check the disk. Then, " + StoreException.REFILL + ".";
            ((KvStateMachine) getServer().getStateMachine()).faults().halt(what + advice, e);
        } else if (failedReads == 1) {
            LOG.error(
                    "{}The read is retried. If it keeps failing, take a backup before you restart this member.",
                    what,
                    e);
        }
    }

    /** Whether the follower waits for an entry that could not be read. Thread: any. */
    boolean isAtUnreadableEntry() {
        return unreadableIndex == getFollower().getNextIndex();
    }

    /** How long a new member has made no progress, and the probable cause. To be called periodically, on any thread. */
    Stall stall() {
        Duration stalled = progress.stalled(getFollower().getMatchIndex(), !preparation.isDone());
        String cause;
        boolean isSilent = known.silence().toMillis() > getServer().properties().maxRpcTimeoutMs();
        if (isSilent) {
            cause = SILENT;
        } else if (isAtUnreadableEntry()) {
            cause = "the leader cannot read entry " + unreadableIndex + " of its log";
        } else if (progress.transfers() > 0) {
            cause = "the snapshot does not arrive; check the disk and the log of the new member";
        } else {
            cause = consent.objection()
                    .map(why -> "the leader sends no snapshot: " + why)
                    .orElse("the new member responds, but receives no entries; see the logs of both members");
        }
        return new Stall(MemberId.parse(getFollowerId().toString()).name(), stalled, isSilent, cause);
    }

    /** How long the connection for entries has been without a response that is due; zero if that is unknown. */
    Duration entriesSilence() {
        return Duration.ZERO;
    }

    /** The shortest round trip of the latest heartbeats; 0 if it is unknown. Thread: any. */
    long roundTripNanos() {
        return 0;
    }

    /** Identifies the read of the log that is in progress. Thread: any. */
    Optional<Object> unfinishedRead() {
        return Optional.ofNullable(unfinishedRead);
    }

    private boolean othersAreMajority() {
        // Over gRPC, a follower whose entry is unreadable gets no heartbeat during the pause between two reads.
        long pauseMillis = CHECK_INTERVAL.toLong(TimeUnit.MILLISECONDS);
        long timeoutMillis = getServer().properties().maxRpcTimeoutMs();
        List<RaftPeerId> responsive = ((KvStateMachine) getServer().getStateMachine())
                .appenders().stream()
                        .filter(to -> to.known.silence().toMillis()
                                <= timeoutMillis + (to.isAtUnreadableEntry() ? pauseMillis : 0))
                        .map(KvLogAppender::getFollowerId)
                        .toList();
        RaftConfiguration conf = getServer().getRaftConf();
        return Stream.of(conf.getCurrentPeers(), conf.getPreviousPeers())
                .allMatch(voters -> voters.isEmpty()
                        || voters.stream()
                                        .filter(voter -> responsive.contains(voter.getId()))
                                        .count()
                                > voters.size() / 2);
    }

    /**
     * A leader that has removed itself closes its division under the division's lock, and waits there for its
     * appenders. One that is sending a snapshot needs that lock for each chunk, so it is left to end by itself.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> stopped = super.stopAsync();
        boolean closing = getServer().getInfo().getLifeCycleState().isClosingOrClosed();
        return closing && Thread.holdsLock(getServer())
                ? CompletableFuture.completedFuture(LifeCycle.State.CLOSING)
                : stopped;
    }

    /** The snapshot to send, if the follower needs one. */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        asksFirst = false;
        distrustIfRejected();
        if (super.shouldInstallSnapshot() == null) {
            claim.sent();
            abandonPreparation();
            return null;
        }
        if (getFollower()
                        .getLastRpcResponseTime()
                        .elapsedTime()
                        .compareTo(getServer().properties().rpcSlownessTimeout())
                > 0) {
            asksFirst = true;
            abandonPreparation();
            return null;
        }
        if (!consent.isGiven()) {
            withhold();
            return null;
        }
        SnapshotArchive.Stored snapshot = choose();
        if (snapshot == null) {
            return null;
        }
        if (!isPrepared(snapshot)) {
            asksFirst = true;
            return null;
        }
        BitSet omitted = BitSet.valueOf(kept.join().getKept().toByteArray());
        SnapshotInfo info = snapshot.without(omitted);
        LOG.info(
                "Sending the snapshot up to entry {} to {}: {} of {} bytes; it already has {} tables.",
                info.getIndex(),
                getFollowerId(),
                bytesOf(info),
                bytesOf(snapshot.info()),
                omitted.cardinality());
        progress.transferBegins(bytesOf(snapshot.info()) - bytesOf(info));
        sent = info;
        preparations = 0;
        return info;
    }

    /**
     * The first preparation may read the whole store, so the newest snapshot is chosen again after it. The second is
     * short and keeps its snapshot; otherwise frequent snapshots could postpone the transfer forever.
     */
    private SnapshotArchive.@Nullable Stored choose() {
        SnapshotArchive.Stored held = preparations > 1 ? claim.held() : null;
        return held != null ? held : claim.begin();
    }

    /** Sends only a heartbeat in this round, and pauses, because the follower's response begins the next one. */
    private void withhold() {
        asksFirst = true;
        abandonPreparation();
        claim.end();
        try {
            Thread.sleep(waitMillis());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private long waitMillis() {
        return Math.max(VERIFY_WAIT_MILLIS_MIN, Math.min(VERIFY_WAIT_MILLIS_MAX, getHeartbeatWaitTimeMs()));
    }

    private static long bytesOf(SnapshotInfo snapshot) {
        return snapshot.getFiles().stream().mapToLong(FileInfo::getFileSize).sum();
    }

    /** A follower that rejects the last chunk may have found a table that was damaged here after its verification. */
    private void distrustIfRejected() {
        SnapshotInfo last = sent;
        if (lastChunkSent && last != null && getFollower().getSnapshotIndex() != last.getIndex()) {
            verifier.distrust();
        }
        lastChunkSent = false;
    }

    /** Verifies the snapshot, and then asks the follower for its tables. Returns whether the snapshot is intact. */
    private CompletableFuture<Boolean> prepare(SnapshotArchive.Stored snapshot) {
        CompletableFuture<KeptTablesResponse> response = new CompletableFuture<>();
        kept = response;
        preparations++;
        CompletableFuture<Boolean> prepared = verifier.verify(snapshot).thenCompose(intact -> {
            if (intact && inquiry != null) {
                inquiry.ask(snapshot.manifest(), response);
            } else {
                response.complete(KeptTablesResponse.getDefaultInstance());
            }
            return response.thenApply(tables -> intact);
        });
        preparation = prepared;
        return prepared;
    }

    private void abandonPreparation() {
        gate.reset();
        preparations = 0;
        if (!kept.isDone()) {
            kept.cancel(false);
        }
    }

    /** The chunks of the transfer that {@link #shouldInstallSnapshot} has just prepared. */
    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        String resumedId = kept.join().getTransferId();
        boolean resumed = !resumedId.isEmpty();
        Iterable<InstallSnapshotRequestProto> chunks =
                super.newInstallSnapshotRequests(resumed ? resumedId : requestId, snapshot);
        RaftProperties settings = getServer().getRaftServer().getProperties();
        return () -> new Iterator<>() {
            private final ChunkBuffers buffers = new ChunkBuffers(settings);
            private final Iterator<InstallSnapshotRequestProto> remaining = chunks.iterator();

            @Override
            public boolean hasNext() {
                return remaining.hasNext();
            }

            @Override
            public InstallSnapshotRequestProto next() {
                if (!consent.isGiven()) {
                    // Ratis abandons the transfer.
                    throw new IllegalStateException("the members were found to differ during the transfer");
                }
                InstallSnapshotRequestProto chunk = buffers.copy(remaining.next());
                lastChunkSent = chunk.getSnapshotChunk().getDone();
                chunk.getSnapshotChunk()
                        .getFileChunksList()
                        .forEach(part -> progress.sent(part.getData().size()));
                if (lastChunkSent) {
                    progress.transferEnds();
                }
                return resumed ? ResumedTransfer.mark(chunk) : chunk;
            }
        };
    }

    private boolean isPrepared(SnapshotArchive.Stored snapshot) {
        TransferGate.Verdict verdict = gate.await(snapshot, waitMillis());
        if (verdict == TransferGate.Verdict.UNUSABLE) {
            claim.end();
            try {
                ((KvStateMachine) getServer().getStateMachine()).snapshotCannotBeSent();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        }
        return verdict == TransferGate.Verdict.INTACT;
    }

    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        long untilHeartbeat = getHeartbeatWaitTimeMs();
        if (heartbeat || asksFirst || untilHeartbeat <= 0) {
            return super.newAppendEntriesRequest(callId, true);
        }
        long first = getFollower().getNextIndex();
        TermIndex previous = getPrevious(first);
        if (previous == null
                && first > RaftLog.LEAST_VALID_LOG_INDEX
                && first != getFollower().getSnapshotIndex() + 1) {
            return null; // Purged: the next round sends a snapshot.
        }
        List<LogEntryProto> entries;
        unfinishedRead = new Object();
        try {
            entries = outgoing.sendable(toSend.from(first, () -> getHeartbeatWaitTimeMs() > untilHeartbeat / 2));
        } finally {
            unfinishedRead = null;
        }
        if (entries.isEmpty()) {
            return null;
        }
        AppendEntriesRequestProto request =
                getLeaderState().newAppendEntriesRequestProto(getFollower(), entries, previous, callId);
        // Once the follower has accepted entries of this leader, later ones continue the same history.
        return getFollower().getMatchIndex() < 0 ? previousCommands.addTo(request) : request;
    }

    /**
     * Ratis 3.3.1 knows the last entry of a snapshot only while that snapshot is the newest; otherwise it would
     * immediately send the next one.
     */
    @Override
    public @Nullable TermIndex getPrevious(long nextIndex) {
        TermIndex previous = super.getPrevious(nextIndex);
        SnapshotInfo last = sent;
        return previous == null && last != null && last.getIndex() == nextIndex - 1 ? last.getTermIndex() : previous;
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return wakeups;
    }

    /**
     * The caller has already changed what there is to send. Ignoring its signal does not delay heartbeats, which become
     * due without one.
     */
    @Override
    public void notifyLogAppender() {
        if (super.getWaitTimeMs() <= 0) {
            wakeups.signal();
        }
    }

    /** Asked by the appender's thread after every round, at least once in a heartbeat's time. */
    @Override
    public long getWaitTimeMs() {
        if (lastCheck.elapsedTime().compareTo(CHECK_INTERVAL) >= 0) {
            lastCheck = Timestamp.currentTime();
            checkProgress();
        }
        return Math.max(super.getWaitTimeMs(), outgoing.waitMillisMin());
    }

    /** About once a second, on the appender's thread. */
    void checkProgress() {
        if (getRaftLog().getNextIndex() - known.lacksFrom() <= RatisSettings.NEWCOMER_LACKS_MAX) {
            claim.end();
        }
        if (lostReplies.sendAgain(new LostReplyDetector.Progress(
                getFollower().getMatchIndex(),
                getFollower().getNextIndex(),
                getFollower().getCommitIndex(),
                getRaftLog().getNextIndex(),
                getRaftLog().getLastCommittedIndex()))) {
            sendLastAgain();
        }
    }

    /** Resends the last entry. */
    void sendLastAgain() {
        getFollower().computeNextIndex(next -> next - 1);
    }

    private record KnownFollower(FollowerInfo info) implements CatchUpRetention.Follower {
        @Override
        public String name() {
            return info.getId().toString();
        }

        /**
         * Unacknowledged entries may have to be resent. Before the first response, only the initial estimate is known.
         */
        @Override
        public long lacksFrom() {
            long match = info.getMatchIndex();
            return match < 0 ? info.getNextIndex() : Math.min(match + 1, info.getNextIndex());
        }

        @Override
        public Duration silence() {
            return Duration.ofMillis(info.getLastRpcResponseTime().elapsedTimeMs());
        }
    }
}
