package io.ratiskv.server.apply;

import static io.ratiskv.server.apply.Requests.bytes;
import static io.ratiskv.server.apply.Requests.entry;
import static io.ratiskv.server.apply.Requests.parse;
import static io.ratiskv.server.apply.Requests.put;
import static io.ratiskv.server.apply.Requests.putOperation;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.QueueListRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.protocol.TakeResponse;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.access.Caller;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.mvcc.ReadView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queues where they meet keys, leases, entries and the store. */
class QueueStateTest {
    private static final long CONSUMER = 7;
    private static final long LEASE = 5;

    @TempDir
    Path parent;

    private long index;

    @Test
    void a_commit_combines_a_put_with_a_send_or_an_acknowledgement() {
        try (ReplicatedState state = open("db")) {
            run(state, define("orders", 10), lease(), consumer("orders", 1));
            Response sent = run(state, commit(putOperation("user", "Ann"), send("orders", "changed")));
            assertThat(sent.getCommit().getMessageIdsList()).containsExactly(1L);

            DeliveredMessage message = take(state).getMessages(0);
            assertThat(message.getMessage().getBody()).isEqualTo(bytes("changed"));
            assertThat(message.getRevision()).isEqualTo(sent.getCommit().getRevision());

            run(state, commit(putOperation("copy", "Ann"), done(message.getToken())));
            assertThat(take(state).getMessagesCount()).isZero();
            assertThat(state.queues()
                            .list(QueueListRequest.getDefaultInstance(), Caller.member("n1"), 0)
                            .getQueues(0)
                            .getOut())
                    .isZero();
        }
    }

    @Test
    void a_lagging_member_does_not_report_a_token_that_it_has_not_yet_issued_as_gone() {
        try (ReplicatedState state = open("db")) {
            run(state, define("orders", 10), lease(), consumer("orders", 1));
            run(state, commit(send("orders", "one")));
            long token = take(state).getMessages(0).getToken();
            run(state, commit(done(token)));
            TakeResponse answer = state.queues()
                    .take(TakeRequest.newBuilder()
                            .setConsumer(CONSUMER)
                            .addTokens(token)
                            .addTokens(token + 1)
                            .build());
            assertThat(answer.getGoneList()).containsExactly(token);
        }
    }

    @Test
    void a_commit_of_a_consumer_that_has_lost_the_message_changes_nothing() {
        try (ReplicatedState state = open("db")) {
            run(state, define("orders", 10), lease(), consumer("orders", 1));
            run(state, commit(send("orders", "one")));
            long token = take(state).getMessages(0).getToken();
            // The lease ends, and with it the consumer; another one gets the message.
            state.apply(1, index++, entry(2_000, List.of(lease(), consumer("orders", 1))));
            state.apply(1, index++, entry(4_000, List.of()));
            Response late = parse(state.apply(
                            1, index++, entry(4_000, List.of(commit(putOperation("effect", "twice"), done(token)))))
                    .get(0));
            assertThat(late.getError().getCode()).isEqualTo(ErrorCode.DELIVERY_GONE);
            try (ReadView view = state.readAt(0)) {
                assertThat(view.get(bytes("effect").toByteArray())).isNull();
            }
        }
    }

    @Test
    void a_full_queue_refuses_the_whole_transaction_by_its_name() {
        try (ReplicatedState state = open("db")) {
            run(state, define("orders", 2));
            Command three = Command.newBuilder()
                    .setTxn(TxnRequest.newBuilder()
                            .addSuccess(putOperation("user", "Ann"))
                            .addSuccess(send("orders", "1"))
                            .addSuccess(send("orders", "2"))
                            .addSuccess(send("orders", "3")))
                    .build();
            Response refused = run(state, three);
            assertThat(refused.getError().getCode()).isEqualTo(ErrorCode.QUEUE_FULL);
            assertThat(refused.getError().getField()).isEqualTo("orders");
            assertThat(refused.getError().getLimit()).isEqualTo(2);
            assertThat(state.revision()).isEqualTo(1);
            assertThat(run(state, commit(send("orders", "1"), send("orders", "2")))
                            .getCommit()
                            .getMessageIdsList())
                    .containsExactly(1L, 2L);
        }
    }

