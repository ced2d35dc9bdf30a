package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the session had expired or was closed by the time a retried write, or the request to resolve it, arrived.
 * The write's outcome can no longer be determined. The next write opens a new session.
 */
public final class SessionExpiredException extends SessionLostException {
    private static final long serialVersionUID = 1;

    public SessionExpiredException(String message, Outcome outcome, @Nullable RequestId requestId) {
        super(message, outcome, outcome == Outcome.NOT_APPLIED, requestId);
    }
}
