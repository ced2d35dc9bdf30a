package io.ratiskv.client.internal.lease;

import io.ratiskv.client.Lease;
import io.ratiskv.client.Lease.State;

/**
 * Tracks how long a lease is guaranteed to be valid, by this client's monotonic clock. The guarantees of {@link Lease}
 * depend on it. Not thread-safe.
 *
 * <p>The store counts from when its leader stamped the request, which is after the client sent it. It counts in whole
 * milliseconds, so the client subtracts one millisecond. The client's expiry is therefore never later than the store's,
 * provided that both clocks run at the same rate while they run.
 */
final class LeaseTerm {
    /** The store counts in whole milliseconds. */
    static final long GRAIN_NANOS = 1_000_000;

    private final long ttlNanos;
    private long sentNanos;
    private State state = State.ALIVE;

    /** @param sentNanos when the request that granted the lease was sent */
    LeaseTerm(long ttlNanos, long sentNanos) {
        this.ttlNanos = ttlNanos;
        this.sentNanos = sentNanos;
    }

    State state() {
        return state;
    }

    boolean isOver() {
        return state == State.LOST || state == State.CLOSED;
    }

    /** Advances the time. Returns whether the state has changed. */
    boolean advance(long nowNanos) {
        if (isOver()) {
            return false;
        }
        State before = state;
        if (nowNanos - endNanos() >= 0) {
            state = State.LOST;
        } else {
            state = nowNanos - riskNanos() >= 0 ? State.AT_RISK : State.ALIVE;
        }
        return state != before;
    }

    /** Records a successful keep-alive that was sent at this time. It has no effect once the term has ended. */
    void extend(long newSentNanos) {
        if (!isOver() && newSentNanos - sentNanos > 0) {
            sentNanos = newSentNanos;
        }
    }

    /** Records that the store no longer has the lease. */
    void lose() {
        if (!isOver()) {
            state = State.LOST;
        }
    }

    /** Records that the lease is no longer kept alive. Returns false if the term had already ended. */
    boolean close() {
        boolean was = !isOver();
        if (was) {
            state = State.CLOSED;
        }
        return was;
    }

    long remainingNanos(long nowNanos) {
        return isOver() ? 0 : Math.max(0, endNanos() - nowNanos);
    }

    long sentNanos() {
        return sentNanos;
    }

    long ttlNanos() {
        return ttlNanos;
    }

    /** Returns when the state changes unless a keep-alive succeeds. */
    long changesNanos() {
        return state == State.ALIVE ? riskNanos() : endNanos();
    }

    private long riskNanos() {
        return endNanos() - ttlNanos / Lease.AT_RISK_FRACTION;
    }

    private long endNanos() {
        return sentNanos + ttlNanos - GRAIN_NANOS;
    }
}
