package io.ratiskv.gateway.users;

/** The credentials of a request are missing or not valid. The request was not sent to a member. */
public final class AuthenticationException extends RuntimeException {
    /** Why the request was rejected. */
    public enum Reason {
        NO_CREDENTIALS,
        INVALID_TOKEN,
        WRONG_PASSWORD
    }

    private final Reason reason;

    public AuthenticationException(Reason reason, String message) {
        super(message, null, false, false);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
