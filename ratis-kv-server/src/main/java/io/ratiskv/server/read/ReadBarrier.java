package io.ratiskv.server.read;

import io.ratiskv.server.consensus.Leadership;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.NotAppendedException;
import io.ratiskv.server.consensus.NotAppendedException.Reason;
import io.ratiskv.server.runtime.Alarm;
import io.ratiskv.server.runtime.Earliest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines the index that linearizable reads must wait for, with one round for all waiting reads. Reads that arrive
 * during a round form the next round, because the current round's requests were sent before those reads started.
 *
 * <p>In a round, the leader notes its term T and commit index R, and then asks the other voters for their terms. If a
 * majority responds with T (including the leader, and in both halves of a joint configuration), no member can have been
 * leader in a later term when the requests were sent. R therefore covers every write acknowledged by then.
 * {@link FastQuorum} chooses which voters are asked first. A follower's round requests such an R from the leader.
 * Correctness does not depend on clocks; the timeout only ends rounds that make no progress.
 *
 * <p>This is the ReadIndex algorithm of Ongaro's dissertation, section 6.4.
 *
 * <p>Thread: any. Futures complete on the thread that delivers the deciding response.
 */
public final class ReadBarrier implements ReadIndexSource {
    private final Leadership leadership;
    private final TermProbe probe;
    private final LongSupplier nanoTime;
    private final long roundTimeoutNanos;
    private final ReadObserver observer;
    private final Alarm alarm;
    private final FastQuorum fastQuorum = new FastQuorum();
    private final Object lock = new Object();
    private @Nullable ReadRound running;
    private @Nullable ReadRound next;

    public ReadBarrier(Leadership leadership, TermProbe probe, Duration roundTimeout, LongSupplier nanoTime) {
        this(leadership, probe, roundTimeout, nanoTime, ReadObserver.NONE, Alarm.NONE);
    }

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

    /** For reads that this member serves itself, as leader or follower. */
    @Override
    public CompletableFuture<Long> readIndex() {
        return join(false);
    }

    /** For a follower's request. Only a leader serves it and it is never forwarded, so requests cannot loop. */
    public CompletableFuture<Long> readIndexAsLeader() {
        LogStatus status = leadership.status();
        if (!status.isLeader()) {
            return CompletableFuture.failedFuture(
                    new NotAppendedException(Reason.NOT_LEADER, "this member does not lead"));
        }
        return join(true);
    }

    /** Ends a round whose time is up. Called by the alarm. */
    public void tick() {
        ReadRound round;
        synchronized (lock) {
            round = running;
        }
        if (round != null) {
            Earliest due = new Earliest();
            round.expire(nanoTime.getAsLong(), due);
            due.set(alarm);
        }
    }

    private CompletableFuture<Long> join(boolean leaderOnly) {
        ReadRound started = null;
        CompletableFuture<Long> index;
        synchronized (lock) {
            if (running == null) {
                running = newRound();
                started = running;
                index = running.join(leaderOnly);
            } else {
                if (next == null) {
                    next = newRound();
                }
                index = next.join(leaderOnly);
            }
        }
        if (started != null) {
            drive(started);
        }
        return index;
    }

    private ReadRound newRound() {
        return new ReadRound(leadership, probe, this::drive, this::takeNext, nanoTime, observer, fastQuorum);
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
            current = takeNext();
        }
    }

    private @Nullable ReadRound takeNext() {
        synchronized (lock) {
            running = next;
            next = null;
            return running;
        }
    }
}
