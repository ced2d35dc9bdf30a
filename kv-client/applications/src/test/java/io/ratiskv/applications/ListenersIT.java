package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.client.AccessControl;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Queues;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;
import io.ratiskv.client.Transaction;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvClientCustomizer;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvQueueRecreatedEvent;
import io.ratiskv.spring.KvRoutingKey;
import io.ratiskv.spring.KvSetupException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Scope;
import org.springframework.context.annotation.ScopedProxyMode;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Queue listeners on a real cluster, with the Boot that this module is built with. */
class ListenersIT extends SharedCluster {

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(KvAutoConfiguration.class)
    @EnableAsync
    static class Application {}

    static class Asynchronous {
        @KvListener(queue = "stage")
        public CompletionStage<Void> stage(String body, Transaction tx) {
            return CompletableFuture.runAsync(() -> work("stage", body, tx)).minimalCompletionStage();
        }

        @KvListener(queue = "mono")
        public Mono<Void> mono(String body, Transaction tx) {
            return Mono.<Void>fromRunnable(() -> work("mono", body, tx)).subscribeOn(Schedulers.boundedElastic());
        }

        @Async
        @KvListener(queue = "async")
        public Future<String> async(String body, Transaction tx) {
            work("async", body, tx);
            return CompletableFuture.completedFuture(body);
        }

        @KvListener(queue = "plain")
        public void plain(String body, Transaction tx) {
            work("plain", body, tx);
        }

        private static void work(String queue, String body, Transaction tx) {
            tx.put(queue + "/" + body, "done");
            if (body.equals("bad")) {
                throw new AssertionError("no invoice");
            }
        }
    }

    @Test
    void a_message_is_acknowledged_only_on_success_and_its_dead_letter_reason_names_the_exception(KvClient db) {
        List<String> queues = List.of("stage", "mono", "async", "plain");
        for (String queue : queues) {
            db.queues().define(QueueSpec.of(queue).failuresMax(1));
            send(db, queue, "good", "bad");
        }
        run(Asynchronous.class, application -> {
            for (String queue : queues) {
                awaitEmpty(db, queue);
                assertThat(db.get(queue + "/good")).as(queue).isPresent();
                assertThat(db.get(queue + "/bad")).as(queue).isEmpty();
                assertThat(reasons(db, queue)).as(queue).containsExactly("java.lang.AssertionError: no invoice");
            }
        });
    }

    @Test
    void only_the_async_listener_causes_a_warning_at_startup() {
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withUserConfiguration(Application.class, Asynchronous.class)
                .withPropertyValues(
                        "ratis-kv.listeners.enabled=false",
                        "ratis-kv.endpoints=" + String.join(",", cluster.endpoints()));

        assertThat(Warnings.of(
                        KvListener.class,
                        () -> application.run(context -> assertThat(context).hasNotFailed())))
                .singleElement()
                .asString()
                .contains("Asynchronous.async is @Async", "counts as handler time", "set workers");
    }

    static class Subscriber {
        @KvListener(queue = "provided", declare = true, topic = "provider", patterns = "a")
        public void on(String body) {}
    }

    @Test
    void a_listener_that_may_not_declare_starts_once_its_queue_and_bindings_exist(KvClient db) {
        Queues receiveOnly = proxy(Queues.class, (self, method, arguments) -> {
            if (List.of("declare", "bind").contains(method.getName())) {
                throw new PermissionDeniedException("may not " + method.getName(), null);
            }
            return method.invoke(db.queues(), arguments);
        });
        AccessControl grants = proxy(
                AccessControl.class,
                (self, method, arguments) -> method.getName().equals("isGranted")
                        ? Optional.of(((Grant) arguments[0]).verb() == Grant.Verb.RECEIVE)
                        : method.invoke(db.accessControl(), arguments));
        KvClient client = proxy(KvClient.class, (self, method, arguments) -> switch (method.getName()) {
            case "queues" -> receiveOnly;
            case "accessControl" -> grants;
            case "close" -> null;
            default -> method.invoke(db, arguments);
        });
        ApplicationContextRunner application = new ApplicationContextRunner()
                .withBean(KvClient.class, () -> client)
                .withUserConfiguration(Application.class, Subscriber.class);

        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining("may not declare"));
        db.queues().define(QueueSpec.of("provided"));
        db.queues().bind("provider", "provided", "b");
        application.run(context -> assertThat(context).getFailure().hasStackTraceContaining("may not bind"));
        db.queues().bind("provider", "provided", "a");
        send(db, "provided", "body");
        application
                .withPropertyValues("ratis-kv.queues.provided.bindings.provider=b")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    awaitEmpty(db, "provided");
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    static class LazyBean {
        @Bean
        @Lazy
        Slow slow() {
            return new Slow();
        }
    }

