package io.ratiskv.server.transport;

import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the heap that the pending responses of all connections use together. The fuller the budget is, the less each
 * connection may have pending before its reads wait. When it is full, only small responses are produced.
 *
 * <p>Responses that already exist are always accepted and counted: those of writes, and of the few reads that were
 * running when the budget became full.
 *
 * <p>Thread-safe.
 */
final class ResponseBudget {
    /**
     * The smallest share of a connection until the budget is full. With less, its socket would idle between responses.
     */
    static final long CONNECTION_BYTES_MIN = 64 * 1024;

    /** About the size of the largest page of a range. One connection resumes for each page that is free. */
    private static final long PAGE_BYTES = 1024 * 1024;

    private final long bytesMax;
    private final AtomicLong held = new AtomicLong();
    // Connections whose reads wait for the responses of others to be sent.
    private final Deque<ReplyWriter> waiting = new ConcurrentLinkedDeque<>();
    // The oldest and the newest take turns, so that a new read does not wait for a whole backlog of stalled clients.
    private final AtomicLong turns = new AtomicLong();

    // The responses that several connections send, and how often each is queued.
    private final IdentityHashMap<byte[], Integer> shared = new IdentityHashMap<>();

    ResponseBudget(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    long bytesMax() {
        return bytesMax;
    }

    long held() {
        return held.get();
    }

    /** Counts a pending response. */
    void hold(int bytes) {
        held.addAndGet(bytes);
    }

    /** Releases a response that was sent or dropped. */
    void release(int bytes) {
        if (bytes > 0) {
            held.addAndGet(-bytes);
            resumeWaiting();
        }
    }

    /** Adds a use (1) or removes one (-1). Returns the bytes to hold or release, which only the first and last use have. */
    synchronized int share(byte[] response, int change) {
        Integer uses = shared.merge(response, change, (before, more) -> before + more == 0 ? null : before + more);
        return uses == null || uses == change ? response.length : 0;
    }

    boolean isFull() {
        return held.get() >= bytesMax;
    }

    /** Returns whether connections are throttled before they reach their own limit. */
    boolean isHalfFull() {
        return held.get() >= bytesMax / 2;
    }

    /**
     * Returns how many bytes one connection may have pending before it is throttled.
     *
     * @param most the limit while at least half of the budget is free; beyond that it decreases linearly
     */
    long connectionBytesMax(long most) {
        long free = Math.max(0, bytesMax - held.get());
        if (free > bytesMax / 2 || most <= CONNECTION_BYTES_MIN) {
            return most;
        }
        return CONNECTION_BYTES_MIN + (long) ((most - CONNECTION_BYTES_MIN) * (2.0 * free / bytesMax));
    }

    /** Calls {@link ReplyWriter#memoryIsFree} once the budget is no longer full. */
    void await(ReplyWriter writer) {
        waiting.add(writer);
        resumeWaiting(); // Memory may have been released before the writer was queued.
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /** Resumes one connection per free page, and at least one if any memory is free. */
    void resumeWaiting() {
        long free = bytesMax - held.get();
        while (free > 0 && !isFull() && hasWaiting()) {
            ReplyWriter next = turns.getAndIncrement() % 2 == 0 ? waiting.pollFirst() : waiting.pollLast();
            if (next != null && next.memoryIsFree()) {
                free -= PAGE_BYTES;
            }
        }
    }
}
