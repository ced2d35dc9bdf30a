package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * The result of a successful transaction.
 *
 * @param value the value that the body returned
 * @param revision the revision that its writes created; for a read-only transaction, the revision that it read; 0 if it
 *     neither read nor wrote
 * @param attempts how often the body ran
 */
public record Committed<T extends @Nullable Object>(T value, long revision, int attempts) {}
