package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.cluster.ShippedPrograms;
import io.ratiskv.jepsen.peers.harness.Benchmark;
import io.ratiskv.jepsen.peers.harness.Compilers;
import io.ratiskv.jepsen.peers.harness.Windows;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.report.Sample;
import io.ratiskv.jepsen.peers.report.Table;
import io.ratiskv.jepsen.peers.store.GatewayStore;
import io.ratiskv.jepsen.peers.store.Locker;
import io.ratiskv.jepsen.peers.store.RatisKvStore;
import io.ratiskv.jepsen.peers.store.Store;
import io.ratiskv.jepsen.peers.store.StoreCluster;
import io.ratiskv.jepsen.peers.store.ZooKeeperStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help.Visibility;
import picocli.CommandLine.Option;

/** Measures how many locks the threads of one client acquire and release. */
@Command(
        name = "locks",
        header = "Compares locks with those of Curator on ZooKeeper, and of etcd.",
        description = {
            "Threads of one client acquire and release locks as fast as they can. With free@N, each of N threads"
                    + " has its own lock; with contended@N, they share one; with new-name@N, each lock is used once.",
            ""
        })
final class LocksCommand extends Benchmark {
    @Option(
            names = "--stores",
            split = ",",
            defaultValue = "ours,zookeeper,etcd",
            paramLabel = "NAME",
            description = "Stores to measure: ours, gateway, zookeeper or etcd.")
    private List<String> stores = List.of();

    @Option(
            names = "--workloads",
            split = ",",
            defaultValue = "free@32,new-name@32,contended@8,contended@1000,free@1",
            paramLabel = "NAME",
            description = "Workloads to run.")
    private List<String> workloads = List.of();

    @Option(
            names = "--etcd",
            paramLabel = "FILE",
            showDefaultValue = Visibility.NEVER,
            description = "The etcd server binary. Default: etcd on the PATH")
    private @Nullable Path etcd;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            description =
                    "Least duration of the unmeasured load. From 10 s on, it continues until the JIT compilers are idle.")
    private double warmUp = 45;

    @Option(names = "--seconds", paramLabel = "SECONDS", description = "Duration of each measurement.")
    private double seconds = ComparisonPlan.SUSTAINED_SECONDS;

    @Option(names = "--rounds", paramLabel = "N", description = "Number of rounds. Each round starts new clusters.")
    private int rounds = 3;

    @Option(
            names = "--windows",
            paramLabel = "N",
            description = "Number of measurements of each workload on a warm cluster. Each counts as a round.")
    private int windows = 1;

    private final AtomicLong names = new AtomicLong();

    @Override
    protected void validate() {
        requireAtLeast("--warm-up", warmUp, 0);
        requireAtLeast("--seconds", seconds, 1);
        requireAtLeast("--rounds", rounds, 1);
        requireAtLeast("--windows", windows, 1);
        for (String workload : workloads) {
            if (!workload.matches("(free|contended|new-name)@[1-9]\\d{0,3}")) {
                throw new IllegalArgumentException(
                        "--workloads accepts free@N, contended@N and new-name@N with N below 10,000, but not '"
                                + workload + "'");
            }
        }
        stores.forEach(this::store);
    }

    private Store store(String name) {
        return switch (name) {
            case "ours" -> RatisKvStore.product("1g");
            case "gateway" -> new GatewayStore(name, ShippedPrograms.THIS_BUILD, "1g");
            case "zookeeper" -> new ZooKeeperStore("2g");
            case "etcd" -> PeersCommand.etcdStore(etcd);
            default ->
                throw new IllegalArgumentException(
                        "--stores accepts ours, gateway, zookeeper and etcd, but not '" + name + "'");
        };
    }

    @Override
    protected List<Table> measure() throws Exception {
        List<Sample> samples = new ArrayList<>();
        for (int round = 1; round <= rounds; round++) {
            for (String name : stores) {
                Store store = store(name);
                try (StoreCluster cluster = store.start(directory().resolve(name));
                        Locker locker = cluster.locker()) {
                    // The client of etcd is a JVM too.
                    Compilers.warmUp(duration(store.compilesWhileRunning() ? warmUp : warmUp / 3), time -> {
                        for (String workload : workloads) {
                            run(locker, workload, time.toMillis() / 1e3 / workloads.size());
                        }
                    });
                    for (int counted = (round - 1) * windows + 1; counted <= round * windows; counted++) {
                        for (String workload : workloads) {
                            Sample sample =
                                    Windows.undisturbed(() -> Windows.observed(() -> run(locker, workload, seconds)));
                            samples.add(logged(StoreComparison.labeled(sample, name, counted, workload)));
                        }
                    }
                }
            }
        }
        return List.of(new StoreComparison(samples)
                .table(stores.stream()
                        .map(name -> name + ": " + store(name).version())
                        .toList()));
    }

    private Sample run(Locker locker, String workload, double time) throws Exception {
        int threads = Integer.parseInt(workload.substring(workload.indexOf('@') + 1));
        AtomicLong completed = new AtomicLong();
        long end = System.nanoTime() + duration(time).toNanos();
        List<Callable<Boolean>> loops = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            String own = workload.startsWith("free") ? workload + "-" + i : workload;
            loops.add(() -> {
                while (end - System.nanoTime() > 0) {
                    String name = workload.startsWith("new-name") ? "order-" + names.incrementAndGet() : own;
                    try (AutoCloseable ignored = locker.lock(name)) {
                        completed.addAndGet(end - System.nanoTime() > 0 ? 1 : 0);
                    }
                }
                return true;
            });
        }
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        try {
            for (Future<Boolean> loop : pool.invokeAll(loops)) {
                loop.get();
            }
        } finally {
            pool.shutdownNow();
        }
        return Sample.EMPTY.with(Metric.PER_SECOND, completed.doubleValue() / time);
    }
}
