package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Expected;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Compares the measured rounds of one workload with its prediction.
 *
 * @param rounds at least one sample
 * @param plans returns the model for given CPU costs
 */
record PlanComparison(String workload, List<Sample> rounds, Function<Costs, Plan> plans) {
    private static final Set<Metric> SHOWN =
            Set.of(Metric.PER_SECOND, Metric.P50, Metric.P99, Metric.CPU, Metric.OTHER_CPU);

    /** The accuracy of the model. A prediction this close to the measured range needs no explanation. */
    private static final double TOLERANCE = 0.1;

    /** Returns the median round, the range of all rounds and the prediction. */
    Sample sample() {
        Map<Metric, Double> values = new TreeMap<>(median().values());
        values.keySet().retainAll(SHOWN);
        Sample sample = new Sample(
                median().labels(),
                values,
                rounds.stream().flatMap(round -> round.error().stream()).findFirst());
        Expected expected = expected(Costs.REFERENCE);
        return isMeasured()
                ? sample.with(Metric.SLOWEST_ROUND, throughput().getMin())
                        .with(Metric.FASTEST_ROUND, throughput().getMax())
                        .with(Metric.PREDICTED, expected.perSecond())
                        .with(Metric.PREDICTED_P50, expected.p50Millis())
                        .with(Metric.PREDICTED_P99, expected.p99Millis())
                : sample;
    }

    /** Returns a sentence that counts the accurate predictions. */
    static String summary(List<PlanComparison> all) {
        List<PlanComparison> measured =
                all.stream().filter(PlanComparison::isMeasured).toList();
        long within = measured.stream()
                .filter(each -> each.isWithin(Costs.REFERENCE, 0))
                .count();
        long close = measured.stream()
                .filter(each -> each.isWithin(Costs.REFERENCE, TOLERANCE))
                .count();
        return within + " of " + measured.size() + " predictions are within the measured range, and " + (close - within)
                + " more within 10 % of it.";
    }

    /** Explains a prediction that misses the measured range by more than the tolerance. */
    Optional<String> explanation() {
        if (!isMeasured() || isWithin(Costs.REFERENCE, TOLERANCE)) {
            return Optional.empty();
        }
        Expected expected = expected(Costs.REFERENCE);
        double deviation = median().value(Metric.PER_SECOND) / expected.perSecond() - 1;
        return Optional.of(String.format(
                Locale.ROOT,
                "%s: %.0f %% %s than predicted. %s",
                median().name(),
                100 * Math.abs(deviation),
                deviation < 0 ? "less" : "more",
                cause(median(), expected)));
    }

    private String cause(Sample median, Expected expected) {
        if (median.value(Metric.OTHER_CPU) > Table.OTHER_CPU_MAX) {
            return "Other programs used " + Math.round(median.value(Metric.OTHER_CPU)) + " % of the CPU time.";
        }
        double factor = median.value(Metric.CPU) / (1_000 * expected.cpuMillis());
        if (factor > 0 && isWithin(Costs.times(factor), TOLERANCE)) {
            return "The members used " + Metric.format(median.value(Metric.CPU))
                    + " µs of CPU time per operation; the model assumes " + Metric.format(1_000 * expected.cpuMillis())
                    + " µs.";
        }
        return "CPU time does not explain this: requests waited for threads, disks or the network. The median latency"
                + " was "
                + Metric.format(median.value(Metric.P50)) + " ms; the model predicts "
                + Metric.format(expected.p50Millis()) + " ms.";
    }

    private Expected expected(Costs costs) {
        int callers = Integer.parseInt(workload.substring(workload.indexOf('@') + 1));
        Plan plan = plans.apply(costs);
        return workload.startsWith("put") ? plan.writesOf(callers) : plan.readsOf(callers);
    }

    private boolean isMeasured() {
        return rounds.stream().allMatch(round -> round.has(Metric.PER_SECOND));
    }

    private boolean isWithin(Costs costs, double tolerance) {
        double predicted = expected(costs).perSecond();
        return predicted >= throughput().getMin() * (1 - tolerance)
                && predicted <= throughput().getMax() * (1 + tolerance);
    }

    private Sample median() {
        return rounds.stream()
                .sorted(Comparator.comparingDouble(round -> round.value(Metric.PER_SECOND)))
                .toList()
                .get(rounds.size() / 2);
    }

    private DoubleSummaryStatistics throughput() {
        return rounds.stream()
                .mapToDouble(round -> round.value(Metric.PER_SECOND))
                .summaryStatistics();
    }
}
