package io.ratiskv.server.metrics;

/** Metrics of reads, and of the confirmation rounds that make them linearizable. */
public final class ReadMetrics {
    private static final String SUBSYSTEM = "read";

    public final Count confirmedRounds;
    public final Count failedRounds;
    public final Histogram roundSeconds;
    public final Histogram roundReads;
    public final SampledGauge queuedTasks;
    public final SampledGauge openStreams;

    ReadMetrics(Meters meters) {
        confirmedRounds = meters.count(
                SUBSYSTEM,
                "confirmed",
                Unit.ROUNDS,
                "Confirmation rounds that obtained a read index from a majority or from the leader.");
        failedRounds = meters.count(
                SUBSYSTEM,
                "failed",
                Unit.ROUNDS,
                "Confirmation rounds that failed: no leader, no majority, or a timeout.");
        roundSeconds = meters.times(SUBSYSTEM, "round", "Duration of each confirmation round.");
        roundReads = meters.sizes(SUBSYSTEM, "round", Unit.READS, "Reads served by each confirmation round.");
        queuedTasks = meters.gauge(
                SUBSYSTEM, "queued", Unit.TASKS, "Reads that are waiting for a thread; limited by read.queue.");
        openStreams = meters.gauge(
                SUBSYSTEM,
                "open",
                Unit.STREAMS,
                "Paginated range reads that their clients have not yet consumed completely.");
    }
}
