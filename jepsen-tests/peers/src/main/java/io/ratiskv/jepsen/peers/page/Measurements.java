package io.ratiskv.jepsen.peers.page;

import io.ratiskv.jepsen.peers.report.Metric;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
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
    private final double otherCpuMax;
    private final Consumer<String> progress;

    /** @param otherCpuMax a step is repeated if other programs used more than this percentage of the CPU time */
    Measurements(Runner runner, double otherCpuMax, Consumer<String> progress) {
        this.runner = runner;
        this.otherCpuMax = otherCpuMax;
        this.progress = progress;
    }

    Results complete(Results soFar, List<Step> steps, Path file) throws IOException, InterruptedException {
        Results results = soFar;
        for (Step step : steps) {
            if (!results.has(step)) {
                progress.accept("Step " + (steps.indexOf(step) + 1) + " of " + steps.size() + ": " + step);
                results = results.with(undisturbed(step));
                results.write(file);
            }
        }
        return results;
    }

    private List<Results.Value> undisturbed(Step step) throws IOException, InterruptedException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            List<Results.Value> values = runner.run(step);
            double others = values.stream()
                    .filter(value -> value.metric().equals(Metric.OTHER_CPU.key()))
                    .mapToDouble(Results.Value::value)
                    .max()
                    .orElse(0);
            if (others <= otherCpuMax) {
                return values;
            }
            progress.accept("Other programs used " + Math.round(others) + " % of the CPU time; the step is discarded.");
        }
        throw new IOException("other programs have disturbed all " + ATTEMPTS + " attempts of " + step);
    }
}
