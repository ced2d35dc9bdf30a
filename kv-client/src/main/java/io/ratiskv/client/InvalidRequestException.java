package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a request is invalid. It was not applied, and retrying it unchanged will fail again. */
public abstract sealed class InvalidRequestException extends KvException
        permits InvalidArgumentException, TooLargeException {
    private static final long serialVersionUID = 1;

    private final String field;

    InvalidRequestException(String message, String field, @Nullable Throwable cause) {
        super(message, Outcome.NOT_APPLIED, false, null, cause);
        this.field = field;
    }

    /** Returns the path of the invalid field, such as {@code put.key}. */
    public final String field() {
        return field;
    }
}
