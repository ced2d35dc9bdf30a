package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Codec;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.recipes.ContradictionException;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A saga with a runner ends or becomes stuck, whatever its steps do and whatever happens to its queue. */
final class SagaProgressTest {
    private static final SagaKeys KEYS = new SagaKeys(Namespace.DEFAULT);

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    private final Sagas sagas = Sagas.of(db);

    @BeforeAll
    static void start_store() throws Exception {
        store = EmbeddedMember.startAlone(directory);
        db = KvClient.builder().endpoints(store.endpoint()).build();
    }

    @AfterAll
    static void stop_store() throws Exception {
        db.close();
        store.close();
    }

    @AfterEach
    void close_sagas() {
        sagas.close();
    }

    private static Saga<String> oneStep(String name, StepBody<String> body) {
        return Saga.named(name, 1, Codec.TEXT).step("note", body).harmless().build();
    }

    /** Runs a step with this write until it has failed once; the second attempt writes nothing. */
    private void assertFailsTheStep(String name, Consumer<Transaction> write) throws InterruptedException {
        Saga<String> saga = oneStep(name, step -> {
            if (step.failures() == 0) {
                step.write(write);
            }
            step.reply("failures: " + step.failures());
        });
        sagas.run(saga);
        assertThat(sagas.start(saga, name, "").await(TIMEOUT).answer("note")).contains("failures: 1");
    }

    @Test
    void an_error_in_a_write_fails_the_step_and_writes_nothing() throws Exception {
        assertFailsTheStep("error", tx -> {
            tx.put("partial", "1");
            throw new NoClassDefFoundError("mapper");
        });
        assertThat(db.get("partial")).isEmpty();
    }

    @Test
    void a_retryable_client_exception_in_a_write_fails_the_step() throws Exception {
        assertFailsTheStep("thrown", tx -> {
            throw new QueueFullException("another store is full", "other", 1, null);
        });
    }

    @Test
    void a_message_to_a_full_queue_fails_the_step() throws Exception {
        db.queues().define(QueueSpec.of("full").messagesMax(1));
        db.queues().send(Message.to("full"));
        assertFailsTheStep("overflow", tx -> tx.send(Message.to("full")));
    }

    @Test
    void a_message_that_its_topic_refuses_fails_the_step_visibly_until_the_topic_has_a_binding() throws Exception {
        db.queues().defineTopic("strict", Unrouted.REFUSE);
        Saga<String> saga = oneStep(
                "unrouted",
                step -> step.write(tx -> {
                    tx.put("unrouted", "1");
                    tx.send(Message.toTopic("strict"));
                }));
        sagas.run(saga);

        SagaHandle handle = sagas.start(saga, "unrouted", "");

        await().untilAsserted(() -> assertThat(handle.status().reason()).contains("topic strict has no binding"));
        assertThat(db.get("unrouted")).isEmpty();
        db.queues().define(QueueSpec.of("copy"));
        db.queues().bind("strict", "copy");
        assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(db.queues().peek("copy", 0, 10)).hasSize(1);
    }

