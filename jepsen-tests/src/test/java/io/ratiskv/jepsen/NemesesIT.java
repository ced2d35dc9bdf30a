package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.nemesis.Nemeses;
import io.ratiskv.jepsen.nemesis.Nemesis;
import io.ratiskv.jepsen.workload.LedgerWorkload;
import io.ratiskv.testing.TestSeed;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each fault has an effect, the cluster serves afterwards, and no acknowledged write is lost. */
class NemesesIT {
    private static final Duration LASTS = Duration.ofSeconds(2);

    @Test
    @Tag("soak")
    void compaction_succeeds_whichever_member_is_asked_first() {
        try (LocalCluster cluster = LocalCluster.start(Scenario.specForElections("nemeses-compact"));
                Scenario scenario = new Scenario()) {
            Nemesis compact = Nemeses.of(cluster).named("compact");
            KvClient client = scenario.client(cluster);
            for (int seed = 0; seed < 5; seed++) {
                client.put("compacted", Integer.toString(seed));
                String what = compact.begin(new Random(seed));
                compact.end();
                assertThat(compact.evidence()).as(what).isPresent();
            }
        }
    }

    @Test
    @Tag("soak")
    void every_available_fault_kind_takes_effect_and_is_healed() {
        tryEach(Scenario.specForElections("nemeses-all").everyFault(TestSeed.get()), "all");
    }

    @Test
    @Tag("soak")
    void a_member_at_another_members_address_is_not_mistaken_for_it() {
        tryEach(Scenario.specForElections("nemeses-taken-address").members(5), "taken-address");
    }

    private static void tryEach(ClusterSpec spec, String faults) {
        try (LocalCluster cluster = LocalCluster.start(spec);
                Scenario scenario = new Scenario()) {
            Nemeses nemeses = Nemeses.of(cluster);
            List<KvClient> clients = scenario.clients(cluster, 2);
            LedgerWorkload ledger = LedgerWorkload.start("ledger/", clients, 4);
            awaitMore(ledger);
            for (Nemesis nemesis : nemeses.select(faults)) {
                if (nemesis.unavailable().isEmpty()) {
                    tryOne(nemesis, cluster, ledger);
                }
            }
            nemeses.heal();
            ledger.stop();
            assertThat(ledger.verify(clients.get(0))).as(ledger.summary()).isEmpty();
            cluster.awaitSameState(TIMEOUT);
        }
    }

    private static void tryOne(Nemesis nemesis, LocalCluster cluster, LedgerWorkload ledger) {
        String what;
        try {
            what = nemesis.begin(new Random(TestSeed.get()));
            LockSupport.parkNanos(LASTS.toNanos());
        } finally {
            nemesis.end();
        }
        assertThat(nemesis.evidence()).as(nemesis.name() + ": " + what).isPresent();
        cluster.awaitServing(TIMEOUT);
        awaitMore(ledger);
    }

    private static void awaitMore(LedgerWorkload ledger) {
        int now = ledger.acknowledged();
        await().until(() -> ledger.acknowledged() > now + 20);
    }
}
