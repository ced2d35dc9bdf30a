package io.ratiskv.jepsen;

import io.ratiskv.jepsen.cluster.Hosts;
import io.ratiskv.jepsen.run.RunPlan;
import io.ratiskv.jepsen.workload.Workloads;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs every workload under a random, overlapping selection of all faults that this machine supports. A run is extended
 * until each operation has succeeded often enough. {@link NemesesIT} injects every kind of fault by itself.
 */
@Tag("soak")
class MixedFaultsIT {
    @ParameterizedTest
    @CsvSource({"3, 0", "5, 1"})
    void every_check_passes(int members, int round) {
        RunPlan plan = RunPlan.of("mixed-" + round, TestSeed.get() + round, Workloads.names())
                .members(members)
                .lasting(Duration.ofSeconds(Long.getLong("mixed.seconds", 60)))
                .faults(List.of("all"), Duration.ofSeconds(5))
                .onHosts(Hosts.unavailable().isEmpty())
                .opsPerSecond(200);
        FaultRuns.assertValid(round == 0 ? FaultRuns.withTinyCaches(plan) : plan);
    }
}
