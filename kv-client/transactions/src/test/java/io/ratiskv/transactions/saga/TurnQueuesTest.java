package io.ratiskv.transactions.saga;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.tls.TestCertificates;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("extended")
final class TurnQueuesTest {
    private static final String PASSWORD = "a password for a test";

    @Test
    void a_missing_queue_is_created_and_an_existing_one_keeps_its_settings(@TempDir Path directory) throws Exception {
        try (EmbeddedMember store = EmbeddedMember.startAlone(directory);
                KvClient db = KvClient.builder().endpoints(store.endpoint()).build()) {
            db.queues().define(QueueSpec.of("saga.tuned.1").failuresMax(3));
            QueueSpec tuned = db.queues().find("saga.tuned.1").orElseThrow().spec();
            TurnQueues queues = new TurnQueues(db);

            queues.ensure("saga.a.1");
            queues.ensure("saga.tuned.1");

            assertThat(db.queues().details("saga.a.1").info().spec().holdsGroups())
                    .isFalse();
            assertThat(db.queues().find("saga.tuned.1").orElseThrow().spec()).isEqualTo(tuned);
        }
    }

    @Test
    void an_existing_queue_needs_no_permission_to_manage_it(@TempDir Path directory, @TempDir Path files)
            throws Exception {
        TestCertificates ca = TestCertificates.authority("members");
        ca.localMember("n1").writeOwn(files);
        TestCertificates.writeMembersCa(files, ca);
        TestCertificates.writeUsersCa(files, TestCertificates.authority("users"));
        try (EmbeddedMember store = EmbeddedMember.startAlone(directory, "--security.certificates=" + files);
                KvClient admin = KvClient.builder()
                        .endpoints(store.endpoint())
                        .certificates(files)
                        .build()) {
            KeyRange sagas = KeyRange.prefix("saga.");
            AccessControl access = admin.accessControl();
            access.grant("shop", List.of(Grant.of(Grant.Verb.SEND, sagas), Grant.of(Grant.Verb.RECEIVE, sagas)));
            access.addUser("shop", List.of("shop"), PASSWORD);
            access.require(true);
            admin.queues().define(QueueSpec.of("saga.a.1"));

            try (KvClient shop = KvClient.builder()
                    .endpoints(store.endpoint())
                    .trust(files.resolve("ca.crt"))
                    .login("shop", () -> PASSWORD)
                    .build()) {
                TurnQueues queues = new TurnQueues(shop);

                assertThatNoException().isThrownBy(() -> queues.ensure("saga.a.1"));
                assertThatThrownBy(() -> queues.ensure("saga.b.1"))
                        .isInstanceOf(PermissionDeniedException.class)
                        .hasMessageContaining("manage");
            }
        }
    }
}
