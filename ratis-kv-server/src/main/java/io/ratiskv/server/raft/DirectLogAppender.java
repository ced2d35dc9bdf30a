package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.raft.direct.FollowerConnection;
import io.ratiskv.server.raft.direct.FollowerLink;
import io.ratiskv.server.raft.direct.InFlightRequests;
import io.ratiskv.server.raft.direct.Purpose;
import io.ratiskv.server.runtime.RecentMinimum;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.grpc.metrics.GrpcServerMetrics;
import org.apache.ratis.metrics.Timekeeper;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends entries and heartbeats over the members' direct connections. Ratis' own loop sends everything else over gRPC:
 * snapshots, entries while there is no direct connection, and any heartbeat that becomes due, which none does while
 * direct heartbeats flow.
 *
 * <p><b>Entries</b> are sent inline by the thread that appended them, or that received the response which freed
 * capacity for them, so no other thread has to wake up. That thread may hold Ratis' lock and therefore never blocks.
 * The appender's thread does the sends that may block: large amounts, and the first entries on a connection. Those are
 * sent only after the last gRPC requests have their responses, so entries are never in flight on both transports.
 *
 * <p><b>Heartbeats</b> have their own connection and thread, so they wait neither for entries nor for a disk. Each
 * heartbeat is also sent on the connection for entries, which is therefore closed if it hangs, but not if only the
 * follower's disk does. A distant follower gets a further one there for each commit.
 *
 * <p>Responses that could confirm a read index are not passed to Ratis, because reads never go through Ratis.
 *
 * <p>Thread: any. {@link #turn} is held to take entries from the log and write them, and to change what is sent next.
 */
final class DirectLogAppender extends KvLogAppender {
    private static final Logger LOG = LoggerFactory.getLogger(DirectLogAppender.class);
    private static final long HEARTBEAT_CALL = 0;

    /** How often the connection for entries is probed when the heartbeat thread does not do it. */
    private static final long PROBE_MILLIS = 1_000;

    /** As many entries as are proposed at a time, and few enough to be in memory. */
    private static final long INLINE_ENTRIES_MAX = 16;

    /** The heartbeats of a few seconds, of which even a busy follower responds to one promptly. */
    private static final int ROUND_TRIP_SAMPLES = 12;

    /** With a nearer follower, a message for each commit would take a noticeable part of a write's time. */
    private static final long DISTANT_NANOS = 1_000_000;

    private final FollowerLink entries;
    private final FollowerLink heartbeats;
    private final int silenceMillisMax;
    private final long heartbeatMillis;
    private final GrpcServerMetrics metrics;
    private final Timekeeper latency;
    private final InFlightRequests inFlight = new InFlightRequests();
    private final ReentrantLock turn = new ReentrantLock();
    /** The connection for entries; null while they are sent over gRPC. */
    private volatile @Nullable FollowerConnection connection;
    /** The first write to that connection since its last response. */
    private volatile @Nullable Long unansweredSinceNanos;

    private volatile long announcedIndex;
    private volatile long roundTripNanos;
    /** Guarded by {@link #turn}. */
    private long lastCall = HEARTBEAT_CALL;

    DirectLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, Dialer dialer) {
        super(server, leader, follower, new TableInquiry(dialer, follower::getPeer));
        this.silenceMillisMax = RaftServerConfigKeys.Rpc.requestTimeout(
                        server.getRaftServer().getProperties())
                .toIntExact(TimeUnit.MILLISECONDS);
        // Ratis considers a heartbeat due after half the minimum election timeout.
        this.heartbeatMillis = Math.min(server.properties().minRpcTimeoutMs() / 3, silenceMillisMax / 4);
        this.metrics = new GrpcServerMetrics(server.getMemberId().toString());
        this.latency = metrics.getGrpcLogAppenderLatencyTimer(getFollowerId().toString(), false);
        this.entries = new FollowerLink(
                Purpose.ENTRIES,
                follower::getPeer,
                dialer,
                Math.max(silenceMillisMax, (int) (3 * PROBE_MILLIS)),
                this::exchangeEntries);
        this.heartbeats = new FollowerLink(
                Purpose.HEARTBEATS, follower::getPeer, dialer, silenceMillisMax, this::exchangeHeartbeats);
    }

    @Override
    public void run() throws IOException {
        try (entries;
                heartbeats) {
            entries.start();
            super.run();
        }
    }

    /**
     * A blocked write ignores the interrupt with which Ratis stops the appender, and would delay the switch to another
     * leader.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        entries.close();
        heartbeats.close();
        return super.stopAsync();
    }

    /**
     * While it installs a snapshot, Ratis 3.3.1 forgets entries that wait for the follower's disk and never responds to
     * them.
     */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo snapshot = super.shouldInstallSnapshot();
        if (snapshot != null) {
            turn.lock();
            try {
                inFlight.forget();
            } finally {
                turn.unlock();
            }
        }
        return snapshot;
    }

    /**
     * Called by Ratis' loop for the next request to send over gRPC. Sends the entries directly instead if there is a
     * connection.
     */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        turn.lock();
        try {
            if (connection == null) {
                return super.newAppendEntriesRequest(callId, heartbeat);
            }
            if (heartbeat || getHeartbeatWaitTimeMs() <= 0) {
                return super.newAppendEntriesRequest(callId, true);
            }
            if (maySendEntries()) {
                sendEntries(Long.MAX_VALUE);
            }
            return null;
        } finally {
            turn.unlock();
        }
    }

    @Override
    public void notifyLogAppender() {
        if (!inFlight.isProven() || !hasAppendEntries() || !sendInline()) {
            super.notifyLogAppender();
        }
        if (roundTripNanos >= DISTANT_NANOS) {
            announceCommit();
        }
    }

    /** Lets the follower serve its watches and reads before the next entry arrives, which repeats the commit index. */
    private void announceCommit() {
        long index =
                Math.min(getRaftLog().getLastCommittedIndex(), getFollower().getNextIndex() - 1);
        if (index <= announcedIndex || !turn.tryLock()) {
            return;
        }
        try {
            if (maySendInline()) {
                announcedIndex = index;
                probe(getLeaderState()
                        .newAppendEntriesRequestProto(
                                getFollower(), List.of(), getPrevious(index + 1), HEARTBEAT_CALL));
            }
        } catch (RuntimeException e) {
            LOG.debug("{}: cannot announce a commit", this, e); // As in sendInline.
        } finally {
            turn.unlock();
        }
    }

    /** Returns whether there is nothing left to do for the appender's thread. */
    private boolean sendInline() {
        if (!inFlight.hasRoom()) {
            return true; // The next response frees capacity and sends.
        }
        if (!turn.tryLock()) {
            return false;
        }
        try {
            return maySendInline() && sendEntries(Dialer.INLINE_BYTES_MAX);
        } catch (RaftLogIOException | RuntimeException e) {
            // This member is no longer the leader, or cannot read its log. That is not the appending thread's failure,
            // and the appender's thread will encounter it too.
            LOG.debug("{}: cannot send inline", this, e);
            return false;
        } finally {
            turn.unlock();
        }
    }

    /** A follower that lags further may need entries that must be read from disk, or a snapshot if they were purged. */
    private boolean maySendInline() {
        long next = getFollower().getNextIndex();
        return inFlight.isProven()
                && inFlight.bytes() < Dialer.INLINE_BYTES_MAX
                && next > getRaftLog().getStartIndex()
                && getRaftLog().getNextIndex() - next <= INLINE_ENTRIES_MAX;
    }

    /**
     * Sends entries while at most the given number of bytes is unacknowledged. Returns whether everything that may be
     * sent now was sent.
     */
    private boolean sendEntries(long unansweredBytesMax) throws RaftLogIOException {
        FollowerConnection to = connection;
        if (to == null) {
            return false;
        }
        while (hasAppendEntries() && inFlight.hasRoom()) {
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(++lastCall, false);
            if (request == null
                    || request.getEntriesCount() == 0
                    || inFlight.bytes() + request.getSerializedSize() > unansweredBytesMax) {
                return false;
            }
            onSent(request);
            write(to, request);
        }
        return true;
    }

    private void onSent(AppendEntriesRequestProto request) {
        long first = request.getEntries(0).getIndex();
        long last = first + request.getEntriesCount() - 1;
        Timekeeper.Context timer = latency.time();
        inFlight.add(new InFlightRequests.Request(
                lastCall, first, last, request.getSerializedSize(), System.nanoTime(), timer::stop));
        getFollower().updateNextIndex(last + 1);
        getFollower().updateLastRpcSendTime(false);
    }

    @Override
    Duration entriesSilence() {
        Long since = unansweredSinceNanos;
        return since == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - since);
    }

    private void write(FollowerConnection to, AppendEntriesRequestProto request) {
        if (unansweredSinceNanos == null) {
            unansweredSinceNanos = System.nanoTime();
        }
        try {
            to.write(request);
        } catch (IOException e) {
            LOG.debug("{}: cannot write", this, e);
            to.close(); // The reading thread detects the failure and resends the unacknowledged entries.
        }
    }

    private void exchangeEntries(FollowerConnection made) throws IOException, InterruptedException {
        heartbeats.start(); // A follower that does not support direct connections is greeted on only one of them.
        connection = made;
        try {
            while (true) {
                AppendEntriesReplyProto reply = made.read();
                unansweredSinceNanos = null;
                onAnswer(reply);
            }
        } catch (SocketTimeoutException e) {
            metrics.onRequestTimeout(getFollowerId().toString(), false);
            throw e;
        } finally {
            made.close(); // Before taking the lock, which a blocked write may hold.
            turn.lock();
            try {
                connection = null;
                inFlight.forget().ifPresent(oldest -> {
                    metrics.onRequestRetry();
                    getFollower().computeNextIndex(next -> Math.min(next, oldest));
                });
            } finally {
                turn.unlock();
            }
            notifyLogAppender();
        }
    }

    private void exchangeHeartbeats(FollowerConnection made) throws IOException, InterruptedException {
        RecentMinimum roundTrips = new RecentMinimum(ROUND_TRIP_SAMPLES);
        try {
            while (true) {
                AppendEntriesRequestProto heartbeat = newHeartbeat();
                getFollower().updateLastRpcSendTime(true);
                long sentNanos = System.nanoTime();
                made.write(heartbeat);
                if (inFlight.bytes() <= Dialer.INLINE_BYTES_MAX) {
                    probe(heartbeat);
                }
                AppendEntriesReplyProto reply = made.read();
                roundTripNanos = roundTrips.add(System.nanoTime() - sentNanos);
                onAnswer(reply);
                Thread.sleep(heartbeatMillis);
            }
        } finally {
            roundTripNanos = 0;
        }
    }

    @Override
    long roundTripNanos() {
        return roundTripNanos;
    }

    @Override
    void checkProgress() {
        super.checkProgress();
        FollowerConnection last = connection;
        if (last == null) {
            return;
        }
        if (inFlight.isOverdue(System.nanoTime())) {
            LOG.warn("{}: no response to entries for {}", this, InFlightRequests.AGE_MAX);
            last.close();
        } else {
            // The heartbeat thread does not probe if that might block, or if it has no connection itself.
            probe(newHeartbeat());
        }
    }

    /**
     * Only for entries sent over gRPC. On a direct connection, either the response arrives or the connection closes.
     */
    @Override
    void sendLastAgain() {
        turn.lock();
        try {
            if (inFlight.isEmpty()) {
                super.sendLastAgain();
            }
        } finally {
            turn.unlock();
        }
    }

    private void probe(AppendEntriesRequestProto heartbeat) {
        FollowerConnection to = connection;
        if (to != null && turn.tryLock()) {
            try {
                write(to, heartbeat);
            } finally {
                turn.unlock();
            }
        }
    }

    private AppendEntriesRequestProto newHeartbeat() {
        // The follower derives the commit index from this entry. It may still be in flight, unless nothing is in flight
        // afterwards.
        TermIndex previous = getPrevious(getFollower().getNextIndex());
        return getLeaderState()
                .newAppendEntriesRequestProto(
                        getFollower(), List.of(), hasPendingDataRequests() ? null : previous, HEARTBEAT_CALL);
    }

    private void onAnswer(AppendEntriesReplyProto reply) throws IOException, InterruptedException {
        FollowerInfo follower = getFollower();
        follower.updateLastRpcResponseTime();
        switch (reply.getResult()) {
            case SUCCESS -> {
                if (!reply.getIsHearbeat()) {
                    onTaken(reply.getMatchIndex());
                }
                getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
            }
            case INCONSISTENCY -> {
                // A rejected heartbeat needs no handling, because the next entries are rejected too.
                if (!reply.getIsHearbeat()) {
                    onRefused(reply);
                }
            }
            case NOT_LEADER -> {
                if (!onFollowerTerm(reply.getTerm())) {
                    throw new ProtocolException("it has another leader, or a later term");
                }
            }
            case UNRECOGNIZED -> throw new ProtocolException("a response that this build does not recognize");
        }
        notifyLogAppender();
    }

    private void onTaken(long last) {
        FollowerInfo follower = getFollower();
        if (!inFlight.isProven()) {
            follower.getErrorState().updateErrorCount(false);
        }
        inFlight.taken(last);
        metrics.onRequestSuccess(getFollowerId().toString(), false);
        if (follower.updateMatchIndex(last)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * Handles a rejection: the follower lacks earlier entries or already has these, and names the entry that it needs
     * next. The requests sent after this one were rejected too, and their responses are obsolete when they arrive.
     */
    private void onRefused(AppendEntriesReplyProto reply) throws IOException, InterruptedException {
        // The writing thread may be blocked on a follower that reads nothing, which only this thread can detect.
        if (!turn.tryLock(silenceMillisMax, TimeUnit.MILLISECONDS)) {
            throw new SocketTimeoutException("the follower is not reading");
        }
        try {
            OptionalLong first = inFlight.firstOf(reply.getServerReply().getCallId());
            if (first.isEmpty()) {
                return;
            }
            inFlight.forget();
            getFollower().setNextIndex(getNextIndexForInconsistency(first.getAsLong(), reply.getNextIndex()));
        } finally {
            turn.unlock();
        }
        metrics.onRequestInconsistency(getFollowerId().toString());
        getFollower().getErrorState().updateErrorCount(true); // Ratis' loop pauses for that.
    }

    @Override
    public boolean hasPendingDataRequests() {
        return super.hasPendingDataRequests() || !inFlight.isEmpty();
    }

    /** Whether entries may go over the connection now. */
    private boolean maySendEntries() {
        return inFlight.hasRoom() && !super.hasPendingDataRequests();
    }

    /** gRPC alone would always find something to do until it has a connection. */
    @Override
    public boolean shouldSendAppendEntries() {
        return connection == null
                ? super.shouldSendAppendEntries()
                : hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
    }

    /** A response ends the wait for capacity. */
    @Override
    public long getWaitTimeMs() {
        long wait = super.getWaitTimeMs();
        if (connection == null) {
            return wait;
        }
        return Math.min(maySendEntries() ? wait : getHeartbeatWaitTimeMs(), PROBE_MILLIS);
    }
}
