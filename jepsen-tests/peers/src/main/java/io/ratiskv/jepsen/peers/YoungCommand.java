package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.harness.ProcessorTime;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures new clusters of several stores at the same time, first idle and then under a light load. */
@Command(
        name = "young",
        header = "Measures new clusters that are idle or lightly loaded.",
        description = {
            "Starts a new cluster of each store, and measures the CPU time of the idle members. It then runs put:20/s"
                    + " on all clusters at the same time, interleaved, and reports each minute.",
            ""
        })
final class YoungCommand extends Benchmark {
    private static final int RATE = 20;
    private static final long WRITE_SECONDS_MAX = 30;
    private static final Data DATA = new Data(Data.PREFIX, ComparisonPlan.FIRST_KEYS, ClusterSize.KEY_SIZE, 256, 1);

    @Mixin
    private final StoreOptions selected = new StoreOptions();

    @Option(names = "--idle", paramLabel = "SECONDS", description = "Duration of the measurement of idle members.")
    private double idle = 20;

    @Option(names = "--periods", paramLabel = "N", description = "Number of periods with writes.")
    private int periods = 3;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each period.")
    private int seconds = 60;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds. Each round starts new clusters.")
    private int rounds = 1;

    @Override
    protected void validate() {
        requireAtLeast("--idle", idle, 1);
        requireAtLeast("--periods", periods, 0);
        requireAtLeast("--seconds", seconds, 1);
        requireAtLeast("--rounds", rounds, 1);
        selected.stores();
    }

