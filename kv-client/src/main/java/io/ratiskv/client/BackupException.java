package io.ratiskv.client;

/** Thrown when a member refuses to start or continue a backup. The message gives the reason and the remedy. */
public final class BackupException extends RejectedException {
    private static final long serialVersionUID = 1;

    /** The reason for the rejection. */
    public enum Reason {
        /** The member no longer has the copy. */
        GONE,
        /** The member already has the maximum number of copies. */
        TOO_MANY,
        /** The member is low on disk space. */
        NO_ROOM,
        /** The request was invalid. */
        MALFORMED,
        /** The member's disk failed. */
        UNREADABLE,
        /** A reason that this version of the client does not know. */
        OTHER
    }

    private final Reason reason;

    public BackupException(String message, Reason reason) {
        super(message, reason == Reason.TOO_MANY || reason == Reason.GONE, null);
        this.reason = reason;
    }

    /** Returns the reason for the rejection. */
    public Reason reason() {
        return reason;
    }
}
