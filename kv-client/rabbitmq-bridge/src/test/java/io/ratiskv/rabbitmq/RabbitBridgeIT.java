package io.ratiskv.rabbitmq;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.MessageProperties;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Txn;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.rabbitmq.RabbitInstallation;
import io.ratiskv.testing.rabbitmq.RabbitServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/** Tests the bridge between a real member and a real RabbitMQ. Skipped if RabbitMQ is not installed. */
@EnabledIf(value = "isInstalled", disabledReason = RabbitInstallation.MISSING)
class RabbitBridgeIT {

    @TempDir
    static Path directory;

    private static RabbitServer rabbit;
    private static KvCluster cluster;
    private static KvClient db;

    static boolean isInstalled() {
        // In CI the test runs anyway, and fails for lack of the broker.
        return RabbitInstallation.find().isPresent() || RequiredTools.areEnforced();
    }

    @BeforeAll
    static void start() throws Exception {
        RequiredTools.require(RabbitInstallation.find().isPresent(), RabbitInstallation.MISSING);
        rabbit = RabbitServer.start(RabbitInstallation.find().orElseThrow(), directory);
        cluster = KvCluster.members(1).start();
        db = cluster.client();
        rabbit.awaitServing();
    }

    @AfterAll
    static void stop() {
        cluster.close();
        rabbit.close();
    }

    private static ConnectionFactory broker() {
        return rabbit.factory();
    }

    private static RabbitBridge bridge(Route... routes) {
        return RabbitBridge.start(db, broker(), List.of(routes));
    }

    /** Creates a durable queue with this name in both systems. */
    private static void queue(String name, Map<String, Object> arguments) throws Exception {
        db.queues().define(QueueSpec.of(name));
        try (Connection connection = broker().newConnection()) {
            connection.createChannel().queueDeclare(name, true, false, false, arguments);
        }
    }

    private static Optional<GetResponse> next(Channel channel, String queue) {
        return await().until(() -> Optional.ofNullable(channel.basicGet(queue, true)), Optional::isPresent);
    }

    private static RouteStatus status(RabbitBridge bridge) {
        return bridge.status().get(0);
    }

    @Test
    void a_request_and_its_reply_cross_the_bridge_with_their_headers() throws Exception {
        queue("requests", Map.of());
        queue("answers", Map.of());
        try (RabbitBridge bridge = bridge(OutboundRoute.from("requests"), InboundRoute.from("answers"));
                Connection connection = broker().newConnection();
                Deliveries answers = db.queues().take(Consume.from("answers"))) {
            long id = db.queues()
                    .send(Message.to("requests")
                            .body("how much?")
                            .header("tenant", "ä")
                            .header("amqp.reply-to", "answers"));
            Channel channel = connection.createChannel();
            GetResponse request = next(channel, "requests").orElseThrow();
            assertThat(new String(request.getBody(), UTF_8)).isEqualTo("how much?");
            assertThat(request.getProps().getHeaders().get("tenant")).hasToString("ä");
            assertThat(request.getProps().getMessageId()).endsWith("/requests/" + id);

            channel.basicPublish(
                    "",
                    request.getProps().getReplyTo(),
                    new BasicProperties.Builder()
                            .messageId("a1")
                            .correlationId(request.getProps().getMessageId())
                            .build(),
                    "7".getBytes(UTF_8));
            Delivery response = answers.poll(TIMEOUT).orElseThrow();
            assertThat(response.message().bodyText()).isEqualTo("7");
            assertThat(response.message().header("amqp.correlation-id"))
                    .hasValue(request.getProps().getMessageId());
            response.done();
            assertThat(bridge.status())
                    .allSatisfy(route -> assertThat(route.problem()).isEmpty());
        }
    }

    @Test
    void no_outbound_message_is_lost_when_the_broker_and_the_bridge_are_restarted() throws Throwable {
        assertThatAllArrive("out", () -> rabbit.control("eval", "ok = rabbit:stop(), ok = rabbit:start()."));
    }

