package io.ratiskv.jepsen.command;

import io.ratiskv.jepsen.matrix.KillMatrix;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Implements {@code bin/jepsen matrix}. */
@Command(
        name = "matrix",
        description = {
            "Disables one mechanism at a time and checks that the runs detect it.",
            "Each mutant gets up to six runs of 10 to 90 s. The same runs are then repeated on unmodified members and must pass."
        })
final class MatrixCommand implements Callable<Integer> {
    @Spec
    CommandSpec spec;

    @Mixin
    HelpOption help = new HelpOption();

    @Option(names = "--only", paramLabel = "MUTANT", split = ",", description = "The mutants to run. Default: all.")
    Set<String> only = new LinkedHashSet<>();

    @Option(
            names = "--clean-seeds",
            paramLabel = "N",
            description = "Runs of each plan on unmodified members. Default: 1.")
    int cleanSeeds = 1;

    @Option(names = "--seed", paramLabel = "N", description = "The seed of each mutant's first run. Default: 1.")
    long seed = 1;

    @Override
    public Integer call() {
        try {
            return KillMatrix.run(only, cleanSeeds, seed, System.out) ? 0 : 1;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }
}
