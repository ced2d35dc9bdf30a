package io.ratiskv.transactions;

/** The outcome of a transaction, as far as the store knows it. */
public enum TransactionOutcome {
    /** The changes to the store are applied, and each database has committed its part or will do so. */
    COMMITTED,
    /** The transaction has no effect, and never will. */
    ROLLED_BACK,
    /**
     * There is no decision. Either the transaction is still running, or its decision has been deleted, which happens
     * ten minutes after its deadline at the earliest.
     */
    UNDECIDED
}