    /** The result also depends on how the broker recovers its files, which varies with the moment of the kill. */
    @Test
    @Tag("soak")
    void no_outbound_message_is_lost_when_the_broker_is_killed_and_the_bridge_is_restarted() throws Throwable {
        assertThatAllArrive("out-killed", rabbit::restart);
    }

    private static void assertThatAllArrive(String name, Executable fault) throws Throwable {
        queue(name, Map.of());
        int messages = 3_000;
        List<Message> all = new ArrayList<>();
        for (int i = 0; i < messages; i++) {
            all.add(Message.to(name).body("m" + i));
        }
        RabbitBridge bridge = bridge(OutboundRoute.from(name));
        for (int i = 0; i < messages; i += 100) {
            db.txn(Txn.of(all.subList(i, i + 100).toArray(Message[]::new)));
            if (i == 1_000) {
                fault.execute();
            } else if (i == 2_000) {
                bridge.close();
                bridge = bridge(OutboundRoute.from(name));
            }
        }
        rabbit.awaitServing();
        Set<String> arrived = new TreeSet<>();
        try (RabbitBridge last = bridge;
                Connection connection = broker().newConnection()) {
            Channel channel = connection.createChannel();
            await().until(() -> {
                for (GetResponse next = channel.basicGet(name, true);
                        next != null;
                        next = channel.basicGet(name, true)) {
                    arrived.add(new String(next.getBody(), UTF_8));
                }
                return arrived.size() == messages && last.status().get(0).state() == RouteStatus.State.RUNNING;
            });
            await().until(() -> db.queues().find(name).orElseThrow().messages() == 0);
        }
    }

    @Test
    void each_inbound_message_arrives_once_although_the_bridge_is_restarted() throws Exception {
        queue("in", Map.of());
        int messages = 3_000;
        try (Connection connection = broker().newConnection()) {
            Channel channel = connection.createChannel();
            channel.confirmSelect();
            for (int i = 0; i < messages; i++) {
                channel.basicPublish("", "in", withId("m" + i), ("m" + i).getBytes(UTF_8));
            }
            channel.waitForConfirmsOrDie(TIMEOUT.toMillis());
        }
        for (int restarts = 0; restarts < 3; restarts++) {
            try (RabbitBridge bridge = bridge(InboundRoute.from("in"))) {
                int before = restarts;
                await().until(() -> status(bridge).carried() > before);
            }
        }
        try (RabbitBridge bridge = bridge(InboundRoute.from("in"))) {
            await().until(() -> db.queues().find("in").orElseThrow().ready() == messages);
            assertThat(status(bridge).withoutId()).isZero();
        }
        try (Connection connection = broker().newConnection()) {
            // RabbitMQ has no message left that it could redeliver.
            await().until(() -> connection.createChannel().messageCount("in") == 0);
        }
        assertThat(db.queues().find("in").orElseThrow().ready()).isEqualTo(messages);
    }

    private static BasicProperties withId(String id) {
        return MessageProperties.PERSISTENT_BASIC.builder().messageId(id).build();
    }

    private static List<Message> messages(String queue) {
        return db.queues().peek(queue, 0, 1_000).stream()
                .map(QueuedMessage::sent)
                .toList();
    }

    private static void awaitCarried(RabbitBridge bridge, long messages) {
        await().until(() -> status(bridge).carried(), carried -> carried == messages);
    }

    /** Makes RabbitMQ mark the queue's messages as redelivered, as if a bridge had died with them. */
    private static void deliverAndRequeue(Connection connection, String queue, int messages) throws Exception {
        try (Channel channel = connection.createChannel()) {
            for (int i = 0; i < messages; i++) {
                await().until(() -> channel.basicGet(queue, false) != null);
            }
        }
    }

