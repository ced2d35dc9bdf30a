package io.ratiskv.jepsen.run;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Recorded;
import io.ratiskv.jepsen.workload.WorkloadResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * Decides whether a run did enough for its verdicts to be meaningful. Each operation needs a minimum number of
 * successes. Of the faults that a plan selects by group, a run must reach as many kinds as its duration allows.
 */
final class MinimumActivity {
    /** Successful calls of each function that a run of two minutes or more must have. */
    static final int OK_MIN = 50;

    private static final Duration OK_MIN_WITHIN = Duration.ofMinutes(2);
    private static final int OK_MIN_OF_SHORT_RUNS = 3;

    /** A run must reach one more kind for each period in which this many faults fit. */
    static final int FAULTS_PER_KIND = 3;

    private MinimumActivity() {}

    /**
     * Returns the number of different kinds of fault that a run must reach.
     *
     * @param interval the mean time between the starts of two faults
     * @param possible the number of requested kinds that are available
     */
    static int leastKinds(Duration duration, Duration interval, int possible) {
        long fitting = duration.toMillis() / interval.toMillis();
        return (int) Math.max(1, Math.min(possible, fitting / FAULTS_PER_KIND));
    }

    /** Successful calls of each function of each workload that a run of this duration must have. */
    static long least(Duration duration) {
        return Math.max(
                OK_MIN_OF_SHORT_RUNS, Math.min(OK_MIN, duration.toSeconds() * OK_MIN / OK_MIN_WITHIN.toSeconds()));
    }

    /**
     * Returns whether a run that has been active for this long should continue. A run that has done too little at its
     * planned end is extended by up to the same duration, with faults as before, because a slow machine spends more of
     * its time starting processes. A sabotaged run is not extended, because its defect must appear within its budget.
     */
    static boolean continues(RunPlan plan, Duration active, LongPredicate didEnough) {
        if (active.compareTo(plan.duration()) < 0) {
            return true;
        }
        return plan.sabotage().isEmpty()
                && active.compareTo(plan.duration().multipliedBy(2)) < 0
                && !didEnough.test(least(plan.duration()));
    }

    /**
     * Returns the verdict.
     *
     * @param duration the planned duration
     * @param active the actual duration
     */
    static Verdict verdict(List<WorkloadResult> results, Duration duration, Duration active) {
        long least = least(duration);
        List<String> tooFew = new ArrayList<>();
        long calls = 0;
        for (WorkloadResult result : results) {
            calls += result.calls().size();
            Map<String, Long> ok = new TreeMap<>();
            for (Recorded call : result.calls()) {
                ok.merge(call.function(), call.ok() ? 1L : 0L, Long::sum);
            }
            if (ok.isEmpty()) {
                tooFew.add(result.workload() + " did nothing");
            }
            ok.forEach((function, count) -> {
                if (count < least) {
                    tooFew.add(result.workload() + "/" + function + " " + count);
                }
            });
        }
        String within = " times ok within " + active.toSeconds() + " s";
        return tooFew.isEmpty()
                ? Verdict.of("enough", calls, "every function at least " + least + within, List.of())
                : Verdict.unknown("enough", calls, "fewer than " + least + within + ": " + String.join(", ", tooFew));
    }
}
