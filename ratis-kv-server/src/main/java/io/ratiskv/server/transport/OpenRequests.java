package io.ratiskv.server.transport;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts and limits the requests in flight on one connection.
 *
 * <p>A request releases its slot before its response is sent, because a client that respects the limit sends the next
 * request as soon as it has that response. It remains counted until the response has reached the writer, so that a
 * graceful shutdown waits for it.
 *
 * <p>Thread: {@link #open} runs on the channel's event loop; the other methods are thread-safe.
 */
final class OpenRequests {
    private final int max;
    private final AtomicInteger places = new AtomicInteger();
    private final AtomicInteger unanswered = new AtomicInteger();
    /** The open requests that the client may cancel, by request id. */
    private final Map<Long, PendingReply> cancellable = new ConcurrentHashMap<>();

    private final AtomicLong opened = new AtomicLong();

    OpenRequests(int max) {
        this.max = max;
    }

    /** Takes a slot for a request, and returns false if none is free. Renewals have an eighth more. */
    boolean open(boolean renewal) {
        if (places.get() - (renewal ? max / 8 : 0) >= max) {
            return false;
        }
        opened.incrementAndGet();
        places.incrementAndGet();
        unanswered.incrementAndGet();
        return true;
    }

    /** Releases a request's slot just before its response is sent. {@link #answered} must follow. */
    void answering() {
        places.decrementAndGet();
    }

    void answered() {
        unanswered.decrementAndGet();
    }

    void addCancellable(PendingReply reply) {
        cancellable.put(reply.requestId(), reply);
    }

    void removeCancellable(PendingReply reply) {
        cancellable.remove(reply.requestId(), reply);
    }

    /** Cancels a request. It keeps its slot until it has stopped and its response is sent. */
    void cancel(long requestId) {
        PendingReply reply = cancellable.get(requestId);
        if (reply != null) {
            reply.cancel();
        }
    }

    /** Returns the number of requests so far. */
    long opened() {
        return opened.get();
    }

    int count() {
        return unanswered.get();
    }
}
