package io.ratiskv.jepsen.peers.latency;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Progress;
import io.ratiskv.cli.bench.load.Result;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Offers more puts than the cluster can handle, and measures how many succeed in time and how many are rejected. */
@Command(
        name = "overload",
        header = "Measures a cluster under up to three times its peak load.",
        description = {
            "Finds the peak throughput of puts with a closed loop, then offers 0.5, 1, 2 and 3 times that rate in an"
                    + " open loop.",
            ""
        })
public final class OverloadCommand extends ClusterBenchmark {
    /** The client's default deadline. */
    private static final Duration DEADLINE = Duration.ofSeconds(2);

    /** The client's default limit. */
    private static final int IN_FLIGHT_MAX = 1_024;

    /**
     * How often per second the load generator sends the requests that are due. Every burst wakes all clients, which
     * takes CPU time from the members on the same machine.
     */
    private static final int BURSTS_PER_SECOND = 200;

    /** The load generator's error type for an {@link io.ratiskv.client.OverloadedException}. */
    private static final String REJECTED = "Overloaded";

    @Option(names = "--clients", paramLabel = "N", description = "Number of clients, each with the default limits.")
    private int clients = 32;

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "Maximum number of writes per log entry, or 0 for the server's default. A low value makes the"
                    + " cluster saturate before the load generator does.")
    private int batch;

    @Option(
            names = "--apart",
            description =
                    "Pin the members to one half of the CPUs and the load generator to the other half (Linux only).")
    private boolean apart;

    @Override
    protected void validate() {
        super.validate();
        requireAtLeast("--clients", clients, 1);
        requireAtLeast("--batch", batch, 0);
    }

    @Override
    protected List<Table> measure() throws Exception {
        List<Sample> samples = new ArrayList<>();
        try (BenchCluster bench = start(
                "overload",
                defaultSize(),
                spec -> batch > 0 ? spec.setting("proposer.max-batch-commands", Integer.toString(batch)) : spec)) {
            if (apart) {
                CpuAffinity.divide(bench.pids());
            }
            bench.load();
            bench.warmUp("put@256");
            // The first rejections make the JIT compiler recompile both sides, which takes a quarter of the CPU time
            // for a
            // minute. Trigger that before the peak is measured.
            openLoop(bench, 3, closedLoop(bench, "put@1000").value(Metric.PER_SECOND), timing().warmUp());
            for (String workload : fullOrQuick(List.of("put@256", "put@1000"), List.of("put@64"))) {
                samples.add(logged(closedLoop(bench, workload)));
            }
            double peak = samples.stream()
                    .mapToDouble(sample -> sample.value(Metric.PER_SECOND))
                    .max()
                    .orElseThrow();
            for (double factor : fullOrQuick(List.of(0.5, 1.0, 2.0, 3.0), List.of(0.5, 2.0))) {
                samples.add(logged(openLoop(bench, factor, peak, timing().measured())));
            }
        }
        return List.of(Table.of(
                "Puts of 256 bytes from " + clients + " clients on 3 members. A put is in time if it succeeds within "
                        + DEADLINE.toSeconds() + " s of when it was due.",
                samples,
                List.of()));
    }

    /** Uses the same clients as the open loop, because their number affects the CPU time left for the members. */
    private Sample closedLoop(BenchCluster bench, String workload) throws Exception {
        return Sample.of(run(bench, Workload.parse(workload), timing().measured()))
                .labeled("load", workload);
    }

    private Sample openLoop(BenchCluster bench, double factor, double peak, Duration measured) throws Exception {
        int rate = Math.max(1, (int) Math.round(peak * factor));
        Result result = run(
                bench,
                new Workload(Kind.PUT, new Workload.Open(rate, Math.max(1, rate / BURSTS_PER_SECOND))),
                measured);
        Result.Counts counts = result.counts();
        long inTime = result.latency().getCountBetweenValues(0, DEADLINE.toNanos());
        long rejected = counts.errors().entrySet().stream()
                .filter(error -> error.getKey().startsWith(REJECTED))
                .mapToLong(Map.Entry::getValue)
                .sum();
        double due = Math.max(1, result.latency().getTotalCount() + counts.failed() + counts.unsent());
        Sample sample = Sample.of(result);
        // Failed puts are what this benchmark measures, so they are logged but are not an error of the run.
        sample.error().ifPresent(this::progress);
        return sample.withError(Optional.empty())
                .labeled("load", factor + "x peak")
                .with(Metric.OFFERED, rate)
                .with(Metric.GOODPUT, inTime / result.seconds())
                .with(Metric.REJECTED, 100 * rejected / due)
                .with(Metric.LOST, 100 * (due - inTime - rejected) / due);
    }

    private Result run(BenchCluster bench, Workload workload, Duration measured) throws Exception {
        try (Target target =
                bench.connect(clients, client -> client.deadline(DEADLINE).inFlightMax(IN_FLIGHT_MAX))) {
            return bench.run(target, workload, measured, Progress.NONE);
        }
    }
}
