package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures throughput and memory use as a function of the number of keys, with a new cluster for each number. */
@Command(name = "keys", header = "Measures puts and gets with more keys than fit into the members' caches.")
public final class KeysCommand extends ClusterBenchmark {
    private static final double MIB = 1024.0 * 1024;

    @Option(
            names = "--keys",
            split = ",",
            defaultValue = "100000,1000000",
            paramLabel = "N",
            description = "Numbers of keys to measure. Ten million keys need about 20 GB of disk space.")
    private List<Integer> counts;

    @Override
    protected void validate() {
        super.validate();
        counts.forEach(count -> requireAtLeast("--keys", count, 1_000));
    }

    @Override
    protected List<Table> measure() throws Exception {
        ClusterSize base = defaultSize().members(fullOrQuick(3, 1));
        List<Sample> samples = new ArrayList<>();
        for (int keys : fullOrQuick(counts, List.of(1_000))) {
            try (BenchCluster bench = start("keys", base.keys(keys), spec -> spec)) {
                progress("Writing " + Metric.format(keys) + " keys.");
                double loaded = bench.load();
                bench.warmUp("put@256", "get@256");
                for (String workload : List.of("put@256", "get@256")) {
                    samples.add(logged(bench.measure(workload)
                            .labeled("keys", Metric.format(keys))
                            .with(Metric.LOADED, loaded)
                            .with(
                                    Metric.RESIDENT,
                                    meanMebibytes(
                                            bench,
                                            member -> member.process()
                                                    .residentBytes()
                                                    .orElse(0)))
                            .with(
                                    Metric.STORE,
                                    meanMebibytes(
                                            bench,
                                            member -> member.status()
                                                    .orElseThrow()
                                                    .getStoreBytes()))));
                }
            }
        }
        return List.of(Table.of(
                "Throughput by number of keys. Members: " + base.members() + ", with a heap of " + heap()
                        + " and the default caches.",
                samples,
                List.of("While all stores together fit into the machine's memory, cache misses are served from the"
                        + " page cache and not from the disk.")));
    }

    private static double meanMebibytes(BenchCluster bench, ToLongFunction<Member> bytes) {
        return bench.cluster().members().stream().mapToLong(bytes).average().orElseThrow() / MIB;
    }
}
