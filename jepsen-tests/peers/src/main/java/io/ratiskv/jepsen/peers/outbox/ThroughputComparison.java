package io.ratiskv.jepsen.peers.outbox;

import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Summarizes the rounds of the throughput measurement: a row of medians for each database and sender. */
final class ThroughputComparison {
    static final String DATABASE = "database";
    static final String SENDER = "sender";
    static final String ROUND = "round";
    static final String LIMIT = "limit";

    private ThroughputComparison() {}

    /** Every round must have a sample of the limit. */
    static Table table(String title, List<Sample> rounds) {
        List<Sample> rated =
                rounds.stream().map(sample -> withRatio(sample, rounds)).toList();
        Map<Sample, List<Sample>> rows = new LinkedHashMap<>();
        for (Sample sample : rated) {
            Sample labels =
                    Sample.EMPTY.labeled(DATABASE, sample.label(DATABASE)).labeled(SENDER, sample.label(SENDER));
            rows.computeIfAbsent(labels, key -> new ArrayList<>()).add(sample);
        }
        Table medians = Table.of(
                title,
                rows.entrySet().stream()
                        .map(row -> summary(row.getKey(), row.getValue()))
                        .toList(),
                List.of());
        return medians.computedFrom(rated);
    }

    private static Sample withRatio(Sample sample, List<Sample> rounds) {
        if (!sample.has(Metric.MESSAGES)) {
            return sample;
        }
        Sample limit = rounds.stream()
                .filter(other -> other.label(SENDER).equals(LIMIT)
                        && other.label(DATABASE).equals(sample.label(DATABASE))
                        && other.label(ROUND).equals(sample.label(ROUND)))
                .findFirst()
                .orElseThrow();
        return sample.with(Metric.RATIO, sample.value(Metric.MESSAGES) / limit.value(Metric.COMMITS));
    }

    private static Sample summary(Sample labels, List<Sample> rounds) {
        Sample summary = labels;
        for (Metric metric : rounds.get(0).values().keySet()) {
            double[] sorted = rounds.stream()
                    .mapToDouble(round -> round.value(metric))
                    .sorted()
                    .toArray();
            summary = summary.with(metric, (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2);
            if (metric == Metric.RATIO) {
                summary = summary.with(Metric.LOWEST_RATIO, sorted[0])
                        .with(Metric.HIGHEST_RATIO, sorted[sorted.length - 1]);
            }
        }
        return summary;
    }
}
