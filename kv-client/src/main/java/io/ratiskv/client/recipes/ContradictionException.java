package io.ratiskv.client.recipes;

/**
 * Thrown when a step is confirmed although it is not done, or undone although it is confirmed. Nothing was changed. A
 * retry cannot succeed; an operator must investigate.
 */
public final class ContradictionException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /**
     * Creates the exception.
     *
     * @param message names the step and its recorded state
     */
    public ContradictionException(String message) {
        super(message);
    }
}
