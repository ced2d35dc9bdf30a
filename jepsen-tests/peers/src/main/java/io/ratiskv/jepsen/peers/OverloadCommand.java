package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Data;
import io.ratiskv.cli.bench.load.Target;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import io.ratiskv.jepsen.peers.store.Tenant;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures a {@link LightService} that holds a lock, while a neighbor overloads the cluster in several ways. */
@Command(
        name = "overload",
        header = "Measures a light service beside a neighbor that overloads the cluster.",
        description = {
            "The service has a lock of 10 s, a consumer, a watch and 20 writes a second. The neighbor runs, in turn, an"
                    + " import, full scans, transactions on one key, and one delete of all its keys.",
            ""
        })
final class OverloadCommand extends Benchmark {
    private static final Duration LOCK_TTL = Duration.ofSeconds(10);

    /** The limit of a transaction in both stores. */
    private static final int ROWS = 128;

    private static final int PAGE = 10_000;

    @Mixin
    private final StoreOptions selected = new StoreOptions();

    @Option(names = "--keys", paramLabel = "N", description = "Number of keys that the neighbor writes and deletes.")
    private int keys = 100_000;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Least duration of the unmeasured load. From 10 s on, it continues until the JIT compilers are idle.")
    private double warmUp = 30;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measurement.")
    private double seconds = ComparisonPlan.SUSTAINED_SECONDS;

    @Option(
            names = "--neighbors",
            split = ",",
            defaultValue = "import,scans,hot-key,delete",
            paramLabel = "NAME",
            description = "What the neighbor does: import, scans, hot-key or delete.")
    private List<String> names = List.of();

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds on each cluster.")
    private int rounds = 1;

    /**
     * A closed loop of requests.
     *
     * @param request makes a request on a lane, and returns the number of keys that it has processed
     */
    private record Neighbor(String name, int lanes, boolean repeats, IntFunction<CompletableFuture<Integer>> request) {}

    @Override
    protected void validate() {
        requireAtLeast("--keys", keys, ROWS);
        requireAtLeast("--warm-up", warmUp, 0);
        requireAtLeast("--seconds", seconds, 1);
        requireAtLeast("--rounds", rounds, 1);
        if (!List.of("import", "scans", "hot-key", "delete").containsAll(names)) {
            throw new IllegalArgumentException(
                    "--neighbors accepts import, scans, hot-key and delete, but is " + String.join(",", names));
        }
        selected.stores();
    }

    @Override
    protected List<Table> measure() throws Exception {
        List<Sample> samples = new ArrayList<>();
        List<String> versions = new ArrayList<>();
        for (Map.Entry<String, Store> store : selected.stores().entrySet()) {
            measureStore(store.getKey(), store.getValue(), samples);
            versions.add(store.getKey() + ": " + store.getValue().version());
        }
        return List.of(Table.of("A light service beside a neighbor, on 3 members.", samples, versions));
    }

    private void measureStore(String name, Store store, List<Sample> samples) throws Exception {
        Data data = new Data(Data.PREFIX, keys, ClusterSize.KEY_SIZE, 64, 1);
        try (StoreCluster cluster = store.start(directory().resolve(name));
                Target heavy = cluster.connect(data, StoreCluster.Access.LEADER);
                Target light = cluster.connect(LightService.DATA, StoreCluster.Access.LEADER);
                Tenant holder = cluster.tenant();
                Tenant cleaner = cluster.tenant()) {
            LightService service = new LightService(light);
            AtomicInteger row = new AtomicInteger();
            AtomicInteger page = new AtomicInteger();
            IntFunction<CompletableFuture<Integer>> write = lane -> write(heavy, lane, advance(row, ROWS));
            List<Neighbor> neighbors = Stream.of(
                            new Neighbor("import", 256, true, write),
                            new Neighbor("scans", 8, true, lane -> heavy.range(lane, advance(page, PAGE), PAGE)),
                            new Neighbor(
                                    "hot-key",
                                    64,
                                    true,
                                    lane -> heavy.transact(lane).thenApply(done -> 1)),
                            new Neighbor("delete", 1, false, lane -> delete(cleaner, data)))
                    .filter(neighbor -> names.contains(neighbor.name()))
                    .toList();
            List<Neighbor> repeating =
                    neighbors.stream().filter(Neighbor::repeats).toList();
            load(write);
            if (!repeating.isEmpty()) {
                Compilers.warmUp(duration(store.compilesWhileRunning() ? warmUp : warmUp / 3), time -> {
                    for (Neighbor neighbor : repeating) {
                        beside(neighbor, service, time.toMillis() / 1e3 / repeating.size());
                    }
                });
            }
            AtomicInteger locks = new AtomicInteger();
            for (int round = 1; round <= rounds; round++) {
                for (Neighbor neighbor : neighbors) {
                    Sample sample = Windows.undisturbed(() -> {
                        Sample measured = holding(holder, "locks/" + locks.incrementAndGet(), neighbor, service);
                        if (!neighbor.repeats()) {
                            load(write);
                        }
                        // For a peer, failed calls and a lost lock are results.
                        return measured.withError(measured.error().filter(any -> !name.equals(StoreOptions.ETCD)));
                    });
                    samples.add(logged(sample.labeled("store", name)
                            .labeled("round", round)
                            .labeled("neighbor", neighbor.name())));
                }
            }
        }
    }

