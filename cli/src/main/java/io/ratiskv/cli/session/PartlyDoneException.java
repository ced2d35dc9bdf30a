package io.ratiskv.cli.session;

/** Thrown when a multi-step command fails after completing some steps. The message says how far it got. */
public final class PartlyDoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public PartlyDoneException(String message, Throwable cause) {
        super(message, cause);
    }
}