    @Override
    protected List<Table> measure() throws Exception {
        Map<String, Store> stores = selected.stores();
        List<Sample> idling = new ArrayList<>();
        List<Sample> writing = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            List<Subject> subjects = new CopyOnWriteArrayList<>();
            try {
                start(stores, round, subjects);
                idling.addAll(idle(subjects));
                writing.addAll(write(subjects));
            } finally {
                subjects.forEach(subject -> subject.cluster.close());
            }
        }
        List<String> versions = new ArrayList<>();
        stores.forEach((name, store) -> versions.add(name + ": " + store.version()));
        Table idleTable = Table.of("Idle members. CPU time excludes the JIT compiler's threads.", idling, versions);
        return writing.isEmpty()
                ? List.of(idleTable)
                : List.of(
                        idleTable,
                        Table.of(
                                "put:" + RATE + "/s. CPU time excludes the JIT compiler's threads.",
                                writing,
                                List.of()));
    }

    /** Starts the clusters together, because the figures of a JVM depend on its age. */
    private void start(Map<String, Store> stores, int round, List<Subject> started) {
        List<CompletableFuture<?>> starts = new ArrayList<>();
        stores.forEach((name, store) -> starts.add(CompletableFuture.runAsync(
                () -> started.add(new Subject(
                        Sample.EMPTY.labeled("round", round).labeled("store", name),
                        store.start(directory().resolve(name)))),
                task -> new Thread(task, "start " + name).start())));
        // Waits for all of them even if one fails, so that the others are stopped. Each start has a timeout.
        CompletableFuture.allOf(starts.toArray(CompletableFuture<?>[]::new)).join();
        started.sort(Comparator.comparing(subject -> subject.labels.label("store")));
    }

    private List<Sample> idle(List<Subject> subjects) throws IOException, InterruptedException {
        for (Subject subject : subjects) {
            subject.cpuSecondsSinceLast();
        }
        long begun = System.nanoTime();
        Thread.sleep(duration(idle).toMillis());
        List<Sample> samples = new ArrayList<>();
        for (Subject subject : subjects) {
            double cores = subject.cpuSecondsSinceLast() / ((System.nanoTime() - begun) / 1e9);
            samples.add(logged(subject.labels.with(
                    Metric.IDLE_CPU, 100 * cores / subject.cluster.pids().size())));
        }
        return samples;
    }

    private List<Sample> write(List<Subject> subjects) throws Exception {
        Map<Subject, Target> targets = new LinkedHashMap<>();
        try {
            for (Subject subject : subjects) {
                targets.put(subject, subject.cluster.connect(DATA, StoreCluster.Access.LEADER));
            }
            List<Sample> samples = new ArrayList<>();
            for (int period = 1; period <= periods; period++) {
                Random random = new Random(period);
                Sample machine = Windows.observed(() -> {
                    writePeriod(targets, random);
                    return Sample.EMPTY;
                });
                List<Sample> ofPeriod = new ArrayList<>();
                for (Subject subject : subjects) {
                    ofPeriod.add(subject.takeWrites()
                            .labeled("until", period * seconds + " s")
                            .with(Metric.OTHER_CPU, machine.value(Metric.OTHER_CPU))
                            .with(Metric.STOLEN_CPU, machine.value(Metric.STOLEN_CPU)));
                }
                withRatios(ofPeriod).forEach(sample -> samples.add(logged(sample)));
            }
            return samples;
        } finally {
            for (Target target : targets.values()) {
                target.close();
            }
        }
    }

    /** The order changes every second, so that no store always follows the background work of the same other one. */
    private void writePeriod(Map<Subject, Target> targets, Random random) {
        List<Map.Entry<Subject, Target>> order = new ArrayList<>(targets.entrySet());
        long step = TimeUnit.SECONDS.toNanos(1) / RATE / order.size();
        long due = System.nanoTime();
        for (int write = 0; write < seconds * RATE; write++) {
            if (write % RATE == 0) {
                Collections.shuffle(order, random);
            }
            for (Map.Entry<Subject, Target> next : order) {
                due += step;
                while (due - System.nanoTime() > 0) {
                    LockSupport.parkNanos(due - System.nanoTime());
                }
                next.getKey().time(next.getValue().put(0, random.nextInt(DATA.keys()), write % DATA.values()), due);
            }
        }
    }

    private static List<Sample> withRatios(List<Sample> samples) {
        Optional<Double> ofEtcd = samples.stream()
                .filter(sample -> sample.label("store").equals(StoreOptions.ETCD))
                .map(sample -> sample.value(Metric.P50))
                .findFirst();
        return samples.stream()
                .map(sample -> ofEtcd.map(p50 -> sample.with(Metric.P50_TO_ETCD, sample.value(Metric.P50) / p50))
                        .orElse(sample))
                .toList();
    }

    /** A cluster, and what was measured on it since its last sample. */
    private static final class Subject {
        final Sample labels;
        final StoreCluster cluster;
        private final List<CompletableFuture<Long>> latencies = new ArrayList<>();
        private double cpuSeconds;

        Subject(Sample labels, StoreCluster cluster) {
            this.labels = labels;
            this.cluster = cluster;
        }

        void time(CompletableFuture<?> write, long dueNanos) {
            latencies.add(write.thenApply(response -> System.nanoTime() - dueNanos));
        }

        /** Waits for the writes so far, and fails if one of them has failed. */
        Sample takeWrites() throws Exception {
            CompletableFuture.allOf(latencies.toArray(CompletableFuture<?>[]::new))
                    .get(WRITE_SECONDS_MAX, TimeUnit.SECONDS);
            long[] nanos = latencies.stream()
                    .mapToLong(CompletableFuture::join)
                    .sorted()
                    .toArray();
            latencies.clear();
            return labels.with(Metric.P50, nanos[nanos.length / 2] / 1e6)
                    .with(Metric.P99, nanos[nanos.length * 99 / 100] / 1e6)
                    .with(Metric.CPU, cpuSecondsSinceLast() * 1e6 / nanos.length);
        }

        double cpuSecondsSinceLast() throws IOException {
            double before = cpuSeconds;
            cpuSeconds = 0;
            for (long pid : cluster.pids()) {
                cpuSeconds += ProcessorTime.secondsWithoutCompilers(pid);
            }
            return cpuSeconds - before;
        }
    }
}
