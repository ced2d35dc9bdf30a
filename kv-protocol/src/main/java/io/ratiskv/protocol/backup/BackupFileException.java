package io.ratiskv.protocol.backup;

import java.io.IOException;

/** Signals that a file is not a complete, intact backup, and says why. */
public final class BackupFileException extends IOException {
    private static final long serialVersionUID = 1;

    /** What is wrong. */
    public enum Reason {
        /** It does not start with a backup's header. */
        NOT_A_BACKUP,
        /** Of a version that this build does not read. */
        UNKNOWN_FORMAT,
        /** It is truncated. */
        CUT_OFF,
        /** A byte in it is not what was written. */
        DAMAGED
    }

    private final Reason reason;

    public BackupFileException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
