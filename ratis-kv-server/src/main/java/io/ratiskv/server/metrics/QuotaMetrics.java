package io.ratiskv.server.metrics;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.Supplier;

/** Usage and refusals of each quota. The number of quotas is bounded, and the series of a removed quota disappear. */
public final class QuotaMetrics implements MultiCollector {
    private static final String HOLDER = "holder";
    private static final String RESOURCE = "resource";
    /** The library appends "_total". */
    private static final String REFUSED_NAME = "ratiskv_quota_refused_requests";

    private static final Metric USED = new Metric(
            "ratiskv_quota_used_ratio",
            Metric.Kind.GAUGE,
            List.of(HOLDER, RESOURCE),
            "Used fraction of a user's or role's quota of bytes or messages.");
    private static final Metric REFUSED = new Metric(
            REFUSED_NAME + "_total",
            Metric.Kind.COUNTER,
            List.of(HOLDER, RESOURCE),
            "Requests that this member refused because of a quota of bytes, messages or rate.");

    private volatile Supplier<List<Sample>> source = List::of;

    /** @param usedRatio empty for a rate */
    public record Sample(String holder, String resource, OptionalDouble usedRatio, long refused) {}

    QuotaMetrics(Meters meters) {
        meters.all(this, List.of(USED, REFUSED));
    }

    /** Sets the source that is sampled at each scrape. */
    public void from(Supplier<List<Sample>> newSource) {
        source = newSource;
    }

    @Override
    public MetricSnapshots collect() {
        GaugeSnapshot.Builder used = GaugeSnapshot.builder().name(USED.name()).help(USED.help());
        CounterSnapshot.Builder refused =
                CounterSnapshot.builder().name(REFUSED_NAME).help(REFUSED.help());
        for (Sample sample : source.get()) {
            Labels labels = Labels.of(HOLDER, sample.holder(), RESOURCE, sample.resource());
            sample.usedRatio()
                    .ifPresent(ratio -> used.dataPoint(GaugeDataPointSnapshot.builder()
                            .labels(labels)
                            .value(ratio)
                            .build()));
            refused.dataPoint(CounterDataPointSnapshot.builder()
                    .labels(labels)
                    .value((double) sample.refused())
                    .build());
        }
        return new MetricSnapshots(used.build(), refused.build());
    }
}
