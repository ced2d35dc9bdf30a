package io.ratiskv.jepsen.peers.tpcc;

/**
 * Counts the attempts and the requests of the call that a thread is making. The thread waits for each of its requests,
 * so they are sequential round trips.
 */
final class CallCost {
    private static final ThreadLocal<CallCost> CURRENT = ThreadLocal.withInitial(CallCost::new);

    private int attempts;
    private int roundTrips;

    /** Starts counting for the next call of this thread. */
    static CallCost begin() {
        CURRENT.remove();
        return CURRENT.get();
    }

    static void countAttempt() {
        CURRENT.get().attempts++;
    }

    static void countRoundTrip() {
        CURRENT.get().roundTrips++;
    }

    int attempts() {
        return attempts;
    }

    int roundTrips() {
        return roundTrips;
    }
}
