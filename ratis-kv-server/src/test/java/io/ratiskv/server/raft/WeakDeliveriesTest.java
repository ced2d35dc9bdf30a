package io.ratiskv.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ConsumerRequest;
import io.ratiskv.protocol.DeliveredMessage;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TakeRequest;
import io.ratiskv.server.apply.ReplicatedState;
import io.ratiskv.server.apply.StateLimits;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.command.LogFormat;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that each mutant of queues violates the guarantee that it names, and that the product does not. */
class WeakDeliveriesTest {
    private static final long CONSUMER = 5;
    private static final long CONSUMER_OF_LETTERS = 6;

    @TempDir
    Path directory;

    private ReplicatedState state;
    private long index;

    @BeforeEach
    void open() {
        state = ReplicatedState.open(directory, StateLimits.defaults());
        QueueSpec queue = QueueSpec.newBuilder().setName("q").build();
        apply(
                RaftParts.STANDARD,
                Command.newBuilder()
                        .setQueue(QueueRequest.newBuilder().setDefine(queue))
                        .build());
        long lease = apply(
                        RaftParts.STANDARD,
                        Command.newBuilder()
                                .setLeaseGrant(LeaseGrantRequest.newBuilder().setTtlMs(60_000))
                                .build())
                .getLeaseGrant()
                .getId();
        apply(RaftParts.STANDARD, consumer(CONSUMER, "q", lease));
        apply(RaftParts.STANDARD, consumer(CONSUMER_OF_LETTERS, "q.dead", lease));
    }

    @AfterEach
    void close() {
        state.close();
    }

    @Test
    void the_unchecked_tokens_sabotage_accepts_a_token_that_was_already_settled() {
        apply(RaftParts.STANDARD, commit(send()));
        long token = held(CONSUMER).get(0).getToken();
        apply(RaftParts.STANDARD, commit(settle(token, SettleRequest.Kind.DONE)));
        Command again = commit(settle(token, SettleRequest.Kind.DONE));
        assertThat(apply(RaftParts.STANDARD, again).getError().getCode()).isEqualTo(ErrorCode.DELIVERY_GONE);
        assertThat(apply(WeakDeliveries.tokensUnchecked(), again).hasError()).isFalse();
    }

    @Test
    void the_copied_letters_sabotage_duplicates_dead_letters() {
        assertThat(lettersOf(RaftParts.STANDARD)).isEqualTo(1);
        // The one before is copied, too.
        assertThat(lettersOf(WeakDeliveries.lettersCopied())).isEqualTo(4);
    }

    private int lettersOf(RaftParts parts) {
        apply(parts, commit(send()));
        apply(parts, commit(settle(held(CONSUMER).get(0).getToken(), SettleRequest.Kind.DEAD)));
        // What was copied is handed out with the next command.
        apply(parts, commit());
        return held(CONSUMER_OF_LETTERS).size();
    }

    @Test
    void the_stepwise_delivery_sabotage_delays_some_messages() {
        RaftParts parts = WeakDeliveries.handedOutByTheStep();
        int late = 0;
        for (int i = 0; i < 50; i++) {
            apply(parts, commit(send()));
            late += held(CONSUMER).size() <= i ? 1 : 0;
        }
        assertThat(late).isPositive();
    }

    private List<DeliveredMessage> held(long consumer) {
        return state.queues()
                .take(TakeRequest.newBuilder().setConsumer(consumer).build())
                .getMessagesList();
    }

    private Response apply(RaftParts parts, Command command) {
        CommandBatch batch = CommandBatch.newBuilder()
                .setFormat(LogFormat.VERSION)
                .addCommands(command)
                .build();
        try {
            return Response.parseFrom(parts.apply(state, 1, ++index, batch).get(0));
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError("an answer must be a Response", e);
        }
    }

    private static Command consumer(long id, String queue, long lease) {
        return Command.newBuilder()
                .setConsumer(ConsumerRequest.newBuilder()
                        .setId(id)
                        .setQueue(queue)
                        .setLease(lease)
                        .setPrefetch(100))
                .build();
    }

    private static Operation send() {
        return Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setQueue("q"))
                .build();
    }

    private static Operation settle(long token, SettleRequest.Kind kind) {
        return Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder().setToken(token).setKind(kind))
                .build();
    }

    /** Together with a put, as consumers' settlements are. */
    private static Command commit(Operation... operations) {
        Operation put = Operation.newBuilder()
                .setPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")))
                .build();
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addWrites(put).addAllWrites(List.of(operations)))
                .build();
    }
}
