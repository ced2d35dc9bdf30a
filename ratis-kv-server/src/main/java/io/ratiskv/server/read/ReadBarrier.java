package io.ratiskv.server.read;

import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.NotAppendedException.Reason;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import io.ratiskv.server.runtime.RecentMinimum;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines the index that linearizable reads must wait for, with one round for all waiting reads. A read never joins
 * a round in flight, whose requests were sent before the read started. Rounds are independent of each other, and overlap
 * if the members are far enough apart.
 *
 * <p>In a round, the leader notes its term T and commit index R, and then asks the other voters for their terms. If a
 * majority responds with T (including the leader, and in both halves of a joint configuration), no member can have been
 * leader in a later term when the requests were sent. R therefore covers every write acknowledged by then.
 * {@link FastQuorum} chooses which voters are asked first. A follower's round requests such an R from the leader.
 * Correctness does not depend on clocks; they only limit the number of rounds, and end those that make no progress.
 *
 * <p>This is the ReadIndex algorithm of Ongaro's dissertation, section 6.4.
 *
 * <p>Thread: any. Futures complete on the thread that delivers the deciding response.
 */
public final class ReadBarrier implements ReadIndexSource {
    static final int ROUNDS_MAX = 32;
    static final int SAMPLES = 32;

    /**
     * One round may be in flight for each such part of a round's latency. A steady load uses half of them, so overlapping
     * rounds start at most about once per millisecond, and take little CPU time.
     */
    private static final long NANOS_PER_ROUND = 500_000;

    private final Leadership leadership;
    private final TermProbe probe;
    private final LongSupplier nanoTime;
    private final long roundTimeoutNanos;
    private final ReadObserver observer;
    private final Alarm alarm;
    private volatile Function<LogStatus, CompletableFuture<Long>> leastIndex =
            _ -> CompletableFuture.completedFuture(0L);
    private final FastQuorum fastQuorum = new FastQuorum();
    private final Object lock = new Object();
    private final RecentMinimum latencies = new RecentMinimum(SAMPLES);
    private final List<ReadRound> running = new ArrayList<>();
    private long runningMax = 1;
    private long runningReads;
    private @Nullable ReadRound next;

    /** @param alarm has {@link #tick} run */
    public ReadBarrier(
            Leadership leadership,
            TermProbe probe,
            Duration roundTimeout,
            LongSupplier nanoTime,
            ReadObserver observer,
            Alarm alarm) {
        this.alarm = alarm;
        this.observer = observer;
        this.leadership = leadership;
        this.probe = probe;
        this.nanoTime = nanoTime;
        this.roundTimeoutNanos = roundTimeout.toNanos();
    }

    /** Has a leader that was confirmed also wait for this index, and return no lower one. */
    public void alsoAwait(Function<LogStatus, CompletableFuture<Long>> index) {
        leastIndex = index;
    }

    /** For reads that this member serves itself, as leader or follower. */
    @Override
    public CompletableFuture<Long> readIndex() {
        return join(false);
    }

    /**
     * For a follower's request. Only a leader serves it and it is never forwarded, so requests cannot loop. The follower
     * was in {@code term} after its reads had started, so no round is needed if it forms a majority with the leader.
     */
    public CompletableFuture<Long> readIndexAsLeader(String follower, long term) {
        LogStatus status = leadership.status();
        if (!status.isLeader()) {
            return CompletableFuture.failedFuture(
                    new NotAppendedException(Reason.NOT_LEADER, "this member does not lead"));
        }
        Leadership.Voters voters = leadership.voters();
        boolean confirmed = status.leaderReady()
                && status.term() == term
                && voters.isMajority(Set.copyOf(List.of(voters.self(), follower)))
                && leadership.status().term() == term;
        return confirmed ? indexFor(status) : join(true);
    }

    private CompletableFuture<Long> indexFor(LogStatus confirmed) {
        return leastIndex.apply(confirmed).thenApply(least -> Math.max(least, confirmed.commitIndex()));
    }

    /** Ends the rounds whose time is up. Called by the alarm. */
    public void tick() {
        List<ReadRound> rounds;
        synchronized (lock) {
            rounds = List.copyOf(running);
        }
        Earliest due = new Earliest();
        rounds.forEach(round -> round.expire(nanoTime.getAsLong(), due));
        due.set(alarm);
    }

    private CompletableFuture<Long> join(boolean leaderOnly) {
        ReadRound started;
        CompletableFuture<Long> index;
        synchronized (lock) {
            if (next == null) {
                next = newRound();
            }
            index = next.join(leaderOnly);
            started = takeNextIfDue();
        }
        drive(started);
        return index;
    }

    private ReadRound newRound() {
        return new ReadRound(
                leadership, probe, this::indexFor, this::drive, this::takeNext, nanoTime, observer, fastQuorum);
    }

    // Rounds that are decided synchronously follow each other in this loop rather than by recursion.
    private void drive(@Nullable ReadRound round) {
        ReadRound current = round;
        while (current != null) {
            long deadline = nanoTime.getAsLong() + roundTimeoutNanos;
            if (!current.begin(deadline)) {
                alarm.by(current.nextCheckNanos());
                return;
            }
            current = takeNext(current);
        }
    }

    private @Nullable ReadRound takeNext(ReadRound ended) {
        synchronized (lock) {
            running.remove(ended);
            runningReads -= ended.joined();
            long tookNanos = ended.confirmedAfterNanos();
            if (tookNanos > 0) {
                runningMax = Math.max(1, Math.min(ROUNDS_MAX, latencies.add(tookNanos) / NANOS_PER_ROUND));
            }
            return takeNextIfDue();
        }
    }

    // The fewer rounds may still start, the more reads each needs. That spreads the rounds over a round trip without a
    // timer; otherwise the first reads of a burst would use up all of them.
    private @Nullable ReadRound takeNextIfDue() {
        ReadRound round = next;
        if (round == null || round.joined() * (runningMax - running.size()) < runningReads) {
            return null;
        }
        next = null;
        running.add(round);
        runningReads += round.joined();
        return round;
    }
}