    @Test
    void a_write_that_never_returns_times_out() throws Exception {
        Semaphore never = new Semaphore(0);
        Saga<String> saga = Saga.named("blocked", 1, Codec.TEXT)
                .step("note", step -> step.write(tx -> never.acquireUninterruptibly()))
                .harmless()
                .within(Duration.ofMillis(300))
                .build();
        sagas.run(saga, 1);
        try {
            assertThat(sagas.start(saga, "blocked", "").await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        } finally {
            never.release(100);
        }
    }

    @Test
    void a_turn_that_keeps_failing_leaves_the_saga_stuck() throws Exception {
        Saga<String> saga = oneStep("unrecorded", step -> {
            throw new UnprintableException();
        });
        SagaHandle handle = sagas.start(saga, "unrecorded", "");
        try (Deliveries turns = db.queues().take(Consume.from("saga.unrecorded.1"))) {
            Delivery turn = turns.next();
            while (turn.message().deliveries() < SagaTurn.DELIVERIES_MAX) {
                turn.release();
                turn = turns.next();
            }
        }
        sagas.run(saga);

        SagaStatus end = handle.await(TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.STUCK);
        assertThat(end.reason()).contains("could not be recorded", "no message");
    }

    @Test
    void a_turn_that_keeps_failing_does_not_hold_up_other_sagas() throws Exception {
        Saga<String> saga = oneStep("postponed", step -> {
            if (step.input().equals("fails")) {
                throw new UnprintableException();
            }
        });
        sagas.start(saga, "postponed-first", "fails");
        SagaHandle second = sagas.start(saga, "postponed-second", "");
        sagas.run(saga, 1);

        assertThat(second.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    /** Makes the runner itself fail when it records the step's failure. */
    private static final class UnprintableException extends Exception {
        private static final long serialVersionUID = 1;

        @Override
        public String getMessage() {
            throw new IllegalStateException("no message");
        }
    }

    @Test
    void retry_resumes_a_saga_whose_queue_was_deleted() throws Exception {
        Saga<String> saga = oneStep("deleted", step -> {});
        SagaHandle handle = sagas.start(saga, "deleted", "");
        db.queues().deleteWithMessages("saga.deleted.1");

        sagas.retry("deleted");

        try (SagaRunner runner = SagaRunner.start(db, KEYS, saga, 1, SagaMetrics.NONE, Clock.systemUTC())) {
            assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        }
    }

    private static void repair(String queue) {
        repair(queue, SagaMetrics.NONE);
    }

    private static void repair(String queue, SagaMetrics metrics) {
        Clock later = Clock.offset(Clock.systemUTC(), Duration.ofHours(1));
        new LostTurns(db, KEYS, new TurnQueues(db), queue::equals, metrics, later).repair();
    }

    @Test
    void the_search_for_lost_turns_reports_the_counts_of_all_sagas() {
        sagas.start(oneStep("counted", step -> {}), "counted", "");
        List<SagaCensus.Count> counts = new ArrayList<>();

        repair("saga.other.1", new SagaMetrics() {
            @Override
            public void counted(Namespace namespace, SagaCensus census) {
                counts.addAll(census.counts());
            }
        });

        assertThat(counts).contains(new SagaCensus.Count("counted", 1, Phase.RUNNING, 1, 0));
    }

    @Test
    void the_lost_turn_of_an_endless_retry_is_replaced() throws Exception {
        Saga<String> saga = Saga.named("dropped", 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", step -> {
                    throw new IllegalStateException("no answer");
                })
                .within(Duration.ofMillis(1))
                .build();
        SagaRunner runner = sagas.run(saga);
        assertThat(sagas.start(saga, "dropped", "").await(TIMEOUT).phase()).isEqualTo(Phase.STUCK);
        runner.close();
        db.queues().deleteWithMessages("saga.dropped.1");

        repair("saga.dropped.1");

        assertThat(db.queues().peek("saga.dropped.1", 0, 10)).hasSize(1);
    }

    @Test
    void a_lost_turn_is_replaced_once_and_a_queued_turn_is_not() throws Exception {
        Saga<String> saga = oneStep("purged", step -> {});
        SagaHandle lost = sagas.start(saga, "purged-1", "");
        db.queues().deleteWithMessages("saga.purged.1");
        repair("saga.purged.1");
        sagas.start(saga, "purged-2", "");

        repair("saga.purged.1");

        assertThat(db.queues().peek("saga.purged.1", 0, 10))
                .extracting(message -> message.sent().group())
                .containsExactly("purged-1", "purged-2");
        sagas.run(saga);
        assertThat(lost.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void the_lost_turn_of_a_command_is_replaced() throws Exception {
        Saga<String> saga = oneStep("commanded", step -> {
            throw new ContradictionException("is CONFIRMED");
        });
        try (Sagas first = Sagas.of(db)) {
            first.run(saga);
            assertThat(first.start(saga, "commanded", "").await(TIMEOUT).phase())
                    .isEqualTo(Phase.STUCK);
        }
        repair("saga.commanded.1");
        assertThat(db.queues().peek("saga.commanded.1", 0, 10)).isEmpty();
        sagas.skip("commanded");
        db.queues().purge("saga.commanded.1");

        repair("saga.commanded.1");

        assertThat(db.queues().peek("saga.commanded.1", 0, 10)).hasSize(1);
    }

    @Test
    void time_spent_waiting_for_a_runner_does_not_count_against_a_step() throws Exception {
        Saga<String> saga = oneStep("waited", step -> {
            if (step.failures() < 2) {
                throw new IllegalStateException("not yet");
            }
        });
        SagaHandle handle = sagas.start(saga, "waited", "");

        Clock nextDay = Clock.offset(Clock.systemUTC(), Duration.ofDays(1));
        try (SagaRunner runner = SagaRunner.start(db, KEYS, saga, 1, SagaMetrics.NONE, nextDay)) {
            assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        }
    }
}
