package io.ratiskv.cli;

import static java.util.Objects.requireNonNull;

import io.ratiskv.cli.command.Commands;
import io.ratiskv.cli.command.Suggestions;
import io.ratiskv.cli.command.Synonyms;
import io.ratiskv.cli.command.common.SessionCommand;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.Console;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.cli.session.GlobalOptions;
import io.ratiskv.cli.session.ProcessExit;
import io.ratiskv.cli.session.Session;
import io.ratiskv.cli.session.UsageException;
import io.ratiskv.cli.text.TextInput;
import io.ratiskv.protocol.units.Units;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Entry point of {@code kvctl}: builds the picocli model, runs the selected command and reports failures. */
@Command(
        name = "kvctl",
        description = "Runs local ratis-kv clusters, and reads, writes and administers any cluster.",
        synopsisSubcommandLabel = "COMMAND",
        commandListHeading = "",
        optionListHeading = "%nGlobal options:%n",
        footer = {
            "  kvctl up                            start a three-member cluster on this machine",
            "  kvctl put greeting hello            write a key",
            "  kvctl get greeting                  read it, from any member",
            "  kvctl status                        show the leader and each member's lag",
            "  kvctl help COMMAND                  options and examples of a command"
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:negative result: no such key, a comparison failed, members differ or are down, or"
                    + " every benchmark operation failed",
            "2:invalid command line, file or value; nothing was done",
            "3:the cluster is unavailable or temporarily rejected the request; it is safe to retry, and"
                    + " nothing was done, except perhaps a membership change",
            "4:outcome unknown: the connection was lost after a write was sent, or a delete in steps"
                    + " failed partway",
            "5:the store rejected the request, or the request is too large",
            "6:a problem with a port, file or process on this machine",
            "7:a lock, leadership or lease was lost while it was needed",
            "70:internal error in kvctl or a member"
        })
public final class Kvctl implements Callable<Integer> {
    /** Width of the help when the output is not a terminal. */
    private static final int WIDTH = 100;

    private final Console console;

    @Mixin
    private GlobalOptions options = new GlobalOptions();

    private Kvctl(Console console) {
        this.console = console;
    }

    /** Runs one command and exits with its exit code. */
    public static void main(String[] arguments) {
        Console console = Console.ofProcess();
        ProcessExit.onCrash((thread, failure) -> report(
                console,
                ProblemReport.ofCrash(failure),
                failure,
                List.of(arguments).contains("--verbose")));
        int exitCode;
        try {
            String[] typed = TypedArguments.of(arguments, Path.of("/proc/self/cmdline"));
            exitCode = run(console, ClientFactory.OVER_NETWORK, typed);
        } catch (UsageException unreadable) {
            console.note("kvctl: " + unreadable.getMessage());
            exitCode = ExitCode.USAGE;
        }
        console.out().flush();
        console.err().flush();
        ProcessExit.with(exitCode);
    }

    /** Prints the help, because no command was given. */
    @Override
    public Integer call() {
        commandLine(console, ClientFactory.OVER_NETWORK, "").usage(console.err());
        return ExitCode.USAGE;
    }

    /** Runs one command with the given console and clients, and returns its exit code. */
    public static int run(Console console, ClientFactory clients, String... arguments) {
        String[] words = Synonyms.translate(arguments);
        CommandLine line = commandLine(console, clients, words);
        int exitCode = line.execute(words);
        console.out().flush();
        // The errors of a pipe are ignored: a reader such as 'head' closes it when it has enough.
        if (exitCode == ExitCode.OK && console.out().checkError() && console.outIsFile()) {
            console.note("kvctl: the command was carried out, but its output is incomplete, because the file cannot be"
                    + " written; check the free disk space");
            exitCode = ExitCode.LOCAL;
        }
        console.err().flush();
        return exitCode;
    }

    /** Returns the model of all commands and options, for completion and manual pages. It must not be executed. */
    public static CommandLine describe() {
        return commandLine(Console.ofProcess(), ClientFactory.OVER_NETWORK);
    }

    static CommandLine commandLine(Console console, ClientFactory clients, String... arguments) {
        Kvctl root = new Kvctl(console);
        CommandLine line = new CommandLine(root);
        Session session = new Session(console, root.options, clients);
        Map<String, Supplier<Object>> commands = Commands.of(line, Kvctl::run);
        String first = arguments.length == 0 ? "" : arguments[0];
        if (commands.containsKey(first) && !Commands.DESCRIBE_ALL.contains(first)) {
            // Creating only the selected command makes the start faster.
            line.addSubcommand(first, requireNonNull(commands.get(first)).get());
        } else {
            commands.forEach((name, command) -> line.addSubcommand(name, command.get()));
        }
        line.setOut(new PrintWriter(console.out(), true, StandardCharsets.UTF_8));
        line.setErr(new PrintWriter(console.err(), true, StandardCharsets.UTF_8));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // A value, or an argument of the program that 'lock' runs, may start with @.
        line.setExpandAtFiles(false);
        line.registerConverter(Duration.class, typed -> {
            try {
                return Units.parseDuration(typed);
            } catch (IllegalArgumentException malformed) {
                throw new CommandLine.TypeConversionException(malformed.getMessage());
            }
        });
        line.setUsageHelpAutoWidth(console.outIsTerminal());
        line.setUsageHelpWidth(WIDTH);
        showOwnOptions(line);
        groupCommands(line.getCommandSpec().usageMessage());
        prepare(line, session);
        line.setExecutionExceptionHandler((failure, command, parsed) -> failed(session, failure));
        // For the exceptions that neither handler receives, and those of the handlers.
        line.setExitCodeExceptionMapper(unhandled -> ExitCode.FAULT);
        line.setParameterExceptionHandler((wrong, given) -> misused(console, wrong));
        return line;
    }

