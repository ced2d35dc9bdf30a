package io.ratiskv.server.metrics;

/** Metrics of the process as a whole. */
public final class MemberMetrics {
    private static final String SUBSYSTEM = "member";

    public final SampledGauge live;
    public final SampledGauge ready;
    public final SampledGauge draining;
    public final SampledGauge damagedStore;
    public final SampledGauge keptWrites;
    public final SampledGauge history;
    public final SampledGauge otherHistories;
    public final SampledGauge soleFounder;
    public final SampledGauge unacceptedRestore;
    public final SampledGauge wallClock;
    public final Count slowRequests;

    MemberMetrics(Meters meters, String cluster, String member, String version) {
        meters.info(
                "member",
                "The cluster, name and version of this member.",
                "cluster",
                cluster,
                "member",
                member,
                "version",
                version);
        live = meters.gauge(SUBSYSTEM, "live", Unit.STATE, "Result of /livez; 0 if only a restart can help.");
        ready = meters.gauge(
                SUBSYSTEM, "ready", Unit.STATE, "Result of /readyz; 0 if clients should use another member.");
        draining = meters.gauge(SUBSYSTEM, "draining", Unit.STATE, "Whether this member is stopping.");
        damagedStore = meters.gauge(SUBSYSTEM, "damaged_store", Unit.STATE, "Whether this member's store is damaged.");
        keptWrites = meters.gauge(
                SUBSYSTEM, "kept_writes", Unit.STATE, "Whether earlier/ has committed entries that the cluster lacks.");
        history = meters.gauge(
                SUBSYSTEM,
                "history",
                Unit.ID,
                "A number that is equal on the members of one cluster history; NaN if unknown.");
        otherHistories = meters.gauge(
                SUBSYSTEM,
                "other_histories",
                Unit.MEMBERS,
                "Members of another cluster of the same name that were in contact within the last 30 s.");
        soleFounder = meters.gauge(
                SUBSYSTEM,
                "sole_founder",
                Unit.STATE,
                "Whether this member's settings let it found a cluster alone on an empty directory.");
        unacceptedRestore = meters.gauge(
                SUBSYSTEM, "unaccepted_restore", Unit.STATE, "Whether a restore waits for 'kvctl restore accept'.");
        wallClock = meters.gauge(
                SUBSYSTEM,
                "wall_clock",
                Unit.SECONDS,
                "Unix time according to this machine's clock. Correctness does not depend on it; 'kvctl"
                        + " doctor' compares it across members.");
        slowRequests =
                meters.count(SUBSYSTEM, "slow", Unit.REQUESTS, "Requests that took longer than log.slow-operation.");
    }
}
