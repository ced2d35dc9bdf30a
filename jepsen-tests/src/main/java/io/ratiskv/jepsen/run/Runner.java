package io.ratiskv.jepsen.run;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.ServerFaultException;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.cluster.ClusterObserver;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.nemesis.FaultSpan;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.jepsen.workload.Meter;
import io.ratiskv.jepsen.workload.WorkloadResult;
import io.ratiskv.jepsen.workload.Workloads;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Executes a {@link RunPlan}: starts the cluster, runs the workloads and faults concurrently, heals the cluster and
 * checks the results. Failures are reported in the outcome; only an invalid plan causes an exception.
 *
 * <p>The checks of the run as a whole are, in this order:
 *
 * <ul>
 *   <li>{@code serves}: the cluster started.
 *   <li>{@code liveness}: soon after the last fault, every member serves a linearizable read and a write succeeds.
 *   <li>{@code same-state}: all members report the same hash at one index; undecided if they do not reach the same
 *       index in time.
 *   <li>{@code one-cluster}: no term had two leaders, no index two states, and no member reported a difference.
 *   <li>{@code logs}: the logs contain only expected errors.
 *   <li>{@code faults}: each required kind, and each other kind that was injected, left evidence.
 *   <li>{@code enough}: each operation of each workload succeeded often enough for the verdicts to be meaningful.
 * </ul>
 *
 * <p>Not thread-safe. A runner runs once.
 */
public final class Runner {
    /**
     * The time within which every member must serve, once all faults have ended and every process listens, excluding
     * disk stalls. It is twice the time measured with ten JVMs on two processors, so a shorter hang goes undetected.
     */
    static final Duration LIVENESS = Duration.ofSeconds(30);

    /** The same limit, including disk stalls. */
    private static final Duration LIVENESS_AT_ALL = Duration.ofMinutes(3);

    private static final Duration SAME_STATE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration REFUSAL_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration CALL_DEADLINE = Duration.ofSeconds(5);
    private static final Duration REPORT_EVERY = Duration.ofSeconds(1);
    private static final Duration POLL_EVERY = Duration.ofMillis(50);
    private static final int CLIENTS = 4;

    /** The successful calls that show that the workloads have recovered from a fault. */
    private static final int RECOVERY_CALLS = 100;
    /** How long the workloads get for them; a slow workload never makes so many. */
    private static final Duration RECOVERY_CALLS_TIMEOUT = Duration.ofSeconds(10);
    /** How long the workloads may continue after the last fault, until their rare operations have succeeded. */
    private static final Duration ENOUGH_CALLS_TIMEOUT = Duration.ofMinutes(4);

    private final RunPlan plan;
    private final Consumer<Progress> progress;
    private final List<KvClient> clients = new ArrayList<>();
    private final List<KvClient> pinned = new ArrayList<>();
    private final List<WorkloadResult> results = new ArrayList<>();
    private final List<Verdict> checks = new ArrayList<>();
    private List<FaultSpan> spans = List.of();
    private List<String> skippedFaults = List.of();
    private Meter.Counts reported = new Meter.Counts(0, 0, 0);

    /**
     * @param progress called about once a second, by the thread that runs
     * @throws IllegalArgumentException if the plan names something that does not exist
     */
    public Runner(RunPlan plan, Consumer<Progress> progress) {
        this.plan = plan;
        this.progress = progress;
        validate(plan);
    }

    /**
     * Checks that the plan can run on this machine.
     *
     * @throws IllegalArgumentException if it names an unknown workload or fault, or needs unavailable namespaces
     */
    public static void validate(RunPlan plan) {
        Nemeses.names(String.join(",", plan.faults()));
        if (plan.hosts()) {
            Hosts.unavailable().ifPresent(why -> {
                throw new IllegalArgumentException("network namespaces are unavailable: " + why);
            });
        }
        for (String name : plan.workloads()) {
            if (!Workloads.names().contains(name)) {
                throw new IllegalArgumentException("no workload '" + name + "'; there are " + Workloads.names());
            }
        }
    }

    /**
     * Executes the plan, and once more on a new cluster if the outcome is inconclusive. A violation is never repeated.
     *
     * @param run executes one attempt
     * @return the outcome of the last attempt
     */
    public static RunOutcome repeatIfInconclusive(RunPlan plan, Function<RunPlan, RunOutcome> run) {
        RunOutcome first = run.apply(plan);
        return first.status() == RunOutcome.Status.UNKNOWN ? run.apply(plan.named(plan.name() + "-repeated")) : first;
    }

    /** Executes the run, which takes minutes. No process remains when it returns. */
    public RunOutcome run() {
        long began = System.nanoTime();
        Path directory = plan.root().toAbsolutePath().resolve(plan.name());
        try (LocalCluster cluster = LocalCluster.prepare(spec())) {
            startApart(cluster);
            run(cluster);
        } finally {
            clients.forEach(client -> client.close(Duration.ofSeconds(1)));
            pinned.forEach(client -> client.close(Duration.ofSeconds(1)));
        }
        return new RunOutcome(
                plan, directory, Duration.ofNanos(System.nanoTime() - began), results, checks, spans, skippedFaults);
    }

