package io.ratiskv.jepsen;

import io.ratiskv.jepsen.workload.Workloads;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs every workload on three members, under faults that need neither root nor a C compiler. */
@DisabledOnOs(OS.WINDOWS)
class SmokeIT {
    @Test
    @Tag("smoke")
    void all_workloads_are_valid_while_members_are_killed_and_paused_and_responses_are_lost() {
        FaultRuns.assertValid(
                FaultRuns.inTurn("smoke", Workloads.names(), "proxy-lossy", "kill-all", "kill-leader", "pause-leader")
                        .opsPerSecond(150));
    }
}
