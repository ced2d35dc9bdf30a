package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.nemesis.Nemeses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Describes a run. A plan is immutable; its methods return modified copies.
 *
 * @param name the run's directory below {@code root}; an earlier run with this name is deleted at the start
 * @param root the directory that contains all runs
 * @param members 1, 3 or 5
 * @param seed determines all random choices of the workloads and the fault schedule
 * @param duration how long faults are drawn at random; the run then continues for its {@link #requiredFaults}
 * @param workloads names from {@link Workloads#names()}
 * @param faults names of faults and groups, as {@link Nemeses#names} accepts them
 * @param faultInterval the mean time between the starts of two faults
 * @param hosts whether each member runs in its own network namespace, which needs root, instead of on loopback
 * @param hostNames whether members are addressed by host name; enables the DNS faults and disables the proxy faults
 * @param opsPerSecond the maximum rate of all workloads together; with 0, only {@link #OPERATIONS_MAX} limits it
 * @param sabotage the mechanism that is disabled in the members, if any
 * @param settings settings of every member, which override those that all runs use
 * @param secure whether members use TLS and require client certificates
 */
public record RunPlan(
        String name,
        Path root,
        int members,
        long seed,
        Duration duration,
        List<String> workloads,
        List<String> faults,
        Duration faultInterval,
        boolean hosts,
        boolean hostNames,
        double opsPerSecond,
        Optional<String> sabotage,
        Map<String, String> settings,
        boolean secure) {
    /** The maximum number of calls that a run records. Workloads are paced to spread them over the whole duration. */
    public static final int OPERATIONS_MAX = 100_000;

    public RunPlan {
        workloads = List.copyOf(workloads);
        faults = List.copyOf(faults);
        // Map.copyOf would lose the order.
        settings = Collections.unmodifiableMap(new LinkedHashMap<>(settings));
        if (members != 1 && members != 3 && members != 5) {
            throw new IllegalArgumentException("members must be 1, 3 or 5, not " + members);
        }
        if (workloads.isEmpty()) {
            throw new IllegalArgumentException("a run without workloads proves nothing");
        }
        if (duration.isNegative() || duration.isZero() || duration.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("the duration must be positive and at most a day, not " + duration);
        }
        if (faultInterval.toMillis() < 100) {
            throw new IllegalArgumentException("the fault interval must be at least 100 ms, not " + faultInterval);
        }
        if (secure && hostNames) {
            throw new IllegalArgumentException(
                    "a secure run cannot use host names, because its certificates name fixed IP addresses");
        }
    }

    /** Returns a plan that runs these workloads for a minute on three members on loopback, without faults. */
    public static RunPlan of(String name, long seed, List<String> workloads) {
        return new RunPlan(
                name,
                Path.of(System.getProperty("jepsen.runs", "target/jepsen-runs")),
                3,
                seed,
                Duration.ofMinutes(1),
                workloads,
                List.of(),
                Duration.ofSeconds(5),
                false,
                false,
                0,
                Optional.empty(),
                Map.of(),
                false);
    }

    /** Returns the faults that are named individually, not only by their group. Each must leave evidence. */
    public List<String> requiredFaults() {
        Set<String> selected = Nemeses.names(String.join(",", faults));
        return faults.stream().filter(selected::contains).distinct().toList();
    }

    /** Returns the command that repeats this plan. It makes the same choices, but timing differs between runs. */
    public String command() {
        StringBuilder command = new StringBuilder("bin/jepsen run --seed=" + seed);
        command.append(" --seconds=" + Math.max(1, duration.toSeconds()))
                .append(" --round-seconds=86400")
                .append(" --members=" + members)
                .append(" --workloads=" + String.join(",", workloads))
                .append(" --faults=" + (faults.isEmpty() ? "none" : String.join(",", faults)))
                .append(" --interval-ms=" + faultInterval.toMillis())
                .append(" --hosts=" + (hosts ? "yes" : "no"))
                .append(" --rate=" + (long) opsPerSecond)
                .append(hostNames ? " --host-names" : "");
        settings.forEach((key, value) -> command.append(" --setting=" + key + "=" + value));
        sabotage.ifPresent(mechanism -> command.append(" --sabotage=" + mechanism));
        return command.append(secure ? " --secure" : "").toString();
    }

    public RunPlan named(String newName) {
        return with(copy -> copy.name = newName);
    }

    public RunPlan seed(long newSeed) {
        return with(copy -> copy.seed = newSeed);
    }

    public RunPlan members(int count) {
        return with(copy -> copy.members = count);
    }

    public RunPlan lasting(Duration newDuration) {
        return with(copy -> copy.duration = newDuration);
    }

    public RunPlan workloads(List<String> names) {
        return with(copy -> copy.workloads = names);
    }

    public RunPlan faults(List<String> names, Duration interval) {
        return with(copy -> {
            copy.faults = names;
            copy.faultInterval = interval;
        });
    }

    public RunPlan onHosts(boolean inNamespaces) {
        return with(copy -> copy.hosts = inNamespaces);
    }

    public RunPlan hostNames(boolean byName) {
        return with(copy -> copy.hostNames = byName);
    }

    public RunPlan opsPerSecond(double max) {
        return with(copy -> copy.opsPerSecond = max);
    }

    /** Disables this mechanism in the members; an empty name disables none. */
    public RunPlan sabotage(String mechanism) {
        return with(copy -> copy.sabotage = Optional.of(mechanism).filter(text -> !text.isEmpty()));
    }

    public RunPlan secure(boolean withCertificates) {
        return with(copy -> copy.secure = withCertificates);
    }

    /** Adds a setting of every member. */
    public RunPlan setting(String key, String value) {
        return with(copy -> copy.settings.put(key, value));
    }

    private RunPlan with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new RunPlan(
                copy.name,
                root,
                copy.members,
                copy.seed,
                copy.duration,
                copy.workloads,
                copy.faults,
                copy.faultInterval,
                copy.hosts,
                copy.hostNames,
                copy.opsPerSecond,
                copy.sabotage,
                copy.settings,
                copy.secure);
    }

    /** A mutable copy of the enclosing plan. */
    private final class Copy {
        String name = name();
        int members = members();
        long seed = seed();
        Duration duration = duration();
        List<String> workloads = workloads();
        List<String> faults = faults();
        Duration faultInterval = faultInterval();
        boolean hosts = hosts();
        boolean hostNames = hostNames();
        double opsPerSecond = opsPerSecond();
        Optional<String> sabotage = sabotage();
        final Map<String, String> settings = new LinkedHashMap<>(settings());
        boolean secure = secure();
    }
}
