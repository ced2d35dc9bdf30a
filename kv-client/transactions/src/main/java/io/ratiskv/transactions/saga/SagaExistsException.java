package io.ratiskv.transactions.saga;

/** Thrown if a saga is started with an ID that already belongs to a saga of another definition. */
public final class SagaExistsException extends SagaException {
    private static final long serialVersionUID = 1;

    private final String saga;

    SagaExistsException(String id, String saga) {
        super(id, "ID " + id + " belongs to a saga '" + saga + "': choose IDs that are unique across all definitions");
        this.saga = saga;
    }

    /** Returns the name of the existing saga's definition. */
    public String saga() {
        return saga;
    }
}
