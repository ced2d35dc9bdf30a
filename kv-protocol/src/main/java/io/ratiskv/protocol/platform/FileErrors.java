package io.ratiskv.protocol.platform;

import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Adds the cause to errors about files. For the most common causes, the JDK's message is only a path. */
public final class FileErrors {
    private FileErrors() {}

    /** Returns the failure's message. If that is, or quotes, a message that is only a path, the cause follows the path. */
    public static String describe(Throwable failure) {
        String message = Objects.requireNonNullElse(
                failure.getMessage(), failure.getClass().getSimpleName());
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof FileSystemException bare && bare.getReason() == null && bare.getFile() != null) {
                String quoted = "(^|: |\\()" + Pattern.quote(String.valueOf(bare.getMessage())) + "(?=$|[;)])";
                return message.replaceFirst(quoted, "$0: " + Matcher.quoteReplacement(reason(bare)));
            }
        }
        return message;
    }

    /** Returns the cause alone, for a message that already names the file. */
    public static String reason(Exception failure) {
        if (!(failure instanceof FileSystemException about)) {
            return describe(failure);
        }
        if (about.getReason() != null) {
            return about.getReason();
        }
        if (about instanceof NoSuchFileException) {
            Path directory =
                    Path.of(Objects.requireNonNullElse(about.getFile(), "")).getParent();
            return directory != null && Files.notExists(directory)
                    ? "the directory " + directory + " does not exist"
                    : "no such file or directory";
        }
        if (about instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (about instanceof FileAlreadyExistsException) {
            return "a file with this name already exists";
        }
        if (about instanceof NotDirectoryException) {
            return "not a directory";
        }
        return about instanceof DirectoryNotEmptyException
                ? "the directory is not empty"
                : about.getClass().getSimpleName();
    }
}
