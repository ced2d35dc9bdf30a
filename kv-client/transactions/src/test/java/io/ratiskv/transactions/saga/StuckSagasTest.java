package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.AsyncDelivery;
import io.ratiskv.client.Codec;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.recipes.ContradictionException;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a saga becomes stuck, and how an operator resolves it. */
@Tag("extended")
final class StuckSagasTest {
    private static final SagaKeys KEYS = new SagaKeys(Namespace.DEFAULT);
    private static final Duration SHORT = Duration.ofMillis(1);

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    private final AtomicBoolean mended = new AtomicBoolean();
    private Sagas sagas;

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

    @BeforeEach
    void make_sagas() {
        sagas = Sagas.of(db);
    }

    @AfterEach
    void close_sagas() {
        sagas.close();
    }

    @Test
    void a_signal_is_accepted_although_the_queue_of_its_saga_is_full() {
        Saga<String> waiting = Saga.named("crowded", 1, Codec.TEXT)
                .signal("approved", BEYOND_TIMEOUT)
                .build();
        sagas.run(waiting);
        sagas.start(waiting, "crowded-1", "");
        await().until(() -> sagas.status("crowded-1").due().isPresent());
        QueueSpec queue = db.queues().find("saga.crowded.1").orElseThrow().spec();
        db.queues().define(queue.messagesMax(1));
        await().until(() -> db.queues().find("saga.crowded.1").orElseThrow().messages() == 1);

        assertThat(sagas.signal("crowded-1", "approved", "Ann")).isTrue();
        assertThat(sagas.signal("crowded-1", "approved", "Bob")).isFalse();
    }

    private void failsUntilMended(SagaStep<String> step) {
        if (!mended.get()) {
            throw new IllegalStateException("no answer");
        }
    }

    private static void refuses(SagaStep<String> step) {
        throw new StepRefusedException("no");
    }

    private SagaStatus run(Saga<String> saga, String id) throws InterruptedException {
        sagas.run(saga);
        return sagas.start(saga, id, "").await(TIMEOUT);
    }

