package io.ratiskv.transactions.saga;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Codec;
import io.ratiskv.transactions.saga.StepResult.Kind;
import io.ratiskv.transactions.saga.internal.records.Command;
import io.ratiskv.transactions.saga.internal.records.Phase;
import io.ratiskv.transactions.saga.internal.records.SagaRecord;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Single transitions that depend on time, on endless retries or on a restore. */
final class TransitionsTest {
    private static final long LATE = Duration.ofHours(1).toMillis();
    private static final long MINUTE = Duration.ofMinutes(1).toMillis();

    private final SagaRecord atStock = begun(Saga.named("buy", 1, Codec.TEXT)
            .step("stock", step -> {})
            .undo(step -> {})
            .pivot("pay", step -> {})
            .undo(step -> {})
            .step("ship", step -> {}));
    private final SagaRecord atPay = ran(atStock, Kind.ANSWERED, 0);
    private final SagaRecord atShip = ran(atPay, Kind.ANSWERED, 0);

    private static SagaRecord begun(SagaBuilder<String> saga) {
        return SagaRecord.newBuilder()
                .addAllStages(saga.build().records())
                .setPhase(Phase.RUNNING)
                .build();
    }

    private static Map<String, StepResult> result(String step, Kind kind) {
        return Map.of(step, new StepResult(kind, Bytes.EMPTY, "why"));
    }

    private static SagaRecord ran(SagaRecord saga, Kind kind, long nowMillis) {
        return Transitions.ran(saga, result(Transitions.stage(saga).getSteps(0).getName(), kind), nowMillis, 1);
    }

    private static SagaRecord timedOut(SagaRecord saga) {
        long lateMillis = saga.getStageMs() + LATE;
        return ran(ran(saga, Kind.FAILED, lateMillis), Kind.FAILED, lateMillis);
    }

    private static SagaRecord restoredAndRepeated(SagaRecord saga) {
        return Transitions.repeated(Transitions.restored(saga, 7), Map.of(), 0, 1);
    }

    @Test
    void a_step_whose_first_attempt_used_its_whole_timeout_is_retried_once() {
        SagaRecord waiting = ran(atStock, Kind.FAILED, LATE);

        assertThat(waiting.getPhase()).isEqualTo(Phase.RUNNING);
        assertThat(waiting.getDueMs()).isGreaterThan(LATE);
        assertThat(ran(waiting, Kind.FAILED, LATE).getPhase()).isEqualTo(Phase.UNDOING);
    }

    @Test
    void endless_retries_continue_every_minute_after_the_pivot_and_in_undos() {
        SagaRecord shipping = timedOut(atShip);
        for (int i = 0; i < 100; i++) {
            shipping = ran(shipping, Kind.FAILED, LATE);
        }
        SagaRecord undoing = timedOut(timedOut(atStock));

        assertThat(shipping.getPhase()).isEqualTo(Phase.STUCK);
        assertThat(shipping.getDueMs()).isEqualTo(LATE + MINUTE);
        assertThat(ran(shipping, Kind.ANSWERED, LATE).getPhase()).isEqualTo(Phase.DONE);
        assertThat(Transitions.isRetrying(undoing)).isTrue();
        assertThat(ran(undoing, Kind.ANSWERED, LATE).getPhase()).isEqualTo(Phase.UNDONE);
    }

    @Test
    void endless_retries_exclude_refusals_and_pivots_with_an_unknown_outcome() {
        assertThat(Transitions.needsRunner(ran(timedOut(atShip), Kind.REFUSED, LATE)))
                .isFalse();
        assertThat(Transitions.needsRunner(timedOut(atPay))).isFalse();
    }

    @Test
    void a_restored_saga_is_stuck_where_another_would_be_undone() {
        SagaRecord waiting = begun(Saga.named("wait", 1, Codec.TEXT).signal("go", Duration.ofMinutes(1)));

        assertThat(new SagaRecord[] {
                    timedOut(restoredAndRepeated(atStock)),
                    ran(restoredAndRepeated(atPay), Kind.REFUSED, 0),
                    Transitions.unsignalled(restoredAndRepeated(waiting), LATE)
                })
                .allMatch(saga -> !Transitions.needsRunner(saga) && !Transitions.isUndoing(saga))
                .allMatch(saga -> saga.getLastError().contains("in flight at a restore"));
    }

    @Test
    void a_saga_that_may_repeat_a_forgotten_one_is_undone_by_a_refusal_but_not_by_a_timeout() {
        SagaRecord restarted = atStock.toBuilder().setRestartedRevision(7).build();

        SagaRecord stuck = timedOut(restarted);

        assertThat(stuck.getPhase()).isEqualTo(Phase.STUCK);
        assertThat(stuck.getLastError()).contains("may repeat a forgotten saga");
        assertThat(Transitions.irreversible(stuck)).containsExactly("ship");
        assertThat(ran(restarted, Kind.REFUSED, 0).getPhase()).isEqualTo(Phase.UNDOING);
    }

