package io.ratiskv.server.metrics;

import io.ratiskv.server.read.ReadService;
import java.util.function.IntSupplier;

/** Metrics of reads, and of the confirmation rounds that make them linearizable. */
public final class ReadMetrics {
    public final Count confirmedRounds;
    public final Count failedRounds;
    public final Histogram roundSeconds;
    public final Histogram roundReads;

    ReadMetrics(Meters meters, MetricSources sources) {
        confirmedRounds = meters.count(
                "ratiskv_read_confirmed_rounds_total",
                "Confirmation rounds that obtained a read index from a majority or from the leader.");
        failedRounds = meters.count(
                "ratiskv_read_failed_rounds_total",
                "Confirmation rounds that failed: no leader, no majority, or a timeout.");
        roundSeconds = meters.histogram("ratiskv_read_round_seconds", "Duration of each confirmation round.");
        roundReads = meters.histogram("ratiskv_read_round_reads", "Reads served by each confirmation round.");
        sources.queuedReads.gauge(
                "ratiskv_read_queued_tasks",
                IntSupplier::getAsInt,
                "Reads that are waiting for a thread; see read.queue.");
        sources.reads.gauge(
                "ratiskv_read_open_streams",
                ReadService::openStreams,
                "Paginated range reads that their clients have not yet consumed completely.");
    }
}
