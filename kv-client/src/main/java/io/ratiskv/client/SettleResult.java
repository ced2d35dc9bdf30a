package io.ratiskv.client;

/**
 * The result of a {@link Settlement}.
 *
 * @param revision the store revision after the commit; a settlement alone creates no revision
 */
public record SettleResult(long revision) implements OpResult {}
