package io.ratiskv.client.recipes;

import io.ratiskv.client.internal.support.Locks;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The places that a client has in a wait queue. <b>A call that times out there takes its place with it, and one that
 * acquires adds a place.</b> Their number is unlimited until the first timeout. It then settles where half of the calls
 * that join succeed, and grows back as soon as more do.
 *
 * <p>A free place goes to the newest call, which has the most time left. If it went to the oldest, every call would
 * join just before its deadline and time out, and the places would never return.
 *
 * <p>Thread-safe and non-blocking.
 */
final class QueuePlaces {
    /** Up to this many concurrent calls always join, and so are served in order. */
    static final int MIN = 16;

    enum Outcome {
        ACQUIRED,
        TIMED_OUT,
        FAILED
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<CountDownLatch> waiting = new ArrayDeque<>();
    private long places = Integer.MAX_VALUE;
    private int taken;
    private long exceptions;

    /** Returns a latch that opens when the call has a place. The caller must pass it to {@link #leave}. */
    CountDownLatch request() {
        CountDownLatch call = new CountDownLatch(1);
        Locks.run(lock, () -> {
            waiting.addLast(call);
            admit();
        });
        return call;
    }

    /** @param outcome counts only if the call has a place */
    void leave(CountDownLatch call, Outcome outcome) {
        Locks.run(lock, () -> {
            if (call.getCount() > 0) {
                waiting.remove(call);
                return;
            }
            places = switch (outcome) {
                case ACQUIRED -> places + 1;
                case TIMED_OUT -> Math.max(MIN, Math.min(places, taken) - 1);
                case FAILED -> places;
            };
            taken--;
            admit();
        });
    }

    private void admit() {
        while (taken < places && !waiting.isEmpty()) {
            taken++;
            waiting.removeLast().countDown();
        }
    }

    long exceptions() {
        return Locks.get(lock, () -> exceptions);
    }

    /**
     * Admits the oldest call, because an overdue one has found the queue free. It does nothing if another was admitted
     * this way since that call began to look.
     *
     * @param before {@link #exceptions} at that time
     */
    void makeException(long before) {
        Locks.run(lock, () -> {
            if (exceptions == before && !waiting.isEmpty()) {
                exceptions++;
                taken++;
                waiting.removeFirst().countDown();
            }
        });
    }
}
