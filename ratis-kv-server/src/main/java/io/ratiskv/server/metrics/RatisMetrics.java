package io.ratiskv.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.Quantile;
import io.prometheus.metrics.model.snapshots.Quantiles;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Exports the metrics of Ratis under stable names, and adds the units and descriptions that they lack. Only the
 * actionable metrics in {@link RatisCatalogue} are exported. Ratis creates and removes metrics as members join and
 * leave, so they are collected at each scrape.
 */
public final class RatisMetrics implements MultiCollector {
    /**
     * The component of the samples that the member supplies, for values that Ratis measures incorrectly or not at all.
     */
    public static final String MEMBER = "member";

    public static final String INSTALLED_SNAPSHOTS = "installedSnapshots";

    /** Suffix after a member's id: the member's last known commit index. */
    public static final String COMMIT_INDEX_OF = "_commitIndex";

    /** Suffix after a follower's id: the time since it last responded to this leader. */
    public static final String SILENT_MILLIS_OF = "_silentMillis";

    /**
     * A sample of one Ratis metric.
     *
     * @param component the Ratis component, such as {@code log_worker}
     * @param name the metric's name, without component and member
     * @param value the value of a counter or gauge, or the count of a timer
     * @param median the median of a timer in nanoseconds; like the next two values, it covers the last few minutes
     */
    public record Sample(String component, String name, double value, double median, double percentile99, double max) {
        /** Returns a sample of a counter or gauge. */
        public static Sample of(String component, String name, double value) {
            return new Sample(component, name, value, 0, 0, 0);
        }
    }

    private volatile Supplier<List<Sample>> source = List::of;

    RatisMetrics() {}

    /** Sets the source that is sampled at each scrape. */
    public void from(Supplier<List<Sample>> newSource) {
        source = newSource;
    }

    static List<Metric> described() {
        return RatisCatalogue.ENTRIES.stream().map(RatisCatalogue.Entry::metric).toList();
    }

    @Override
    public MetricSnapshots collect() {
        TreeMap<String, Family> families = new TreeMap<>();
        for (Sample sample : source.get()) {
            for (RatisCatalogue.Entry entry : RatisCatalogue.ENTRIES) {
                Optional<Labels> labels = entry.match(sample);
                if (labels.isPresent() && !Double.isNaN(sample.value())) {
                    families.computeIfAbsent(entry.metric().name(), ignored -> new Family(entry, new ArrayList<>()))
                            .points
                            .add(new Point(labels.get(), sample));
                }
            }
        }
        return new MetricSnapshots(
                families.values().stream().map(Family::snapshot).toList());
    }

    private record Point(Labels labels, Sample sample) {}

    private record Family(RatisCatalogue.Entry entry, List<Point> points) {
        MetricSnapshot snapshot() {
            String name = entry.metric().name();
            String help = entry.metric().help();
            return switch (entry.metric().kind()) {
                case COUNTER -> {
                    // The library appends "_total" to a counter's name.
                    CounterSnapshot.Builder counter = CounterSnapshot.builder()
                            .name(name.substring(0, name.length() - "_total".length()))
                            .help(help);
                    points.forEach(point -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                            .labels(point.labels())
                            .value(Math.max(0, point.sample().value()))
                            .build()));
                    yield counter.build();
                }
                case GAUGE -> {
                    GaugeSnapshot.Builder gauge =
                            GaugeSnapshot.builder().name(name).help(help);
                    points.forEach(point -> gauge.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                            .labels(point.labels())
                            .value(point.sample().value() * entry.scale())
                            .build()));
                    yield gauge.build();
                }
                case SUMMARY, HISTOGRAM -> {
                    SummarySnapshot.Builder summary =
                            SummarySnapshot.builder().name(name).help(help);
                    points.forEach(point -> summary.dataPoint(summary(point)));
                    yield summary.build();
                }
            };
        }

        private SummarySnapshot.SummaryDataPointSnapshot summary(Point point) {
            Sample sample = point.sample();
            return SummarySnapshot.SummaryDataPointSnapshot.builder()
                    .labels(point.labels())
                    .count((long) sample.value())
                    .quantiles(Quantiles.of(
                            new Quantile(0.5, sample.median() * entry.scale()),
                            new Quantile(0.99, sample.percentile99() * entry.scale()),
                            new Quantile(1, sample.max() * entry.scale())))
                    .build();
        }
    }
}
