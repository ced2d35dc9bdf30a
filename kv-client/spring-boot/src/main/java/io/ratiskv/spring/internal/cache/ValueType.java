package io.ratiskv.spring.internal.cache;

import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * The type of a cached value, without type variables and wildcards.
 *
 * @param arguments empty if the class is not generic or its arguments are unknown
 */
record ValueType(Class<?> raw, List<ValueType> arguments) {
    /** Ends the expansion of recursive types such as {@code Enum<E extends Enum<E>>}. */
    private static final int DEPTH_MAX = 8;

    private static final ValueType ANY = new ValueType(Object.class, List.of());

    /** The type that a method declares. */
    static ValueType declared(ResolvableType type) {
        return declared(type, 0);
    }

    private static ValueType declared(ResolvableType type, int depth) {
        Class<?> raw = ClassUtils.resolvePrimitiveIfNecessary(type.resolve(Object.class));
        List<ValueType> arguments = depth == DEPTH_MAX || raw.isArray()
                ? List.of()
                : Arrays.stream(type.getGenerics())
                        .map(argument -> declared(argument, depth + 1))
                        .toList();
        return new ValueType(raw, arguments);
    }

    /** The type of an object; that of a list, set or map follows from its first element. */
    static ValueType of(Object value) {
        return of(value, 0);
    }

    private static ValueType of(Object value, int depth) {
        if (value instanceof List<?> list) {
            return new ValueType(List.class, List.of(ofFirst(list, depth)));
        }
        if (value instanceof Set<?> set) {
            return new ValueType(Set.class, List.of(ofFirst(set, depth)));
        }
        if (value instanceof Map<?, ?> map) {
            return new ValueType(Map.class, List.of(ofFirst(map.keySet(), depth), ofFirst(map.values(), depth)));
        }
        return new ValueType(
                value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass(), List.of());
    }

    private static ValueType ofFirst(Collection<?> elements, int depth) {
        return depth == DEPTH_MAX
                ? ANY
                : first(elements).map(element -> of(element, depth + 1)).orElse(ANY);
    }

    /** Whether a variable of this type can hold the value, judging a collection or a map by its first element. */
    boolean accepts(Object value) {
        if (!raw.isInstance(value)) {
            return false;
        }
        if (!ObjectDigest.isJdkClass(raw)) {
            return true;
        }
        if (value instanceof Collection<?> elements && arguments.size() == 1) {
            return arguments.get(0).acceptsFirst(elements);
        }
        if (value instanceof Map<?, ?> map && arguments.size() == 2) {
            return arguments.get(0).acceptsFirst(map.keySet())
                    && arguments.get(1).acceptsFirst(map.values());
        }
        return true;
    }

    private boolean acceptsFirst(Collection<?> elements) {
        return first(elements).map(this::accepts).orElse(true);
    }

    private static Optional<?> first(Collection<?> elements) {
        return elements.stream().filter(Objects::nonNull).findFirst();
    }

    /** The type to give to a mapper. Sets are read so that they keep their order. */
    Type forReading() {
        return resolvable(true).getType();
    }

    Type forWriting() {
        return resolvable(false).getType();
    }

    private ResolvableType resolvable(boolean orderedSets) {
        Class<?> type = orderedSets && raw == Set.class ? LinkedHashSet.class : raw;
        return arguments.isEmpty()
                ? ResolvableType.forClass(type)
                : ResolvableType.forClassWithGenerics(
                        type,
                        arguments.stream()
                                .map(argument -> argument.resolvable(orderedSets))
                                .toArray(ResolvableType[]::new));
    }

    @Override
    public String toString() {
        return arguments.isEmpty()
                ? raw.getTypeName()
                : arguments.stream()
                        .map(ValueType::toString)
                        .collect(Collectors.joining(",", raw.getName() + "<", ">"));
    }
}
