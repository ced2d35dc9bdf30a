package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.workload.Meter;

/**
 * Tracks the fraction of a run in which the cluster served its workloads. If members are killed faster than a slow
 * machine can start them, they serve no request, and an empty history proves nothing.
 *
 * <p>Not thread-safe.
 */
final class Uptime {
    /**
     * Local reads succeed without a majority, so a second counts only if it has at least one part in this many of the
     * best second's successes.
     */
    private static final int PART_OF_BEST = 10;

    private long seconds;
    private long served;
    private long best;
    private boolean isShort;

    /** @param second how calls ended in it */
    void add(Meter.Counts second) {
        best = Math.max(best, second.ok());
        seconds++;
        if (second.ok() > 0 && second.ok() * PART_OF_BEST >= best) {
            served++;
        }
        isShort = served * (isShort ? 2 : 3) < seconds;
    }

    /**
     * Returns true from when uptime falls below a third until it is back at one half. The gap lets faults still come in
     * series and hit starting members.
     */
    boolean isShort() {
        return isShort;
    }
}
