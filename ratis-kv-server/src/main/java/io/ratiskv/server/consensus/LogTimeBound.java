package io.ratiskv.server.consensus;

import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Computes an upper bound on the current log time, because the last applied timestamp may be old. The leader reads its
 * log clock. A follower takes the log time that the leader sends with each read index, and adds its own monotonic time
 * since it requested that index.
 *
 * <p>Thread: any.
 */
public final class LogTimeBound {
    private static final long NANOS_PER_MS = 1_000_000;

    private final Supplier<OptionalLong> ownClockMs;
    private final LongSupplier nanoTime;
    private Note newest = new Note(0, 0, false);

    private record Note(long logTimeMs, long askedNanos, boolean known) {}

    /**
     * @param ownClockMs log time, if this member leads
     * @param nanoTime a monotonic clock of nanoseconds
     */
    public LogTimeBound(Supplier<OptionalLong> ownClockMs, LongSupplier nanoTime) {
        this.ownClockMs = ownClockMs;
        this.nanoTime = nanoTime;
    }

    /** Records the log time that the leader sent in response to a request made at {@code askedNanos} or later. */
    public synchronized void noted(long logTimeMs, long askedNanos) {
        // 0 means that the member was no longer the leader when it responded.
        if (logTimeMs > 0 && (!newest.known || askedNanos - newest.askedNanos > 0)) {
            newest = new Note(logTimeMs, askedNanos, true);
        }
    }

    /** An upper bound on log time, valid if this member recently led or requested a read index; 0 if unknown. */
    public long atMostMs() {
        long now = nanoTime.getAsLong();
        OptionalLong own = ownClockMs.get();
        own.ifPresent(ms -> noted(ms, now));
        synchronized (this) {
            // Rounded up, in both terms.
            return newest.known ? newest.logTimeMs + 1 + (now - newest.askedNanos) / NANOS_PER_MS + 1 : 0;
        }
    }
}
