package io.ratiskv.jepsen.peers.page;

import static io.ratiskv.jepsen.peers.report.Metric.ATTEMPTS;
import static io.ratiskv.jepsen.peers.report.Metric.BACKLOG;
import static io.ratiskv.jepsen.peers.report.Metric.EVENT_P99;
import static io.ratiskv.jepsen.peers.report.Metric.FAILED;
import static io.ratiskv.jepsen.peers.report.Metric.GAP;
import static io.ratiskv.jepsen.peers.report.Metric.IDLE_GAP;
import static io.ratiskv.jepsen.peers.report.Metric.LOCKS_LOST;
import static io.ratiskv.jepsen.peers.report.Metric.MAX;
import static io.ratiskv.jepsen.peers.report.Metric.MESSAGES;
import static io.ratiskv.jepsen.peers.report.Metric.NEIGHBOR_KEYS;
import static io.ratiskv.jepsen.peers.report.Metric.P50;
import static io.ratiskv.jepsen.peers.report.Metric.P99;
import static io.ratiskv.jepsen.peers.report.Metric.P999;
import static io.ratiskv.jepsen.peers.report.Metric.PER_SECOND;
import static io.ratiskv.jepsen.peers.report.Metric.RATIO;
import static io.ratiskv.jepsen.peers.report.Metric.RESIDENT_MAX;

import io.ratiskv.jepsen.peers.page.PageTable.Column;
import io.ratiskv.jepsen.peers.page.PageTable.Row;
import java.util.List;

/** The published tables. Their labels are those that the benchmarks of each {@link Step} give their samples. */
final class PageTables {
    private static final Column OURS = Column.of("ratis-kv", "ours");
    private static final Column ETCD = Column.of("etcd", "etcd");
    private static final Column TO_ETCD = Column.ratio("Ratio to etcd", "ours", "etcd");
    private static final String STEADY_PUTS = "put:3000/s:random";

    private PageTables() {}

    /** @param periodSeconds the duration of a period of {@code bin/peers young} */
    static List<PageTable> all(int periodSeconds) {
        return List.of(
                disk(),
                stores(),
                large(),
                zones(),
                failover(),
                locks(),
                transactions(),
                neighbor(),
                outbox(),
                outboxLatency(),
                transfers(),
                young(periodSeconds));
    }

    private static PageTable disk() {
        return new PageTable(
                "disk",
                "The disk's latency in ms",
                List.of(Column.of("fsync", "fsync")),
                List.of(Row.of("p50", "disk", P50), Row.of("p99", "disk", P99)));
    }

    private static PageTable stores() {
        return new PageTable(
                "stores",
                "600,000 keys of 256 bytes",
                List.of(
                        OURS,
                        ETCD,
                        Column.of("ZooKeeper", "zookeeper"),
                        TO_ETCD,
                        Column.ratio("To ZooKeeper", "ours", "zookeeper")),
                List.of(
                        Row.of("`put@1`, per second", "stores", PER_SECOND, "put@1"),
                        Row.of("`put@1000`, per second", "stores", PER_SECOND, "put@1000"),
                        Row.of("`get@1000`, per second", "stores", PER_SECOND, "get@1000"),
                        Row.of("`txn@256`, per second", "stores", PER_SECOND, "txn@256"),
                        Row.of("3,000 puts a second: p50 in ms", "stores", P50, STEADY_PUTS),
                        Row.of("3,000 puts a second: p99.9 in ms", "stores", P999, STEADY_PUTS),
                        Row.of("Largest member in MiB, empty", "stores", RESIDENT_MAX, "idle"),
                        Row.of("Largest member in MiB, after `put@1000`", "stores", RESIDENT_MAX, "put@1000"),
                        Row.of("Largest member in MiB, after `txn@256`", "stores", RESIDENT_MAX, "txn@256")));
    }

    private static PageTable large() {
        return new PageTable(
                "large",
                "2,200,000 keys of 1 KiB, with 2 GiB for each member",
                List.of(OURS, ETCD, TO_ETCD),
                List.of(
                        Row.of("`put@1000`, per second", "large", PER_SECOND, "put@1000"),
                        Row.of("`get@1000`, per second", "large", PER_SECOND, "get@1000"),
                        Row.of("Largest member in MiB, after the gets", "large", RESIDENT_MAX, "get@1000")));
    }

