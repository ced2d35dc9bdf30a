package io.ratiskv.client.internal.connection.session;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Tracks the responses that the client no longer needs, but has not confirmed yet.
 *
 * <p>Thread: network.
 */
final class StoredResponses {
    /** Up to this size, responses wait for the next write. About 4,000 idle clients can then fill the cluster. */
    static final int IDLE_BYTES_MAX = 64 * 1024;

    /** The size that is assumed for a response that never arrived. */
    static final int UNKNOWN_BYTES = IDLE_BYTES_MAX + 1;

    /** More than a session stores. It is reached only if writes fail for a long time. */
    static final int TRACKED_MAX = 8_192;

    private record Stored(int bytes, boolean promised) {}

    private final NavigableMap<Long, Stored> bySequence = new TreeMap<>();
    /** The highest sequence for which there was no room, or 0. It may be promised. */
    private long untracked;

    /** @param promised whether a successor must find it, so that only a later write may confirm it */
    void add(long sequence, int bytes, boolean promised) {
        if (bySequence.size() < TRACKED_MAX) {
            bySequence.putIfAbsent(sequence, new Stored(bytes, promised));
        } else {
            untracked = Math.max(untracked, sequence);
        }
    }

    void confirmed(long below) {
        bySequence.headMap(below).clear();
        untracked = untracked < below ? 0 : untracked;
    }

    /** Returns the sequence below which an idle client confirms, or 0 if that would free too little. */
    long confirmableBelow(long oldestOpen) {
        long below = oldestOpen;
        long bytes = 0;
        for (Map.Entry<Long, Stored> entry : bySequence.headMap(oldestOpen).entrySet()) {
            if (entry.getValue().promised()) {
                below = entry.getKey();
                break;
            }
            bytes += entry.getValue().bytes();
        }
        return bytes > IDLE_BYTES_MAX && untracked == 0 ? below : 0;
    }
}
