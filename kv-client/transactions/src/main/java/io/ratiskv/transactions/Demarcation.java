package io.ratiskv.transactions;

/** What a {@link JtaTransactions} adds to the end of a global transaction. It keeps that optional API out of the engine. */
interface Demarcation {
    Demarcation NONE = new Demarcation() {};

    /** Makes each block the JTA transaction of its thread. */
    interface Blocks {
        /** @throws IllegalStateException if a block cannot start on this thread */
        void checkNone();

        Demarcation enter(OpenTransaction t);
    }

    /** The application's work has ended without an exception. The thread is still in the transaction. */
    default void beforeCompletion() {}

    /** The thread leaves the transaction. Idempotent. */
    default void leave() {}

    /** A called service has voted. */
    default void voted(boolean hasBranches) {}

    /** The outcome is known to the thread that ran the transaction. Its callbacks follow. */
    default void ended(TransactionOutcome outcome) {}
}
