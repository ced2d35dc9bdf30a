package io.ratiskv.jepsen.peers.harness;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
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
     * @param window returns a sample of {@link #observed}
     */
    public static Sample undisturbed(Callable<Sample> window) throws Exception {
        Sample sample = window.call();
        for (int attempt = 1; attempt < ATTEMPTS && sample.error().isEmpty() && sample.isDisturbed(); attempt++) {
            System.err.println("Repeating a disturbed window " + sample.summary());
            sample = window.call();
        }
        return sample;
    }

    /** Runs a window, and adds the CPU time of other programs, the hypervisor and the JIT compilers to its sample. */
    public static Sample observed(Callable<Sample> window) throws Exception {
        Map<Long, Double> compilers = Compilers.secondsByThread();
        ProcessorTime before = ProcessorTime.now();
        long began = System.nanoTime();
        Sample sample = window.call();
        ProcessorTime after = ProcessorTime.now();
        return sample.with(Metric.OTHER_CPU, 100 * after.othersSince(before))
                .with(Metric.STOLEN_CPU, 100 * after.stolenSince(before))
                .with(Metric.COMPILER_CPU, 100 * Compilers.shareSince(compilers, began));
    }
}
