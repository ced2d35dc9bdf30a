package io.ratiskv.cli.local;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;

/** Thrown when an operation on a local cluster fails. The message gives the reason and what to do next. */
public final class LocalClusterException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LocalClusterException(String message) {
        super(message);
    }

    public LocalClusterException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The cluster's directory, or one in it, cannot be written. */
    static LocalClusterException unwritable(Path directory, IOException e) {
        // The messages of these exceptions contain only the file name.
        String reason = e instanceof AccessDeniedException
                ? "permission denied"
                : e instanceof FileAlreadyExistsException ? "not a directory" : e.getMessage();
        return new LocalClusterException(
                "cannot write to " + directory + " (" + reason + "): choose another directory with --dir", e);
    }
}
