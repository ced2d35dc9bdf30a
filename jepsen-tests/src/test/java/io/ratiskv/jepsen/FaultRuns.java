package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.run.Reports;
import io.ratiskv.jepsen.run.RunOutcome;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.jepsen.run.Runner;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Executes plans for tests, and prints their faults and verdicts. An inconclusive run is repeated once. */
final class FaultRuns {
    private FaultRuns() {}

    /** Makes members evict and prefetch rows even with the few keys of a workload. */
    static RunPlan withTinyCaches(RunPlan plan) {
        return plan.setting("storage.newest-bytes", "2KiB").setting("storage.block-cache-bytes", "1MiB");
    }

    /** Returns a plan whose random schedule ends at once, so that each fault hits a serving cluster, in this order. */
    static RunPlan inTurn(String name, List<String> workloads, String... faults) {
        return RunPlan.of(name, TestSeed.get(), workloads)
                .lasting(Duration.ofMillis(1))
                .faults(List.of(faults), Duration.ofSeconds(4))
                // Other tests share the machine. A fault still outlasts the election timeout.
                .setting("raft.election-timeout-min", "1500ms")
                .setting("raft.election-timeout-max", "2500ms")
                .setting("compare.rows-pause", "10s");
    }

    static RunOutcome assertValid(RunPlan plan) {
        RunOutcome outcome = run(plan);
        assertThat(outcome.status()).as(Reports.summary(outcome)).isEqualTo(RunOutcome.Status.VALID);
        return outcome;
    }

    static RunOutcome run(RunPlan plan) {
        return Runner.repeatIfInconclusive(plan, attempt -> {
            System.out.println(attempt.command());
            RunOutcome outcome = new Runner(attempt, progress -> {}).run();
            outcome.faults()
                    .forEach(fault -> System.out.println(TimeUnit.NANOSECONDS.toSeconds(fault.beganNanos()) + " s, "
                            + fault.nemesis() + ": " + fault.what()));
            System.out.println(Reports.summary(outcome) + "report: " + Reports.write(outcome));
            return outcome;
        });
    }
}
