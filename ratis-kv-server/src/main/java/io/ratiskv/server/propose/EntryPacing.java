package io.ratiskv.server.propose;

import io.ratiskv.server.runtime.RecentMinimum;

/**
 * Decides how far entries overlap. An entry's latency consists of the network's round trip, which entries can share, and
 * of work on processors and disks, for which they compete. Small entries start at an interval of
 * {@code work * work / network}: almost immediately while the network dominates, and one after another once the work
 * does. If entries queue for a processor or disk, the measured work grows, and with it the interval and the batches.
 *
 * <p>Thread: any.
 */
final class EntryPacing {
    static final int SAMPLES = 8;

    private final BatchLimits.Pipelining limits;
    private final RecentMinimum latencies = new RecentMinimum(SAMPLES);
    private volatile long networkNanos;
    private volatile boolean networkBound;
    private volatile long intervalNanos;

    EntryPacing(BatchLimits.Pipelining limits) {
        this.limits = limits;
        this.intervalNanos = limits.after().toNanos();
    }

    /** Records the latency of an applied entry with writes, and the network's round trip, which is 0 if unknown. */
    synchronized void applied(long tookNanos, long networkNanos) {
        this.networkNanos = networkNanos;
        long latency = latencies.add(tookNanos);
        double work = Math.max(0, latency - networkNanos);
        // With a shorter interval, the window would fill in a burst and then stay closed for a round trip.
        long interval = Math.max(latency / limits.inFlightMax(), (long) (work * work / Math.max(1, networkNanos)));
        networkBound = interval < latency;
        intervalNanos = Math.min(limits.after().toNanos(), networkBound ? interval : Long.MAX_VALUE);
    }

    long networkNanos() {
        return networkNanos;
    }

    /** Whether the interval is expected to end before the entry in flight has settled. */
    boolean isNetworkBound() {
        return networkBound;
    }

    /** The age of the newest entry in flight at which a small entry may follow it. */
    long intervalNanos() {
        return intervalNanos;
    }

    int inFlightMax() {
        return networkBound ? limits.inFlightMax() : limits.busyInFlightMax();
    }
}
