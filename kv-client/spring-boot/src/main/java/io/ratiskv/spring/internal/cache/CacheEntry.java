package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * An encoded value. It is stored as a version, the format, flags, the time in milliseconds since 1970 and the payload.
 * With a legacy key, the payload alone is the value of that key, written in the same revision.
 *
 * @param format the {@link CacheFormat#id} of the payload
 */
record CacheEntry(byte format, boolean isNull, long writtenMillis, Bytes payload) {
    private static final byte VERSION = 1;
    private static final int HEADER_BYTES = 3 + Long.BYTES;
    private static final int NULL = 1;
    private static final int PAYLOAD_AT_LEGACY_KEY = 2;

    /** The value of the entry's key. */
    Bytes stored(boolean hasLegacyKey) {
        Bytes inline = hasLegacyKey ? Bytes.EMPTY : payload;
        return Bytes.of(ByteBuffer.allocate(HEADER_BYTES + inline.length())
                .put(VERSION)
                .put(format)
                .put((byte) ((isNull ? NULL : 0) | (hasLegacyKey ? PAYLOAD_AT_LEGACY_KEY : 0)))
                .putLong(writtenMillis)
                .put(inline.asBuffer())
                .array());
    }

    /**
     * Reads what {@link #stored} wrote.
     *
     * @return empty if the legacy key has since been evicted, or overwritten for another key or by release 0.2
     * @throws IllegalArgumentException if the value has no header of this version
     */
    static Optional<CacheEntry> of(KeyValue stored, Optional<KeyValue> legacy) {
        ByteBuffer bytes = stored.value().asBuffer();
        if (bytes.remaining() < HEADER_BYTES || bytes.get() != VERSION) {
            throw new IllegalArgumentException("the entry has no header of version " + VERSION);
        }
        byte format = bytes.get();
        int flags = bytes.get();
        long writtenMillis = bytes.getLong();
        Optional<Bytes> payload = (flags & PAYLOAD_AT_LEGACY_KEY) == 0
                ? Optional.of(Bytes.of(bytes))
                : legacy.filter(found -> found.modRevision() == stored.modRevision())
                        .map(KeyValue::value);
        return payload.map(found -> new CacheEntry(format, (flags & NULL) != 0, writtenMillis, found));
    }
}
