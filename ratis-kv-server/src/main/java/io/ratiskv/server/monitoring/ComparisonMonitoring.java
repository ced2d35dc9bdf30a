package io.ratiskv.server.monitoring;

import io.ratiskv.server.compare.MemberComparison;
import io.ratiskv.server.http.Check;
import io.ratiskv.server.http.Health;
import io.ratiskv.server.metrics.CompareMetrics;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Shows the findings of the comparison in the metrics and the readiness probe. */
public final class ComparisonMonitoring {
    private ComparisonMonitoring() {}

    public static void connect(CompareMetrics metrics, MemberComparison comparison) {
        metrics.outvoted.from(() -> {
            Map<String, Double> outvoted = new TreeMap<>();
            comparison.hashAges().keySet().forEach(member -> outvoted.put(member, 0.0));
            comparison
                    .differences()
                    .forEach(difference -> difference.getOutvotedList().forEach(member -> outvoted.put(member, 1.0)));
            return outvoted;
        });
        metrics.undecided.when(
                () -> comparison.differences().stream().anyMatch(difference -> difference.getOutvotedCount() == 0));
        metrics.hashAge.from(() -> seconds(comparison.hashAges()));
        metrics.rowsAge.from(() -> seconds(comparison.rowsAges()));
    }

    private static Map<String, Double> seconds(Map<String, Duration> ages) {
        Map<String, Double> seconds = new TreeMap<>();
        ages.forEach((member, age) -> seconds.put(member, age.toMillis() / 1000.0));
        return seconds;
    }

    /** Adds a readiness check. A restart does not repair a difference, so the member stays live. */
    public static Health.Source withCheck(Health.Source checks, MemberComparison comparison) {
        return new Health.Source() {
            @Override
            public List<Check> liveness() {
                return checks.liveness();
            }

            @Override
            public List<Check> readiness() {
                boolean unfit = comparison.isUnfitToServe();
                List<Check> all = new ArrayList<>(checks.readiness());
                all.add(Check.of(
                        "comparison", !unfit, unfit ? "this member differs from the majority" : "no objection"));
                return all;
            }
        };
    }
}
