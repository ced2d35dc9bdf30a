package io.ratiskv.server.explorer;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The lifetime of one injected fault: it lasts until its deadline or until it is ended.
 *
 * <p>Thread: any.
 */
final class Fault {
    private final long deadlineNanos;
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicBoolean hit = new AtomicBoolean();

    Fault(long millis) {
        deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    }

    boolean isActive() {
        return ended.getCount() > 0 && deadlineNanos - System.nanoTime() > 0;
    }

    void end() {
        ended.countDown();
    }

    /** Records that the fault has affected an operation; returns whether this is the first one. */
    boolean hit() {
        return !hit.getAndSet(true);
    }

    boolean wasHit() {
        return hit.get();
    }

    /** Blocks the calling thread until the fault is over. */
    void block() {
        block(Long.MAX_VALUE);
    }

    /** Blocks the calling thread for this time, or until the fault is over. An interrupt is left to the caller. */
    void block(long millis) {
        long nanos = Math.min(TimeUnit.MILLISECONDS.toNanos(millis), deadlineNanos - System.nanoTime());
        try {
            var _ = ended.await(nanos, TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
