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
        List<Ratio> ratios = List.of(
                new Ratio(Row.of("puts per second, 1,000 in flight", "stores", PER_SECOND, "put@1000"), etcd, "etcd"),
                new Ratio(
                        Row.of("linearizable gets per second, 1,000 in flight", "stores", PER_SECOND, "get@1000"),
                        etcd,
                        "etcd"),
                new Ratio(
                        Row.of("atomic writes of 8 keys per second, 256 in flight", "stores", PER_SECOND, "txn@256"),
                        etcd,
                        "etcd"),
                new Ratio(Row.of("puts per second, one at a time", "stores", PER_SECOND, "put@1"), etcd, "etcd"),
                new Ratio(
                        Row.of("memory of the largest member under these loads", "stores", RESIDENT_MAX, "txn@256"),
                        etcd,
                        "etcd"),
                new Ratio(
                        Row.of("puts per second, store larger than memory", "large", PER_SECOND, "put@1000"),
                        etcd,
                        "etcd"),
                new Ratio(
                        Row.of("gets per second, store larger than memory", "large", PER_SECOND, "get@1000"),
                        etcd,
                        "etcd"),
                new Ratio(
                        Row.of("puts per second, one at a time", "stores", PER_SECOND, "put@1"),
                        "ZooKeeper",
                        "zookeeper"),
                new Ratio(
                        Row.of("transactions per second, derived from TPC-C", "tpcc", PER_SECOND),
                        "PostgreSQL",
                        "quorum"),
                new Ratio(Row.of("two-phase commits per second", "transfers", PER_SECOND), "Narayana", "narayana"));
        List<List<String>> cells = new ArrayList<>();
        cells.add(List.of("measurement", "peer", "ratis-kv divided by the peer"));
        for (Ratio ratio : ratios) {
            Figure figure =
                    ratio.row().in(results, "ours").dividedBy(ratio.row().in(results, ratio.label()));
            cells.add(List.of(ratio.row().title(), ratio.peer(), figure.format(2)));
        }
        return new Table("overview", cells, 2, List.of(), List.of());
    }
}