    private static PageTable zones() {
        String puts = "put:200/s:random at 2 ms";
        return new PageTable(
                "zones",
                "Latency in ms, at a round trip of 2 ms",
                List.of(OURS, ETCD, TO_ETCD),
                List.of(
                        Row.of("200 puts a second: p50", "zones", P50, puts),
                        Row.of("200 puts a second: p99", "zones", P99, puts)));
    }

    private static PageTable failover() {
        return new PageTable(
                "failover",
                "Longest pause in s",
                List.of(OURS, ETCD),
                List.of(
                        Row.of("Killed: busy clients", "failover", GAP, "failover"),
                        Row.of("Killed: idle clients", "failover", IDLE_GAP, "failover"),
                        Row.of("Frozen: busy clients", "failover", GAP, "failover:frozen"),
                        Row.of("Frozen: idle clients", "failover", IDLE_GAP, "failover:frozen"),
                        Row.of("Cut off from the members: busy clients", "failover", GAP, "failover:isolated"),
                        Row.of("Cut off from the members: idle clients", "failover", IDLE_GAP, "failover:isolated"),
                        Row.of("Its disk completes no sync: busy clients", "failover", GAP, "failover:disk"),
                        Row.of("Its disk completes no sync: idle clients", "failover", IDLE_GAP, "failover:disk")));
    }

    private static PageTable locks() {
        return new PageTable(
                "locks",
                "Locks per second",
                List.of(OURS, Column.of("Curator", "zookeeper"), ETCD),
                List.of(
                        Row.of("1 thread", "locks", PER_SECOND, "free@1"),
                        Row.of("8 threads, one lock", "locks", PER_SECOND, "contended@8")));
    }

    private static PageTable transactions() {
        return new PageTable(
                "transactions",
                "16 threads",
                List.of(OURS, Column.of("PostgreSQL", "quorum"), Column.ratio("Ratio", "ours", "quorum")),
                List.of(
                        Row.of("Transactions per second", "tpcc", PER_SECOND),
                        Row.of("p50 in ms", "tpcc", P50),
                        Row.of("p99 in ms", "tpcc", P99),
                        Row.of("Attempts per call", "tpcc", ATTEMPTS)));
    }

    private static PageTable neighbor() {
        return new PageTable(
                "neighbor",
                "Beside a neighbor that",
                List.of(OURS, ETCD),
                List.of(
                        Row.of("imports: p99 of writes in ms", "overload", P99, "import"),
                        Row.of("imports: p99 of watch events in ms", "overload", EVENT_P99, "import"),
                        Row.of("imports: failed calls of the service", "overload", FAILED, "import"),
                        Row.of("imports: lost locks", "overload", LOCKS_LOST, "import"),
                        Row.of("imports: its own keys per second", "overload", NEIGHBOR_KEYS, "import"),
                        Row.of("deletes all its keys: longest write in ms", "overload", MAX, "delete")));
    }

    private static PageTable outbox() {
        return new PageTable(
                "outbox",
                "16 writers",
                List.of(
                        OURS,
                        Column.of("With `keep-relayed`", "ours, keep-relayed"),
                        Column.of("transaction-outbox", "gruelbox")),
                List.of(
                        Row.of("Messages per second that arrive", "outbox", MESSAGES),
                        Row.of("Ratio to the commits without a relay", "outbox", RATIO),
                        Row.of("Messages that wait at the end", "outbox", BACKLOG)));
    }

    private static PageTable outboxLatency() {
        return new PageTable(
                "outbox-latency",
                "From commit to handler, in ms",
                List.of(OURS, Column.of("With `wake`", "ours, wake"), Column.of("transaction-outbox", "gruelbox")),
                List.of(Row.of("p50", "outbox", P50), Row.of("p99", "outbox", P99)));
    }

    private static PageTable transfers() {
        return new PageTable(
                "transfers",
                "16 concurrent transfers",
                List.of(OURS, Column.of("Narayana", "narayana"), Column.ratio("Ratio", "ours", "narayana")),
                List.of(
                        Row.of("Per second", "transfers", PER_SECOND, "16"),
                        Row.of("p99 in ms", "transfers", P99, "16")));
    }

    private static PageTable young(int periodSeconds) {
        String first = periodSeconds + " s";
        return new PageTable(
                "young",
                "A new cluster with 20 puts a second",
                List.of(OURS, ETCD),
                List.of(
                        Row.of("First minute: p50 in ms", "young", P50, first),
                        Row.of("First minute: p99 in ms", "young", P99, first)));
    }
}