    private ClusterSpec spec() {
        ClusterSpec spec = ClusterSpec.named(plan.name())
                .root(plan.root())
                .members(plan.members())
                // Quick to elect, but not so quick that a busy machine looks like a dead leader.
                .setting("raft.election-timeout-min", "700ms")
                .setting("raft.election-timeout-max", "1400ms")
                .setting("storage.block-cache-bytes", "8MiB")
                .setting("storage.write-buffer-bytes", "8MiB")
                // The members compare their rows throughout the run, not only at its beginning.
                .setting("compare.rows-pause", "0s")
                .setting("storage.min-free-bytes", "0");
        if (plan.hosts()) {
            spec.everyFault(plan.seed());
        } else if (!plan.faults().isEmpty()) {
            Set<String> kinds = Nemeses.names(String.join(",", plan.faults()));
            spec.everyFaultOnLoopback(plan.seed(), anyOf("clock", kinds), anyOf("disk", kinds));
        }
        if (plan.hostNames()) {
            spec.hostNames();
        }
        if (plan.secure()) {
            spec.secured();
        }
        plan.settings().forEach(spec::setting);
        plan.sabotage().ifPresent(spec::sabotage);
        return spec;
    }

    private static boolean anyOf(String group, Set<String> kinds) {
        return !Collections.disjoint(Nemeses.names(group), kinds);
    }

    private void run(LocalCluster cluster) {
        if (!comesUp(cluster)) {
            return;
        }
        openClients(cluster);
        long beganNanos = System.nanoTime();
        ClusterObserver observer = ClusterObserver.over(cluster::members);
        ConcurrentWorkloads workloads =
                ConcurrentWorkloads.start(plan, clients, pinned, cluster.directory(), beganNanos);
        Faults faults = Faults.start(plan, cluster, beganNanos);
        try {
            drawFaults(workloads, faults, beganNanos);
            completeFaults(cluster, workloads, faults, beganNanos);
            workloads.throttle(true);
            boolean isLive = check("liveness", () -> {
                awaitListening(cluster);
                try (DiskProbe disk = DiskProbe.in(cluster.directory())) {
                    return liveness(cluster, disk);
                }
            });
            workloads.throttle(false);
            if (isLive && plan.sabotage().isEmpty()) {
                awaitCalls(workloads);
                waitAtMost(ENOUGH_CALLS_TIMEOUT, () -> workloads.didEnough(MinimumActivity.least(plan.duration())));
            }
        } finally {
            faults.close();
            workloads.stop();
            observer.close();
        }
        Duration active = Duration.ofNanos(System.nanoTime() - beganNanos);
        spans = faults.spans();
        skippedFaults = faults.skipped();
        results.addAll(workloads.finish());
        Stream.concat(clients.stream(), pinned.stream())
                .flatMap(client -> lostWrites(client).stream())
                .findFirst()
                .ifPresent(refusal -> checks.add(Checks.ask("revisions", () -> {
                    throw refusal;
                })));
        checks.add(Checks.compare(
                "same-state",
                () -> "all members agree at index "
                        + cluster.awaitSameState(SAME_STATE_TIMEOUT).getAppliedIndex()));
        checks.add(observer.verdict());
        Set<String> kinds = faults.spans().stream().map(FaultSpan::nemesis).collect(Collectors.toSet());
        checks.add(LogCheck.verdict(
                cluster.members().stream()
                        .collect(Collectors.toMap(
                                Member::id, member -> member.process().logFile())),
                kinds));
        if (!plan.faults().isEmpty()) {
            checks.add(faults.verdict());
        }
        checks.add(MinimumActivity.verdict(results, plan.duration(), active));
    }

    /** A client withholds a response whose revision has decreased, so no history has it. It then fails every call. */
    private static Optional<KvException> lostWrites(KvClient client) {
        try {
            client.withDeadline(REFUSAL_TIMEOUT).get("run/liveness");
            return Optional.empty();
        } catch (KvException failure) {
            return Optional.of(failure).filter(ServerFaultException.class::isInstance);
        }
    }

    private String liveness(LocalCluster cluster, DiskProbe disk) {
        long healedNanos = System.nanoTime();
        cluster.awaitServing(LIVENESS_AT_ALL);
        Poll.until("a write to succeed", LIVENESS_AT_ALL, () -> {
            try {
                return Optional.of(clients.get(0).put("run/liveness", "1"));
            } catch (UnavailableException | OutcomeUnknownException e) {
                return Optional.empty();
            }
        });
        Duration took = Duration.ofNanos(System.nanoTime() - healedNanos);
        Duration hung = disk.hung();
        String words = took.toMillis() + " ms"
                + (hung.isZero() ? "" : ", for " + hung.toMillis() + " ms of which the disk blocked every sync");
        if (took.minus(hung).compareTo(LIVENESS) > 0) {
            throw new IllegalStateException("it took " + words + " until every member served");
        }
        return "every member served after " + words;
    }

