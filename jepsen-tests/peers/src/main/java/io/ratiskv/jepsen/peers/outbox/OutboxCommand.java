package io.ratiskv.jepsen.peers.outbox;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.harness.Timing;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.OutboxTable;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Compares the outbox with the database's own commit rate and with gruelbox transaction-outbox, and measures its
 * latency and its relay's memory.
 */
@Command(
        name = "outbox",
        header = "Compares the outbox with the database's limit and with transaction-outbox.",
        description = {
            "Writers update a row and send a message in each transaction. Rounds alternate between an outbox table"
                    + " without a relay (the limit), the outbox of ratis-kv without and with keep-relayed, and"
                    + " gruelbox transaction-outbox, and count"
                    + " the messages that arrive in the queue. Then measures the latency from commit to handler, and a"
                    + " relay's rate and memory with a large backlog. Takes about 30 minutes.",
            ""
        })
public final class OutboxCommand extends ClusterBenchmark {
    /** With this many writers and threads, the pool stays within MySQL's default of 151 connections. */
    private static final int WRITERS_MAX = 50;

    private static final int GRUELBOX_THREADS_MAX = 40;

    /** Transactions per second in the unmeasured run before the latency measurements. */
    private static final int LATENCY_WARM_UP_RATE = 200;

    private enum Variant {
        LIMIT(ThroughputComparison.LIMIT),
        OURS("ours"),
        OURS_KEEPING("ours, keep-relayed"),
        OURS_WAKING("ours, wake"),
        GRUELBOX("gruelbox");

        private final String label;

        Variant(String label) {
            this.label = label;
        }
    }

    private static final List<Variant> THROUGHPUT_VARIANTS =
            List.of(Variant.LIMIT, Variant.OURS, Variant.OURS_KEEPING, Variant.GRUELBOX);
    private static final List<Variant> LATENCY_VARIANTS = List.of(Variant.OURS, Variant.OURS_WAKING, Variant.GRUELBOX);

    @Option(
            names = "--databases",
            split = ",",
            defaultValue = "postgresql,mysql",
            paramLabel = "NAME",
            description = "Databases to measure: postgresql, mysql (mysqld on the PATH) or mariadb (mariadbd).")
    private List<AccountDatabase.Engine> engines = List.of();

    @Option(names = "--writers", paramLabel = "N", description = "Number of concurrent transactions.")
    private int writers = 16;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds on each database.")
    private int rounds = 4;

    @Option(names = "--rate", paramLabel = "N", description = "Transactions per second while latency is measured.")
    private int rate = 50;

    @Option(
            names = "--backlog",
            paramLabel = "ROWS",
            description = "Number of rows that wait for the relay; 0 skips that measurement.")
    private int backlog = 1_000_000;

    @Option(
            names = "--gruelbox-threads",
            paramLabel = "N",
            description = "Number of threads on which transaction-outbox sends.")
    private int gruelboxThreads = 32;

    private final List<Sample> throughput = new ArrayList<>();
    private final List<Sample> latency = new ArrayList<>();
    private final List<Sample> drain = new ArrayList<>();

    @Override
    protected void validate() {
        super.validate();
        requireBetweenOneAnd("--writers", writers, WRITERS_MAX);
        requireBetweenOneAnd("--gruelbox-threads", gruelboxThreads, GRUELBOX_THREADS_MAX);
        requireAtLeast("--rounds", rounds, 1);
        requireAtLeast("--rate", rate, 1);
        if (backlog != 0) {
            requireAtLeast("--backlog", backlog, AccountDatabase.ACCOUNTS);
        }
        engines.forEach(AccountDatabase.Engine::requireInstalled);
        if (fullOrQuick(true, false)) {
            Machine.requireDisk(Path.of(System.getProperty("java.io.tmpdir")), "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR");
        }
    }

    @Override
    protected List<Table> measure() throws Exception {
        // A writer that sends for transaction-outbox holds two connections, and a relay borrows up to three.
        int connections = 2 * writers + gruelboxThreads + 3;
        try (BenchCluster cluster = start("outbox", defaultSize(), ClusterSpec::ownSessions);
                KvClient store = KvClient.builder()
                        .endpoints(cluster.cluster().endpoints().split(",", -1))
                        .build()) {
            for (AccountDatabase.Engine engine : engines.stream().distinct().toList()) {
                progress("Starting " + engine + " and warming up.");
                try (AccountDatabase database = AccountDatabase.start(engine, connections)) {
                    compareThroughput(database, store, timing().warmUp());
                    compareLatency(database, store);
                    if (backlog != 0) {
                        Sample sample = BacklogDrain.measure(
                                database, cluster.cluster(), store.queues(), backlogRows(), timing().measured());
                        drain.add(logged(sample.labeled(ThroughputComparison.DATABASE, engine)));
                    }
                }
                save(tables());
            }
        }
        return tables();
    }

    private int backlogRows() {
        return fullOrQuick(backlog, AccountDatabase.ACCOUNTS);
    }

    private int roundCount() {
        return fullOrQuick(rounds, 1);
    }