    /** Measures the service while it holds a new lock. */
    private Sample holding(Tenant holder, String lock, Neighbor neighbor, LightService service) throws Exception {
        BooleanSupplier held = holder.lock(lock, LOCK_TTL);
        long term = holder.term();
        Sample sample = Windows.observed(() -> beside(neighbor, service, seconds));
        boolean lost = !held.getAsBoolean();
        return sample.with(Metric.LOCKS_LOST, lost ? 1 : 0)
                .with(Metric.ELECTIONS, (double) (holder.term() - term))
                .withError(lost ? Optional.of("the lock was lost") : sample.error());
    }

    /** Writes all of the neighbor's keys. */
    private void load(IntFunction<CompletableFuture<Integer>> write) throws Exception {
        for (int loaded = 0; loaded < keys; loaded += 16 * ROWS) {
            CompletableFuture.allOf(IntStream.range(0, 16).mapToObj(write).toArray(CompletableFuture<?>[]::new))
                    .get(1, TimeUnit.MINUTES);
        }
    }

    private CompletableFuture<Integer> delete(Tenant cleaner, Data data) {
        return CompletableFuture.supplyAsync(() -> {
            cleaner.delete(data.key(0), data.key(keys));
            return keys;
        });
    }

    /** Returns a position in the keys, and moves it on, or back to the start. */
    private int advance(AtomicInteger position, int step) {
        return position.getAndUpdate(now -> now + step < keys ? now + step : 0);
    }

    private CompletableFuture<Integer> write(Target target, int lane, int first) {
        int[] rows = IntStream.range(first, Math.min(keys, first + ROWS)).toArray();
        return target.txn(lane, rows, IntStream.range(0, rows.length).toArray()).thenApply(done -> rows.length);
    }

    private static Sample beside(Neighbor neighbor, LightService service, double time) throws Exception {
        Loop loop = new Loop(neighbor, System.nanoTime() + duration(time).toNanos(), new LongAdder(), new LongAdder());
        long start = System.nanoTime();
        CompletableFuture<Long> ended = CompletableFuture.allOf(IntStream.range(0, neighbor.lanes())
                        .mapToObj(lane -> loop.run(lane, new CompletableFuture<>()))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> System.nanoTime());
        Sample sample = service.run(duration(time));
        long nanos = ended.get(1, TimeUnit.MINUTES) - start;
        return sample.with(Metric.NEIGHBOR_KEYS, loop.keys().doubleValue() * 1e9 / nanos)
                .with(Metric.NEIGHBOR_FAILED, loop.failed().doubleValue());
    }

    private record Loop(Neighbor neighbor, long endNanos, LongAdder keys, LongAdder failed) {
        /** Runs a lane, and returns the future that it completes at its end. */
        CompletableFuture<Boolean> run(int lane, CompletableFuture<Boolean> ended) {
            neighbor.request().apply(lane).whenComplete((count, failure) -> {
                keys.add(failure == null ? count : 0);
                failed.add(failure == null ? 0 : 1);
                if (!neighbor.repeats() || endNanos - System.nanoTime() <= 0) {
                    ended.complete(true);
                } else if (failure == null) {
                    run(lane, ended);
                } else {
                    CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS)
                            .execute(() -> run(lane, ended));
                }
            });
            return ended;
        }
    }
}
