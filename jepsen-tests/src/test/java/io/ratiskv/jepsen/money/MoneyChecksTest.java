package io.ratiskv.jepsen.money;

import static io.ratiskv.jepsen.money.Transfer.A;
import static io.ratiskv.jepsen.money.Transfer.B;
import static io.ratiskv.jepsen.money.Transfer.STORE;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Verdict.Result;
import io.ratiskv.jepsen.money.SagaInput.Kind;
import io.ratiskv.jepsen.money.SagaInput.Response;
import io.ratiskv.jepsen.money.Transfer.Protocol;
import io.ratiskv.jepsen.money.Transfer.Report;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Each checker reports the violations that it is meant for, and no others. */
final class MoneyChecksTest {
    private static final long EACH = 1_000;

    private final List<Transfer> transfers = new ArrayList<>();
    private final List<SagaInput> inputs = new ArrayList<>();
    private final List<Movement> movements = new ArrayList<>();
    private final List<String> open = new ArrayList<>();
    private final List<String> damaged = new ArrayList<>();
    private final Map<String, Long> balances = new HashMap<>(Map.of(A, EACH, B, EACH, STORE, EACH));

    @Test
    void atomic_transfers_are_valid_under_every_protocol() {
        transfer("1", Protocol.TWO_PHASE, Report.DONE);
        move(A, "1", "pay", -10);
        move(B, "1", "pay", 9);
        move(STORE, "1", "fee", 1);
        transfer("2", Protocol.TWO_PHASE, Report.UNKNOWN);
        transfer("3", Protocol.TCC, Report.DONE);
        move(A, "3", "try", -10);
        move(A, "3", "confirm", 0);
        move(B, "3", "try", 0);
        move(B, "3", "confirm", 9);
        move(STORE, "3", "fee", 1);
        transfer("4", Protocol.TCC, Report.NOT_DONE);
        move(A, "4", "try", -10);
        move(A, "4", "cancel", 10);
        transfer("5", Protocol.SAGA, Report.NOT_DONE);
        move(A, "5", "take", -10);
        move(A, "5", "untake", 10);
        inputs.add(new SagaInput("5", Kind.COMPENSATE, Response.ACCEPTED));
        completedSaga("6");
        inputs.add(new SagaInput("6", Kind.SIGNAL, Response.ACCEPTED));

        assertThat(verdicts()).allMatch(Verdict::valid);
    }

    @Test
    void a_missing_credit_violates_conservation_and_atomicity() {
        transfer("1", Protocol.TWO_PHASE, Report.UNKNOWN);
        move(A, "1", "pay", -10);
        move(STORE, "1", "fee", 1);

        assertThat(objecting()).containsExactlyInAnyOrder("conserved", "never-both", "reports-true");
    }

    @Test
    void a_transfer_over_three_databases_is_valid_only_if_the_intermediate_database_took_part() {
        transfers.add(new Transfer("1", Protocol.TWO_PHASE, List.of(A, "between", B), 10, Report.DONE));
        move(A, "1", "pay", -10);
        move(B, "1", "pay", 8);
        move(STORE, "1", "fee", 1);
        assertThat(objecting()).containsExactlyInAnyOrder("conserved", "never-both", "reports-true");

        move("between", "1", "pay", 1);
        assertThat(objecting()).isEmpty();
    }

    @Test
    void a_row_without_a_captured_key_and_a_captured_key_without_a_row_are_violations() {
        assertThat(MoneyChecks.captured(Set.of("1"), Set.of("1")).result()).isEqualTo(Result.VALID);
        assertThat(MoneyChecks.captured(Set.of("1", "2"), Set.of("1")).result()).isEqualTo(Result.INVALID);
        assertThat(MoneyChecks.captured(Set.of("1"), Set.of("1", "2")).result()).isEqualTo(Result.INVALID);
    }

    @Test
    void a_balance_change_without_a_movement_violates_conservation() {
        transfer("1", Protocol.TWO_PHASE, Report.NOT_DONE);
        transfer("2", Protocol.SAGA, Report.DONE);
        move(A, "2", "take", -10);
        move(B, "2", "give", 9);
        move(STORE, "2", "fee", 1);
        balances.merge(B, 5L, Long::sum);

        assertThat(objecting()).containsExactly("conserved");
    }

    @Test
    void a_step_applied_twice_is_a_violation_even_if_the_balances_are_correct() {
        transfer("1", Protocol.TCC, Report.DONE);
        move(A, "1", "try", -10);
        move(B, "1", "confirm", 9);
        move(STORE, "1", "fee", 1);
        move(A, "1", "confirm", 0);
        move(A, "1", "confirm", 0);

        assertThat(objecting()).containsExactly("once");
    }

    @Test
    void a_try_cancelled_at_one_participant_and_confirmed_at_another_is_a_violation() {
        transfer("1", Protocol.TCC, Report.UNKNOWN);
        move(A, "1", "try", -10);
        move(A, "1", "cancel", 10);
        move(B, "1", "confirm", 0);

        assertThat(objecting()).containsExactly("never-both");
    }

