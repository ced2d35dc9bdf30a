package io.ratiskv.transactions.saga;

/** The base class of the exceptions that report a rejected request about a saga. The request has changed nothing. */
public abstract sealed class SagaException extends RuntimeException
        permits UnknownSagaException, SagaExistsException, SagaPhaseException {
    private static final long serialVersionUID = 1;

    private final String id;

    SagaException(String id, String message) {
        super(message);
        this.id = id;
    }

    /** Returns the ID of the saga. */
    public final String id() {
        return id;
    }
}
