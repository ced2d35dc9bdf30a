package io.ratiskv.jepsen.liveness;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.MembershipChange;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.Host;
import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.PollTimeoutException;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.liveness.LivenessPlan.Change;
import io.ratiskv.jepsen.liveness.LivenessPlan.Step;
import io.ratiskv.protocol.StatusResponse;
import io.ratiskv.testing.Checkout;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Runs a {@link LivenessPlan} on processes. Once the permanent faults have begun, it requires that:
 *
 * <ul>
 *   <li>every client is served within {@link #BOUND}, and from then on no call fails and no lock is lost;
 *   <li>if only one member has failed, or members are only slow, no call fails and no lock is lost at all;
 *   <li>there are no more elections than the faults justify;
 *   <li>an interrupted change completes when it is repeated, unless it needs a failed member;
 *   <li>each healthy member then applies what was committed within {@link #BOUND}.
 * </ul>
 */
public final class LivenessRun {
    /** Allows for a call that fails at its deadline, the pause of an idle client, and the expiry of a lost lock. */
    public static final Duration BOUND = Duration.ofSeconds(30);

    /** Long enough for a leader to step down, and for another to be elected. */
    private static final Duration TRANSIENT = Duration.ofSeconds(4);

    private static final Duration PERMANENT = Duration.ofHours(1);
    /** Slows a change down, so that a fault can strike in the middle of it. */
    private static final Duration SYNC_DURING_CHANGE = Duration.ofMillis(200);

    private final LivenessPlan plan;
    private final LocalCluster cluster;
    private final List<Member> members;
    private final String endpoints;
    private final FaultInjector injector;
    private final Slowdown slowdown;
    private final PrintStream out;
    private final List<String> violations = new ArrayList<>();

    private LivenessRun(LivenessPlan plan, LocalCluster cluster, Slowdown slowdown, PrintStream out) {
        this.slowdown = slowdown;
        this.plan = plan;
        this.cluster = cluster;
        this.out = out;
        this.members = cluster.members().subList(0, plan.processes());
        this.injector = new FaultInjector(cluster, members);
        // Clients list the members that will fail first.
        this.endpoints = members.stream()
                .sorted(Comparator.comparing(member -> !plan.last().faults().containsKey(member.id())))
                .map(Member::endpoint)
                .collect(Collectors.joining(","));
    }

    /** Returns the reason why this machine cannot inject the faults, or empty. */
    public static Optional<String> unavailable() {
        return Hosts.unavailable().or(NativeCode::unavailable);
    }

    /**
     * Runs a plan, and returns its violations. Each of the directories is the {@code cli/target} of a checkout or the
     * {@code lib} of a release.
     *
     * @param memberJars empty for the members on this JVM's class path
     * @param clientJars of the Java client, the gateway and {@code kvctl}
     */
    public static List<String> run(LivenessPlan plan, Optional<Path> memberJars, Path clientJars, PrintStream out)
            throws InterruptedException {
        // The additional host is that of the clients that need a tunnel.
        ClusterSpec spec = ClusterSpec.named("liveness-" + plan.name())
                .members(plan.processes() + 1)
                .founders(plan.founders())
                .hosts()
                .diskFaults()
                .setting("cluster.founder-wait", "0s")
                .setting("storage.min-free-bytes", "0");
        try (Slowdown slowdown = new Slowdown();
                LocalCluster cluster = LocalCluster.prepare(spec)) {
            memberJars.ifPresent(jars -> cluster.members().forEach(member -> useJars(member, jars)));
            LivenessRun run = new LivenessRun(plan, cluster, slowdown, out);
            try (Probes probes = new Probes(cluster.directory(), clientJars, run.endpoints)) {
                run.execute(probes);
            } catch (NoProgressException | PollTimeoutException e) {
                run.violations.add(String.valueOf(e.getMessage()));
            }
            run.violations.forEach(violation -> run.report("VIOLATION: " + violation));
            run.report(run.violations.isEmpty() ? "passed" : "failed; the logs are in " + cluster.directory());
            return run.violations;
        }
    }

    private static void useJars(Member member, Path jars) {
        ServerCommand own = member.command();
        List<String> flags = own.jvmFlags().stream()
                .filter(flag -> !flag.startsWith("-XX:SharedArchiveFile"))
                .toList();
        member.startNextAs(new ServerCommand(
                own.mainClass(), flags, own.arguments(), Checkout.classPath(jars.toAbsolutePath(), "member")));
    }

    private void execute(Probes probes) throws InterruptedException {
        report(plan.founders() + " founders"
                + plan.absent().map(id -> ", of which " + id + " is absent").orElse(""));
        members.subList(0, plan.founders()).forEach(Member::start);
        cluster.awaitServing(LocalCluster.START_TIMEOUT);
        probes.startDirect();
        // Without earlier faults, all clients can start together.
        if (plan.absent().isPresent() || !plan.steps().isEmpty()) {
            probes.awaitServed(System.currentTimeMillis(), LocalCluster.START_TIMEOUT);
        }
        plan.absent().map(cluster::member).ifPresent(Member::kill);
        for (Step step : plan.steps()) {
            runTransient(step);
        }
        if (plan.last().faults().containsValue(MemberFault.DAMAGED_LOG)) {
            fillLogSegments();
        }
        prepare(plan.last());
        Member relay = cluster.member(plan.relay());
        Host outside = cluster.host(cluster.members().get(plan.processes()));
        members.stream()
                .filter(member -> member != relay)
                .forEach(member -> cluster.host(member).rejectFrom(outside.address()));
        probes.startIndirect(outside, relay);
        probes.awaitServed(System.currentTimeMillis(), BOUND.multipliedBy(2));
        moveLeader(plan.last()); // Starting processes may have caused an election.
        runPermanent(plan.last(), probes);
    }

    private void runTransient(Step step) throws InterruptedException {
        prepare(step);
        try (ChangeRequest change = begin(step, TRANSIENT)) {
            for (String id : step.faults().keySet()) {
                Thread.sleep(TRANSIENT.toMillis());
                injector.heal(cluster.member(id));
                if (step.faults().get(id) == MemberFault.DEAD) {
                    start(cluster.member(id));
                }
            }
            change.await();
        }
        if (step.change() == Change.REMOVE) {
            cluster.member(step.subject()).kill();
        }
        awaitCaughtUp(step.members().stream()
                .filter(id -> !plan.absent().equals(Optional.of(id)))
                .toList());
    }

    private void runPermanent(Step step, Probes probes) throws InterruptedException {
        long termBefore = term();
        long faultMillis = System.currentTimeMillis();
        try (ChangeRequest change = begin(step, PERMANENT)) {
            if (plan.shared().isPresent()) {
                LivenessPlan.Shared shared = plan.shared().get();
                report(shared.fault() + " of " + shared.victims());
                slowdown.inject(
                        shared.fault(),
                        shared.victims().stream().map(cluster::member).toList(),
                        cluster,
                        members.size() - 1);
            }
            boolean canComplete =
                    step.change() == Change.REMOVE || !step.faults().containsKey(step.subject());
            if (!canComplete) {
                change.stopRetrying();
            }
            plan.absent().map(cluster::member).ifPresent(LivenessRun::start);
            long strictMillis = faultMillis;
            if (!plan.strict()) {
                probes.awaitServed(System.currentTimeMillis(), BOUND);
                strictMillis = System.currentTimeMillis();
            }
            ServerProcess kvctl = probes.startKvctl();
            probes.awaitServed(
                    System.currentTimeMillis() + ProbeMain.LOCK_TTL.toMillis(), BOUND.minus(ProbeMain.LOCK_TTL));
            if (kvctl.awaitExit(BOUND).orElse(-1) != 0) {
                violations.add("kvctl put failed; see " + kvctl.logFile());
            }
            if (canComplete) {
                change.await();
            }
            awaitCaughtUp(plan.healthy());
            judge(probes.calls(), faultMillis, strictMillis);
            judgeElections(term() - termBefore);
        }
    }

    private long term() {
        Member healthy = cluster.member(plan.relay());
        return Poll.until(healthy.id() + " to report its term", BOUND, healthy::status)
                .getTerm();
    }

    private void judgeElections(long elections) {
        report("elections: " + elections);
        plan.electionsMax().ifPresent(max -> {
            if (elections > max) {
                violations.add("the term rose by " + elections + ", but the faults justify at most " + max);
            }
        });
    }

    private void judge(List<ProbeCall> calls, long faultMillis, long strictMillis) {
        Map<String, Long> longest = new TreeMap<>();
        for (ProbeCall call : calls) {
            if (call.endMillis() >= faultMillis) {
                longest.merge(call.client(), call.endMillis() - call.startMillis(), Math::max);
            }
            if (call.endMillis() >= strictMillis && !call.succeeded()) {
                violations.add(call.client() + " failed " + (call.endMillis() - faultMillis) + " ms after the fault: "
                        + call.failure());
            }
        }
        report("the longest calls, in ms: " + longest);
    }

    private void prepare(Step step) throws InterruptedException {
        if (step.change() == Change.ADD) {
            start(cluster.member(step.subject()));
        }
        moveLeader(step);
    }

    private void moveLeader(Step step) throws InterruptedException {
        try (ChangeRequest move =
                new ChangeRequest(endpoints, Optional.of(MembershipChange.moveLeader(step.leader())))) {
            move.await();
        }
    }

    /** Requests the step's change, and injects its faults. */
    private ChangeRequest begin(Step step, Duration duration) throws InterruptedException {
        report((duration.equals(PERMANENT) ? "permanent: " : "transient: ") + step);
        boolean interrupts = step.change() != Change.NONE && !step.faults().isEmpty();
        delaySyncs(interrupts ? SYNC_DURING_CHANGE : Duration.ZERO);
        ChangeRequest change = new ChangeRequest(endpoints, changeOf(step));
        try {
            if (interrupts && step.joint()) {
                Poll.until(
                        "the new configuration to be appended",
                        BOUND,
                        () -> step.faults().keySet().stream()
                                .filter(id -> change.isDone() || hasNewConfiguration(cluster.member(id), step))
                                .findAny());
            } else if (interrupts) {
                Thread.sleep(SYNC_DURING_CHANGE.toMillis());
            }
            step.faults().forEach((id, fault) -> {
                cluster.member(id).disk().orElseThrow().heal();
                injector.inject(cluster.member(id), fault, duration);
            });
        } catch (RuntimeException e) {
            change.close();
            throw e;
        }
        members.stream()
                .filter(member -> !step.faults().containsKey(member.id()))
                .forEach(member -> member.disk().orElseThrow().heal());
        return change;
    }

    private void delaySyncs(Duration delay) {
        members.forEach(member -> member.disk().orElseThrow().slowSyncs(delay));
    }

    private static boolean hasNewConfiguration(Member member, Step step) {
        return member.status()
                .filter(status -> Set.copyOf(step.members())
                        .equals(status.getMembersList().stream()
                                .map(listed -> listed.getId())
                                .collect(Collectors.toSet())))
                .isPresent();
    }

    private Optional<MembershipChange> changeOf(Step step) {
        String id = step.subject();
        return switch (step.change()) {
            case NONE -> Optional.empty();
            case ADD ->
                Optional.of(MembershipChange.add(
                        id,
                        cluster.member(id).raftEndpoint(),
                        cluster.member(id).endpoint()));
            case REMOVE -> Optional.of(MembershipChange.remove(id));
            case MOVE_LEADER -> Optional.of(MembershipChange.moveLeader(id));
        };
    }

    /** A member that learns of its removal may exit before it is seen to listen. */
    private static void start(Member member) {
        member.start();
        Poll.until(
                member.id() + " to listen",
                LocalCluster.START_TIMEOUT,
                () -> Optional.of(member)
                        .filter(started -> !started.isUp() || started.greeting().isPresent()));
    }

    /** Writes more than two segments, so that the first is no longer in memory. */
    private void fillLogSegments() {
        try (KvClient db =
                KvClient.builder().endpoints(endpoints.split(",", -1)).build()) {
            for (int i = 0; i < 40; i++) {
                db.put("fill", "x".repeat(500_000));
            }
        }
    }

    private void awaitCaughtUp(List<String> ids) {
        long committed = ids.stream()
                .flatMap(id -> cluster.member(id).status().stream())
                .mapToLong(StatusResponse::getCommitIndex)
                .max()
                .orElse(0);
        for (String id : ids) {
            // The clients keep writing, so a later entry also shows that the member still receives entries.
            Poll.until(
                    id + " to apply an entry after " + committed,
                    BOUND,
                    () -> cluster.member(id).status().filter(status -> status.getAppliedIndex() > committed));
        }
    }

    private void report(String text) {
        out.println(Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + plan.name() + ": " + text);
    }
}
