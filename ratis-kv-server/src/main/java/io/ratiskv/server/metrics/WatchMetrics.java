package io.ratiskv.server.metrics;

/** Metrics of the watches on this member. */
public final class WatchMetrics {
    private static final String SUBSYSTEM = "watch";

    public final SampledGauge openWatches;
    public final SampledGauge interests;
    public final SampledGauge laggingWatches;
    public final SampledCounter sentEvents;
    public final SampledCounter sentBytes;
    public final SampledGauge recentBytes;
    public final SampledCounter overflows;
    public final SampledCounter fallsBehind;

    WatchMetrics(Meters meters) {
        openWatches = meters.gauge(SUBSYSTEM, "open", Unit.WATCHES, "Open watches on this member.");
        interests = meters.gauge(
                SUBSYSTEM,
                "distinct",
                Unit.INTERESTS,
                "Groups of identical watches; events are encoded once per group.");
        laggingWatches = meters.gauge(
                SUBSYSTEM,
                "behind",
                Unit.WATCHES,
                "Watches that are catching up from revision history or waiting for their clients.");
        sentEvents = meters.sampledCount(
                SUBSYSTEM, "told", Unit.EVENTS, "Events passed to connections since the member started.");
        sentBytes = meters.sampledCount(
                SUBSYSTEM, "told", Unit.BYTES, "Bytes passed to connections for watches since the member started.");
        recentBytes = meters.gauge(
                SUBSYSTEM,
                "recent",
                Unit.BYTES,
                "Memory used by the buffer of recent events for watches that lag slightly.");
        overflows = meters.sampledCount(
                SUBSYSTEM,
                "overflowed",
                Unit.BATCHES,
                "Batches of events that overflowed the queue to the watches and were read from history" + " instead.");
        fallsBehind = meters.sampledCount(
                SUBSYSTEM,
                "fallen_behind",
                Unit.WATCHES,
                "Times that an up-to-date watch fell behind and had to read history.");
    }
}
