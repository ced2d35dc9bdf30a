package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.QueueRequests.change;
import static io.ratiskv.server.apply.QueueRequests.commit;
import static io.ratiskv.server.apply.QueueRequests.consumer;
import static io.ratiskv.server.apply.QueueRequests.define;
import static io.ratiskv.server.apply.QueueRequests.grant;
import static io.ratiskv.server.apply.QueueRequests.receive;
import static io.ratiskv.server.apply.QueueRequests.send;
import static io.ratiskv.server.apply.QueueRequests.settle;
import static io.ratiskv.server.apply.QueueRequests.spec;
import static io.ratiskv.server.apply.QueueRequests.to;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SettleRequest.Kind;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.queue.SmallBudgets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Deliveries that belong to no consumer. */
class ReceiveTest extends QueueScenario {
    private long lastToken = 1L << 62;

    private List<DeliveredMessage> received(String queue, int max) {
        long[] tokens = LongStream.generate(() -> ++lastToken).limit(max).toArray();
        int count = answers(receive(queue, 5_000, tokens)).get(0).getQueue().getMessages();
        TakeRequest read = TakeRequest.newBuilder()
                .setQueue(queue)
                .addAllTokens(LongStream.of(tokens).boxed().toList())
                .build();
        List<DeliveredMessage> messages = state.queues().take(read).getMessagesList();
        assertThat(messages).hasSize(count);
        return messages;
    }

    @Test
    void a_delivery_survives_a_restart_and_is_settled_once() {
        run(
                define(spec("jobs")),
                commit(send(to("jobs").setGroup("a")), send(to("jobs").setGroup("a")), send(to("jobs"))));
        List<DeliveredMessage> first = received("jobs", 10);
        assertThat(first).extracting(DeliveredMessage::getId).containsExactly(1L, 3L);
        reload();

        assertThat(received("jobs", 10)).isEmpty();
        Command done = commit(settle(first.get(0).getToken(), Kind.DONE, ""));
        run(done);
        assertThat(refusalOf(done)).isEqualTo(ErrorCode.DELIVERY_GONE);
        assertThat(received("jobs", 10)).extracting(DeliveredMessage::getId).containsExactly(2L);
    }

    @Test
    void a_delivery_that_times_out_counts_a_failure_and_goes_to_a_consumer() {
        run(define(spec("jobs")), commit(send(to("jobs"))));
        long token = received("jobs", 1).get(0).getToken();
        run(grant(LEASE, HOUR_MILLIS), consumer(7, "jobs", LEASE, 1));
        reload();
        pass(4_999);
        assertThat(status("jobs").getOut()).isEqualTo(1);

        pass(1);
        assertThat(refusalOf(commit(settle(token, Kind.DONE, "")))).isEqualTo(ErrorCode.DELIVERY_GONE);
        pass(1_000);
        assertThat(held(7)).extracting(DeliveredMessage::getFailures).containsExactly(1);
    }

    @Test
    void the_messages_of_a_batch_that_timed_out_come_again_one_at_a_time() {
        run(define(spec("jobs")), commit(send(to("jobs")), send(to("jobs"))));
        assertThat(received("jobs", 10)).hasSize(2);
        pass(5_000);
        pass(1_000);
        run(commit(send(to("jobs")), send(to("jobs"))));

        assertThat(List.of(
                        received("jobs", 10).size(),
                        received("jobs", 10).size(),
                        received("jobs", 10).size()))
                .containsExactly(1, 1, 2);
    }

    @Test
    void a_token_that_is_in_use_or_could_be_a_consumers_gets_no_message() {
        run(define(spec("jobs")), commit(send(to("jobs")), send(to("jobs"))));
        long token = received("jobs", 1).get(0).getToken();

        assertThat(answers(receive("jobs", 0, token)).get(0).getQueue().getMessages())
                .isZero();
        assertThat(refusalOf(receive("jobs", 0, 1))).isEqualTo(ErrorCode.INVALID_ARGUMENT);
    }

    @Test
    void a_paused_queue_delivers_nothing_and_a_deleted_one_ends_its_deliveries() {
        run(define(spec("jobs")), commit(send(to("jobs")), send(to("jobs"))));
        long token = received("jobs", 1).get(0).getToken();
        run(change(QueueRequest.newBuilder().setPause("jobs")));
        assertThat(received("jobs", 1)).isEmpty();

        run(change(QueueRequest.newBuilder().setDelete("jobs").setForce(true)));
        assertThat(refusalOf(commit(settle(token, Kind.DONE, "")))).isEqualTo(ErrorCode.DELIVERY_GONE);
    }

    @Test
    void a_receive_returns_no_more_message_bytes_than_fit_into_one_commit() {
        run(define(spec("jobs")));
        run(commit(Collections.nCopies(3, send(to("jobs").setBody(ByteString.copyFrom(new byte[400_000]))))));

        assertThat(received("jobs", 3)).hasSize(2);
    }

    @Test
    void held_messages_are_limited_but_one_queue_cannot_starve_another() {
        SmallBudgets.setReceived(state.tables().queues(), 20);
        for (String queue : List.of("a", "b")) {
            run(define(spec(queue)), commit(Collections.nCopies(30, send(to(queue)))));
        }

        List<DeliveredMessage> held = received("a", 30);
        assertThat(held).hasSize(20);
        assertThat(refusalOf(receive("a", 0, ++lastToken))).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        run(commit(settle(held.get(0).getToken(), Kind.DONE, "")));
        assertThat(received("a", 30)).hasSize(1);
        assertThat(received("b", 30)).hasSize(16);
    }

    @Test
    void receiving_and_settling_need_the_permission_for_the_queue() throws Exception {
        run(define(spec("jobs")), commit(send(to("jobs"))));
        long token = received("jobs", 1).get(0).getToken();
        access("begin: true");
        access("add_user { name: 'bob' }");

        assertThat(refusalOf(as("bob", receive("jobs", 0, ++lastToken)))).isEqualTo(ErrorCode.PERMISSION_DENIED);
        assertThat(refusalOf(as("bob", commit(settle(token, Kind.DONE, ""))))).isEqualTo(ErrorCode.PERMISSION_DENIED);
    }

    @Test
    void a_restore_takes_deliveries_back_without_a_failure() {
        run(define(spec("jobs")), commit(send(to("jobs"))));
        long token = received("jobs", 1).get(0).getToken();
        Path restored = parent.resolve("restored");
        state.checkpoint(parent.resolve("backup"));
        RestoredStateInit.make(parent.resolve("backup"), restored, Requests.SMALL, 1_000);
        state.close();
        state = ReplicatedState.open(restored, Requests.SMALL);

        assertThat(received("jobs", 1))
                .extracting(DeliveredMessage::getFailures)
                .containsExactly(0);
        assertThat(refusalOf(commit(settle(token, Kind.DONE, "")))).isEqualTo(ErrorCode.DELIVERY_GONE);
    }
}
