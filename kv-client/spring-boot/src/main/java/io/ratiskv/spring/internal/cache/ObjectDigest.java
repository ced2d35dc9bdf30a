package io.ratiskv.spring.internal.cache;

import java.io.Serializable;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.core.serializer.support.SerializingConverter;
import org.springframework.util.ReflectionUtils;

/**
 * Computes a SHA-256 digest of the classes and contents of an object graph that is the same in every process.
 *
 * <p>Lists, sets and maps are described by their elements, regardless of their implementation and, for sets and maps,
 * of their order. Other objects are described by their class and their fields, except a cached hash code. Stored cache
 * keys contain this digest: if it changes, two releases no longer see each other's evictions.
 */
final class ObjectDigest {
    /** Ends the traversal of a cycle. */
    private static final int DEPTH_MAX = 64;

    private static final int OBJECTS_MAX = 2_000_000;

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return Layout.of(type);
        }
    };

    private final boolean requiresValues;
    private int objects;

    private ObjectDigest(boolean requiresValues) {
        this.requiresValues = requiresValues;
    }

    /**
     * The digest of a cache key.
     *
     * @throws IllegalArgumentException if the key has a cycle, is too large, or has a part that cannot be read, that
     *     has nothing but its identity, or that has transient state
     */
    static byte[] ofKey(Object key) {
        return new ObjectDigest(true).digest(key, 0);
    }

    /** Whether two objects have the same classes and contents or, if they have no digest, are equal. */
    static boolean haveSameState(Object one, Object other) {
        try {
            return Arrays.equals(new ObjectDigest(false).digest(one, 0), new ObjectDigest(false).digest(other, 0));
        } catch (IllegalArgumentException noDigest) {
            return one.equals(other);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Identity is meant.
    static boolean isJdkClass(Class<?> type) {
        return type.getClassLoader() == null || type.getClassLoader() == ClassLoader.getPlatformClassLoader();
    }

    private byte[] digest(@Nullable Object value, int depth) {
        try {
            MessageDigest out = MessageDigest.getInstance("SHA-256");
            add(out, value, depth);
            return out.digest();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private void add(MessageDigest out, @Nullable Object value, int depth) {
        if (depth > DEPTH_MAX || ++objects > OBJECTS_MAX) {
            throw new IllegalArgumentException(
                    "it has a cycle, more than " + DEPTH_MAX + " levels or more than " + OBJECTS_MAX + " objects");
        }
        if (value instanceof Collection || value instanceof Map) {
            addStateBesidesElements(out, value, depth);
        }
        if (value == null) {
            addText(out, "null");
        } else if (value instanceof Enum<?> constant) {
            addText(out, constant.getDeclaringClass().getName());
            addText(out, constant.name());
        } else if (hasExactText(value)) {
            addText(out, value.getClass().getName());
            addText(out, value.toString());
        } else if (value instanceof byte[] bytes) {
            addHeader(out, "bytes", bytes.length);
            out.update(bytes);
        } else if (value.getClass().isArray()) {
            int length = Array.getLength(value);
            addHeader(out, value.getClass().getName(), length);
            for (int i = 0; i < length; i++) {
                add(out, Array.get(value, i), depth + 1);
            }
        } else if (value instanceof Set<?> set) {
            addUnordered(out, "set", set, depth);
        } else if (value instanceof Map<?, ?> map) {
            addUnordered(out, "map", map.entrySet(), depth);
        } else if (value instanceof Collection<?> elements) {
            addOrdered(out, value instanceof List ? "list" : "collection", elements, depth);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            addOrdered(out, "entry", Arrays.asList(entry.getKey(), entry.getValue()), depth);
        } else if (value instanceof Optional<?> optional) {
            addOrdered(out, "optional", optional.stream().toList(), depth);
        } else {
            addObject(out, value, depth);
        }
    }

    /**
     * The fields that a subclass adds to a collection of the JDK and, unless it is a key, whether it has a comparator.
     */
    private void addStateBesidesElements(MessageDigest out, Object collection, int depth) {
        addFields(out, collection, LAYOUTS.get(collection.getClass()).addedToJdkClass(), depth);
        boolean hasComparator = (collection instanceof SortedMap<?, ?> map && map.comparator() != null)
                || (collection instanceof SortedSet<?> set && set.comparator() != null);
        if (hasComparator && !requiresValues) {
            addText(out, "comparator");
        }
    }

    private void addFields(MessageDigest out, Object value, List<Field> fields, int depth) {
        for (Field field : fields) {
            // It may be the key's whole content, or a lazily filled copy that differs between equal keys.
            if (requiresValues && Modifier.isTransient(field.getModifiers())) {
                throw new IllegalArgumentException(
                        value.getClass().getName() + " has the transient field " + field.getName());
            }
            addText(out, field.getName());
            add(out, ReflectionUtils.getField(field, value), depth + 1);
        }
    }

    /** Whether two objects of this class have the same text exactly if they are equal. */
    private static boolean hasExactText(Object value) {
        return isJdkClass(value.getClass())
                && (value instanceof String
                        || value instanceof Number
                        || value instanceof Boolean
                        || value instanceof Character
                        || value instanceof UUID
                        || value instanceof Class
                        || value instanceof Method
                        || value instanceof Path
                        || value instanceof Charset
                        || value.getClass().getPackageName().equals("java.time"));
    }

    private void addOrdered(MessageDigest out, String kind, Collection<?> elements, int depth) {
        addHeader(out, kind, elements.size());
        for (Object element : elements) {
            add(out, element, depth + 1);
        }
    }

    private void addUnordered(MessageDigest out, String kind, Collection<?> elements, int depth) {
        addHeader(out, kind, elements.size());
        elements.stream()
                .map(element -> digest(element, depth + 1))
                .sorted(Arrays::compare)
                .forEachOrdered(out::update);
    }

    private void addObject(MessageDigest out, Object value, int depth) {
        String name = value.getClass().getName();
        Layout layout = LAYOUTS.get(value.getClass());
        if (requiresValues && !layout.isValue()) {
            throw new IllegalArgumentException(name + " has neither equals() nor toString() of its own");
        }
        if (layout.readable()) {
            addHeader(out, name, layout.fields().size());
            addFields(out, value, layout.fields(), depth);
        } else if (value instanceof Serializable) {
            byte[] serialized = new SerializingConverter().convert(value);
            addHeader(out, name, serialized.length);
            out.update(serialized);
        } else {
            throw new IllegalArgumentException(name + " has inaccessible fields and is not Serializable");
        }
    }

    private static void addHeader(MessageDigest out, String kind, int size) {
        addText(out, kind);
        out.update(ByteBuffer.allocate(Integer.BYTES).putInt(size).array());
    }

    /** As UTF-16, because UTF-8 turns all unpaired surrogates into one character. */
    private static void addText(MessageDigest out, String text) {
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + Character.BYTES * text.length());
        bytes.putInt(text.length()).asCharBuffer().put(text);
        out.update(bytes.array());
    }

    /**
     * How the instances of a class are described.
     *
     * @param addedToJdkClass the fields of a class that extends a concrete class of the JDK, without the inherited ones
     * @param readable false if the state is in fields of the JDK or of a closed module
     * @param isValue whether the class indicates that its contents matter, and not the identity of an instance
     */
    private record Layout(List<Field> fields, List<Field> addedToJdkClass, boolean readable, boolean isValue) {
        static Layout of(Class<?> type) {
            List<Field> fields = new ArrayList<>();
            for (Class<?> level = type; level != null; level = level.getSuperclass()) {
                Arrays.stream(level.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers()))
                        .filter(field -> isJdkClass(field.getDeclaringClass()) || !isDerived(field))
                        .sorted(Comparator.comparing(Field::getName))
                        .forEachOrdered(fields::add);
            }
            boolean readable = fields.stream()
                    .allMatch(field -> !isJdkClass(field.getDeclaringClass()) && field.trySetAccessible());
            List<Field> added = fields.stream()
                    .filter(field -> extendsConcreteJdkClass(type) && !isJdkClass(field.getDeclaringClass()))
                    .filter(field -> !field.isSynthetic() && field.trySetAccessible())
                    .toList();
            return new Layout(
                    fields, added, readable, overrides(type, "equals", Object.class) || overrides(type, "toString"));
        }

        /** A cached hash code, or a field that a compiler has added. */
        private static boolean isDerived(Field field) {
            boolean isHash = field.getType() == int.class
                    && field.getName().toLowerCase(Locale.ROOT).contains("hash");
            return Modifier.isTransient(field.getModifiers()) && (isHash || field.isSynthetic());
        }

        private static boolean extendsConcreteJdkClass(Class<?> type) {
            Class<?> base = type;
            while (!isJdkClass(base)) {
                base = Objects.requireNonNull(base.getSuperclass());
            }
            return base != Object.class && !Modifier.isAbstract(base.getModifiers());
        }

        private static boolean overrides(Class<?> type, String method, Class<?>... parameters) {
            Method found = Objects.requireNonNull(ReflectionUtils.findMethod(type, method, parameters));
            return found.getDeclaringClass() != Object.class;
        }
    }
}