    @Test
    void an_undo_that_never_succeeds_ends_stuck_and_can_be_skipped() throws Exception {
        Saga<String> saga = Saga.named("undo", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(this::failsUntilMended)
                .within(SHORT)
                .pivot("pay", StuckSagasTest::refuses)
                .build();
        SagaStatus stuck = run(saga, "undo-1");
        assertThat(stuck.phase()).isEqualTo(Phase.STUCK);
        assertThat(stuck.reason()).startsWith("undo of take took too long").contains("no answer");
        assertThat(sagas.stuck()).extracting(SagaStatus::id).contains("undo-1");
        assertThatThrownBy(() -> sagas.compensate("undo-1")).isInstanceOf(SagaPhaseException.class);
        sagas.skip("undo-1");
        SagaStatus end = sagas.await("undo-1", TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.steps().get(0).state()).isEqualTo(SagaStatus.Step.State.LEFT);
        assertThat(sagas.stuck()).extracting(SagaStatus::id).doesNotContain("undo-1");
    }

    @Test
    void a_step_after_the_pivot_is_never_undone_but_retried_when_an_operator_requests_it() throws Exception {
        Saga<String> saga = Saga.named("behind", 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", step -> {
                    if (!mended.get()) {
                        throw new StepRefusedException("address unknown");
                    }
                })
                .build();
        SagaStatus stuck = run(saga, "behind-1");
        assertThat(stuck.phase()).isEqualTo(Phase.STUCK);
        assertThat(stuck.reason()).isEqualTo("ship refused: address unknown");
        assertThat(stuck.undoable()).isFalse();
        assertThatThrownBy(() -> sagas.compensate("behind-1"))
                .isInstanceOf(SagaPhaseException.class)
                .hasMessage("cannot compensate saga behind-1: it is STUCK at step ship, past its pivot");
        mended.set(true);
        sagas.retry("behind-1");
        assertThat(sagas.await("behind-1", TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThatThrownBy(() -> sagas.retry("behind-1"))
                .isInstanceOf(SagaPhaseException.class)
                .hasMessage("cannot retry saga behind-1: it is DONE");
    }

    @Test
    void a_timed_out_pivot_leaves_the_saga_stuck_until_an_operator_compensates_it() throws Exception {
        Saga<String> saga = Saga.named("pivot", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {})
                .pivot("pay", this::failsUntilMended)
                .within(SHORT)
                .build();
        assertThat(run(saga, "pivot-1").irreversible()).containsExactly("pay");
        sagas.compensate("pivot-1");
        SagaStatus end = sagas.await("pivot-1", TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.reason()).isEqualTo("compensated by an operator; not undone, and may have taken effect: pay");
    }

    @Test
    void compensation_is_rejected_while_the_pivot_is_being_retried() throws Exception {
        CountDownLatch charged = new CountDownLatch(1);
        Saga<String> saga = Saga.named("charged", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {})
                .pivot("pay", step -> {
                    charged.countDown();
                    failsUntilMended(step);
                })
                .build();
        sagas.run(saga);
        sagas.start(saga, "charged-1", "");
        charged.await();
        assertThatThrownBy(() -> sagas.compensate("charged-1"))
                .isInstanceOf(SagaPhaseException.class)
                .hasMessage(
                        "cannot compensate saga charged-1: it is RUNNING at step pay, its pivot, which may have taken effect");
        mended.set(true);
        assertThat(sagas.await("charged-1", TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    /** Starts a saga whose step after the pivot is retried without end, and returns when it is reported as stuck. */
    private void retryEndlessly(String id, StepBody<String> ship) throws InterruptedException {
        Saga<String> saga = Saga.named(id, 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", ship)
                .step("mail", step -> step.reply("sent"))
                .build();
        // The timeout of all attempts is that of the record, and that of each attempt is the runner's.
        Saga<String> hasty = Saga.named(id, 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .step("ship", ship)
                .within(SHORT)
                .step("mail", step -> {})
                .build();
        sagas.run(saga);
        SagaStatus stuck = sagas.start(hasty, id, "").await(TIMEOUT);
        assertThat(stuck.phase()).isEqualTo(Phase.STUCK);
        assertThat(stuck.due()).isPresent();
    }

    @Test
    void endless_retries_finish_a_stuck_saga_when_its_service_is_back() throws Exception {
        retryEndlessly("outage", this::failsUntilMended);

        mended.set(true);

        await().until(() -> sagas.status("outage").phase() == Phase.DONE);
        assertThat(db.get(KEYS.stuck("outage"))).isEmpty();
    }

    @Test
    void a_stopped_saga_makes_no_attempt_and_is_not_retried_with_the_others() throws Exception {
        retryEndlessly("stopped", this::failsUntilMended);

        sagas.stop("stopped");

        SagaStatus stopped = sagas.await("stopped", TIMEOUT);
        assertThat(stopped.reason()).startsWith("stopped by an operator; ship took too long");
        mended.set(true);
        await().until(() -> db.queues().peek("saga.stopped.1", 0, 1).isEmpty());
        assertThat(sagas.retryStuck(saga -> saga.id().equals("stopped"))).isEmpty();
        assertThat(sagas.status("stopped")).isEqualTo(stopped);
        sagas.retry("stopped");
        assertThat(sagas.await("stopped", TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void skip_waits_for_a_running_attempt_and_skips_nothing_if_that_succeeds() throws Exception {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch skipped = new CountDownLatch(1);
        retryEndlessly("overtaken", step -> {
            failsUntilMended(step);
            running.countDown();
            skipped.await();
        });
        mended.set(true);
        running.await();

        sagas.skip("overtaken");
        assertThat(sagas.status("overtaken").phase()).isEqualTo(Phase.STUCK);
        skipped.countDown();

        assertThat(sagas.await("overtaken", TIMEOUT).steps())
                .allMatch(step -> step.state() == SagaStatus.Step.State.DONE);
    }

    @Test
    void an_attempt_that_hangs_is_interrupted_and_retried() throws Exception {
        StepBody<String> hangsOnce = step -> new CountDownLatch(step.failures() == 0 ? 1 : 0).await();
        Saga<String> saga = Tcc.named("hanging", 1, Codec.TEXT)
                .participant("one", hangsOnce, hangsOnce, step -> {})
                .attemptTimeout(Duration.ofMillis(100))
                .build();

        assertThat(run(saga, "hanging-1").phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void a_saga_can_be_ended_only_while_no_runner_works_on_it() throws Exception {
        Saga<String> saga = Saga.named("gone", 1, Codec.TEXT)
                .signal("go", Duration.ofDays(7))
                .build();
        SagaRunner runner = sagas.run(saga);
        sagas.start(saga, "gone-1", "");
        await().until(() -> sagas.status("gone-1").due().isPresent());
        assertThatThrownBy(() -> sagas.end("gone-1", Phase.UNDONE)).hasMessageContaining("close the runners of gone 1");
        runner.close();
        await().until(() -> sagas.withoutRunner().contains("gone 1"));

        sagas.compensate("gone-1");
        sagas.end("gone-1", Phase.UNDONE);

        assertThat(sagas.status("gone-1").phase()).isEqualTo(Phase.UNDONE);
        assertThat(sagas.status("gone-1").reason())
                .startsWith("ended by an operator")
                .endsWith("a pending compensate was discarded");
        new FinishedSagas(db, KEYS, Clock.offset(Clock.systemUTC(), Duration.ofHours(26))).delete();
        assertThatThrownBy(() -> sagas.status("gone-1")).isInstanceOf(UnknownSagaException.class);
    }

    @Test
    void a_rejected_command_names_only_the_parallel_steps_that_have_failed() throws Exception {
        Saga<String> saga = Tcc.named("half", 1, Codec.TEXT)
                .participant("from", step -> {}, step -> {}, step -> {})
                .participant("to", step -> {}, StuckSagasTest::refuses, step -> {})
                .build();
        assertThat(run(saga, "half-1").phase()).isEqualTo(Phase.STUCK);

        assertThatThrownBy(() -> sagas.compensate("half-1")).hasMessageContaining("STUCK at step to.confirm, past");
        assertThat(contradictions("half-1", "UNDONE", "from", "to")).containsExactly("from", "to");
        assertThat(contradictions("half-1", "CONFIRMED", "from", "to")).isEmpty();
    }

    @Test
    void the_steps_of_an_inbox_contradict_a_saga_that_has_taken_the_other_direction() throws Exception {
        Saga<String> saga = Saga.named("sibling", 1, Codec.TEXT)
                .step("look", step -> {})
                .harmless()
                .step("take", step -> {})
                .undo(step -> {
                    if (!mended.get()) {
                        refuses(step);
                    }
                })
                .signal("approved", Duration.ofDays(1))
                .pivot("pay", step -> {})
                .undo(step -> {})
                .step("ship", step -> {})
                .build();
        String[] steps = {"look", "take", "pay", "ship", "other"};
        sagas.run(saga);
        sagas.start(saga, "sibling-1", "");
        await().until(() -> sagas.status("sibling-1").due().isPresent());
        assertThat(contradictions("sibling-1", "DONE", steps)).isEmpty();
        assertThat(contradictions("sibling-1", "UNDONE", steps)).isEmpty();

        sagas.compensate("sibling-1");
        await().until(() -> sagas.status("sibling-1").phase() == Phase.STUCK);
        assertThat(contradictions("sibling-1", "DONE", steps)).containsExactly("pay", "ship");
        assertThat(contradictions("sibling-1", "CONFIRMED", "take")).containsExactly("take");
        mended.set(true);
        sagas.retry("sibling-1");
        assertThat(sagas.await("sibling-1", TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        assertThat(contradictions("sibling-1", "DONE", steps)).containsExactly("pay", "ship");
        assertThat(contradictions("sibling-1", "UNDONE", steps)).isEmpty();

        sagas.start(saga, "sibling-2", "");
        sagas.signal("sibling-2", "approved", "");
        assertThat(sagas.await("sibling-2", TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(contradictions("sibling-2", "DONE", steps)).isEmpty();
        assertThat(contradictions("sibling-2", "UNDONE", "take", "other")).containsExactly("take");
    }

    private List<String> contradictions(String id, String state, String... steps) {
        return Stream.of(steps)
                .filter(step -> sagas.contradicted(new JdbcInbox.Step(id + "/" + step, state, Instant.EPOCH))
                        .isPresent())
                .toList();
    }

    @Test
    void a_step_sends_a_message_that_has_its_own_origin_or_no_room_for_one_unchanged() throws Exception {
        Message own = Origin.named("own", Instant.EPOCH).attachTo(Message.to("origins"));
        Message full = Message.to("origins").header("h", "x".repeat(Message.HEADERS_BYTES_MAX - 20));
        Saga<String> saga = Saga.named("origins", 1, Codec.TEXT)
                .pivot("send", step -> step.write(tx -> List.of(own, full).forEach(tx::send)))
                .build();
        db.queues().define(QueueSpec.of("origins"));
        assertThat(run(saga, "origins-1").phase()).isEqualTo(Phase.DONE);

        try (Deliveries sent = db.queues().take(Consume.from("origins"))) {
            for (Message message : List.of(own, full)) {
                Delivery delivery = sent.poll(TIMEOUT).orElseThrow();
                assertThat(delivery.message().origin()).isEqualTo(Origin.of(message));
                delivery.done();
            }
        }
    }

    @Test
    void a_contradiction_exception_leaves_the_saga_stuck() throws Exception {
        Saga<String> saga = Saga.named("contradiction", 1, Codec.TEXT)
                .step("take", step -> {
                    throw new ContradictionException("is CONFIRMED");
                })
                .undo(step -> {})
                .build();
        assertThat(run(saga, "contradiction-1").phase()).isEqualTo(Phase.STUCK);
    }

    @Test
    void an_answer_that_is_too_large_undoes_the_saga_and_names_the_limit() throws Exception {
        Saga<String> saga = Saga.named("talkative", 1, Codec.TEXT)
                .step("take", step -> step.reply("x".repeat(SagaStep.ANSWER_BYTES_MAX + 1)))
                .undo(step -> {})
                .build();
        SagaStatus end = run(saga, "talkative-1");
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.reason()).contains("16385 bytes, the limit is 16384");
    }

    @Test
    void answers_that_are_too_large_together_undo_the_saga() throws Exception {
        SagaBuilder<String> builder = Saga.named("chatty", 1, Codec.TEXT);
        for (int i = 0; i < 17; i++) {
            builder = builder.step("s" + i, step -> step.reply("x".repeat(SagaStep.ANSWER_BYTES_MAX)))
                    .harmless();
        }
        SagaStatus end = run(builder.build(), "chatty-1");
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.reason()).contains("262144");
    }

    @Test
    void a_step_that_fails_with_a_very_long_exception_message_is_retried() throws Exception {
        Saga<String> saga = Saga.named("page", 1, Codec.TEXT)
                .step("take", step -> {
                    if (step.failures() == 0) {
                        throw new IllegalStateException("<html>".repeat(100_000));
                    }
                })
                .harmless()
                .build();
        assertThat(run(saga, "page-1").phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void a_saga_is_undone_even_if_its_record_has_no_space_for_the_failure_reason() throws Exception {
        Saga<String> saga = Saga.named("full", 1, Codec.TEXT)
                .step("take", step -> step.reply("x".repeat(1_000)))
                .undo(step -> {})
                .build();
        sagas.run(saga);
        int space = Names.RECORD_BYTES_MAX;
        SagaHandle handle = null;
        while (handle == null) {
            try {
                handle = sagas.start(saga, "full-1", "x".repeat(space--));
            } catch (TooLargeException stillTooLarge) {
                assertThat(space).isPositive();
            }
        }
        assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
    }

    @Test
    void changing_steps_without_a_new_version_leaves_a_saga_stuck_until_the_old_definition_runs() throws Exception {
        Saga<String> old = Saga.named("changed", 1, Codec.TEXT)
                .step("stock", step -> {})
                .harmless()
                .build();
        Saga<String> changed = Saga.named("changed", 1, Codec.TEXT)
                .step("store", step -> {})
                .harmless()
                .build();
        SagaHandle saga = sagas.start(old, "changed-1", "");
        assertThat(sagas.withoutRunner()).contains("changed 1");
        SagaRunner wrong = sagas.run(changed);
        SagaStatus stuck = saga.await(TIMEOUT);
        assertThat(stuck.phase()).isEqualTo(Phase.STUCK);
        assertThat(stuck.reason()).contains("give changed steps a new version");
        assertThat(store.metric("ratiskv_transaction_stuck_saga_keys")).isPositive();
        wrong.close();
        sagas.run(old);
        sagas.retry("changed-1");
        assertThat(saga.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void a_retired_version_is_counted_but_needs_no_runner_for_the_delayed_turns_of_finished_sagas() throws Exception {
        Saga<String> saga = Saga.named("retired", 1, Codec.TEXT)
                .signal("go", Duration.ofDays(7))
                .build();
        SagaRunner runner = sagas.run(saga);
        SagaHandle first = sagas.start(saga, "retired-1", "");
        await().until(() -> first.status().due().isPresent());
        sagas.signal("retired-1", "go", "");
        assertThat(first.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        runner.close();
        await().until(() -> db.queues().find("saga.retired.1").orElseThrow().consumers() == 0);
        assertThat(sagas.withoutRunner()).doesNotContain("retired 1");

        sagas.start(saga, "retired-2", "");
        sagas.start(saga, "retired-3", "");

        assertThat(sagas.withoutRunner()).contains("retired 1");
        assertThat(sagas.census().counts())
                .filteredOn(count -> count.saga().equals("retired"))
                .containsExactly(
                        new SagaCensus.Count("retired", 1, Phase.RUNNING, 2, 0),
                        new SagaCensus.Count("retired", 1, Phase.DONE, 1, 0));
    }

    /** As its message comes after so many processes have died with it. */
    private record AfterDeaths(Delivery delivery, int deaths) implements Delivery {
        @Override
        public ReceivedMessage message() {
            ReceivedMessage message = delivery.message();
            return new ReceivedMessage(
                    message.sent(),
                    message.id(),
                    message.revision(),
                    deaths + 1,
                    deaths,
                    "silent",
                    message.token(),
                    Optional.empty(),
                    Optional.empty());
        }

        @Override
        public void done() {
            delivery.done();
        }

        @Override
        public void retry(Duration delay, String reason) {
            delivery.retry(delay, reason);
        }

        @Override
        public void release() {
            delivery.release();
        }

        @Override
        public void dead(String reason) {
            delivery.dead(reason);
        }

        @Override
        public void extend(Duration time) {
            delivery.extend(time);
        }

        @Override
        public void commit(Consumer<Transaction> work) {
            delivery.commit(work);
        }

        @Override
        public AsyncDelivery async() {
            return delivery.async();
        }
    }

    private Phase after(Saga<String> saga, String id, int deaths) throws Exception {
        sagas.start(saga, id, "");
        ExecutorService threads = Executors.newCachedThreadPool();
        try (Deliveries turns = db.queues().take(Consume.from(KEYS.queue(saga.name(), saga.version())))) {
            Delivery turn = new AfterDeaths(turns.next(), deaths);
            Restores restores = new Restores(db);
            new SagaTurn<>(db, KEYS, restores, saga, SagaMetrics.NONE, Clock.systemUTC(), threads, () -> true, turn)
                    .run();
        } finally {
            threads.shutdown();
        }
        return sagas.status(id).phase();
    }

    @Test
    void a_saga_becomes_stuck_after_ten_deliveries_to_crashed_processes() throws Exception {
        Saga<String> saga = Saga.named("deadly", 1, Codec.TEXT)
                .step("take", step -> {})
                .harmless()
                .build();
        assertThat(after(saga, "deadly-1", 9)).isEqualTo(Phase.DONE);
        assertThat(after(saga, "deadly-2", 10)).isEqualTo(Phase.STUCK);
    }

    @Test
    void a_saga_that_waits_for_a_signal_can_be_undone() throws Exception {
        Saga<String> saga = Saga.named("waiting", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {})
                .signal("approved", Duration.ofDays(7))
                .build();
        sagas.run(saga);
        SagaHandle handle = sagas.start(saga, "waiting-1", "");
        await().until(() -> handle.status().due().isPresent());
        assertThat(handle.status().due().orElseThrow())
                .as("when its message leaves the queue though the signal has come")
                .isBefore(Instant.now().plus(Duration.ofMinutes(61)));
        sagas.compensate("waiting-1");
        assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
    }

    @Test
    void finished_sagas_are_deleted_after_a_day_and_others_are_not() throws Exception {
        Saga<String> saga = Saga.named("old", 1, Codec.TEXT)
                .signal("go", Duration.ofDays(7))
                .build();
        sagas.run(saga);
        SagaHandle finished = sagas.start(saga, "old-1", "");
        sagas.signal("old-1", "go", "");
        assertThat(finished.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        SagaHandle waiting = sagas.start(saga, "old-2", "");
        new FinishedSagas(db, KEYS, Clock.offset(Clock.systemUTC(), Duration.ofHours(23))).delete();
        assertThat(finished.status().phase()).isEqualTo(Phase.DONE);
        new FinishedSagas(db, KEYS, Clock.offset(Clock.systemUTC(), Duration.ofHours(26))).delete();
        assertThatThrownBy(finished::status).isInstanceOf(UnknownSagaException.class);
        assertThat(waiting.status().phase()).isEqualTo(Phase.RUNNING);
        assertThat(db.get("tx/in/old-1/go")).isEmpty();
    }

    @Test
    void a_command_that_arrives_while_another_is_being_processed_is_processed_next() throws Exception {
        Saga<String> saga = Saga.named("twice", 1, Codec.TEXT)
                .step("take", step -> {})
                .undo(step -> {})
                .pivot("pay", this::failsUntilMended)
                .within(SHORT)
                .build();
        AtomicBoolean obeys = new AtomicBoolean();
        // A turn asks for the time when it has read a command.
        Clock clock = new Clock() {
            @Override
            public Instant instant() {
                if (obeys.compareAndSet(true, false)) {
                    sagas.compensate("twice-1");
                }
                return Instant.now();
            }

            @Override
            public ZoneId getZone() {
                return ZoneOffset.UTC;
            }

            @Override
            public Clock withZone(ZoneId zone) {
                return this;
            }
        };
        SagaHandle handle = sagas.start(saga, "twice-1", "");
        try (SagaRunner runner = SagaRunner.start(db, KEYS, saga, 1, SagaMetrics.NONE, clock)) {
            assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.STUCK);
            obeys.set(true);
            sagas.retry("twice-1");

            assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        }
    }
}
