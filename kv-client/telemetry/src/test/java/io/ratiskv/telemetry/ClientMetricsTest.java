package io.ratiskv.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.metrics.SdkMeterProvider;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import io.ratiskv.client.ConsumerStalledException;
import io.ratiskv.client.ConsumerState;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Queues;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientMetricsTest {
    private static final List<ConsumerState> CONSUMERS = List.of(
            new ConsumerState("jobs", "shop", 0, Optional.empty()),
            new ConsumerState("mails", "shop", 3, Optional.of(new ConsumerStalledException("mails", "it hangs"))));

    private final KvClient client = answering(
            KvClient.class,
            Map.of("watchLag", Duration.ZERO, "queues", answering(Queues.class, Map.of("consumers", CONSUMERS))));

    private static <T> T answering(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> answers.get(method.getName())));
    }

    @Test
    void micrometer_shows_stalled_consumers_and_abandoned_handlers() {
        MeterRegistry meters = new SimpleMeterRegistry();
        new ClientMetrics(client).bindTo(meters);
        assertThat(meters.get("ratis.kv.client.consumers").gauge().value()).isEqualTo(2);
        assertThat(meters.get("ratis.kv.client.consumers.stalled").gauge().value())
                .isEqualTo(1);
        assertThat(meters.get("ratis.kv.client.handlers.abandoned").gauge().value())
                .isEqualTo(3);
    }

    @Test
    void open_telemetry_shows_stalled_consumers_and_abandoned_handlers() throws Exception {
        InMemoryMetricReader reader = InMemoryMetricReader.create();
        Map<String, Long> values = new HashMap<>();
        try (OpenTelemetrySdk telemetry = OpenTelemetrySdk.builder()
                .setMeterProvider(
                        SdkMeterProvider.builder().registerMetricReader(reader).build())
                .build()) {
            AutoCloseable gauges = OpenTelemetryMetrics.follow(telemetry, client);
            reader.collectAllMetrics()
                    .forEach(metric -> metric.getLongGaugeData()
                            .getPoints()
                            .forEach(point -> values.put(metric.getName(), point.getValue())));
            gauges.close();
        }
        assertThat(values)
                .isEqualTo(Map.of(
                        "ratis_kv.client.consumers", 2L,
                        "ratis_kv.client.consumers.stalled", 1L,
                        "ratis_kv.client.handlers.abandoned", 3L));
    }
}
