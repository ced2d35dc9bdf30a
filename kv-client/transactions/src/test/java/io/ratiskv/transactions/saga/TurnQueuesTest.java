package io.ratiskv.transactions.saga;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TurnQueuesTest {
    @Test
    void a_missing_queue_is_created_and_an_existing_one_keeps_its_settings(@TempDir Path directory) throws Exception {
        try (EmbeddedMember store = EmbeddedMember.startAlone(directory);
                KvClient db = KvClient.builder().endpoints(store.endpoint()).build()) {
            db.queues().define(QueueSpec.of("saga.tuned.1").failuresMax(3));
            QueueSpec tuned = db.queues().find("saga.tuned.1").orElseThrow().spec();
            TurnQueues queues = new TurnQueues(db);

            queues.ensure("saga.a.1");
            queues.ensure("saga.tuned.1");

            assertThat(db.queues().find("saga.a.1")).isPresent();
            assertThat(db.queues().find("saga.tuned.1").orElseThrow().spec()).isEqualTo(tuned);
        }
    }
}
