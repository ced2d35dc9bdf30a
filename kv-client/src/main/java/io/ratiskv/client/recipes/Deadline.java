package io.ratiskv.client.recipes;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The point in time at which one call of a recipe stops waiting, and whether it has begun to. Not thread-safe. */
final class Deadline {
    // A waiter wakes this often to check whether its own lease has ended.
    private static final Duration SLICE_MAX = Duration.ofSeconds(1);

    /** A client cannot tell whether access will be restored. An hour is enough to correct a mistaken revocation. */
    private static final Duration REFUSAL_MAX = Duration.ofHours(1);

    private final boolean endless;
    private final long endNanos;
    private final Duration refusalMax;
    private boolean waiting;
    private boolean joined;
    private boolean outlastsOutages;

    /** Set while an endless wait is refused. */
    private @Nullable Deadline endOfRefusal;

    private Deadline(boolean endless, long endNanos, Duration refusalMax) {
        this.endless = endless;
        this.endNanos = endNanos;
        this.refusalMax = refusalMax;
    }

    static Deadline endless() {
        return endless(REFUSAL_MAX);
    }

    static Deadline endless(Duration refusalMax) {
        return new Deadline(true, 0, refusalMax);
    }

    /** Like {@link #endless()}, for a call that an unreachable store does not end once it has joined its queue. */
    static Deadline outlastingOutages() {
        Deadline deadline = endless();
        deadline.outlastsOutages = true;
        return deadline;
    }

    static Deadline of(Duration timeout) {
        // Longer than any process runs, and small enough not to overflow.
        Duration most = Duration.ofDays(36_500);
        Duration capped = timeout.compareTo(most) > 0 ? most : timeout;
        return new Deadline(false, System.nanoTime() + Math.max(0, capped.toNanos()), Duration.ZERO);
    }

    void joined() {
        joined = true;
    }

    boolean outlastsOutage() {
        return outlastsOutages && joined;
    }

    /** Records that a member has accepted the call's watch, so the user had all permissions that it needs to wait. */
    void beginWaiting() {
        waiting = true;
        endOfRefusal = null;
    }

    /** Records a refusal of access, and returns the time until which the call may try again. */
    Deadline afterRefusal() {
        if (!waiting) {
            return of(Duration.ZERO);
        }
        if (!endless) {
            return this;
        }
        if (endOfRefusal == null) {
            endOfRefusal = of(refusalMax);
        }
        return endOfRefusal;
    }

    /** Returns whether one {@link #slice} covers the remaining time. */
    boolean isShort() {
        return !endless && endNanos - System.nanoTime() <= SLICE_MAX.toNanos();
    }

    boolean isOver() {
        return !endless && endNanos - System.nanoTime() <= 0;
    }

    /** Returns the remaining time, but at most a second. */
    Duration slice() {
        return slice(SLICE_MAX);
    }

    /** Returns the remaining time, but at most {@code most}. */
    Duration slice(Duration most) {
        long left = endless ? most.toNanos() : Math.max(0, endNanos - System.nanoTime());
        return Duration.ofNanos(Math.min(left, most.toNanos()));
    }
}
