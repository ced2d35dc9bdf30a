package io.ratiskv.transactions;

import io.ratiskv.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the commit was requested, but no response shows whether it took effect. The transaction still ends with the
 * same outcome in all databases, without any action by the caller. Use {@link Transactions#outcome} to find out which.
 */
public final class DecisionUnknownException extends TransactionException {
    private static final long serialVersionUID = 1;

    private final String id;

    /** Creates an exception with the ID under which the outcome can be queried. */
    public DecisionUnknownException(String message, String id, @Nullable Throwable cause) {
        super(message, Outcome.UNKNOWN, cause);
        this.id = id;
    }

    /** Returns the ID to pass to {@link Transactions#outcome}. */
    public String id() {
        return id;
    }
}
