package io.ratiskv.transactions;

import io.ratiskv.client.Outcome;
import org.jspecify.annotations.Nullable;

/** Thrown if a transaction was rolled back: it has no effect in any database or in the store. A retry may succeed. */
public final class RolledBackException extends TransactionException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message gives the reason for the rollback. */
    public RolledBackException(String message, @Nullable Throwable cause) {
        super(message, Outcome.NOT_APPLIED, cause);
    }
}
