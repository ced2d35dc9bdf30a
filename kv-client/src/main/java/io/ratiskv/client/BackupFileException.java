package io.ratiskv.client;

import java.io.IOException;

/** Thrown when a file is not a complete, intact backup. */
public final class BackupFileException extends IOException {
    private static final long serialVersionUID = 1;

    /** The defect of the file. */
    public enum Reason {
        /** The file does not start with a backup header. */
        NOT_A_BACKUP,
        /** The file has a format version that this client cannot read. */
        UNKNOWN_FORMAT,
        /** The file is truncated. */
        CUT_OFF,
        /** The file's content is corrupt. */
        DAMAGED
    }

    private final Reason reason;

    public BackupFileException(String message, Reason reason) {
        super(message);
        this.reason = reason;
    }

    /** Returns the defect of the file. */
    public Reason reason() {
        return reason;
    }
}
