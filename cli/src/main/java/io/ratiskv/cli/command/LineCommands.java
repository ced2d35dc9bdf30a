package io.ratiskv.cli.command;

import io.ratiskv.cli.session.CommandRunner;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.SharedClient;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.MalformedTextException;
import io.ratiskv.cli.text.Words;
import io.ratiskv.client.Kv;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs command lines for {@code batch} and {@code shell}, one at a time, with a shared client and the global options of
 * the enclosing command. Rejects commands that need a process of their own.
 */
final class LineCommands implements AutoCloseable {
    /** The commands that print a result and exit. {@link #refusal} excludes their long-running forms. */
    static final Set<String> NAMES = Set.of(
            "put",
            "get",
            "range",
            "del",
            "cas",
            "add",
            "txn",
            "lease",
            "compact",
            "protect",
            "status",
            "member",
            "session",
            "check",
            "doctor",
            "version",
            "help",
            "queue",
            "topic",
            "user",
            "role",
            "quota",
            "security");

    /** The commands whose negative result means that a requested change was not made. */
    private static final Set<String> CONDITIONAL = Set.of("cas", "txn", "add", "queue send", "security require");

    /** Standard input of a line. An empty stream would make {@code --file -} write an empty value or message. */
    private static final InputStream NO_INPUT = new InputStream() {
        @Override
        public int read() {
            throw new UsageException("standard input is not available in batch or shell; specify a file instead");
        }

        @Override
        public int read(byte[] buffer, int offset, int length) {
            return read();
        }
    };

    private final Session session;
    private final CommandRunner runner;
    private final SharedClient client;
    private boolean isConditional;

    LineCommands(Session session, CommandRunner runner) {
        this.session = session;
        this.runner = runner;
        this.client = new SharedClient(session.clients());
    }

    /** Runs the line and returns its exit code. Empty lines and comments succeed. */
    int run(String line, PrintStream out, PrintStream err) {
        Console console = new Console(
                NO_INPUT,
                out,
                err,
                session.console().environment(),
                session.console().directory(),
                session.console().outIsTerminal(),
                session.console().errIsTerminal());
        List<String> words;
        try {
            words = Words.of(line);
        } catch (MalformedTextException open) {
            console.note("kvctl: " + open.problem());
            return ExitCode.USAGE;
        }
        if (!words.isEmpty() && words.get(0).equals("kvctl")) {
            words = words.subList(1, words.size());
        }
        if (words.isEmpty()) {
            return ExitCode.OK;
        }
        List<String> arguments = new ArrayList<>(List.of(Synonyms.translate(words.toArray(String[]::new))));
        if (!NAMES.contains(arguments.get(0))) {
            console.note("kvctl: '" + words.get(0) + "' is not available here; the available commands are "
                    + String.join(", ", NAMES.stream().sorted().toList()));
            return ExitCode.USAGE;
        }
        Optional<String> refusal = refusal(arguments, out);
        if (refusal.isPresent()) {
            console.note("kvctl: '" + String.join(" ", words) + "' is not available here: " + refusal.get());
            return ExitCode.USAGE;
        }
        isConditional = CONDITIONAL.contains(arguments.get(0))
                || CONDITIONAL.contains(arguments.get(0) + " " + subcommand(arguments));
        // Adds the global options after the command's name, unless the line has them already.
        List<String> own = arguments.stream()
                .takeWhile(word -> !word.equals("--"))
                .map(word -> word.split("=", 2)[0])
                .toList();
        session.givenOptions().forEach((name, value) -> {
            if (!own.contains(name) && !(name.equals("--output") && own.contains("-o"))) {
                arguments.addAll(1, List.of(name, value));
            }
        });
        return runner.run(console, client, arguments.toArray(String[]::new));
    }

    /** Returns whether this exit code of the last line is a failure. A missing key, for example, is only an answer. */
    boolean isFailure(int code) {
        return code != ExitCode.OK && (code != ExitCode.NO || isConditional);
    }

    private Optional<String> refusal(List<String> arguments, PrintStream out) {
        if (isEndless(arguments)) {
            return Optional.of("it runs until it is interrupted");
        }
        if (!arguments.get(0).equals("queue") || !subcommand(arguments).equals("take")) {
            return Optional.empty();
        }
        if (arguments.stream().anyMatch(word -> word.startsWith("--exec"))) {
            return Optional.of("--exec starts processes");
        }
        if (!out.equals(session.console().out())) {
            return Optional.of("with -o json, batch would acknowledge the messages before it prints them");
        }
        if (session.console().outIsPipe()) {
            return Optional.of("a pipe can lose messages after they are acknowledged; redirect the output to a file");
        }
        return arguments.contains("--until-empty")
                ? Optional.empty()
                : Optional.of("it waits for messages; add --until-empty");
    }

    /** The second command word. Global options may precede it, and all but these flags take a value. */
    private static String subcommand(List<String> arguments) {
        int index = 1;
        while (index < arguments.size() && arguments.get(index).startsWith("-")) {
            index += arguments.get(index).matches("--verbose|--help|-h|-[ow].+|.*=.*") ? 1 : 2;
        }
        return index < arguments.size() ? arguments.get(index) : "";
    }

    private static boolean isEndless(List<String> arguments) {
        return switch (arguments.get(0)) {
            case "lease" -> arguments.contains("keep-alive");
            case "status" -> arguments.stream().anyMatch(word -> word.startsWith("--watch"));
            default -> false;
        };
    }

    /** Returns the client that all lines share. */
    Kv client() {
        return client.connect(session.access());
    }

    @Override
    public void close() {
        client.close();
    }
}
