package io.ratiskv.cli.health;

import io.ratiskv.cli.plan.Cluster;
import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Load;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Derives the inputs of a {@link Plan} from the metrics of a running cluster: disk and network latency, load, and CPU
 * cost per operation. Missing metrics default to {@link Situation#USUAL}.
 */
public final class Observation {
    /** Size of a write in a log entry, excluding its key and value. */
    private static final int WRITE_OVERHEAD_BYTES = 27;

    /** Below this CPU usage, measured or predicted, background work would be mistaken for the cost of operations. */
    private static final double BUSY_CORES_MIN = 0.1;

    private static final double MILLIS = 1_000;
    private static final String ROUND_TRIP = "ratis_appender_round_trip_seconds";

    /**
     * Two scrapes of one member.
     *
     * @param host the host part of its address
     */
    public record Observed(String member, String host, ScrapeInterval pulse) {
        private boolean leads() {
            return pulse.level("ratiskv_raft_ready_leader_state").orElse(0) > 0;
        }
    }

    private final Observed leader;
    private final List<Observed> members = new ArrayList<>();

    private Observation(Observed leader, List<Observed> all) {
        this.leader = leader;
        members.add(leader);
        all.stream().filter(member -> !member.equals(leader)).forEach(members::add);
    }

    /** Returns the observed situation of members that read no key from their disks, or empty if there is no leader. */
    public static Optional<Situation> of(List<Observed> members) {
        return of(members, 0);
    }

    /**
     * Like {@link #of(List)}, for disks with this read latency. The model then attributes part of the leader's CPU time
     * to disk reads, instead of to a slower processor.
     */
    public static Optional<Situation> of(List<Observed> members, double diskReadMillis) {
        return members.stream()
                .filter(Observed::leads)
                .findFirst()
                .map(leader -> new Observation(leader, members).situation(diskReadMillis));
    }

    private Situation situation(double diskReadMillis) {
        Cluster.Machines machines = new Cluster.Machines(
                (int) leader.pulse().level("system_cpu_count").orElse(1),
                (int) members.stream()
                        .filter(member -> member.host().equals(leader.host()))
                        .count(),
                false,
                diskReadMillis);
        Cluster cluster = new Cluster(
                members.stream().map(Observation::sync).toList(),
                members.stream().skip(1).map(this::roundTripMillis).toList(),
                machines);
        Load load = load();
        return new Situation(cluster, load, costs(cluster, load));
    }

    /** Returns the recent fsync latency, or the typical one if the member has not synced anything. */
    static LogNormal sync(Observed member) {
        return sync(member.pulse().after())
                .orElse(Situation.USUAL.cluster().syncs().get(0));
    }

    /** Returns the fsync latency of a member's log, or empty if there were no fsyncs. */
    static Optional<LogNormal> sync(MetricsText metrics) {
        double p50 = metrics.value("ratis_log_sync_seconds", "quantile", "0.5").orElse(0);
        double p99 = metrics.value("ratis_log_sync_seconds", "quantile", "0.99").orElse(0);
        return p50 > 0 && p99 >= p50 ? Optional.of(LogNormal.of(p50 * MILLIS, p99 * MILLIS)) : Optional.empty();
    }

    /** Returns the latency of an append request minus the follower's processing time, which includes its fsync. */
    private double roundTripMillis(Observed follower) {
        MetricsText leading = leader.pulse().after();
        // A peer is a member's name and its incarnation.
        String peer = leading.labels(ROUND_TRIP, "peer").stream()
                .filter(known -> known.startsWith(follower.member() + "~"))
                .findFirst()
                .orElse("");
        OptionalDouble answered = leading.value(ROUND_TRIP, "peer", peer, "quantile", "0.5");
        OptionalDouble worked =
                follower.pulse().after().value("ratis_server_follower_append_seconds", "quantile", "0.5");
        if (answered.isEmpty() || worked.isEmpty()) {
            return Situation.USUAL.cluster().roundTripsMillis().get(0);
        }
        return Math.max(0, answered.getAsDouble() - worked.getAsDouble()) * MILLIS;
    }

    private Load load() {
        Load usual = Situation.USUAL.load();
        double writes = leader.pulse().rate("ratiskv_propose_entry_writes_sum");
        double reads = members.stream()
                .mapToDouble(member -> member.pulse().perSecond("read"))
                .sum();
        double watches = members.stream()
                .mapToDouble(member -> member.pulse().rate("ratiskv_watch_told_events_total"))
                .sum();
        MetricsText now = leader.pulse().after();
        double written = now.value("ratiskv_propose_entry_writes_sum").orElse(0);
        double bytes = now.value("ratiskv_propose_entry_bytes_sum").orElse(0);
        int keyBytes = usual.data().keyBytes();
        int valueBytes = written == 0
                ? usual.data().valueBytes()
                : (int) Math.max(0, bytes / written - keyBytes - WRITE_OVERHEAD_BYTES);
        long keys = (long)
                now.value("ratiskv_mvcc_live_keys").orElse((double) usual.data().keys());
        return new Load(
                writes,
                reads,
                writes == 0 ? 0 : (int) Math.round(watches / writes),
                usual.clientRoundTripMillis(),
                new Load.Data(keys, keyBytes, valueBytes));
    }

    /** Scales the reference costs by the ratio of the leader's measured CPU usage to the predicted one. */
    private Costs costs(Cluster cluster, Load load) {
        double busy = leader.pulse().rate("process_cpu_time_ns_total") / 1e9;
        Cluster.Machines own = new Cluster.Machines(
                cluster.machines().cores(), 1, false, cluster.machines().diskReadMillis());
        Cluster apart = new Cluster(cluster.syncs(), cluster.roundTripsMillis(), own);
        double expected = new Plan(new Situation(apart, load, Costs.REFERENCE)).busyCores();
        return Math.min(busy, expected) < BUSY_CORES_MIN ? Costs.REFERENCE : Costs.times(busy / expected);
    }
}
