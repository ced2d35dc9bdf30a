package io.ratiskv.server.metrics;

import java.util.List;

/**
 * Describes a metric.
 *
 * @param name the exported name; histograms append {@code _bucket}, {@code _sum} and {@code _count}
 * @param labels the names of its labels, for example {@code code}
 * @param help the description
 */
public record Metric(String name, Kind kind, List<String> labels, String help) {
    /** The Prometheus metric type. */
    public enum Kind {
        /** Only increases, from 0 at process start. */
        COUNTER,
        /** The value at the time of the scrape. */
        GAUGE,
        /** Buckets, sum and count, from 0 at process start. */
        HISTOGRAM,
        /** Quantiles over the last few minutes, as Ratis computes them, and a count. */
        SUMMARY
    }
}
