package io.ratiskv.client.internal.queue;

import java.time.Duration;

/**
 * Bounds the redeliveries of a consumer that only returns its messages, so that its work does not grow with its backlog.
 *
 * <p>A steady rate would starve the messages behind the returned ones, because members deliver the oldest first. The
 * consumer therefore alternates between a burst at full speed and a pause that pays for it. Bursts double until one
 * covers all returned messages. During a pause, one attempt a second detects a recovery.
 *
 * <p>Not thread-safe.
 */
final class RedeliveryThrottle {
    /** A consumer that completes a message this often is never throttled. */
    private static final long GRACE_NANOS = Duration.ofSeconds(10).toNanos();

    /** Allows 20 redeliveries a second on average. */
    private static final long COST_NANOS = Duration.ofMillis(50).toNanos();

    private static final long PROBE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int FIRST_BURST = 100;

    /** The size of the current or next burst; 0 while the consumer makes progress. */
    private long burst;

    private long burstStartNanos;
    private long returned;
    private long firstOfBurst;
    private boolean coversAll;
    private boolean throttling;
    private long lastTakenNanos;

    void progressed() {
        burst = 0;
        returned = 0;
        throttling = false;
    }

    /** Records that a redelivered message goes back to its queue again. */
    void returned(long message, long nowNanos) {
        if (burst == 0) {
            burst = FIRST_BURST;
            burstStartNanos = nowNanos + GRACE_NANOS;
        }
        if (nowNanos - burstStartNanos < 0) {
            return;
        }
        coversAll = returned > 0 && (coversAll || message == firstOfBurst);
        firstOfBurst = returned == 0 ? message : firstOfBurst;
        if (++returned == burst) {
            burstStartNanos = nowNanos + Math.max(0, burst * COST_NANOS - (nowNanos - burstStartNanos));
            burst *= coversAll ? 1 : 2;
            returned = 0;
            throttling = true;
        }
    }

    void taken(long nowNanos) {
        lastTakenNanos = nowNanos;
    }

    /** Whether the consumer may take a redelivered message now. */
    boolean admits(long nowNanos) {
        return !throttling || nowNanos - burstStartNanos >= 0 || nowNanos - lastTakenNanos >= PROBE_NANOS;
    }
}
