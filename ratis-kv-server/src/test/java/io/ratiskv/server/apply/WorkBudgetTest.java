package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static io.ratiskv.server.apply.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec.Overflow;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.Deferral;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.work.EntryWork;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The budget of an entry, with its real size. */
class WorkBudgetTest extends QueueScenario {
    private static final int MIB = 1 << 20;

    @Test
    @Tag("extended")
    void a_delete_of_100_000_short_keys_with_64_mib_fits() {
        fill("k/", 100_000, 30, 650);

        assertThat(answers(delete("k/")).getFirst().getDeleteRange().getDeleted())
                .isEqualTo(100_000);
    }

    @Test
    @Tag("extended")
    void a_count_of_a_million_keys_with_64_mib_fits() {
        fill("k/", 10_000, 30, 36);
        Operation count = Operation.newBuilder()
                .setRange(RangeRequest.newBuilder()
                        .setKey(bytes("k/"))
                        .setRangeEnd(bytes("k0"))
                        .setCountOnly(true))
                .build();

        run(txn(Collections.nCopies(100, count)));

        assertThat(state.tables().work().total()).isGreaterThan(EntryWork.BUDGET * 9 / 10);
    }

    @Test
    void a_delete_of_long_keys_is_refused_and_changes_nothing() {
        state.tables().work().scaleDown(16);
        fill("k/", 250, 16_000, 0);
        long revision = state.revision();

        Response answer = answers(delete("k/")).getFirst();

        assertThat(answer.getError().getCode()).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
        assertThat(state.revision()).isEqualTo(revision);
        assertThat(state.figures().keysEstimate()).isEqualTo(250);
    }

    @Test
    @Tag("extended")
    void a_message_to_4096_full_queues_fits_and_evicts_at_once() {
        for (int q = 0; q < 4_096; q++) {
            run(define(spec("q" + q).setMessagesMax(1).setOverflow(Overflow.OLDEST_DELETED)), bind("q" + q));
        }
        Operation send = send(SendRequest.newBuilder().setTopic("t").setBody(body(MIB)));

        run(commit(send));
        run(commit(send));

        assertThat(state.queuedMessages()).isEqualTo(4_096);
        assertThat(state.nextLeaseDeadlineMillis()).isEqualTo(LeaseTable.NEVER);
    }

    @Test
    void commands_behind_a_large_one_are_deferred_without_any_effect_and_so_is_the_rest_of_their_round() {
        fill("k/", 5, 0, MIB);
        run(Requests.open("client", 1));
        long session = state.tables().sessions().opened();
        Command first = Requests.as(session, 1, 1, 1, Requests.put("a", "1"));
        Command second = Requests.as(session, 1, 2, 1, Requests.put("a", "2"));

        assertThat(deferred(7, delete("k/"), first)).containsExactly(false, true);
        reload();
        assertThat(deferred(7)).isEmpty();
        assertThat(deferred(7, second)).containsExactly(true);
        assertThat(state.figures().keysEstimate()).isZero();
        assertThat(state.isAnswered(first.getWriteId())).isFalse();

        assertThat(deferred(8, first, second)).containsExactly(false, false);
        assertThat(state.isAnswered(second.getWriteId())).isTrue();
    }

    @Test
    void an_entry_of_format_8_executes_all_its_commands() {
        format = 8;
        fill("k/", 5, 0, MIB);

        assertThat(deferred(7, delete("k/"), Requests.put("a", "1"))).containsExactly(false, false);
    }

    @Test
    void later_entries_continue_an_eviction_and_deliver_nothing_that_it_removes() {
        run(grant(LEASE, HOUR_MILLIS), define(spec("q").setBytesMax(MIB).setOverflow(Overflow.OLDEST_DELETED)));
        sendSmall("q", 20_000);

        run(commit(send(to("q").setBody(body(MIB - 9)))));
        run(consumer(1, "q", LEASE, 10));

        assertThat(state.queuedMessages()).isBetween(2, 5_000);
        assertThat(held(1)).isEmpty();
        reload();
        assertThat(state.nextLeaseDeadlineMillis()).isZero();
        pass(1);
        assertThat(state.queuedMessages()).isOne();
        assertThat(held(1)).extracting(DeliveredMessage::getId).containsExactly(20_001L);
    }

    @Test
    void higher_limits_end_an_outstanding_eviction() {
        run(define(spec("q").setOverflow(Overflow.OLDEST_DELETED)));
        sendSmall("q", 20_000);
        run(define(spec("q").setMessagesMax(10).setOverflow(Overflow.OLDEST_DELETED)));
        run(commit(send(to("q"))));

        run(define(spec("q").setMessagesMax(100_000).setOverflow(Overflow.OLDEST_DELETED)));
        int left = state.queuedMessages();
        pass(1);

        assertThat(state.queuedMessages()).isEqualTo(left).isGreaterThan(1_000);
    }

