package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static io.ratiskv.server.apply.Requests.putOperation;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.Compare;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.KeyRange;
import io.ratiskv.protocol.OpenSessionRequest;
import io.ratiskv.protocol.OpenSessionResponse;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.RangeRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SortTarget;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.protocol.WriteId;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.mvcc.WriteTxn;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One command reads a bounded number of bytes, and all members agree on which commands exceed the bound. */
@Tag("extended")
class ReadBoundTest {
    private static final int BOUNDED = 5;
    private static final int UNBOUNDED = 4;
    private static final ByteString MEBIBYTE = ByteString.copyFrom(new byte[1 << 20]);
    /** Keys with a value of that size that just stay within the bound, and that exceed it. */
    private static final int FITTING = 63;

    private static final int TOO_MANY = 66;

    @TempDir
    Path directory;

    private ReplicatedState state;
    private int format;
    private long index;

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void every_way_to_read_too_much_is_rejected_and_changes_nothing() {
        open(BOUNDED);
        write("k", TOO_MANY);
        long revision = state.revision();

        reads(TOO_MANY).forEach((name, command) -> assertTooLarge(name, apply(command)));

        assertThat(state.revision()).isEqualTo(revision);
        reads(FITTING - 1)
                .forEach((name, command) ->
                        assertThat(apply(command).hasTxn()).as(name).isTrue());
    }

    @Test
    void below_format_5_the_same_commands_are_applied() {
        open(UNBOUNDED);
        write("k", TOO_MANY);

        reads(TOO_MANY)
                .forEach((name, command) ->
                        assertThat(apply(command).hasTxn()).as(name).isTrue());
        Command commit = commit(state.revision(), singleReads(TOO_MANY));
        assertThat(apply(commit).hasCommit()).isTrue();
    }

    @Test
    void reads_of_a_large_range_that_stop_early_are_applied() {
        open(BOUNDED);
        write("k", TOO_MANY);
        Compare isEmpty = exists(0, TOO_MANY).setResult(Compare.Result.EQUAL).build();

        List<Command> harmless = List.of(
                txn(List.of(operation(range(0, TOO_MANY).setLimit(1)))),
                txn(TxnRequest.newBuilder().addCompare(isEmpty).addSuccess(count(0, TOO_MANY))),
                commit(state.revision(), List.of(read(0, TOO_MANY))));

        assertThat(harmless).noneMatch(command -> apply(command).hasError());
    }

    @Test
    void the_largest_delete_succeeds_beside_a_read_of_the_same_keys() {
        open(BOUNDED);
        write("k", FITTING);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < FITTING; i++) {
            txn.addCompare(exists(i)).addCompare(exists(i));
        }
        txn.addAllSuccess(Collections.nCopies(
                100, Operation.newBuilder().setDeleteRange(deletion("k")).build()));

        Response answer = apply(txn(txn.addSuccess(count(0, FITTING))));

