package io.ratiskv.server.propose;

import static io.ratiskv.server.fakes.Outcomes.put;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.DeleteRangeRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.Deferral;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.fakes.FakeLog;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DeferredWritesTest extends BatchedWrites {
    private static final byte[] DONE = Response.newBuilder()
            .setPut(PutResponse.getDefaultInstance())
            .build()
            .toByteArray();

    @Test
    void deferred_writes_are_proposed_again_in_their_order_once_their_round_has_settled() {
        submit("a", "b");
        propose.runAll();
        submitOneByOne("c");

        execute(0, 1);
        submitOneByOne("d");
        assertThat(log.proposals()).hasSize(2);
        execute(1, 0);

        assertThat(round(1)).isEqualTo(round(0));
        assertThat(round(2)).isGreaterThan(round(0));
        assertThat(outcomes.count()).isOne();
        assertThat(executeAllFrom(2)).containsExactly("b", "c", "d");
        assertThat(List.of("a", "b", "c", "d"))
                .allMatch(key -> outcomes.received(key).size() == 1);
        assertThat(batcher.pendingCommands()).isZero();
        assertThat(batcher.pendingBytes()).isZero();
    }

    @Test
    void a_deferred_write_is_admitted_once_and_keeps_its_reservation() {
        List<String> events = new ArrayList<>();
        admission = command -> {
            events.add("+" + keyOf(command));
            return new Admission.Granted(() -> events.add("-" + keyOf(command)));
        };
        submit("a", "b");
        propose.runAll();

        execute(0, 1);
        assertThat(events).containsExactly("+a", "+b", "-a");
        execute(1, 1);
        assertThat(events).containsExactly("+a", "+b", "-a", "-b");
    }

    @Test
    void a_deferred_write_that_is_not_proposed_again_is_reported_as_not_applied_and_frees_its_reservation() {
        List<String> released = new ArrayList<>();
        admission = command -> new Admission.Granted(() -> released.add(keyOf(command)));
        submit("a", "b");
        propose.runAll();
        log.become(FakeLog.follower(2));

        execute(0, 1);

        assertThat(outcomes.refusal("b").code()).isEqualTo(ErrorCode.NOT_LEADER);
        assertThat(released).containsExactly("a", "b");
    }

    @Test
    void a_put_does_not_wait_for_all_deferred_range_deletes() {
        for (int i = 0; i < 16; i++) {
            Command delete = Command.newBuilder()
                    .setDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("d" + i))
                            .setRangeEnd(ByteString.copyFromUtf8("e")))
                    .build();
            batcher.submit(delete, clock.in(TIMEOUT), outcomes.of("d" + i, "client" + i));
        }
        propose.runAll();
        execute(0, 1);
        batcher.submit(put("p", 1_000), clock.in(TIMEOUT), outcomes.of("p", "other"));
        propose.runAll();

        List<String> executed = new ArrayList<>();
        long deferredRound = 0;
        for (int entry = 1; entry < log.proposals().size(); entry++) {
            List<String> keys = keysOf(entry);
            int count = round(entry) == deferredRound
                    ? 0
                    : Math.min(keys.size(), keys.getFirst().equals("p") ? 2 : 1);
            deferredRound = count < keys.size() ? round(entry) : 0;
            executed.addAll(keys.subList(0, count));
            execute(entry, count);
        }

        assertThat(executed).hasSize(16).doesNotHaveDuplicates();
        assertThat(executed.indexOf("p")).isBetween(0, 2);
    }

    @Test
    void many_deferred_writes_that_turn_out_to_be_cheap_need_few_entries() {
        submit(IntStream.range(0, 500).mapToObj(i -> "k" + i).toArray(String[]::new));
        propose.runAll();

        execute(0, 1);

        assertThat(executeAllFrom(1)).hasSize(499);
        assertThat(log.proposals()).hasSizeLessThan(12);
    }

    @Test
    void a_command_with_more_copies_than_any_entry_may_make_is_not_proposed() {
        copies = 4_096;
        Operation send = Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setTopic("t"))
                .build();
        Command command = Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(Collections.nCopies(100, send)))
                .build();

        batcher.submit(command, clock.in(TIMEOUT), outcomes.of("sends"));
        propose.runAll();

        assertThat(outcomes.refusal("sends").code()).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
        assertThat(log.proposals()).isEmpty();
    }

    /** Settles an entry, which has executed this many of its commands. */
    private void execute(int entry, int commands) {
        List<byte[]> answers = new ArrayList<>(Collections.nCopies(commands, DONE));
        answers.addAll(Deferral.of(keysOf(entry).size() - commands));
        log.proposal(entry).outcome().complete(answers);
        propose.runAll();
    }

    private List<String> executeAllFrom(int first) {
        List<String> executed = new ArrayList<>();
        for (int entry = first; entry < log.proposals().size(); entry++) {
            executed.addAll(keysOf(entry));
            execute(entry, keysOf(entry).size());
        }
        return executed;
    }

    private long round(int entry) {
        return log.proposal(entry).batch().getRound();
    }

    private List<String> keysOf(int entry) {
        return log.proposal(entry).batch().getCommandsList().stream()
                .map(DeferredWritesTest::keyOf)
                .toList();
    }

    private static String keyOf(Command command) {
        return command.getPut()
                .getKey()
                .concat(command.getDeleteRange().getKey())
                .toStringUtf8();
    }
}
