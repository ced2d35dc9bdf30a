package io.ratiskv.spring;

import io.ratiskv.client.Codec;
import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Converts objects to and from JSON with a Jackson 2 or Jackson 3 mapper. The bean of this type uses the application's
 * mapper. It is created on first use, and fails with {@link KvSetupException} if the application has no mapper.
 *
 * <p>The caller names the target type; nothing is added to the JSON to identify it. Thread-safe.
 */
public final class KvJson {
    private final JsonFormat format;

    KvJson(JsonFormat format) {
        this.format = format;
    }

    /**
     * Creates an instance that uses the given mapper. A bean of type {@code KvJson} replaces the starter's bean.
     *
     * @param mapper an {@code ObjectMapper} of Jackson 2 or 3; declared as {@code Object} because either library may be
     *     absent
     * @throws IllegalArgumentException if it is not such a mapper, or if its format is not JSON
     */
    public static KvJson of(Object mapper) {
        return new KvJson(JsonFormats.of(mapper)
                .orElseThrow(() -> new IllegalArgumentException(
                        mapper.getClass().getName() + " is not a JSON ObjectMapper of Jackson 2 or 3")));
    }

    /**
     * Serializes a value as JSON in UTF-8.
     *
     * @throws IllegalArgumentException if the mapper cannot serialize it
     */
    public byte[] write(@Nullable Object value) {
        return format.write(value, Object.class);
    }

    /**
     * Deserializes exactly one JSON value.
     *
     * @return null for the JSON literal {@code null}
     * @throws IllegalArgumentException if the input is empty, malformed, followed by more text, or not of this type
     * @throws IllegalStateException if the mapper cannot construct this type, whatever the input
     */
    public @Nullable Object read(byte[] json, Type type) {
        return format.read(json, type);
    }

    /**
     * Returns a codec for the client's typed views. Decoding fails in the same cases as {@link #read}, and also for the
     * JSON literal {@code null}.
     */
    public <T> Codec<T> codec(Class<T> type) {
        return codecOf(type);
    }

    /** Returns a codec like {@link #codec(Class)}, for a generic type such as {@code List<Order>}. */
    public <T> Codec<T> codec(ParameterizedTypeReference<T> type) {
        return codecOf(type.getType());
    }

    @SuppressWarnings("unchecked") // the mapper returns an instance of the type
    private <T> Codec<T> codecOf(Type type) {
        return Codec.of(value -> format.write(value, type), json -> {
            Object value = read(json, type);
            if (value == null) {
                throw new IllegalArgumentException("expected " + type.getTypeName() + ", but the JSON is null");
            }
            return (T) value;
        });
    }
}
