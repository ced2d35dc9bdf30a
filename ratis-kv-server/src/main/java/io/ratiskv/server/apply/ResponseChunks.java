package io.ratiskv.server.apply;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tracks where a session's stored responses are on disk. The session's row is rewritten with every batch that touches
 * the session, so it contains only a few responses. When they become too many, all of them move to a separate chunk,
 * which is written once and deleted when its last response is confirmed. The cost of storing a response is therefore
 * proportional to its size, however many are unconfirmed.
 */
final class ResponseChunks {
    /** The maximum bytes of responses in a session's row. */
    static final int INLINE_BYTES_MAX = 1_024;

    /** The approximate overhead of a response in a row. */
    private static final int OVERHEAD_BYTES = 16;

    private final NavigableMap<Long, Integer> answersLeft = new TreeMap<>();
    private final List<Long> empty = new ArrayList<>();
    // Mostly in the order in which they will be confirmed.
    private final Deque<StoredResponse> inRow = new ArrayDeque<>();
    private long inlineBytes;
    long next = 1;

    void kept(StoredResponse answer) {
        if (answer.chunk() == StoredResponse.INLINE) {
            inRow.addLast(answer);
            inlineBytes += size(answer);
        } else {
            answersLeft.merge(answer.chunk(), 1, Integer::sum);
        }
    }

    void dropped(StoredResponse answer) {
        if (answer.chunk() == StoredResponse.INLINE) {
            inRow.removeFirstOccurrence(answer);
            inlineBytes -= size(answer);
        } else if (answersLeft.merge(answer.chunk(), -1, Integer::sum) == 0) {
            answersLeft.remove(answer.chunk());
            empty.add(answer.chunk());
        }
    }

    boolean isRowFull() {
        return inlineBytes > INLINE_BYTES_MAX;
    }

    /** The responses in the session's row, so that writing the row need not scan all unconfirmed ones. */
    Iterable<StoredResponse> inRow() {
        return inRow;
    }

    /** Moves those in the row out of it; returns the number of their chunk. */
    long moveOut() {
        long chunk = next++;
        for (StoredResponse answer : inRow) {
            answer.moveTo(chunk);
        }
        answersLeft.put(chunk, inRow.size());
        inRow.clear();
        inlineBytes = 0;
        return chunk;
    }

    /** Chunks in which nothing is left, since this was asked last. */
    List<Long> takeEmpty() {
        List<Long> taken = List.copyOf(empty);
        empty.clear();
        return taken;
    }

    boolean hasAny() {
        return next > 1;
    }

    private static long size(StoredResponse answer) {
        return (long) answer.length() + OVERHEAD_BYTES;
    }
}
