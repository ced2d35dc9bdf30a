package io.ratiskv.jepsen.matrix;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.nemesis.FaultSpan;
import io.ratiskv.jepsen.run.RunOutcome;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.jepsen.run.Runner;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Runs each mutant until a checker catches it or its time budget is spent. It also runs the same plans without
 * sabotage, which must be valid.
 *
 * <p>Not thread-safe.
 */
public final class KillMatrix {
    /**
     * The durations of a mutant's successive runs, each with the next seed. Their sum, five minutes, is its budget. A
     * mutant that needs a rare race, or runs on a busy machine, can survive the first minute.
     */
    static final List<Duration> RUNS =
            LongStream.of(10, 20, 30, 60, 90, 90).mapToObj(Duration::ofSeconds).toList();

    /** The duration of each run without sabotage. */
    static final Duration CLEAN = Duration.ofSeconds(20);

    private final long firstSeed;
    private final Consumer<Trial> report;

    /** @param report called as soon as each trial completes */
    KillMatrix(long firstSeed, Consumer<Trial> report) {
        this.firstSeed = firstSeed;
        this.report = report;
    }

    /**
     * Runs each mutant until it is caught, then the same plans without sabotage, and prints the tables.
     *
     * @param names the mutants to run; all if empty
     * @param cleanSeeds the number of runs of each plan without sabotage
     * @return whether every mutant was caught and every clean run was valid
     * @throws IllegalArgumentException if a mutant does not exist
     */
    public static boolean run(Set<String> names, int cleanSeeds, long seed, PrintStream out) {
        List<Mutant> mutants = Mutants.named(names);
        MatrixTable table = new MatrixTable(out);
        KillMatrix matrix = new KillMatrix(seed, table::line);
        List<Trial> broken = mutants.stream().map(matrix::kill).toList();
        List<Trial> clean = matrix.clean(mutants, cleanSeeds);
        table.markdown(broken, clean);
        return broken.stream().allMatch(Trial::isAsExpected) && clean.stream().allMatch(Trial::isAsExpected);
    }

    /** Runs this mutant repeatedly until a checker reports a violation. */
    Trial kill(Mutant mutant) {
        double seconds = 0;
        Trial last = null;
        for (int i = 0; i < RUNS.size(); i++) {
            RunOutcome outcome = run(mutant.plan(firstSeed + i, RUNS.get(i)));
            seconds += seconds(outcome.took());
            last = trial(mutant, true, outcome, seconds);
            if (last.isAsExpected()) {
                break;
            }
        }
        Trial trial = Objects.requireNonNull(last);
        report.accept(trial);
        return trial;
    }

    /** Runs the plans without sabotage. Plans that differ only in the sabotage run once for each seed. */
    List<Trial> clean(List<Mutant> mutants, int seeds) {
        List<Trial> trials = new ArrayList<>();
        Set<RunPlan> done = new LinkedHashSet<>();
        for (Mutant mutant : mutants) {
            for (int i = 0; i < seeds; i++) {
                RunPlan plan = mutant.clean(firstSeed + i, CLEAN);
                if (done.add(plan.named(""))) {
                    RunOutcome outcome = Runner.repeatIfInconclusive(plan, KillMatrix::run);
                    Trial trial = trial(mutant, false, outcome, seconds(outcome.took()));
                    report.accept(trial);
                    trials.add(trial);
                }
            }
        }
        return trials;
    }

    /** A plan that cannot be run at all has caught nothing. */
    private static RunOutcome run(RunPlan plan) {
        try {
            return new Runner(plan, progress -> {}).run();
        } catch (RuntimeException e) {
            return new RunOutcome(
                    plan, plan.root(), Duration.ZERO, List.of(), List.of(), List.of(), List.of("not run: " + e));
        }
    }

    private static Trial trial(Mutant mutant, boolean sabotaged, RunOutcome outcome, double seconds) {
        List<String> caught = new ArrayList<>();
        List<String> others = new ArrayList<>();
        for (String checker : outcome.violated()) {
            (mutant.isExpected(checker) ? caught : others).add(checker);
        }
        return new Trial(
                mutant,
                sabotaged,
                outcome.plan().seed(),
                seconds,
                seconds(outcome.plan().duration()),
                caught,
                others,
                outcome.undecided(),
                firstViolation(outcome, caught.isEmpty() ? others : caught),
                outcome.calls(),
                outcome.faults().stream().map(FaultSpan::nemesis).toList(),
                outcome.skippedFaults());
    }

    /** The first violation that these checkers found. */
    private static String firstViolation(RunOutcome outcome, List<String> checkers) {
        return checkers.stream()
                .flatMap(checker -> outcome.verdictOf(checker).stream())
                .map(Verdict::violations)
                .flatMap(List::stream)
                .map(Violation::reason)
                .flatMap(String::lines)
                .findFirst()
                .orElse("");
    }

    private static double seconds(Duration duration) {
        return duration.toMillis() / 1e3;
    }
}
