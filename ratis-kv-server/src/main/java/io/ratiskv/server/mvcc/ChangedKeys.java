package io.ratiskv.server.mvcc;

import java.util.Arrays;

/** The keys that one Raft entry has changed so far, in the order of their changes. Thread: the writer. */
final class ChangedKeys {
    enum Effect {
        CREATE,
        UPDATE,
        DELETE
    }

    private long[] revisions = new long[8];
    private byte[][] keys = new byte[8][];
    private Effect[] effects = new Effect[8];
    private int[] readBytes = new int[8];
    private int size;

    /** @param bytes as {@link ChangeHead#readBytes} returns them once the change is stored */
    void add(long revision, byte[] key, Effect effect, int bytes) {
        if (size == keys.length) {
            revisions = Arrays.copyOf(revisions, 2 * size);
            keys = Arrays.copyOf(keys, 2 * size);
            effects = Arrays.copyOf(effects, 2 * size);
            readBytes = Arrays.copyOf(readBytes, 2 * size);
        }
        readBytes[size] = bytes;
        revisions[size] = revision;
        effects[size] = effect;
        keys[size++] = key;
    }

    int size() {
        return size;
    }

    long revision(int position) {
        return revisions[position];
    }

    Effect effect(int position) {
        return effects[position];
    }

    int readBytes(int position) {
        return readBytes[position];
    }

    byte[] key(int position) {
        return keys[position];
    }
}
