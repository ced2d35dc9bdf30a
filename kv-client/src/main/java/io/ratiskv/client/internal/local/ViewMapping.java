package io.ratiskv.client.internal.local;

import io.ratiskv.client.Add;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Put;
import io.ratiskv.client.internal.support.ApplicationCode;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Converts between the keys, values and ranges of a typed view and those of the store.
 *
 * @param hasEmptyPrefix whether the prefix that was added last is empty
 */
public record ViewMapping<K, V>(
        Codec<K> keys, Codec<V> values, Bytes prefix, boolean hasEmptyPrefix, Optional<Duration> ttl) {
    public ViewMapping(Codec<K> keys, Codec<V> values) {
        this(keys, values, Bytes.EMPTY, false, Optional.empty());
    }

    public ViewMapping<K, V> withPrefix(Bytes more) {
        return new ViewMapping<>(keys, values, prefixed(more), more.isEmpty(), ttl);
    }

    public ViewMapping<K, V> withTtl(Duration newTtl) {
        return new ViewMapping<>(keys, values, prefix, hasEmptyPrefix, Optional.of(newTtl));
    }

    public Bytes key(K key) {
        Bytes encoded = Bytes.of(keys.encode(key));
        if (encoded.isEmpty() && !prefix.isEmpty()) {
            throw new InvalidArgumentException("key", "must not be empty");
        }
        return prefixed(encoded);
    }

    public Put put(K key, V value) {
        Put put = Put.of(key(key), Bytes.of(values.encode(value)));
        return ttl.map(put::withTtl).orElse(put);
    }

    public Add add(K key, long delta) {
        if (!decodes(Bytes.of("0"))) {
            throw new InvalidArgumentException("add", "needs a codec that reads decimal text, such as Codec.DECIMAL");
        }
        Add add = Add.of(key(key), delta);
        return ttl.map(add::withTtl).orElse(add);
    }

    /** Returns whether the codec of the values accepts these bytes. */
    public boolean decodes(Bytes value) {
        return ApplicationCode.call(
                () -> {
                    values.decode(value.toArray());
                    return true;
                },
                refusal -> false);
    }

    public KeyRange stored(KeyRange range) {
        if (range.isSingleKey()) {
            return KeyRange.key(prefixed(range.start()));
        }
        return KeyRange.of(prefixed(range.start()), range.isOpenEnded() ? prefix.prefixEnd() : prefixed(range.end()));
    }

    /** Like {@link #stored}, for a range to delete. */
    public KeyRange deleted(KeyRange range) {
        EmptyPrefix.refuse(range.start(), range.end(), "delete.prefix", "delete");
        if (hasEmptyPrefix && range.equals(KeyRange.all())) {
            throw new InvalidArgumentException(
                    "delete.prefix",
                    "the view's prefix is empty, which would delete everything; nothing was changed. Pass a prefix to"
                            + " withPrefix, or omit that call if this is intended");
        }
        return stored(range);
    }

    public V value(KeyValue found) {
        return values.decode(found.value().toArray());
    }

    public Map<K, V> getAll(Collection<? extends K> wanted, Function<Bytes[], Map<Bytes, KeyValue>> read) {
        List<K> ordered = new ArrayList<>(wanted);
        Bytes[] encoded = ordered.stream().map(this::key).toArray(Bytes[]::new);
        Map<Bytes, KeyValue> found = read.apply(encoded);
        Map<K, V> result = new LinkedHashMap<>();
        for (int i = 0; i < encoded.length; i++) {
            KeyValue entry = found.get(encoded[i]);
            if (entry != null) {
                result.put(ordered.get(i), naming(entry.key(), () -> value(entry)));
            }
        }
        return Collections.unmodifiableMap(result);
    }

    /** Makes a cursor relative to the prefix, like the range to which the caller applies it. */
    public String relativeCursor(String stored) {
        Cursor whole = Cursor.parse(stored);
        return new Cursor(whole.descending(), relative(whole.boundary())).toString();
    }

    public K decodedKey(Bytes stored) {
        return keys.decode(relative(stored).toArray());
    }

    public static <T> T naming(Bytes key, Supplier<T> decode) {
        try {
            return decode.get();
        } catch (Exception e) {
            // Callers catch the codec's exception by its type, so it must remain the one that is thrown.
            e.addSuppressed(new IllegalArgumentException("cannot decode the entry of key " + key));
            throw e;
        }
    }

    private Bytes prefixed(Bytes key) {
        return prefix.isEmpty()
                ? key
                : Bytes.of(ByteBuffer.allocate(prefix.length() + key.length())
                        .put(prefix.asBuffer())
                        .put(key.asBuffer())
                        .flip());
    }

    private Bytes relative(Bytes key) {
        return prefix.isEmpty() ? key : Bytes.of(key.asBuffer().position(prefix.length()));
    }
}
