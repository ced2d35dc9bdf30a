package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.BenchRun;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Settings;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.fault.DiskFault;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.MemoryLimits;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Measures one store in one round. The load generator's workloads share one new cluster; {@code load},
 * {@code failover} and the workloads without a warm-up each get their own. A failure becomes the error of a sample and does not stop the run.
 */
final class StoreRound {
    private static final int FAILOVER_KEYS = 100;
    private static final int FIRST_PARTS = 4;
    private static final Duration NO_TIME = Duration.ofMillis(1);

    /** Members estimate the round-trip time from the heartbeats of about this long. */
    private static final Duration ADAPTATION = Duration.ofSeconds(4);

    private final ComparisonPlan plan;
    private final Store store;
    private final int round;
    /** A workload that repeated the keys of the previous one would find them in the caches. */
    private final SplittableRandom seeds;

    private final EtcdPeaks peaks;
    private final Consumer<Sample> samples;
    /** Follows the name of each workload while the members are separated. */
    private String distance = "";

    /** Counts the measurements of a warm cluster from 0. */
    private int window;

    StoreRound(ComparisonPlan plan, Store store, int round, EtcdPeaks peaks, Consumer<Sample> samples) {
        this.plan = plan;
        this.store = store;
        this.round = round;
        this.seeds = new SplittableRandom(round);
        this.peaks = peaks;
        this.samples = samples;
    }

    void run() throws InterruptedException {
        List<Scenario> scenarios = plan.scenarios().stream()
                .filter(scenario -> scenario.runsOn(store))
                .toList();
        List<Scenario> workloads = scenarios.stream()
                .filter(scenario -> scenario.workload().isPresent() && !scenario.first())
                .toList();
        if (!workloads.isEmpty()) {
            inNewCluster(workloads, cluster -> workloads(cluster, workloads));
        }
        for (Scenario scenario : scenarios) {
            if (scenario.first()) {
                inOwnClusters(scenario, cluster -> withoutWarmUp(cluster, scenario));
            }
        }
        if (scenarios.contains(Scenario.LOAD)) {
            inOwnClusters(
                    Scenario.LOAD,
                    cluster -> report(Scenario.LOAD, new BulkLoad(cluster, data(plan.loadKeys())).run()));
        }
        for (Scenario scenario : scenarios) {
            if (scenario.fault().isPresent()) {
                inOwnClusters(scenario, cluster -> failover(cluster, scenario));
            }
        }
    }

    private void inOwnClusters(Scenario scenario, Measurement measurement) throws InterruptedException {
        for (Measurement each : atEachRoundTrip(measurement)) {
            inNewCluster(List.of(scenario), each);
        }
    }

    private List<Measurement> atEachRoundTrip(Measurement measurement) {
        if (plan.roundTrips().isEmpty()) {
            return List.of(measurement);
        }
        return plan.roundTrips().stream()
                .<Measurement>map(roundTrip -> cluster -> {
                    distance = " at "
                            + BigDecimal.valueOf(roundTrip.toNanos(), 6)
                                    .stripTrailingZeros()
                                    .toPlainString() + " ms";
                    cluster.separate(roundTrip);
                    measurement.of(cluster);
                })
                .toList();
    }

    private void inNewCluster(List<Scenario> scenarios, Measurement measurement) throws InterruptedException {
        distance = "";
        window = 0;
        boolean onHosts = scenarios.get(0).needsHosts() || !plan.roundTrips().isEmpty();
        succeeds(scenarios, () -> {
            Path directory = plan.directory().resolve(store.name());
            Store variant = scenarios.stream().anyMatch(Scenario::hasSlowReads)
                    ? store.withSlowReads().orElseThrow()
                    : store;
            try (MemoryLimits limits = new MemoryLimits();
                    StoreCluster cluster = onHosts ? variant.startOnHosts(directory) : variant.start(directory)) {
                if (plan.memoryMebibytes().isPresent()) {
                    limits.confine(cluster.pids(), plan.memoryMebibytes().getAsInt());
                }
                measurement.of(cluster);
            }
        });
    }

