package io.ratiskv.transactions;

import org.jspecify.annotations.Nullable;

/**
 * A block of code that runs in a transaction and returns a result. It runs once and is never retried.
 *
 * @param <T> the type of the result
 * @param <E> the checked exception that the block may throw
 */
@FunctionalInterface
public interface TransactionWork<T extends @Nullable Object, E extends Exception> {
    /** Does the work of the transaction and returns its result. An exception rolls the transaction back. */
    T call(GlobalTransaction t) throws E;
}
