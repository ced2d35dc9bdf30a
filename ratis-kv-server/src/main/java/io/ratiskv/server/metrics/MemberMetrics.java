package io.ratiskv.server.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import io.ratiskv.protocol.History;
import io.ratiskv.server.http.Health;
import java.util.function.BooleanSupplier;

/** Metrics of the process as a whole. */
public final class MemberMetrics {
    public final Count slowRequests;

    MemberMetrics(Meters meters, MetricSources sources, String cluster, String member, String version) {
        meters.info(
                "ratiskv_member_info",
                Labels.of("cluster", cluster, "member", member, "version", version),
                "The cluster, name and version of this member.");
        sources.health.state(
                "ratiskv_member_live_state",
                health -> health.isPositive(Health.Question.LIVENESS),
                "Result of /livez; 0 if only a restart can help.");
        sources.health.state(
                "ratiskv_member_ready_state",
                health -> health.isPositive(Health.Question.READINESS),
                "Result of /readyz; 0 if clients should use another member.");
        sources.health.state("ratiskv_member_draining_state", Health::isDraining, "Whether this member is stopping.");
        sources.isStoreDamaged.state(
                "ratiskv_member_damaged_store_state",
                BooleanSupplier::getAsBoolean,
                "Whether this member's store is damaged.");
        sources.hasKeptWrites.state(
                "ratiskv_member_kept_writes_state",
                BooleanSupplier::getAsBoolean,
                "Whether earlier/ has committed entries that the cluster lacks.");
        sources.history.gauge(
                "ratiskv_member_history_id",
                history -> history.id().isEmpty() ? Double.NaN : history.id().hashCode(),
                "A number that is equal on the members of one cluster history; NaN if unknown.");
        sources.history.gauge(
                "ratiskv_member_other_histories_members",
                history -> history.otherHistories().size(),
                "Members of another cluster of the same name that were in contact within the last 30 s.");
        sources.config.state(
                "ratiskv_member_sole_founder_state",
                config -> config.cluster().bootstrap()
                        && config.cluster().members().size() <= 1,
                "Whether this member's settings let it found a cluster alone on an empty directory.");
        sources.member.state(
                "ratiskv_member_unaccepted_restore_state",
                raft -> raft.state().get().history().getAcceptance() != History.Acceptance.ACCEPTED,
                "Whether a restore waits for 'kvctl restore accept'.");
        sources.config.gauge(
                "ratiskv_member_wall_clock_seconds",
                _ -> System.currentTimeMillis() / 1000.0,
                "Unix time according to this machine's clock. Correctness does not depend on it; 'kvctl"
                        + " doctor' compares it across members.");
        sources.config.gauge(
                "ratiskv_member_memory_bytes",
                config -> config.memory().memoryBytes(),
                "The memory for which this member has planned its caches and buffers.");
        sources.config.gauge(
                "ratiskv_member_missing_memory_bytes",
                config -> config.memory().missingBytes(),
                "By how much the heap, buffers and caches can exceed that memory; 0 if the plan fits.");
        slowRequests = meters.count(
                "ratiskv_member_slow_requests_total", "Requests that took longer than log.slow-operation.");
    }
}
