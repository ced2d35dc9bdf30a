package io.ratiskv.transactions.saga;

/**
 * Thrown if a signal or command does not apply to the saga's current state: for example, the saga has ended, is not
 * stuck, is past its pivot, or has no such signal.
 */
public final class SagaPhaseException extends SagaException {
    private static final long serialVersionUID = 1;

    SagaPhaseException(String id, String message) {
        super(id, message);
    }
}
