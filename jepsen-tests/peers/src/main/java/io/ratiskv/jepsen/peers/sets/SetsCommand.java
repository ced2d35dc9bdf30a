package io.ratiskv.jepsen.peers.sets;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.peers.harness.BenchCluster;
import io.ratiskv.jepsen.peers.harness.ClusterBenchmark;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.outbox.AccountDatabase;
import io.ratiskv.jepsen.peers.outbox.AccountDatabase.Engine;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.sync.TableSync;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures the wait for a position of a table set, and its throughput beside single-table jobs. */
@Command(
        name = "sets",
        header = "Measures table sets: the wait for a position, and throughput beside single-table jobs.",
        description = {
            "An order changes four rows of three tables, which are copied to another database of the same server."
                    + " Rounds alternate between a set and a capture and follower for each table. Each measurement has"
                    + " its own warm-up, and takes up to seven minutes on each database.",
            ""
        })
public final class SetsCommand extends ClusterBenchmark {
    /** With this many writers, the pools stay within MySQL's default of 151 connections. */
    private static final int WRITERS_MAX = 40;

    private static final int LATENCY_WARM_UP_RATE = 1_000;
    private static final String DATABASE = "database";

    private enum Measurement {
        LATENCY,
        SMALL,
        BULK;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    @Option(
            names = "--databases",
            split = ",",
            defaultValue = "postgresql,mysql",
            paramLabel = "NAME",
            description = "Databases to measure: postgresql, mysql (mysqld on the PATH) or mariadb (mariadbd).")
    private List<Engine> engines = List.of();

    @Option(
            names = "--measure",
            split = ",",
            defaultValue = "small,bulk,latency",
            paramLabel = "NAME",
            description = "What to measure: latency (from a commit until a waiting reader continues), small (throughput"
                    + " with one order in each transaction) or bulk (with one transaction of 5,000 orders).")
    private List<Measurement> measurements = List.of();

    @Option(names = "--writers", paramLabel = "N", description = "Number of concurrent small transactions.")
    private int writers = 16;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds of each throughput measurement.")
    private int rounds = 3;

    @Option(names = "--rate", paramLabel = "N", description = "Transactions per second while latency is measured.")
    private int rate = 20;

    private final List<Sample> latency = new ArrayList<>();
    private final List<Sample> throughput = new ArrayList<>();
    private final List<Sample> throughputRounds = new ArrayList<>();

    @Override
    protected void validate() {
        super.validate();
        requireBetweenOneAnd("--writers", writers, WRITERS_MAX);
        requireAtLeast("--rounds", rounds, 1);
        requireAtLeast("--rate", rate, 1);
        engines.forEach(Engine::requireInstalled);
        if (fullOrQuick(true, false)) {
            Machine.requireDisk(Path.of(System.getProperty("java.io.tmpdir")), "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR");
        }
    }

    @Override
    protected List<Table> measure() throws Exception {
        try (BenchCluster cluster = start("sets", defaultSize(), ClusterSpec::ownSessions);
                KvClient store = KvClient.builder()
                        .endpoints(cluster.cluster().endpoints().split(",", -1))
                        .build()) {
            for (Engine engine : EnumSet.copyOf(engines)) {
                progress("Starting " + engine + " and warming up.");
                try (AccountDatabase server = AccountDatabase.start(engine, 1);
                        CopiedShop set = new CopiedShop(server, engine, CopiedShop.Jobs.SET, writers);
                        CopiedShop single = new CopiedShop(server, engine, CopiedShop.Jobs.SINGLE_TABLES, writers)) {
                    for (Measurement measurement : measurements) {
                        if (measurement == Measurement.LATENCY) {
                            latency.add(logged(measureLatency(set, store)
                                    .labeled(DATABASE, engine)
                                    .labeled("jobs", set.jobs())));
                        } else {
                            compareThroughput(engine, measurement, set, single, store);
                        }
                        save(tables());
                    }
                }
            }
        }
        return tables();
    }

    private Sample measureLatency(CopiedShop set, KvClient store) throws Exception {
        try (TableSync sync = set.startJobs(store)) {
            Compilers.warmUp(timing().warmUp(), time -> WaitLatency.measure(set, sync, LATENCY_WARM_UP_RATE, time));
            WaitLatency.measure(set, sync, rate, timing().settle());
            return WaitLatency.measure(set, sync, rate, timing().measured());
        }
    }

    private void compareThroughput(
            Engine engine, Measurement measurement, CopiedShop set, CopiedShop single, KvClient store)
            throws Exception {
        // Small transactions run the same code, and fill the tables as the rounds do.
        for (CopiedShop shop : List.of(set, single)) {
            Compilers.warmUp(timing().warmUp().dividedBy(2), time -> copy(Measurement.SMALL, shop, store, time));
        }
        List<Sample> ofSet = new ArrayList<>();
        List<Sample> ofSingle = new ArrayList<>();
        for (int round = 1; round <= fullOrQuick(rounds, 1); round++) {
            for (CopiedShop shop : round % 2 == 0 ? List.of(set, single) : List.of(single, set)) {
                Sample sample = copy(measurement, shop, store, timing().measured())
                        .labeled(DATABASE, engine)
                        .labeled("transactions", measurement)
                        .labeled("jobs", shop.jobs());
                (shop.jobs() == CopiedShop.Jobs.SET ? ofSet : ofSingle).add(sample);
                throughputRounds.add(logged(sample.labeled("round", round)));
            }
        }
        throughput.addAll(SetComparison.rows(ofSingle, ofSet));
    }

    /** Only the measured jobs run, so that the others use no CPU time. */
    private Sample copy(Measurement measurement, CopiedShop shop, KvClient store, Duration duration) throws Exception {
        try (TableSync sync = shop.startJobs(store)) {
            CopyThroughput.ofSmallTransactions(shop, writers, timing().settle());
            return measurement == Measurement.SMALL
                    ? CopyThroughput.ofSmallTransactions(shop, writers, duration)
                    : CopyThroughput.ofOneTransaction(shop, fullOrQuick(CopiedShop.ACCOUNTS, 500));
        }
    }

    private List<Table> tables() {
        List<Table> tables = new ArrayList<>();
        if (!latency.isEmpty()) {
            tables.add(Table.of("Latency from a commit until a waiting reader continues.", latency, List.of()));
        }
        if (!throughput.isEmpty()) {
            String title =
                    "Rows that arrive in the copy; medians of " + Metric.format(fullOrQuick(rounds, 1)) + " rounds.";
            tables.add(Table.of(title, throughput, List.of()).computedFrom(throughputRounds));
        }
        return tables;
    }
}
