package io.ratiskv.server.transport;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the requests of one connection that are being worked on, and bounds them.
 *
 * <p>A request gives its place up before its answer is sent: a client that keeps to the bound sends the next one as soon as it
 * has that answer. It stays counted until the answer is with the writer, so that a member that stops waits for it.
 *
 * <p>Thread: {@link #open} the channel's loop; the rest any.
 */
final class OpenRequests {
    private final int max;
    private final AtomicInteger places = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();

    OpenRequests(int max) {
        this.max = max;
    }

    /** Whether there is a place for one more, which is taken then. */
    boolean open() {
        if (places.get() >= max) {
            return false;
        }
        places.incrementAndGet();
        unanswered.incrementAndGet();
        return true;
    }

    /** One is about to be answered; {@link #answered} follows. */
    void answering() {
        places.decrementAndGet();
    }

    void answered() {
        unanswered.decrementAndGet();
    }

    int count() {
        return unanswered.get();
    }
}
