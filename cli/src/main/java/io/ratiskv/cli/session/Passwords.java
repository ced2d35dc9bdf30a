package io.ratiskv.cli.session;

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads passwords from files or the terminal. They are never taken from the command line, which is visible to other
 * users and in the shell history.
 */
public final class Passwords {
    /** A larger file is not a password file. */
    private static final int FILE_BYTES_MAX = 4_096;

    private Passwords() {}

    /**
     * Reads a password file.
     *
     * @param option the option that named the file, for error messages
     */
    public static String ofFile(String option, Path file) throws IOException {
        if (!Files.exists(file)) {
            throw new UsageException("there is no file " + file);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return of(option, file.toString(), in);
        }
    }

    /**
     * Reads a password, which must be the first line. Only blank lines may follow.
     *
     * @param name the name of the input, for error messages
     */
    public static String of(String option, String name, InputStream in) throws IOException {
        byte[] content = in.readNBytes(FILE_BYTES_MAX + 1);
        String text = new String(content, StandardCharsets.UTF_8);
        if (text.indexOf('\uFFFD') >= 0) {
            throw new UsageException(option + ": " + name + " is not UTF-8 text");
        }
        // Some editors start a file with a byte order mark.
        String[] lines = (text.startsWith("\uFEFF") ? text.substring(1) : text).split("\r?\n", -1);
        boolean isOneLine = Stream.of(lines).skip(1).allMatch(String::isBlank);
        if (content.length > FILE_BYTES_MAX || !isOneLine || lines[0].isEmpty()) {
            throw new UsageException(option + ": " + name + " must contain only the password, on one line");
        }
        return lines[0];
    }

    /**
     * Prompts at the terminal. Returns null if nothing was entered.
     *
     * @param option the option to suggest if there is no terminal
     */
    public static char @Nullable [] typed(String prompt, String option) {
        return typed(System.console(), prompt, option);
    }

    private static char @Nullable [] typed(@Nullable Console terminal, String prompt, String option) {
        if (terminal == null) {
            throw new UsageException("cannot prompt for the password without a terminal: use " + option);
        }
        return terminal.readPassword("%s", prompt);
    }
}
