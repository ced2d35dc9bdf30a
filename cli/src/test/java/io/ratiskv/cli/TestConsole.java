package io.ratiskv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.session.Console;
import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;

/** Creates a console for tests, with no terminal and no access to this machine except one directory. */
public final class TestConsole {
    private TestConsole() {}

    public static Console of(Path directory, OutputStream out, OutputStream err) {
        return of(directory, Map.of("KVCTL_ENDPOINTS", "127.0.0.1:7101", "HOME", directory.toString()), "", out, err);
    }

    public static Console of(
            Path directory, Map<String, String> environment, String input, OutputStream out, OutputStream err) {
        return new Console(
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                environment,
                directory,
                false,
                false);
    }
}