    @Test
    void different_messages_with_one_id_are_all_carried_even_if_redelivered_and_copies_are_dropped() throws Exception {
        queue("numbered", Map.of());
        try (Connection connection = broker().newConnection()) {
            Channel channel = connection.createChannel();
            channel.basicPublish("", "numbered", withId("1"), "order".getBytes(UTF_8));
            try (RabbitBridge bridge = bridge(InboundRoute.from("numbered"))) {
                awaitCarried(bridge, 1);
            }
            assertThat(messages("numbered")).extracting(Message::messageId).containsExactly("1");
            db.queues().purge("numbered");

            for (String body : List.of("refund", "order", "refund", "invoice")) {
                channel.basicPublish("", "numbered", withId("1"), body.getBytes(UTF_8));
            }
            deliverAndRequeue(connection, "numbered", 4);
            try (RabbitBridge bridge = bridge(InboundRoute.from("numbered"))) {
                awaitCarried(bridge, 2);
                assertThat(status(bridge).duplicates()).isEqualTo(2);
            }
        }
        assertThat(messages("numbered"))
                .allSatisfy(message -> assertThat(message.headers()).containsEntry("amqp.message-id", "1"))
                .extracting(Message::bodyText)
                .containsExactly("refund", "invoice");
    }

    @Test
    void an_outbound_message_that_returns_to_its_source_queue_is_not_dropped_as_a_duplicate() throws Exception {
        queue("undone", Map.of());
        db.queues()
                .send(Message.to("undone")
                        .messageId("7")
                        .routingKey("user.created")
                        .body("x"));
        try (RabbitBridge bridge = bridge(OutboundRoute.from("undone"))) {
            awaitCarried(bridge, 1);
        }
        try (RabbitBridge bridge = bridge(InboundRoute.from("undone").rejecting())) {
            awaitCarried(bridge, 1);
        }
        assertThat(messages("undone")).extracting(Message::routingKey).containsExactly("user.created");
    }

