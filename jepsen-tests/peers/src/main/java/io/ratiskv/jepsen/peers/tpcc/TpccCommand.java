package io.ratiskv.jepsen.peers.tpcc;

import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Machine;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.tpcc.Terminals.Call;
import io.ratiskv.testing.database.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures a workload derived from TPC-C on ratis-kv and on PostgreSQL, and checks the data afterwards. */
@Command(
        name = "tpcc",
        header = "Compares transactions with PostgreSQL's, on a workload derived from TPC-C.",
        description = {
            "Runs the five transactions of TPC-C on each store in turn, and then checks the consistency conditions."
                    + " The population is smaller and there is no think time, so the results are not comparable with"
                    + " published TPC-C results.",
            ""
        })
public final class TpccCommand extends Benchmark {
    private static final String OURS = "ours";
    private static final String SINGLE = "postgresql";
    private static final String QUORUM = "quorum";
    private static final String READ_COMMITTED = "quorum-read-committed";
    private static final List<String> STORES = List.of(OURS, SINGLE, QUORUM, READ_COMMITTED);

    private static final String MEMBER_HEAP = "1g";
    private static final int CUSTOMERS = 100;
    private static final int ITEMS = 10_000;

    /** Each thread needs one of PostgreSQL's 200 connections. */
    private static final int THREADS_MAX = 128;

    /** Plans must find rows by their keys, because a scan of a small table takes a predicate lock on all of it. */
    private static final List<String> POSTGRES_SETTINGS = List.of(
            "shared_buffers = '256MB'",
            "enable_seqscan = off",
            "enable_hashjoin = off",
            "enable_mergejoin = off",
            "random_page_cost = 1.1",
            "plan_cache_mode = force_generic_plan",
            "jit = off",
            "max_pred_locks_per_transaction = 1024",
            "max_pred_locks_per_page = 64",
            "log_min_messages = fatal");

    @Option(
            names = "--stores",
            split = ",",
            paramLabel = "NAME",
            description = "Stores to measure: ours (three members), postgresql (one server, SERIALIZABLE), quorum (the"
                    + " same with a synchronous quorum of two standbys) or quorum-read-committed.")
    private List<String> stores = new ArrayList<>(STORES);

    @Option(
            names = "--threads",
            split = ",",
            defaultValue = "1,16,64",
            paramLabel = "N",
            description = "Numbers of concurrent transactions.")
    private List<Integer> threads = List.of();

