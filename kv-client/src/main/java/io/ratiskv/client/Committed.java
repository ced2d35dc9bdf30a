package io.ratiskv.client;

/**
 * The result of a successful transaction.
 *
 * @param value the value that the body returned
 * @param revision the revision that its writes created; for a read-only transaction, the revision that it read; 0 if it
 *     neither read nor wrote
 * @param attempts how often the body ran
 */
public record Committed<T>(T value, long revision, int attempts) {}
