package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.BenchRun;
import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Settings;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * One store in one round: a fresh cluster for all workloads of the generator, one for the big load, one for failing over.
 * What goes wrong becomes an error of its row.
 *
 * <p>Thread: one.
 */
final class StoreRound {
    private static final int FAILOVER_KEYS = 10_000;
    private static final Duration NO_TIME = Duration.ofMillis(1);

    private final PeersPlan plan;
    private final Store store;
    private final int round;
    private final Consumer<Sample> samples;

    StoreRound(PeersPlan plan, Store store, int round, Consumer<Sample> samples) {
        this.plan = plan;
        this.store = store;
        this.round = round;
        this.samples = samples;
    }

    void run() throws InterruptedException {
        List<Row> rows = plan.rows().stream()
                .filter(row -> store.measures(row.workload().map(Workload::kind)))
                .toList();
        List<Row> workloads =
                rows.stream().filter(row -> row.workload().isPresent()).toList();
        if (!workloads.isEmpty()) {
            inFreshCluster(workloads, cluster -> workloads(cluster, workloads));
        }
        if (rows.contains(Row.LOAD)) {
            inFreshCluster(List.of(Row.LOAD), this::bigLoad);
        }
        if (rows.contains(Row.FAILOVER)) {
            inFreshCluster(List.of(Row.FAILOVER), this::failOver);
        }
    }

    /** What throws fails all rows: none of them has a sample yet. */
    private void inFreshCluster(List<Row> rows, Measurement measurement) throws InterruptedException {
        try (StoreCluster cluster = store.start(plan.directory().resolve(store.name()))) {
            measurement.of(cluster);
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            rows.forEach(row -> fail(row, e));
        }
    }

    private void fail(Row row, Exception e) {
        samples.accept(Sample.failed(store.name(), round, row.name(), e.toString()));
    }

    private void workloads(StoreCluster cluster, List<Row> rows) throws Exception {
        Data data = data(plan.keys());
        if (rows.stream()
                .flatMap(row -> row.workload().stream())
                .anyMatch(w -> w.kind().needsKeys())) {
            try (Target target = cluster.connect(data, StoreCluster.Access.LEADER)) {
                target.prepare();
                BenchRun.load(target, settings(cluster, data, plan.settle(), plan.measured(), 1), Progress.NONE);
            }
        }
        List<Row> working = warmUp(cluster, data, rows);
        CpuProfile profile = profileOf(cluster);
        for (Row row : working) {
            succeeds(row, () -> {
                revive(cluster);
                profile.begin();
                Optional<Result> result = run(cluster, data, row, plan.settle(), plan.measured());
                if (result.isPresent()) {
                    samples.accept(Samples.of(store.name(), round, row.name(), result.get())
                            .with(profile.shares()));
                }
            });
        }
    }

    /**
     * Every row has an equal share of the time, run as it will be measured: members compile what they run, and a lone
     * writer does not run what hundreds do. Several passes, so that the last row is not the only one just warmed up; watchers
     * have all their time in the first, since opening a thousand of them can take a minute.
     *
     * @return rows that can be run
     */
    private List<Row> warmUp(StoreCluster cluster, Data data, List<Row> rows) throws InterruptedException {
        Duration share = plan.warmUpOf(store).dividedBy((long) rows.size() * PeersPlan.WARM_UP_PASSES);
        List<Row> left = new ArrayList<>(rows);
        for (int pass = 0; pass < PeersPlan.WARM_UP_PASSES && !share.isZero(); pass++) {
            boolean isFirst = pass == 0;
            for (Row row : List.copyOf(left)) {
                boolean atOnce = row.watchers() > 0;
                Duration time = atOnce ? share.multipliedBy(PeersPlan.WARM_UP_PASSES) : share;
                if ((isFirst || !atOnce) && !succeeds(row, () -> run(cluster, data, row, time, NO_TIME))) {
                    left.remove(row);
                }
            }
        }
        return left;
    }

    /** Failures are reported as the row's error. */
    private boolean succeeds(Row row, Step step) throws InterruptedException {
        try {
            step.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Exception e) {
            fail(row, e);
            return false;
        }
    }

    private static void revive(StoreCluster cluster) {
        for (int i = 0; i < cluster.processes().size(); i++) {
            if (!cluster.processes().get(i).isAlive()) {
                cluster.start(i);
            }
        }
        cluster.awaitServing();
    }

    /** Empty if the store has no such workload. */
    private Optional<Result> run(StoreCluster cluster, Data data, Row row, Duration settle, Duration measured)
            throws Exception {
        Workload workload = row.workload().orElseThrow();
        try (Target target = cluster.connect(data, access(workload.kind()))) {
            return target.supports(workload.kind())
                    ? Optional.of(BenchRun.run(
                            target, workload, settings(cluster, data, settle, measured, Math.max(1, row.watchers()))))
                    : Optional.empty();
        }
    }

    private static StoreCluster.Access access(Kind kind) {
        return kind == Kind.LOCAL_GET || kind == Kind.WATCH
                ? StoreCluster.Access.EACH_MEMBER
                : StoreCluster.Access.LEADER;
    }

    private void bigLoad(StoreCluster cluster) throws Exception {
        Data data = data(plan.loadKeys());
        CpuProfile profile = profileOf(cluster);
        BigLoad load = new BigLoad(cluster, data);
        profile.begin();
        Map<Figure, Double> figures = new LinkedHashMap<>(load.write());
        Map<String, Double> shares = profile.shares();
        figures.put(Figure.RESTART, load.restartSeconds());
        samples.accept(new Sample(store.name(), round, Row.LOAD.name(), figures, shares, Optional.empty()));
    }

    private CpuProfile profileOf(StoreCluster cluster) throws IOException, InterruptedException {
        return new CpuProfile(store.isOurs() ? cluster.pids() : List.of());
    }

    private void failOver(StoreCluster cluster) throws Exception {
        Data data = data(FAILOVER_KEYS);
        try (Target target = cluster.connect(data, StoreCluster.Access.FAIL_OVER)) {
            target.prepare();
            BenchRun.load(target, settings(cluster, data, plan.settle(), plan.measured(), 1), Progress.NONE);
            FailOver failOver = new FailOver(cluster, target, FAILOVER_KEYS, store.attemptMax());
            List<Double> gaps = failOver.run(plan.trials());
            Map<String, Double> more = new LinkedHashMap<>();
            for (int i = 0; i < gaps.size(); i++) {
                more.put("gap_" + (i + 1), gaps.get(i));
            }
            more.put("failed_attempts", (double) failOver.failedAttempts());
            samples.accept(new Sample(
                    store.name(),
                    round,
                    Row.FAILOVER.name(),
                    Map.of(Figure.GAP, Spread.of(gaps).median()),
                    more,
                    Optional.empty()));
        }
    }

    private Data data(int keys) {
        return new Data(Data.PREFIX, keys, plan.keySize(), plan.valueSize(), round);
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
                round);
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
