package io.ratiskv.jepsen.peers.scaling;

import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** Compares measured throughput and latency with the predictions of {@code kvctl plan}. */
@Command(
        name = "plan",
        header = "Compares measurements with the predictions of kvctl plan.",
        description = {
            "Measures puts and gets of 1 to 4,000 callers on clusters of 1, 3 and 5 members, and on 3 members with"
                    + " slow disks or a slow network. Explains each prediction that is off by more than 10 %%.",
            ""
        })
public final class PlanCommand extends ClusterBenchmark {
    @Override
    protected List<Table> measure() throws Exception {
        LogNormal fsync = FsyncLatency.measure(directory());
        List<PlanComparison> comparisons = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (PlanCase planCase : fullOrQuick(PlanCase.ALL, PlanCase.ALL.subList(0, 1))) {
            Optional<String> unavailable = planCase.unavailable();
            if (unavailable.isPresent()) {
                notes.add(planCase.name() + " was not measured: " + unavailable.get() + ".");
            } else {
                comparisons.addAll(measure(planCase, fsync));
            }
        }
        notes.add(PlanComparison.summary(comparisons));
        comparisons.forEach(comparison -> comparison.explanation().ifPresent(notes::add));
        String title = String.format(
                Locale.ROOT,
                "Measured and predicted, with all members and the load generator on this machine. An fsync takes %.2f"
                        + " ms (p99 %.2f ms). Slow disks add 10 ms to it, and the slow network has a round trip of 10"
                        + " ms.",
                fsync.medianMillis(),
                fsync.p99());
        return List.of(
                Table.of(title, comparisons.stream().map(PlanComparison::sample).toList(), notes));
    }

    private List<PlanComparison> measure(PlanCase planCase, LogNormal fsync) throws Exception {
        ClusterSize size = defaultSize().members(planCase.members());
        Map<String, List<Sample>> measured = new LinkedHashMap<>();
        try (BenchCluster bench = start("plan", size, planCase::prepare)) {
            bench.load();
            bench.warmUp("put@256", "put@1", "get@256", "get@1");
            planCase.slowDown(bench.cluster());
            for (int round = 0; round < fullOrQuick(3, 1); round++) {
                for (String workload : workloads()) {
                    Sample sample = logged(bench.measure(workload).labeled("members", planCase.name()));
                    measured.computeIfAbsent(workload, name -> new ArrayList<>())
                            .add(sample);
                }
            }
        }
        return measured.entrySet().stream()
                .map(entry -> new PlanComparison(
                        entry.getKey(),
                        entry.getValue(),
                        costs -> planCase.plan(fsync, size.keys(), size.valueSize(), costs)))
                .toList();
    }

    private List<String> workloads() {
        List<Integer> callers = fullOrQuick(List.of(1, 4, 16, 64, 256, 1_000, 4_000), List.of(1, 64));
        return Stream.of("put@", "get@")
                .flatMap(kind -> callers.stream().map(count -> kind + count))
                .toList();
    }
}
