package io.ratiskv.jepsen;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.run.Reports;
import io.ratiskv.jepsen.run.RunOutcome;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.testing.RequiredTools;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the store's guarantees under the faults that they are made for, and that those faults expose two mutants. */
class CoreFaultsIT {
    @BeforeEach
    void requireTools() {
        RequiredTools.require(Hosts.unavailable());
        RequiredTools.require(NativeCode.unavailable());
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES) // For two attempts on a busy machine.
    void histories_are_valid_through_partitions_a_clock_jump_a_power_cut_a_lost_disk_and_a_membership_change() {
        FaultRuns.assertValid(FaultRuns.withTinyCaches(plan(
                "core",
                List.of("register", "ledger", "lease"),
                "isolate-leader",
                "power-cut-all",
                "forgotten-vote",
                "remove-member",
                "snapshot-install",
                "clock-hour",
                "partition-one-way")));
    }

    @ParameterizedTest
    @CsvSource({"no-barrier, isolate-leader, stale read", "unsafe-flush, power-cut-all, lost write"})
    void the_same_fault_exposes_a_mutant(String mutant, String fault, String violation) {
        RunOutcome outcome =
                FaultRuns.run(plan(mutant, List.of("register"), fault).sabotage(mutant));

        assertThat(outcome.verdictOf("run/faults").orElseThrow().violations())
                .as(Reports.summary(outcome))
                .anyMatch(found -> found.reason().startsWith(violation));
    }

    private static RunPlan plan(String name, List<String> workloads, String... faults) {
        return FaultRuns.inTurn(name, workloads, faults)
                .onHosts(true)
                .opsPerSecond(60)
                // A short log makes a lagging member need a snapshot.
                .setting("raft.log-segment-bytes", "8MiB")
                .setting("raft.log-preserved-entries", "0");
    }
}
