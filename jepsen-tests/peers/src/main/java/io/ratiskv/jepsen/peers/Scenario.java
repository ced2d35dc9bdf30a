package io.ratiskv.jepsen.peers;

import io.ratiskv.cli.bench.load.Kind;
import io.ratiskv.cli.bench.load.Workload;
import io.ratiskv.jepsen.peers.store.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of {@code --workloads}. {@code put@64} is a closed loop with 64 operations in flight, {@code watch@16x100}
 * keeps 16 puts in flight for 100 watchers, {@code load} fills an empty cluster, and {@code failover} kills the leader.
 *
 * @param workload what the load generator runs; empty for {@code load} and {@code failover}
 * @param watchers the number of watchers, or 0 if the workload is not a watch
 * @param first whether the workload is the first on a new cluster, without a warm-up, as in {@code first:put@1}
 */
record Scenario(String name, Optional<Workload> workload, int watchers, boolean first) {
    static final Scenario LOAD = new Scenario("load", Optional.empty(), 0, false);

    static final String ALL_NAMES =
            "put:20/s put@1 put@64 put@256 put@1000 put@4000 get@1 get@64 get@1000 local-get@256 mixed@1000"
                    + " cas@1000 txn@256 add@64 transact@64"
                    + " watch@16x100 watch@16x1000 queue@1 queue@64 queue@1000 first:put@1 first:put:20/s load failover";

    private static final String FIRST = "first";

    private static final String SLOW = "slow:";
    private static final String HALF = ":half";

    private static final Pattern WATCH = Pattern.compile("watch@(\\d{1,6})x(\\d{1,6})");
    private static final int WATCHERS_MAX = 100_000;

    /** The scenarios that run by default. */
    static final List<Scenario> ALL =
            Arrays.stream(ALL_NAMES.split(" ")).map(Scenario::parse).toList();

    /**
     * Parses a comma-separated list. An entry is a scenario, a kind such as {@code put} that selects all default
     * scenarios of that kind, or {@code all}.
     *
     * @throws IllegalArgumentException if an entry is invalid
     */
    static List<Scenario> parseAll(String list) {
        List<Scenario> scenarios = new ArrayList<>();
        for (String entry : list.split(",", -1)) {
            List<Scenario> group = ALL.stream()
                    .filter(scenario -> entry.equals("all") || scenario.kind().equals(entry))
                    .toList();
            scenarios.addAll(group.isEmpty() ? List.of(parse(entry)) : group);
        }
        return scenarios.stream().distinct().toList();
    }

    static Scenario parse(String name) {
        if (name.equals(LOAD.name)) {
            return LOAD;
        }
        Scenario failover = new Scenario(name, Optional.empty(), 0, false);
        if (failover.fault().isPresent()) {
            return failover;
        }
        if (name.startsWith(FIRST + ":")) {
            Scenario warm = parse(name.substring(FIRST.length() + 1));
            if (warm.workload.isEmpty()
                    || warm.watchers > 0
                    || warm.first
                    || warm.hasSlowReads()
                    || warm.isAtHalfPeak()) {
                throw new IllegalArgumentException("workload '" + name
                        + "' is invalid; first: precedes a workload other than a watch, as in first:put@1");
            }
            return new Scenario(name, warm.workload, 0, true);
        }
        if (name.startsWith(SLOW)) {
            Scenario fast = parse(Workload.parse(name.substring(SLOW.length())).typed());
            return new Scenario(name, fast.workload, 0, false);
        }
        if (name.endsWith(HALF)) {
            // EtcdPeaks replaces the rate.
            return new Scenario(name, parse(name.replace(HALF, ":1/s")).workload, 0, false);
        }
        Matcher watch = WATCH.matcher(name);
        if (watch.matches()) {
            int watchers = Integer.parseInt(watch.group(2));
            if (watchers < 1 || watchers > WATCHERS_MAX) {
                throw new IllegalArgumentException(
                        "workload '" + name + "' must have 1 to " + WATCHERS_MAX + " watchers");
            }
            return new Scenario(name, Optional.of(Workload.parse("watch@" + watch.group(1))), watchers, false);
        }
        Workload workload = Workload.parse(name);
        if (workload.kind() == Kind.WATCH) {
            throw new IllegalArgumentException("workload '" + name
                    + "' lacks the number of watchers; for example, watch@16x100 keeps 16 puts in flight for"
                    + " 100 watchers");
        }
        return new Scenario(name, Optional.of(workload), 0, false);
    }

    /** Returns how the leader fails; empty unless this is a {@code failover} scenario. */
    Optional<LeaderFault> fault() {
        return Arrays.stream(LeaderFault.values())
                .filter(fault -> fault.workload.equals(name))
                .findFirst();
    }

    /** Returns whether the members' disks delay reads, as in {@code slow:put@1000}. */
    boolean hasSlowReads() {
        return name.startsWith(SLOW);
    }

    /** Returns whether this is an open loop at half of etcd's peak throughput, as in {@code txn:half}. */
    boolean isAtHalfPeak() {
        return name.endsWith(HALF);
    }

    boolean needsHosts() {
        return name.equals(LeaderFault.ISOLATED.workload);
    }

    boolean runsOn(Store store) {
        return store.supports(workload.map(Workload::kind))
                && (!hasSlowReads() || store.withSlowReads().isPresent());
    }

    private String kind() {
        return first ? FIRST : workload.map(w -> w.kind().typed()).orElse(name);
    }
}
