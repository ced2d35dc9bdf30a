package io.ratiskv.jepsen.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A micro-operation: one step of a transaction in a history. */
public sealed interface Mop {
    /** The key that it reads or writes. */
    String key();

    /**
     * Adds a value at the end of a list. Values are unique per key.
     *
     * @param key of the list
     * @param value what is added
     */
    record Append(String key, long value) implements Mop {}

    /**
     * Reads a whole list.
     *
     * @param key the list
     * @param values the values found, oldest first; empty if there was no key, null before the response
     */
    record ReadList(String key, @Nullable List<Long> values) implements Mop {}

    /**
     * Sets a register. Values are unique per key.
     *
     * @param key of the register
     * @param value what is written
     */
    record Write(String key, long value) implements Mop {}

    /**
     * Reads a register.
     *
     * @param key the register
     * @param value the value found; null if there was no key, or before the response
     */
    record Read(String key, @Nullable Long value) implements Mop {}
}
