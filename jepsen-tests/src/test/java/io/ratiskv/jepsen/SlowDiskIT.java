package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.fault.NativeCode;
import io.ratiskv.jepsen.workload.LedgerWorkload;
import io.ratiskv.testing.RequiredTools;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SlowDiskIT {
    @Test
    void a_leader_with_a_slow_disk_is_replaced_without_losing_writes() {
        RequiredTools.require(NativeCode.unavailable());
        try (LocalCluster cluster = LocalCluster.start(
                        Scenario.specForElections("slow-disk").diskFaults());
                Scenario scenario = new Scenario()) {
            List<KvClient> clients = scenario.clients(cluster, 2);
            LedgerWorkload ledger = LedgerWorkload.start("ledger/", clients, 4);
            Member slow = cluster.awaitLeader(TIMEOUT);
            slow.disk().orElseThrow().slowSyncs(Duration.ofMillis(100));
            cluster.awaitLeaderOtherThan(slow, TIMEOUT);
            ledger.stop();
            assertThat(ledger.verify(clients.get(0))).as(ledger.summary()).isEmpty();
        }
    }

    /** A vote then takes longer than the longest election timeout. */
    @Test
    void a_killed_leader_is_replaced_in_at_most_two_terms_although_all_disks_are_slow() {
        RequiredTools.require(NativeCode.unavailable());
        try (LocalCluster cluster = LocalCluster.start(Scenario.specForElections("slow-disks")
                .diskFaults()
                .setting("raft.election-timeout-min", "1s")
                .setting("raft.election-timeout-max", "2s"))) {
            cluster.awaitSameState(TIMEOUT);
            Member first = cluster.awaitLeader(TIMEOUT);
            long term = termOf(first);
            cluster.members().forEach(member -> member.disk().orElseThrow().slowSyncs(Duration.ofMillis(2_200)));

            first.kill();

            assertThat(termOf(cluster.awaitLeaderOtherThan(first, TIMEOUT))).isLessThanOrEqualTo(term + 2);
        }
    }

    private static long termOf(Member member) {
        return Poll.until("the status of " + member.id(), TIMEOUT, member::status)
                .getTerm();
    }
}
