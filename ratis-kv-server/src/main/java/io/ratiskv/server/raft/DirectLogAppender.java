package io.ratiskv.server.raft;

import io.ratiskv.server.raft.direct.Dialer;
import io.ratiskv.server.raft.direct.FollowerConnection;
import io.ratiskv.server.raft.direct.FollowerLink;
import io.ratiskv.server.raft.direct.Purpose;
import io.ratiskv.server.raft.direct.Unanswered;
import java.io.IOException;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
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
 * Sends entries and heartbeats over connections of our own. The rest is left to Ratis' loop, which sends over gRPC: snapshots,
 * entries while there is no connection, and each heartbeat that is due; none is while ours go.
 *
 * <p><b>Entries</b> are sent by whoever appended them, or received the answer that made room for them: no thread wakes up for
 * that. It may hold Ratis' lock, so it never waits. What may wait is sent by the appender's thread: much at once, and the first
 * entries over a connection. Before these, gRPC's last ones are answered, so that entries never go both ways at once.
 *
 * <p><b>Heartbeats</b> have a connection and a thread of their own, so that they wait neither for entries nor for a disk. Each
 * goes over the entries' connection as well. So that is given up if it hangs, and not if the follower's disk does.
 *
 * <p>Ratis is not told of answers here that could confirm a read index: reads never go through Ratis.
 *
 * <p>Thread: any; under {@link #turn} entries are taken from the log and written, and what goes next is changed.
 */
final class DirectLogAppender extends KvLogAppender {
    private static final Logger LOG = LoggerFactory.getLogger(DirectLogAppender.class);
    private static final long HEARTBEAT_CALL = 0;

    /** How often the connection for entries is tried, if not by the heartbeats' thread. */
    private static final long PROBE_MILLIS = 1_000;

    /** More than are proposed at a time, and so few that they are in memory. */
    private static final long AT_ONCE_ENTRIES_MAX = 16;

    private final FollowerLink entries;
    private final FollowerLink heartbeats;
    private final int silenceMillisMax;
    private final long heartbeatMillis;
    private final GrpcServerMetrics metrics;
    private final Timekeeper latency;
    private final Unanswered unanswered = new Unanswered();
    private final ReentrantLock turn = new ReentrantLock();
    /** The one for entries; null: they go over gRPC. */
    private volatile @Nullable FollowerConnection connection;
    /** Guarded by {@link #turn}. */
    private long lastCall = HEARTBEAT_CALL;

    DirectLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower, Dialer dialer) {
        super(server, leader, follower);
        this.silenceMillisMax = RaftServerConfigKeys.Rpc.requestTimeout(
                        server.getRaftServer().getProperties())
                .toIntExact(TimeUnit.MILLISECONDS);
        // Ratis finds one due after half of the shortest election timeout.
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

    /** A write that waits does not heed the interrupt by which Ratis stops this, and holds up whoever follows another leader. */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        entries.close();
        heartbeats.close();
        return super.stopAsync();
    }

    /** While it installs a snapshot, Ratis 3.3.0 forgets entries that wait for the follower's disk, and never answers them. */
    @Override
    public @Nullable SnapshotInfo shouldInstallSnapshot() {
        SnapshotInfo snapshot = super.shouldInstallSnapshot();
        if (snapshot != null) {
            turn.lock();
            try {
                unanswered.forget();
            } finally {
                turn.unlock();
            }
        }
        return snapshot;
    }

    /** Asked by Ratis' loop for what to send over gRPC next. Entries are sent here instead, if there is a connection. */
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
            if (mayGoOn()) {
                sendEntries(Long.MAX_VALUE);
            }
            return null;
        } finally {
            turn.unlock();
        }
    }

    @Override
    public void notifyLogAppender() {
        if (!unanswered.isProven() || !hasAppendEntries() || !sendAtOnce()) {
            super.notifyLogAppender();
        }
    }

    /** Returns whether there is nothing left to do for the appender's thread. */
    private boolean sendAtOnce() {
        if (!unanswered.hasRoom()) {
            return true; // The next answer makes room, and sends.
        }
        if (!turn.tryLock()) {
            return false;
        }
        try {
            return mayGoAtOnce() && sendEntries(Dialer.AT_ONCE_BYTES_MAX);
        } catch (RaftLogIOException | RuntimeException e) {
            // This member leads no more, or cannot read its log. Whoever appended is not to blame; the
            // appender's thread will meet it, too.
            LOG.debug("{}: sends nothing at once", this, e);
            return false;
        } finally {
            turn.unlock();
        }
    }

    /** A follower that lacks more may need what has to be read from the disk, or was purged: then a snapshot. */
    private boolean mayGoAtOnce() {
        long next = getFollower().getNextIndex();
        return unanswered.isProven()
                && unanswered.bytes() < Dialer.AT_ONCE_BYTES_MAX
                && next > getRaftLog().getStartIndex()
                && getRaftLog().getNextIndex() - next <= AT_ONCE_ENTRIES_MAX;
    }

    /** Returns whether all that may be sent now is sent: as long as no more than so many bytes wait for answers. */
    private boolean sendEntries(long unansweredBytesMax) throws RaftLogIOException {
        FollowerConnection to = connection;
        if (to == null) {
            return false;
        }
        while (hasAppendEntries() && unanswered.hasRoom()) {
            AppendEntriesRequestProto request = super.newAppendEntriesRequest(++lastCall, false);
            if (request == null
                    || request.getEntriesCount() == 0
                    || unanswered.bytes() + request.getSerializedSize() > unansweredBytesMax) {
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
        unanswered.add(new Unanswered.Request(
                lastCall, first, last, request.getSerializedSize(), System.nanoTime(), timer::stop));
        getFollower().updateNextIndex(last + 1);
        getFollower().updateLastRpcSendTime(false);
    }

    private void write(FollowerConnection to, AppendEntriesRequestProto request) {
        try {
            to.write(request);
        } catch (IOException e) {
            LOG.debug("{}: cannot write", this, e);
            to.close(); // Whoever reads from it finds that out, and sends again what was not answered.
        }
    }

    private void exchangeEntries(FollowerConnection made) throws IOException, InterruptedException {
        heartbeats.start(); // A follower that does not understand these connections is greeted over one only.
        connection = made;
        try {
            while (true) {
                onAnswer(made.read());
            }
        } catch (SocketTimeoutException e) {
            metrics.onRequestTimeout(getFollowerId().toString(), false);
            throw e;
        } finally {
            made.close(); // Before the lock, which a write may hold that waits.
            turn.lock();
            try {
                connection = null;
                unanswered.forget().ifPresent(oldest -> {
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
        while (true) {
            AppendEntriesRequestProto heartbeat = newHeartbeat();
            getFollower().updateLastRpcSendTime(true);
            made.write(heartbeat);
            if (unanswered.bytes() <= Dialer.AT_ONCE_BYTES_MAX) {
                probe(heartbeat);
            }
            onAnswer(made.read());
            Thread.sleep(heartbeatMillis);
        }
    }

    @Override
    void look() {
        super.look();
        FollowerConnection last = connection;
        if (last == null) {
            return;
        }
        if (unanswered.isOverdue(System.nanoTime())) {
            LOG.warn("{}: entries were not answered for {}", this, Unanswered.AGE_MAX);
            last.close();
        } else {
            probe(newHeartbeat()); // The heartbeats' thread does not if it might have to wait, or has no connection
            // itself.
        }
    }

    /** Only for what went over gRPC: an answer that is due here comes, or the connection ends. */
    @Override
    void sendLastAgain() {
        turn.lock();
        try {
            if (unanswered.isEmpty()) {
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
        // By this entry the follower knows what is committed. It may still be on its way, unless nothing is afterwards.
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
                // A refused heartbeat needs nothing: so are the next entries.
                if (!reply.getIsHearbeat()) {
                    onRefused(reply);
                }
            }
            case NOT_LEADER -> {
                if (!onFollowerTerm(reply.getTerm())) {
                    throw new ProtocolException("it has another leader, or a later term");
                }
            }
            case UNRECOGNIZED -> throw new ProtocolException("an answer that this build does not know");
        }
        notifyLogAppender();
    }

    private void onTaken(long last) {
        FollowerInfo follower = getFollower();
        if (!unanswered.isProven()) {
            follower.getErrorState().updateErrorCount(false);
        }
        unanswered.taken(last);
        metrics.onRequestSuccess(getFollowerId().toString(), false);
        if (follower.updateMatchIndex(last)) {
            getLeaderState().onFollowerSuccessAppendEntries(follower);
        }
    }

    /**
     * The follower lacks entries before these, or has them already, and says what it needs next. Those sent after them were
     * refused as well; what it says of them is old by then.
     */
    private void onRefused(AppendEntriesReplyProto reply) throws IOException, InterruptedException {
        // Whoever writes may wait for a follower that reads nothing, which only this thread can find out.
        if (!turn.tryLock(silenceMillisMax, TimeUnit.MILLISECONDS)) {
            throw new SocketTimeoutException("the follower takes nothing");
        }
        try {
            OptionalLong first = unanswered.firstOf(reply.getServerReply().getCallId());
            if (first.isEmpty()) {
                return;
            }
            unanswered.forget();
            getFollower().setNextIndex(getNextIndexForInconsistency(first.getAsLong(), reply.getNextIndex()));
        } finally {
            turn.unlock();
        }
        metrics.onRequestInconsistency(getFollowerId().toString());
        getFollower().getErrorState().updateErrorCount(true); // Ratis' loop pauses for that.
    }

    @Override
    public boolean hasPendingDataRequests() {
        return super.hasPendingDataRequests() || !unanswered.isEmpty();
    }

    /** Whether entries may go over the connection now. */
    private boolean mayGoOn() {
        return unanswered.hasRoom() && !super.hasPendingDataRequests();
    }

    /** gRPC alone would always find something to do until it has a connection. */
    @Override
    public boolean shouldSendAppendEntries() {
        return connection == null
                ? super.shouldSendAppendEntries()
                : hasAppendEntries() || getHeartbeatWaitTimeMs() <= 0;
    }

    /** An answer ends the wait for room. */
    @Override
    public long getWaitTimeMs() {
        long wait = super.getWaitTimeMs();
        if (connection == null) {
            return wait;
        }
        return Math.min(mayGoOn() ? wait : getHeartbeatWaitTimeMs(), PROBE_MILLIS);
    }
}
