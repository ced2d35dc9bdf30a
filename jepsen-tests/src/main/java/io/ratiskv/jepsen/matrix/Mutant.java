package io.ratiskv.jepsen.matrix;

import io.ratiskv.jepsen.run.RunPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A member with one mechanism disabled, and the run that must detect it.
 *
 * @param name the name of the sabotage in {@code -Dratiskv.sabotage=}
 * @param breaks a description of the defect
 * @param workloads the workloads that should detect it
 * @param faults the faults that expose it; empty if none is needed
 * @param hosts whether those faults need network namespaces
 * @param rate the maximum calls per second of the workloads, or 0 for no limit
 * @param members the cluster size
 * @param settings member settings that make the defect appear within seconds
 * @param checkers the checkers, as {@code workload/checker} or {@code run/check}, of which one must report a violation;
 *     if empty, see {@link #isExpected}
 */
record Mutant(
        String name,
        String breaks,
        List<String> workloads,
        List<String> faults,
        boolean hosts,
        int rate,
        int members,
        Map<String, String> settings,
        List<String> checkers) {
    private static final Duration INTERVAL = Duration.ofSeconds(3);
    private static final Set<String> OF_THE_STATE = Set.of("run/same-state", "run/one-cluster", "run/revisions");

    Mutant {
        workloads = List.copyOf(workloads);
        faults = List.copyOf(faults);
        settings = Map.copyOf(settings);
        checkers = List.copyOf(checkers);
    }

    static Mutant of(String name, String breaks, String... workloads) {
        return new Mutant(name, breaks, List.of(workloads), List.of(), false, 0, 3, Map.of(), List.of());
    }

    Mutant under(String... kinds) {
        return new Mutant(name, breaks, workloads, List.of(kinds), hosts, rate, members, settings, checkers);
    }

    /** Faults of machines and disks. */
    Mutant onHosts(String... kinds) {
        return new Mutant(name, breaks, workloads, List.of(kinds), true, rate, members, settings, checkers);
    }

    Mutant atRate(int perSecond) {
        return new Mutant(name, breaks, workloads, faults, hosts, perSecond, members, settings, checkers);
    }

    /** Sets the cluster size. */
    Mutant amongst(int count) {
        return new Mutant(name, breaks, workloads, faults, hosts, rate, count, settings, checkers);
    }

    Mutant setting(String key, String value) {
        Map<String, String> more = new LinkedHashMap<>(settings);
        more.put(key, value);
        return new Mutant(name, breaks, workloads, faults, hosts, rate, members, more, checkers);
    }

    /**
     * Sets the checkers that must report a violation. A run that fails only for another reason has not caught this
     * mutant.
     */
    Mutant seenBy(String... names) {
        return new Mutant(name, breaks, workloads, faults, hosts, rate, members, settings, List.of(names));
    }

    /**
     * Returns whether a violation from this checker counts as catching the mutant. By default, any checker of calls or
     * of the state does.
     */
    boolean isExpected(String name) {
        return checkers.isEmpty() ? !name.startsWith("run/") || OF_THE_STATE.contains(name) : checkers.contains(name);
    }

    /** Its run with the sabotage. */
    RunPlan plan(long seed, Duration lasting) {
        return clean(seed, lasting).sabotage(name);
    }

    /** The same run without the sabotage, which must find nothing. */
    RunPlan clean(long seed, Duration lasting) {
        RunPlan plan = RunPlan.of("matrix-" + name, seed, new ArrayList<>(workloads))
                .members(members)
                .lasting(lasting)
                .faults(faults, INTERVAL)
                .opsPerSecond(rate)
                .onHosts(hosts);
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            plan = plan.setting(setting.getKey(), setting.getValue());
        }
        return plan;
    }
}