    @Test
    void a_listener_in_a_lazy_bean_starts_although_the_bean_is_never_requested(KvClient db) {
        db.queues().declare(QueueSpec.of("slow"));

        run(
                LazyBean.class,
                application -> assertThat(
                                application.getBean(KvClient.class).queues().consumers())
                        .hasSize(1));
    }

    static class PrototypeBean {
        @Bean
        @Scope("prototype")
        Slow slow() {
            return new Slow();
        }
    }

    static class ScopedProxy {
        @Bean
        @Scope(scopeName = "request", proxyMode = ScopedProxyMode.TARGET_CLASS)
        Slow slow() {
            return new Slow();
        }
    }

    @Test
    void a_listener_in_a_non_singleton_bean_fails_the_startup() {
        for (Class<?> configuration : List.of(PrototypeBean.class, ScopedProxy.class)) {
            assertThatThrownBy(() -> run(configuration, application -> {}))
                    .isInstanceOf(KvSetupException.class)
                    .hasMessageContainingAll("Slow.handle", "not a singleton");
        }
    }

    static class OneClientThread {
        @Bean(destroyMethod = "shutdown")
        static ExecutorService callbacks() {
            return Executors.newSingleThreadExecutor();
        }

        @Bean
        static KvClientCustomizer onCallbacks(ExecutorService callbacks) {
            return builder -> builder.executor(callbacks);
        }

        private final KvClient db;

        OneClientThread(KvClient db) {
            this.db = db;
        }

        @KvListener(queue = "pooled")
        CompletableFuture<?> handle(String body) {
            return db.async().put("pooled/" + body, "done");
        }
    }

    @Test
    void a_waiting_worker_does_not_block_the_executor_that_completes_its_result(KvClient db) {
        db.queues().define(QueueSpec.of("pooled"));
        send(db, "pooled", "one");

        run(OneClientThread.class, application -> awaitEmpty(db, "pooled"));

        assertThat(db.get("pooled/one")).isPresent();
    }

    static class AsyncVoid {
        @Async
        @KvListener(queue = "never", declare = true)
        public void handle(String body) {}
    }

    @Test
    void an_application_with_an_async_void_listener_does_not_start() {
        assertThatThrownBy(() -> run(AsyncVoid.class, application -> {}))
                .rootCause()
                .isInstanceOf(KvSetupException.class)
                .hasMessageContaining("AsyncVoid.handle is @Async");
    }

    static class ManyWorkers {
        private final CountDownLatch together = new CountDownLatch(100);

        @KvListener(queue = "many", workers = 100)
        void handle(String body) throws InterruptedException {
            together.countDown();
            together.await();
        }
    }

    @Test
    void all_workers_run_at_the_same_time(KvClient db) {
        db.queues().define(QueueSpec.of("many"));
        db.transact(tx -> {
            Stream.generate(() -> Message.to("many")).limit(100).forEach(tx::send);
            return true;
        });
        run(ManyWorkers.class, application -> awaitEmpty(db, "many"));
    }

    static class Slow {
        private final CountDownLatch started = new CountDownLatch(1);
        private final CountDownLatch mayEnd = new CountDownLatch(1);

        @KvListener(queue = "slow")
        void handle(String body, Transaction tx) throws InterruptedException {
            started.countDown();
            mayEnd.await();
            tx.put("slow/" + body, "done");
        }
    }

