package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when the cluster rejects a change to users, roles or the enforcement mode. The message gives the reason and
 * the remedy.
 */
public final class AccessException extends RejectedException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Reason {
        /** The user or certificate already exists. */
        EXISTS,
        /** The user, role, grant or certificate does not exist. */
        NOT_FOUND,
        /** The change would leave the cluster without an administrator. */
        LAST_ADMIN,
        /** The change would lock out a member or a client. */
        NOT_READY,
        /** A limit was reached. */
        TOO_MANY,
        /** A reason that this version of the client does not know. */
        OTHER
    }

    private final Reason reason;

    public AccessException(String message, Reason reason, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.reason = reason;
    }

    /** Returns the reason for the rejection. */
    public Reason reason() {
        return reason;
    }
}
