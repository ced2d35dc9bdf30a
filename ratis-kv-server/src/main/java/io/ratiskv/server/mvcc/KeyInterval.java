package io.ratiskv.server.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Keys in [from, to), in unsigned byte order. Arrays are not copied: do not change them. */
public final class KeyInterval {
    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean single;

    private KeyInterval(byte[] from, byte @Nullable [] to, boolean single) {
        this.from = from;
        this.to = to;
        this.single = single;
    }

    /** As in the protocol: no end is just the key, an end of one zero byte is everything from the key on. */
    public static KeyInterval of(byte[] key, byte[] rangeEnd) {
        if (rangeEnd.length == 0) {
            return new KeyInterval(key, Arrays.copyOf(key, key.length + 1), true);
        }
        boolean open = rangeEnd.length == 1 && rangeEnd[0] == 0;
        return new KeyInterval(key, open ? null : rangeEnd, false);
    }

    /** The part at or after a key in this interval. */
    public KeyInterval startingAt(byte[] key) {
        return new KeyInterval(key, to, single);
    }

    /** Just this key. */
    public static KeyInterval single(byte[] key) {
        return of(key, new byte[0]);
    }

    public byte[] from() {
        return from;
    }

    /** First key no longer in it; null if it has no end. */
    public byte @Nullable [] to() {
        return to;
    }

    /** Whether it can hold one key only, {@link #from}. */
    public boolean isSingle() {
        return single;
    }

    public boolean contains(byte[] key) {
        return Arrays.compareUnsigned(from, key) <= 0 && isBeforeEnd(key);
    }

    /** Whether all keys of the other one are in it. */
    public boolean covers(KeyInterval other) {
        byte[] end = to;
        byte[] otherEnd = other.to;
        return Arrays.compareUnsigned(from, other.from) <= 0
                && (end == null || (otherEnd != null && Arrays.compareUnsigned(otherEnd, end) <= 0));
    }

    static boolean isBefore(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }

    boolean isBeforeEnd(byte[] key) {
        byte[] end = to;
        return end == null || Arrays.compareUnsigned(key, end) < 0;
    }
}
