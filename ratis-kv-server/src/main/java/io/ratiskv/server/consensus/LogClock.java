package io.ratiskv.server.consensus;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures log time, the timestamp that the leader puts on each batch, in milliseconds since the cluster was created.
 * Log time is the last applied log time plus the leader's monotonic time since it became ready in its term. It
 * therefore stops during elections and is not affected by the wall clock.
 *
 * <p>The monotonic clock is not fully trusted either. It is sampled every 20 ms while a lease, key or message has a
 * deadline, and otherwise every 100 ms. A step of more than
 * {@link #STEP_MAX} between two samples is not counted at all: a process pause cannot be distinguished from a clock
 * jump, and counting a jump would expire leases early. Uncounted time only delays whatever expires by log time.
 *
 * <p>The clock runs only on a ready leader; followers never read it. Thread: any.
 */
public final class LogClock {
    /** The longest step between two samples that counts as elapsed time. */
    public static final Duration STEP_MAX = Duration.ofMillis(200);

    private static final long NANOS_PER_MS = 1_000_000;

    private final LongSupplier appliedLogTimeMs;
    private final LongSupplier nanoTime;
    private final long stepMaxNanos;
    private long term = -1;
    private long baseMs;
    private long countedNanos;
    private long seenNanos;
    private long outages;

    /**
     * @param appliedLogTimeMs log time of the last batch that this member has applied
     * @param nanoTime a monotonic clock of nanoseconds
     */
    public LogClock(LongSupplier appliedLogTimeMs, LongSupplier nanoTime) {
        this(appliedLogTimeMs, nanoTime, STEP_MAX);
    }

    /** @param stepMax replaces {@link #STEP_MAX}, so that tests can show why the bound is needed */
    public LogClock(LongSupplier appliedLogTimeMs, LongSupplier nanoTime, Duration stepMax) {
        this.appliedLogTimeMs = appliedLogTimeMs;
        this.nanoTime = nanoTime;
        this.stepMaxNanos = stepMax.toNanos();
    }

    /**
     * Samples the clock, and restarts it if the member has become a ready leader in a new term.
     */
    public synchronized void observe(LogStatus status) {
        if (!status.leaderReady()) {
            return;
        }
        if (status.term() <= term) {
            sample();
            return;
        }
        // A ready leader has applied an entry of its own term, hence every stamp of every earlier term.
        term = status.term();
        baseMs = appliedLogTimeMs.getAsLong();
        countedNanos = 0;
        outages++;
        seenNanos = nanoTime.getAsLong();
    }

    /** The stamp for a batch proposed now under {@code status}, which must be that of a ready leader. */
    public synchronized long stamp(LogStatus status) {
        if (!status.leaderReady()) {
            throw new IllegalArgumentException("only a ready leader stamps time: " + status);
        }
        observe(status);
        return baseMs + countedNanos / NANOS_PER_MS;
    }

    /** Grows whenever the clock may have lost time: in a new term, and with a step that it does not count. */
    public synchronized long outages() {
        return outages;
    }

    private void sample() {
        long now = nanoTime.getAsLong();
        long step = now - seenNanos;
        if (step < 0 && step >= -stepMaxNanos) {
            return; // The clock went backwards. The time that it later regains has already been counted.
        }
        seenNanos = now;
        if (step > 0 && step <= stepMaxNanos) {
            countedNanos += step;
        } else if (step != 0) {
            outages++;
        }
    }
}
