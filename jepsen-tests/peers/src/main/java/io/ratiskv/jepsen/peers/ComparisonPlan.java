package io.ratiskv.jepsen.peers;

import io.ratiskv.jepsen.peers.harness.ClusterSize;
import io.ratiskv.jepsen.peers.harness.Timing;
import io.ratiskv.jepsen.peers.report.Metric;
import io.ratiskv.jepsen.peers.store.Store;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;

/**
 * The stores, scenarios and sizes of a comparison.
 *
 * @param roundTrips the round-trip times between members at which each scenario runs; empty for the loopback interface
 * @param windows the number of measurements of each workload on a warm cluster
 * @param firstTime how long a scenario without a warm-up runs
 * @param keys the number of keys that are written before the workloads start
 * @param loadKeys the number of keys that the {@code load} scenario writes
 * @param trials the number of leader failures in a {@code failover} scenario
 * @param memoryMebibytes the memory limit of each member, which includes its page cache
 * @param directory the directory for logs and data
 */
record ComparisonPlan(
        List<Store> stores,
        List<Scenario> scenarios,
        List<Duration> roundTrips,
        Timing timing,
        int windows,
        Duration firstTime,
        int keys,
        int valueSize,
        int loadKeys,
        int trials,
        OptionalInt memoryMebibytes,
        Path directory) {
    /** How often the warm-up cycles through the workloads. */
    static final int WARM_UP_PASSES = 3;

    /** The keys of a scenario without a warm-up. They are written beforehand, because ZooKeeper needs them. */
    static final int FIRST_KEYS = 1_000;

    /** The duration of a random read in a {@code slow:} scenario, which is typical of a network disk. */
    static final Duration SLOW_READ = Duration.ofMillis(1);

    /** A shorter measurement can miss the flushes, compactions and garbage collections that its load causes. */
    static final int SUSTAINED_SECONDS = 30;

    /** Enough to fill the caches of a store without a JIT compiler. */
    private static final Duration WARM_UP_NATIVE_MAX = Duration.ofSeconds(15);

    ComparisonPlan {
        stores = List.copyOf(stores);
        scenarios = List.copyOf(scenarios);
        roundTrips = List.copyOf(roundTrips);
    }

    /** Returns the stores in the order for a round. The order rotates, so that no store is always first. */
    List<Store> order(int round) {
        List<Store> order = new ArrayList<>(stores);
        Collections.rotate(order, 1 - round);
        return order;
    }

    Duration warmUpOf(Store store) {
        return store.compilesWhileRunning()
                ? timing.warmUp()
                : Collections.min(List.of(timing.warmUp(), WARM_UP_NATIVE_MAX));
    }

    /** Describes the method, and the version and settings of each store, for the report. */
    List<String> method() {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "Method: each round starts a new cluster of 3 members for each store, %s, with fsync on."
                        + " Workloads choose uniformly from %,d keys of %d bytes with values of %,d bytes. Each runs"
                        + " for %s s unmeasured and %s s measured. CPU time is the user and system time of all"
                        + " members.",
                roundTrips.isEmpty() ? "on loopback" : "with delayed packets between the members but not to clients",
                keys,
                ClusterSize.KEY_SIZE,
                valueSize,
                seconds(timing.settle()),
                seconds(timing.measured())));
        if (windows > 1) {
            lines.add("Each cluster is measured " + windows + " times, which count as rounds.");
        }
        memoryMebibytes.ifPresent(limit -> lines.add(String.format(
                Locale.ROOT, "After its start, each member may allocate %,d MiB, including its page cache.", limit)));
        if (timing.measured().toSeconds() < SUSTAINED_SECONDS) {
            lines.add("Measurements of less than " + SUSTAINED_SECONDS + " s can overstate sustained throughput.");
        }
        if (scenarios.stream().anyMatch(Scenario::first)) {
            lines.add(String.format(
                    Locale.ROOT,
                    "Each first: workload has a cluster of its own and no warm-up, apart from writing %,d keys. Only the members are"
                            + " new; the load generator's process serves the whole run.",
                    FIRST_KEYS));
        }
        for (Store store : stores) {
            lines.add(store.name() + ": " + store.version() + "; at least " + seconds(warmUpOf(store))
                    + " s of warm-up; " + String.join("; ", store.settings()));
        }
        return lines;
    }

    private static String seconds(Duration duration) {
        return Metric.format(duration.toMillis() / 1e3);
    }
}
