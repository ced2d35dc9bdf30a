package io.ratiskv.jepsen.peers.page;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.cli.plan.Cluster;
import io.ratiskv.cli.plan.Costs;
import io.ratiskv.cli.plan.Expected;
import io.ratiskv.cli.plan.Load;
import io.ratiskv.cli.plan.LogNormal;
import io.ratiskv.cli.plan.Outages;
import io.ratiskv.cli.plan.Plan;
import io.ratiskv.cli.plan.Situation;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** Compares the results with what {@code kvctl plan} predicts for the machine on which they were measured. */
final class PlanAccuracy {
    /** The default of {@code --disk-read}. */
    private static final double DISK_READ_MILLIS = 0.2;

    private static final int MEMBERS = 3;

    /** A measured figure and its prediction. */
    record Comparison(String name, Figure measured, double predicted) {
        /** Returns how far the prediction is above the median, as a fraction of the median. */
        double error() {
            return predicted / measured.median() - 1;
        }
    }

    /** The data and the network of a benchmark of {@link Step}, and those of its workloads that the model covers. */
    private record Setup(
            String title, String benchmark, long keys, int valueBytes, int roundTripMillis, String workloads) {
        String label(String workload) {
            return roundTripMillis == 0 ? workload : workload + " at " + roundTripMillis + " ms";
        }
    }

    private static final List<Setup> SETUPS = List.of(
            new Setup("100,000 keys", "callers", 100_000, 256, 0, "put@64,get@1,get@64"),
            new Setup("600,000 keys", "stores", 600_000, 256, 0, "put@1,put@1000,get@1000,put:3000/s:random"),
            new Setup("larger than memory", "large", 2_200_000, 1_024, 0, "put@1000,get@1000"),
            new Setup("round trip of 2 ms", "zones", 1_000, 256, 2, "put:200/s:random"));

    private final Results results;

    PlanAccuracy(Results results) {
        this.results = results;
    }

    /** An open loop has no throughput to predict. */
    List<Comparison> throughput() {
        return compare(Metric.PER_SECOND, Expected::perSecond).stream()
                .filter(comparison -> comparison.name().contains("@"))
                .toList();
    }

    List<Comparison> medianLatency() {
        return compare(Metric.P50, Expected::p50Millis);
    }

    List<Comparison> tailLatency() {
        return compare(Metric.P99, Expected::p99Millis);
    }

    List<Comparison> failovers() {
        Outages outages = plan(SETUPS.getFirst(), 0, 0).outages();
        return List.of(
                failover("killed", "failover", outages.processSeconds()),
                failover("frozen", "failover:frozen", outages.silenceSeconds()),
                failover("cut off from the members", "failover:isolated", outages.silenceSeconds()));
    }

    private Comparison failover(String name, String label, double predicted) {
        return new Comparison(name, results.figure("failover", List.of("ours", label), Metric.GAP), predicted);
    }

    Table failoverTable() {
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of("the leader is", "pause of busy clients in s", "error"));
        failovers().forEach(row -> cells.add(List.of(row.name(), row.measured().format(3), percent(row.error()))));
        return new Table("plan-failover", cells, 1, List.of(), List.of());
    }

    /** Returns a row for each workload. */
    Table table() {
        List<List<Comparison>> columns = List.of(throughput(), medianLatency(), tailLatency());
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of("workload", "per second", "error", "p50 in ms", "error", "p99 in ms", "error"));
        for (Comparison row : medianLatency()) {
            List<String> line = new ArrayList<>(List.of(row.name()));
            for (List<Comparison> column : columns) {
                line.addAll(column.stream()
                        .filter(cell -> cell.name().equals(row.name()))
                        .findFirst()
                        .map(cell -> List.of(cell.measured().format(3), percent(cell.error())))
                        .orElse(List.of(Table.MISSING, Table.MISSING)));
            }
            cells.add(line);
        }
        return new Table("plan", cells, 1, List.of(), List.of());
    }

    private static String percent(double error) {
        return String.format(Locale.ROOT, "%+d %%", Math.round(100 * error)).replace('-', '−');
    }

    private List<Comparison> compare(Metric metric, ToDoubleFunction<Expected> quantity) {
        List<Comparison> all = new ArrayList<>();
        for (Setup setup : SETUPS) {
            for (String name : setup.workloads().split(",", -1)) {
                all.add(new Comparison(
                        "`" + name + "`, " + setup.title(),
                        results.figure(setup.benchmark(), List.of("ours", setup.label(name)), metric),
                        quantity.applyAsDouble(expected(setup, Workload.parse(name)))));
            }
        }
        return all;
    }

    private Expected expected(Setup setup, Workload workload) {
        boolean writes = workload.kind() == Kind.PUT;
        return switch (workload.offer()) {
            case Workload.Closed(int callers) ->
                writes ? plan(setup, 0, 0).writesOf(callers) : plan(setup, 0, 0).readsOf(callers);
            case Workload.Open open ->
                writes
                        ? plan(setup, open.perSecond(), 0).writes()
                        : plan(setup, 0, open.perSecond()).reads();
        };
    }

    private Plan plan(Setup setup, int writesPerSecond, int readsPerSecond) {
        LogNormal fsync = LogNormal.of(
                results.figure("disk", List.of(), Metric.P50).median(),
                results.figure("disk", List.of(), Metric.P99).median());
        Cluster.Machines machine = new Cluster.Machines(results.cores(), MEMBERS, true, DISK_READ_MILLIS);
        Load.Data data = new Load.Data(setup.keys(), ClusterSize.KEY_SIZE, setup.valueBytes());
        return new Plan(new Situation(
                Cluster.of(MEMBERS, fsync, setup.roundTripMillis(), machine),
                new Load(writesPerSecond, readsPerSecond, 0, 0, data),
                Costs.REFERENCE));
    }
}
