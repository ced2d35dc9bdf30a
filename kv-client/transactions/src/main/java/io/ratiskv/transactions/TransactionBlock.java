package io.ratiskv.transactions;

/**
 * A block of code that runs in a transaction. It runs once and is never retried.
 *
 * @param <E> the checked exception that the block may throw
 */
@FunctionalInterface
public interface TransactionBlock<E extends Exception> {
    /** Does the work of the transaction. An exception rolls the transaction back. */
    void run(GlobalTransaction t) throws E;
}
