package io.ratiskv.cli.console.api;

import io.ratiskv.cli.health.Finding;
import io.ratiskv.cli.health.MemberView;
import io.ratiskv.cli.health.ScrapeInterval;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.MemberSpace;
import io.ratiskv.client.MemberStatus;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/** Reports the state of the cluster: leader, lag, findings, and write latency by stage. */
final class ClusterPage {
    private static final String REQUESTS = "ratiskv_transport_request_seconds";

    /** A stage of a write, as measured by the leader. */
    private record Step(String name, String what, String histogram, List<String> labels) {
        Step(String name, String what, String histogram) {
            this(name, what, histogram, List.of());
        }
    }

    private static final List<Step> STEPS = List.of(
            new Step("gather", "waiting for the log entry to be proposed", "ratiskv_propose_queue_seconds"),
            new Step("commit", "writing to the disks of a majority", "ratiskv_propose_commit_seconds"),
            new Step("apply", "applying the entry to the store", "ratiskv_apply_entry_seconds"),
            new Step("answer", "from request to response", REQUESTS, List.of("kind", "write")));

    private ClusterPage() {}

    static void addTo(Api api) {
        api.read("cluster", (view, query) -> json(view.members()));
    }

    private static JsonValue json(MemberPoller members) {
        MemberPoller.ClusterState state = members.poll();
        Optional<MemberStatus> leader = state.leader().flatMap(MemberView::status);
        long committed = state.members().stream()
                .flatMap(view -> view.status().stream())
                .mapToLong(MemberStatus::commitIndex)
                .max()
                .orElse(0);
        Json json = new Json()
                .moment("at", Instant.now())
                .text(
                        "cluster",
                        state.members().stream()
                                .flatMap(view -> view.status().stream())
                                .map(MemberStatus::clusterId)
                                .findFirst()
                                .orElse(""))
                .text("leader", leader.map(MemberStatus::memberId).orElse(""))
                .number("term", leader.map(MemberStatus::term).orElse(0L))
                .number("revision", leader.map(MemberStatus::revision).orElse(0L))
                .list("members", state.members(), view -> member(view, state.pulse(view), committed))
                .list("findings", members.findings(state), ClusterPage::finding)
                .list(
                        "elections",
                        state.elections(),
                        election -> new Json()
                                .moment("at", election.at())
                                .text("leader", election.leader())
                                .number("term", election.term())
                                .text("before", election.before())
                                .done());
        Optional<JsonValue> path =
                state.leader().flatMap(view -> state.pulse(view).map(pulse -> writePath(view.id(), pulse)));
        return json.put("writePath", Json.orNull(path)).done();
    }

    static JsonValue finding(Finding finding) {
        return new Json()
                .option("severity", finding.severity())
                .text("member", finding.member())
                .text("what", finding.what())
                .text("advice", finding.advice())
                .done();
    }

    private static JsonValue member(MemberView view, Optional<ScrapeInterval> pulse, long committed) {
        Json json = new Json()
                .text("id", view.id())
                .text("address", view.endpoint())
                .flag("answers", view.status().isPresent());
        if (view.status().isEmpty()) {
            return json.text("problem", view.problem()).done();
        }
        MemberStatus status = view.status().get();
        MemberSpace space = status.space();
        return json.nothing("problem")
                .option("role", status.role())
                .text("version", status.version())
                .number("term", status.term())
                .number("committed", status.commitIndex())
                .number("applied", status.appliedIndex())
                .number("lag", Math.max(0, committed - status.appliedIndex()))
                .number("revision", status.revision())
                .number("keys", status.keysEstimate())
                .number("sessions", status.sessions())
                .millis("uptimeMs", status.uptime())
                .put(
                        "space",
                        new Json()
                                .option("level", space.level())
                                .number("usedBytes", space.usedBytes())
                                .number("quotaBytes", space.quotaBytes())
                                .number("freeDiskBytes", space.freeDiskBytes())
                                .number("totalDiskBytes", space.totalDiskBytes())
                                .done())
                .put(
                        "snapshot",
                        new Json()
                                .number("index", status.snapshotIndex())
                                .millis("tookMs", status.snapshotTime())
                                .done())
                .put("load", Json.orNull(pulse.map(ClusterPage::load)))
                .done();
    }

    private static JsonValue load(ScrapeInterval pulse) {
        return new Json()
                .decimal("writesPerSecond", OptionalDouble.of(pulse.perSecond("write")))
                .decimal("readsPerSecond", OptionalDouble.of(pulse.perSecond("read")))
                .decimal("connections", pulse.level("ratiskv_transport_open_connections"))
                .decimal("watches", pulse.level("ratiskv_watch_open_watches"))
                .decimal("cpu", pulse.level("process_cpu_usage"))
                .done();
    }

    private static JsonValue writePath(String member, ScrapeInterval pulse) {
        return new Json()
                .text("member", member)
                .number("windowMs", Math.round(pulse.seconds() * 1_000))
                .number("writes", Math.round(pulse.perSecond("write") * pulse.seconds()))
                .list(
                        "steps",
                        STEPS,
                        step -> new Json()
                                .text("step", step.name())
                                .text("what", step.what())
                                .decimal("p50Ms", millis(pulse, 0.5, step))
                                .decimal("p99Ms", millis(pulse, 0.99, step))
                                .done())
                .done();
    }

    private static OptionalDouble millis(ScrapeInterval pulse, double quantile, Step step) {
        OptionalDouble seconds = pulse.after()
                .quantileSince(
                        pulse.before(),
                        quantile,
                        step.histogram(),
                        step.labels().toArray(String[]::new));
        return seconds.isEmpty() ? seconds : OptionalDouble.of(seconds.getAsDouble() * 1_000);
    }
}
