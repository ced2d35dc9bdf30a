package io.ratiskv.spring.internal.cache;

import org.springframework.cache.support.NullValue;

/** Encodes the non-null values of one cache. Implementations are thread-safe. */
interface CacheFormat {
    /** Stored with each entry, so that an entry of another format is never decoded. */
    byte id();

    /** @throws RuntimeException if the value cannot be encoded, or would be decoded as something else */
    byte[] encode(Object value);

    /** @throws RuntimeException if the bytes are not a value of this format */
    Object decode(byte[] bytes);

    /** Whether release 0.2 can have used this format. */
    default boolean isLegacy() {
        return true;
    }

    /** What release 0.2 reads as a cached null. */
    default byte[] legacyNull() {
        return encode(NullValue.INSTANCE);
    }
}
