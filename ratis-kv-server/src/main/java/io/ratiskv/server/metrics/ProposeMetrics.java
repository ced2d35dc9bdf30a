package io.ratiskv.server.metrics;

/** Metrics of writes that are being proposed to the log. Only a leader records them. */
public final class ProposeMetrics {
    private static final String SUBSYSTEM = "propose";

    public final SampledGauge pendingWrites;
    public final SampledGauge pendingBytes;
    public final Histogram entryWrites;
    public final Histogram entryBytes;
    public final Histogram queueSeconds;
    public final Histogram commitSeconds;
    public final Histogram entrySeconds;
    public final Count failedEntries;

    ProposeMetrics(Meters meters) {
        pendingWrites =
                meters.gauge(SUBSYSTEM, "pending", Unit.WRITES, "Writes that are accepted but not yet completed.");
        pendingBytes = meters.gauge(
                SUBSYSTEM,
                "pending",
                Unit.BYTES,
                "Size of the writes that are accepted but not yet completed; limited by"
                        + " proposer.max-pending-bytes.");
        entryWrites = meters.sizes(SUBSYSTEM, "entry", Unit.WRITES, "Writes per log entry proposed by this member.");
        entryBytes = meters.sizes(
                SUBSYSTEM, "entry", Unit.BYTES, "Size of the writes per log entry proposed by this member.");
        queueSeconds = meters.times(
                SUBSYSTEM, "queue", "How long the oldest write of each entry had waited when the entry was proposed.");
        commitSeconds = meters.times(
                SUBSYSTEM,
                "commit",
                "Time from proposing an entry until it is committed and next to be applied; includes the"
                        + " fsync on this member and on a majority.");
        entrySeconds = meters.times(
                SUBSYSTEM, "entry", "Time from proposing an entry until it is applied and its responses are sent.");
        failedEntries = meters.count(
                SUBSYSTEM, "failed", Unit.ENTRIES, "Entries that were not appended, or whose outcome is unknown.");
    }
}
