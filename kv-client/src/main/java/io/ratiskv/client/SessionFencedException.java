package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when another client with the same identity has taken over the session. This client can still read, but all its
 * further writes throw this exception. Two processes must not share an identity.
 */
public final class SessionFencedException extends SessionLostException {
    private static final long serialVersionUID = 1;

    public SessionFencedException(String message, Outcome outcome, @Nullable RequestId requestId) {
        super(message, outcome, false, requestId);
    }
}
