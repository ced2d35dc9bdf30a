package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the session that makes writes idempotent has expired or was taken over by another client.
 * {@link #outcome} says whether the write was applied.
 */
public abstract sealed class SessionLostException extends KvException
        permits SessionExpiredException, SessionFencedException {
    private static final long serialVersionUID = 1;

    SessionLostException(String message, Outcome outcome, boolean retryable, @Nullable RequestId requestId) {
        super(message, outcome, retryable, requestId, null);
    }
}
