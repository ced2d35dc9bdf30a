package io.ratiskv.jepsen.peers.page;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One call of {@code bin/peers}, which measures one round. It is the unit that is recorded or repeated.
 *
 * @param store the store that it measures, or {@link #TOGETHER}
 */
record Step(String benchmark, String store, int round, List<String> arguments) {
    static final int ROUNDS = 3;

    /** Stands for the store if a benchmark alternates between its subjects. */
    static final String TOGETHER = "all";

    /**
     * A benchmark's command line, in which {@code %s} is the store.
     *
     * @param full further options of the real run
     * @param quick those that only check that it works
     */
    private record Benchmark(String name, List<String> stores, String command, String full, String quick) {}

    private static final List<String> WITH_ETCD = List.of("ours", "etcd");
    private static final List<String> WITH_BOTH = List.of("ours", "etcd", "zookeeper");
    private static final String BRIEFLY = "--keys=1000 --warm-up=0 --settle=1 --seconds=1";

    private static final List<Benchmark> BENCHMARKS = List.of(
            new Benchmark("disk", List.of(TOGETHER), "fsync", "", ""),
            new Benchmark(
                    "stores",
                    WITH_BOTH,
                    "--stores=%s --rounds=1 --workloads=put@1,put@1000,get@1000,txn@256,put:3000/s:random",
                    "--keys=600000 --settle=5",
                    BRIEFLY),
            new Benchmark(
                    "large",
                    WITH_ETCD,
                    "--stores=%s --rounds=1 --workloads=put@1000,get@1000 --value-size=1024 --memory=2048",
                    "--keys=2500000 --settle=5",
                    BRIEFLY),
            new Benchmark(
                    "zones",
                    WITH_ETCD,
                    "--stores=%s --rounds=1 --round-trip=2ms --workloads=put:200/s:random,get:200/s:random",
                    "--keys=1000 --settle=2",
                    BRIEFLY),
            new Benchmark(
                    "failover",
                    WITH_ETCD,
                    "--stores=%s --rounds=1 --workloads=failover,failover:frozen,failover:isolated,failover:disk",
                    "--trials=1",
                    "--trials=1"),
            new Benchmark(
                    "locks",
                    WITH_BOTH,
                    "locks --stores=%s --rounds=1 --workloads=free@1,free@32,contended@8",
                    "",
                    "--warm-up=0 --seconds=2"),
            new Benchmark(
                    "tpcc",
                    List.of("ours", "quorum"),
                    "tpcc --stores=%s --rounds=1 --threads=16",
                    "--warm-up=60",
                    "--quick"),
            new Benchmark("overload", WITH_ETCD, "overload --stores=%s", "", "--keys=1000 --warm-up=0 --seconds=1"),
            new Benchmark(
                    "outbox",
                    List.of(TOGETHER),
                    "outbox --databases=postgresql --rounds=1",
                    "--backlog=100000",
                    "--quick"),
            new Benchmark(
                    "sets",
                    List.of(TOGETHER),
                    "sets --databases=postgresql --rounds=1 --measure=small,latency",
                    "--warm-up=30",
                    "--quick"),
            new Benchmark(
                    "transfers",
                    List.of("ours", "narayana"),
                    "transfers --managers=%s --no-recovery --outstanding=16,1",
                    "--warm-up=30",
                    "--warm-up=0 --seconds=2"),
            new Benchmark("young", List.of(TOGETHER), "young --periods=2", "--idle=30", "--idle=1 --seconds=1"));

    /**
     * Returns all steps. The stores of a benchmark follow each other, so that a ratio compares the same state of the
     * machine, and their order rotates from round to round.
     */
    static List<Step> all(boolean quick) {
        List<Step> steps = new ArrayList<>();
        for (int round = 1; round <= (quick ? 1 : ROUNDS); round++) {
            for (Benchmark benchmark : BENCHMARKS) {
                List<String> stores = new ArrayList<>(benchmark.stores());
                Collections.rotate(stores, 1 - round);
                for (String store : stores) {
                    String line = benchmark.command().replace("%s", store) + " "
                            + (quick ? benchmark.quick() : benchmark.full());
                    steps.add(new Step(
                            benchmark.name(), store, round, List.of(line.strip().split(" ", -1))));
                }
            }
        }
        return steps;
    }

    @Override
    public String toString() {
        return benchmark + (store.equals(TOGETHER) ? "" : " of " + store) + ", round " + round;
    }
}
