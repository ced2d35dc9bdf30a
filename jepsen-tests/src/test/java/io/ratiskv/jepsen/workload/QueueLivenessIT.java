package io.ratiskv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak") // Checks the checker, not the store.
class QueueLivenessIT {
    @Test
    void a_queue_that_delivers_nothing_after_the_faults_is_a_violation() {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("queue-liveness").members(1));
                KvClient client = Clients.open(cluster.endpoints(), "queue-liveness")) {
            QueueLiveness liveness = new QueueLiveness(client, "live/", Duration.ofSeconds(1));
            liveness.send(new Random(1));
            client.queues().pause("live/paid");

            Verdict verdict = liveness.finish();

            assertThat(verdict.valid()).isFalse();
            assertThat(verdict.violations())
                    .extracting(Violation::reason)
                    .anyMatch(reason -> reason.matches("live: live/paid/.*HEALTHY-\\d+ was not handled within 1 s.*"));
        }
    }
}
