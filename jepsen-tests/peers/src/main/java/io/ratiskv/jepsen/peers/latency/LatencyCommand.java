package io.ratiskv.jepsen.peers.latency;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.function.UnaryOperator;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Measures how each {@link Disturbance} affects the latency of puts that arrive at a fixed rate. */
@Command(
        name = "latency",
        header = "Measures tail latency during background work and with slow members.",
        description = {
            "Offers puts in an open loop at half of the cluster's peak throughput, first undisturbed and then during"
                    + " each disturbance.",
            ""
        },
        footer = {
            "",
            "Disturbances:",
            "  snapshot            The members take snapshots continuously.",
            "  compaction          The whole history is compacted once a second.",
            "  collection          The members run full garbage collections, one after the other.",
            "  slow-follower       A follower is alternately paused and resumed, for 0.4 s each.",
            "  slow-follower-disk  Every fsync of one follower takes 50 ms longer.",
            "  slow-leader-disk    Every fsync of the leader takes 50 ms longer."
        })
public final class LatencyCommand extends ClusterBenchmark {
    private static final String PEAK_WORKLOAD = "put@256";

    @Parameters(
            arity = "0..*",
            paramLabel = "DISTURBANCE",
            showDefaultValue = CommandLine.Help.Visibility.NEVER,
            description = "Disturbances to measure. Default: all")
    private List<String> names = new ArrayList<>();

    private final List<Sample> samples = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    @Override
    protected void validate() {
        super.validate();
        names.forEach(Disturbance::parse);
    }

    @Override
    protected List<Table> measure() throws Exception {
        List<Disturbance> chosen = names.isEmpty()
                ? List.of(Disturbance.values())
                : names.stream().map(Disturbance::parse).toList();
        // Slow disks get their own cluster, because the fault injection library adds a cost to every write.
        List<Disturbance> disks =
                chosen.stream().filter(Disturbance::needsDiskFaults).toList();
        List<Disturbance> others =
                chosen.stream().filter(each -> !each.needsDiskFaults()).toList();
        if (!others.isEmpty()) {
            measure("latency", others, spec -> spec);
        }
        if (!disks.isEmpty()) {
            Optional<String> unavailable = NativeCode.unavailable();
            if (unavailable.isPresent()) {
                notes.add("Slow disks were not measured: " + unavailable.get());
            } else {
                measure("latency-disks", disks, ClusterSpec::diskFaults);
            }
        }
        return List.of(Table.of(
                "Puts of 256 bytes in an open loop on 3 members, before and during each disturbance.", samples, notes));
    }

    private void measure(String name, List<Disturbance> disturbances, UnaryOperator<ClusterSpec> customizer)
            throws Exception {
        try (BenchCluster bench = start(name, defaultSize(), customizer)) {
            bench.load();
            bench.warmUp(PEAK_WORKLOAD);
            // At half of the peak, the cluster quickly works off the backlog of a stall.
            int rate = Math.max(1, (int) (logged(bench.measure(PEAK_WORKLOAD)).value(Metric.PER_SECOND) / 2));
            for (Disturbance disturbance : disturbances) {
                bench.awaitServing();
                samples.add(logged(offer(bench, rate, new Window())
                        .labeled("disturbance", disturbance)
                        .labeled("phase", "before")));
                samples.add(logged(offerDuring(disturbance, bench, rate)));
            }
        }
    }

    private Sample offerDuring(Disturbance disturbance, BenchCluster bench, int rate) throws Exception {
        Window window = new Window();
        FutureTask<String> task = new FutureTask<>(() -> {
            window.awaitOpen();
            return disturbance.run(bench.cluster(), window);
        });
        Thread thread = new Thread(task, "disturbance");
        thread.setDaemon(true);
        thread.start();
        return offer(bench, rate, window).labeled("disturbance", disturbance).labeled("phase", "during " + task.get());
    }

    private Sample offer(BenchCluster bench, int rate, Window window) throws Exception {
        StallTimer stalls = new StallTimer();
        try (Target target = new ObservedTarget(bench.connect(1), stalls)) {
            Result result =
                    bench.run(target, new Workload(Kind.PUT, new Workload.Open(rate)), timing().measured(), moment -> {
                        if (moment.phase() == Progress.Phase.MEASURING && window.open()) {
                            stalls.start(System.nanoTime());
                        } else if (moment.phase() == Progress.Phase.DRAINING) {
                            stalls.stop(System.nanoTime());
                            window.close();
                        }
                    });
            return Sample.of(result).with(Metric.OFFERED, rate).with(Metric.STALL, stalls.longestMillis());
        } finally {
            window.close();
        }
    }
}
