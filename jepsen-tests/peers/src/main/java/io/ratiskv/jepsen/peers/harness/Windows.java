package io.ratiskv.jepsen.peers.harness;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.Map;
import java.util.concurrent.Callable;

/** Measures windows of time, and repeats those that other programs have disturbed. */
public final class Windows {
    private static final int ATTEMPTS = 3;

    private Windows() {}

    /**
     * Returns the first sample that has an error or is undisturbed. The last attempt is returned in any case, and the
     * report then has a warning.
     *
     * @param window returns a sample with {@link Metric#OTHER_CPU}
     */
    public static Sample undisturbed(Callable<Sample> window) throws Exception {
        Sample sample = window.call();
        for (int attempt = 1; attempt < ATTEMPTS && isDisturbed(sample); attempt++) {
            System.err.println("Other programs used " + Math.round(sample.value(Metric.OTHER_CPU))
                    + " % of the CPU time; the window is repeated.");
            sample = window.call();
        }
        return sample;
    }

    private static boolean isDisturbed(Sample sample) {
        return sample.error().isEmpty() && sample.value(Metric.OTHER_CPU) > Table.OTHER_CPU_MAX;
    }

    /** Runs a window, and adds the CPU time of other programs and of the JIT compilers to its sample. */
    public static Sample observed(Callable<Sample> window) throws Exception {
        Map<Long, Double> compilers = Compilers.secondsByThread();
        ProcessorTime before = ProcessorTime.now();
        long began = System.nanoTime();
        Sample sample = window.call();
        return sample.with(Metric.OTHER_CPU, 100 * ProcessorTime.now().othersSince(before))
                .with(Metric.COMPILER_CPU, 100 * Compilers.shareSince(compilers, began));
    }
}
