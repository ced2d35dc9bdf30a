package io.ratiskv.server.read;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;

/**
 * Limits the heap that ranges hold between their pages. A connection gets more while it holds less than is free, so it
 * leaves a share to others, and a range of any size can run. Waiting connections take turns, alternately the oldest and
 * the newest, so that a backlog does not fail all new reads.
 *
 * <p>Thread-safe.
 */
final class RangeBudget {
    /** What one connection holds and waits for. */
    private static final class Share {
        final Deque<RangeTask> waiting = new ArrayDeque<>(1);
        long heldBytes;
    }

    private final Map<RangeTask, Long> holders = new HashMap<>();
    private final Map<Object, Share> shares = new HashMap<>();
    // The shares that have waiting ranges.
    private final Deque<Share> turns = new ArrayDeque<>();
    private long freeBytes;
    private boolean oldestIsNext;

    RangeBudget(long bytesMax) {
        this.freeBytes = bytesMax;
    }

    /** Changes what the range holds, or releases it and returns false. {@link #release} must follow. */
    synchronized boolean resize(RangeTask range, long bytes) {
        Share share = shareOf(range);
        long before = hold(range, share, 0);
        boolean fits = bytes <= before || share.heldBytes < freeBytes;
        hold(range, share, fits ? bytes : 0);
        admitWaiting();
        return fits;
    }

    /** Wakes a range that holds nothing once it holds its {@link RangeTask#wantedBytes}. */
    synchronized void await(RangeTask range) {
        Share share = shareOf(range);
        if (share.waiting.isEmpty()) {
            turns.add(share);
        }
        share.waiting.add(range);
        admitWaiting();
    }

    synchronized boolean admits(RangeTask range) {
        return holders.containsKey(range);
    }

    synchronized boolean hasWaiting() {
        return !turns.isEmpty();
    }

    /** Ends the range's reservation or its wait. */
    synchronized void release(RangeTask range) {
        Share share = shareOf(range);
        if (hold(range, share, 0) == 0 && share.waiting.remove(range) && share.waiting.isEmpty()) {
            turns.remove(share);
        }
        if (share.heldBytes == 0 && share.waiting.isEmpty()) {
            shares.remove(range.connection());
        }
        admitWaiting();
    }

    private Share shareOf(RangeTask range) {
        return shares.computeIfAbsent(range.connection(), any -> new Share());
    }

    /** Returns what the range has held before. */
    private long hold(RangeTask range, Share share, long bytes) {
        Long previous = bytes == 0 ? holders.remove(range) : holders.put(range, bytes);
        long before = previous == null ? 0 : previous;
        share.heldBytes += bytes - before;
        freeBytes -= bytes - before;
        return before;
    }

    private void admitWaiting() {
        Iterator<Share> candidates = oldestIsNext ? turns.iterator() : turns.descendingIterator();
        while (freeBytes > 0 && candidates.hasNext()) {
            Share share = candidates.next();
            if (share.heldBytes < freeBytes) {
                candidates.remove();
                RangeTask next = oldestIsNext ? share.waiting.removeFirst() : share.waiting.removeLast();
                if (!share.waiting.isEmpty()) {
                    turns.add(share);
                }
                hold(next, share, next.wantedBytes());
                next.wake();
                oldestIsNext = !oldestIsNext;
                candidates = oldestIsNext ? turns.iterator() : turns.descendingIterator();
            }
        }
    }
}
