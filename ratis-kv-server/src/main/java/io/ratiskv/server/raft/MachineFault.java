package io.ratiskv.server.raft;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;

/**
 * Distinguishes a lack of resources (space, permissions, file handles, memory, a library) from damaged files. Mistaking
 * the first for the second would delete good data, possibly on all members, because they often lack the same resource.
 */
final class MachineFault {
    /** Messages of the operating system, as Java passes them on. */
    private static final List<String> LACKS = List.of(
            "no space left on device",
            "disk quota exceeded",
            "file too large",
            "permission denied",
            "operation not permitted",
            "read-only file system",
            "too many open files",
            "cannot allocate memory",
            "input/output error");

    private MachineFault() {}

    /** Whether such a fault is anywhere in the chain of causes. */
    static boolean isCauseOf(Throwable fault) {
        for (Throwable cause = fault; cause != null; cause = cause.getCause()) {
            if (cause instanceof LinkageError
                    || cause instanceof VirtualMachineError
                    || (cause instanceof FileSystemException && !(cause instanceof NoSuchFileException))
                    || (cause instanceof IOException && isLack(String.valueOf(cause.getMessage())))) {
                return true;
            }
        }
        return false;
    }

    private static boolean isLack(String message) {
        String lower = message.toLowerCase(Locale.ROOT);
        return LACKS.stream().anyMatch(lower::contains);
    }
}
