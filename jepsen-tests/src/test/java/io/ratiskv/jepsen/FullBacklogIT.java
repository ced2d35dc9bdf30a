package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.load.Load;
import io.ratiskv.jepsen.workload.Clients;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A backlog has used up the space, and a consumer that starts afterwards drains it. */
class FullBacklogIT {
    private static final int MESSAGES = 48;
    private static final int BODY_BYTES = 512 * 1024;

    /** The backlog is far beyond the quota and its overdraft; no disk has so much free space. */
    @ParameterizedTest
    @CsvSource({"storage.quota-bytes, 8MiB, true", "storage.min-free-bytes, 1000000GiB, false"})
    void a_new_consumer_declares_its_queue_and_writes_while_it_drains_the_backlog(
            String setting, String limit, boolean recovers) {
        try (LocalCluster cluster =
                        LocalCluster.start(ClusterSpec.named("full-backlog").members(1));
                KvClient db = Clients.builder(cluster.endpoints(), "backlog")
                        .deadline(TIMEOUT)
                        .build()) {
            Member member = cluster.members().get(0);
            db.queues().define(QueueSpec.of("orders"));
            db.queues().bind("shop", "orders");
            for (int i = 0; i < MESSAGES; i++) {
                db.queues().send(Message.toTopic("shop").body(Bytes.of(Load.value(i, BODY_BYTES))));
            }
            Scenario.restartAs(cluster, member, member.set(setting, limit).command());
            await().untilAsserted(() -> assertThatThrownBy(
                            () -> db.withDeadline(Duration.ofSeconds(1)).put("refused", ""))
                    .isInstanceOf(OutOfSpaceException.class));

            db.queues().declare(QueueSpec.of("orders"));
            db.queues().bind("shop", "orders");
            ConsumeHandle consumer =
                    db.queues().consume(Consume.from("orders"), (message, tx) -> tx.put("seen/" + message.id(), ""));
            try (consumer) {
                await().until(() -> db.queues().details("orders").info().messages() == 0);
            }

            assertThat(db.range(Range.prefix("seen/")).entries()).hasSize(MESSAGES);
            if (recovers) {
                db.put("accepted", "");
            }
        }
    }
}
