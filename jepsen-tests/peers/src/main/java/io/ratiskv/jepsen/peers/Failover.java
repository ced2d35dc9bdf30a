package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Makes the leader fail under load, and measures how long clients wait. The fault lasts until all have written. */
final class Failover {
    /** The minimum number of acknowledged writes before a fault, so that it hits a healthy cluster. */
    private static final int WRITES_BEFORE = 500;

    /** One of them writes in each second of the fault, so they meet the old leader before and after it gives way. */
    private static final int IDLE_CLIENTS = 5;

    private final StoreCluster cluster;
    private final Data data;
    private final Duration attemptTimeout;
    private final List<Double> busyGaps = new ArrayList<>();
    private final List<Double> idleGaps = new ArrayList<>();

    Failover(StoreCluster cluster, Data data, Duration attemptTimeout) {
        this.cluster = cluster;
        this.data = data;
        this.attemptTimeout = attemptTimeout;
    }

    /** Returns the medians of the trials' longest pauses. */
    Sample run(Target target, LeaderFault fault, int trials) throws Exception {
        List<Target> idle = new ArrayList<>();
        try (RetryingWriters busy = new RetryingWriters(target, data.keys(), attemptTimeout)) {
            while (idle.size() < IDLE_CLIENTS) {
                idle.add(cluster.connect(data, StoreCluster.Access.FAILOVER));
            }
            busy.start();
            for (int i = 1; i <= trials; i++) {
                int failed = trial(fault, busy, idle);
                if (i < trials) {
                    cluster.processes().get(failed).kill();
                    cluster.start(failed);
                    cluster.awaitServing(failed);
                }
            }
        } finally {
            for (Target client : idle) {
                client.close();
            }
        }
        return Sample.EMPTY
                .with(Metric.GAP, StoreComparison.median(busyGaps))
                .with(Metric.IDLE_GAP, StoreComparison.median(idleGaps));
    }

    /** Returns the member that has failed. */
    private int trial(LeaderFault fault, RetryingWriters busy, List<Target> idle) throws IOException {
        busy.awaitMore(WRITES_BEFORE);
        int leader = cluster.awaitLeader();
        idle.forEach(client -> busy.writeOnce(client, leader, Duration.ZERO).join());
        busy.resetGap();
        Runnable end = fault.inject(cluster, leader);
        try {
            List<CompletableFuture<Double>> writes = IntStream.range(0, idle.size())
                    .mapToObj(i -> busy.writeOnce(idle.get(i), leader, Duration.ofSeconds(i)))
                    .toList();
            idleGaps.add(
                    writes.stream().mapToDouble(CompletableFuture::join).max().orElseThrow());
            busy.awaitMore(WRITES_BEFORE);
            busyGaps.add(busy.longestGapSeconds());
        } finally {
            end.run();
        }
        return leader;
    }
}
