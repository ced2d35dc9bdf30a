package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.Console;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;

/** Creates a console for tests, with no terminal and no access to this machine except one directory. */
public final class TestConsole {
    /** The shared timeout of tests, as the value of {@code --timeout}, {@code --wait} or {@code KVCTL_TIMEOUT}. */
    public static final String TIMEOUT_TEXT = TIMEOUT.toSeconds() + "s";

    private TestConsole() {}

    /** Runs a command on such a console, in this JVM. */
    public static Run run(
            Path directory, Map<String, String> environment, String input, ClientFactory clients, String... arguments) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = Kvctl.run(of(directory, environment, input, out, err), clients, arguments);
        return new Run(exitCode, out.toString(UTF_8), err.toString(UTF_8));
    }

    public static Console of(Path directory, OutputStream out, OutputStream err) {
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS", "127.0.0.1:7101", "KVCTL_TIMEOUT", TIMEOUT_TEXT, "HOME", directory.toString());
        return of(directory, environment, "", out, err);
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
