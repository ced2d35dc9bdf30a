package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.cluster.Hosts;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Named plans that concentrate workloads and faults on one subject. {@code ./check faults} runs each of them. */
public enum Preset {
    /** Watches while leaders fail, connections break, history is compacted and snapshots are installed. */
    WATCH,
    /** Leases while the leader changes every second or two and clocks jump by an hour. */
    LEASES,
    /** Recovery without an operator after addresses change and disks are lost, swapped or outdated. */
    HEALING;

    public RunPlan plan(long seed) {
        String name = name().toLowerCase(Locale.ROOT);
        return switch (this) {
            case WATCH ->
                RunPlan.of(name, seed, List.of("watch"))
                        .lasting(Duration.ofMinutes(3))
                        .faults(
                                List.of(
                                        "kill-leader",
                                        "pause-leader",
                                        "proxy-cut",
                                        "proxy-silence",
                                        "compact",
                                        "snapshot-install"),
                                Duration.ofSeconds(4))
                        // A short log makes a lagging member need a snapshot.
                        .setting("raft.log-segment-bytes", "8MiB")
                        .setting("raft.log-preserved-entries", "0");
            case LEASES ->
                RunPlan.of(name, seed, List.of("lease"))
                        .lasting(Duration.ofMinutes(3))
                        .faults(List.of("pause-leader", "clock-hour"), Duration.ofMillis(700))
                        .opsPerSecond(120)
                        // Every pause outlasts the election timeout, and so replaces the leader.
                        .setting("raft.election-timeout-min", "250ms")
                        .setting("raft.election-timeout-max", "500ms");
            case HEALING ->
                RunPlan.of(name, seed, List.of("register", "ledger"))
                        .lasting(Duration.ofMinutes(6))
                        .faults(
                                List.of(
                                        "dns",
                                        "wipe-one",
                                        "wipe-leader",
                                        "swap-disks",
                                        "stale-disk",
                                        "remove-member",
                                        "snapshot-now"),
                                Duration.ofSeconds(8))
                        .onHosts(Hosts.unavailable().isEmpty())
                        .hostNames(true)
                        .opsPerSecond(100);
        };
    }
}
