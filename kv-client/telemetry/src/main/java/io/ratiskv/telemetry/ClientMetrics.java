package io.ratiskv.telemetry;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Queues;
import java.util.concurrent.TimeUnit;

/**
 * Registers the gauges of a client with Micrometer: {@code ratis.kv.client.watch.lag} (see {@link KvClient#watchLag}),
 * and {@code ratis.kv.client.consumers}, {@code ratis.kv.client.consumers.stalled} and
 * {@code ratis.kv.client.handlers.abandoned} (see {@link Queues#consumers}). To measure calls and messages, use
 * {@link MicrometerObserver}.
 */
public final class ClientMetrics implements MeterBinder {
    private final KvClient client;
    private final Tags tags;

    /** Creates the gauges without additional tags. */
    public ClientMetrics(KvClient client) {
        this(client, Tags.empty());
    }

    /**
     * Creates the gauges with additional tags.
     *
     * @param tags distinguish several clients of one application
     */
    public ClientMetrics(KvClient client, Tags tags) {
        this.client = client;
        this.tags = tags;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        TimeGauge.builder(
                        "ratis.kv.client.watch.lag",
                        client,
                        TimeUnit.NANOSECONDS,
                        open -> open.watchLag().toNanos())
                .tags(tags)
                .description("Lag of the slowest watch")
                .register(registry);
        for (ConsumerGauge gauge : ConsumerGauge.values()) {
            Gauge.builder("ratis.kv.client." + gauge.suffix, client, gauge::measure)
                    .tags(tags)
                    .description(gauge.description)
                    .register(registry);
        }
    }
}