    @Test
    void members_deliver_the_same_messages_regardless_of_write_batch_size_and_restarts() {
        StateLimits stepwise = new StateLimits(Requests.SMALL.store(), 1 << 20, 1 << 10, 5_000);
        Random random = new Random(1);
        ReplicatedState restarted = open("restarted");
        try (ReplicatedState one = open("one");
                ReplicatedState other = ReplicatedState.open(parent.resolve("other"), stepwise)) {
            long now = 0;
            for (int i = 0; i < 100; i++) {
                List<Command> commands = new ArrayList<>();
                if (i == 0) {
                    commands.addAll(List.of(define("orders", 100), lease(), consumer("orders", 3)));
                }
                for (int j = 0; j < 20; j++) {
                    commands.add(any(random, one));
                }
                now += random.nextInt(300);
                one.apply(1, i, entry(now, commands));
                other.apply(1, i, entry(now, commands));
                restarted.apply(1, i, entry(now, commands));
                assertThat(other.summary()).as("entry %d", i).isEqualTo(one.summary());
                assertThat(restarted.summary()).as("entry %d", i).isEqualTo(one.summary());
                if (random.nextInt(10) == 0) {
                    restarted.close();
                    restarted = open("restarted");
                }
            }
        } finally {
            restarted.close();
        }
    }

    private static Command any(Random random, ReplicatedState state) {
        return switch (random.nextInt(9)) {
            case 0 -> consumer("orders", random.nextInt(4));
            case 1 -> lease();
            case 2 -> put("key" + random.nextInt(9), "v".repeat(random.nextInt(300)));
            case 3, 4 -> commit(send("orders", "group" + random.nextInt(3)));
            case 5 ->
                commit(Operation.newBuilder()
                        .setSend(SendRequest.newBuilder()
                                .setTopic("news")
                                .setDelayMs(random.nextInt(500))
                                .setTimeToLiveMs(1 + random.nextInt(9_000)))
                        .build());
            case 6 -> administer(random);
            default -> {
                List<DeliveredMessage> held = take(state).getMessagesList();
                yield held.isEmpty()
                        ? put("idle", "")
                        : commit(Operation.newBuilder()
                                .setSettle(SettleRequest.newBuilder()
                                        .setToken(held.get(random.nextInt(held.size()))
                                                .getToken())
                                        .setMillis(1 + random.nextInt(2_000))
                                        .setKindValue(random.nextInt(5)))
                                .build());
            }
        };
    }

    private static Command administer(Random random) {
        QueueRequest.Builder queue = QueueRequest.newBuilder();
        switch (random.nextInt(6)) {
            case 0 -> queue.setPurge("orders").setLastId(1 + random.nextInt(500));
            case 1, 2 -> queue.setRedrive("orders.dead");
            case 3 -> queue.setDelete("letters").setForce(true);
            case 4 -> queue.setDefine(QueueSpec.newBuilder().setName("letters").setMessagesMax(20));
            default ->
                queue.setBind(TopicBinding.newBuilder()
                        .setTopic("news")
                        .setQueue(random.nextBoolean() ? "orders" : "letters"));
        }
        return Command.newBuilder().setQueue(queue).build();
    }

    private ReplicatedState open(String name) {
        return ReplicatedState.open(parent.resolve(name), Requests.SMALL);
    }

    /** Returns the last response. */
    private Response run(ReplicatedState state, Command... commands) {
        List<byte[]> answers = state.apply(1, index++, entry(commands));
        return parse(answers.get(answers.size() - 1));
    }

    private static TakeResponse take(ReplicatedState state) {
        return state.queues()
                .take(TakeRequest.newBuilder().setConsumer(CONSUMER).build());
    }

    private static Command define(String queue, int messagesMax) {
        return Command.newBuilder()
                .setQueue(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setName(queue).setMessagesMax(messagesMax)))
                .build();
    }

    private static Command lease() {
        return Command.newBuilder()
                .setLeaseGrant(LeaseGrantRequest.newBuilder().setId(LEASE).setTtlMs(1_000))
                .build();
    }

    private static Command consumer(String queue, int prefetch) {
        return Command.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(CONSUMER)
                        .setQueue(queue)
                        .setLease(LEASE)
                        .setPrefetch(prefetch))
                .build();
    }

    private static Command commit(Operation... writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(List.of(writes)))
                .build();
    }

    private static Operation send(String queue, String body) {
        return Operation.newBuilder()
                .setSend(SendRequest.newBuilder()
                        .setQueue(queue)
                        .setBody(bytes(body))
                        .setGroup(body.startsWith("group") ? body : ""))
                .build();
    }

    private static Operation done(long token) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder().setToken(token))
                .build();
    }
}
