package io.ratiskv.client.internal.cluster;

import java.util.concurrent.Future;
import java.util.random.RandomGenerator;

/**
 * The only source of time, timers and randomness for a client's connections, calls, session, leases and watches. A test
 * can therefore run them in simulated time, and repeat a run from its seed. Thread-safe.
 */
public interface Scheduler {
    /** Returns the monotonic time by which timers run. It may stop while the machine is suspended. */
    long nanoTime();

    /** Returns a monotonic time that includes suspensions, during which leases expire. */
    long elapsedNanos();

    /**
     * Runs a task on the network thread after a delay, unless it is cancelled or the client is closed by then.
     *
     * @param nanos a negative delay counts as zero
     * @throws java.util.concurrent.RejectedExecutionException if the client is closed already
     */
    Future<?> after(long nanos, Runnable task);

    /**
     * Waits until the future has succeeded or failed, and returns false if the time ends first. The future is not
     * affected. The network thread must not call this.
     */
    boolean await(Future<?> future, long nanos) throws InterruptedException;

    /** Returns a thread-safe generator, which is not suitable for secrets. */
    RandomGenerator random();
}
