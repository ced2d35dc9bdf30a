package io.ratiskv.spring.internal.cache;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.stream.Stream;

/**
 * The types that one cache holds in this process: those that its methods declare, and those that the application has
 * put or asked for. No type is ever taken from the store. Thread-safe.
 */
final class CacheTypes {
    /** Beyond this many, entries of further undeclared types are misses. */
    private static final int LEARNED_MAX = 256;

    private final String cache;
    private final CachedMethods methods;
    private final Set<ValueType> learned = new CopyOnWriteArraySet<>();

    CacheTypes(String cache, CachedMethods methods) {
        this.cache = cache;
        this.methods = methods;
    }

    void learn(ValueType type) {
        if (learned.size() < LEARNED_MAX) {
            learned.add(type);
        }
    }

    /** Declared types come first. */
    Stream<ValueType> known() {
        Set<ValueType> declared = methods.typesOf(cache);
        return Stream.concat((declared.isEmpty() ? methods.allTypes() : declared).stream(), learned.stream());
    }

    /** False for a value that another release has cached for a method whose result type has changed since. */
    boolean expects(Object value) {
        return methods.typesOf(cache).isEmpty() || known().anyMatch(type -> type.accepts(value));
    }
}
