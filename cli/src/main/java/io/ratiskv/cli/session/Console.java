package io.ratiskv.cli.session;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/**
 * The environment of a run: standard streams, variables and working directory. Text is always UTF-8, regardless of the
 * locale.
 *
 * @param outIsTerminal whether standard output is a terminal
 * @param errIsTerminal whether standard error is a terminal, where a progress line can be overwritten
 */
public record Console(
        InputStream in,
        PrintStream out,
        PrintStream err,
        Map<String, String> environment,
        Path directory,
        boolean outIsTerminal,
        boolean errIsTerminal) {

    /**
     * Returns the console of this process. The launcher script reports which streams are terminals, because Java cannot
     * test a single stream.
     */
    public static Console ofProcess() {
        return new Console(
                System.in,
                stream(FileDescriptor.out),
                stream(FileDescriptor.err),
                System.getenv(),
                Path.of("").toAbsolutePath(),
                Boolean.getBoolean("kvctl.out.terminal"),
                Boolean.getBoolean("kvctl.err.terminal"));
    }

    private static PrintStream stream(FileDescriptor descriptor) {
        return new PrintStream(
                new BufferedOutputStream(new FileOutputStream(descriptor), 1 << 13), false, StandardCharsets.UTF_8);
    }

    /**
     * Prints a line on standard error. Control characters are replaced, so that quoted input cannot control the
     * terminal.
     */
    public void note(String line) {
        out.flush();
        err.println(line.replaceAll("[\\p{Cntrl}&&[^\\n\\t]]", "?"));
        err.flush();
    }
}
