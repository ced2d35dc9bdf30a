package io.ratiskv.cli.session;

import io.ratiskv.protocol.platform.FileErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Identifies a password login. It does not contain the password, so equal instances denote the same user.
 *
 * @param file a file with the password on a single line; if empty, the user is prompted
 */
public record PasswordLogin(String user, Optional<Path> file) {
    static final String FILE_OPTION = "--user-password-file";

    /**
     * Prompts or checks the file immediately, so that typing does not count against a call's deadline. A file is read
     * again at each login, so that the password can be changed during a long run.
     */
    Supplier<String> password() {
        if (file.isPresent()) {
            read(file.get());
            return () -> read(file.get());
        }
        char[] typed = Passwords.typed("Password for " + user + ": ", FILE_OPTION);
        if (typed == null || typed.length == 0) {
            throw new UsageException("no password was entered; nothing was done");
        }
        String password = new String(typed);
        return () -> password;
    }

    private static String read(Path from) {
        try {
            return Passwords.ofFile(FILE_OPTION, from);
        } catch (IOException e) {
            throw new UncheckedIOException(FILE_OPTION + ": cannot read " + from + ": " + FileErrors.reason(e), e);
        }
    }
}
