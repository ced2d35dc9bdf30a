package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures throughput as a function of the value size, with a new cluster for each size. */
@Command(name = "values", header = "Measures puts and gets with values of different sizes.")
public final class ValuesCommand extends ClusterBenchmark {
    private static final double MIB = 1024.0 * 1024;

    /** The total size of all values. Larger values mean fewer keys. */
    private static final int DATA_BYTES_MAX = 64 << 20;

    @Option(
            names = "--sizes",
            split = ",",
            defaultValue = "256,4096,16384,65536,1048576",
            paramLabel = "BYTES",
            description = "Value sizes to measure.")
    private List<Integer> sizes;

    @Override
    protected void validate() {
        super.validate();
        sizes.forEach(size -> requireAtLeast("--sizes", size, 16));
    }

    @Override
    protected List<Table> measure() throws Exception {
        ClusterSize base = defaultSize().members(fullOrQuick(3, 1));
        List<Sample> samples = new ArrayList<>();
        for (int size : fullOrQuick(sizes, sizes.subList(0, 1))) {
            int keys = Math.max(16, Math.min(base.keys(), DATA_BYTES_MAX / size));
            try (BenchCluster bench = start("values", base.keys(keys).valueSize(size), spec -> spec)) {
                bench.load();
                bench.warmUp("put@16", "get@16");
                for (String workload : List.of("put@16", "get@16")) {
                    Sample sample = bench.measure(workload).labeled("bytes", Metric.format(size));
                    samples.add(logged(sample.with(Metric.MEBIBYTES, sample.value(Metric.PER_SECOND) * size / MIB)));
                }
            }
        }
        return List.of(Table.of(
                "Throughput by value size. Members: " + base.members() + ". Data: at most " + (DATA_BYTES_MAX >> 20)
                        + " MiB.",
                samples,
                List.of()));
    }
}
