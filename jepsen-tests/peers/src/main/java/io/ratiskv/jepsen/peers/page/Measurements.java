package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** Runs the steps that a results file lacks, and saves the file after each. */
final class Measurements {
    static final int ATTEMPTS = 3;

    /** Measures a step. */
    @FunctionalInterface
    interface Runner {
        List<Results.Value> run(Step step) throws IOException, InterruptedException;
    }

    private final Runner runner;
    private final boolean acceptsDisturbed;
    private final Consumer<String> progress;

    /** @param acceptsDisturbed if false, a step is repeated if it reports a window that other programs have disturbed */
    Measurements(Runner runner, boolean acceptsDisturbed, Consumer<String> progress) {
        this.runner = runner;
        this.acceptsDisturbed = acceptsDisturbed;
        this.progress = progress;
    }

    Results complete(Results soFar, List<Step> steps, Path file) throws IOException, InterruptedException {
        Results results = soFar;
        for (Step step : steps) {
            if (!results.has(step)) {
                progress.accept("Step " + (steps.indexOf(step) + 1) + " of " + steps.size() + ": " + step);
                progress.accept("bin/peers " + String.join(" ", step.arguments()));
                results = results.with(undisturbed(step));
                results.write(file);
            }
        }
        return results;
    }

    private List<Results.Value> undisturbed(Step step) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Results.Value> values = runner.run(step);
            if (acceptsDisturbed || values.stream().noneMatch(Measurements::showsDisturbance)) {
                return values;
            }
            progress.accept("Other programs or the hypervisor took too much CPU time; the step is discarded.");
        }
        throw new IOException(
                "other programs or the hypervisor have disturbed all " + ATTEMPTS + " attempts of " + step);
    }

    private static boolean showsDisturbance(Results.Value value) {
        return Metric.valueOf(value.metric().toUpperCase(Locale.ROOT)).showsDisturbance(value.value());
    }
}
