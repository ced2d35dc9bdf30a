package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import java.time.Clock;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;
import org.springframework.cache.support.SimpleValueWrapper;
import org.springframework.core.ResolvableType;

/** Converts between the values of one cache and its entries. A failure is counted, and yields no result. */
final class CacheValues {
    private final CacheFormat format;
    private final CacheTypes types;
    private final CacheCounters counters;
    private final Clock clock;

    CacheValues(CacheFormat format, CacheTypes types, CacheCounters counters, Clock clock) {
        this.format = format;
        this.types = types;
        this.counters = counters;
        this.clock = clock;
    }

    /** Notes that the application reads values of this class from the cache. */
    void expect(Class<?> type) {
        types.learn(ValueType.declared(ResolvableType.forClass(type)));
    }

    Optional<CacheEntry> encode(@Nullable Object value) {
        try {
            if (value == null) {
                return Optional.of(new CacheEntry(format.id(), true, clock.millis(), Bytes.EMPTY));
            }
            types.learn(ValueType.of(value));
            return Optional.of(new CacheEntry(format.id(), false, clock.millis(), Bytes.of(format.encode(value))));
        } catch (Exception | LinkageError | StackOverflowError failure) {
            counters.failed(CacheFailure.UNWRITABLE, failure);
            return Optional.empty();
        }
    }

    Optional<ValueWrapper> decode(CacheEntry entry) {
        try {
            if (entry.isNull()) {
                return Optional.of(new SimpleValueWrapper(null));
            }
            if (entry.format() != format.id()) {
                throw new IllegalArgumentException("the entry has another format");
            }
            Object value = format.decode(entry.payload().toArray());
            if (!types.expects(value)) {
                throw new IllegalArgumentException("no method of this cache returns a " + ValueType.of(value));
            }
            return Optional.of(new SimpleValueWrapper(value));
        } catch (Exception | LinkageError | StackOverflowError failure) {
            counters.failed(CacheFailure.UNREADABLE, failure);
            return Optional.empty();
        }
    }
}
