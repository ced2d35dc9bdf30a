package io.ratiskv.spring.internal.sync;

import java.sql.Connection;
import java.time.Duration;
import java.util.Optional;

/** The transaction with which a message of the outbox commits. Only its own thread uses it. */
interface SendingTransaction {
    /** Returns the transaction's connection, which the caller must not close. */
    Connection connection();

    /** Call this after each use of {@link #connection}. */
    default void release(Connection connection) {}

    /** Writes the pending changes of JPA entities, unless the application has chosen to flush them itself. */
    void flush();

    /**
     * Returns the time until the transaction's timeout, unless it has none or its connection enforces it.
     *
     * @throws org.springframework.transaction.TransactionTimedOutException if it has expired
     */
    Optional<Duration> timeLeft();

    /** Registers the first callback only. Inside a global transaction, it runs after the global commit. */
    void afterCommitOnce(Runnable callback);
}
