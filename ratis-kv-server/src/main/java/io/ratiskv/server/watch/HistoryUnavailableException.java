package io.ratiskv.server.watch;

/**
 * Signals that there is currently no store to read, because the member is starting, stopping or installing a snapshot.
 */
public final class HistoryUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public HistoryUnavailableException() {
        super("there is no store to read from now", null, false, false);
    }
}
