package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An encoded value. It is stored as a version, the format, flags, the time in milliseconds since 1970 and the payload.
 *
 * @param format the {@link CacheFormat#id} of the payload
 */
record CacheEntry(byte format, boolean isNull, long writtenMillis, Bytes payload) {
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 3 + Long.BYTES;
    private static final int NULL = 1;

    /** Release 0.8 sets this flag if it keeps the payload under a second key, which is not read. */
    private static final int PAYLOAD_AT_LEGACY_KEY = 2;

    /** The value of the entry's key. */
    Bytes stored() {
        return Bytes.of(ByteBuffer.allocate(HEADER_BYTES + payload.length())
                .put(VERSION)
                .put(format)
                .put((byte) (isNull ? NULL : 0))
                .putLong(writtenMillis)
                .put(payload.asBuffer())
                .array());
    }

    /**
     * Reads what {@link #stored} wrote.
     *
     * @return empty if the value does not contain the payload
     * @throws IllegalArgumentException if the value has no header of this version
     */
    static Optional<CacheEntry> of(Bytes stored) {
        ByteBuffer bytes = stored.asBuffer();
        if (bytes.remaining() < HEADER_BYTES || bytes.get() != VERSION) {
            throw new IllegalArgumentException("the entry has no header of version " + VERSION);
        }
        byte format = bytes.get();
        int flags = bytes.get();
        long writtenMillis = bytes.getLong();
        return (flags & PAYLOAD_AT_LEGACY_KEY) == 0
                ? Optional.of(new CacheEntry(format, (flags & NULL) != 0, writtenMillis, Bytes.of(bytes)))
                : Optional.empty();
    }
}
