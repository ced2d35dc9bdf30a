package io.ratiskv.server.lease;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;

/**
 * A range of keys that only a writer with a fencing token may change. Immutable; its arrays are not copied, so do not
 * modify them.
 */
public final class ProtectedRange {
    /** Ranges are equal if they have the same start and end. */
    static final Comparator<ProtectedRange> ORDER = Comparator.comparing(ProtectedRange::key, Arrays::compareUnsigned)
            .thenComparing(ProtectedRange::rangeEnd, Arrays::compareUnsigned);

    /** The owner of a range that an administrator protected, or that was protected before owners were recorded. */
    public static final long NO_OWNER = 0;

    private final byte[] key;
    private final byte[] rangeEnd;
    private final long newestToken;
    private final long owner;

    /** @param rangeEnd as in the protocol: empty is just the key, one zero byte is everything from the key on */
    ProtectedRange(byte[] key, byte[] rangeEnd, long newestToken, long owner) {
        this.key = key;
        this.rangeEnd = rangeEnd;
        this.newestToken = newestToken;
        this.owner = owner;
    }

    /** The first one. */
    public byte[] key() {
        return key;
    }

    public byte[] rangeEnd() {
        return rangeEnd;
    }

    /** Greatest token seen; 0 = none yet. */
    public long newestToken() {
        return newestToken;
    }

    /** The id of the user who protected it, or {@link #NO_OWNER}. */
    public long owner() {
        return owner;
    }

    ProtectedRange withToken(long token) {
        return new ProtectedRange(key, rangeEnd, token, owner);
    }

    ProtectedRange withoutOwner() {
        return new ProtectedRange(key, rangeEnd, newestToken, NO_OWNER);
    }

    boolean contains(byte[] other) {
        if (rangeEnd.length == 0) {
            return Arrays.equals(key, other);
        }
        boolean open = rangeEnd.length == 1 && rangeEnd[0] == 0;
        return Arrays.compareUnsigned(key, other) <= 0 && (open || Arrays.compareUnsigned(other, rangeEnd) < 0);
    }

    long bytes() {
        return (long) key.length + rangeEnd.length;
    }

    /** The key of its row: a letter, the length of the key, the key and the range end. */
    byte[] rowKey() {
        return ByteBuffer.allocate(1 + Integer.BYTES + key.length + rangeEnd.length)
                .put((byte) FenceTable.ROW)
                .putInt(key.length)
                .put(key)
                .put(rangeEnd)
                .array();
    }

    /** The token, followed by the owner if there is one. */
    byte[] row() {
        return owner == NO_OWNER
                ? LeaseRows.number(newestToken)
                : ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(newestToken)
                        .putLong(owner)
                        .array();
    }

    static ProtectedRange ofRow(byte[] rowKey, byte[] row) {
        int keyAt = 1 + Integer.BYTES;
        int endAt = keyAt + ByteBuffer.wrap(rowKey).getInt(1);
        return new ProtectedRange(
                Arrays.copyOfRange(rowKey, keyAt, endAt),
                Arrays.copyOfRange(rowKey, endAt, rowKey.length),
                ByteBuffer.wrap(row).getLong(),
                row.length > Long.BYTES ? ByteBuffer.wrap(row).getLong(Long.BYTES) : NO_OWNER);
    }
}
