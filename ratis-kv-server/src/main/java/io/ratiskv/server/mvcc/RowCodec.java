package io.ratiskv.server.mvcc;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the states of keys as rows. A row contains the flags (1 byte) and the modification revision; for a live key
 * the revisions since its creation, the version, the lease (if flagged) and the two times of its expiry (if flagged);
 * the number of the event (if flagged); and then the value. Numbers are varints with 7 bits per byte, lowest first.
 */
final class RowCodec {
    static final byte[] NOTHING = {};

    /** Longest head of a row: flags and seven numbers of at most 10 bytes. */
    static final int HEAD_BYTES_MAX = 1 + 7 * 10;

    private static final int VARINT_BYTES_MAX = 10;

    private static final int TOMBSTONE = 1;
    private static final int LEASED = 2;
    private static final int NUMBERED = 4;
    private static final int EXPIRING = 8;
    private static final int EXPIRED = 16;

    private RowCodec() {}

    static KeyVersion alive(
            byte[] key, long create, long mod, long version, long lease, @Nullable Expiry expiry, ByteBuffer value) {
        int headBytes = 1 + varintBytes(mod) + varintBytes(mod - create) + varintBytes(version);
        headBytes += lease == 0 ? 0 : varintBytes(lease);
        headBytes += expiry == null ? 0 : varintBytes(expiry.deadlineMillis()) + varintBytes(expiry.wallMillis());
        byte[] row = new byte[headBytes + value.remaining()];
        row[0] = (byte) ((lease == 0 ? 0 : LEASED) | (expiry == null ? 0 : EXPIRING));
        int at = putVarint(row, 1, mod);
        at = putVarint(row, at, mod - create);
        at = putVarint(row, at, version);
        if (lease != 0) {
            at = putVarint(row, at, lease);
        }
        if (expiry != null) {
            at = putVarint(row, at, expiry.deadlineMillis());
            at = putVarint(row, at, expiry.wallMillis());
        }
        value.get(row, at, value.remaining());
        return new KeyVersion(key, create, mod, version, lease, expiry, 0, row, at);
    }

    /** The same as the outcome of this event of its revision, which the first one need not name. */
    static KeyVersion numbered(KeyVersion state, int event) {
        if (event == 0) {
            return state;
        }
        byte[] head = Arrays.copyOf(state.valueArray(), state.valueOffset() + VARINT_BYTES_MAX);
        head[0] |= NUMBERED;
        int at = putVarint(head, state.valueOffset(), event);
        byte[] row = Arrays.copyOf(head, at + state.valueLength());
        System.arraycopy(state.valueArray(), state.valueOffset(), row, at, state.valueLength());
        return new KeyVersion(
                state.key(),
                state.createRevision(),
                state.modRevision(),
                state.version(),
                state.lease(),
                state.expiry(),
                event,
                row,
                at);
    }

    /** What a deletion leaves behind. */
    static KeyVersion tombstone(byte[] key, long mod) {
        return tombstone(key, mod, TOMBSTONE);
    }

    /** What the end of a time to live leaves behind. */
    static KeyVersion expired(byte[] key, long mod) {
        return tombstone(key, mod, TOMBSTONE | EXPIRED);
    }

    private static KeyVersion tombstone(byte[] key, long mod, int flags) {
        byte[] head = new byte[HEAD_BYTES_MAX];
        head[0] = (byte) flags;
        byte[] row = Arrays.copyOf(head, putVarint(head, 1, mod));
        return new KeyVersion(key, 0, mod, 0, 0, null, 0, row, row.length);
    }

    /** @param flags the first byte of a row */
    static boolean isTombstone(byte flags) {
        return (flags & TOMBSTONE) != 0;
    }

    static boolean isExpired(byte flags) {
        return (flags & EXPIRED) != 0;
    }

    static KeyVersion decode(byte[] key, byte[] row) {
        Head head = new Head();
        head.read(row);
        return head.of(key, row);
    }

    static @Nullable KeyVersion decodeNullable(byte[] key, byte @Nullable [] row) {
        return row == null || row.length == 0 ? null : decode(key, row);
    }

    /** The numbers of one row, read into fields so that passing over many rows makes no garbage. */
    static final class Head {
        private int at;
        private boolean tombstone;
        private long mod;
        private long create;
        private long version;
        private long lease;
        private boolean expiring;
        private long deadlineMillis;
        private long wallMillis;
        private int event;

        /** @param bytes a row, or at least {@link #HEAD_BYTES_MAX} bytes of it */
        void read(byte[] bytes) {
            int flags = bytes[0];
            tombstone = (flags & TOMBSTONE) != 0;
            at = 1;
            mod = next(bytes);
            create = tombstone ? 0 : mod - next(bytes);
            version = tombstone ? 0 : next(bytes);
            lease = (flags & LEASED) != 0 ? next(bytes) : 0;
            expiring = (flags & EXPIRING) != 0;
            deadlineMillis = expiring ? next(bytes) : 0;
            wallMillis = expiring ? next(bytes) : 0;
            event = (flags & NUMBERED) != 0 ? (int) next(bytes) : 0;
        }

        boolean isTombstone() {
            return tombstone;
        }

        /** The offset of the value in the row. */
        int valueOffset() {
            return at;
        }

        long mod() {
            return mod;
        }

        int event() {
            return event;
        }

        long deadlineMillis() {
            return expiring ? deadlineMillis : Expiry.NEVER;
        }

        KeyVersion of(byte[] key, byte[] row) {
            return new KeyVersion(key, create, mod, version, lease, expiry(), event, row, at);
        }

        KeyVersion withoutValue(byte[] key) {
            return new KeyVersion(key, create, mod, version, lease, expiry(), event, NOTHING, 0);
        }

        private @Nullable Expiry expiry() {
            return expiring ? new Expiry(deadlineMillis, wallMillis) : null;
        }

        private long next(byte[] bytes) {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte b = bytes[at++];
                value |= (long) (b & 0x7F) << shift;
                if (b >= 0) {
                    break;
                }
            }
            return value;
        }
    }

    private static int varintBytes(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    private static int putVarint(byte[] target, int offset, long value) {
        int at = offset;
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }
}
