package io.ratiskv.client.internal.queue;

import java.time.Duration;

/**
 * Limits the retries of a consumer whose handler fails on everything, so that a faulty release or an outage does not
 * move a whole queue to the dead letters. After {@link #FAILURES_MAX} consecutive failures it admits one retry a second
 * until a message succeeds. First attempts are never limited, so a burst of bad messages does not delay the good ones.
 *
 * <p>Not thread-safe.
 */
final class RetryLimiter {
    static final int FAILURES_MAX = 5;

    static final long RETRY_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private int failures;
    private long nextRetryNanos;
    /** When the last deferred message returns. */
    private long lastReturnNanos;

    void succeeded() {
        failures = 0;
    }

    void failed(long nowNanos) {
        if (!isLimiting() && ++failures == FAILURES_MAX) {
            nextRetryNanos = nowNanos + RETRY_INTERVAL_NANOS;
            lastReturnNanos = nowNanos;
        }
    }

    boolean isLimiting() {
        return failures >= FAILURES_MAX;
    }

    /** Asks to retry a message that has failed before. Returns zero if it may run now, or else how long to defer it. */
    Duration deferral(long nowNanos) {
        if (!isLimiting()) {
            return Duration.ZERO;
        }
        long untilNext = nextRetryNanos - nowNanos;
        // A deferred message may return slightly before its turn.
        if (untilNext <= RETRY_INTERVAL_NANOS / 4) {
            nextRetryNanos = nowNanos + Math.max(0, untilNext) + RETRY_INTERVAL_NANOS;
            return Duration.ZERO;
        }
        long afterOthers = lastReturnNanos - nowNanos + RETRY_INTERVAL_NANOS;
        long delay = Math.min(
                Math.max(untilNext, afterOthers), Postponements.BACKOFF.max().toNanos());
        lastReturnNanos = nowNanos + delay;
        return Duration.ofNanos(delay);
    }
}