    @Option(names = "--warehouses", paramLabel = "N", description = "Number of warehouses. Fewer cause more conflicts.")
    private int warehouses = 4;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Least duration of the load before the first measurement. PostgreSQL gets a sixth of it. From 10 s on,"
                            + " it continues until the JIT compilers are idle.")
    private double warmUpSeconds = 90;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measurement.")
    private double seconds = 30;

    @Option(names = "--rounds", paramLabel = "N", description = "Measurements for each store and number of threads.")
    private int rounds = 3;

    @Option(
            names = "--quick",
            description = "Run a very small version to check that the benchmark works. Its results are meaningless.")
    private boolean quick;

    private final List<Sample> throughput = new ArrayList<>();
    private final List<Sample> throughputRounds = new ArrayList<>();
    private final List<Sample> roundTrips = new ArrayList<>();
    private final List<Sample> consistency = new ArrayList<>();

    @Override
    protected void validate() {
        threads.forEach(count -> requireBetweenOneAnd("--threads", count, THREADS_MAX));
        requireAtLeast("--warehouses", warehouses, 1);
        requireAtLeast("--warm-up", warmUpSeconds, 0);
        requireAtLeast("--seconds", seconds, 0.1);
        requireAtLeast("--rounds", rounds, 1);
        if (!STORES.containsAll(stores)) {
            throw new IllegalArgumentException(
                    "--stores accepts " + String.join(", ", STORES) + ", but is " + String.join(",", stores));
        }
        if (quick) {
            threads = List.of(4);
            warmUpSeconds = 0;
            seconds = 1;
            rounds = 1;
        } else {
            Machine.requireDisk(Path.of(System.getProperty("java.io.tmpdir")), "JDK_JAVA_OPTIONS=-Djava.io.tmpdir=DIR");
        }
    }

    @Override
    protected List<Table> measure() throws Exception {
        for (String store : stores) {
            if (store.equals(OURS)) {
                measureCluster();
            } else {
                measurePostgres(store);
            }
        }
        return List.of(
                Table.of(
                                "Transactions, in the round with the median throughput.",
                                throughput,
                                List.of("Failed calls are those of all rounds."))
                        .computedFrom(throughputRounds),
                Table.of(
                        "Sequential round trips of the calls without a conflict.",
                        roundTrips,
                        List.of("Requests for a turn on contended keys are not counted.")),
                Table.of("Consistency conditions and failed calls, including the warm-up.", consistency, List.of()));
    }

    private void measureCluster() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterSpec.named("tpcc").root(directory()).productionJvm(MEMBER_HEAP));
                KvShop shop = new KvShop(cluster.endpoints())) {
            measureShop(OURS, shop, duration(warmUpSeconds));
        }
    }

    private void measurePostgres(String store) throws Exception {
        try (PostgresServer primary = PostgresServer.start(0)) {
            for (String setting : POSTGRES_SETTINGS) {
                primary.execute("ALTER SYSTEM SET " + setting);
            }
            if (store.equals(SINGLE)) {
                primary.restart();
                measurePrimary(store, primary);
                return;
            }
            // As in Raft, a commit waits until two of the three servers have synced it. Starting a replica restarts the
            // primary, which applies the settings.
            primary.execute("ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (*)'");
            try (PostgresServer first = primary.startReplica();
                    PostgresServer second = primary.startReplica()) {
                primary.awaitReplayOn(first);
                primary.awaitReplayOn(second);
                primary.execute("DO $$ BEGIN ASSERT (SELECT count(*) FROM pg_stat_replication"
                        + " WHERE sync_state = 'quorum') = 2, 'the standbys are not synchronous'; END $$");
                measurePrimary(store, primary);
            }
        }
    }

    private void measurePrimary(String store, PostgresServer primary) throws Exception {
        int isolation = store.equals(READ_COMMITTED)
                ? Connection.TRANSACTION_READ_COMMITTED
                : Connection.TRANSACTION_SERIALIZABLE;
        try (SqlShop shop = new SqlShop(primary, isolation, Collections.max(threads))) {
            measureShop(store, shop, duration(warmUpSeconds / 6));
        }
    }

    private void measureShop(String store, Shop shop, Duration warmUp) throws Exception {
        Population.Size size = quick ? Population.Size.TINY : new Population.Size(warehouses, CUSTOMERS, ITEMS);
        shop.load(new Population(size, 0).rows());
        Terminals terminals = new Terminals(shop, size);
        // Few threads leave CPU time to the JIT compilers. All threads then prepare the statements of each connection.
        int most = Collections.max(threads);
        List<Call> all = new ArrayList<>(terminals.run(Math.min(4, most), warmUp.dividedBy(2)));
        all.addAll(terminals.run(most, warmUp.dividedBy(2)));
        Compilers.continueUntilIdle(warmUp, time -> all.addAll(terminals.run(most, time)));

        Sample named = Sample.EMPTY.labeled("store", store);
        Map<Integer, List<Sample>> byThreads = new TreeMap<>();
        for (int round = 1; round <= rounds; round++) {
            for (int count : threads) {
                Sample sample = Windows.undisturbed(() -> Windows.observed(() -> {
                    List<Call> calls = terminals.run(count, duration(seconds));
                    all.addAll(calls);
                    return summary(named.labeled("threads", count), calls);
                }));
                byThreads.computeIfAbsent(count, _ -> new ArrayList<>()).add(sample);
                throughputRounds.add(logged(sample.labeled("round", round)));
            }
        }
        byThreads.values().forEach(samples -> throughput.add(median(samples)));
        addRoundTrips(named, all);

        all.stream()
                .flatMap(call -> call.failure().stream())
                .findFirst()
                .ifPresent(failure -> progress("A call to " + store + " has failed: " + failure));
        Set<String> violated = Conditions.violated(shop, size, terminals);
        consistency.add(logged(named.labeled("conditions", violated.isEmpty() ? "hold" : "violated")
                .with(Metric.COUNT, all.size())
                .with(Metric.FAILED, (double) terminals.failed())
                .withError(violated.isEmpty() ? Optional.empty() : Optional.of("violated conditions: " + violated))));
    }

    private Sample summary(Sample labels, List<Call> calls) {
        long[] nanos = calls.stream().mapToLong(Call::nanos).sorted().toArray();
        long completed = calls.stream()
                .filter(call -> !call.late() && call.failure().isEmpty())
                .count();
        long failed = calls.stream().filter(call -> call.failure().isPresent()).count();
        return labels.with(Metric.PER_SECOND, completed / seconds)
                .with(Metric.P50, nanos[nanos.length / 2] / 1e6)
                .with(Metric.P99, nanos[(int) (nanos.length * 0.99)] / 1e6)
                .with(Metric.ATTEMPTS, mean(calls, CallCost::attempts))
                .with(Metric.ROUND_TRIPS, mean(calls, CallCost::roundTrips))
                .with(Metric.FAILED, (double) failed);
    }

    private static Sample median(List<Sample> samples) {
        List<Sample> sorted = samples.stream()
                .sorted(Comparator.comparingDouble(sample -> sample.value(Metric.PER_SECOND)))
                .toList();
        double failed = samples.stream()
                .mapToDouble(sample -> sample.value(Metric.FAILED))
                .sum();
        return sorted.get(sorted.size() / 2)
                .with(Metric.SLOWEST_ROUND, sorted.get(0).value(Metric.PER_SECOND))
                .with(Metric.FASTEST_ROUND, sorted.get(sorted.size() - 1).value(Metric.PER_SECOND))
                .with(Metric.FAILED, failed);
    }

    private void addRoundTrips(Sample labels, List<Call> calls) {
        Map<Terminals.Kind, List<Call>> byKind = calls.stream()
                .filter(call -> call.cost().attempts() == 1 && call.failure().isEmpty())
                .collect(Collectors.groupingBy(Call::kind, TreeMap::new, Collectors.toList()));
        byKind.forEach((kind, own) -> {
            String name = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
            roundTrips.add(
                    labels.labeled("transaction", name).with(Metric.ROUND_TRIPS, mean(own, CallCost::roundTrips)));
        });
    }

    private static double mean(List<Call> calls, ToIntFunction<CallCost> quantity) {
        return calls.stream().map(Call::cost).mapToInt(quantity).average().orElseThrow();
    }
}
