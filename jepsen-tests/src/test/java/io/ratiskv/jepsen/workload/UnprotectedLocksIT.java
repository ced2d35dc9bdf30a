package io.ratiskv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.LockChecks;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.holder.HolderHistory;
import io.ratiskv.jepsen.holder.HolderProcess;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The negative control of {@link LockWorkload}: without fencing tokens, its pauses must cause overlapping writes. */
@Tag("soak")
class UnprotectedLocksIT {
    private static final Duration TTL = Duration.ofSeconds(1);
    private static final int LOCKS = 12;
    private static final int PAUSES = 10;

    @Test
    void a_holder_that_is_paused_past_its_lease_writes_after_its_successor() throws InterruptedException {
        long began = System.nanoTime();
        try (LocalCluster cluster = LocalCluster.start(
                        ClusterSpec.named("unprotected-locks").members(1));
                KvClient client =
                        KvClient.builder().endpoints(cluster.endpoints()).build();
                LockEffects effects = new LockEffects(client, "lock/", "data/", began, () -> {})) {
            HolderProcess.Plan plan = new HolderProcess.Plan(
                    cluster.endpoints(), "lock/", "data/", LOCKS, TTL, false, cluster.directory());
            try (HolderProcess first = HolderProcess.start(plan, "holder-1", 1);
                    HolderProcess second = HolderProcess.start(plan, "holder-2", 2)) {
                List<HolderProcess> holders = List.of(first, second);
                // The durations are the fault itself.
                for (int pause = 0; pause < PAUSES; pause++) {
                    Thread.sleep(2 * TTL.toMillis());
                    holders.get(pause % 2).pause();
                    Thread.sleep(2 * TTL.toMillis());
                    holders.get(pause % 2).resume();
                }
                holders.forEach(HolderProcess::stop);
                long end = client.range(Range.prefix("data/").withCountOnly()).revision();

                assertThat(LockChecks.overlapping(HolderHistory.of(holders, began, effects.finish(end))))
                        .isPositive();
            }
        }
    }
}
