package io.ratiskv.applications;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ratiskv.client.Event;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.cache.NearCache;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvSetupException;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/** What the starter gives an application, with the Boot that this module is built with. */
class StarterIT extends SharedCluster {
    @Configuration
    @EnableAutoConfiguration
    @EnableCaching
    static class Shop {
        final List<String> shipped = new CopyOnWriteArrayList<>();
        final List<String> prices = new CopyOnWriteArrayList<>();
        final AtomicInteger looked = new AtomicInteger();

        @KvListener(queue = "${shop.orders}")
        void ship(ReceivedMessage order, Transaction tx) {
            tx.put("shipped/" + order.bodyText(), "1");
            shipped.add(order.bodyText());
        }

        @KvListener(watch = "prices/")
        void changed(Event price) {
            prices.add(price.keyValue().valueText());
        }

        @Bean
        MeterRegistry meters() {
            return new SimpleMeterRegistry();
        }

        @Bean
        NearCache settings(KvClient client) {
            return NearCache.of(client, KeyRange.prefix("settings/")).build();
        }

        @Bean
        Catalogue catalogue() {
            return new Catalogue(looked);
        }
    }

    static class Catalogue {
        private final AtomicInteger looked;

        Catalogue(AtomicInteger looked) {
            this.looked = looked;
        }

        @Cacheable("names")
        public String name(String id) {
            looked.incrementAndGet();
            return "name of " + id;
        }
    }

    private static ConfigurableApplicationContext run(String... more) {
        return run(new Class<?>[] {Shop.class}, more);
    }

    private static ConfigurableApplicationContext run(Class<?>[] sources, String... more) {
        List<String> arguments = new ArrayList<>(List.of(
                "--server.port=0",
                "--spring.main.banner-mode=off",
                Arguments.NO_DATABASE,
                "--shop.orders=orders",
                "--ratis-kv.cache.timeout=60s",
                "--ratis-kv.cache.prefix=cache/"));
        arguments.addAll(List.of(more));
        return new SpringApplicationBuilder(sources).run(arguments.toArray(String[]::new));
    }

    private static String endpoints() {
        return "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints());
    }

    @Test
    @Tag("smoke")
    void an_application_has_client_health_listeners_cache_locks_and_metrics(KvClient test) throws Exception {
        test.queues().define(QueueSpec.of("orders"));
        try (ConfigurableApplicationContext shop = run(endpoints())) {
            Shop seen = shop.getBean(Shop.class);
            await().untilAsserted(() -> assertThat(Healths.of(shop.getBean("ratisKvHealthIndicator")))
                    .startsWith("UP"));

            test.queues().send(Message.to("orders").body("apples"));
            await().untilAsserted(() -> assertThat(seen.shipped).containsExactly("apples"));
            await().untilAsserted(() -> assertThat(test.get("shipped/apples")).isPresent());
            await().untilAsserted(() -> {
                test.put("prices/apples", "3");
                assertThat(seen.prices).contains("3");
            });

            Catalogue catalogue = shop.getBean(Catalogue.class);
            assertThat(catalogue.name("7")).isEqualTo(catalogue.name("7"));
            assertThat(seen.looked).hasValue(1);
            assertThat(test.range(Range.prefix("cache/names/")).entries()).hasSize(1);

            Lock lock = shop.getBean(LockRegistry.class).obtain("stock");
            lock.lock();
            try {
                assertThat(CompletableFuture.supplyAsync(() -> shop.getBean(LockRegistry.class)
                                        .obtain("stock")
                                        .tryLock())
                                .join())
                        .isFalse();
            } finally {
                lock.unlock();
            }

            shop.getBean(NearCache.class).get("settings/color");
            MeterRegistry meters = shop.getBean(MeterRegistry.class);
            assertThat(meters.get("cache.gets")
                            .tag("cache", "settings")
                            .tag("result", "miss")
                            .functionCounter()
                            .count())
                    .isEqualTo(1);
            assertThat(meters.get("ratis.kv.client.watch.lag").timeGauge().value())
                    .isNotNegative();
            assertThat(meters.get("ratis.kv.client.calls")
                            .tag("db.operation.name", "txn")
                            .tag("ratis_kv.outcome", "success")
                            .timers())
                    .isNotEmpty();
        }
    }

    @Test
    void missing_endpoints_fail_the_startup_with_the_property_name_and_a_remedy() {
        assertThatThrownBy(StarterIT::run).satisfies(thrown -> {
            KvSetupException reason = setupIn(thrown);
            assertThat(reason).hasMessageContaining("ratis-kv.endpoints");
            assertThat(reason.remedy()).contains("127.0.0.1:7101");
        });
    }

    @Test
    void an_application_that_needs_the_cluster_refuses_to_start_without_it() {
        String nobody = "--ratis-kv.endpoints=127.0.0.1:1";
        assertThatThrownBy(() -> run(nobody, "--ratis-kv.deadline=300ms", "--ratis-kv.if-unreachable=fail"))
                .satisfies(thrown -> assertThat(setupIn(thrown).remedy()).contains("ratis-kv.if-unreachable=warn"));
        assertThatThrownBy(() -> run(nobody, "--ratis-kv.deadline=300ms", "--spring.config.import=ratis-kv:config/"))
                .satisfies(thrown -> assertThat(setupIn(thrown).remedy()).contains("optional:ratis-kv:config/"));
    }

