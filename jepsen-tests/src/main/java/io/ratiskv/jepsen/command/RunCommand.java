package io.ratiskv.jepsen.command;

import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.run.Preset;
import io.ratiskv.jepsen.run.Progress;
import io.ratiskv.jepsen.run.Reports;
import io.ratiskv.jepsen.run.RunOutcome;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.jepsen.run.Runner;
import io.ratiskv.jepsen.workload.Workloads;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bin/jepsen run}. A long run is split into rounds, each with its own cluster and seed. A round's
 * history is checked, reported and discarded before the next round starts, so memory use is bounded.
 */
@Command(
        name = "run",
        description = "Runs workloads under faults, checks their histories and writes a report for each round.",
        sortOptions = false,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:All checks passed.",
            "1:A guarantee was violated.",
            "2:The arguments are invalid.",
            "3:A round was inconclusive twice: too few calls or faults took effect, or a checker reached a limit."
        })
final class RunCommand implements Callable<Integer> {
    enum Namespaces {
        YES,
        NO,
        AUTO
    }

    @Spec
    CommandSpec spec;

    @Mixin
    HelpOption help = new HelpOption();

    @Option(
            names = "--preset",
            paramLabel = "NAME",
            description = "Takes the defaults of the other options from a preset: ${COMPLETION-CANDIDATES}.")
    @Nullable
    Preset preset;

    @Option(names = "--minutes", paramLabel = "N", description = "How long faults are drawn at random. Default: 1.")
    @Nullable
    Long minutes;

    @Option(names = "--seconds", paramLabel = "N", description = "The same in seconds.")
    @Nullable
    Long seconds;

    @Option(
            names = "--round-seconds",
            paramLabel = "N",
            description =
                    "The maximum duration of a round. Each round has a new cluster and the next seed. Default: 180.")
    long roundSeconds = 180;

    @Option(names = "--members", paramLabel = "N", description = "1, 3 or 5. Default: 3.")
    int members = 3;

    @Option(names = "--workloads", paramLabel = "NAME", split = ",", description = "Default: all.")
    @Nullable
    List<String> workloads;

    @Option(
            names = "--faults",
            paramLabel = "NAME",
            split = ",",
            description = "Faults and groups of faults, or none. -NAME removes one. A round lasts until each fault that"
                    + " is named individually has left evidence. Default: process.")
    @Nullable
    List<String> faults;

    @Option(
            names = "--interval-ms",
            paramLabel = "N",
            description = "The mean time between the starts of two faults. Default: 5000.")
    @Nullable
    Long intervalMillis;

    @Option(
            names = "--hosts",
            paramLabel = "yes|no|auto",
            description = "Runs each member in a network namespace, which needs root. Default: auto (if possible).")
    @Nullable
    Namespaces hosts;

