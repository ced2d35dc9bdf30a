package io.ratiskv.server.storage;

import java.util.Arrays;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/** The rows of one family whose keys are in [from, to), for scans that resume at a key. Immutable. */
public final class RowRange {
    private final Family family;
    private final byte[] from;
    private final byte @Nullable [] to;

    /** @param to null if the range extends to the end of the family */
    public RowRange(Family family, byte[] from, byte @Nullable [] to) {
        this.family = family;
        this.from = from;
        this.to = to;
    }

    public static RowRange all(Family family) {
        return new RowRange(family, new byte[0], null);
    }

    /** The least key after this one. */
    public static byte[] after(byte[] key) {
        return Arrays.copyOf(key, key.length + 1);
    }

    /**
     * Passes the keys and rows to the visitor in ascending order, until it returns false.
     *
     * @param start earlier keys are omitted; it may be outside the range
     * @return false if the visitor did
     */
    public boolean visit(StoreReader store, byte[] start, BiPredicate<byte[], byte[]> visitor) {
        byte[] first = Arrays.compareUnsigned(start, from) > 0 ? start : from;
        if (to != null && Arrays.compareUnsigned(first, to) >= 0) {
            return true;
        }
        try (StoreCursor rows = store.cursor(family, first, to)) {
            for (boolean valid = rows.seekToFirst(); valid; valid = rows.next()) {
                if (!visitor.test(rows.key(), rows.row())) {
                    return false;
                }
            }
        }
        return true;
    }
}
