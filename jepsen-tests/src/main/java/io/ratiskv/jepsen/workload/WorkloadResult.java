package io.ratiskv.jepsen.workload;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.history.Recorded;
import java.util.List;

/**
 * The calls of a workload and the verdicts on them.
 *
 * @param workload the workload's name
 * @param calls all calls, in invocation order
 * @param verdicts one for each checker; never empty
 */
public record WorkloadResult(String workload, List<Recorded> calls, List<Verdict> verdicts) {
    public WorkloadResult {
        calls = List.copyOf(calls);
        verdicts = List.copyOf(verdicts);
        if (verdicts.isEmpty()) {
            throw new IllegalArgumentException(workload + " was not checked");
        }
    }
}
