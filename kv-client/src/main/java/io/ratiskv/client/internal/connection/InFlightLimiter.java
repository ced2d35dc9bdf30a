package io.ratiskv.client.internal.connection;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Limits the number of calls in flight, and rejects all calls once it is shut. Thread-safe. */
final class InFlightLimiter {
    private final int max;
    private final Semaphore permits;
    private final Scheduler scheduler;
    private final CompletableFuture<Boolean> drained = new CompletableFuture<>();
    private volatile boolean shut;

    InFlightLimiter(int max, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.max = max;
        this.permits = new Semaphore(max);
    }

    /**
     * Fails early if {@link #enter} would fail, without taking a permit.
     *
     * @param mayWait whether the caller would wait for a permit
     * @throws OverloadedException if the limit is reached
     * @throws ClientClosedException if it is shut
     */
    void checkEarly(boolean mayWait) {
        checkOpen();
        if (!mayWait && permits.availablePermits() == 0) {
            throw full();
        }
    }

    /**
     * Takes a permit.
     *
     * @param mayWait whether to wait for one until the deadline
     * @throws OverloadedException if the limit is reached
     * @throws ClientClosedException if it is shut
     */
    void enter(long deadlineNanos, boolean mayWait) {
        checkOpen();
        try {
            boolean entered = mayWait
                    ? permits.tryAcquire()
                            || permits.tryAcquire(deadlineNanos - scheduler.nanoTime(), TimeUnit.NANOSECONDS)
                    : permits.tryAcquire();
            if (!entered) {
                checkOpen();
                throw full();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted while " + max + " calls were in flight", List.of(), null);
        }
        if (shut) {
            leave();
            checkOpen();
        }
    }

    boolean isMostlyFree() {
        return permits.availablePermits() > max / 2;
    }

    void leave() {
        permits.release();
        checkDrained();
    }

    private void checkDrained() {
        if (shut && permits.availablePermits() == max) {
            drained.complete(true);
        }
    }

    /** Rejects new calls, waits up to the timeout for those in flight, and returns whether they have ended. */
    boolean shut(Duration timeout) {
        shut = true;
        checkDrained();
        try {
            return !Thread.currentThread().isInterrupted() && scheduler.await(drained, timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private OverloadedException full() {
        return new OverloadedException(max + " calls are in flight already", Duration.ZERO, List.of(), null);
    }

    private void checkOpen() {
        if (shut) {
            throw new ClientClosedException("the client is closed", Outcome.NOT_APPLIED, null);
        }
    }
}
