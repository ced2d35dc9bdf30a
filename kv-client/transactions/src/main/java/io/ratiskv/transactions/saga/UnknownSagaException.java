package io.ratiskv.transactions.saga;

/** Thrown if there is no saga with the given ID: it was never started, or it ended more than a day ago. */
public final class UnknownSagaException extends SagaException {
    private static final long serialVersionUID = 1;

    UnknownSagaException(String id) {
        super(id, "saga " + id + " is unknown: it was never started, or it ended more than a day ago");
    }
}
