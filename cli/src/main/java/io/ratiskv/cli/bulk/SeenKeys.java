package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.Quoting;
import io.ratiskv.client.Bytes;
import java.util.Optional;

/**
 * Counts repeated keys in a file. Only the last row of a key is kept, which the user may not intend. Stores 64-bit
 * hashes of the first two million keys.
 */
final class SeenKeys {
    private static final int KEYS_MAX = 2_000_000;

    private long[] hashes = new long[1 << 12];
    private int size;
    private long duplicates;
    private String example = "";

    void add(Bytes key) {
        long hash = hash(key);
        int slot = (int) (hash & (hashes.length - 1));
        while (hashes[slot] != 0) {
            if (hashes[slot] == hash) {
                example = duplicates == 0 ? Quoting.escape(key) : example;
                duplicates++;
                return;
            }
            slot = (slot + 1) & (hashes.length - 1);
        }
        if (size == KEYS_MAX) {
            return;
        }
        hashes[slot] = hash;
        size++;
        if (size > hashes.length / 2) {
            grow();
        }
    }

    long duplicates() {
        return duplicates;
    }

    /** Returns a note for the user if a key was repeated. */
    Optional<String> note() {
        return duplicates == 0
                ? Optional.empty()
                : Optional.of("repeated keys: " + duplicates + ", the first is " + example
                        + "; the last row of each key wins");
    }

    private void grow() {
        long[] old = hashes;
        hashes = new long[old.length * 2];
        for (long hash : old) {
            if (hash != 0) {
                int slot = (int) (hash & (hashes.length - 1));
                while (hashes[slot] != 0) {
                    slot = (slot + 1) & (hashes.length - 1);
                }
                hashes[slot] = hash;
            }
        }
    }

    /** FNV-1a with an extra mixing step. Never returns 0, which marks an empty slot. */
    private static long hash(Bytes key) {
        long hash = 0xcbf29ce484222325L;
        for (byte each : key.toArray()) {
            hash = (hash ^ (each & 0xff)) * 0x100000001b3L;
        }
        hash ^= hash >>> 32;
        return hash == 0 ? 1 : hash;
    }
}
