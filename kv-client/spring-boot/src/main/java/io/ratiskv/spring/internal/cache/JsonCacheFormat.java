package io.ratiskv.spring.internal.cache;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.spring.KvJson;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * Encodes cached values as JSON with the application's mapper: a line that labels the type, followed by the document.
 *
 * <p>The label only selects among the {@link CacheTypes}, so an entry cannot make the application load a class. It
 * includes a hash of the type's fields, so an entry that was written by a release with other fields is not decoded.
 */
final class JsonCacheFormat implements CacheFormat {
    private final KvJson json;
    private final CacheTypes types;
    /** Bounded by the known types. */
    private final Map<ValueType, String> labels = new ConcurrentHashMap<>();

    JsonCacheFormat(KvJson json, CacheTypes types) {
        this.json = json;
        this.types = types;
    }

    @Override
    public byte id() {
        return 'J';
    }

    /** Uses the first known type as which the value is restored completely. */
    @Override
    public byte[] encode(Object value) {
        RuntimeException failure = null;
        for (ValueType type :
                types.known().filter(known -> known.accepts(value)).toList()) {
            try {
                return encode(value, type);
            } catch (IllegalArgumentException | IllegalStateException e) {
                failure = failure == null ? e : failure;
            }
        }
        throw new IllegalArgumentException("JSON does not restore a " + ValueType.of(value), failure);
    }

    private byte[] encode(Object value, ValueType type) {
        byte[] document = json.codec(ParameterizedTypeReference.<Object>forType(type.forWriting()))
                .encode(value);
        if (!ObjectDigest.haveSameState(value, read(document, type))) {
            throw new IllegalArgumentException("read as " + type + ", it has other classes or field values");
        }
        byte[] label = (labelOf(type) + "\n").getBytes(UTF_8);
        return ByteBuffer.allocate(label.length + document.length)
                .put(label)
                .put(document)
                .array();
    }

    @Override
    public Object decode(byte[] bytes) {
        int end = 0;
        while (end < bytes.length && bytes[end] != '\n') {
            end++;
        }
        String label = new String(bytes, 0, end, UTF_8);
        ValueType type = types.known()
                .filter(known -> labelOf(known).equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "no method of this application caches the entry's type, or its fields have changed"));
        return read(Arrays.copyOfRange(bytes, end + 1, bytes.length), type);
    }

    private Object read(byte[] document, ValueType type) {
        return Objects.requireNonNull(json.read(document, type.forReading()), "the document is null");
    }

    private String labelOf(ValueType type) {
        return labels.computeIfAbsent(type, first -> {
            SortedSet<String> fields = new TreeSet<>();
            addFields(ResolvableType.forType(type.forWriting()), new HashSet<>(), fields);
            return type + " " + Integer.toHexString(List.copyOf(fields).hashCode());
        });
    }

    /** Describes the fields of all classes of the application that are reachable from a type. */
    private static void addFields(ResolvableType type, Set<Object> seen, Set<String> fields) {
        if (!seen.add(type.getType())) {
            return;
        }
        if (type.isArray()) {
            addFields(type.getComponentType(), seen, fields);
        }
        for (ResolvableType argument : type.getGenerics()) {
            addFields(argument, seen, fields);
        }
        Class<?> raw = type.resolve(Object.class);
        ReflectionUtils.doWithFields(
                raw,
                field -> {
                    fields.add(raw.getName() + "." + field.getName() + " "
                            + field.getGenericType().getTypeName());
                    addFields(ResolvableType.forField(field), seen, fields);
                },
                JsonCacheFormat::isState);
    }

    private static boolean isState(Field field) {
        return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
                && !ObjectDigest.isJdkClass(field.getDeclaringClass());
    }
}
