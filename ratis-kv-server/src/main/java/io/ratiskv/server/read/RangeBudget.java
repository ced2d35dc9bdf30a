package io.ratiskv.server.read;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;

/**
 * Limits the heap that ranges hold between their pages. The last range that is admitted may exceed the limit, so every
 * range can run. The oldest and the newest waiting range take turns, so that a backlog does not fail all new reads.
 *
 * <p>Thread-safe.
 */
final class RangeBudget {
    private final Map<RangeTask, Long> holders = new HashMap<>();
    private final Deque<RangeTask> waiting = new ArrayDeque<>();
    private long freeBytes;
    private boolean oldestIsNext;

    RangeBudget(long bytesMax) {
        this.freeBytes = bytesMax;
    }

    /** Admits the range immediately, or else later, and then wakes it. {@link #release} must follow either way. */
    synchronized void request(RangeTask range) {
        if (freeBytes > 0) {
            holders.put(range, range.heldBytes());
            freeBytes -= range.heldBytes();
        } else {
            waiting.add(range);
        }
    }

    synchronized boolean admits(RangeTask range) {
        return holders.containsKey(range);
    }

    synchronized boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    synchronized void release(RangeTask range) {
        Long bytes = holders.remove(range);
        if (bytes == null) {
            waiting.remove(range);
            return;
        }
        freeBytes += bytes;
        while (freeBytes > 0 && hasWaiting()) {
            oldestIsNext = !oldestIsNext;
            RangeTask next = oldestIsNext ? waiting.removeFirst() : waiting.removeLast();
            request(next);
            next.wake();
        }
    }
}