    @Test
    void an_incompatible_protocol_version_fails_the_startup_and_says_what_to_upgrade() throws Exception {
        try (ServerSocket member = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
            new Thread(() -> {
                        while (!member.isClosed()) {
                            refuseVersion(member);
                        }
                    })
                    .start();

            assertThatThrownBy(() -> run(
                            "--ratis-kv.endpoints=127.0.0.1:" + member.getLocalPort(),
                            "--ratis-kv.if-unreachable=fail"))
                    .satisfies(thrown -> {
                        assertThat(setupIn(thrown))
                                .hasMessageContaining("versions 1 to 1, this member 2 to 3: upgrade");
                        assertThat(setupIn(thrown).remedy()).startsWith("Upgrade");
                    });
        }
    }

    /** Sends the raw handshake rejection of a newer member; its format must never change. */
    private static void refuseVersion(ServerSocket member) {
        byte[] sentence = "the client supports protocol versions 1 to 1, this member 2 to 3: upgrade the client"
                .getBytes(StandardCharsets.UTF_8);
        int error = 4 + sentence.length;
        try (Socket client = member.accept();
                DataInputStream in = new DataInputStream(client.getInputStream());
                DataOutputStream out = new DataOutputStream(client.getOutputStream())) {
            in.readFully(new byte[in.readInt()]);
            out.writeInt(5 + error);
            out.write(new byte[] {8, 1, (byte) 0xfa, 1, (byte) error}); // request_id = 1, error
            out.write(new byte[] {8, 8, 18, (byte) sentence.length}); // code = UNSUPPORTED_VERSION, message
            out.write(sentence);
        } catch (IOException closed) {
            // The test has ended, or the client has given up this connection and opens another.
        }
    }

    @Configuration
    static class Archive {
        @Bean(defaultCandidate = false)
        KvClient archive() {
            return KvClient.builder().endpoints("127.0.0.1:1").build();
        }
    }

    @Test
    void an_application_of_two_clusters_has_a_client_and_health_for_each(KvClient test) {
        test.queues().define(QueueSpec.of("orders"));
        try (ConfigurableApplicationContext shop = run(new Class<?>[] {Shop.class, Archive.class}, endpoints())) {
            assertThat(shop.getBeansOfType(KvClient.class)).containsOnlyKeys("kvClient", "archive");
            assertThat(shop.getBeanProvider(KvClient.class).getObject()).isSameAs(shop.getBean("kvClient"));

            await().untilAsserted(() -> assertThat(Healths.of(shop.getBean("ratisKvHealthIndicator")))
                    .contains("DOWN", "archive")
                    .doesNotContain("kvClient"));
        }
    }

    @Test
    void listeners_are_called_under_lazy_initialization(KvClient test) {
        test.queues().define(QueueSpec.of("orders"));
        try (ConfigurableApplicationContext shop = run(endpoints(), "--spring.main.lazy-initialization=true")) {
            test.queues().send(Message.to("orders").body("plums"));

            await().untilAsserted(() -> assertThat(test.get("shipped/plums")).isPresent());
            assertThat(shop.isRunning()).isTrue();
        }
    }

    @Configuration
    @EnableAutoConfiguration
    static class Mocked {
        @KvListener(queue = "orders")
        void ship(String order) {}

        @KvListener(watch = "prices/")
        void changed(Event price) {}

        /** Behaves like a Mockito mock: every method returns null. */
        @Bean
        @SuppressWarnings("ReferenceEquality") // Identity is meant.
        KvClient mock() {
            return (KvClient) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {KvClient.class},
                    (self, method, args) -> switch (method.getName()) {
                        case "hashCode" -> 1;
                        case "equals" -> self == args[0];
                        case "toString" -> "mock";
                        default -> null;
                    });
        }
    }

    @Test
    void an_application_with_a_mock_client_starts_and_stops() {
        try (ConfigurableApplicationContext shop = run(new Class<?>[] {Mocked.class})) {
            assertThat(shop.getBean(KvClient.class)).hasToString("mock");
        }
    }

    @Test
    void an_application_that_starts_before_the_cluster_becomes_healthy_and_receives_messages_once_it_is_up(
            KvClient test) {
        test.queues().define(QueueSpec.of("orders"));
        cluster.kill("n1");
        try (ConfigurableApplicationContext shop =
                run(endpoints(), "--ratis-kv.deadline=1s", "--spring.config.import=optional:ratis-kv:config/")) {
            Object health = shop.getBean("ratisKvHealthIndicator");
            assertThat(Healths.of(health)).contains("DOWN");

            cluster.restart("n1");
            await().untilAsserted(() -> assertThat(Healths.of(health)).contains("UP"));
            test.queues().send(Message.to("orders").body("pears"));

            await().untilAsserted(
                            () -> assertThat(shop.getBean(Shop.class).shipped).contains("pears"));
        }
    }

    private static KvSetupException setupIn(Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof KvSetupException setup) {
                return setup;
            }
        }
        throw new AssertionError("no KvSetupException", thrown);
    }
}