    /** Runs a step, and reports its failure as the error of each of these scenarios. */
    private boolean succeeds(List<Scenario> scenarios, Step step) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            scenarios.forEach(scenario -> report(scenario, Sample.EMPTY.withError(Optional.of(e.toString()))));
            return false;
        }
    }

    private void report(Scenario scenario, Sample sample) {
        report(scenario.name() + distance, sample);
    }

    private void report(String workload, Sample sample) {
        int counted = (round - 1) * plan.windows() + window + 1;
        samples.accept(StoreComparison.labeled(sample, store.name(), counted, workload));
    }

    private void workloads(StoreCluster cluster, List<Scenario> scenarios) throws Exception {
        report("idle", withMemory(Sample.EMPTY, cluster));
        Data data = data(plan.keys());
        if (scenarios.stream()
                .flatMap(scenario -> scenario.workload().stream())
                .anyMatch(w -> w.kind().needsKeys())) {
            try (Target target = cluster.connect(data, StoreCluster.Access.LEADER)) {
                load(cluster, target, data);
            }
        }
        List<Scenario> working = warmUp(cluster, data, scenarios);
        for (Measurement each : atEachRoundTrip(warm -> measure(warm, data, working))) {
            each.of(cluster);
        }
    }

    private void measure(StoreCluster cluster, Data data, List<Scenario> scenarios) throws InterruptedException {
        if (!plan.roundTrips().isEmpty()) {
            Thread.sleep(ADAPTATION.toMillis());
        }
        for (window = 0; window < plan.windows(); window++) {
            Map<Workload, Double> withFastReads = new HashMap<>();
            for (Scenario scenario : scenarios) {
                succeeds(List.of(scenario), () -> measure(cluster, data, scenario, withFastReads));
            }
        }
    }

    private void measure(StoreCluster cluster, Data data, Scenario scenario, Map<Workload, Double> withFastReads)
            throws Exception {
        restartDeadMembers(cluster);
        if (scenario.hasSlowReads()) {
            double fast = withFastReads.getOrDefault(scenario.workload().orElseThrow(), 0.0);
            report(scenario, withMemory(withSlowReads(cluster, data, scenario, fast), cluster));
            return;
        }
        Workload workload = workloadOf(scenario);
        try (Target target = cluster.connect(data, access(workload.kind()))) {
            if (!target.supports(workload.kind())) {
                return;
            }
        }
        // The load generator's own figure would count the process that delays packets as another program.
        Sample sample = Windows.undisturbed(() ->
                Windows.observed(() -> Sample.of(run(cluster, data, scenario).orElseThrow())));
        withFastReads.put(workload, sample.value(Metric.PER_SECOND));
        peaks.record(store.name(), workload, sample.value(Metric.PER_SECOND));
        report(scenario, withMemory(sample, cluster));
    }

    private Sample withSlowReads(StoreCluster cluster, Data data, Scenario scenario, double fastPerSecond)
            throws Exception {
        List<DiskFault> disks = cluster.disks();
        long before = disks.stream().mapToLong(DiskFault::slowReads).sum();
        long started = System.nanoTime();
        disks.forEach(disk -> disk.slowReads(ComparisonPlan.SLOW_READ));
        try {
            Result result = run(cluster, data, scenario).orElseThrow();
            long reads = disks.stream().mapToLong(DiskFault::slowReads).sum() - before;
            Sample sample = Sample.of(result).with(Metric.SLOW_READS, reads * 1e9 / (System.nanoTime() - started));
            return fastPerSecond > 0 ? sample.with(Metric.SLOW_RATIO, result.perSecond() / fastPerSecond) : sample;
        } finally {
            disks.forEach(DiskFault::heal);
        }
    }

    private static Sample withMemory(Sample sample, StoreCluster cluster) {
        OptionalDouble resident = cluster.residentMebibytesMax();
        return resident.isPresent() ? sample.with(Metric.RESIDENT_MAX, resident.getAsDouble()) : sample;
    }

    /** Reports the first part of the cluster's life as several samples, which show how soon it gets faster. */
    private void withoutWarmUp(StoreCluster cluster, Scenario scenario) throws Exception {
        Workload workload = scenario.workload().orElseThrow();
        Data data = data(ComparisonPlan.FIRST_KEYS);
        Duration part = plan.firstTime().dividedBy(FIRST_PARTS);
        try (Target target = cluster.connect(data, access(workload.kind()))) {
            if (!target.supports(workload.kind())) {
                return;
            }
            if (workload.kind().needsKeys()) {
                load(cluster, target, data);
            }
            Settings settings = settings(cluster, data, NO_TIME, part, 1);
            for (int i = 1; i <= FIRST_PARTS; i++) {
                Sample sample = Sample.of(BenchRun.run(target, workload, settings));
                String until = " until " + Metric.format(part.multipliedBy(i).toMillis() / 1e3) + " s";
                report(scenario.name() + distance + until, sample);
            }
        }
    }

    private void load(StoreCluster cluster, Target target, Data data) throws Exception {
        target.prepare();
        BenchRun.load(target, settings(cluster, data, NO_TIME, NO_TIME, 1), Progress.NONE);
    }

    /**
     * Runs every workload for an equal share of the warm-up time, because the JIT compiler optimizes only the code that
     * runs, and a single writer takes other paths than hundreds do. There are several passes, so that the last workload
     * has no advantage, and further ones until the compilers are idle. Watches get all their time in the first pass,
     * since opening 1,000 of them can take a minute.
     *
     * @return the scenarios that did not fail
     */
    private List<Scenario> warmUp(StoreCluster cluster, Data data, List<Scenario> scenarios) throws Exception {
        Duration pass = plan.warmUpOf(store).dividedBy(ComparisonPlan.WARM_UP_PASSES);
        List<Scenario> working = new ArrayList<>(scenarios);
        for (int i = 0; i < ComparisonPlan.WARM_UP_PASSES && !pass.isZero(); i++) {
            warmUpPass(cluster, data, working, pass, i == 0);
        }
        Compilers.continueUntilIdle(plan.warmUpOf(store), time -> warmUpPass(cluster, data, working, time, false));
        return working;
    }

    /** Removes the scenarios that fail. */
    private void warmUpPass(StoreCluster cluster, Data data, List<Scenario> working, Duration pass, boolean isFirst)
            throws InterruptedException {
        Duration share = pass.dividedBy(Math.max(1, working.size()));
        for (Scenario scenario : List.copyOf(working)) {
            boolean isWatch = scenario.watchers() > 0;
            Duration time = isWatch ? share.multipliedBy(ComparisonPlan.WARM_UP_PASSES) : share;
            if ((isFirst || !isWatch)
                    && peaks.workloadOf(scenario).isPresent()
                    && !succeeds(List.of(scenario), () -> run(cluster, data, scenario, time, NO_TIME))) {
                working.remove(scenario);
            }
        }
    }

    private static void restartDeadMembers(StoreCluster cluster) {
        for (int i = 0; i < cluster.processes().size(); i++) {
            if (!cluster.processes().get(i).isAlive()) {
                cluster.start(i);
            }
        }
        cluster.awaitServing();
    }

    private Optional<Result> run(StoreCluster cluster, Data data, Scenario scenario) throws Exception {
        return run(
                cluster, data, scenario, plan.timing().settle(), plan.timing().measured());
    }

    /** Returns an empty result if the store does not support the workload. */
    private Optional<Result> run(StoreCluster cluster, Data data, Scenario scenario, Duration settle, Duration measured)
            throws Exception {
        Workload workload = workloadOf(scenario);
        try (Target target = cluster.connect(data, access(workload.kind()))) {
            return target.supports(workload.kind())
                    ? Optional.of(BenchRun.run(
                            target,
                            workload,
                            settings(cluster, data, settle, measured, Math.max(1, scenario.watchers()))))
                    : Optional.empty();
        }
    }

    private Workload workloadOf(Scenario scenario) {
        return peaks.workloadOf(scenario)
                .orElseThrow(() -> new IllegalStateException("the measurement of etcd's peak has failed"));
    }

    private static StoreCluster.Access access(Kind kind) {
        return kind == Kind.LOCAL_GET || kind == Kind.WATCH
                ? StoreCluster.Access.EACH_MEMBER
                : StoreCluster.Access.LEADER;
    }

    private void failover(StoreCluster cluster, Scenario scenario) throws Exception {
        Data data = data(FAILOVER_KEYS);
        try (Target target = cluster.connect(data, StoreCluster.Access.FAILOVER)) {
            load(cluster, target, data);
            Failover failover = new Failover(cluster, data, store.attemptTimeout());
            report(scenario, failover.run(target, scenario.fault().orElseThrow(), plan.trials()));
        }
    }

    private Data data(int keys) {
        return new Data(Data.PREFIX, keys, ClusterSize.KEY_SIZE, plan.valueSize(), round);
    }

    private Settings settings(StoreCluster cluster, Data data, Duration warmUp, Duration measured, int watchers) {
        Settings.Mix mix = Settings.Mix.DEFAULT;
        return new Settings(
                data,
                new Settings.Window(warmUp, measured),
                new Settings.Mix(
                        mix.distribution(),
                        mix.readPercent(),
                        mix.txnKeys(),
                        mix.rangeKeys(),
                        watchers,
                        mix.outstandingMax()),
                cluster.pids(),
                seeds.nextLong());
    }

    @FunctionalInterface
    private interface Step {
        void run() throws Exception;
    }

    @FunctionalInterface
    private interface Measurement {
        void of(StoreCluster cluster) throws Exception;
    }
}