    @Test
    void later_entries_make_room_for_a_large_dead_letter() {
        run(
                grant(LEASE, HOUR_MILLIS),
                define(spec("letters").setBytesMax(MIB).setOverflow(Overflow.OLDEST_DELETED)),
                define(spec("q").setDeadLetterQueue("letters")),
                consumer(1, "q", LEASE, 1));
        run(commit(send(to("q").setBody(body(MIB - 9)))));
        sendSmall("letters", 12_000);

        run(commit(QueueRequests.settle(token(1), SettleRequest.Kind.DEAD, "bad")));

        assertThat(state.queuedMessages()).isGreaterThan(1_000);
        reload();
        pass(1);
        assertThat(ids("letters"))
                .as("the new letter, although it is the oldest message")
                .containsExactly(1L);
    }

    @Test
    void expiry_counts_keys_as_well_as_values() {
        run(commit(IntStream.range(0, 600)
                .mapToObj(i -> put("k/" + i + "x".repeat(16_000), 0, 100))
                .toList()));

        pass(1_000);

        assertThat(state.tables().work().total()).isLessThan(2 * EntryWork.SHARE);
        assertThat(state.figures().keysEstimate()).isBetween(400L, 500L);
        IntStream.range(0, 4).forEach(i -> pass(1));
        assertThat(state.figures().keysEstimate()).isZero();
    }

    @Test
    void a_key_that_is_read_before_and_after_its_put_costs_the_same_whether_or_not_its_deletion_is_written() {
        Operation get = Operation.newBuilder()
                .setRange(RangeRequest.newBuilder().setKey(bytes("k/0")).setKeysOnly(true))
                .build();
        Command rewrite = txn(List.of(get, put("k/0", 1_000, 0), get));
        fill("k/", 1, 0, 1_000);

        run(delete("k/"));
        long inTwoEntries = state.tables().work().total();
        run(rewrite);
        inTwoEntries += state.tables().work().total();
        run(delete("k/"), rewrite);

        assertThat(state.tables().work().total()).isEqualTo(inTwoEntries);
    }

    @Test
    void ranges_at_an_earlier_revision_are_charged_for_the_new_keys_that_they_pass() {
        state.tables().work().scaleDown(16);
        List<Operation> operations = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            operations.add(put("k" + i, 0, 0));
        }
        operations.addAll(Collections.nCopies(
                500,
                Operation.newBuilder()
                        .setRange(RangeRequest.newBuilder()
                                .setKey(bytes("k"))
                                .setRangeEnd(bytes("l"))
                                .setRevision(state.revision()))
                        .build()));

        assertThat(refusalOf(txn(operations))).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
    }

    @Test
    void bindings_are_counted_whatever_their_pattern() {
        run(define(spec("a")), define(spec("b")), bind("a"), bind("a"), bind("b"));
        run(change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic("t").setQueue("a").setPattern("x.*"))));
        reload();
        assertThat(state.tables().queues().view().bindingCount()).isEqualTo(3);

        run(change(QueueRequest.newBuilder().setDelete("a")));

        assertThat(state.tables().queues().view().bindingCount()).isOne();
    }

    private List<Boolean> deferred(long round, Command... commands) {
        CommandBatch entry = Requests.entry(commands).toBuilder()
                .setFormat(format)
                .setRound(round)
                .build();
        return state.apply(1, ++index, entry).stream().map(Deferral::is).toList();
    }

    private void sendSmall(String queue, int messages) {
        for (int sent = 0; sent < messages; sent += 4_000) {
            run(commit(Collections.nCopies(4_000, send(to(queue)))));
        }
    }

    private void fill(String prefix, int keys, int keyBytes, int valueBytes) {
        int each = Math.clamp(MIB / (keyBytes + valueBytes), 1, 4_000);
        for (int from = 0; from < keys; from += each) {
            run(commit(IntStream.range(from, Math.min(keys, from + each))
                    .mapToObj(i -> prefix + i)
                    .map(key -> put(key + "x".repeat(Math.max(0, keyBytes - key.length())), valueBytes, 0))
                    .toList()));
        }
    }

    private static Operation put(String key, int valueBytes, long ttlMillis) {
        return Operation.newBuilder()
                .setPut(PutRequest.newBuilder()
                        .setKey(bytes(key))
                        .setValue(body(valueBytes))
                        .setTtlMs(ttlMillis))
                .build();
    }

    private static Command txn(List<Operation> operations) {
        return Command.newBuilder()
                .setTxn(TxnRequest.newBuilder().addAllSuccess(operations))
                .build();
    }

    private static Command delete(String prefix) {
        return Command.newBuilder()
                .setDeleteRange(
                        DeleteRangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "~")))
                .build();
    }

    private static Command bind(String queue) {
        return change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic("t").setQueue(queue)));
    }

    private static ByteString body(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }
}
