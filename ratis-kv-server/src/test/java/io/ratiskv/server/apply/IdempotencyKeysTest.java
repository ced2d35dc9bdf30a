package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Fence;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import java.util.List;
import org.junit.jupiter.api.Test;

class IdempotencyKeysTest extends QueueScenario {
    private static final Operation PUT = Requests.putOperation("k", "v");

    private static Command txn(String key, Operation... operations) {
        return Command.newBuilder()
                .setTxn(TxnRequest.newBuilder().setIdempotencyKey(key).addAllSuccess(List.of(operations)))
                .build();
    }

    @Test
    void a_repeated_transaction_gets_its_first_response_in_the_same_entry_and_after_a_restart() {
        run(define(spec("jobs")));
        Command command = txn("a", PUT, send(to("jobs")));
        List<Response> both = answers(command, command);
        reload();

        assertThat(answers(command)).containsExactly(both.get(0)).containsExactly(both.get(1));
        assertThat(ids("jobs")).containsExactly(1L);
        assertThat(state.revision()).isEqualTo(2);
    }

    private static Command keyed(String key, QueueRequest.Builder change) {
        return QueueRequests.change(change.setIdempotencyKey(key));
    }

    @Test
    void a_repeated_deletion_spares_the_queue_that_has_replaced_its_own() {
        Command delete = keyed("a", QueueRequest.newBuilder().setDelete("jobs").setForce(true));
        run(define(spec("jobs")), delete, define(spec("jobs")), txn("", send(to("jobs"))));
        reload();
        run(delete);

        assertThat(ids("jobs")).hasSize(1);
        assertThat(refusalOf(keyed("a", QueueRequest.newBuilder().setPurge("jobs"))))
                .isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(refusalOf(txn("a", PUT))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void purge_steps_are_deduplicated_separately_and_their_key_cannot_be_reused_to_purge_one_message() {
        QueueRequest.Builder purge = QueueRequest.newBuilder().setPurge("jobs");
        Command first = keyed("a", purge);
        Command next = keyed("a", purge.setFirstId(1));
        run(define(spec("jobs")), first, txn("", send(to("jobs"))), next, txn("", send(to("jobs"))), first, next);

        assertThat(ids("jobs")).containsExactly(2L);
        assertThat(refusalOf(keyed("a", purge.setLastId(1)))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void a_purge_is_refused_and_not_applied_if_its_response_cannot_be_stored() {
        run(define(spec("jobs")), txn("", send(to("jobs"))));
        state.tables().idempotencyKeys().userBytesMax = 1;

        assertThat(refusalOf(keyed("a", QueueRequest.newBuilder().setPurge("jobs"))))
                .isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        assertThat(ids("jobs")).hasSize(1);
    }

    @Test
    void a_different_transaction_with_the_same_key_is_refused() {
        run(txn("a", PUT));

        assertThat(answers(txn("a", Requests.putOperation("k", "w")))
                        .get(0)
                        .getError()
                        .getField())
                .isEqualTo("txn.idempotency_key");
        assertThat(refusalOf(txn("a", PUT).toBuilder()
                        .addFences(Fence.newBuilder().setToken(1))
                        .build()))
                .isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(state.revision()).isEqualTo(2);
    }

    @Test
    void a_refused_transaction_does_not_use_up_its_key() {
        assertThat(refusalOf(txn("a", send(to("jobs"))))).isEqualTo(ErrorCode.QUEUE_NOT_FOUND);

        run(define(spec("jobs")), txn("a", send(to("jobs"))));
    }

    @Test
    void keys_expire_in_order_and_give_their_space_back() {
        state.tables().idempotencyKeys().userBytesMax = 250;
        run(txn("a", PUT));
        pass(1_000);
        run(txn("b", PUT));
        assertThat(refusalOf(txn("c", PUT))).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        assertThat(state.revision()).isEqualTo(3);
        assertThat(state.nextCleanupMillis()).isEqualTo(IdempotencyKeys.RETENTION_MILLIS);

        pass(IdempotencyKeys.RETENTION_MILLIS - 1_000);
        run(txn("b", PUT));
        assertThat(state.revision()).isEqualTo(3);
        run(txn("a", PUT));
        assertThat(state.revision()).isEqualTo(4);
        reload();
        assertThat(state.nextCleanupMillis()).isEqualTo(IdempotencyKeys.RETENTION_MILLIS + 1_000);
        pass(HOUR_MILLIS);
        assertThat(state.nextCleanupMillis()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void each_user_has_its_own_keys_and_keeps_its_response_when_it_loses_a_permission() throws Exception {
        access("begin: true");
        access("add_user { name: 'ann' }");
        access("add_user { name: 'bob' }");
        access("mode: PERMISSIVE");
        List<Response> first = answers(as("ann", txn("a", PUT)));
        access("mode: REQUIRED force: true");

        assertThat(answers(as("ann", txn("a", PUT)))).isEqualTo(first).allMatch(Response::hasTxn);
        assertThat(refusalOf(as("bob", txn("a", PUT)))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_large_response_a_long_key_and_a_nested_key_are_refused() {
        run(Requests.put("large", "v".repeat(IdempotencyKeys.ANSWER_BYTES_MAX)));
        Operation read = Operation.newBuilder()
                .setRange(RangeRequest.newBuilder().setKey(Requests.bytes("large")))
                .build();
        Operation nested = Operation.newBuilder().setTxn(txn("a", PUT).getTxn()).build();

        assertThat(refusalOf(txn("a", PUT, read))).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
        assertThat(refusalOf(txn("a".repeat(256), PUT))).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(refusalOf(txn("", nested))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(state.revision()).isEqualTo(2);
    }
}
