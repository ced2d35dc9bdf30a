package io.ratiskv.jepsen.command;

import picocli.CommandLine.Option;

/** The help option. It cannot be inherited, because picocli's own help command declares the same names. */
final class HelpOption {
    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Shows this help.")
    boolean requested;
}
