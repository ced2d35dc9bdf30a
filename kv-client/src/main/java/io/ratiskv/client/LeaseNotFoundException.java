package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a lease does not exist, for example because it has expired or was revoked. */
public final class LeaseNotFoundException extends RejectedException {
    private static final long serialVersionUID = 1;

    public LeaseNotFoundException(String message, @Nullable RequestId requestId) {
        super(message, false, requestId);
    }
}
