package io.ratiskv.jepsen.peers.report;

import io.ratiskv.cli.bench.load.Result;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The result of one measurement. Immutable.
 *
 * @param labels what was measured, such as {@code workload=put@64}, in the order of a table's columns
 * @param values the measured values; empty if the measurement failed entirely
 * @param error what failed; a sample with an error may still have values
 */
public record Sample(Map<String, String> labels, Map<Metric, Double> values, Optional<String> error) {
    /** The starting point for building a sample. */
    public static final Sample EMPTY = new Sample(Map.of(), Map.of(), Optional.empty());

    public Sample {
        labels = Collections.unmodifiableMap(new LinkedHashMap<>(labels));
        values = Collections.unmodifiableMap(new TreeMap<>(values));
    }

    /** Returns the throughput, latency, CPU time and errors of a run of the load generator. */
    public static Sample of(Result result) {
        Result.Counts counts = result.counts();
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        if (!result.everythingFailed()) {
            values.put(Metric.PER_SECOND, result.perSecond());
            values.put(Metric.P50, result.micros(50) / 1e3);
            values.put(Metric.P99, result.micros(99) / 1e3);
            values.put(Metric.P999, result.micros(99.9) / 1e3);
            values.put(Metric.MAX, result.micros(100) / 1e3);
            double operations = counts.operations();
            result.usage().serverCpuSeconds().ifPresent(cpu -> values.put(Metric.CPU, cpu * 1e6 / operations));
            result.usage()
                    .generatorCpuSeconds()
                    .ifPresent(cpu -> values.put(Metric.GENERATOR_CPU, cpu * 1e6 / operations));
            result.usage().otherBusy().ifPresent(share -> values.put(Metric.OTHER_CPU, share * 100));
        }
        if (result.workload().kind().usesCounter()) {
            values.put(Metric.FAILED, (double) counts.failed());
        }
        return new Sample(Map.of(), values, error(counts));
    }

    private static Optional<String> error(Result.Counts counts) {
        if (counts.failed() > 0) {
            return Optional.of(counts.failed() + " operations failed " + counts.errors() + "; first error: "
                    + counts.firstError().orElse("unknown"));
        }
        if (counts.missing().orElse(0) > 0) {
            return Optional.of(counts.missing().getAsLong() + " events did not arrive");
        }
        if (counts.operations() == 0) {
            return Optional.of("no operation completed during the measurement; increase --seconds");
        }
        return counts.notFound() > 0 ? Optional.of(counts.notFound() + " keys were not found") : Optional.empty();
    }

    /** Returns a copy with one more label. */
    public Sample labeled(String name, Object value) {
        Map<String, String> more = new LinkedHashMap<>(labels);
        more.put(name, value.toString());
        return new Sample(more, values, error);
    }

    /** Returns a copy with one more value. */
    public Sample with(Metric metric, double value) {
        Map<Metric, Double> more = new TreeMap<>(values);
        more.put(metric, value);
        return new Sample(labels, more, error);
    }

    /** Returns a copy with another error, or with none. */
    public Sample withError(Optional<String> other) {
        return new Sample(labels, values, other);
    }

    public boolean has(Metric metric) {
        return values.containsKey(metric);
    }

    /** Returns whether other programs or machines have used too much of the CPU time during the measurement. */
    public boolean isDisturbed() {
        return values.entrySet().stream().anyMatch(value -> value.getKey().showsDisturbance(value.getValue()));
    }

    /** Returns the value of a label, or an empty string if the sample has no such label. */
    public String label(String name) {
        return labels.getOrDefault(name, "");
    }

    /** Returns a measured value, or 0 if the sample does not have it. */
    public double value(Metric metric) {
        return values.getOrDefault(metric, 0.0);
    }

    /** Identifies the sample in a message, as in {@code store etcd, round 2, workload put@64}. */
    public String name() {
        return labels.entrySet().stream()
                .map(label -> label.getKey() + " " + label.getValue())
                .collect(Collectors.joining(", "));
    }

    /** Returns the whole sample on one line, for progress output. */
    public String summary() {
        return name() + ": "
                + values.entrySet().stream()
                        .map(value -> value.getKey().label() + " " + Metric.format(value.getValue()))
                        .collect(Collectors.joining(", "))
                + error.map(text -> " ERROR " + text).orElse("");
    }
}
