package io.ratiskv.server.work;

/** Signals that one command exceeds the {@linkplain EntryWork#BUDGET budget}, and must be rolled back. */
public final class TooMuchWorkException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Part of stored responses, so another text needs a new log format. */
    public static final String MESSAGE = "nothing was changed: the command would read or change too many keys or"
            + " messages; use smaller ranges, or several commands";

    TooMuchWorkException() {
        super(MESSAGE, null, false, false);
    }
}
