package io.ratiskv.transactions;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link Transactions#join}.
 *
 * @param <T> the type of the block's result
 * @param value the result of the block
 * @param vote the vote to return in the response, which the caller passes to {@link GlobalTransaction#vote}; without
 *     it, the whole transaction is rolled back
 */
public record Joined<T extends @Nullable Object>(T value, String vote) {}
