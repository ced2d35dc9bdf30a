package io.ratiskv.server.access;

/**
 * Signals that a change of users, roles or mode was refused and changed nothing. The outcome is the same on every
 * member.
 */
public final class AccessRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Why, as clients get it. */
    public enum Reason {
        EXISTS("exists"),
        NOT_FOUND("not-found"),
        LAST_ADMIN("last-admin"),
        NOT_READY("not-ready"),
        TOO_MANY("too-many");

        private final String label;

        Reason(String label) {
            this.label = label;
        }

        public String label() {
            return label;
        }
    }

    private final Reason reason;
    private final long limit;

    private AccessRefusedException(Reason reason, String message, long limit) {
        super(message, null, false, false);
        this.reason = reason;
        this.limit = limit;
    }

    static AccessRefusedException of(Reason reason, String message) {
        return new AccessRefusedException(reason, message, 0);
    }

    static AccessRefusedException tooMany(String what, long limit) {
        return new AccessRefusedException(Reason.TOO_MANY, "there would be more than " + limit + " " + what, limit);
    }

    public Reason reason() {
        return reason;
    }

    /** The bound that was hit; 0 if none was. */
    public long limit() {
        return limit;
    }
}
