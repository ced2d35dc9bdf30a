package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * The body of a transaction. It runs once for each attempt, so it must have no side effects outside the transaction.
 *
 * @param <T> the type of its result
 */
@FunctionalInterface
public interface TransactionBody<T extends @Nullable Object> {
    /** Runs one attempt, and returns the transaction's result. */
    T run(Transaction tx);
}
