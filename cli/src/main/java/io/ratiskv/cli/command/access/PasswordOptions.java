package io.ratiskv.cli.command.access;

import io.ratiskv.cli.session.Passwords;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option for the source of a user's new password. */
final class PasswordOptions {
    private static final String OPTION = "--password-file";

    @Option(
            names = OPTION,
            paramLabel = "FILE",
            description = "Read the password from the first line of this file. Use - for standard input.")
    private @Nullable Path file;

    boolean isGiven() {
        return file != null;
    }

    /** Reads the password from the file, or prompts for it twice. */
    String password(Session session, String user) throws IOException {
        Path from = file;
        if (from == null) {
            return ask(user);
        }
        return from.toString().equals("-")
                ? Passwords.of(OPTION, "-", session.console().in())
                : Passwords.ofFile(OPTION, session.resolve(from));
    }

    private static String ask(String user) {
        char[] first = Passwords.typed("New password for " + user + ": ", OPTION);
        char[] second = first == null ? null : Passwords.typed("Repeat the password: ", OPTION);
        if (first == null || second == null) {
            throw new UsageException("no password was entered; nothing was changed");
        }
        if (!Arrays.equals(first, second)) {
            throw new UsageException("the passwords do not match; nothing was changed");
        }
        return new String(first);
    }
}