    @Option(
            names = "--host-names",
            description = "Addresses members by host name. Enables the dns faults and disables the proxy faults.")
    boolean hostNames;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "Calls per second of all workloads together; 0 is unlimited. Default: 400.")
    @Nullable
    Double rate;

    @Option(names = "--secure", description = "Uses TLS on all connections and requires client certificates.")
    boolean secure;

    @Option(names = "--setting", paramLabel = "KEY=VALUE", description = "A setting of every member. Repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(
            names = "--sabotage",
            paramLabel = "MUTANT",
            description = "Disables a mechanism in the members. The run should then find a violation.")
    String sabotage = "";

    @Option(
            names = "--seed",
            paramLabel = "N",
            description = "Determines all random choices. Default: derived from the clock, and printed.")
    long seed = System.currentTimeMillis() % 1_000_000;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description = "The directory below jepsen-tests/target/jepsen-runs. Default: run.")
    @Nullable
    String name;

    /** Lists the workloads and faults for the help. */
    static String[] namesHelp() {
        List<String> lines = new ArrayList<>(List.of("", "Workloads:", "  " + String.join(" ", Workloads.names()), ""));
        lines.add("Faults by group (the group network is partition, packets and proxy; all is every group):");
        Nemeses.groups().forEach((group, kinds) -> {
            if (!group.equals("all") && !group.equals("network")) {
                lines.add(String.format("  %-10s %s", group, String.join(" ", kinds)));
            }
        });
        return lines.toArray(String[]::new);
    }

    /** Returns the exit code of the worst round. */
    @Override
    public Integer call() {
        PrintWriter out = spec.commandLine().getOut();
        List<RunPlan> rounds = rounds();
        List<RunOutcome> outcomes = new ArrayList<>();
        for (RunPlan round : rounds) {
            out.printf(
                    Locale.ROOT,
                    "round %d of %d: seed %d, %d members, %d s, %d workloads, faults %s%n",
                    outcomes.size() + 1,
                    rounds.size(),
                    round.seed(),
                    round.members(),
                    round.duration().toSeconds(),
                    round.workloads().size(),
                    round.faults().isEmpty() ? "none" : String.join(",", round.faults()));
            outcomes.add(Runner.repeatIfInconclusive(round, attempt -> {
                RunOutcome outcome = new Runner(attempt, progress -> print(out, progress)).run();
                out.println(Reports.summary(outcome) + "report: " + Reports.write(outcome));
                return outcome.withoutCalls();
            }));
        }
        if (rounds.size() > 1) {
            out.println(Reports.lines(outcomes).stripTrailing());
        }
        return outcomes.stream()
                .map(RunOutcome::status)
                .max(Comparator.comparingInt(RunOutcome.Status::weight))
                .orElseThrow()
                .exitCode();
    }

    /** Splits the run into rounds of equal duration. */
    List<RunPlan> rounds() {
        try {
            RunPlan plan = plan();
            long total = seconds != null
                    ? seconds
                    : minutes != null ? minutes * 60 : plan.duration().toSeconds();
            if (total < 1 || roundSeconds < 1) {
                throw new IllegalArgumentException("the run and its rounds must last at least one second");
            }
            long count = (total + roundSeconds - 1) / roundSeconds;
            List<RunPlan> rounds = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                rounds.add(plan.named(count == 1 ? plan.name() : plan.name() + "-" + (i + 1))
                        .seed(seed + i)
                        .lasting(Duration.ofSeconds((total + count - 1) / count)));
            }
            Runner.validate(plan);
            return rounds;
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private RunPlan plan() {
        RunPlan defaults = preset != null
                ? preset.plan(seed)
                : RunPlan.of("run", seed, Workloads.names())
                        .faults(List.of("process"), Duration.ofSeconds(5))
                        .onHosts(Hosts.unavailable().isEmpty())
                        .opsPerSecond(400);
        RunPlan plan = defaults.named(name == null ? defaults.name() : name)
                .members(members)
                .faults(
                        faults == null
                                ? defaults.faults()
                                : faults.stream()
                                        .filter(fault -> !fault.equals("none"))
                                        .toList(),
                        intervalMillis == null ? defaults.faultInterval() : Duration.ofMillis(intervalMillis))
                .opsPerSecond(rate == null ? defaults.opsPerSecond() : rate)
                .hostNames(hostNames || defaults.hostNames())
                .secure(secure)
                .sabotage(sabotage);
        if (workloads != null) {
            plan = plan.workloads(workloads.equals(List.of("all")) ? Workloads.names() : workloads);
        }
        if (hosts != null) {
            plan = plan.onHosts(hosts == Namespaces.AUTO ? Hosts.unavailable().isEmpty() : hosts == Namespaces.YES);
        }
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            plan = plan.setting(setting.getKey(), setting.getValue());
        }
        return plan;
    }

    private static void print(PrintWriter out, Progress progress) {
        out.printf(
                Locale.ROOT,
                "%5d s %,8d calls  ok %,5d/s  fail %,4d/s  info %,4d/s  %s%n",
                progress.since().toSeconds(),
                progress.total().total(),
                progress.lastSecond().ok(),
                progress.lastSecond().fail(),
                progress.lastSecond().info(),
                progress.fault());
    }
}
