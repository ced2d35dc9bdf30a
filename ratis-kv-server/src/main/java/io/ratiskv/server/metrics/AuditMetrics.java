package io.ratiskv.server.metrics;

/** Metrics of the audit log. */
public final class AuditMetrics {
    public final SampledCounter lostEvents;

    AuditMetrics(Meters meters) {
        lostEvents = meters.sampledCount(
                "audit",
                "lost",
                Unit.EVENTS,
                "Events that are missing from the audit log because its queue overflowed or the disk failed.");
    }
}
