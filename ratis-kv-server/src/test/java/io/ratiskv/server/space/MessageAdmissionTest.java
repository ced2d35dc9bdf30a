package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MessageAdmissionTest {
    private static final Operation SEND =
            Operation.newBuilder().setSend(SendRequest.getDefaultInstance()).build();
    private static final Operation NESTED = Operation.newBuilder()
            .setTxn(TxnRequest.newBuilder().addFailure(SEND))
            .build();

    private static final long ANN = 3;
    private static final long BOB = 4;

    private final Map<Long, Long> sentBy = new HashMap<>();
    private int messages;
    private int knownIds;
    private final Map<String, Integer> fanOuts = new HashMap<>(Map.of("users", 2));
    private final Map<String, String> routes = new HashMap<>();
    private final Map<String, Integer> lengths = new HashMap<>();
    private final MessageAdmission admission = new MessageAdmission(100, new Facts());

    @Test
    void at_the_message_limit_only_sends_are_refused_and_the_setting_is_named() {
        messages = 99;
        assertThat(refusal(commit(SEND))).isEmpty();
        messages = 100;
        Refusal refusal = refusal(commit(SEND)).orElseThrow();
        assertThat(refusal.code()).isEqualTo(ErrorCode.OUT_OF_SPACE);
        assertThat(refusal.field()).isEqualTo("queue.max-messages");
        assertThat(refusal.limit()).isEqualTo(100);
        assertThat(refusal(Command.newBuilder()
                        .setTxn(TxnRequest.newBuilder().addSuccess(NESTED))
                        .build()))
                .isPresent();
        assertThat(refusal(commit(
                        Operation.newBuilder()
                                .setSettle(SettleRequest.getDefaultInstance())
                                .build(),
                        Operation.newBuilder()
                                .setPut(PutRequest.getDefaultInstance())
                                .build())))
                .isEmpty();
    }

    @Test
    void the_last_tenth_is_reserved_for_users_that_have_sent_at_most_half() {
        Command ofAnn = commit(SEND).toBuilder().setUser(ANN).build();
        messages = 89;
        sentBy.put(ANN, 89L);
        assertThat(refusal(ofAnn)).isEmpty();
        messages = 90;
        assertThat(refusal(ofAnn).orElseThrow().message()).contains("reserved for other users");
        assertThat(refusal(commit(SEND).toBuilder().setUser(BOB).build())).isEmpty();

        sentBy.put(ANN, 49L);
        Runnable inFlight = reserve(ofAnn);
        assertThat(refusal(ofAnn)).isPresent();
        inFlight.run();
        assertThat(refusal(ofAnn)).isEmpty();
    }

    @Test
    void at_the_message_limit_a_consumer_can_send_one_message_for_each_that_it_acknowledges() {
        messages = 100;
        Operation done = Operation.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build();
        Operation retried = Operation.newBuilder()
                .setSettle(SettleRequest.newBuilder().setKind(SettleRequest.Kind.RETRY))
                .build();
        Operation toTopic = Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setTopic("users"))
                .build();
        assertThat(refusal(commit(SEND, done))).isEmpty();
        assertThat(refusal(commit(SEND, SEND, done))).isPresent();
        assertThat(refusal(commit(SEND, retried))).isPresent();
        assertThat(refusal(commit(toTopic, done))).isPresent();
        assertThat(refusal(commit(NESTED, done))).isEmpty();
    }

    @Test
    void remembered_message_ids_have_the_same_bound_and_stop_only_messages_with_ids() {
        knownIds = 100;
        Operation withId = Operation.newBuilder()
                .setSend(SendRequest.newBuilder().setMessageId("order-7"))
                .build();
        assertThat(refusal(commit(SEND))).isEmpty();
        assertThat(refusal(commit(SEND, withId)))
                .hasValueSatisfying(refusal -> assertThat(refusal.message()).contains("100 message ids"));
        Operation nested = Operation.newBuilder()
                .setTxn(TxnRequest.newBuilder().addFailure(withId))
                .build();
        assertThat(refusal(commit(nested))).isPresent();
        knownIds = 99;
        assertThat(refusal(commit(withId))).isEmpty();
    }

    @Test
    void the_lowest_message_limit_among_the_current_members_applies() {
        messages = 50;
        admission.received("n2", 40);
        admission.received("n3", 200);
        admission.look(List.of("n1", "n2", "n3"));
        assertThat(admission.max()).isEqualTo(40);
        assertThat(refusal(commit(SEND))).isPresent();
        admission.look(List.of("n1", "n3"));
        assertThat(refusal(commit(SEND))).isEmpty();
    }

    @Test
    void a_message_to_a_topic_counts_once_for_each_queue_and_so_does_its_id() {
        fanOuts.put("news", 10);
        Operation plain = send(SendRequest.newBuilder().setTopic("news"));
        Operation withId = send(SendRequest.newBuilder().setTopic("news").setMessageId("id"));

        messages = 90;
        assertThat(refusal(commit(plain))).isEmpty();
        messages = 91;
        assertThat(refusal(commit(plain)).orElseThrow().message())
                .contains("hold 91 messages, this write would add 10");
        messages = 0;
        knownIds = 91;
        assertThat(refusal(commit(withId))).isPresent();
    }

    @Test
    void a_write_in_flight_counts_until_its_entry_has_settled() {
        messages = 98;
        Runnable release = reserve(commit(SEND, SEND));
        assertThat(refusal(commit(SEND))).isPresent();

        release.run();

        assertThat(refusal(commit(SEND))).isEmpty();
    }

    @Test
    void a_settlement_in_flight_makes_no_room_for_other_writes() {
        messages = 100;
        reserve(commit(Operation.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build()));

        assertThat(refusal(commit(SEND))).isPresent();
    }

    @Test
    void a_binding_in_flight_adds_to_the_fan_out() {
        messages = 98;
        Command toTopic = commit(send(SendRequest.newBuilder().setTopic("users")));
        Runnable release = reserve(Command.newBuilder()
                .setQueue(QueueRequest.newBuilder()
                        .setBind(TopicBinding.newBuilder().setTopic("users").setQueue("third")))
                .build());
        assertThat(refusal(toTopic)).isPresent();

        release.run();

        assertThat(refusal(toTopic)).isEmpty();
    }

    @Test
    void a_message_with_a_routing_key_reserves_room_for_the_matching_queues_only() {
        fanOuts.put("news", 10);
        fanOuts.put("news" + "sport", 1);
        messages = 99;

        reserve(commit(send(SendRequest.newBuilder().setTopic("news").setRoutingKey("sport"))));

        assertThat(refusal(commit(SEND))).isPresent();
    }

    @Test
    void the_last_tenth_is_kept_from_a_subscriber_or_dead_letters_that_hold_more_than_half() {
        fanOuts.put("news", 1);
        routes.put("subscriber", "subscriber.dead");
        lengths.put("subscriber", 51);
        Operation toTopic = send(SendRequest.newBuilder().setTopic("news"));
        Operation toQueue = send(SendRequest.newBuilder().setQueue("subscriber"));
        messages = 89;
        assertThat(refusal(commit(toTopic))).isEmpty();

        messages = 90;
        assertThat(refusal(commit(toTopic)).orElseThrow().message()).contains("queue subscriber", "reserved");
        assertThat(refusal(commit(toQueue))).isEmpty();

        lengths.putAll(Map.of("subscriber", 1, "subscriber.dead", 50));
        assertThat(refusal(commit(toQueue))).isPresent();
        assertThat(refusal(commit(SEND))).isEmpty();
    }

    /** Keeps no reservation. */
    private Optional<Refusal> refusal(Command command) {
        Admission decision = admission.admit(command);
        if (decision instanceof Admission.Refused refused) {
            return Optional.of(refused.refusal());
        }
        ((Admission.Granted) decision).release().run();
        return Optional.empty();
    }

    private Runnable reserve(Command command) {
        return ((Admission.Granted) admission.admit(command)).release();
    }

    private static Operation send(SendRequest.Builder message) {
        return Operation.newBuilder().setSend(message).build();
    }

    private final class Facts implements QueueFacts {
        @Override
        public int messages() {
            return messages;
        }

        @Override
        public int messagesOf(String queue) {
            return lengths.getOrDefault(queue, 0);
        }

        @Override
        public boolean isSubjectToReserve(long user) {
            return user == ANN || user == BOB;
        }

        @Override
        public long messagesSentBy(long user) {
            return sentBy.getOrDefault(user, 0L);
        }

        @Override
        public int knownIds() {
            return knownIds;
        }

        @Override
        public Function<SendRequest, List<String>> router() {
            return send -> send.getTopic().isEmpty()
                    ? List.of(send.getQueue())
                    : Collections.nCopies(
                            fanOuts.getOrDefault(send.getTopic() + send.getRoutingKey(), 0), "subscriber");
        }

        @Override
        public boolean isBound(TopicBinding binding) {
            return false;
        }

        @Override
        public OptionalInt bytesFreedBy(long token) {
            return OptionalInt.empty();
        }

        @Override
        public @Nullable String deadLetterQueueOf(String queue) {
            return routes.get(queue);
        }
    }

    private static Command commit(Operation... writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(List.of(writes)))
                .build();
    }
}
