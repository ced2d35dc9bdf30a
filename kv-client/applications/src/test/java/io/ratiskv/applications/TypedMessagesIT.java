package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ratiskv.client.Binding;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TypedKv;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvChange;
import io.ratiskv.spring.KvErrorHandler;
import io.ratiskv.spring.KvHeader;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvSetupException;
import io.ratiskv.spring.KvTemplate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jackson.autoconfigure.JacksonAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

/** Typed messages and declared queues, with the mapper that this module's Boot configures: Jackson 2 or 3. */
class TypedMessagesIT extends SharedCluster {
    private static final Order APPLES = new Order("apples", Instant.parse("2030-01-02T03:04:05Z"));
    private static final String APPLES_JSON = "{\"item_name\":\"apples\",\"placed_at\":\"2030-01-02T03:04:05Z\"}";

    private final ApplicationContextRunner withoutMapper = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class))
            .withPropertyValues("ratis-kv.endpoints=" + String.join(",", cluster.endpoints()));
    private final ApplicationContextRunner application = withoutMapper
            .withConfiguration(AutoConfigurations.of(JacksonAutoConfiguration.class))
            .withPropertyValues("spring.jackson.property-naming-strategy=SNAKE_CASE");

    record Order(String itemName, Instant placedAt) {}

    record Envelope<T>(List<T> contents) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes(@JsonSubTypes.Type(value = Card.class, name = "card"))
    interface Payment {}

    record Card(int cents) implements Payment {}

    /** Collects what its subclass receives; it is reached through methods because of proxies. */
    static class Inbox {
        private final List<Object> received = new CopyOnWriteArrayList<>();

        public List<Object> received() {
            return received;
        }
    }

    static class Shipping extends Inbox {
        @KvListener(queue = "orders", declare = true)
        void ship(Order order) {
            received().add(order);
        }
    }

    @Test
    void objects_are_serialized_with_the_applications_mapper_and_a_type_header_is_ignored(KvClient db) {
        application.withBean(Shipping.class).run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            kv.send("orders", APPLES);
            kv.send(Message.to("orders").header("__TypeId__", Card.class.getName()), APPLES_JSON);
            db.queues().declare(QueueSpec.of("unread"));
            kv.send("unread", APPLES);

            await().untilAsserted(() ->
                    assertThat(context.getBean(Shipping.class).received()).containsExactly(APPLES, APPLES));
            Message sent = db.queues().peek("unread", 0, 1).get(0).sent();
            assertThat(sent.bodyText()).isEqualTo(APPLES_JSON);
            assertThat(sent.headers()).containsEntry("content-type", "application/json");
        });
    }

    static class Batches extends Inbox {
        @KvListener(queue = "batches", batchSize = 7)
        void ship(List<Order> orders, Transaction tx) {
            received().addAll(orders);
        }
    }

    @Test
    void undecodable_bodies_are_dead_lettered_immediately_with_the_reason_and_the_rest_of_their_batch_is_processed(
            KvClient db) {
        db.queues().define(QueueSpec.of("batches").failuresMax(1_000));
        Stream.of(APPLES_JSON, "null", "", APPLES_JSON + " x", "{\"placed_at\":\"soon\"}", "[]", APPLES_JSON)
                .forEach(body -> db.queues().send(Message.to("batches").body(body)));

        application.withBean(Batches.class).run(context -> {
            awaitEmpty(db, "batches");

            assertThat(context.getBean(Batches.class).received()).containsExactly(APPLES, APPLES);
        });
        assertThat(reasons(db, "batches"))
                .hasSize(5)
                .allMatch(reason -> reason.contains("the body is not a valid " + Order.class.getName()))
                .anyMatch(reason -> reason.contains("the JSON is null"))
                .anyMatch(reason -> reason.contains("\"soon\""));
    }

    abstract static class Generic<T> extends Inbox {
        @KvListener(queue = "one", declare = true)
        public void one(T body) {
            received().add(body);
        }

        @KvListener(queue = "wrapped", declare = true)
        public void wrapped(List<? extends Envelope<T>> batch) {
            batch.forEach(envelope -> received().addAll(envelope.contents()));
        }

        @KvListener(queue = "array", declare = true)
        public void array(T[] body) {
            received().addAll(List.of(body));
        }
    }

    @EnableAsync(proxyTargetClass = true)
    static class Proxies {}

    static class Payments extends Generic<Payment> {
        @Async
        public void other() {}
    }

    @Test
    void the_type_comes_from_the_subclass_of_a_generic_listener_behind_a_proxy() {
        application.withUserConfiguration(Proxies.class, Payments.class).run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            kv.send("one", new Card(1));
            kv.send("wrapped", "{\"contents\":[{\"@type\":\"card\",\"cents\":2}]}");
            kv.send("array", new Payment[] {new Card(3)});

            await().untilAsserted(
                            () -> assertThat(context.getBean(Payments.class).received())
                                    .containsExactlyInAnyOrder(new Card(1), new Card(2), new Card(3)));
        });
    }

    @Test
    void the_template_deletes_adds_and_pages_alone_or_in_a_transaction(KvClient db) {
        application.run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            Range newest = Range.prefix("sold/").descending();
            kv.add("sold/1", 1);
            kv.put("sold/2", 2);
            assertThatThrownBy(() -> db.transact(tx -> {
                        kv.in(tx).delete("sold/2");
                        kv.in(tx).add("sold/1", 10);
                        kv.in(tx).put("sold/3", 3, Duration.ofHours(1));
                        assertThat(kv.in(tx).scan(newest, Long.class).map(TypedKv.Entry::value))
                                .containsExactly(3L, 11L);
                        assertThat(kv.in(tx).page(newest, Long.class).items())
                                .extracting(TypedKv.Entry::key)
                                .containsExactly("sold/3", "sold/1");
                        kv.in(tx).update("sold/1", Long.class, n -> n * 2);
                        assertThat(kv.in(tx).getAll(List.of("sold/1", "sold/2"), Long.class))
                                .isEqualTo(Map.of("sold/1", 22L));
                        throw new IllegalStateException("changed my mind");
                    }))
                    .hasMessage("changed my mind");

            assertThat(kv.page(newest.limit(1), Long.class).nextCursor()).isPresent();
            assertThat(kv.update("sold/1", Long.class, n -> n + 4)).contains(5L);
            assertThat(kv.getAll(List.of("sold/1", "sold/2"), Long.class).values())
                    .containsExactly(5L, 2L);
            kv.delete("sold/1");
            assertThat(kv.scan(newest, Long.class).map(TypedKv.Entry::value)).containsExactly(2L);
        });
    }

    @Test
    void values_and_messages_in_a_store_transaction_commit_with_it_or_not_at_all(KvClient db) {
        application.withPropertyValues("ratis-kv.queues.outbox.declare=true").run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            assertThatThrownBy(() -> db.transact(tx -> {
                        kv.in(tx).put("basket", List.of(APPLES));
                        kv.in(tx).send("outbox", APPLES);
                        throw new IllegalStateException("changed my mind");
                    }))
                    .hasMessage("changed my mind");
            assertThat(kv.get("basket", Order[].class)).isEmpty();

            db.transact(tx -> {
                kv.in(tx).put("basket", List.of(APPLES));
                kv.in(tx).send("outbox", kv.in(tx).get("basket", Order[].class).orElseThrow()[0]);
                return true;
            });

            assertThat(kv.get("basket", new ParameterizedTypeReference<List<Order>>() {}))
                    .contains(List.of(APPLES));
            assertThat(db.queues().peek("outbox", 0, 10)).hasSize(1);
        });
    }

    static class Watching extends Inbox {
        @KvListener(watch = "watched/")
        void changed(KvChange<Order> change) {
            received().addAll(List.of(change.key(), change.value()));
        }
    }

    @Test
    void a_watch_listener_gets_typed_values_and_deletions_and_continues_after_an_undecodable_value(KvClient db) {
        application.withBean(Watching.class).run(context -> {
            List<Object> received = context.getBean(Watching.class).received();
            // The watch is registered in the background.
            await().until(() -> {
                db.put("watched/first", APPLES_JSON);
                return !received.isEmpty();
            });
            context.getBean(KvTemplate.class).put("watched/1", APPLES);
            db.put("watched/2", "no order");
            db.delete("watched/1");

            await().untilAsserted(() ->
                    assertThat(received).endsWith("watched/1", Optional.of(APPLES), "watched/1", Optional.empty()));
        });
    }

    static class Headers extends Inbox {
        @KvListener(queue = "headers", declare = true)
        void handle(
                byte[] body,
                @KvHeader("attempt") int attempt,
                @KvHeader("due") Optional<Instant> due,
                @KvHeader(value = "tenant", required = false) @Nullable String tenant) {
            received().add(body.length + " " + attempt + " " + due + " " + tenant);
        }
    }

    @Test
    void headers_are_converted_and_a_missing_or_malformed_one_makes_a_dead_letter_without_any_mapper(KvClient db) {
        withoutMapper.withBean(Headers.class).run(context -> {
            KvTemplate kv = context.getBean(KvTemplate.class);
            Message message = Message.to("headers");
            kv.send(message.header("attempt", "1"), "ab");
            kv.send(
                    message.header("attempt", "2")
                            .header("due", "2030-01-02T03:04:05Z")
                            .header("tenant", "t"),
                    "");
            kv.send(message, "");
            kv.send(message.header("attempt", "many"), "");
            awaitEmpty(db, "headers");

            assertThat(context.getBean(Headers.class).received())
                    .containsExactly("2 1 Optional.empty null", "0 2 Optional[2030-01-02T03:04:05Z] t");
        });
        assertThat(reasons(db, "headers"))
                .satisfiesExactly(
                        reason -> assertThat(reason).contains("'attempt' is missing"),
                        reason -> assertThat(reason).contains("'attempt' is not a valid int"));
    }

    static class Failing extends Inbox {
        @Bean
        KvErrorHandler errors() {
            return (message, failure) -> {
                boolean isFirst = !received().contains(message.bodyText());
                received().add(message.bodyText());
                return switch (message.bodyText()) {
                    case "1" -> KvErrorHandler.Action.DEAD_LETTER;
                    case "2" -> throw new IllegalStateException("the handler has a bug");
                    case "3" -> {
                        if (isFirst) {
                            throw new RetryLaterException(Duration.ofMillis(1));
                        }
                        yield KvErrorHandler.Action.DEAD_LETTER;
                    }
                    default -> KvErrorHandler.Action.DEFAULT;
                };
            };
        }

        @KvListener(queue = "failing", errorHandler = "errors")
        void handle(List<Integer> numbers, List<ReceivedMessage> messages, Transaction tx) {
            tx.put("failing/written", "1");
            throw new ArithmeticException("no " + numbers);
        }
    }

    @Test
    void an_error_handler_decides_between_retry_and_dead_letter_and_cannot_swallow_a_failure(KvClient db) {
        Duration delay = Duration.ofMillis(1);
        db.queues().define(QueueSpec.of("failing").failuresMax(2).backoff(delay, delay, 1));
        Stream.of("1", "2", "3", "x")
                .forEach(body -> db.queues().send(Message.to("failing").body(body)));

        application.withBean(Failing.class).run(context -> {
            awaitEmpty(db, "failing");

            assertThat(context.getBean(Failing.class).received())
                    .containsExactlyInAnyOrder("1", "2", "2", "3", "3", "x");
        });
        assertThat(db.get("failing/written")).isEmpty();
        assertThat(reasons(db, "failing"))
                .hasSize(4)
                .contains("dead-lettered by the error handler; caused by java.lang.ArithmeticException: no [1]")
                .anyMatch(reason -> reason.endsWith("ArithmeticException: no [2]"));
    }

    static class Prefetching {
        private final CountDownLatch mayEnd = new CountDownLatch(1);

        @KvListener(queue = "prefetched", declare = true, prefetch = 3)
        void handle(String body) throws InterruptedException {
            mayEnd.await();
        }
    }

    @Test
    void a_listener_holds_as_many_messages_as_its_prefetch(KvClient db) {
        withoutMapper.withBean(Prefetching.class).run(context -> {
            try {
                Stream.generate(() -> Message.to("prefetched")).limit(5).forEach(db.queues()::send);

                await().untilAsserted(() -> assertThat(
                                db.queues().find("prefetched").orElseThrow().held())
                        .isEqualTo(3));
            } finally {
                context.getBean(Prefetching.class).mayEnd.countDown();
            }
        });
    }

    static class Topology {
        @Bean
        QueueSpec invoices() {
            return QueueSpec.of("invoices").failuresMax(3);
        }

        @Bean
        QueueSpec deadInvoices() {
            return QueueSpec.of("invoices.dead").messagesMax(42);
        }

        @Bean
        Binding paid() {
            return new Binding("shop", "invoices", "order.paid");
        }

        @Bean
        Binding ofListener() {
            return new Binding("shop", "mails", Binding.ALL);
        }

        @KvListener(queue = "mails", declare = true)
        void mail(String body) {}
    }

    @Test
    void beans_and_properties_declare_missing_queues_and_bindings_and_keep_operator_settings(KvClient db) {
        db.queues().define(QueueSpec.of("tuned").failuresMax(77));
        db.queues().bind("shop", "tuned", "by.operator");

        withoutMapper
                .withUserConfiguration(Topology.class)
                .withPropertyValues(
                        "ratis-kv.queues.tuned.failures-max=3",
                        "ratis-kv.queues.tuned.bindings.shop=order.*,refund.#",
                        "ratis-kv.queues[audit.eu].bytes-max=5MB",
                        "ratis-kv.queues[audit.eu].backoff.first=7s",
                        "ratis-kv.queues[audit.eu].bindings.shop.eu=")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(spec(db, "invoices").failuresMax()).isEqualTo(3);
        assertThat(spec(db, "invoices.dead").messagesMax()).isEqualTo(42);
        assertThat(spec(db, "tuned").failuresMax()).isEqualTo(77);
        assertThat(spec(db, "audit.eu").bytesMax()).isEqualTo(5 << 20);
        assertThat(spec(db, "audit.eu").backoff().orElseThrow().first()).hasSeconds(7);
        assertThat(db.queues().bindings())
                .contains(
                        new Binding("shop", "invoices", "order.paid"),
                        new Binding("shop", "mails", Binding.ALL),
                        new Binding("shop", "tuned", "by.operator"),
                        new Binding("shop", "tuned", "order.*"),
                        new Binding("shop", "tuned", "refund.#"),
                        new Binding("shop.eu", "audit.eu", Binding.ALL));
    }

    static class EarlyLifecycle implements SmartLifecycle {
        private final KvClient db;
        private final List<Object> seen = new CopyOnWriteArrayList<>();

        EarlyLifecycle(KvClient db) {
            this.db = db;
        }

        @Override
        public void start() {
            seen.add(db.queues().find("early").isPresent());
            seen.add(db.queues().consumers().size());
        }

        @Override
        public int getPhase() {
            return 0;
        }

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    @Test
    void lifecycle_beans_start_after_the_declarations_and_before_the_listeners() {
        withoutMapper
                .withUserConfiguration(EarlyLifecycle.class, Headers.class)
                .withPropertyValues("ratis-kv.queues.early.declare=true")
                .run(context ->
                        assertThat(context.getBean(EarlyLifecycle.class).seen).containsExactly(true, 0));
    }

    @Test
    void declarations_can_be_switched_off(KvClient db) {
        withoutMapper
                .withPropertyValues("ratis-kv.queues.off.declare=true", "ratis-kv.declarations.enabled=false")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(db.queues().find("off")).isEmpty();
    }

    @Test
    void declarations_are_made_once_a_cluster_that_was_down_at_startup_answers(KvClient db) {
        String member = cluster.leader();
        cluster.kill(member);
        withoutMapper
                .withPropertyValues(
                        "ratis-kv.if-unreachable=ignore",
                        "ratis-kv.deadline=1s",
                        "ratis-kv.queues.late.bindings.news=#")
                .run(context -> {
                    cluster.restart(member);

                    assertThat(context).hasNotFailed();
                    await().ignoreExceptions()
                            .until(() -> db.queues().bindings().contains(new Binding("news", "late", Binding.ALL)));
                });
    }

    static class UnknownHandler {
        @KvListener(queue = "orders", declare = true, errorHandler = "typo")
        void handle(String body) {}
    }

    @Test
    void an_invalid_listener_or_queue_configuration_fails_the_startup() {
        assertRefused(withoutMapper.withBean(Shipping.class), "no Jackson mapper");
        assertRefused(withoutMapper.withBean(Watching.class), "no Jackson mapper");
        assertRefused(withoutMapper.withBean(UnknownHandler.class), "error handler 'typo'");
        assertRefused(withoutMapper.withBean(Binding.class, () -> new Binding("shop", "typo", "#")), "no queue 'typo'");
        assertRefused(withoutMapper.withPropertyValues("ratis-kv.queues.q.failures-max=-1"), "ratis-kv.queues.q");
        assertRefused(
                withoutMapper
                        .withBean(QueueSpec.class, () -> QueueSpec.of("q").failuresMax(1))
                        .withPropertyValues("ratis-kv.queues.q.failures-max=2"),
                "different settings");
        withoutMapper
                .withPropertyValues("ratis-kv.queues.q.failure-max=2")
                .run(context -> assertThat(
                                NestedExceptionUtils.getMostSpecificCause(requireNonNull(context.getStartupFailure())))
                        .hasMessageContaining("ratis-kv.queues.q.failure-max"));
    }

    private static void assertRefused(ApplicationContextRunner runner, String problem) {
        runner.run(context -> assertThat(
                        Stream.iterate(context.getStartupFailure(), cause -> cause != null, Throwable::getCause)
                                .filter(KvSetupException.class::isInstance)
                                .map(Throwable::getMessage))
                .singleElement()
                .asString()
                .contains(problem));
    }

    private static QueueSpec spec(KvClient db, String queue) {
        return db.queues().find(queue).orElseThrow().spec();
    }

    private static List<String> reasons(KvClient db, String queue) {
        return db.queues().peek(queue + ".dead", 0, 10).stream()
                .map(QueuedMessage::reason)
                .toList();
    }

    private static void awaitEmpty(KvClient db, String queue) {
        await().alias(queue).until(() -> db.queues().find(queue).orElseThrow().messages() == 0);
    }

    private static ConditionFactory await() {
        return Awaitility.await().pollInterval(Duration.ofMillis(20));
    }
}
