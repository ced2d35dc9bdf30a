package io.ratiskv.jepsen.peers.report;

import java.util.Locale;

/** A quantity that a benchmark reports. Tables show their columns in this order. */
public enum Metric {
    /** Successful operations per second; for a watch, events per second. */
    PER_SECOND("ops/s"),
    /** Transactions per second that a SQL database committed. */
    COMMITS("commits/s"),
    /** Messages per second that arrived in a queue. */
    MESSAGES("messages/s"),
    /** Messages per second, divided by the commits per second without a relay in the same round. */
    RATIO("ratio to limit"),
    /** Changed rows per second that arrived in a copy of their tables. */
    ROWS("rows/s"),
    /** The rows per second of a set, divided by those of single-table jobs in the same round. */
    SET_RATIO("ratio to single tables"),
    /** The throughput with slow reads, divided by that of the same workload and cluster without them. */
    SLOW_RATIO("ratio to fast reads"),
    /** The delayed reads of all members. Without any, the caches hold all data. */
    SLOW_READS("slow reads/s"),
    LOWEST_RATIO("min ratio"),
    HIGHEST_RATIO("max ratio"),
    /** Messages that were committed but not yet in their queue. */
    BACKLOG("backlog"),
    SLOWEST_ROUND("min ops/s"),
    FASTEST_ROUND("max ops/s"),
    /** The prediction of {@code kvctl plan}. */
    PREDICTED("predicted ops/s"),
    MEBIBYTES("MiB/s"),
    P50("p50 ms"),
    P50_TO_ETCD("p50 to etcd's"),
    PREDICTED_P50("predicted p50 ms"),
    P99("p99 ms"),
    PREDICTED_P99("predicted p99 ms"),
    P999("p99.9 ms"),
    MAX("max ms"),
    /** How often a transaction ran, on average. */
    ATTEMPTS("attempts"),
    /** The mean number of responses that a transaction waited for, one after another. */
    ROUND_TRIPS("round trips"),
    /** The CPU time of all members together. */
    CPU("server CPU µs/op"),
    /** The CPU time of an idle member, as the mean of a cluster's members. */
    IDLE_CPU("% of a core per member"),
    GENERATOR_CPU("client CPU µs/op"),
    /** The share of the machine's CPU time that neither the members nor the load generator used. */
    OTHER_CPU("other CPU %"),
    /** The share of the CPU time that the hypervisor gave to other machines, or spent on the virtual disk. */
    STOLEN_CPU("stolen CPU %"),
    /** The CPU time of the JIT compilers of all JVMs, which shows whether the warm-up was sufficient. */
    COMPILER_CPU("compilers, % of a core"),
    RESIDENT("resident MiB/member"),
    RESIDENT_MAX("largest member MiB"),
    /** The largest heap usage after a full garbage collection. */
    RELAY_HEAP("relay heap MiB"),
    RELAY_RESIDENT("relay resident MiB"),
    STORE("store MiB/member"),
    LOADED("loaded keys/s"),
    /** The time from starting all members, which were killed before, until each of them serves. */
    RESTART("restart s"),
    /** The longest time that a busy writer waits after the leader has failed. */
    GAP("gap s"),
    /** The same for a client that was idle when the leader failed. */
    IDLE_GAP("idle gap s"),
    EVENT_P99("watch p99 ms"),
    MESSAGE_P99("message p99 ms"),
    NEIGHBOR_KEYS("neighbor's keys/s"),
    NEIGHBOR_FAILED("neighbor's failures"),
    ELECTIONS("elections"),
    LOCKS_LOST("lock lost"),
    COUNT("count"),
    HEAP_BYTES("heap bytes each"),
    OFF_HEAP_BYTES("off-heap bytes each"),
    DISK_BYTES("disk bytes each"),
    FAILED("failed"),
    PREPARED("prepared at the crash"),
    RECOVERY("recovery s"),
    STILL_PREPARED("still prepared"),
    MONEY_MISSING("money missing");

    private final String label;

    Metric(String label) {
        this.label = label;
    }

    /** Returns the column heading, which includes the unit. */
    public String label() {
        return label;
    }

    /**
     * Returns whether this value makes its measurement unreliable. Stolen time has a higher limit, because a store that
     * syncs often can cause over 10 % of it through its virtual disk.
     */
    public boolean showsDisturbance(double value) {
        return (this == OTHER_CPU && value > Table.OTHER_CPU_MAX)
                || (this == STOLEN_CPU && value > Table.STOLEN_CPU_MAX);
    }

    /** Returns the name in JSON, such as {@code per_second}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Formats a value with about three significant digits, or as a whole number. */
    public static String format(double value) {
        double size = Math.abs(value);
        int decimals = size >= 100 || value == Math.rint(value) ? 0 : size >= 10 ? 1 : size >= 1 ? 2 : 3;
        return String.format(Locale.ROOT, "%,." + decimals + "f", value);
    }
}
