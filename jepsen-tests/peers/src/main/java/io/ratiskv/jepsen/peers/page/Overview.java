package io.ratiskv.jepsen.peers.page;

import static io.ratiskv.jepsen.peers.report.Metric.PER_SECOND;
import static io.ratiskv.jepsen.peers.report.Metric.RESIDENT_MAX;

import io.ratiskv.jepsen.peers.page.PageTable.Row;
import io.ratiskv.jepsen.peers.report.Table;
import java.util.ArrayList;
import java.util.List;

/** The README's table, in which each row is a ratio to a peer. */
final class Overview {
    /** @param label the peer's label in the results */
    private record Ratio(Row row, String peer, String label) {}

    private Overview() {}

    static Table of(Results results) {
        String etcd = results.etcd();
        Row single = perSecond("puts per second, one at a time", "stores", "put@1");
        Row atomic = perSecond("atomic writes of 8 keys per second, 256 in flight", "stores", "txn@256");
        List<Ratio> ratios = List.of(
                new Ratio(single, etcd, "etcd"),
                new Ratio(perSecond("puts per second, 1,000 in flight", "stores", "put@1000"), etcd, "etcd"),
                new Ratio(
                        perSecond("linearizable gets per second, 1,000 in flight", "stores", "get@1000"), etcd, "etcd"),
                new Ratio(atomic, etcd, "etcd"),
                new Ratio(memory("resident memory of an empty member", "idle"), etcd, "etcd"),
                new Ratio(memory("resident memory of a member after the puts", "put@1000"), etcd, "etcd"),
                new Ratio(memory("resident memory of a member after the atomic writes", "txn@256"), etcd, "etcd"),
                new Ratio(perSecond("puts per second, store larger than memory", "large", "put@1000"), etcd, "etcd"),
                new Ratio(perSecond("gets per second, store larger than memory", "large", "get@1000"), etcd, "etcd"),
                new Ratio(single, "ZooKeeper", "zookeeper"),
                new Ratio(atomic, "ZooKeeper", "zookeeper"),
                new Ratio(
                        perSecond("serializable transactions per second, derived from TPC-C", "tpcc"),
                        "PostgreSQL",
                        "quorum"),
                new Ratio(perSecond("two-phase commits per second", "transfers"), "Narayana", "narayana"));
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of("measurement", "peer", "ratis-kv divided by the peer"));
        for (Ratio ratio : ratios) {
            Figure figure =
                    ratio.row().in(results, "ours").dividedBy(ratio.row().in(results, ratio.label()));
            cells.add(List.of(ratio.row().title(), ratio.peer(), figure.format(2)));
        }
        return new Table("overview", cells, 2, List.of(), List.of());
    }

    private static Row memory(String title, String workload) {
        return Row.of(title, "stores", RESIDENT_MAX, workload);
    }

    private static Row perSecond(String title, String benchmark, String... labels) {
        return Row.of(title, benchmark, PER_SECOND, labels);
    }
}
