package io.ratiskv.jepsen.report;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.nemesis.FaultSpan;
import io.ratiskv.jepsen.workload.WorkloadResult;
import java.time.Duration;
import java.util.List;

/**
 * The contents of a run's report.
 *
 * @param title a short title
 * @param result the overall result
 * @param plan the plan, as names and values
 * @param replay the command that repeats the run
 * @param faultTime how long workloads and faults were active
 * @param workloads the workloads with all their calls, for the charts
 * @param checks the checks of the run as a whole
 * @param faults the timeline
 * @param skippedFaults the unavailable faults, each with the reason
 * @param files the paths of logs and histories, relative to the page
 */
public record Report(
        String title,
        Result result,
        List<Fact> plan,
        String replay,
        Duration faultTime,
        List<WorkloadResult> workloads,
        List<Verdict> checks,
        List<FaultSpan> faults,
        List<String> skippedFaults,
        List<String> files) {
    /** Of the run. */
    public enum Result {
        VALID("Valid", "All checks passed, and the run did enough for the result to be meaningful."),
        VIOLATION("Violation", "A guarantee was violated. The calls that prove it are shown below."),
        UNKNOWN("Unknown", "No violation was found, but a checker reached a limit or the run did too little.");

        private final String word;
        private final String sentence;

        Result(String word, String sentence) {
            this.word = word;
            this.sentence = sentence;
        }

        String word() {
            return word;
        }

        String sentence() {
            return sentence;
        }
    }

    /**
     * A line of the plan.
     *
     * @param name of it
     * @param value of it
     */
    public record Fact(String name, String value) {}

    public Report {
        plan = List.copyOf(plan);
        workloads = List.copyOf(workloads);
        checks = List.copyOf(checks);
        faults = List.copyOf(faults);
        skippedFaults = List.copyOf(skippedFaults);
        files = List.copyOf(files);
    }
}
