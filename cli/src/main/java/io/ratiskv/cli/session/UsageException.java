package io.ratiskv.cli.session;

import java.nio.file.Files;
import java.nio.file.Path;

/** Thrown when the command line or input is invalid. Nothing was done, and the message is meant for the user. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public UsageException(String message) {
        super(message);
    }

    /** Describes a path that is not a regular file. */
    public static UsageException notAFile(Path path) {
        String kind = Files.isDirectory(path) ? " is a directory, not a file" : " is not a regular file";
        return new UsageException(Files.exists(path) ? path + kind : "there is no file " + path);
    }
}
