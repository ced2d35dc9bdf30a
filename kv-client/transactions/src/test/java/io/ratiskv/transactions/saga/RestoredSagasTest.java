package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sagas whose runner stays alive while the store is restored under the same name. */
@Tag("extended")
final class RestoredSagasTest {

    @TempDir
    Path directory;

    private final Services services = new Services();
    private final CountDownLatch backedUp = new CountDownLatch(1);
    private final CountDownLatch restored = new CountDownLatch(1);
    private final CountDownLatch inFirstStep = new CountDownLatch(1);

    private final Saga<String> order = Saga.named("order", 1, Codec.TEXT)
            .step("stock", step -> {
                services.once(0).run(step);
                step.write(tx -> tx.put(step.key(), tx.get(step.key()).isPresent() ? "twice" : "once"));
            })
            .undo(services::undo)
            .signal("approved", Duration.ofDays(1))
            .pivot("pay", services.once(0))
            .step("ship", step -> {
                services.once(0).run(step);
                step.write(tx -> tx.send(Message.to("points")));
                step.write(tx -> tx.send(Message.to("points")));
            })
            .build();

    private final Saga<String> slow = Saga.named("slow", 1, Codec.TEXT)
            .step("first", step -> {
                inFirstStep.countDown();
                backedUp.await();
                step.write(tx -> tx.put(step.key(), "written"));
            })
            .harmless()
            .step("second", step -> restored.await())
            .harmless()
            .build();

    private final Saga<String> brief = Saga.named("brief", 1, Codec.TEXT)
            .signal("approved", Duration.ofMillis(1))
            .build();

    private final Saga<String> endless = endlessWithin(BEYOND_TIMEOUT);

    private Saga<String> endlessWithin(Duration time) {
        return Saga.named("endless", 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", step -> {
                    if (restored.getCount() > 0) {
                        throw new IllegalStateException("no answer");
                    }
                })
                .within(time)
                .build();
    }

    @Test
    void sagas_in_flight_at_a_restore_end_as_their_lost_runs_did_or_are_stuck() throws Exception {
        try (EmbeddedMember store = EmbeddedMember.startAlone(Files.createDirectory(directory.resolve("data")));
                KvClient db = KvClient.builder().endpoints(store.endpoint()).build();
                Sagas sagas = Sagas.of(db)) {
            db.queues().define(QueueSpec.of("points"));
            sagas.run(order);
            sagas.run(slow);
            List<String> orders = List.of("cancelled", "shipped");
            orders.forEach(id -> sagas.start(order, id, ""));
            await().until(() -> sagas.list().allMatch(saga -> saga.due().isPresent()));
            SagaRunner retries = sagas.run(endless);
            // The timeout of all attempts is that of the record, and that of each attempt is the runner's.
            sagas.start(endlessWithin(Duration.ofMillis(200)), "endless", "");
            assertThat(sagas.await("endless", TIMEOUT).phase()).isEqualTo(Phase.STUCK);
            retries.close();
            sagas.start(slow, "slow", "");
            assertThat(inFirstStep.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            db.admin().backup(directory.resolve("backup"), progress -> {});

            backedUp.countDown();
            sagas.compensate("cancelled");
            sagas.signal("shipped", "approved", "");
            sagas.start(order, "later", "");
            assertThat(sagas.await("cancelled", TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
            assertThat(sagas.await("shipped", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            await().until(() -> db.get("slow/first").isPresent());
            Set<String> origins = originsOfTwoPoints(db);
            store.restoreUnpaused(directory.resolve("backup"));
            await().ignoreExceptions().until(() -> sagas.census().restored() == 4);
            restored.countDown();

            // A runner of release 0.4 can write a record without noticing the restore.
            Bytes record = Bytes.of("tx/s/cancelled");
            db.put(record, db.get(record).orElseThrow().value());
            sagas.signal("cancelled", "approved", "");
            SagaStatus cancelled = sagas.await("cancelled", TIMEOUT);
            assertThat(cancelled.phase()).isEqualTo(Phase.UNDONE);
            assertThat(cancelled.reason()).isEqualTo("stock was undone before a restore of the store");
            assertThat(services.effects()).containsEntry("cancelled/stock", 0).doesNotContainKey("cancelled/pay");

            sagas.compensate("shipped");
            await().until(() -> sagas.status("shipped").phase() == Phase.STUCK);
            sagas.signal("shipped", "approved", "");
            SagaStatus stopped = sagas.await("shipped", TIMEOUT);
            assertThat(stopped.reason()).contains("a request to compensate it", "in flight at a restore");
            assertThat(stopped.irreversible()).containsExactly("pay", "ship");
            sagas.retry("shipped");
            assertThat(sagas.await("shipped", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(db.get("shipped/stock").orElseThrow().valueText()).isEqualTo("once");
            assertThat(originsOfTwoPoints(db)).hasSize(2).isEqualTo(origins);

            db.delete("tx/s/shipped");
            sagas.start(order, "shipped", "");
            sagas.signal("shipped", "approved", "");
            assertThat(originsOfTwoPoints(db)).as("of a new saga with that ID").doesNotContainAnyElementsOf(origins);

            assertThat(sagas.await("slow", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(db.get("slow/first")).as("a write that the restore lost").isPresent();

            assertThat(sagas.forgotten("later/stock")).contains("later");
            assertThat(sagas.forgotten("shipped/stock")).isEmpty();
            assertThat(sagas.forgotten("/billing/later/stock")).isEmpty();
            assertThat(sagas.start(order, "later", "").status().restored()).isFalse();
            assertThat(sagas.forgotten("later/stock", Instant.EPOCH)).contains("later");
            assertThat(sagas.forgotten("later/stock", Instant.now())).isEmpty();

            assertEndlessRetriesStop(db, sagas);
            assertTimeoutsUndoOnlyLaterSagas(db, sagas);
        }
    }

    private static Set<String> originsOfTwoPoints(KvClient db) throws InterruptedException {
        Set<String> origins = new HashSet<>();
        try (Deliveries points = db.queues().take(Consume.from("points"))) {
            for (int i = 0; i < 2; i++) {
                Delivery point = points.poll(TIMEOUT).orElseThrow();
                origins.add(point.message().origin().orElseThrow().id());
                point.done();
            }
        }
        return origins;
    }

    private void assertEndlessRetriesStop(KvClient db, Sagas sagas) throws InterruptedException {
        assertThat(sagas.retryStuck(saga -> true)).isEmpty();
        sagas.run(endless);
        await().until(() ->
                db.get("tx/x/saga/endless").orElseThrow().valueText().startsWith("stopped by a restore"));
        sagas.retry("endless");
        assertThat(sagas.await("endless", TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    private void assertTimeoutsUndoOnlyLaterSagas(KvClient db, Sagas sagas) throws InterruptedException {
        sagas.run(brief);
        sagas.start(brief, "unaccepted", "");
        assertThat(sagas.await("unaccepted", TIMEOUT).reason()).contains("may repeat a forgotten saga");
        db.admin().acceptRestore();
        sagas.start(brief, "accepted", "");
        assertThat(sagas.await("accepted", TIMEOUT).phase()).isEqualTo(Phase.STUCK);

        long laterMillis = Instant.now().plus(Duration.ofMinutes(61)).toEpochMilli();
        SagaRecord later = SagaRecord.newBuilder().setStartedMs(laterMillis).build();
        assertThat(new Restores(db).markedIfRestarted(later, new SagaKeys(Namespace.DEFAULT), laterMillis))
                .isEqualTo(later);
    }
}