    @Test
    void routing_keys_are_preserved_through_an_exchange_and_a_full_target_queue_blocks_no_other_queue()
            throws Exception {
        db.queues().define(QueueSpec.of("events").failuresMax(1));
        queue("events.users", Map.of());
        queue("events.orders", Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        try (Connection connection = broker().newConnection();
                RabbitBridge in = bridge(InboundRoute.from("events.users"))) {
            Channel channel = connection.createChannel();
            channel.queueBind("events.users", "amq.topic", "user.*");
            channel.queueBind("events.orders", "amq.topic", "order.*");
            for (String key : List.of("order.created", "order.paid", "user.deleted")) {
                db.queues().send(Message.to("events").routingKey(key));
            }
            try (RabbitBridge out =
                    bridge(OutboundRoute.from("events").toExchange("amq.topic").prefetch(1))) {
                awaitCarried(in, 1);
                assertThat(messages("events.users"))
                        .extracting(Message::routingKey)
                        .containsExactly("user.deleted");
                assertThat(out.trouble()).isPresent();
                for (String key : List.of("order.created", "order.paid")) {
                    assertThat(next(channel, "events.orders")
                                    .orElseThrow()
                                    .getEnvelope()
                                    .getRoutingKey())
                            .isEqualTo(key);
                }
            }
        }
    }

    @Test
    void a_message_that_closes_the_channel_is_dead_lettered_and_the_other_messages_are_delivered() throws Exception {
        queue("mails", Map.of());
        db.queues().define(QueueSpec.of("mails").failuresMax(1));
        db.txn(Txn.of(Message.to("mails"), Message.to("mails").header("BCC", "not a list"), Message.to("mails")));
        try (RabbitBridge bridge = bridge(OutboundRoute.from("mails"))) {
            await().until(() -> messages("mails").isEmpty());
            awaitCarried(bridge, 2);
        }
        assertThat(db.queues().peek("mails.dead", 0, 10))
                .singleElement()
                .satisfies(letter -> assertThat(letter.reason()).contains("PRECONDITION_FAILED"));
    }

    @Test
    void an_oversized_inbound_message_stays_in_rabbitmq_or_goes_to_the_dead_letter_exchange() throws Exception {
        queue("large.dead", Map.of());
        queue("large", Map.of("x-dead-letter-exchange", "", "x-dead-letter-routing-key", "large.dead"));
        db.queues().define(QueueSpec.of("large").bytesMax(10_000));
        ConnectionFactory forLargeBodies = broker();
        forLargeBodies.setMaxInboundMessageBodySize(128 << 20);
        try (Connection connection = forLargeBodies.newConnection()) {
            Channel channel = connection.createChannel();
            channel.basicPublish("", "large", withId("before"), new byte[1]);
            channel.basicPublish("", "large", withId("never fits"), new byte[10_000]);
            channel.basicPublish("", "large", withId("huge"), new byte[64 << 20]);
            channel.basicPublish("", "large", withId("after"), new byte[1]);
            try (RabbitBridge bridge = bridge(InboundRoute.from("large").prefetch(1))) {
                awaitCarried(bridge, 2);
                assertThat(status(bridge).skipped()).isEqualTo(2);
                assertThat(bridge.trouble().orElseThrow()).contains("huge", "1048576");
            }
            try (RabbitBridge bridge = bridge(InboundRoute.from("large").rejecting())) {
                assertThat(next(channel, "large.dead").orElseThrow().getProps().getMessageId())
                        .isEqualTo("huge");
                db.queues().define(QueueSpec.of("large").bytesMax(0));
                assertThat(status(bridge).rejected()).isEqualTo(1);
            }
            try (RabbitBridge bridge = bridge(InboundRoute.from("large"))) {
                await().until(() -> messages("large").size() == 3);
                assertThat(bridge.trouble()).isEmpty();
            }
        }
    }

    @Test
    void waiting_for_a_full_queue_does_not_use_up_the_delivery_limit_of_a_quorum_queue() throws Exception {
        queue("limited", Map.of("x-queue-type", "quorum", "x-delivery-limit", 5));
        db.queues().define(QueueSpec.of("limited").messagesMax(1));
        db.queues().send(Message.to("limited").body("first"));
        Duration holdMax = Duration.ofMillis(300);
        try (Connection connection = broker().newConnection()) {
            Channel channel = connection.createChannel();
            channel.basicPublish("", "limited", withId("1"), "second".getBytes(UTF_8));
            channel.basicPublish("", "limited", withId("2"), "third".getBytes(UTF_8));
            try (RabbitBridge bridge =
                    RabbitBridge.start(db, broker(), List.of(InboundRoute.from("limited")), holdMax)) {
                MeterRegistry registry = new SimpleMeterRegistry();
                new BridgeMeters(bridge).bindTo(registry);
                Gauge stalled = registry.get("ratiskv.bridge.stalled.seconds").gauge();
                await().until(() -> status(bridge).state() == RouteStatus.State.BLOCKED);
                await().until(() -> stalled.value() > 2.5 && channel.messageCount("limited") == 2);
                db.queues().define(QueueSpec.of("limited").messagesMax(0));
                await().until(() -> messages("limited").size() >= 3);
            }
        }
        assertThat(messages("limited"))
                .extracting(Message::bodyText)
                .containsExactlyInAnyOrder("first", "second", "third");
    }

    @Test
    void a_route_resumes_after_its_queue_at_rabbitmq_was_deleted_and_declared_again() throws Exception {
        queue("deleted", Map.of());
        try (Connection connection = broker().newConnection();
                RabbitBridge bridge = bridge(InboundRoute.from("deleted"))) {
            await().until(() -> status(bridge).state() == RouteStatus.State.RUNNING);
            Channel channel = connection.createChannel();
            channel.queueDelete("deleted");
            await().until(() -> bridge.trouble().isPresent());
            queue("deleted", Map.of());
            channel.basicPublish("", "deleted", null, new byte[1]);
            awaitCarried(bridge, 1);
        }
    }

    @Test
    void a_full_target_queue_blocks_the_inbound_route_and_no_message_is_lost() throws Exception {
        queue("narrow", Map.of());
        db.queues().define(QueueSpec.of("narrow").messagesMax(10));
        try (Connection connection = broker().newConnection();
                RabbitBridge bridge = bridge(InboundRoute.from("narrow"))) {
            Channel channel = connection.createChannel();
            for (int i = 0; i < 30; i++) {
                channel.basicPublish("", "narrow", withId("m" + i), new byte[1]);
            }
            await().until(() -> status(bridge).state() == RouteStatus.State.BLOCKED);
            assertThat(status(bridge).problem().orElseThrow())
                    .contains("narrow")
                    .contains("10");
            assertThat(status(bridge).carried()).isEqualTo(10);
            try (Deliveries taken = db.queues().take(Consume.from("narrow"))) {
                for (int i = 0; i < 30; i++) {
                    Delivery next = taken.poll(TIMEOUT).orElseThrow();
                    next.done();
                }
            }
            await().until(() -> status(bridge).state() == RouteStatus.State.RUNNING);
        }
    }

    @Test
    void a_broker_memory_alarm_blocks_the_outbound_route_until_the_alarm_clears() throws Exception {
        queue("blocked", Map.of());
        try (RabbitBridge bridge = bridge(OutboundRoute.from("blocked"))) {
            await().until(() -> status(bridge).state() == RouteStatus.State.RUNNING);
            rabbit.control("set_vm_memory_high_watermark", "0.00001");
            try {
                for (int i = 0; i < 5; i++) {
                    db.queues().send(Message.to("blocked").body("m" + i));
                }
                await().until(() -> status(bridge).state() == RouteStatus.State.BLOCKED);
            } finally {
                rabbit.control("set_vm_memory_high_watermark", "0.4");
            }
            await().until(() -> status(bridge).carried() == 5);
            await().until(() -> status(bridge).state() == RouteStatus.State.RUNNING);
        }
    }

    @Test
    void an_unroutable_message_is_dead_lettered_and_the_route_status_shows_the_reason() throws Exception {
        db.queues().define(QueueSpec.of("unbound").failuresMax(1));
        try (Connection connection = broker().newConnection()) {
            connection.createChannel().exchangeDeclare("nobody", "topic");
        }
        try (RabbitBridge bridge = bridge(OutboundRoute.from("unbound").toExchange("nobody", "here"))) {
            db.queues().send(Message.to("unbound").body("x"));
            await().until(() -> db.queues().find("unbound.dead").orElseThrow().ready() == 1);
            assertThat(status(bridge).returned()).isEqualTo(1);
            assertThat(status(bridge).problem().orElseThrow()).contains("NO_ROUTE");
        }
    }

    @Test
    void a_route_waits_for_a_missing_queue_and_the_check_reports_missing_queues_and_connection_failures()
            throws Exception {
        db.queues().define(QueueSpec.of("late"));
        OutboundRoute route = OutboundRoute.from("late");
        try (RabbitBridge bridge = bridge(route)) {
            db.queues().send(Message.to("late").body("x"));
            await().until(() -> status(bridge).problem().isPresent());
            assertThat(status(bridge).problem().orElseThrow()).contains("NOT_FOUND - no queue 'late'");
            assertThat(RabbitBridge.check(db, broker(), List.of(route))
                            .get(route)
                            .orElseThrow())
                    .contains("no queue 'late'");
            queue("late", Map.of());
            await().until(() -> status(bridge).carried() == 1);
        }
        assertThat(RabbitBridge.check(db, broker(), List.of(route)).get(route)).isEmpty();

        ConnectionFactory wrong = broker();
        wrong.setPassword("wrong");
        assertThat(RabbitBridge.check(db, wrong, List.of(route)).get(route).orElseThrow())
                .contains("refuses the login of guest");
        ConnectionFactory absent = broker();
        try (Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            absent.setPort(notListening.getLocalPort());
            assertThat(RabbitBridge.check(db, absent, List.of(route)).get(route).orElseThrow())
                    .isEqualTo("RabbitMQ does not respond at 127.0.0.1:" + absent.getPort());
        }
        InboundRoute unknown = InboundRoute.from("late").toQueue("nowhere");
        assertThat(RabbitBridge.check(db, broker(), List.of(unknown))
                        .get(unknown)
                        .orElseThrow())
                .isEqualTo("the cluster has no queue nowhere");
    }
}
