package io.ratiskv.jepsen.peers.page;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * One call of {@code bin/peers}. It is the unit that is recorded, or repeated after an interruption.
 *
 * @param store the store that it measures, or {@link #TOGETHER}
 * @param round the first round that it measures
 */
record Step(String benchmark, String store, int round, List<String> arguments) {
    static final int ROUNDS = 3;

    /** Stands for the store if a benchmark alternates between its subjects. */
    static final String TOGETHER = "all";

    /** Whether the rounds of a benchmark share their servers. Loading and warming up take longer than most windows. */
    private enum Servers {
        NEW_IN_EACH_ROUND,
        SAME_IN_ALL_ROUNDS
    }

    /**
     * A benchmark's command line, in which {@code %s} is the store.
     *
     * @param full further options of the real run
     * @param quick those that only check that it works
     */
    private record Benchmark(
            String name, List<String> stores, Servers servers, String command, String full, String quick) {}

    private static final List<String> WITH_ETCD = List.of("ours", "etcd");
    private static final List<String> WITH_BOTH = List.of("ours", "etcd", "zookeeper");
    private static final String BRIEFLY = "--keys=1000 --warm-up=0 --settle=1 --seconds=1";

    private static final List<Benchmark> BENCHMARKS = List.of(
            new Benchmark("disk", List.of(TOGETHER), Servers.NEW_IN_EACH_ROUND, "fsync", "", ""),
            new Benchmark(
                    "large",
                    WITH_ETCD,
                    Servers.SAME_IN_ALL_ROUNDS,
                    "--stores=%s --rounds=1 --workloads=put@1000,get@1000 --value-size=1024 --memory=2048",
                    "--keys=2200000 --settle=2 --windows=3",
                    BRIEFLY),
            new Benchmark(
                    "stores",
                    WITH_BOTH,
                    Servers.NEW_IN_EACH_ROUND,
                    "--stores=%s --rounds=1 --workloads=put@1,put@1000,get@1000,txn@256,put:3000/s:random",
                    "--keys=600000 --settle=2",
                    BRIEFLY),
            new Benchmark(
                    "zones",
                    WITH_ETCD,
                    Servers.SAME_IN_ALL_ROUNDS,
                    "--stores=%s --rounds=1 --round-trip=2ms --workloads=put:200/s:random",
                    "--keys=1000 --settle=1 --windows=3",
                    BRIEFLY),
            new Benchmark(
                    "callers",
                    List.of("ours"),
                    Servers.SAME_IN_ALL_ROUNDS,
                    "--stores=%s --rounds=1 --workloads=put@64,get@1,get@64",
                    "--keys=100000 --settle=1 --windows=3",
                    BRIEFLY),
            new Benchmark(
                    "failover",
                    WITH_ETCD,
                    Servers.NEW_IN_EACH_ROUND,
                    "--stores=%s --rounds=1 --workloads=failover,failover:frozen,failover:isolated,failover:disk",
                    "--trials=1",
                    "--trials=1"),
            new Benchmark(
                    "young",
                    List.of(TOGETHER),
                    Servers.NEW_IN_EACH_ROUND,
                    "young --periods=1 --idle=1",
                    "",
                    "--seconds=1"),
            new Benchmark(
                    "tpcc",
                    List.of("ours", "quorum"),
                    Servers.SAME_IN_ALL_ROUNDS,
                    "tpcc --stores=%s --threads=16",
                    "--warm-up=60 --rounds=3",
                    "--quick"),
            new Benchmark(
                    "transfers",
                    List.of("ours", "narayana"),
                    Servers.SAME_IN_ALL_ROUNDS,
                    "transfers --managers=%s --no-recovery",
                    "--warm-up=30 --outstanding=16,16,16",
                    "--warm-up=0 --seconds=2 --outstanding=16"),
            new Benchmark(
                    "outbox",
                    List.of(TOGETHER),
                    Servers.SAME_IN_ALL_ROUNDS,
                    "outbox --databases=postgresql --backlog=0",
                    "--rounds=3",
                    "--quick"),
            new Benchmark(
                    "locks",
                    WITH_BOTH,
                    Servers.SAME_IN_ALL_ROUNDS,
                    "locks --stores=%s --rounds=1 --workloads=free@1,contended@8",
                    "--warm-up=30 --windows=3",
                    "--warm-up=0 --seconds=2"),
            new Benchmark(
                    "overload",
                    WITH_ETCD,
                    Servers.SAME_IN_ALL_ROUNDS,
                    "overload --stores=%s --neighbors=import,delete",
                    "--rounds=3",
                    "--keys=1000 --warm-up=0 --seconds=1"));

    /**
     * Returns all steps. The stores of a benchmark follow each other, so that a ratio compares about the same state of
     * the machine. If each round has new servers, their order rotates.
     */
    static List<Step> all(boolean quick) {
        List<Step> steps = new ArrayList<>();
        for (Benchmark benchmark : BENCHMARKS) {
            int calls = quick || benchmark.servers() == Servers.SAME_IN_ALL_ROUNDS ? 1 : ROUNDS;
            for (int round = 1; round <= calls; round++) {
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
