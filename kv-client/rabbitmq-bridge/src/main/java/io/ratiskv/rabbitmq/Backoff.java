package io.ratiskv.rabbitmq;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Implements exponential backoff: the pause doubles until an attempt succeeds. Not thread-safe. */
final class Backoff {
    private final long firstMillis;
    private final long maxMillis;
    private final CountDownLatch ended;
    private long nextMillis;

    /** @param ended interrupts a pause when it is released */
    Backoff(long firstMillis, long maxMillis, CountDownLatch ended) {
        this.firstMillis = firstMillis;
        this.maxMillis = maxMillis;
        this.ended = ended;
        this.nextMillis = firstMillis;
    }

    void reset() {
        nextMillis = firstMillis;
    }

    /** @throws InterruptedException if the route was closed */
    void pause() throws InterruptedException {
        long millis = nextMillis;
        nextMillis = Math.min(maxMillis, 2 * nextMillis);
        if (ended.await(millis, TimeUnit.MILLISECONDS)) {
            throw new InterruptedException("the route was closed");
        }
    }
}