        assertThat(answer.getTxn().getResults(0).getDeleteRange().getDeleted()).isEqualTo(FITTING);
        assertThat(answer.getTxn().getResults(100).getRange().getCount()).isZero();
    }

    @Test
    void a_read_of_an_old_revision_is_charged_for_keys_that_did_not_exist_then() {
        open(BOUNDED);
        apply(put("other", ""));
        long before = state.revision();
        write("k", FITTING);
        Operation countBefore = operation(range(0, TOO_MANY).setCountOnly(true).setRevision(before));
        Command twice = txn(List.of(countBefore, countBefore));
        assertTooLarge("newest states", apply(twice));

        apply(Command.newBuilder().setDeleteRange(deletion("k")).build());

        assertTooLarge("history", apply(twice));
        assertThat(apply(txn(List.of(countBefore))).hasTxn()).isTrue();
    }

    @Test
    void members_that_divide_an_entry_differently_charge_the_same_for_history() {
        List<ErrorCode> outcomes = new ArrayList<>();
        for (int batchBytesMax : new int[] {1, 1 << 30}) {
            open(BOUNDED, "steps-" + batchBytesMax, batchBytesMax);
            write("k", 1);
            Operation readOld = operation(range(0, 1).setCountOnly(true).setRevision(state.revision()));
            List<Command> commands = new ArrayList<>(Collections.nCopies(6, large("k", 0)));
            commands.add(txn(Collections.nCopies(12, readOld)));

            outcomes.add(apply(commands).get(6).getError().getCode());
            state.close();
        }

        assertThat(outcomes).containsExactly(ErrorCode.RESULT_TOO_LARGE, ErrorCode.RESULT_TOO_LARGE);
    }

    @Test
    void an_entry_whose_stored_responses_are_large_is_written_in_steps() {
        open(BOUNDED, "store", 1 << 20);
        write("k", 1);
        List<Command> reads = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            OpenSessionResponse session = apply(Command.newBuilder()
                            .setOpenSession(OpenSessionRequest.newBuilder()
                                    .setIdentity("client-" + i)
                                    .setInstance(1))
                            .build())
                    .getOpenSession();
            reads.add(txn(List.of(operation(range(0, 1)))).toBuilder()
                    .setWriteId(WriteId.newBuilder()
                            .setSessionId(session.getSessionId())
                            .setIncarnation(session.getIncarnation())
                            .setSequence(1)
                            .setOldestUnanswered(1))
                    .build());
        }
        List<StateSummary> steps = new ArrayList<>();
        state.listenWith((now, changes) -> steps.add(now));

        assertThat(apply(reads)).allMatch(Response::hasTxn);

        assertThat(steps).hasSameSizeAs(reads);
    }

    @Test
    void a_commit_is_rejected_only_if_both_its_reads_and_the_changes_since_are_too_large() {
        open(BOUNDED);
        write("k", TOO_MANY);
        write("other", 1);
        long read = state.revision();
        List<List<KeyRange>> largeReads = List.of(List.of(read(0, TOO_MANY)), singleReads(TOO_MANY));
        for (int i = 0; i < FITTING; i++) {
            apply(large("other", 0));
        }
        beforeAndAfterRestart(() -> largeReads.forEach(
                reads -> assertThat(apply(commit(read, reads)).hasCommit()).isTrue()));

        apply(large("other", 0));
        beforeAndAfterRestart(() -> {
            largeReads.forEach(reads -> assertTooLarge("commit", apply(commit(read, reads))));
            assertThat(apply(commit(read, List.of(read(0, FITTING)))).hasCommit())
                    .isTrue();
        });
    }

    @Test
    void a_member_with_all_changes_in_memory_rejects_the_commit_that_a_restarted_one_rejects() {
        open(BOUNDED);
        write("k", TOO_MANY);
        long read = state.revision();
        write("other", 1);
        for (int i = 0; i <= FITTING; i++) {
            apply(large("other", 0));
        }

        beforeAndAfterRestart(() -> assertTooLarge("commit", apply(commit(read, List.of(read(0, TOO_MANY))))));
    }

    @Test
    void a_conflict_in_a_range_too_large_to_scan_is_found_in_the_change_history() {
        open(BOUNDED);
        write("k", TOO_MANY);
        long read = state.revision();
        apply(large("k", TOO_MANY - 1));

        beforeAndAfterRestart(() -> {
            for (List<KeyRange> reads : List.of(List.of(read(0, TOO_MANY)), singleReads(TOO_MANY))) {
                Response answer = apply(commit(read, reads));
                assertThat(answer.getError().getCode()).isEqualTo(ErrorCode.CONFLICT);
                assertThat(answer.getError().getKey()).isEqualTo(key("k", TOO_MANY - 1));
                assertThat(answer.getError().getRevision()).isEqualTo(read + 1);
            }
        });
    }

    @Test
    void puts_that_copy_one_value_again_and_again_are_charged_for_it() {
        open(BOUNDED);
        write("k", 1);
        Operation keep = Operation.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(key("k", 0)).setIgnoreValue(true))
                .build();

        assertTooLarge(
                "puts",
                apply(Command.newBuilder()
                        .setCommit(CommitRequest.newBuilder().addAllWrites(Collections.nCopies(TOO_MANY, keep)))
                        .build()));
    }

    /** Transactions that write a key and pass over so many of the large ones, by name. */
    private static Map<String, Command> reads(int keys) {
        Operation write = putOperation("written", "");
        TxnRequest.Builder compares = TxnRequest.newBuilder().addSuccess(write);
        List<Operation> singleKeys = new ArrayList<>(List.of(write));
        for (int i = 0; i < keys; i++) {
            compares.addCompare(exists(i));
            singleKeys.add(
                    operation(RangeRequest.newBuilder().setKey(key("k", i)).setKeysOnly(true)));
        }
        Operation nested = Operation.newBuilder()
                .setTxn(TxnRequest.newBuilder().addSuccess(count(0, keys / 2)))
                .build();
        Map<String, Command> reads = new LinkedHashMap<>();
        reads.put("count", txn(List.of(write, count(0, keys))));
        reads.put(
                "count behind a limit",
                txn(List.of(write, operation(range(0, keys).setLimit(1).setWantCount(true)))));
        reads.put("keys only", txn(List.of(write, operation(range(0, keys).setKeysOnly(true)))));
        reads.put("filter", txn(List.of(write, operation(range(0, keys).setMaxModRevision(1)))));
        reads.put(
                "sort", txn(List.of(write, operation(range(0, keys).setLimit(1).setSortTarget(SortTarget.MOD)))));
        reads.put(
                "compare of a range",
                txn(TxnRequest.newBuilder().addCompare(exists(0, keys)).addSuccess(write)));
        reads.put("compares of keys", txn(compares));
        reads.put("single keys", txn(singleKeys));
        reads.put("nested", txn(List.of(write, nested, nested)));
        return reads;
    }

    private static void assertTooLarge(String name, Response answer) {
        assertThat(answer.getError().getCode()).as(name).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
        assertThat(answer.getError().getLimit()).as(name).isEqualTo(WriteTxn.READ_BYTES_MAX);
        assertThat(answer.getError().getMessage()).as(name).contains("bytes of keys and values read");
    }

    private void beforeAndAfterRestart(Runnable check) {
        check.run();
        state.close();
        open(format);
        check.run();
    }

    private void open(int entryFormat) {
        open(entryFormat, "store", 32 << 20);
    }

    private void open(int entryFormat, String name, int batchBytesMax) {
        format = entryFormat;
        state = ReplicatedState.open(
                directory.resolve(name),
                new StateLimits(StateLimits.defaults().store(), 1 << 20, 1 << 20, batchBytesMax));
    }

    private void write(String prefix, int keys) {
        for (int i = 0; i < keys; i++) {
            apply(large(prefix, i));
        }
    }

    private Response apply(Command command) {
        return apply(List.of(command)).get(0);
    }

    private List<Response> apply(List<Command> commands) {
        CommandBatch entry = CommandBatch.newBuilder()
                .setFormat(format)
                .addAllCommands(commands)
                .build();
        return state.apply(1, index++, entry).stream()
                .map(answer -> parse(answer))
                .toList();
    }

    private static Command large(String prefix, int number) {
        return Command.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(key(prefix, number)).setValue(MEBIBYTE))
                .build();
    }

    private static Command txn(List<Operation> operations) {
        return txn(TxnRequest.newBuilder().addAllSuccess(operations));
    }

    private static Command txn(TxnRequest.Builder txn) {
        return Command.newBuilder().setTxn(txn).build();
    }

    private static Command commit(long readRevision, List<KeyRange> reads) {
        return Command.newBuilder()
                .setCommit(
                        CommitRequest.newBuilder().setReadRevision(readRevision).addAllReads(reads))
                .build();
    }

    private static KeyRange read(int from, int to) {
        return KeyRange.newBuilder()
                .setKey(key("k", from))
                .setRangeEnd(key("k", to))
                .build();
    }

    private static List<KeyRange> singleReads(int keys) {
        return IntStream.range(0, keys)
                .mapToObj(i -> KeyRange.newBuilder().setKey(key("k", i)).build())
                .toList();
    }

    private static Compare.Builder exists(int number) {
        return Compare.newBuilder()
                .setKey(key("k", number))
                .setTarget(Compare.Target.VERSION)
                .setResult(Compare.Result.GREATER)
                .setNumber(0);
    }

    private static Compare.Builder exists(int from, int to) {
        return exists(from).setRangeEnd(key("k", to));
    }

    private static Operation count(int from, int to) {
        return operation(range(from, to).setCountOnly(true));
    }

    private static RangeRequest.Builder range(int from, int to) {
        return RangeRequest.newBuilder().setKey(key("k", from)).setRangeEnd(key("k", to));
    }

    private static Operation operation(RangeRequest.Builder range) {
        return Operation.newBuilder().setRange(range).build();
    }

    private static DeleteRangeRequest.Builder deletion(String prefix) {
        return DeleteRangeRequest.newBuilder().setKey(key(prefix, 0)).setRangeEnd(key(prefix, 899));
    }

    private static ByteString key(String prefix, int number) {
        return bytes(prefix + (100 + number));
    }
}
