package io.ratiskv.server.apply;

import java.util.OptionalInt;

/** Signals that an entry would create a revision above the limit of a point-in-time restore. */
public final class RevisionLimitException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient OptionalInt commands;

    RevisionLimitException(OptionalInt commands) {
        super(null, null, false, false);
        this.commands = commands;
    }

    /** How many of the entry's commands stay within the limit; empty if the expiry of leases before them exceeds it. */
    public OptionalInt commands() {
        return commands;
    }
}
