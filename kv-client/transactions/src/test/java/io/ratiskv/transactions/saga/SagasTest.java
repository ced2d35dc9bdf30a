package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Codec;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SagasTest {

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    private final Queue<String> calls = new ConcurrentLinkedQueue<>();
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

    private StepBody<String> call(String name) {
        return step -> calls.add(name + " " + step.key());
    }

    private static StepBody<String> refusal(String reason) {
        return step -> {
            throw new StepRefusedException(reason);
        };
    }

    @Test
    void steps_run_one_after_the_other_and_see_input_and_earlier_answers() throws Exception {
        Saga<String> buy = Saga.named("buy", 1, Codec.TEXT)
                .step("stock", step -> step.reply("shelf of " + step.input()))
                .undo(call("give back"))
                .pivot("pay", step -> step.reply("receipt"))
                .step("ship", step -> calls.add(step.answer("pay") + " and " + step.answer("stock")))
                .build();
        sagas.run(buy);
        SagaStatus end = sagas.start(buy, "order-1", "apples").await(TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.DONE);
        assertThat(end.answer("pay")).contains("receipt");
        assertThat(calls).containsExactly("receipt and shelf of apples");
    }

    @Test
    void in_a_store_transaction_only_a_start_that_takes_part_is_accepted() {
        Saga<String> saga = waiting("first-start");

        assertThat(db.<Boolean>transact(tx -> sagas.start(tx, saga, "first-start-1", "")))
                .isTrue();
        assertThatIllegalStateException().isThrownBy(() -> db.transact(tx -> sagas.start(saga, "first-start-2", "")));

        assertThatThrownBy(() -> sagas.status("first-start-2")).isInstanceOf(UnknownSagaException.class);
    }

    @Test
    void a_start_joins_the_threads_global_transaction_which_refuses_signals_and_commands() throws Exception {
        Saga<String> saga = waiting("joined");
        sagas.run(saga);
        try (Transactions tx = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> tx.run(t -> {
                        sagas.start(saga, "joined-lost", "");
                        sagas.separately().start(saga, "joined-separate", "");
                        t.rollBack("on purpose");
                    }))
                    .isInstanceOf(RolledBackException.class);
            tx.run(t -> {
                sagas.start(saga, "joined-kept", "");
                assertThatIllegalStateException()
                        .isThrownBy(() -> sagas.status("joined-kept"))
                        .withMessageContaining("starts only when the current transaction commits");
                assertThatIllegalStateException()
                        .isThrownBy(() -> sagas.signal("joined-separate", "approved", "Ann"))
                        .withMessageContaining("separately()");
                assertThatIllegalStateException().isThrownBy(() -> sagas.compensate("joined-separate"));
            });
        }

        assertThatThrownBy(() -> sagas.status("joined-lost")).isInstanceOf(UnknownSagaException.class);
        for (String id : List.of("joined-kept", "joined-separate")) {
            assertThat(sagas.signal(id, "approved", "Bob")).isTrue();
            assertThat(sagas.await(id, TIMEOUT).answer("approved")).contains("Bob");
        }
    }

    @Test
    void a_start_joins_a_resumed_jta_transaction_but_not_a_suspended_one() throws Exception {
        Saga<String> saga = waiting("suspended");
        try (Transactions tx = Transactions.of(db, "shop")) {
            JtaTransactions jta = JtaTransactions.of(tx);
            jta.begin();
            var suspended = jta.suspend();
            sagas.start(saga, "suspended-kept", "");
            jta.resume(suspended);
            sagas.start(saga, "suspended-lost", "");
            jta.rollback();
        }

        assertThat(sagas.list().map(SagaStatus::id)).contains("suspended-kept").doesNotContain("suspended-lost");
    }

    @Test
    void a_start_in_the_transaction_of_another_client_is_refused_unless_it_asks_to_join() {
        Saga<String> saga = waiting("foreign");
        try (KvClient other = KvClient.builder().endpoints(store.endpoint()).build();
                Transactions tx = Transactions.of(other, "shop")) {
            tx.run(t -> {
                assertThatIllegalStateException()
                        .isThrownBy(() -> sagas.start(saga, "foreign-refused", ""))
                        .withMessageContaining("joining(transactions)");
                sagas.joining(tx).start(saga, "foreign-joined", "");
                assertThat(sagas.list().map(SagaStatus::id)).doesNotContain("foreign-joined");
            });
        }

        assertThat(sagas.list().map(SagaStatus::id)).contains("foreign-joined").doesNotContain("foreign-refused");
    }

    private static Saga<String> waiting(String name) {
        return Saga.named(name, 1, Codec.TEXT)
                .signal("approved", Duration.ofDays(1))
                .build();
    }

    @Test
    void endless_retries_can_be_requested_but_not_disabled() {
        SagaBuilder<String> saga = Saga.named("chosen", 1, Codec.TEXT).endlessRetries(true);
        Tcc<String> tcc = Tcc.named("chosen", 1, Codec.TEXT).endlessRetries(true);

        assertThatThrownBy(() -> saga.endlessRetries(false))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContainingAll("endlessRetries", "Remove the call");
        assertThatThrownBy(() -> tcc.endlessRetries(false)).isInstanceOf(InvalidArgumentException.class);
    }

    @Test
    void a_refusal_at_the_pivot_undoes_the_earlier_steps_in_reverse_order() throws Exception {
        Saga<String> trip = Saga.named("trip", 1, Codec.TEXT)
                .step("flight", call("book flight"))
                .undo(call("cancel flight"))
                .step("hotel", call("book hotel"))
                .undo(call("cancel hotel"))
                .step("look", call("look"))
                .harmless()
                .pivot("pay", refusal("no money"))
                .step("mail", call("mail"))
                .build();
        sagas.run(trip);
        SagaStatus end = sagas.start(trip, "trip-1", "").await(TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.reason()).isEqualTo("pay refused: no money");
        assertThat(calls)
                .containsExactly(
                        "book flight trip-1/flight",
                        "book hotel trip-1/hotel",
                        "look trip-1/look",
                        "cancel hotel trip-1/hotel",
                        "cancel flight trip-1/flight");
    }

    @Test
    void parallel_steps_run_at_the_same_time() throws Exception {
        CountDownLatch both = new CountDownLatch(2);
        StepBody<String> meets = step -> {
            both.countDown();
            both.await();
        };
        Saga<String> pair = Saga.named("pair", 1, Codec.TEXT)
                .step("left", meets)
                .harmless()
                .and("right", meets)
                .harmless()
                .build();
        sagas.run(pair);
        assertThat(sagas.start(pair, "pair-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void a_failed_step_is_retried_and_only_the_writes_of_the_successful_attempt_are_committed() throws Exception {
        db.queues().define(QueueSpec.of("mails"));
        AtomicInteger attempts = new AtomicInteger();
        Saga<String> flaky = Saga.named("flaky", 1, Codec.TEXT)
                .step("try", step -> {
                    step.write(tx -> {
                        tx.put(
                                "count",
                                tx.get("count")
                                        .map(old -> old.valueText() + "+1")
                                        .orElse("1"));
                        tx.send(Message.to("mails").body(step.id()));
                    });
                    if (attempts.incrementAndGet() < 3) {
                        throw new IllegalStateException("connection lost");
                    }
                })
                .harmless()
                .build();
        sagas.run(flaky);
        assertThat(sagas.start(flaky, "flaky-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(attempts).hasValue(3);
        assertThat(db.get("count").orElseThrow().valueText()).isEqualTo("1");
        assertThat(db.queues().peek("mails", 0, 10)).hasSize(1);
    }

    @Test
    void starting_again_with_the_same_id_starts_nothing() throws Exception {
        Saga<String> once = Saga.named("once", 1, Codec.TEXT)
                .step("call", call("call"))
                .harmless()
                .build();
        sagas.run(once);
        assertThat(sagas.start(once, "once-1", "").isNew()).isTrue();
        SagaHandle again = sagas.start(once, "once-1", "");
        assertThat(again.isNew()).isFalse();
        assertThat(again.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(calls).hasSize(1);
        Saga<String> other = Saga.named("other", 1, Codec.TEXT)
                .step("call", call("call"))
                .harmless()
                .build();
        assertThatThrownBy(() -> sagas.start(other, "once-1", "")).isInstanceOf(SagaExistsException.class);
    }

    @Test
    void start_reports_that_a_known_id_has_another_input() {
        Saga<String> saga = Saga.named("input", 1, Codec.TEXT)
                .step("call", call("call"))
                .harmless()
                .build();
        assertThat(sagas.start(saga, "input-1", "apple").inputDiffers()).isFalse();
        assertThat(sagas.start(saga, "input-1", "pear").inputDiffers()).isTrue();
        assertThat(sagas.start(saga, "input-1", "apple").inputDiffers()).isFalse();
        SagaHandle inTransaction = db.transact(tx -> sagas.startIn(tx, saga, "input-1", "pear"));
        assertThat(inTransaction.inputDiffers()).isTrue();
    }

    @Test
    void a_refused_step_has_no_answer_and_an_undone_step_keeps_its_empty_answer() throws Exception {
        Saga<String> saga = Saga.named("refused", 1, Codec.TEXT)
                .step("stock", step -> {})
                .undo(step -> calls.add("paid: " + step.findAnswer("pay").isPresent()))
                .pivot(
                        "pay",
                        step -> CompletableFuture.failedFuture(new StepRefusedException("no funds"))
                                .join())
                .undo(step -> {})
                .build();
        sagas.run(saga);

        SagaStatus end = sagas.start(saga, "refused-1", "").await(TIMEOUT);

        assertThat(end.reason()).isEqualTo("pay refused: no funds");
        assertThat(end.answer("pay", Codec.LONG)).isEmpty();
        assertThat(end.answer("stock")).contains("");
        assertThat(calls).containsExactly("paid: false");
    }

    @Test
    void a_cancel_can_tell_whether_the_writes_of_its_try_were_committed() throws Exception {
        StepBody<String> cancel = step -> calls.add(step.key() + " " + step.stepCommitted() + " "
                + db.get(step.key()).isPresent());
        Saga<String> saga = Tcc.named("written", 1, Codec.TEXT)
                .participant("from", step -> step.write(tx -> tx.put(step.key(), "held")), call("take"), cancel)
                .participant(
                        "to",
                        step -> step.write(tx -> {
                            tx.put(step.key(), "expected");
                            throw new StepRefusedException("closed");
                        }),
                        call("add"),
                        cancel)
                .build();
        sagas.run(saga);

        assertThat(sagas.start(saga, "written-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactlyInAnyOrder("written-1/from true true", "written-1/to false false");
    }

    @Test
    void a_saga_started_in_a_transaction_exists_only_if_the_transaction_commits() throws Exception {
        Saga<String> follow = Saga.named("follow", 1, Codec.TEXT)
                .step("call", call("call"))
                .harmless()
                .build();
        sagas.run(follow);
        assertThatThrownBy(() -> db.transact(tx -> {
                    sagas.start(tx, follow, "follow-1", "");
                    throw new IllegalStateException("changed my mind");
                }))
                .hasMessage("changed my mind");
        assertThatThrownBy(() -> sagas.status("follow-1")).isInstanceOf(UnknownSagaException.class);
        db.transact(tx -> {
            tx.put("order", "2");
            return sagas.start(tx, follow, "follow-2", "");
        });
        assertThat(sagas.await("follow-2", TIMEOUT).phase()).isEqualTo(Phase.DONE);
    }

    @Test
    void a_saga_accepts_its_signal_before_or_while_it_waits_for_it() throws Exception {
        Saga<String> approve = Saga.named("approve", 1, Codec.TEXT)
                .step("ask", call("ask"))
                .undo(call("withdraw"))
                .signal("approved", BEYOND_TIMEOUT)
                .step("go", step -> calls.add("approved by " + step.answer("approved")))
                .harmless()
                .build();
        SagaHandle early = sagas.start(approve, "approve-1", "");
        assertThat(sagas.signal("approve-1", "approved", "Ann")).isTrue();
        assertThat(sagas.signal("approve-1", "approved", "Bob")).isFalse();
        sagas.run(approve);
        assertThat(early.await(TIMEOUT).answer("approved")).contains("Ann");
        SagaHandle late = sagas.start(approve, "approve-2", "");
        await().until(() -> late.status().due().isPresent());
        sagas.signal("approve-2", "approved", "Eve");
        assertThat(late.await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(calls).contains("approved by Ann", "approved by Eve");
        assertThatThrownBy(() -> sagas.signal("approve-2", "rejected", "")).isInstanceOf(SagaPhaseException.class);
    }

    @Test
    void a_signal_that_does_not_come_in_time_undoes_the_saga() throws Exception {
        Saga<String> shortDeadline = Saga.named("impatient", 1, Codec.TEXT)
                .step("ask", call("ask"))
                .undo(call("withdraw"))
                .signal("approved", Duration.ofMillis(50))
                .build();
        sagas.run(shortDeadline);
        SagaStatus end = sagas.start(shortDeadline, "impatient-1", "").await(TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(end.reason()).isEqualTo("signal approved did not come in time");
        assertThat(calls).containsExactly("ask impatient-1/ask", "withdraw impatient-1/ask");
    }

    private Saga<String> transfer(StepBody<String> lastReserve) {
        return Tcc.named("transfer", 1, Codec.TEXT)
                .participant("from", call("hold"), call("take"), call("free"))
                .participant("to", lastReserve, call("add"), call("forget"))
                .build();
    }

    @Test
    void all_participants_confirm_once_all_have_reserved() throws Exception {
        Saga<String> transfer = transfer(call("expect"));
        sagas.run(transfer);
        assertThat(sagas.start(transfer, "t-1", "").await(TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(List.copyOf(calls).subList(0, 2)).containsExactlyInAnyOrder("hold t-1/from", "expect t-1/to");
        assertThat(List.copyOf(calls).subList(2, 4)).containsExactlyInAnyOrder("take t-1/from", "add t-1/to");
    }

    @Test
    void all_participants_cancel_if_one_cannot_reserve() throws Exception {
        Saga<String> transfer = transfer(refusal("account closed"));
        sagas.run(transfer);
        assertThat(sagas.start(transfer, "t-2", "").await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactlyInAnyOrder("hold t-2/from", "free t-2/from", "forget t-2/to");
    }

    @Test
    void an_oversized_input_is_rejected_with_the_size_limit() {
        Saga<String> large = Saga.named("large", 1, Codec.TEXT)
                .step("call", call("call"))
                .harmless()
                .build();
        assertThatThrownBy(() -> sagas.start(large, "large-1", "x".repeat(300_000)))
                .isInstanceOf(TooLargeException.class)
                .hasMessageContaining("262144");
        assertThat(db.get("tx/s/large-1")).isEmpty();
    }

    @Test
    void an_exception_from_the_metrics_does_not_repeat_a_step() throws Exception {
        SagaMetrics failing = new SagaMetrics() {
            @Override
            public void stepEnded(
                    String saga, int version, String step, boolean undo, boolean succeeded, Duration time) {
                throw new IllegalStateException("no registry");
            }
        };
        Saga<String> once = Saga.named("measured", 1, Codec.TEXT)
                .step("pay", call("paid"))
                .harmless()
                .build();
        try (Sagas measured = Sagas.of(db, failing)) {
            measured.run(once);

            assertThat(measured.start(once, "measured-1", "").await(TIMEOUT).phase())
                    .isEqualTo(Phase.DONE);
        }
        assertThat(calls).hasSize(1);
    }
}
