package io.ratiskv.server.metrics;

import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.Map;
import java.util.function.Supplier;

/** One gauge for each member, sampled at each scrape. The series of a removed member disappears. Thread-safe. */
public final class GaugesByPeer implements Collector {
    static final String LABEL = "peer";

    private final Metric metric;
    private volatile Supplier<Map<String, Double>> source = Map::of;

    GaugesByPeer(Metric metric) {
        this.metric = metric;
    }

    /** Sets the source of the values by member name, which must not block. */
    public void from(Supplier<Map<String, Double>> newSource) {
        source = newSource;
    }

    @Override
    public GaugeSnapshot collect() {
        GaugeSnapshot.Builder gauges =
                GaugeSnapshot.builder().name(metric.name()).help(metric.help());
        source.get()
                .forEach((peer, value) -> gauges.dataPoint(GaugeDataPointSnapshot.builder()
                        .labels(Labels.of(LABEL, peer))
                        .value(value)
                        .build()));
        return gauges.build();
    }
}
