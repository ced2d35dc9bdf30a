package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class FullStoreTest {

    @Test
    void a_runner_starts_and_finishes_sagas_while_the_store_is_at_its_quota(@TempDir Path directory) throws Exception {
        Saga<String> saga = Saga.named("buy", 1, Codec.TEXT)
                .step("note", step -> step.reply("noted"))
                .harmless()
                .build();
        try (EmbeddedMember store = EmbeddedMember.startAlone(directory);
                KvClient db = KvClient.builder().endpoints(store.endpoint()).build();
                Sagas sagas = Sagas.of(db)) {
            SagaHandle started = sagas.start(saga, "first", "");
            store.restart("--storage.quota-bytes=1");
            await().ignoreExceptions()
                    .until(() -> !db.admin().status(store.endpoint()).alarms().isEmpty());

            sagas.run(saga);

            assertThat(started.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        }
    }
}
