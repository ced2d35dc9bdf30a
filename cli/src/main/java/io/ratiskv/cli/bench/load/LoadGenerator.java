package io.ratiskv.cli.bench.load;

import java.time.Duration;

/** Issues operations to the target, as a closed loop or an open loop. */
interface LoadGenerator {
    /** Starts the warm-up. */
    void start();

    /** Starts the measurement window at {@code fromNanos}, a {@link System#nanoTime} value. */
    void beginWindow(long fromNanos, long lengthNanos);

    /** Stops issuing operations. */
    void stop();

    /** Waits for the operations in flight, and returns how many of the window's operations never completed. */
    long awaitIdle(Duration timeout) throws InterruptedException;

    /** How many operations were due in the window and not sent. */
    long unsent();
}
