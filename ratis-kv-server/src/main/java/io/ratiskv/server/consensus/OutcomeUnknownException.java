package io.ratiskv.server.consensus;

/**
 * Signals that a batch may be in the log: it may have been applied, or may be applied later. A retry with the same
 * write ids determines the outcome.
 */
public final class OutcomeUnknownException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public OutcomeUnknownException(String message) {
        super(message, null, false, false);
    }
}
