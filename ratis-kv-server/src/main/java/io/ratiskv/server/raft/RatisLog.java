package io.ratiskv.server.raft;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.OutcomeUnknownException;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.raft.workaround.LeaderDisk;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.AlarmClock;
import java.io.IOException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.ResourceUnavailableException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the Raft log with Ratis: submits batches to this member's division and reports their outcomes.
 *
 * <p>If Ratis loses leadership after it has appended a request, it reports "not leader" although the entry may still
 * commit. The state machine therefore records the moment at which an entry is appended
 * ({@link PendingBatch#markAppended}), and any later failure is reported as an unknown outcome.
 *
 * <p>Batches are submitted directly to the division, because {@code RaftServer} would park the caller on a thread pool
 * for each one.
 */
final class RatisLog implements ReplicatedLog, Leadership {
    private static final Logger LOG = LoggerFactory.getLogger(RatisLog.class);

    /** What Ratis puts around an entry: term, index, client and call id. */
    private static final int HEADER_BYTES_MAX = 1024;

    /** The maximum delay in observing that an entry is on disk. */
    private static final long SAMPLE_INTERVAL_NANOS = AlarmClock.PACE.toNanos();

    private static final long[] NO_OTHERS = {};

    private final RaftServer.Division division;
    private final KvStateMachine machine;
    private final long entryBytesMax;
    private final LeaderDisk disk = new LeaderDisk();
    /** As of the last {@link #diskHoldsUp}, so that a sample need not copy the configuration. */
    private int voterCount;

    private volatile Alarm alarm = Alarm.NONE;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    /** The last completed call. The next request names it, so that Ratis evicts it from its retry cache immediately. */
    private final AtomicReference<@Nullable Long> answered = new AtomicReference<>();

    /** @param entryBytesMax Ratis' bound on an entry with its header */
    RatisLog(RaftServer.Division division, KvStateMachine machine, long entryBytesMax) {
        this.division = division;
        this.machine = machine;
        this.entryBytesMax = entryBytesMax;
    }

    @Override
    public CompletableFuture<List<byte[]>> propose(CommandBatch batch) {
        return propose(batch, new EntryStages());
    }

    @Override
    public CompletableFuture<List<byte[]>> propose(CommandBatch batch, EntryStages stages) {
        byte[] entry = batch.toByteArray();
        if (entry.length + HEADER_BYTES_MAX > entryBytesMax) {
            // Ratis would detect this only while appending; it then steps down and never releases the permit.
            return CompletableFuture.failedFuture(new NotAppendedException(
                    NotAppendedException.Reason.UNAVAILABLE,
                    "a batch of " + entry.length + " bytes does not fit an entry of " + entryBytesMax));
        }
        long callId = nextCallId.getAndIncrement();
        PendingBatch pending = new PendingBatch(batch, UnsafeByteOperations.unsafeWrap(entry), stages);
        machine.announce(callId, pending);
        alarm.by(System.nanoTime() + SAMPLE_INTERVAL_NANOS);
        CompletableFuture<RaftClientReply> reply;
        try {
            reply = ((RaftClientAsynchronousProtocol) division).submitClientRequestAsync(request(callId, pending));
        } catch (IOException | RuntimeException | Error e) {
            reply = CompletableFuture.failedFuture(e);
        }
        noteEndOfLog(pending);
        reply.whenComplete((answer, failure) -> settle(callId, pending, answer, failure));
        return pending.results();
    }

    /**
     * The entry is appended when submit returns. Another caller's later entry can make this stage appear slightly
     * later.
     */
    private void noteEndOfLog(PendingBatch pending) {
        try {
            pending.appendedUpTo(division.getRaftLog().getNextIndex() - 1);
        } catch (IllegalStateException closed) {
            // Ratis closes the log of a leader that was removed. Its reply states the outcome.
            LOG.debug("The log was closed during a proposal", closed);
        }
    }

    private RaftClientRequest request(long callId, PendingBatch entry) {
        RaftClientRequest.Builder request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(division.getId())
                .setGroupId(division.getGroup().getGroupId())
                .setCallId(callId)
                .setMessage(entry)
                .setType(RaftClientRequest.writeRequestType());
        Long previous = answered.getAndSet(null);
        if (previous != null) {
            request.setRepliedCallIds(List.of(previous));
        }
        return request.build();
    }

    private void settle(
            long callId, PendingBatch pending, @Nullable RaftClientReply answer, @Nullable Throwable failure) {
        machine.forget(callId);
        answered.set(callId);
        if (answer != null && answer.isSuccess()) {
            // The state machine has already completed the results, unless this member skipped the entry as already
            // applied.
            pending.results()
                    .completeExceptionally(
                            new OutcomeUnknownException("applied, but its responses are not available on this member"));
            return;
        }
        Throwable cause = failure != null
                ? JavaUtils.unwrapCompletionException(failure)
                : answer == null ? null : answer.getException();
        String text = String.valueOf(cause);
        if (pending.appended()) {
            pending.results().completeExceptionally(new OutcomeUnknownException("leadership was lost: " + text));
        } else {
            pending.results().completeExceptionally(new NotAppendedException(reasonOf(cause), text));
        }
    }

    private NotAppendedException.Reason reasonOf(@Nullable Throwable cause) {
        if (cause instanceof ResourceUnavailableException) {
            return NotAppendedException.Reason.OVERLOADED;
        }
        return division.getInfo().isLeader()
                ? NotAppendedException.Reason.UNAVAILABLE
                : NotAppendedException.Reason.NOT_LEADER;
    }

    @Override
    public LogStatus status() {
        DivisionInfo info = division.getInfo();
        // Read the term first. If leadership changes while the rest is read, the status has the older term, so a read
        // round that relies on it fails instead of succeeding wrongly.
        long term = info.getCurrentTerm();
        // A candidate whose elections are paused still remembers the leader that it has lost.
        RaftPeerId leaderId = info.isCandidate() ? null : info.getLeaderId();
        RaftPeer leader = leaderId == null ? null : division.getRaftConf().getPeer(leaderId);
        boolean running = info.getLifeCycleState() == LifeCycle.State.RUNNING;
        return new LogStatus(
                running ? roleOf(info) : LogStatus.Role.STARTING,
                term,
                running && info.isLeader() && info.isLeaderReady(),
                leaderId == null ? null : leaderId.toString(),
                leader == null ? null : leader.getClientAddress(),
                division.getRaftLog().getLastCommittedIndex(),
                info.getLastAppliedIndex());
    }

    @Override
    public long roundTripNanos() {
        RaftConfiguration conf = division.getRaftConf();
        int needed = conf.getCurrentPeers().size() / 2;
        // A follower that lags still responds to heartbeats, but commits wait for the others.
        long applied = division.getInfo().getLastAppliedIndex();
        long[] known = machine.appenders().stream()
                .filter(to -> conf.getPeer(to.getFollowerId()) != null
                        && to.getFollower().getMatchIndex() >= applied)
                .mapToLong(KvLogAppender::roundTripNanos)
                .filter(nanos -> nanos > 0)
                .sorted()
                .toArray();
        return needed == 0 || known.length < needed ? 0 : known[needed - 1];
    }

    private static LogStatus.Role roleOf(DivisionInfo info) {
        return switch (info.getCurrentRole()) {
            case LEADER -> LogStatus.Role.LEADER;
            case CANDIDATE -> LogStatus.Role.CANDIDATE;
            default -> LogStatus.Role.FOLLOWER;
        };
    }

    /** Has {@link #tick} run from now on. */
    void tickedBy(Alarm alarm) {
        this.alarm = alarm;
    }

    /** Notes which of the entries proposed here are on this member's disk. Called by the alarm. */
    void tick() {
        long flushed = division.getRaftLog().getFlushIndex();
        long[] others = division.getInfo().getFollowerMatchIndices();
        disk.sample(flushed, others == null ? NO_OTHERS : others, voterCount);
        if (machine.durableUpTo(flushed) || leadsWithUnsyncedEntries()) {
            alarm.by(System.nanoTime() + SAMPLE_INTERVAL_NANOS);
        }
    }

    /** Whether this member is the leader and its disk delays the others. Call on the thread of {@link #tick}. */
    boolean diskHoldsUp() {
        voterCount = division.getRaftConf().getCurrentPeers().size();
        if (!division.getInfo().isLeader()) {
            disk.forget();
            return false;
        }
        boolean unsynced = leadsWithUnsyncedEntries();
        if (unsynced) {
            alarm.by(System.nanoTime() + SAMPLE_INTERVAL_NANOS);
        }
        return (unsynced && disk.hangs()) || disk.holdsUp();
    }

    /** See {@link RatisMember#ownWork}. */
    Set<Object> ownWork(boolean writesWait) {
        Set<Object> work = new HashSet<>();
        machine.appenders().forEach(appender -> appender.unfinishedRead().ifPresent(work::add));
        LogStatus log = status();
        long end = lastEntry().index();
        // A follower whose disk is slow still responds on the connection for entries.
        long waiting = machine.appenders().stream()
                .filter(to -> to.getFollower().getMatchIndex() >= end
                        || !to.entriesSilence().isZero())
                .count();
        if (waiting > division.getRaftConf().getCurrentPeers().size() / 2
                && log.appliedIndex() >= log.commitIndex()
                && (writesWait || log.commitIndex() < end)) {
            work.add(log.commitIndex());
        }
        return work;
    }

    /** Includes the entries that Ratis appends itself: configurations, and the first entry of a term. */
    private boolean leadsWithUnsyncedEntries() {
        return status().isLeader()
                && division.getRaftLog().getFlushIndex() < lastEntry().index();
    }

    @Override
    public LogPosition lastEntry() {
        TermIndex entry = division.getRaftLog().getLastEntryTermIndex();
        // A log that a snapshot emptied ends where that snapshot does.
        TermIndex last = entry == null ? machine.getLastAppliedTermIndex() : entry;
        return last == null ? LogPosition.EMPTY : new LogPosition(last.getTerm(), last.getIndex());
    }

    @Override
    public Voters voters() {
        RaftConfiguration conf = division.getRaftConf();
        return new Voters(division.getId().toString(), peers(conf.getCurrentPeers()), peers(conf.getPreviousPeers()));
    }

    private static List<Peer> peers(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(p -> new Peer(p.getId().toString(), p.getClientAddress()))
                .toList();
    }
}
