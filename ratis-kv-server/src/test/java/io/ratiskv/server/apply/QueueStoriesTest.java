package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.putOperation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PeekRequest;
import io.ratiskv.protocol.PeekedMessage;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueResponse;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.QueueStatusRequest;
import io.ratiskv.protocol.QueueStatusResponse;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TopicListRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** End-to-end scenarios for queues, on one member's state with a manual clock. */
class QueueStoriesTest {
    private static final String QUEUE = "orders";
    private static final String DEAD = "orders.dead";
    private static final int FAILURES_MAX = 10;
    private static final long LEASE_MILLIS = 10_000;
    private static final long DAY_MILLIS = 24 * 60 * 60 * 1_000L;

    @TempDir
    Path parent;

    private ReplicatedState state;
    private long index;
    private long now;

    @BeforeEach
    void define_a_queue() {
        state = ReplicatedState.open(parent.resolve("db"), Requests.SMALL);
        run(define(QueueSpec.newBuilder().setName(QUEUE)));
    }

    @AfterEach
    void close() {
        state.close();
    }

    /** Its consumers get a hundred messages at a time, and one of these kills them. */
    @Test
    void only_the_message_that_crashes_its_consumers_becomes_a_dead_letter_after_ten_failures() {
        for (int i = 0; i < 100; i++) {
            run(commit(send(i == 40 ? "poison" : "good", "")));
        }
        int deaths = 0;
        for (long consumer = 1; status(QUEUE).getStatus().getReady() > 0 || held(consumer - 1) > 0; consumer++) {
            run(lease(consumer), consumer(consumer, 100));
            if (consumeUntilPoison(consumer)) {
                deaths++;
            }
            pass(LEASE_MILLIS);
            pass(DAY_MILLIS); // The delay before the next attempt never exceeds that.
        }
        assertThat(deaths).isEqualTo(FAILURES_MAX);
        assertThat(peek(DEAD)).singleElement().satisfies(letter -> {
            assertThat(letter.getMessage().getBody()).isEqualTo(bytes("poison"));
            assertThat(letter.getFailures()).isEqualTo(FAILURES_MAX);
            assertThat(letter.getReason()).isEqualTo("its consumer died");
            assertThat(letter.getSentTo()).isEqualTo(QUEUE);
        });
        assertThat(status(QUEUE).getStatus().getCounters().getDone()).isEqualTo(99);
    }

    /** Whether the consumer died. It works on one message at a time. */
    private boolean consumeUntilPoison(long consumer) {
        while (true) {
            List<DeliveredMessage> taken = take(consumer);
            if (taken.isEmpty()) {
                return false;
            }
            if (taken.get(0).getMessage().getBody().equals(bytes("poison"))) {
                return true;
            }
            run(commit(settle(taken.get(0).getToken(), SettleRequest.Kind.DONE)));
        }
    }

    private int held(long consumer) {
        return take(consumer).size();
    }

    /** Deliverable messages are found immediately, because the others are not in the ready queue. */
    @Test
    @Tag("extended")
    void a_hundred_thousand_messages_blocked_behind_a_failed_message_do_not_block_other_messages() {
        run(lease(1), consumer(1, 1), commit(send("first", "failing")));
        run(commit(settle(take(1).get(0).getToken(), SettleRequest.Kind.RETRY)));
        int behind = 100_000;
        for (int i = 0; i < behind; i += 1_000) {
            Operation[] sends = new Operation[1_000];
            for (int j = 0; j < sends.length; j++) {
                sends[j] = send("behind", "failing");
            }
            run(commit(sends));
        }
        run(commit(send("other", "")));
        assertThat(take(1))
                .singleElement()
                .satisfies(message -> assertThat(message.getMessage().getBody()).isEqualTo(bytes("other")));
        QueueStatusResponse status = status(QUEUE);
        assertThat(status.getStatus().getReady()).isEqualTo(behind);
        assertThat(status.getStatus().getBlocked()).as("stand in no line").isEqualTo(behind);
        assertThat(status.getHeldGroupsList()).singleElement().satisfies(group -> {
            assertThat(group.getGroup()).isEqualTo("failing");
            assertThat(group.getFailedId()).isEqualTo(1);
        });
    }