    @Test
    @Tag("real-time")
    void shutdown_waits_for_a_call_beyond_the_deadline_of_the_client(KvClient db) throws InterruptedException {
        db.queues().define(QueueSpec.of("slow"));
        send(db, "slow", "report");
        try (ConfigurableApplicationContext application =
                start(Slow.class, "--ratis-kv.deadline=2s", "--spring.lifecycle.timeout-per-shutdown-phase=5m")) {
            Slow slow = application.getBean(Slow.class);
            assertThat(slow.started.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                    .isTrue();
            CompletableFuture.delayedExecutor(2_500, TimeUnit.MILLISECONDS).execute(slow.mayEnd::countDown);
        }

        assertThat(db.get("slow/report")).isPresent();
    }

    static class Declaring {
        @Bean
        QueueSpec fresh() {
            return QueueSpec.of("fresh").failuresMax(3);
        }

        @Bean
        QueueSpec tuned() {
            return QueueSpec.of("tuned").failuresMax(3);
        }

        @KvListener(queue = "fresh", declare = true)
        void first(String body) {}

        @KvListener(queue = "tuned", declare = true)
        void second(String body) {}

        @KvListener(queue = "default", declare = true)
        void third(String body) {}
    }

    @Test
    void declaring_creates_missing_queues_and_keeps_the_settings_of_an_operator(KvClient db) {
        db.queues().define(QueueSpec.of("tuned").failuresMax(77));

        run(
                Declaring.class,
                application -> await().untilAsserted(() -> assertThat(Stream.of("fresh", "tuned", "default")
                                .map(queue -> db.queues()
                                        .find(queue)
                                        .map(info -> info.spec().failuresMax())
                                        .orElse(0)))
                        .containsExactly(3, 77, 10)));
    }

    @Test
    void an_application_does_not_start_if_its_queue_lacks_a_declared_protection(KvClient db) {
        db.queues().define(QueueSpec.of("old").holdingGroups(false));
        start(Declaring.class, "--ratis-kv.queues.old.failures-max=3", "--ratis-kv.queues.free.holds-groups=false")
                .close();
        assertThat(db.queues().details("free").info().spec().holdsGroups()).isFalse();

        assertThatThrownBy(() -> start(Declaring.class, "--ratis-kv.queues.old.holds-groups=true")
                        .close())
                .hasStackTraceContaining("kvctl queue define old --hold-groups");
    }

    static class Policies {
        private final AtomicInteger attempts = new AtomicInteger();

        @KvListener(queue = "invalid", noRetryOn = IllegalArgumentException.class)
        Mono<Integer> invalid(String body) {
            return Mono.fromCallable(() -> Integer.parseInt(body));
        }

        @KvListener(queue = "later")
        CompletableFuture<String> later(String body) {
            return attempts.incrementAndGet() == 1
                    ? CompletableFuture.failedFuture(new RetryLaterException(Duration.ofMillis(10)))
                    : CompletableFuture.completedFuture(body);
        }

        @KvListener(queue = "batches", batchSize = 3, batchWait = "${batch.wait:1m}")
        void batch(List<ReceivedMessage> messages, List<String> bodies, Transaction tx) {
            tx.put("batch/" + messages.size(), String.join(",", bodies));
        }

        @KvListener(queue = "routed")
        void routed(@KvRoutingKey String key, String body, Transaction tx) {
            tx.put("routed/" + key, body);
        }
    }

    @Test
    void listeners_support_retry_policies_batches_and_routing_keys(KvClient db) {
        db.queues().define(QueueSpec.of("invalid").failuresMax(1_000));
        Stream.of("later", "batches", "routed")
                .forEach(queue -> db.queues().define(QueueSpec.of(queue).failuresMax(1)));
        db.queues().bind("shop", "routed", "order.*");
        send(db, "invalid", "seven");
        send(db, "later", "mail");
        send(db, "batches", "a", "b", "c");
        db.queues().send(Message.toTopic("shop").routingKey("order.paid").body("7"));

        run(Policies.class, application -> {
            Stream.of("invalid", "later", "batches", "routed").forEach(queue -> awaitEmpty(db, queue));
            assertThat(application.getBean(Policies.class).attempts).hasValue(2);
        });

        assertThat(reasons(db, "invalid")).singleElement().asString().contains("NumberFormatException");
        assertThat(reasons(db, "later")).isEmpty();
        assertThat(db.get("batch/3").orElseThrow().valueText()).isEqualTo("a,b,c");
        assertThat(db.get("routed/order.paid").orElseThrow().valueText()).isEqualTo("7");
    }

    static class Extending {
        @KvListener(queue = "long", extendUpTo = "5m")
        Mono<Long> outlastsTheHandlerTime(String body) {
            return Mono.delay(Duration.ofSeconds(4));
        }
    }

    @Test
    @Tag("real-time")
    void a_listener_can_extend_the_handler_time(KvClient db) {
        db.queues().define(QueueSpec.of("long").failuresMax(1).handlerTime(Duration.ofSeconds(3)));
        send(db, "long", "report");

        run(Extending.class, application -> awaitEmpty(db, "long"));

        assertThat(reasons(db, "long")).isEmpty();
    }

    static class Broadcasts {
        private final List<String> seen = new CopyOnWriteArrayList<>();

        @Bean
        static QueueSpec podQueue() {
            return QueueSpec.of("pod").failuresMax(3);
        }

        @KvListener(queue = "pod", temporary = true, topic = "broadcasts")
        void handle(String body) {
            seen.add(body);
        }

        @EventListener
        void recreated(KvQueueRecreatedEvent event) {
            seen.add("recreated " + event.queue());
        }
    }

    @Test
    void a_temporary_queue_is_created_again_after_its_lease_is_lost_and_ends_with_the_application(KvClient db) {
        run(Broadcasts.class, application -> {
            List<String> seen = application.getBean(Broadcasts.class).seen;
            db.leases().revoke(db.queues().details("pod").info().spec().lease());
            await().until(() -> seen.contains("recreated pod"));
            db.queues().send(Message.toTopic("broadcasts").body("hello"));
            await().until(() -> seen.contains("hello"));
            assertThat(db.queues().details("pod").info().spec().failuresMax()).isEqualTo(3);
        });

        assertThat(db.queues().find("pod")).isEmpty();
        assertThat(db.queues().find("pod.dead")).isEmpty();
        assertThat(db.queues().send(Message.toTopic("broadcasts"))).isZero();
    }

    static class Hanging {
        private final CompletableFuture<String> released = new CompletableFuture<>();

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @KvListener(queue = "hanging")
        void handle(String body) {
            released.join(); // Ignores interrupts, as a blocked socket does.
        }
    }

    @Test
    void a_stalled_listener_shows_in_health_and_metrics_until_it_recovers(KvClient db) {
        db.queues().define(QueueSpec.of("hanging").handlerTime(Duration.ofMillis(500)));
        run(Hanging.class, application -> {
            Object indicator = application.getBean("ratisKvHealthIndicator");
            MeterRegistry meters = application.getBean(MeterRegistry.class);
            application.getBeansOfType(MeterBinder.class).values().forEach(binder -> binder.bindTo(meters));
            Gauge stalled = meters.get("ratis.kv.listener.stalled")
                    .tags("listener", "Hanging.handle", "source", "hanging")
                    .gauge();
            assertThat(stalled.value()).isZero();
            try {
                send(db, "hanging", "one");

                await().untilAsserted(
                                () -> assertThat(Healths.of(indicator)).contains("DOWN", "Hanging.handle (hanging)"));
                assertThat(stalled.value()).isOne();
            } finally {
                application.getBean(Hanging.class).released.complete("");
            }
            await().untilAsserted(() -> assertThat(Healths.of(indicator)).startsWith("UP"));
            assertThat(stalled.value()).isZero();
        });
    }

    private static void run(Class<?> listeners, Consumer<ConfigurableApplicationContext> test) {
        try (ConfigurableApplicationContext application = start(listeners)) {
            test.accept(application);
        }
    }

    private static ConfigurableApplicationContext start(Class<?> listeners, String... arguments) {
        return new SpringApplicationBuilder(Application.class, listeners)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off", "ratis-kv.endpoints=" + String.join(",", cluster.endpoints()))
                .run(arguments);
    }

    private static void send(KvClient db, String queue, String... bodies) {
        Stream.of(bodies).forEach(body -> db.queues().send(Message.to(queue).body(body)));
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
        return Awaitility.await();
    }
}
