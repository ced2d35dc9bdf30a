package io.ratiskv.jepsen.peers.latency;

/** Finds the longest interval without a successful response between {@link #start} and {@link #stop}. Thread-safe. */
final class StallTimer {
    private boolean running;
    private long lastNanos;
    private long longestNanos;

    synchronized void start(long nowNanos) {
        running = true;
        lastNanos = nowNanos;
    }

    synchronized void succeeded(long nowNanos) {
        if (running) {
            longestNanos = Math.max(longestNanos, nowNanos - lastNanos);
            lastNanos = nowNanos;
        }
    }

    /** Stops the timer. A stall that is still in progress counts up to now. */
    synchronized void stop(long nowNanos) {
        succeeded(nowNanos);
        running = false;
    }

    synchronized double longestMillis() {
        return longestNanos / 1e6;
    }
}
