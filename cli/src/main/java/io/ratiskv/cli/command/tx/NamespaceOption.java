package io.ratiskv.cli.command.tx;

import io.ratiskv.transactions.Namespace;
import picocli.CommandLine.Option;

/** Selects the namespace of a command for sagas or transactions. */
final class NamespaceOption {
    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Namespace to use, with keys under tx-NAME/. Default: the shared namespace, with keys"
                    + " under tx/.")
    private String name = "";

    Namespace get() {
        return Namespace.of(name);
    }

    /** Returns the option to append to a suggested command so that it acts on the same namespace. */
    String suffix() {
        return name.isEmpty() ? "" : " --namespace " + name;
    }
}
