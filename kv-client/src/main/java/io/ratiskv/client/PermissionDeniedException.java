package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when the caller lacks the required permission or has not authenticated. */
public final class PermissionDeniedException extends RejectedException {
    private static final long serialVersionUID = 1;

    public PermissionDeniedException(String message, @Nullable RequestId requestId) {
        super(message, false, requestId);
    }
}
