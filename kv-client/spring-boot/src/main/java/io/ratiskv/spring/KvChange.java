package io.ratiskv.spring;

import java.util.Optional;

/**
 * One change of a key, for a {@link KvListener} that watches typed values.
 *
 * @param value the new value, decoded as {@link KvTemplate} does; empty if the key was deleted
 * @param revision the revision of the change
 */
public record KvChange<T>(String key, Optional<T> value, long revision) {}
