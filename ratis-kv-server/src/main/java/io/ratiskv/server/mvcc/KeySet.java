package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that supports range lookups. The first lookup scans all keys; from the second on, they are sorted.
 *
 * <p>Thread: one at a time.
 */
final class KeySet {
    private final List<byte[]> keys = new ArrayList<>();
    private boolean asked;
    private boolean sorted;

    void add(byte[] key) {
        keys.add(key);
    }

    int size() {
        return keys.size();
    }

    /** Whether the next range is found in a few steps. */
    boolean isSorted() {
        return sorted;
    }

    /** The smallest key of the interval; null if there is none. Nothing is added afterwards. */
    byte @Nullable [] smallestIn(KeyInterval interval) {
        if (asked && !sorted) {
            keys.sort(Arrays::compareUnsigned);
            sorted = true;
        }
        asked = true;
        return sorted ? found(interval) : lookedFor(interval);
    }

    private byte @Nullable [] lookedFor(KeyInterval interval) {
        byte[] smallest = null;
        for (byte[] key : keys) {
            if (interval.contains(key) && (smallest == null || Arrays.compareUnsigned(key, smallest) < 0)) {
                smallest = key;
            }
        }
        return smallest;
    }

    private byte @Nullable [] found(KeyInterval interval) {
        int below = 0;
        int above = keys.size();
        while (below < above) {
            int middle = (below + above) >>> 1;
            if (Arrays.compareUnsigned(keys.get(middle), interval.from()) < 0) {
                below = middle + 1;
            } else {
                above = middle;
            }
        }
        return below < keys.size() && interval.contains(keys.get(below)) ? keys.get(below) : null;
    }
}
