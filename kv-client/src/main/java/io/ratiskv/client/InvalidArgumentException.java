package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a field of a request or a setting has an invalid value. */
public final class InvalidArgumentException extends InvalidRequestException {
    private static final long serialVersionUID = 1;

    public InvalidArgumentException(String field, String message) {
        this(field, message, null);
    }

    InvalidArgumentException(String field, String message, @Nullable Throwable cause) {
        super(field + ": " + message, field, cause);
    }
}
