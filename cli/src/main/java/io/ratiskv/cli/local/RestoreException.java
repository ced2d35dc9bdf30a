package io.ratiskv.cli.local;

import java.util.Set;

/** Thrown when the server's restore program rejects a backup or a restore. The message says what to do instead. */
public final class RestoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final Set<String> ABOUT_THE_FILE = Set.of(
            "NOT_A_BACKUP", "UNKNOWN_FORMAT", "CUT_OFF", "DAMAGED", "WRONG_STATE", "SAME_CLUSTER", "WRONG_PEERS");

    private final String reason;

    RestoreException(String reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Returns an upper-case identifier of the reason. */
    public String reason() {
        return reason;
    }

    /**
     * Returns whether the problem is the backup or the requested target cluster, rather than something on this machine.
     */
    public boolean isAboutTheFile() {
        return ABOUT_THE_FILE.contains(reason);
    }
}
