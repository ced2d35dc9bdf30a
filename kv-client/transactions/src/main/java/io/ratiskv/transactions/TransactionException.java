package io.ratiskv.transactions;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions that report why a transaction did not commit normally. {@link #outcome} says whether
 * it took effect. Messages are meant for humans; programs should use the exception's type.
 */
public abstract sealed class TransactionException extends RuntimeException
        permits RolledBackException, DecisionUnknownException, DamagedException, NotPreparableException {
    private static final long serialVersionUID = 1;

    private final Outcome outcome;

    TransactionException(String message, Outcome outcome, @Nullable Throwable cause) {
        super(message, cause);
        this.outcome = requireNonNull(outcome);
    }

    /** Returns whether the transaction took effect. */
    public final Outcome outcome() {
        return outcome;
    }
}
