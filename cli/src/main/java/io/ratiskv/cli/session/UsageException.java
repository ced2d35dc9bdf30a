package io.ratiskv.cli.session;

/** Thrown when the command line or input is invalid. Nothing was done, and the message is meant for the user. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }
}
