package io.ratiskv.server.propose;

import java.time.Duration;

/**
 * Lets a write that arrives at an idle leader wait for a second one, while writes keep arriving in pairs. An application
 * that acknowledges a message and sends the next one produces such pairs. Otherwise the second write would just miss
 * the entry of the first, and wait for its full round trip.
 *
 * <p>The wait is a quarter of the last entry's latency. It begins after two pairs in a row, which independent writes
 * rarely form, and ends with the first write that stays alone.
 *
 * <p>Thread: any.
 */
final class PairedWrites {
    private static final int LATENCY_DIVISOR = 4;
    private static final int PAIRS_MIN = 2;

    private final long maxNanos;
    private volatile long windowNanos;
    private int pairs;

    /** Whether the last write that found the leader idle has no second one so far. */
    private boolean alone;

    private long untilNanos;

    /** @param max the longest wait; zero disables it */
    PairedWrites(Duration max) {
        this.maxNanos = max.toNanos();
    }

    /** Records the latency of an entry with writes. */
    void settled(long tookNanos) {
        windowNanos = Math.min(maxNanos, tookNanos / LATENCY_DIVISOR);
    }

    /**
     * Records a write, and returns how long it may wait for a second one.
     *
     * @param pending the number of writes that are waiting or in flight, including this one
     */
    Duration arrived(int pending, long nowNanos) {
        if (pending == 1) {
            return first(nowNanos);
        }
        if (pending == 2) {
            second(nowNanos);
        }
        return Duration.ZERO;
    }

    /** Whether the waiting writes, which could be proposed now, should wait for another one. */
    synchronized boolean keepsWaiting(int waiting, long nowNanos) {
        return waiting == 1 && pairs == PAIRS_MIN && isAwaitingSecond(nowNanos);
    }

    private synchronized Duration first(long nowNanos) {
        long window = windowNanos;
        pairs = alone ? 0 : pairs;
        alone = true;
        untilNanos = nowNanos + window;
        return Duration.ofNanos(pairs == PAIRS_MIN ? window : 0);
    }

    private synchronized void second(long nowNanos) {
        if (isAwaitingSecond(nowNanos)) {
            alone = false;
            pairs = Math.min(PAIRS_MIN, pairs + 1);
        }
    }

    private boolean isAwaitingSecond(long nowNanos) {
        return alone && nowNanos - untilNanos < 0;
    }
}
