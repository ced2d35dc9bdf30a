package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Summarizes the samples of several stores and rounds in one table. Each ratio divides two values of the same round, so
 * that a temporary slowdown of the machine affects both of them.
 */
final class StoreComparison {
    private static final String STORE = "store";
    private static final String ROUND = "round";
    private static final String WORKLOAD = "workload";

    /** The others are compared with the first of these stores that was measured. */
    private static final List<String> OURS = List.of("ours", "gateway");

    /** The table shows these metrics; the JSON output has all. */
    private static final List<Metric> SHOWN = List.of(
            Metric.PER_SECOND,
            Metric.SLOW_RATIO,
            Metric.SLOW_READS,
            Metric.P50,
            Metric.P99,
            Metric.P999,
            Metric.MAX,
            Metric.FAILED,
            Metric.CPU,
            Metric.RESIDENT_MAX,
            Metric.RESTART,
            Metric.GAP,
            Metric.IDLE_GAP);

    private final List<Sample> samples;

    /** Takes samples that were labeled by {@link #labeled}. */
    StoreComparison(List<Sample> samples) {
        this.samples = List.copyOf(samples);
    }

    static Sample labeled(Sample sample, String store, int round, String workload) {
        return sample.labeled(STORE, store).labeled(ROUND, round).labeled(WORKLOAD, workload);
    }

    /** Returns a row for each workload and metric, with a column for each store and for each ratio. */
    Table table(List<String> notes) {
        List<String> stores = distinct(STORE);
        String ours = OURS.stream().filter(stores::contains).findFirst().orElse(OURS.get(0));
        List<String> others = stores.contains(ours)
                ? stores.stream().filter(store -> !store.equals(ours)).toList()
                : List.of();
        List<String> heading = new ArrayList<>(List.of(WORKLOAD, "metric"));
        heading.addAll(stores);
        others.forEach(other -> heading.add(ours + ":" + other));
        List<List<String>> cells = new ArrayList<>(List.of(heading));
        for (String workload : distinct(WORKLOAD)) {
            for (Metric metric : SHOWN) {
                if (stores.stream()
                        .allMatch(store -> byRound(workload, metric, store).isEmpty())) {
                    continue;
                }
                List<String> row = new ArrayList<>(List.of(workload, metric.label()));
                stores.forEach(store -> row.add(
                        cell(List.copyOf(byRound(workload, metric, store).values()), "")));
                others.forEach(other -> row.add(cell(ratios(workload, metric, ours, other), "x")));
                cells.add(row);
            }
        }
        return new Table(
                "Medians over the rounds [minimum–maximum]. Ratios are computed within each round.",
                cells,
                2,
                notes,
                samples);
    }

    private List<String> distinct(String label) {
        return samples.stream().map(sample -> sample.label(label)).distinct().toList();
    }

    private Map<String, Double> byRound(String workload, Metric metric, String store) {
        return samples.stream()
                .filter(sample -> sample.label(WORKLOAD).equals(workload)
                        && sample.label(STORE).equals(store))
                .filter(sample -> sample.has(metric))
                .collect(Collectors.toMap(
                        sample -> sample.label(ROUND), sample -> sample.value(metric), (first, second) -> first));
    }

    /** Returns the value of ratis-kv divided by that of the other store, for each round in which both have one. */
    private List<Double> ratios(String workload, Metric metric, String ours, String other) {
        Map<String, Double> divisors = byRound(workload, metric, other);
        List<Double> ratios = new ArrayList<>();
        byRound(workload, metric, ours).forEach((round, value) -> {
            double divisor = divisors.getOrDefault(round, 0.0);
            if (divisor > 0) {
                ratios.add(value / divisor);
            }
        });
        return ratios;
    }

    private static String cell(List<Double> values, String unit) {
        if (values.isEmpty()) {
            return Table.MISSING;
        }
        String median = Metric.format(median(values)) + unit;
        return values.size() == 1
                ? median
                : median + " [" + Metric.format(Collections.min(values)) + "–" + Metric.format(Collections.max(values))
                        + "]";
    }

    /** Returns the middle value, or the mean of the two middle values. */
    static double median(List<Double> values) {
        List<Double> sorted = values.stream().sorted().toList();
        return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2;
    }
}
