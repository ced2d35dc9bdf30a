package io.ratiskv.transactions;

import io.ratiskv.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a database cannot take part in a transaction: it does not allow prepared transactions, a privilege is
 * missing, or the transaction did something that cannot be prepared, such as using a temporary table or leaving writes
 * uncommitted. The transaction has no effect, and a retry fails too until the cause is removed. The message says what
 * to change.
 */
public final class NotPreparableException extends TransactionException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message says what to change. */
    public NotPreparableException(String message, @Nullable Throwable cause) {
        super(message, Outcome.NOT_APPLIED, cause);
    }
}
