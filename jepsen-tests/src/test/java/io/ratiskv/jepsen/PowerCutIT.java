package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.fault.DiskFault;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.testing.RequiredTools;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Acknowledged writes survive a power cut, regardless of earlier crashes. */
class PowerCutIT {
    @Test
    void unsynced_entries_that_are_visible_after_a_restart_survive_a_later_power_cut() {
        RequiredTools.require(NativeCode.unavailable());
        try (LocalCluster cluster = LocalCluster.start(
                        Scenario.spec("power-cut-after-crash").members(1).diskFaults());
                Scenario scenario = new Scenario()) {
            KvClient first = scenario.client(cluster);
            Member member = cluster.member("n1");
            DiskFault disk = member.disk().orElseThrow();
            first.put("synced", "1");

            // Written, never synced, and the member ends over it: the kernel's cache alone has the entry.
            disk.failSyncs(DiskFault.EIO, DiskFault.ALWAYS);
            CompletableFuture<?> unsynced = first.async().put("unsynced", "1");
            assertThat(member.process().awaitExit(TIMEOUT)).isPresent();
            // Otherwise it would repeat the write after the restart.
            first.close(Duration.ZERO);
            assertThat(unsynced).failsWithin(TIMEOUT).withThrowableThat().withCauseInstanceOf(KvException.class);
            disk.heal();

            member.start();
            cluster.awaitServing(TIMEOUT);
            KvClient client = scenario.client(cluster);
            boolean thereAfterTheNextStart = client.get("unsynced").isPresent();
            client.put("acknowledged", "1");
            member.kill();
            assertThat(disk.cutPower()).as("writes taken back").isPositive();

            member.start();
            cluster.awaitServing(TIMEOUT);
            assertThat(client.get("synced")).isPresent();
            assertThat(client.get("acknowledged")).isPresent();
            assertThat(client.get("unsynced").isPresent()).isEqualTo(thereAfterTheNextStart);
        }
    }
}