    /** Limits a command's help to its own options, followed by a pointer to the global ones. */
    private static void showOwnOptions(CommandLine line) {
        Map<String, IHelpSectionRenderer> sections = new HashMap<>(line.getHelpSectionMap());
        sections.put(UsageMessageSpec.SECTION_KEY_OPTION_LIST, help -> {
            List<OptionSpec> own = help.commandSpec().options().stream()
                    .filter(option -> !option.inherited() && !option.hidden())
                    .map(option -> option.required() ? markedAsRequired(option) : option)
                    .toList();
            String hint = help.commandSpec().parent() == null
                    ? ""
                    : "Global options such as --endpoints, --output and --timeout also apply; 'kvctl help'"
                            + " lists them.\n";
            return help.optionListExcludingGroups(own) + help.optionListGroupSections() + hint;
        });
        line.setHelpSectionMap(sections);
    }

    private static OptionSpec markedAsRequired(OptionSpec option) {
        return option.toBuilder()
                .description("Required. " + String.join(" ", option.description()))
                .build();
    }

    /** Lists the commands by group, and before the global options. */
    private static void groupCommands(UsageMessageSpec usage) {
        usage.sectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> {
            StringBuilder text = new StringBuilder();
            for (Commands.Group group : Commands.GROUPS) {
                Map<String, CommandLine.Help> commands = new LinkedHashMap<>(help.subcommands());
                commands.values()
                        .removeIf(command -> !command.commandSpec().name().matches(group.names()));
                text.append(help.createHeading("%n%s:%n", group.title())).append(help.commandList(commands));
            }
            return text.toString();
        });
        List<String> order = new ArrayList<>(usage.sectionKeys());
        order.remove(UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        order.add(
                order.indexOf(UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING),
                UsageMessageSpec.SECTION_KEY_COMMAND_LIST);
        usage.sectionKeys(order);
    }

    /** Gives a command and its subcommands the session, and the common layout of their help. */
    private static void prepare(CommandLine line, Session session) {
        if (line.getCommand() instanceof SessionCommand command) {
            command.setSession(session);
        }
        UsageMessageSpec usage = line.getCommandSpec().usageMessage().abbreviateSynopsis(true);
        if (usage.footer().length > 0 && usage.footerHeading().isEmpty()) {
            usage.footerHeading("%nExamples:%n");
        }
        line.getSubcommands().values().forEach(subcommand -> prepare(subcommand, session));
    }

    private static int failed(Session session, Exception failure) {
        boolean file = failure instanceof TextInput.UndecodableException;
        ProblemReport report =
                ProblemReport.of(file ? new UsageException(String.valueOf(failure.getMessage())) : failure);
        report(session.console(), report, failure, session.verbose());
        return report.exitCode();
    }

    private static void report(Console console, ProblemReport report, Throwable failure, boolean verbose) {
        console.note("kvctl: " + report.message());
        if (!report.next().isEmpty()) {
            console.note("  -> " + report.next());
        }
        if (verbose) {
            failure.printStackTrace(console.err());
            console.err().flush();
        }
    }

    private static int misused(Console console, ParameterException wrong) {
        CommandLine command = wrong.getCommandLine();
        if (wrong instanceof UnmatchedArgumentException unmatched
                && !command.getSubcommands().isEmpty()
                && !unmatched.isUnknownOption()) {
            console.note(withoutUrls(unknownCommand(command, unmatched)));
            return ExitCode.USAGE;
        }
        console.note(withoutUrls("kvctl: " + wrong.getMessage()));
        if (!UnmatchedArgumentException.printSuggestions(wrong, command.getErr())) {
            boolean nested = command.getParent() != null && command.getParent().getParent() != null;
            console.note(
                    nested
                            ? "  -> run '" + command.getCommandSpec().qualifiedName() + " --help' for usage"
                            : "  -> run 'kvctl help"
                                    + (command.getParent() == null ? "" : " " + command.getCommandName())
                                    + "' for usage");
        }
        return ExitCode.USAGE;
    }

    /**
     * Truncates the message at a JDBC or AMQP URL. Messages quote misplaced arguments, and a URL may contain a
     * password.
     */
    private static String withoutUrls(String message) {
        return message.replaceAll("(jdbc:|(?i:amqps?)://).*", "$1...'");
    }

    private static String unknownCommand(CommandLine above, UnmatchedArgumentException typed) {
        String parent = above.getCommandSpec().qualifiedName();
        String word = typed.getUnmatched().get(0);
        return "kvctl: unknown command '" + parent + " " + word + "'"
                + Suggestions.of(word, above.getSubcommands().keySet())
                        .map(similar -> "; did you mean '" + parent + " " + similar + "'?")
                        .orElse("\n  -> '" + parent + " --help' lists the commands");
    }
}
