package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** Writes a large number of keys to an empty cluster, then kills and restarts all members. */
final class BulkLoad {

    private static final int IN_FLIGHT = 1_000;

    private final StoreCluster cluster;
    private final Data data;

    BulkLoad(StoreCluster cluster, Data data) {
        this.cluster = cluster;
        this.data = data;
    }

    /** Returns the write throughput, the memory in use afterwards, and the restart time. */
    Sample run() throws Exception {
        Sample sample;
        try (Target target = cluster.connect(data, StoreCluster.Access.LEADER)) {
            target.prepare();
            double cpu = cpuSeconds();
            long started = System.nanoTime();
            writeAll(target);
            double seconds = (System.nanoTime() - started) / 1e9;
            sample = Sample.EMPTY
                    .with(Metric.PER_SECOND, data.keys() / seconds)
                    .with(Metric.CPU, (cpuSeconds() - cpu) * 1e6 / data.keys());
        }
        return sample.with(Metric.RESIDENT_MAX, cluster.residentMebibytesMax().orElse(0))
                .with(Metric.RESTART, restartSeconds());
    }

    /** Writes every key once, each with its own request. */
    private void writeAll(Target target) throws InterruptedException {
        Semaphore permits = new Semaphore(IN_FLIGHT);
        AtomicReference<@Nullable Throwable> failed = new AtomicReference<>();
        for (int key = 0; key < data.keys() && failed.get() == null; key++) {
            permits.acquire();
            target.load(key % IN_FLIGHT, key, key % data.values()).whenComplete((done, failure) -> {
                if (failure != null) {
                    failed.compareAndSet(null, failure);
                }
                permits.release();
            });
        }
        permits.acquire(IN_FLIGHT);
        Throwable failure = failed.get();
        if (failure != null) {
            throw new IllegalStateException("a write failed: " + failure, failure);
        }
    }

    private double cpuSeconds() {
        return cluster.pids().stream()
                .flatMap(pid -> ProcessHandle.of(pid).stream())
                .mapToDouble(process ->
                        process.info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9)
                .sum();
    }

    private double restartSeconds() {
        List<ServerProcess> processes = cluster.processes();
        processes.forEach(ServerProcess::kill);
        long started = System.nanoTime();
        for (int i = 0; i < processes.size(); i++) {
            cluster.start(i);
        }
        cluster.awaitServing();
        return (System.nanoTime() - started) / 1e9;
    }
}
