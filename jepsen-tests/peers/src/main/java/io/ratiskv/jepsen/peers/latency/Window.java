package io.ratiskv.jepsen.peers.latency;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The interval of a measurement. The load generator opens and closes it, and a disturbance waits for both events. */
final class Window {
    private final CountDownLatch opened = new CountDownLatch(1);
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Opens the window, and returns false if it had been opened before. Only one thread may call this. */
    boolean open() {
        boolean first = opened.getCount() > 0;
        opened.countDown();
        return first;
    }

    /** Closes the window and releases all waiting threads, even if it was never opened. */
    void close() {
        opened.countDown();
        closed.countDown();
    }

    void awaitOpen() throws InterruptedException {
        opened.await();
    }

    void awaitClose() throws InterruptedException {
        closed.await();
    }

    /** Waits for the given time and returns true, or returns false as soon as the window is closed. */
    boolean staysOpenFor(Duration pause) throws InterruptedException {
        return !closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
    }
}
