package io.ratiskv.telemetry;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.BatchCallback;
import io.opentelemetry.api.metrics.Meter;
import io.opentelemetry.api.metrics.ObservableLongMeasurement;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.cache.CacheStatistics;
import io.ratiskv.client.cache.NearCache;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Reports the state of watches, consumers and near caches as OpenTelemetry metrics. To stop reporting, close the object
 * that a method returns.
 */
public final class OpenTelemetryMetrics {
    private static final AttributeKey<String> CACHE = AttributeKey.stringKey("ratis_kv.cache.name");
    private static final AttributeKey<String> RESULT = AttributeKey.stringKey("ratis_kv.cache.result");

    private OpenTelemetryMetrics() {}

    /** Reports the gauges of {@link ClientMetrics}, with the prefix {@code ratis_kv.client.}. */
    public static AutoCloseable follow(OpenTelemetry telemetry, KvClient client) {
        Meter meter = telemetry.getMeter(OpenTelemetryObserver.SCOPE);
        List<AutoCloseable> gauges = new ArrayList<>();
        gauges.add(meter.gaugeBuilder("ratis_kv.client.watch.lag")
                .setDescription("Lag of the slowest watch.")
                .setUnit("s")
                .buildWithCallback(
                        lag -> lag.record(client.watchLag().toNanos() / (double) TimeUnit.SECONDS.toNanos(1))));
        for (ConsumerGauge gauge : ConsumerGauge.values()) {
            gauges.add(meter.gaugeBuilder("ratis_kv.client." + gauge.suffix)
                    .ofLongs()
                    .setDescription(gauge.description + ".")
                    .buildWithCallback(value -> value.record(gauge.measure(client))));
        }
        return () -> {
            for (AutoCloseable gauge : gauges) {
                gauge.close();
            }
        };
    }

    /**
     * Reports the metrics of a near cache: {@code ratis_kv.cache.gets} by result, {@code ratis_kv.cache.evictions} and
     * {@code ratis_kv.cache.entries}.
     *
     * @param name distinguishes several caches
     */
    public static AutoCloseable follow(OpenTelemetry telemetry, String name, NearCache cache) {
        Meter meter = telemetry.getMeter(OpenTelemetryObserver.SCOPE);
        ObservableLongMeasurement gets = meter.counterBuilder("ratis_kv.cache.gets")
                .setDescription("Reads from a near cache; a hit needed no call to the cluster.")
                .buildObserver();
        ObservableLongMeasurement evictions = meter.counterBuilder("ratis_kv.cache.evictions")
                .setDescription("Entries evicted because the cache was full.")
                .buildObserver();
        ObservableLongMeasurement entries = meter.gaugeBuilder("ratis_kv.cache.entries")
                .ofLongs()
                .setDescription("Entries in the cache.")
                .buildObserver();
        Attributes named = Attributes.of(CACHE, name);
        BatchCallback callback = meter.batchCallback(
                () -> {
                    CacheStatistics now = cache.statistics();
                    gets.record(now.hits(), Attributes.of(CACHE, name, RESULT, "hit"));
                    gets.record(now.confirmed() + now.loads(), Attributes.of(CACHE, name, RESULT, "miss"));
                    evictions.record(now.evictions(), named);
                    entries.record(now.entries(), named);
                },
                gets,
                evictions,
                entries);
        return callback;
    }
}
