package io.ratiskv.cli.session;

import java.io.FileDescriptor;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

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
                new StandardOutput(FileDescriptor.out),
                new StandardOutput(FileDescriptor.err),
                System.getenv(),
                Path.of("").toAbsolutePath(),
                Boolean.getBoolean("kvctl.out.terminal"),
                Boolean.getBoolean("kvctl.err.terminal"));
    }

    /** Returns whether standard output is redirected to a file. */
    public boolean outIsFile() {
        return out instanceof StandardOutput real && real.isFile();
    }

    /** Returns whether standard output is a pipe or a socket, which accepts data that its reader may never use. */
    public boolean outIsPipe() {
        // Not every launcher reports a terminal.
        boolean isTerminal = outIsTerminal
                || Optional.ofNullable(System.console())
                        .filter(java.io.Console::isTerminal)
                        .isPresent();
        return out instanceof StandardOutput real && !real.isFile() && !isTerminal;
    }

    /** Forces standard output to the disk, and returns false if that fails or it is not a regular file. */
    public boolean syncOut() {
        return out instanceof StandardOutput real && real.sync();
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
