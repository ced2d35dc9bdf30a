package io.ratiskv.transactions.saga;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.Namespace;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A saga obeys every signal and command that was accepted, whenever it arrives. */
final class SagaInputsTest {
    private static final SagaKeys KEYS = new SagaKeys(Namespace.DEFAULT);

    @TempDir
    static Path directory;

    private static EmbeddedMember store;
    private static KvClient db;

    private final Sagas sagas = Sagas.of(db);
    private final Queue<String> calls = new ConcurrentLinkedQueue<>();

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

    private StepBody<String> call(String name) {
        return step -> calls.add(name);
    }

    /** Compensation is requested while this step runs. */
    private void cancelled(SagaStep<String> step) {
        sagas.compensate(step.id());
    }

    private SagaStatus run(Saga<String> saga) throws InterruptedException {
        sagas.run(saga);
        return sagas.start(saga, saga.name(), "").await(TIMEOUT);
    }

    @Test
    void a_saga_that_fills_its_queue_can_be_compensated() throws Exception {
        Saga<String> saga = Saga.named("crowded", 1, Codec.TEXT)
                .signal("approved", Duration.ofDays(1))
                .build();
        SagaHandle started = sagas.start(saga, "crowded", "");
        db.queues().define(QueueSpec.of(KEYS.queue(saga)).messagesMax(1));

        sagas.compensate("crowded");
        sagas.run(saga);

        assertThat(started.await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
    }

    @Test
    void compensation_during_a_step_keeps_the_pivot_from_running() throws Exception {
        SagaStatus end = run(Saga.named("before-pivot", 1, Codec.TEXT)
                .step("stock", step -> {
                    step.reply("shelf");
                    cancelled(step);
                })
                .undo(step -> calls.add("return to " + step.answer("stock")))
                .pivot("pay", call("charge"))
                .undo(call("void"))
                .build());

        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactly("return to shelf");
        assertThat(db.get(KEYS.input(end.id(), Names.COMMAND))).isEmpty();
    }

    @Test
    void compensation_takes_precedence_over_a_signal_that_has_arrived() throws Exception {
        SagaStatus end = run(Saga.named("before-signal", 1, Codec.TEXT)
                .step("stock", step -> {
                    sagas.signal(step.id(), "approved", "Ann");
                    cancelled(step);
                })
                .undo(call("return"))
                .signal("approved", Duration.ofDays(1))
                .pivot("pay", call("charge"))
                .build());

        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactly("return");
    }

    @Test
    void compensation_requested_between_the_last_step_and_its_commit_undoes_the_saga() throws Exception {
        SagaStatus end = run(Saga.named("in-commit", 1, Codec.TEXT)
                .step("stock", step -> step.write(tx -> cancelled(step)))
                .undo(call("return"))
                .build());

        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactly("return");
    }

    @Test
    void compensation_during_the_try_phase_cancels_all_participants() throws Exception {
        SagaStatus end = run(Tcc.named("tcc", 1, Codec.TEXT)
                .participant("from", this::cancelled, call("confirm from"), call("cancel from"))
                .participant("to", step -> {}, call("confirm to"), call("cancel to"))
                .build());

        assertThat(end.phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactlyInAnyOrder("cancel from", "cancel to");
    }

    @Test
    void compensation_survives_a_runner_with_the_wrong_definition() throws Exception {
        Saga<String> right = Saga.named("wrong", 1, Codec.TEXT)
                .step("stock", call("take"))
                .undo(call("return"))
                .build();
        SagaHandle handle = sagas.start(right, "wrong", "");
        sagas.compensate("wrong");
        SagaRunner wrong = sagas.run(Saga.named("wrong", 1, Codec.TEXT)
                .step("other", call("other"))
                .harmless()
                .build());
        assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.STUCK);
        wrong.close();

        sagas.run(right);
        sagas.retry("wrong");

        assertThat(handle.await(TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        assertThat(calls).containsExactly("return");
    }

    /** Leaves a saga stuck at its signal, with no runner. */
    private Saga<String> stuckAtSignal(String name) throws InterruptedException {
        Saga<String> saga = Saga.named(name, 1, Codec.TEXT)
                .pivot("pay", step -> {})
                .signal("delivered", Duration.ofMillis(1))
                .step("thank", step -> calls.add("thanks " + step.answer("delivered")))
                .build();
        try (SagaRunner runner = sagas.run(saga)) {
            assertThat(sagas.start(saga, name, "").await(TIMEOUT).phase()).isEqualTo(Phase.STUCK);
        }
        return saga;
    }

    @Test
    void a_late_signal_resumes_a_stuck_saga_and_cannot_be_skipped() throws Exception {
        Saga<String> saga = stuckAtSignal("late");

        assertThat(sagas.signal("late", "delivered", "Ann")).isTrue();
        assertThatThrownBy(() -> sagas.skip("late")).hasMessageContaining("an earlier signal is pending");
        sagas.run(saga);

        assertThat(sagas.await("late", TIMEOUT).phase()).isEqualTo(Phase.DONE);
        assertThat(calls).containsExactly("thanks Ann");
        assertThat(db.get(KEYS.stuck("late"))).isEmpty();
    }

    @Test
    void a_pending_skip_is_not_replaced_by_a_later_input_and_yields_no_answer() throws Exception {
        Saga<String> saga = stuckAtSignal("skipped");

        sagas.skip("skipped");
        sagas.skip("skipped");
        assertThatThrownBy(() -> sagas.retry("skipped"))
                .isInstanceOf(SagaPhaseException.class)
                .hasMessageContaining("an earlier skip is pending");
        assertThat(sagas.signal("skipped", "delivered", "Ann")).isFalse();
        sagas.run(saga);

        SagaStatus end = sagas.await("skipped", TIMEOUT);
        assertThat(end.phase()).isEqualTo(Phase.DONE);
        assertThat(end.answer("delivered", Codec.LONG)).isEmpty();
        assertThat(calls).containsExactly("thanks ");
    }

    @Test
    void a_signal_that_arrives_just_before_the_timeout_is_committed_takes_effect() throws Exception {
        Saga<String> saga = Saga.named("close", 1, Codec.TEXT)
                .signal("approved", Duration.ofMinutes(1))
                .build();
        SagaHandle handle = sagas.start(saga, "close", "");
        AtomicInteger readings = new AtomicInteger();
        // A turn reads the clock when it begins, and again after it has found no signal.
        Clock expired = new Clock() {
            @Override
            public Instant instant() {
                if (readings.incrementAndGet() == 2) {
                    calls.add("accepted: " + sagas.signal("close", "approved", "Ann"));
                }
                return Instant.now().plus(Duration.ofHours(1));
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

        try (SagaRunner runner = SagaRunner.start(db, KEYS, saga, 1, SagaMetrics.NONE, expired)) {
            assertThat(handle.await(TIMEOUT).answer("approved")).contains("Ann");
        }
        assertThat(calls).containsExactly("accepted: true");
    }
}
