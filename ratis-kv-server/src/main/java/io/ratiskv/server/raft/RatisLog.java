package io.ratiskv.server.raft;

import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.consensus.EntryStages;
import io.ratiskv.server.consensus.LeaderLag;
import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.OutcomeUnknownException;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.AlarmClock;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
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

    /** A follower that receives any bytes of an entry responds several times within this time. */
    private static final Duration ENTRIES_SILENCE = Duration.ofMillis(500);

    private final RaftServer.Division division;
    private final KvStateMachine machine;
    private final long entryBytesMax;
    private LeaderLag disk = new LeaderLag(AlarmClock.PACE);
    private volatile StoreTime storeTime = new StoreTime();
    /** The term to which both measurements belong. */
    private long measuredTerm = -1;

    private volatile Alarm alarm = Alarm.NONE;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong nextCallId = new AtomicLong(1);
    /** The last completed call. The next request names it, so that Ratis evicts it from its retry cache immediately. */
    private final AtomicReference<@Nullable Long> answered = new AtomicReference<>();

    private volatile boolean expectsRefusals;
    private volatile @Nullable Refused refused;

    /** Why Ratis did not append an entry, and what this member had applied then. */
    private record Refused(String cause, long appliedIndex) {}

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
            if (cause != null && !expectsRefusals) {
                refused = new Refused(
                        cause.getClass().getSimpleName(), division.getInfo().getLastAppliedIndex());
            }
            pending.results().completeExceptionally(new NotAppendedException(reasonOf(cause), text));
        }
    }

    /** Ratis refuses entries during a transfer of leadership, which is no fault. */
    void expectRefusals(boolean expected) {
        expectsRefusals = expected;
    }

    /** See {@link RatisMember#refusal}. Any later entry ends it, including the first of a new term. */
    Optional<String> refusal() {
        return Optional.ofNullable(refused)
                .filter(last -> last.appliedIndex() == lastEntry().index())
                .map(Refused::cause);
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
        boolean inFlight = status().isLeader() && measure(flushed);
        if (machine.durableUpTo(flushed) || inFlight) {
            alarm.by(System.nanoTime() + SAMPLE_INTERVAL_NANOS);
        }
    }

    /**
     * Compares this leader's disk with the others, and returns whether an entry is still being stored. Ratis 3.3.1
     * commits nothing that is not on the leader's disk, even if the followers are a majority without it.
     */
    private boolean measure(long flushed) {
        long term = division.getInfo().getCurrentTerm();
        if (term != measuredTerm) {
            measuredTerm = term;
            disk = new LeaderLag(AlarmClock.PACE);
            storeTime = new StoreTime();
        }
        long[] followers = toVoters()
                .mapToLong(to -> to.getFollower().getMatchIndex())
                .sorted()
                .toArray();
        int majority = majority();
        long withoutLeader = storedBy(majority, followers);
        long stored = Math.max(withoutLeader, Math.min(flushed, storedBy(majority - 1, followers)));
        long end = lastEntry().index();
        long now = System.nanoTime();
        storeTime.sample(now, end, stored);
        disk.sample(now, end, flushed, withoutLeader, storeTime.last());
        return Math.min(flushed, stored) < end;
    }

    /** The last entry that this many followers have stored. */
    private static long storedBy(int count, long[] ascending) {
        if (count > ascending.length) {
            return -1;
        }
        return count == 0 ? Long.MAX_VALUE : ascending[ascending.length - count];
    }

    /** Takes a sample first, because no alarm is set for the entries that Ratis appends itself. */
    Duration diskDelay() {
        tick();
        return disk.delay();
    }

    /** Entries that this leader cannot read or deliver say nothing about the followers' disks. */
    Duration storeTime() {
        long starved = toVoters()
                .filter(to -> receivesNothing(to) || to.unfinishedRead().isPresent())
                .count();
        return storeTime.expected(starved < majority());
    }

    /** Like {@link #storeTime}, but a stall that has not ended does not count. */
    Duration recentStoreTime() {
        return storeTime.expected(false);
    }

    /** A follower whose disk or network is only slow still responds on the connection for entries. */
    private static boolean receivesNothing(KvLogAppender to) {
        return to.entriesSilence().compareTo(ENTRIES_SILENCE) > 0;
    }

    /** See {@link RatisMember#ownWork}. */
    Set<Object> ownWork(boolean writesWait) {
        Set<Object> work = new HashSet<>();
        machine.appenders().forEach(appender -> appender.unfinishedRead().ifPresent(work::add));
        LogStatus log = status();
        long end = lastEntry().index();
        long waiting = toVoters()
                .filter(to -> to.getFollower().getMatchIndex() >= end || receivesNothing(to))
                .count();
        if (waiting >= majority()
                && log.appliedIndex() >= log.commitIndex()
                && (writesWait || log.commitIndex() < end)) {
            work.add(log.commitIndex());
        }
        return work;
    }

    /** Omits a new member that is still catching up, and the appenders of earlier terms that have not ended yet. */
    private Stream<KvLogAppender> toVoters() {
        RaftConfiguration conf = division.getRaftConf();
        return machine.appenders().stream().filter(to -> to.isRunning() && conf.getPeer(to.getFollowerId()) != null);
    }

    private int majority() {
        return division.getRaftConf().getCurrentPeers().size() / 2 + 1;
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
