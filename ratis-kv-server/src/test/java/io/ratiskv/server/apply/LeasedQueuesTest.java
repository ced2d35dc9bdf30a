package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.receive;
import static io.ratiskv.server.apply.QueueRequests.revoke;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicSpec;
import io.ratiskv.server.command.Command;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queues that end with a lease or with their dead-letter queue, and topics with many queues. */
class LeasedQueuesTest extends QueueScenario {
    private static Command bind(String queue) {
        return change(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic("news").setQueue(queue)));
    }

    private static Command broadcast(int messages) {
        return commit(Collections.nCopies(
                messages, send(SendRequest.newBuilder().setTopic("news").setBody(ByteString.copyFromUtf8("hello")))));
    }

    private static Command deleteBoth(String queue, boolean force) {
        return change(QueueRequest.newBuilder()
                .setDelete(queue)
                .setWithDeadLetterQueue(true)
                .setForce(force));
    }

    private boolean exists(String queue) {
        return state.queues().routes().settingsOf(queue) != null;
    }

    @Test
    void a_queue_expires_with_its_bindings_and_its_default_dead_letter_queue() {
        run(grant(LEASE, 1_000), define(spec("pod").setLease(LEASE)), bind("pod"), broadcast(2));
        run(
                define(spec("other").setLease(LEASE).setDeadLetterQueue("kept")),
                define(spec("pod").setFailuresMax(3)));
        reload();
        pass(2_000);

        assertThat(List.of("pod", "pod.dead", "other", "kept"))
                .filteredOn(this::exists)
                .containsExactly("kept");
        assertThat(state.queues().routes().queuesOf("news", "")).isEmpty();
        pass(1);
        assertThat(dropped()).isEqualTo(2);
    }

    private boolean refusesBroadcasts() {
        Command required = commit(send(SendRequest.newBuilder().setTopic("news").setRequireBinding(true)));
        return answers(required).get(0).hasError();
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void from_format_9_a_topic_of_temporary_queues_discards_until_it_is_bound_again(int storeFormat) {
        format = storeFormat;
        assertThat(refusesBroadcasts()).isTrue();
        run(grant(LEASE, 1_000), define(spec("pod").setLease(LEASE)), bind("pod"));
        pass(2_000);
        assertThat(refusesBroadcasts()).isEqualTo(format < 9);
        reload();
        assertThat(refusesBroadcasts()).isEqualTo(format < 9);
        assertThat(state.queues().discards())
                .filteredOn(QueueQueries.Discards::isProblem)
                .hasSize(format < 9 ? 0 : 1);

        run(define(spec("audit")), bind("audit"), deleteBoth("audit", true));
        assertThat(refusesBroadcasts()).isTrue();
        reload();
        assertThat(refusesBroadcasts()).isTrue();
    }

    @Test
    void a_topic_that_is_defined_to_refuse_does_so_after_its_temporary_queues_have_ended() {
        TopicSpec.Builder strict = TopicSpec.newBuilder().setName("news").setUnrouted(TopicSpec.Unrouted.REFUSE);
        run(change(QueueRequest.newBuilder().setDefineTopic(strict)));
        run(grant(LEASE, HOUR_MILLIS), define(spec("pod").setLease(LEASE)), bind("pod"), revoke(LEASE));

        assertThat(refusesBroadcasts()).isTrue();
    }

    private long dropped() {
        return state.queues().dropped().get("lease_ended");
    }

    @Test
    @Tag("extended")
    void a_long_backlog_is_dropped_in_steps_across_a_restart_while_its_name_is_used_again() {
        long receipt = 1L << 62;
        run(grant(LEASE, HOUR_MILLIS), grant(2, HOUR_MILLIS), define(spec("pod").setLease(LEASE)), bind("pod"));
        IntStream.range(0, 25).forEach(i -> run(broadcast(1_000)));
        run(consumer(7, "pod", 2, 5), receive("pod", 0, receipt));

        assertThat(answers(
                        revoke(LEASE),
                        define(spec("pod").setLease(2)),
                        commit(send(to("pod"))),
                        commit(settle(receipt, Kind.DONE, ""))))
                .extracting(Response::hasError)
                .containsExactly(false, false, false, true);
        reload();
        pass(1);
        assertThat(dropped()).isEqualTo(10_000);
        pass(1);
        pass(1);
        assertThat(dropped()).isEqualTo(25_000);
        assertThat(state.queues().routes().messagesOf("pod")).isOne();
        reload();
        assertThat(ids("pod")).hasSize(1);
        assertThat(held(7)).isEmpty();
    }

    @Test
    void a_definition_cannot_change_when_a_queue_or_its_dead_letters_end() {
        run(
                grant(LEASE, HOUR_MILLIS),
                grant(2, HOUR_MILLIS),
                define(spec("pod").setLease(LEASE)),
                define(spec("jobs")));

        assertThat(List.of(
                        spec("pod").setLease(2),
                        spec("jobs").setLease(2),
                        spec("jobs").setDeadLetterQueue("pod.dead")))
                .extracting(spec -> refusalOf(define(spec)))
                .containsOnly(ErrorCode.INVALID_ARGUMENT);
        assertThat(refusalOf(define(spec("new").setLease(3)))).isEqualTo(ErrorCode.LEASE_NOT_FOUND);
    }

    @Test
    void a_dead_letter_queue_is_deleted_with_its_last_source_and_its_messages_only_by_force() {
        run(define(spec("a")), define(spec("b").setDeadLetterQueue("a.dead")), commit(send(to("a.dead"))));
        run(deleteBoth("a", true));

        assertThat(refusalOf(deleteBoth("b", false))).isEqualTo(ErrorCode.QUEUE_NOT_EMPTY);
        run(deleteBoth("b", true));
        assertThat(List.of("a", "b", "a.dead")).noneMatch(this::exists);
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 9})
    void from_format_9_a_queue_without_a_dead_letter_queue_retries_a_message_that_is_settled_as_dead(int storeFormat) {
        format = storeFormat;
        long receipt = 1L << 62;
        run(define(spec("a")), commit(send(to("a.dead"))), receive("a.dead", 0, receipt));
        run(commit(settle(receipt, Kind.DEAD, "still broken")));

        assertThat(peek("a.dead"))
                .hasSize(format < 9 ? 0 : 1)
                .allMatch(letter ->
                        letter.getFailures() == 1 && letter.getReason().equals("still broken"));
    }

    @Test
    void hundreds_of_copies_share_a_body_and_keep_their_failure_reasons_across_a_restart() {
        IntStream.range(100, 400).forEach(i -> run(define(spec("pod" + i)), bind("pod" + i)));
        run(broadcast(1), grant(LEASE, HOUR_MILLIS), consumer(7, "pod399", LEASE, 1), deleteBoth("pod100", true));
        run(commit(settle(token(7), Kind.RETRY, "broken")));
        reload();

        assertThat(peek("pod399").get(0).getMessage().getBody().toStringUtf8()).isEqualTo("hello");
        assertThat(peek("pod399").get(0).getReason()).isEqualTo("broken");
        assertThat(refusalOf(broadcast(1_400))).isEqualTo(ErrorCode.RESULT_TOO_LARGE);
    }

    @Test
    void in_format_8_a_commit_makes_at_most_100_000_copies() {
        format = 8;
        IntStream.range(100, 400).forEach(i -> run(define(spec("pod" + i)), bind("pod" + i)));

        assertThat(refusalOf(broadcast(400))).isEqualTo(ErrorCode.TOO_LARGE);
    }
}
