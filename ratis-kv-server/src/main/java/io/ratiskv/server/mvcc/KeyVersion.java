package io.ratiskv.server.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One state of one key, either live or a tombstone. Immutable. It holds the row as stored, so that neither the row nor
 * its value is copied between the store and the response. Do not modify {@link #valueArray}.
 */
public final class KeyVersion {
    /** The approximate overhead of one key and its metadata in a page. */
    private static final int OVERHEAD_BYTES = 32;

    private final byte[] key;
    private final long createRevision;
    private final long modRevision;
    private final long version;
    private final long lease;
    private final @Nullable Expiry expiry;
    private final int event;
    private final byte[] row;
    private final int valueOffset;

    KeyVersion(
            byte[] key,
            long createRevision,
            long modRevision,
            long version,
            long lease,
            @Nullable Expiry expiry,
            int event,
            byte[] row,
            int valueOffset) {
        this.key = key;
        this.createRevision = createRevision;
        this.modRevision = modRevision;
        this.version = version;
        this.lease = lease;
        this.expiry = expiry;
        this.event = event;
        this.row = row;
        this.valueOffset = valueOffset;
    }

    /** The same without its value, and without its row: not to be stored. */
    KeyVersion withoutValue() {
        return new KeyVersion(key, createRevision, modRevision, version, lease, expiry, event, RowCodec.NOTHING, 0);
    }

    public byte[] key() {
        return key;
    }

    /** Revision at which the key was created; 0 for a tombstone. */
    public long createRevision() {
        return createRevision;
    }

    /** Revision at which it came into this state. */
    public long modRevision() {
        return modRevision;
    }

    /** Writes since it was created, the first is 1; 0 for a tombstone. */
    public long version() {
        return version;
    }

    /** 0 = none. */
    public long lease() {
        return lease;
    }

    /** Null if it has no time to live. */
    public @Nullable Expiry expiry() {
        return expiry;
    }

    long deadlineMillis() {
        return expiry == null ? Expiry.NEVER : expiry.deadlineMillis();
    }

    /** The end of its time to live as clients see it; 0 = none. */
    public long expiresAtMillis() {
        return expiry == null ? 0 : expiry.wallMillis();
    }

    /** Whether this is the tombstone of a key whose time to live had passed. */
    public boolean isExpired() {
        return row.length > 0 && RowCodec.isExpired(row[0]);
    }

    /** Which event of its revision made it; 0 also if the store is older than that number. */
    int event() {
        return event;
    }

    /** Holds the value from {@link #valueOffset} to its end. */
    public byte[] valueArray() {
        return row;
    }

    public int valueOffset() {
        return valueOffset;
    }

    public int valueLength() {
        return row.length - valueOffset;
    }

    /** A copy of the value. */
    public byte[] value() {
        return Arrays.copyOfRange(row, valueOffset, row.length);
    }

    /** The value, for copying it elsewhere. */
    public ByteBuffer valueBuffer() {
        return ByteBuffer.wrap(row, valueOffset, valueLength()).asReadOnlyBuffer();
    }

    /** Compares the value with another, in unsigned byte order. */
    public int compareValue(byte[] other) {
        return Arrays.compareUnsigned(row, valueOffset, row.length, other, 0, other.length);
    }

    int compareValue(KeyVersion other) {
        return Arrays.compareUnsigned(row, valueOffset, row.length, other.row, other.valueOffset, other.row.length);
    }

    /** Whether this is the state of a deleted key. */
    public boolean isTombstone() {
        return version == 0;
    }

    /** The row as stored, also for a tombstone. It is identical on every member. Do not modify it. */
    public byte[] row() {
        return row;
    }

    /** What reading a state is charged. Tombstones are free, because members remove them at different times. */
    static long readBytes(@Nullable KeyVersion state) {
        return state == null || state.isTombstone() ? 0 : state.key.length + state.valueLength();
    }

    /** Its approximate size in a response. */
    int sizeBytes() {
        return key.length + valueLength() + OVERHEAD_BYTES;
    }

    @Override
    public String toString() {
        return new String(key, java.nio.charset.StandardCharsets.UTF_8) + "@" + modRevision;
    }
}