    @Test
    void a_restore_stops_endless_retries_until_an_operator_retries() {
        SagaRecord stopped = Transitions.restored(timedOut(atShip), 7);

        assertThat(Transitions.needsRunner(stopped)).isFalse();
        assertThat(stopped.getLastError()).startsWith("stopped by a restore").contains("ship took too long");
        SagaRecord retried = Transitions.commanded(stopped, Command.RETRY, LATE).orElseThrow();
        assertThat(Transitions.isRetrying(Transitions.restored(timedOut(retried), 7)))
                .isTrue();
    }

    @Test
    void the_reason_names_an_unanswered_attempt_of_a_refusing_pivot_that_has_no_undo() {
        SagaRecord paying = begun(Saga.named("pay", 1, Codec.TEXT).pivot("pay", step -> {}));
        SagaRecord retried = Transitions.retried(timedOut(paying), LATE);

        assertThat(new SagaRecord[] {retried, Transitions.unanswered(paying)})
                .allMatch(
                        saga -> ran(saga, Kind.REFUSED, LATE).getUndoneBecause().endsWith("may take effect"));
        assertThat(new SagaRecord[] {paying, Transitions.unanswered(atPay)})
                .allMatch(
                        saga -> ran(saga, Kind.REFUSED, LATE).getUndoneBecause().equals("pay refused: why"));
    }

    @Test
    void compensation_of_a_restored_saga_includes_steps_that_only_its_lost_run_has_reached() {
        SagaRecord stuck = timedOut(restoredAndRepeated(atStock));

        SagaRecord undoing =
                Transitions.commanded(stuck, Command.COMPENSATE, LATE).orElseThrow();

        assertThat(Transitions.stage(undoing).getSteps(0).getName()).isEqualTo("pay");
        assertThat(undoing.getUndoneBecause()).endsWith("may have taken effect: ship");
    }

    @Test
    void a_signal_does_not_finish_a_restored_saga_before_its_steps_are_repeated() {
        SagaRecord begun = begun(Saga.named("wait", 1, Codec.TEXT)
                .step("stock", step -> {})
                .undo(step -> {})
                .signal("go", Duration.ofMinutes(1)));
        SagaRecord restored = Transitions.restored(ran(begun, Kind.ANSWERED, 0), 7);

        SagaRecord signalled = Transitions.signalled(restored, ByteString.EMPTY, 0);

        assertThat(signalled.getPhase()).isEqualTo(Phase.RUNNING);
        assertThat(Transitions.repeated(signalled, result("stock", Kind.TOO_LATE), 0, 1)
                        .getPhase())
                .isEqualTo(Phase.UNDOING);
    }

    @Test
    void skipping_a_failed_repetition_does_not_skip_the_current_step() {
        SagaRecord saga = Transitions.restored(atPay, 7);
        for (int i = 0; i < 100 && Transitions.isLive(saga); i++) {
            saga = Transitions.repeated(saga, result("stock", Kind.FAILED), 0, 1);
        }
        assertThat(saga.getLastError()).startsWith("repetition of stock");

        SagaRecord skipped = Transitions.commanded(saga, Command.SKIP, 0).orElseThrow();

        assertThat(Transitions.mustRepeat(skipped)).isFalse();
        assertThat(Transitions.isDeciding(skipped)).isTrue();
    }

    @Test
    void an_error_that_begins_like_a_stop_does_not_stop_the_saga() {
        SagaRecord stuck = Transitions.stuck(atShip, "stopped by the carrier");
        assertThat(Transitions.isStopped(stuck)).isFalse();
        assertThat(Transitions.commanded(stuck, Command.STOP, LATE).filter(Transitions::isStopped))
                .isPresent();
    }

    @Test
    void the_text_decides_whether_a_saga_is_stopped_if_an_older_runner_has_written_it() {
        SagaRecord stuck = Transitions.stuck(atShip, "ship failed");
        SagaRecord stopped = Transitions.commanded(stuck, Command.STOP, LATE).orElseThrow();

        assertThat(stopped.getLastError()).isEqualTo("stopped by an operator; ship failed");
        assertThat(Transitions.isStopped(
                        stopped.toBuilder().clearStopped().clearErrorHash().build()))
                .isTrue();
        assertThat(Transitions.isStopped(
                        stuck.toBuilder().setLastError(stopped.getLastError()).build()))
                .isTrue();
        assertThat(Transitions.isStopped(
                        stopped.toBuilder().setLastError("ship failed").build()))
                .isFalse();
    }
}