    /** How long a process takes to start is up to the machine; what it does from then on is up to the product. */
    private static void awaitListening(LocalCluster cluster) {
        for (Member member : cluster.members()) {
            Poll.until(member.id() + " to listen", LocalCluster.START_TIMEOUT, member::status);
        }
    }

    /** With proxies, members cannot reach each other until all are listening. They must still form a single cluster. */
    private static void startApart(LocalCluster cluster) {
        List<Member> hidden =
                cluster.members().stream().filter(Member::isProxied).toList();
        hidden.forEach(member -> member.proxy().refuse());
        cluster.members().forEach(Member::start);
        hidden.forEach(member -> Poll.until(member.id() + " to listen", LocalCluster.START_TIMEOUT, member::greeting));
        hidden.forEach(member -> member.proxy().accept());
    }

    private boolean comesUp(LocalCluster cluster) {
        return check("serves", () -> {
            awaitServing(cluster);
            return plan.members() + " members up";
        });
    }

    private void awaitServing(LocalCluster cluster) {
        cluster.awaitLeader(LocalCluster.START_TIMEOUT);
        // A sabotaged member need not serve what it should; that is for the workloads to find.
        if (plan.sabotage().isEmpty()) {
            cluster.awaitServing(LocalCluster.START_TIMEOUT);
        }
    }

    private static void awaitCalls(ConcurrentWorkloads workloads) {
        long wanted = workloads.counts().ok() + RECOVERY_CALLS;
        waitAtMost(RECOVERY_CALLS_TIMEOUT, () -> workloads.counts().ok() >= wanted);
    }

    /** A timeout is no failure here, because the check {@code enough} judges what the workloads have done. */
    private static void waitAtMost(Duration timeout, BooleanSupplier condition) {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_EVERY.toNanos());
        }
    }

    private void openClients(LocalCluster cluster) {
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(Clients.builder(cluster.endpoints(), "jepsen-" + i)
                    .deadline(CALL_DEADLINE)
                    .build());
        }
        for (Member member : cluster.members()) {
            pinned.add(Clients.builder(member.endpoint(), "jepsen-" + member.id())
                    .deadline(CALL_DEADLINE)
                    .build());
        }
    }

    /** Returns when the random schedule has lasted long enough. */
    private void drawFaults(ConcurrentWorkloads workloads, Faults faults, long beganNanos) {
        Duration since = Duration.ZERO;
        Uptime uptime = new Uptime();
        while (MinimumActivity.continues(plan, since, least -> workloads.didEnough(least) && faults.didEnough())) {
            Progress now = report(workloads, faults, beganNanos);
            since = now.since();
            uptime.add(now.lastSecond());
            // A sabotaged cluster may never serve, and its defect must appear under faults within its budget.
            faults.hold(plan.sabotage().isEmpty() && uptime.isShort());
        }
    }

    /**
     * Returns when the faults that lacked evidence are over. A slow recovery continues under a reduced load, because a
     * restarted member cannot catch up on a saturated machine.
     */
    private void completeFaults(LocalCluster cluster, ConcurrentWorkloads workloads, Faults faults, long beganNanos) {
        long fullLoadNanos = plan.faultInterval().plus(REPORT_EVERY).toNanos();
        AtomicLong throttleAt = new AtomicLong(System.nanoTime() + fullLoadNanos);
        faults.complete(() -> {
            awaitServing(cluster);
            throttleAt.set(System.nanoTime() + RECOVERY_CALLS_TIMEOUT.toNanos() + fullLoadNanos);
            awaitCalls(workloads);
            throttleAt.set(System.nanoTime() + fullLoadNanos);
        });
        while (!faults.isOver() && !Thread.currentThread().isInterrupted()) {
            report(workloads, faults, beganNanos);
            workloads.throttle(System.nanoTime() - throttleAt.get() > 0);
        }
    }

    /** Waits until the next report is due, and makes it. */
    private Progress report(ConcurrentWorkloads workloads, Faults faults, long beganNanos) {
        LockSupport.parkNanos(REPORT_EVERY.toNanos());
        Meter.Counts total = workloads.counts();
        Progress now = new Progress(
                Duration.ofNanos(System.nanoTime() - beganNanos), total, total.minus(reported), faults.activeFaults());
        reported = total;
        progress.accept(now);
        return now;
    }

    private boolean check(String name, Callable<String> question) {
        Verdict verdict = Checks.ask(name, question);
        checks.add(verdict);
        return verdict.valid();
    }
}
