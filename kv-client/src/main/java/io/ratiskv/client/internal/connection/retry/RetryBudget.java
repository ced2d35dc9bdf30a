package io.ratiskv.client.internal.connection.retry;

import java.util.OptionalLong;

/**
 * Limits the load that retries add to slow or overloaded members. It allows one retry for every ten calls, and saves up
 * to a hundred. Without it, each call would be sent several times just when the members have the least capacity.
 * Retries after a member is unreachable or is not the leader do not count, because those calls must go elsewhere.
 *
 * <p>Thread: network, except for {@link #wasRefusedSince}.
 */
public final class RetryBudget {
    /** The budget that each call adds. */
    static final double SHARE = 0.1;

    /** The maximum budget. It lets a client with little traffic retry its calls. */
    static final int SAVED_MAX = 100;

    /** What a call adds that succeeds after a rate quota has refused it. */
    static final int PACED_SHARE = 4;

    private double saved = SAVED_MAX;
    private volatile OptionalLong refusedNanos = OptionalLong.empty();

    /** Records that a member has refused a request because of overload or a rate quota. */
    void refused(long nowNanos) {
        refusedNanos = OptionalLong.of(nowNanos);
    }

    public boolean wasRefusedSince(long nanos) {
        OptionalLong last = refusedNanos;
        return last.isPresent() && last.getAsLong() - nanos >= 0;
    }

    /** Records a new call. */
    void called() {
        saved = Math.min(SAVED_MAX, saved + SHARE);
    }

    /** Spends one retry, and returns false if the budget is exhausted. */
    boolean take() {
        if (saved < 1) {
            return false;
        }
        saved--;
        return true;
    }

    /**
     * Records that waiting for a rate quota has paid off. A caller that is paced by its quota needs a retry for nearly every
     * call. These retries remain bounded by a multiple of the quota, however many calls the application makes.
     */
    void succeededWithinRate() {
        saved = Math.min(SAVED_MAX, saved + PACED_SHARE);
    }
}
