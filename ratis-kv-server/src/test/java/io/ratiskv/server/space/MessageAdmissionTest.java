package io.ratiskv.server.space;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Backoff;
import io.ratiskv.protocol.CommitRequest;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LeaseGrantRequest;
import io.ratiskv.protocol.NewToken;
import io.ratiskv.protocol.Operation;
import io.ratiskv.protocol.PutRequest;
import io.ratiskv.protocol.QueueRequest;
import io.ratiskv.protocol.QueueSpec;
import io.ratiskv.protocol.SendRequest;
import io.ratiskv.protocol.SettleRequest;
import io.ratiskv.protocol.TopicBinding;
import io.ratiskv.protocol.TxnRequest;
import io.ratiskv.server.command.Command;
import io.ratiskv.server.command.LogFormat;
import io.ratiskv.server.consensus.Admission;
import io.ratiskv.server.consensus.Refusal;
import io.ratiskv.server.queue.QueueBounds;
import io.ratiskv.server.space.MessageAdmission.Bounds;
import io.ratiskv.server.space.QueueFacts.DeadLetterRoute;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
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
    private int format = LogFormat.VERSION;
    private final Map<String, Integer> fanOuts = new HashMap<>(Map.of("users", 2));
    private final Map<String, DeadLetterRoute> routes = new HashMap<>();
    private final Map<String, Integer> lengths = new HashMap<>();
    private final Set<String> closed = new HashSet<>();
    private final MessageAdmission admission = new MessageAdmission(new Bounds(100, 100), new Facts());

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
    void below_log_format_5_the_reserve_is_kept_from_a_queue_that_holds_more_than_half() {
        format = 4;
        messages = 90;
        lengths.put("large", 90);
        Command.Builder toLarge = commit(send(SendRequest.newBuilder().setQueue("large"))).toBuilder();
        assertThat(refusal(toLarge.setUser(ANN).build())).isPresent();
        assertThat(refusal(toLarge.setUser(0).build())).isEmpty();
        assertThat(refusal(commit(SEND).toBuilder().setUser(BOB).build())).isEmpty();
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
        admission.received("n2", new Bounds(40, 40));
        admission.received("n3", new Bounds(0, 0));
        admission.look(List.of("n1", "n2", "n3"));
        assertThat(admission.max()).isEqualTo(40);
        assertThat(refusal(commit(SEND))).isPresent();
        admission.look(List.of("n1", "n3"));
        assertThat(refusal(commit(SEND))).isEmpty();
    }

    @Test
    void the_bound_of_the_heap_applies_until_the_backlog_is_on_disk() {
        messages = 50;
        admission.received("n2", new Bounds(40, 70));
        admission.received("n3", new Bounds(45, 0));
        admission.look(List.of("n1", "n2", "n3"));
        assertThat(admission.max()).isEqualTo(70);
        assertThat(refusal(commit(SEND))).isEmpty();
        format = 4;
        assertThat(admission.max()).isEqualTo(40);
        assertThat(refusal(commit(SEND))).isPresent();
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
    void a_long_message_id_counts_by_its_weight_until_format_5() {
        knownIds = 98;
        Command longId = commit(send(SendRequest.newBuilder().setMessageId("i".repeat(255))));
        assertThat(refusal(longId)).isEmpty();

        format = 4;

        assertThat(refusal(longId)).isPresent();
    }

    @Test
    void a_dead_letter_cycle_that_holds_groups_is_refused_until_format_5() {
        routes.put("work", new DeadLetterRoute("retry", true));
        routes.put("retry", new DeadLetterRoute("later", false));
        assertThat(refusal(define("later", "work", false))).isEmpty();

        format = 4;

        Refusal refusal = refusal(define("later", "work", false)).orElseThrow();
        assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_ARGUMENT);
        assertThat(refusal.message()).contains("raft.log-format=5");
        assertThat(refusal(define("later", "retry", false)))
                .as("no queue in the cycle holds groups")
                .isEmpty();
    }

    @Test
    void a_definition_in_flight_can_be_part_of_a_cycle() {
        format = 4;
        reserve(define("work.dead", "work", false));

        assertThat(refusal(define("work", "", true))).isPresent();
    }

    @Test
    void a_cycle_that_exists_can_be_defined_again_and_other_queues_can_lead_into_it() {
        format = 4;
        routes.put("work", new DeadLetterRoute("retry", true));
        routes.put("retry", new DeadLetterRoute("work", false));

        assertThat(refusal(define("work", "retry", true))).isEmpty();
        assertThat(refusal(define("other", "work", true))).isEmpty();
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
    void features_of_format_5_are_refused_in_format_4_with_the_setting_to_change() {
        TopicBinding binding = TopicBinding.newBuilder().setPattern("a.*").build();
        List<Command> commands = List.of(
                commit(send(SendRequest.newBuilder().setRoutingKey("a"))),
                change(QueueRequest.newBuilder().setBind(binding)),
                change(QueueRequest.newBuilder().setUnbind(binding)),
                change(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder())
                        .setIfAbsent(true)),
                change(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setTimeToLiveMs(0))),
                change(QueueRequest.newBuilder()
                        .setDefine(QueueSpec.newBuilder().setBackoff(Backoff.newBuilder()))));
        assertThat(commands).allSatisfy(command -> assertThat(refusal(command)).isEmpty());

        format = 4;
        assertThat(commands).allSatisfy(command -> {
            Refusal refusal = refusal(command).orElseThrow();
            assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_COMMAND);
            assertThat(refusal.message()).contains("raft.log-format=5");
        });
    }

    @Test
    void an_idempotency_key_of_a_queue_does_not_move_an_upgraded_cluster_to_format_6() {
        Command purge = change(QueueRequest.newBuilder().setPurge("jobs").setIdempotencyKey("a"));
        format = 6;
        assertThat(refusal(purge)).isEmpty();

        format = 5;
        assertThat(refusal(purge).orElseThrow().message()).contains("idempotency key", "raft.log-format=6");
    }

    @Test
    void an_add_or_a_time_to_live_does_not_move_an_upgraded_cluster_to_format_7() throws TextFormat.ParseException {
        for (String text : List.of(
                "put { ttl_ms: 1 }",
                "txn { failure { txn { success { put { ttl_ms: 1 } } } } }",
                "commit { writes { add {} } }")) {
            Command command = TextFormat.parse(text, Command.class);
            format = 7;
            assertThat(refusal(command)).isEmpty();

            format = 6;
            Refusal refusal = refusal(command).orElseThrow();
            assertThat(refusal.code()).isEqualTo(ErrorCode.UNSUPPORTED_COMMAND);
            assertThat(refusal.message()).contains("an add or a key's time to live", "raft.log-format=7");
        }
    }

    @Test
    void a_windowed_add_is_refused_below_format_8() throws TextFormat.ParseException {
        Command command = TextFormat.parse("commit { writes { add { windowed: true } } }", Command.class);
        assertThat(refusal(command)).isEmpty();

        format = 7;
        assertThat(refusal(command).orElseThrow().message()).contains("an add with a window", "raft.log-format=8");
    }

    @Test
    void the_features_of_format_7_are_refused_by_name() throws TextFormat.ParseException {
        format = 6;
        for (List<String> feature : List.of(
                List.of("queue { define_topic { name: 't' } }", "a topic definition"),
                List.of("txn { success { send { topic: 't' require_binding: true } } }", "a required binding"),
                List.of("access { revoke_user_certificates {} }", "all certificates of a user"),
                List.of("access { set_password { retain_current: true } }", "a retained password"))) {
            Command command = TextFormat.parse(feature.get(0), Command.class);
            assertThat(refusal(command).orElseThrow().message()).contains(feature.get(1), "raft.log-format=7");
        }
    }

    @Test
    void gateway_features_are_refused_by_name_below_format_5() {
        format = 4;
        Map<String, Command.Builder> commands = Map.of(
                "etcd's comparisons",
                        Command.newBuilder().setTxn(TxnRequest.newBuilder().setEtcdCompares(true)),
                "a detached lease",
                        Command.newBuilder()
                                .setLeaseGrant(LeaseGrantRequest.newBuilder().setDetached(true)),
                "a token",
                        Command.newBuilder()
                                .setAccess(AccessRequest.newBuilder().setIssueToken(NewToken.getDefaultInstance())));

        commands.forEach((what, command) ->
                assertThat(refusal(command.build()).orElseThrow().message()).contains(what, "raft.log-format=5"));
    }

    @Test
    void below_format_5_the_leader_refuses_sends_to_a_queue_whose_dead_letters_are_at_their_bound() {
        closed.add("subscriber");
        Operation toTopic = send(SendRequest.newBuilder().setTopic("users"));
        Operation toQueue = send(SendRequest.newBuilder().setQueue("subscriber"));
        Operation done = Operation.newBuilder()
                .setSettle(SettleRequest.getDefaultInstance())
                .build();
        assertThat(refusal(commit(toQueue)))
                .as("format 5 decides when it applies the write")
                .isEmpty();

        format = 4;
        assertThat(refusal(commit(toTopic)).map(Refusal::message)).hasValue("subscriber is closed");
        assertThat(refusal(commit(toQueue)).map(Refusal::code)).hasValue(ErrorCode.OUT_OF_SPACE);
        assertThat(refusal(commit(toQueue, done))).isEmpty();
        assertThat(refusal(commit(NESTED))).isEmpty();
    }

    @Test
    void the_last_tenth_is_kept_from_a_subscriber_or_dead_letters_that_hold_more_than_half() {
        fanOuts.put("news", 1);
        routes.put("subscriber", new DeadLetterRoute("subscriber.dead", false));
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

    private static Command change(QueueRequest.Builder request) {
        return Command.newBuilder().setQueue(request).build();
    }

    /** Keeps no reservation. */
    private Optional<Refusal> refusal(Command command) {
        Admission decision = admission.admit(command, format);
        if (decision instanceof Admission.Refused refused) {
            return Optional.of(refused.refusal());
        }
        ((Admission.Granted) decision).release().run();
        return Optional.empty();
    }

    private Runnable reserve(Command command) {
        return ((Admission.Granted) admission.admit(command, format)).release();
    }

    private static Operation send(SendRequest.Builder message) {
        return Operation.newBuilder().setSend(message).build();
    }

    private static Command define(String queue, String deadLetterQueue, boolean holdsGroups) {
        QueueSpec.Builder spec = QueueSpec.newBuilder()
                .setName(queue)
                .setDeadLetterQueue(deadLetterQueue)
                .setDeadHoldsGroup(holdsGroups);
        return Command.newBuilder()
                .setQueue(QueueRequest.newBuilder().setDefine(spec))
                .build();
    }

    private final class Facts implements QueueFacts {
        @Override
        public boolean keepsBacklogOnDisk() {
            return format >= LogFormat.BOUNDED_APPLY;
        }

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
        public int weightOfId(String messageId) {
            return QueueBounds.weightOfId(messageId);
        }

        @Override
        public List<String> queuesOf(String topic, String routingKey) {
            return Collections.nCopies(fanOuts.getOrDefault(topic + routingKey, 0), "subscriber");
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
        public Optional<String> closedByDeadLetters(String queue) {
            return closed.contains(queue) ? Optional.of(queue + " is closed") : Optional.empty();
        }

        @Override
        public @Nullable DeadLetterRoute deadLetterRoute(String queue) {
            return routes.get(queue);
        }
    }

    private static Command commit(Operation... writes) {
        return Command.newBuilder()
                .setCommit(CommitRequest.newBuilder().addAllWrites(List.of(writes)))
                .build();
    }
}
