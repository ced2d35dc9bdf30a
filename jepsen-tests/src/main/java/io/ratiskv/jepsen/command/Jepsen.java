package io.ratiskv.jepsen.command;

import static java.util.Objects.requireNonNull;

import io.ratiskv.jepsen.cluster.NameService;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The entry point of {@code bin/jepsen}. */
@Command(
        name = "bin/jepsen",
        description = "Starts members as processes, injects faults and checks the recorded histories.",
        subcommands = {RunCommand.class, MatrixCommand.class, LivenessCommand.class, CommandLine.HelpCommand.class},
        usageHelpWidth = 120)
public final class Jepsen {
    @Mixin
    HelpOption help = new HelpOption();

    private Jepsen() {}

    public static void main(String[] args) {
        NameService.installInThisJvm();
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        CommandLine commandLine = new CommandLine(new Jepsen()).setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.getSubcommands().values().forEach(sub -> sub.setUsageHelpWidth(120));
        requireNonNull(commandLine.getSubcommands().get("run"))
                .getCommandSpec()
                .usageMessage()
                .footer(RunCommand.namesHelp());
        return commandLine;
    }
}
