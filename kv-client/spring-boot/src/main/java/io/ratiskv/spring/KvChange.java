package io.ratiskv.spring;

import java.util.Optional;

/**
 * A change of one key, as passed to a {@link KvListener} that watches typed values.
 *
 * @param <T> the type to which values are decoded
 * @param key the complete key, including the watched prefix
 * @param value the new value, decoded as by {@link KvTemplate}; empty if the key was deleted
 * @param revision the revision of the change
 */
public record KvChange<T>(String key, Optional<T> value, long revision) {}
