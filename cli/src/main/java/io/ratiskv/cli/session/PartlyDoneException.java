package io.ratiskv.cli.session;

/** Thrown when a multi-step command fails after completing some steps. The message says how far it got. */
public final class PartlyDoneException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final String next;

    public PartlyDoneException(String message, Throwable cause) {
        this(message, "run the same command again to finish", cause);
    }

    /** @param next tells the user how to finish */
    public PartlyDoneException(String message, String next, Throwable cause) {
        super(message, cause);
        this.next = next;
    }

    public String next() {
        return next;
    }
}