    @Test
    void an_applied_transfer_reported_as_rolled_back_is_a_violation() {
        transfer("1", Protocol.TWO_PHASE, Report.NOT_DONE);
        move(A, "1", "pay", -10);
        move(B, "1", "pay", 9);
        move(STORE, "1", "fee", 1);

        assertThat(objecting()).containsExactly("reports-true");
    }

    @Test
    void an_unapplied_transfer_reported_as_done_is_a_violation() {
        transfer("1", Protocol.SAGA, Report.DONE);
        transfer("2", Protocol.TCC, Report.DONE);
        move(A, "2", "try", -10);
        move(B, "2", "confirm", 9);
        move(STORE, "2", "fee", 1);

        assertThat(objecting()).containsExactly("reports-true");
    }

    @Test
    void a_false_damage_report_is_a_violation() {
        transfer("1", Protocol.TWO_PHASE, Report.DONE);
        move(A, "1", "pay", -10);
        move(B, "1", "pay", 9);
        move(STORE, "1", "fee", 1);
        damaged.add("tx/x/tx/a/1");

        assertThat(objecting()).containsExactly("reports-true");
    }

    @Test
    void a_branch_left_prepared_is_a_violation() {
        transfer("1", Protocol.TWO_PHASE, Report.DONE);
        move(A, "1", "pay", -10);
        move(B, "1", "pay", 9);
        move(STORE, "1", "fee", 1);
        open.add("branch x of database a");

        assertThat(objecting()).containsExactly("none-prepared");
    }

    @Test
    void a_saga_that_completes_after_it_accepted_a_compensate_command_is_found() {
        completedSaga("1");
        inputs.add(new SagaInput("1", Kind.COMPENSATE, Response.ACCEPTED));

        assertThat(objecting()).containsExactly("compensate-obeyed");
    }

    @Test
    void a_saga_may_complete_if_its_compensate_command_was_rejected_or_got_no_response() {
        completedSaga("1");
        inputs.add(new SagaInput("1", Kind.COMPENSATE, Response.REJECTED));
        inputs.add(new SagaInput("1", Kind.COMPENSATE, Response.UNKNOWN));

        assertThat(objecting()).isEmpty();
    }

    @Test
    void a_saga_compensated_while_waiting_for_an_accepted_signal_is_a_violation() {
        sagaUndoneAtItsSignal("1");
        inputs.add(new SagaInput("1", Kind.SIGNAL, Response.ACCEPTED));
        inputs.add(new SagaInput("1", Kind.COMPENSATE, Response.REJECTED));

        assertThat(objecting()).containsExactly("signal-obeyed");
    }

    @Test
    void a_signalled_saga_may_be_undone_by_an_earlier_refusal_or_a_compensate_command() {
        transfer("refused", Protocol.SAGA, Report.NOT_DONE);
        inputs.add(new SagaInput("refused", Kind.SIGNAL, Response.ACCEPTED));
        for (Response response : List.of(Response.ACCEPTED, Response.UNKNOWN)) {
            sagaUndoneAtItsSignal(response.name());
            inputs.add(new SagaInput(response.name(), Kind.SIGNAL, Response.ACCEPTED));
            inputs.add(new SagaInput(response.name(), Kind.COMPENSATE, response));
        }

        assertThat(objecting()).isEmpty();
    }

    @Test
    void a_history_without_transfers_gives_unknown_verdicts() {
        assertThat(verdicts()).allMatch(verdict -> verdict.result() == Result.UNKNOWN);
    }

    private void completedSaga(String id) {
        transfer(id, Protocol.SAGA, Report.DONE);
        move(A, id, "take", -10);
        move(B, id, "give", 9);
        move(STORE, id, "check", 0);
        move(STORE, id, "fee", 1);
    }

    private void sagaUndoneAtItsSignal(String id) {
        transfer(id, Protocol.SAGA, Report.NOT_DONE);
        move(A, id, "take", -10);
        move(B, id, "give", 9);
        move(STORE, id, "check", 0);
        move(B, id, "ungive", -9);
        move(A, id, "untake", 10);
    }

    private void transfer(String id, Protocol protocol, Report report) {
        transfers.add(new Transfer(id, protocol, List.of(A, B), 10, report));
    }

    private void move(String place, String transfer, String step, long amount) {
        movements.add(new Movement(place, transfer, step, amount));
        balances.merge(place, amount, Long::sum);
    }

    private List<Verdict> verdicts() {
        return MoneyChecks.verdicts(new MoneyHistory(3 * EACH, balances, transfers, inputs, movements, open, damaged));
    }

    private List<String> objecting() {
        return verdicts().stream()
                .filter(verdict -> verdict.result() == Result.INVALID)
                .map(Verdict::checker)
                .toList();
    }
}
