package io.ratiskv.cli.command;

import io.ratiskv.transactions.Namespace;
import picocli.CommandLine.Option;

/** Selects the namespace of a command for sagas or transactions. */
final class NamespaceOption {
    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "The team's namespace, with the keys tx-NAME/. Default: the shared one, with the keys tx/.")
    private String name = "";

    Namespace get() {
        return Namespace.of(name);
    }

    /** What a suggested command needs at its end to act on the same namespace. */
    String suffix() {
        return name.isEmpty() ? "" : " --namespace " + name;
    }
}
