package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Codec;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;

/**
 * Encodes cached values with the application's own codec. It verifies that the codec restores the type of a value: JSON
 * that is read as {@code Object}, for example, yields maps.
 */
final class CodecCacheFormat implements CacheFormat {
    private final Codec<Object> codec;

    CodecCacheFormat(Codec<Object> codec) {
        this.codec = codec;
    }

    @Override
    public byte id() {
        return 'C';
    }

    @Override
    public byte[] encode(Object value) {
        byte[] bytes = codec.encode(value);
        Object decoded = decode(bytes);
        if (!hasSameClasses(value, decoded) && !ObjectDigest.haveSameState(value, decoded)) {
            throw new IllegalArgumentException("the codec decodes a " + ValueType.of(value) + " as a different "
                    + ValueType.of(decoded) + "; use ratis-kv.cache.format=json or a codec that keeps types");
        }
        return bytes;
    }

    @Override
    public Object decode(byte[] bytes) {
        return Objects.requireNonNull(codec.decode(bytes), "the codec returned null");
    }

    /** The codec decides which fields of an ordinary class matter. Containers must have the same contents. */
    private static boolean hasSameClasses(Object value, Object decoded) {
        Class<?> type = value.getClass();
        boolean container = value instanceof Collection || value instanceof Map || type.isArray() || type.isRecord();
        return container ? value.equals(decoded) : type == decoded.getClass();
    }
}
