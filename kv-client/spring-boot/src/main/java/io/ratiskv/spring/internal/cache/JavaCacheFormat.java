package io.ratiskv.spring.internal.cache;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectStreamClass;
import java.io.ObjectStreamField;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.core.ConfigurableObjectInputStream;
import org.springframework.core.serializer.support.SerializingConverter;

/**
 * Encodes cached values with Java serialization. Without a filter, a user who may write to the cache can make the
 * application load any class.
 */
final class JavaCacheFormat implements CacheFormat {
    /** Hash tables are allocated for more elements than they hold, but no array is this much longer than its input. */
    private static final int ARRAY_ELEMENTS_PER_BYTE_MAX = 16;

    private final SerializingConverter serializer = new SerializingConverter();
    private final @Nullable ClassLoader classLoader;
    private final @Nullable ObjectInputFilter filter;

    /**
     * @param classLoader the application's; with Spring Boot DevTools it is not the one of this class
     * @param filter applies in addition to the filter of the JVM
     */
    JavaCacheFormat(@Nullable ClassLoader classLoader, @Nullable ObjectInputFilter filter) {
        this.classLoader = classLoader;
        this.filter = filter;
    }

    @Override
    public byte id() {
        return 'S';
    }

    @Override
    public byte[] encode(Object value) {
        return serializer.convert(value);
    }

    @Override
    public Object decode(byte[] bytes) {
        try (ObjectInputStream in = new Input(bytes, classLoader)) {
            ObjectInputFilter all = info -> info.arrayLength() > (long) ARRAY_ELEMENTS_PER_BYTE_MAX * bytes.length
                    ? ObjectInputFilter.Status.REJECTED
                    : ObjectInputFilter.Status.UNDECIDED;
            all = ObjectInputFilter.merge(all, filter);
            in.setObjectInputFilter(ObjectInputFilter.merge(all, in.getObjectInputFilter()));
            return Objects.requireNonNull(in.readObject(), "the entry holds no object");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ClassNotFoundException e) {
            throw new IllegalArgumentException("the entry holds an unknown class", e);
        }
    }

    /** Rejects a record whose components have changed. Java would fill the new ones with null or zero. */
    private static final class Input extends ConfigurableObjectInputStream {
        Input(byte[] bytes, @Nullable ClassLoader classLoader) throws IOException {
            super(new ByteArrayInputStream(bytes), classLoader);
        }

        @Override
        protected Class<?> resolveClass(ObjectStreamClass stored) throws IOException, ClassNotFoundException {
            Class<?> type = super.resolveClass(stored);
            ObjectStreamClass local = type.isRecord() ? ObjectStreamClass.lookup(type) : null;
            if (local != null && !fieldsOf(local).equals(fieldsOf(stored))) {
                throw new InvalidClassException(type.getName(), "the entry has other components than this record");
            }
            return type;
        }

        private static List<String> fieldsOf(ObjectStreamClass type) {
            return Arrays.stream(type.getFields())
                    .map(ObjectStreamField::toString)
                    .sorted()
                    .toList();
        }
    }
}