    private List<Table> tables() {
        return Stream.of(
                        ThroughputComparison.table(
                                "Throughput of " + writers + " writers; medians of " + roundCount() + " rounds.",
                                throughput),
                        Table.of("Latency from commit to handler.", latency, List.of()),
                        Table.of(
                                "A relay that starts with " + Metric.format(backlogRows())
                                        + " rows and a maximum heap of " + BacklogDrain.HEAP_MEBIBYTES + " MiB.",
                                drain,
                                List.of()))
                .filter(table -> !table.samples().isEmpty())
                .toList();
    }

    private void compareThroughput(AccountDatabase database, KvClient store, Duration warmUp) throws Exception {
        List<Variant> order = new ArrayList<>(THROUGHPUT_VARIANTS);
        Compilers.warmUp(warmUp, duration -> {
            for (Variant variant : order) {
                write(variant, database, store, Duration.ZERO, duration.dividedBy(order.size()));
            }
        });
        for (int round = 1; round <= roundCount(); round++) {
            for (Variant variant : order) {
                Sample sample = Windows.undisturbed(
                        () -> write(variant, database, store, timing().settle(), timing().measured()));
                throughput.add(logged(labeled(sample, database, variant).labeled(ThroughputComparison.ROUND, round)));
            }
            Collections.rotate(order, -1);
        }
    }

    /** Runs the writers, and then waits until all of their messages have arrived. */
    private Sample write(Variant variant, AccountDatabase database, KvClient store, Duration settle, Duration measured)
            throws Exception {
        try (BenchQueue queue = new BenchQueue(store.queues());
                Sender sender = open(variant, database, store);
                Writers load = new Writers(sender, writers)) {
            TimeUnit.NANOSECONDS.sleep(settle.toNanos());
            Reading first = Reading.of(queue, load);
            Sample observed = Windows.observed(() -> {
                TimeUnit.NANOSECONDS.sleep(measured.toNanos());
                return Sample.EMPTY;
            });
            Reading last = Reading.of(queue, load);
            double seconds = (last.nanos() - first.nanos()) / 1e9;
            Sample sample = observed.with(Metric.COMMITS, (last.commits() - first.commits()) / seconds);
            long commits = load.stop();
            if (variant == Variant.LIMIT) {
                database.execute("TRUNCATE TABLE unrelayed");
                return sample;
            }
            long arrived = queue.awaitSize(commits);
            return sample.with(Metric.MESSAGES, (last.messages() - first.messages()) / seconds)
                    .with(Metric.BACKLOG, (double) Math.max(0, last.commits() - last.messages()))
                    .withError(
                            arrived == commits
                                    ? Optional.empty()
                                    : Optional.of(arrived + " messages arrived for " + commits + " commits"));
        }
    }

    private record Reading(long messages, long commits, long nanos) {
        static Reading of(BenchQueue queue, Writers load) {
            return new Reading(queue.size(), load.commits(), System.nanoTime());
        }
    }

    private void compareLatency(AccountDatabase database, KvClient store) throws Exception {
        // No consumer has run during the throughput rounds, so the first sender would be measured with cold code.
        try (Sender sender = open(Variant.OURS, database, store)) {
            Compilers.warmUp(
                    timing().warmUp().dividedBy(THROUGHPUT_VARIANTS.size()),
                    duration -> HandlerLatency.measure(
                            sender,
                            store.queues(),
                            LATENCY_WARM_UP_RATE,
                            new Timing(Duration.ZERO, Duration.ZERO, duration)));
        }
        for (int round = 1; round <= roundCount(); round++) {
            for (Variant variant : LATENCY_VARIANTS) {
                try (Sender sender = open(variant, database, store)) {
                    Sample sample = Windows.undisturbed(() ->
                            Windows.observed(() -> HandlerLatency.measure(sender, store.queues(), rate, timing())));
                    latency.add(logged(labeled(sample, database, variant).labeled(ThroughputComparison.ROUND, round)));
                }
            }
        }
    }

    private Sender open(Variant variant, AccountDatabase database, KvClient store) {
        return switch (variant) {
            case LIMIT ->
                new RatisKvSender(
                        database.pool(),
                        Outbox.withoutRelay(
                                OutboxTable.of("unrelayed", database.pool()).table("unrelayed")),
                        false);
            case OURS, OURS_WAKING ->
                new RatisKvSender(
                        database.pool(),
                        Outbox.of(
                                store,
                                OutboxTable.of(database.engine().toString(), database.pool())
                                        .keepRelayed(Duration.ZERO)),
                        variant == Variant.OURS_WAKING);
            case OURS_KEEPING ->
                new RatisKvSender(
                        database.pool(),
                        Outbox.of(
                                store,
                                OutboxTable.of(database.engine() + "-kept", database.pool())
                                        .table("kept")
                                        .keepRelayed(Duration.ofDays(1))),
                        false);
            case GRUELBOX -> new GruelboxSender(database, store.queues(), gruelboxThreads);
        };
    }

    private static Sample labeled(Sample sample, AccountDatabase database, Variant variant) {
        return sample.labeled(ThroughputComparison.DATABASE, database.engine())
                .labeled(ThroughputComparison.SENDER, variant.label);
    }
}
