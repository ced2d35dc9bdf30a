package io.ratiskv.server.raft;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.RatisMetrics;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.com.codahale.metrics.Counter;
import org.apache.ratis.thirdparty.com.codahale.metrics.Gauge;
import org.apache.ratis.thirdparty.com.codahale.metrics.Metric;
import org.apache.ratis.thirdparty.com.codahale.metrics.MetricRegistry;
import org.apache.ratis.thirdparty.com.codahale.metrics.Snapshot;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/**
 * Reads the current values of Ratis' own metrics. Ratis keeps them in registries that all members of a process share,
 * and that appear and disappear with roles and members. This member's registries are therefore looked up on every call.
 */
final class RatisMetricReader {
    private RatisMetricReader() {}

    /** All metrics of this member that have a number. Thread: any. */
    static List<RatisMetric> of(RaftServer.Division division) {
        String memberId = division.getId().toString();
        Set<RatisMetricRegistry> registries =
                new HashSet<>(MetricRegistries.global().getMetricRegistries());
        // Ratis 3.3.1 unregisters this registry when a member stops leading, but continues to update it.
        if (division.getRaftServerMetrics() instanceof RatisMetrics kept) {
            registries.add(kept.getRegistry());
        }
        List<RatisMetric> figures = new ArrayList<>();
        for (RatisMetricRegistry registry : registries) {
            MetricRegistryInfo info = registry.getMetricRegistryInfo();
            boolean ours = info.getPrefix().equals(memberId) || info.getPrefix().startsWith(memberId + "@");
            if (ours && registry instanceof RatisMetricRegistryImpl known) {
                String component = info.getApplicationName().equals("ratis")
                        ? info.getMetricsComponentName()
                        : info.getApplicationName().replace("ratis_", "") + "_" + info.getMetricsComponentName();
                String start = MetricRegistry.name(
                        info.getApplicationName(), info.getMetricsComponentName(), info.getPrefix());
                known.getDropWizardMetricRegistry()
                        .getMetrics()
                        .forEach((name, metric) -> add(figures, component, shorten(name, start), metric));
            }
        }
        return figures;
    }

    private static String shorten(String name, String start) {
        return name.startsWith(start + ".") ? name.substring(start.length() + 1) : name;
    }

    private static void add(List<RatisMetric> figures, String component, String name, Metric metric) {
        if (metric instanceof Timer timer) {
            Snapshot times = timer.getSnapshot();
            figures.add(new RatisMetric(
                    component, name, timer.getCount(), times.getMedian(), times.get99thPercentile(), (double)
                            times.getMax()));
        } else if (metric instanceof Counter counter) {
            figures.add(RatisMetric.of(component, name, (double) counter.getCount()));
        } else if (metric instanceof Gauge<?> gauge && valueOf(gauge) instanceof Number number) {
            figures.add(RatisMetric.of(component, name, number.doubleValue()));
        }
    }

    /** Null if it has none now: some are asked of parts of Ratis that are stopping. */
    private static @org.jspecify.annotations.Nullable Object valueOf(Gauge<?> gauge) {
        try {
            return gauge.getValue();
        } catch (RuntimeException gone) {
            return null;
        }
    }
}
