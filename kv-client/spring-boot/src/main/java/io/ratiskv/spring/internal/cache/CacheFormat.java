package io.ratiskv.spring.internal.cache;

/** Encodes the non-null values of one cache. Implementations are thread-safe. */
interface CacheFormat {
    /** Stored with each entry, so that an entry of another format is never decoded. */
    byte id();

    /** @throws RuntimeException if the value cannot be encoded, or would be decoded as something else */
    byte[] encode(Object value);

    /** @throws RuntimeException if the bytes are not a value of this format */
    Object decode(byte[] bytes);
}
