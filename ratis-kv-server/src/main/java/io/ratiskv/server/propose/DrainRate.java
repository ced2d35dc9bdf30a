package io.ratiskv.server.propose;

import java.util.concurrent.TimeUnit;

/**
 * Estimates the rate at which writes settle when more are waiting than fit into one entry, and from it the queueing
 * delay of a new write and the cost that heavy clients may have in flight.
 * Entries that emptied the queue are not counted.
 *
 * <p>Thread: any.
 */
final class DrainRate {
    /** With less in flight, the fixed cost of entries would reduce the throughput. */
    static final long BUDGET_MIN = 1_024 * PendingWrite.OPERATION_COST;

    /** The delay that heavy clients may cause in the log, beyond the two round trips that keep it busy. */
    private static final long DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(15);

    /**
     * The number of entries needed for an estimate. After that, its reciprocal is the newest entry's weight in both
     * means.
     */
    private static final int MEMORY = 8;

    /**
     * Caps an entry's duration at this multiple of the mean, so that one disk stall does not distort later estimates.
     */
    private static final double OUTLIER = 8;

    // Separate means, because entries settle in bursts: a mean of their rates would be that of a burst's fastest entry.
    private double weight;
    private double nanos;
    private int seen;
    private boolean settledBefore;
    private long lastSettledNanos;
    private long roundTripNanos;

    /** The latency of an entry at which the log is busy, but has no queue to speak of. */
    synchronized long targetNanos() {
        return 2 * roundTripNanos + DELAY_NANOS;
    }

    /** The weight that settles within {@link #targetNanos}. */
    synchronized long budget() {
        return Math.max(BUDGET_MIN, seen < MEMORY ? 0 : (long) (weight / Math.max(1, nanos) * targetNanos()));
    }

    /**
     * An entry of this weight is settled.
     *
     * @param full whether writes were left over when it was closed
     * @param small whether it is known to have taken little work
     */
    synchronized void settled(long entryWeight, long begunNanos, long nowNanos, boolean full, boolean small) {
        // Entries are in flight concurrently, so each is charged only the time since the previous one settled.
        long from = settledBefore && lastSettledNanos - begunNanos > 0 ? lastSettledNanos : begunNanos;
        // Only a small entry that had the log to itself shows that round trips have become longer.
        boolean unloaded = from == begunNanos && small;
        long excess = nowNanos - begunNanos - roundTripNanos;
        roundTripNanos += excess < 0 ? excess : unloaded ? excess / MEMORY : 0;
        settledBefore = true;
        lastSettledNanos = nowNanos;
        if (full) {
            double took = nowNanos - from;
            seen = Math.min(MEMORY, seen + 1);
            weight += (entryWeight - weight) / seen;
            nanos += ((seen < MEMORY ? took : Math.min(took, OUTLIER * nanos)) - nanos) / seen;
        }
    }

    /** While entries overlap, none has the log to itself, so they cannot show the round trip. */
    synchronized void roundTripIsAtLeast(long networkNanos) {
        roundTripNanos = Math.max(roundTripNanos, networkNanos);
    }

    /** The estimated time to settle this weight; 0 if unknown. */
    synchronized long nanosFor(long waitingWeight) {
        return seen < MEMORY ? 0 : (long) (waitingWeight / weight * nanos);
    }
}