    @Test
    void a_restored_cluster_refuses_old_tokens_and_has_messages_that_agree_with_their_data() {
        run(lease(1), consumer(1, 1));
        Response sent = run(commit(putOperation("user", "Ann"), send("user", "")));
        long token = take(1).get(0).getToken();
        state.close();
        RestoredStateInit.make(parent.resolve("db"), parent.resolve("restored"), Requests.SMALL, 1_000);
        state = ReplicatedState.open(parent.resolve("restored"), Requests.SMALL);
        index = 1;

        Response late = run(commit(putOperation("copy", "Ann"), settle(token, SettleRequest.Kind.DONE)));
        assertThat(late.getError().getCode()).isEqualTo(ErrorCode.DELIVERY_GONE);
        run(lease(2), consumer(2, 1));
        DeliveredMessage again = take(2).get(0);
        assertThat(again.getId()).isEqualTo(sent.getCommit().getMessageIds(0));
        assertThat(again.getFailures()).isZero();
        assertThat(again.getToken()).isGreaterThan(token + (1L << 39));
        assertThat(run(commit(settle(again.getToken(), SettleRequest.Kind.DONE)))
                        .hasCommit())
                .isTrue();
    }

    @Test
    void each_queue_of_a_topic_has_its_own_copy() {
        run(define(QueueSpec.newBuilder().setName("mail")), bind("news", "mail"), bind("news", QUEUE));
        assertThat(state.queues()
                        .topics(TopicListRequest.getDefaultInstance(), Caller.member("n1"))
                        .getTopics(0)
                        .getQueuesList())
                .containsExactly("mail", QUEUE);
        Response sent = run(commit(Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setTopic("news").setBody(bytes("hello")))
                .build()));
        assertThat(sent.getCommit().getMessageQueuesList()).containsExactly(2);
        assertThat(run(commit(Operation.newBuilder()
                                .setSend(SendRequest.newBuilder()
                                        .setTopic("nobody")
                                        .setBody(bytes("hello")))
                                .build()))
                        .getCommit()
                        .getMessageQueuesList())
                .containsExactly(0);
        run(lease(1), consumer(1, 1));
        DeliveredMessage taken = take(1).get(0);
        assertThat(taken.getMessage().getQueue()).isEqualTo(QUEUE);
        run(commit(settle(taken.getToken(), SettleRequest.Kind.DONE)));
        assertThat(peek("mail"))
                .singleElement()
                .satisfies(message -> assertThat(message.getMessage().getBody()).isEqualTo(bytes("hello")));
    }

    @Test
    @Tag("extended")
    void binding_more_than_4096_queues_to_a_topic_is_refused_with_the_topic_name() {
        for (int i = 0; i < 4_096; i++) {
            run(define(QueueSpec.newBuilder().setName("copy" + i)), bind("news", "copy" + i));
        }
        Error refused = run(bind("news", QUEUE)).getError();
        assertThat(refused.getCode()).isEqualTo(ErrorCode.TOO_MANY_IN_QUEUES);
        assertThat(refused.getField()).isEqualTo("queues of topic news");
        assertThat(refused.getLimit()).isEqualTo(4_096);
    }

    @Test
    void with_dead_holds_group_a_dead_letter_blocks_its_group_until_it_is_redriven() {
        run(
                define(QueueSpec.newBuilder().setName(QUEUE).setDeadHoldsGroup(true)),
                lease(1),
                consumer(1, 1),
                commit(send("one", "user/7"), send("two", "user/7"), send("other", "user/8")));
        run(commit(settle(take(1).get(0).getToken(), SettleRequest.Kind.DEAD)));
        DeliveredMessage next = take(1).get(0);
        assertThat(next.getMessage().getBody()).isEqualTo(bytes("other"));
        run(commit(settle(next.getToken(), SettleRequest.Kind.DONE)));
        assertThat(take(1)).isEmpty();

        QueueResponse moved =
                run(queue(QueueRequest.newBuilder().setRedrive(DEAD))).getQueue();
        assertThat(moved.getMessages()).isEqualTo(1);
        assertThat(take(1))
                .singleElement()
                .satisfies(message -> assertThat(message.getMessage().getBody()).isEqualTo(bytes("one")));
    }

    @Test
    void dead_letters_stay_however_often_their_consumers_die() {
        run(commit(send("bad", "")), lease(1), consumer(1, 1));
        run(commit(settle(take(1).get(0).getToken(), SettleRequest.Kind.DEAD)));
        run(consumer(9, DEAD, 1, 1));
        for (int i = 0; i < 1_100; i++) {
            run(commit(settle(take(9).get(0).getToken(), SettleRequest.Kind.RELEASE)));
        }
        assertThat(peek(DEAD)).hasSize(1);
    }

    @Test
    void queue_status_reports_how_long_a_message_waited_for_delivery() {
        run(commit(send("patient", "")));
        pass(3_000);
        assertThat(status(QUEUE).getStatus().getOldestReadyMs()).isEqualTo(3_000);
        run(lease(1), consumer(1, 1));
        assertThat(status(QUEUE).getStatus().getCounters().getWaitedMs()).isEqualTo(3_000);
    }

    @Test
    void one_message_can_be_redriven_or_purged_by_its_id_and_a_queue_deleted_with_all_others() {
        run(commit(send("1", ""), send("2", ""), send("3", "")));
        run(queue(QueueRequest.newBuilder().setPurge(QUEUE).setFirstId(2).setLastId(2)));
        assertThat(peek(QUEUE)).extracting(PeekedMessage::getId).containsExactly(1L, 3L);
        assertThat(run(queue(QueueRequest.newBuilder().setDelete(QUEUE)))
                        .getError()
                        .getCode())
                .isEqualTo(ErrorCode.QUEUE_NOT_EMPTY);
        run(queue(QueueRequest.newBuilder().setDelete(QUEUE).setForce(true)));
        assertThat(state.queues().peek(PeekRequest.newBuilder().setQueue(QUEUE).build(), 0))
                .isEmpty();
        assertThat(state.queuedMessages()).isZero();
    }

    private void pass(long millis) {
        now += millis;
        // What is due may make more due: a consumer dies, and its message waits for the next attempt.
        state.apply(1, ++index, entry(now, List.of()));
    }

    /** Returns the last response. */
    private Response run(Command... commands) {
        List<byte[]> answers = state.apply(1, ++index, entry(now, List.of(commands)));
        return parse(answers.get(answers.size() - 1));
    }

    private List<DeliveredMessage> take(long consumer) {
        return new ArrayList<>(state.queues()
                .take(TakeRequest.newBuilder().setConsumer(consumer).build())
                .getMessagesList());
    }

    private QueueStatusResponse status(String queue) {
        return state.queues()
                .status(QueueStatusRequest.newBuilder().setQueue(queue).build(), now)
                .orElseThrow();
    }

    private List<PeekedMessage> peek(String queue) {
        return state.queues()
                .peek(PeekRequest.newBuilder().setQueue(queue).build(), now)
                .orElseThrow()
                .getMessagesList();
    }

    private static Command define(QueueSpec.Builder spec) {
        return queue(QueueRequest.newBuilder().setDefine(spec.setFailuresMax(FAILURES_MAX)));
    }

    private static Command bind(String topic, String queue) {
        return queue(QueueRequest.newBuilder()
                .setBind(TopicBinding.newBuilder().setTopic(topic).setQueue(queue)));
    }

    private static Command queue(QueueRequest.Builder request) {
        return Command.newBuilder().setQueue(request).build();
    }

    private static Command lease(long id) {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(id).setTtlMs(LEASE_MILLIS))
                .build();
    }

    private static Command consumer(long id, int prefetch) {
        return consumer(id, QUEUE, id, prefetch);
    }

    private static Command consumer(long id, String queue, long lease, int prefetch) {
        return Command.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(id)
                        .setQueue(queue)
                        .setLease(lease)
                        .setPrefetch(prefetch))
                .build();
    }

    private static Command commit(Operation... writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(List.of(writes)))
                .build();
    }

    private static Operation send(String body, String group) {
        return Operation.newBuilder()
                .setSend(
                        SendRequest.newBuilder().setQueue(QUEUE).setGroup(group).setBody(bytes(body)))
                .build();
    }

    private static Operation settle(long token, SettleRequest.Kind kind) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder().setToken(token).setKind(kind))
                .build();
    }
}
