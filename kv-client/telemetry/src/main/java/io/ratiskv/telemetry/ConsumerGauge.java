package io.ratiskv.telemetry;

import io.ratiskv.client.ConsumerState;
import io.ratiskv.client.KvClient;

/** Defines the gauges of a client's consumers, for both Micrometer and OpenTelemetry. */
enum ConsumerGauge {
    OPEN("consumers", "Open consumers of queues"),
    STALLED("consumers.stalled", "Consumers that make no progress"),
    ABANDONED("handlers.abandoned", "Handlers that have ignored an interrupt and still occupy a thread");

    final String suffix;
    final String description;

    ConsumerGauge(String suffix, String description) {
        this.suffix = suffix;
        this.description = description;
    }

    long measure(KvClient client) {
        return client.queues().consumers().stream().mapToLong(this::measure).sum();
    }

    private long measure(ConsumerState consumer) {
        return switch (this) {
            case OPEN -> 1;
            case STALLED -> consumer.trouble().isPresent() ? 1 : 0;
            case ABANDONED -> consumer.abandonedHandlers();
        };
    }
}
