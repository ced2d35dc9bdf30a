package io.ratiskv.server.mvcc;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of keys that supports range lookups. The first lookup scans all keys; from the second on, they are sorted. Most
 * lookups of a single absent key need neither, because a bitmap of hashes rules them out.
 *
 * <p>Thread: one at a time.
 */
final class KeySet {
    /** One absent key in this many passes the bitmap. */
    private static final int BITS_PER_KEY = 256;

    private static final int BITS_MAX = 1 << 20;

    private final List<byte[]> keys = new ArrayList<>();
    private @Nullable BitSet hashes;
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
        if (interval.isSingle() && !sorted && !mayContain(interval.from())) {
            return null;
        }
        if (asked && !sorted) {
            keys.sort(Arrays::compareUnsigned);
            sorted = true;
        }
        asked = true;
        return sorted ? found(interval) : lookedFor(interval);
    }

    private boolean mayContain(byte[] wanted) {
        int bits = (int) Math.min(BITS_MAX, (keys.size() + 1L) * BITS_PER_KEY);
        BitSet known = hashes;
        if (known == null) {
            known = new BitSet(bits);
            for (byte[] key : keys) {
                known.set(Math.floorMod(Arrays.hashCode(key), bits));
            }
            hashes = known;
        }
        return known.get(Math.floorMod(Arrays.hashCode(wanted), bits));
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
