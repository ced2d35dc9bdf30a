package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when the id requested for a lease is already in use. */
public final class LeaseExistsException extends RejectedException {
    private static final long serialVersionUID = 1;

    public LeaseExistsException(String message, @Nullable RequestId requestId) {
        super(message, false, requestId);
    }
}
