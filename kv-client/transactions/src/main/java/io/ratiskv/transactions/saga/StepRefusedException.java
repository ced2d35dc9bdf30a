package io.ratiskv.transactions.saga;

/**
 * Thrown by a step to report a definite refusal: the step had no effect, and a retry would not help. Up to and
 * including the pivot, the saga is then undone. After the pivot, it becomes stuck and waits for an operator.
 */
public final class StepRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Creates a refusal.
     *
     * @param reason the explanation for operators and for callers that await the saga
     */
    public StepRefusedException(String reason) {
        super(reason);
    }

    /** Creates a refusal with the exception that caused it. */
    public StepRefusedException(String reason, Throwable cause) {
        super(reason, cause);
    }
}
