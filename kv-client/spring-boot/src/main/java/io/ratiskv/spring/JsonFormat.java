package io.ratiskv.spring;

import java.lang.reflect.Type;
import org.jspecify.annotations.Nullable;

/** Adapts one major version of Jackson. {@link KvJson} documents the exceptions. */
interface JsonFormat {
    /**
     * Serializes a value.
     *
     * @param declared used only for collections, maps and arrays, whose elements otherwise lose their type identifiers
     */
    byte[] write(@Nullable Object value, Type declared);

    @Nullable
    Object read(byte[] json, Type type);
}
