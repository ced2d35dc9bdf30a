package io.ratiskv.server.storage;

import org.jspecify.annotations.Nullable;

/**
 * Signals a local fault: the store could not be read or written. The message is addressed to the operator. A member that
 * cannot apply an entry must stop, because it could diverge from the others if it continued.
 */
public final class StoreException extends RuntimeException {
    /** The remedy for a store that cannot be used. It deletes nothing, because this may be the last copy of the data. */
    public static final String REFILL =
            "if the other members are a majority of ready voters without this one (each responds with 200 on /readyz;"
                    + " an empty member that waits to be admitted does not count), stop this member, move its data"
                    + " directory aside, and start it on an empty one: they will send it the data";

    private static final long serialVersionUID = 1L;

    /** What kind of fault. */
    public enum Kind {
        /** Bytes on disk are not what was written. See {@link StoreDamage}. */
        CORRUPT,
        /** The store was written by a build that this one does not understand. */
        FORMAT,
        /** No space left on the device. */
        NO_SPACE,
        /** Another process has the store open. */
        IN_USE,
        /** Anything else that the disk or the library reports. */
        IO
    }

    private final Kind kind;

    public StoreException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }

    /** What the operator must do after this fault has stopped the member. */
    public String remedy() {
        return kind == Kind.NO_SPACE
                ? "The disk is full: free space on it or enlarge it, then restart this member."
                : "Repair the disk, then restart this member.";
    }
}
