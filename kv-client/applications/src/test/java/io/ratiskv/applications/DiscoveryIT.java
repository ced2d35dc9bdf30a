package io.ratiskv.applications;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvDiscoveryAutoConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.encrypt.EncryptorFactory;
import org.springframework.cloud.openfeign.EnableFeignClients;
import org.springframework.cloud.openfeign.FeignClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;

/** A shop calls the instances of a stock service through Spring Cloud's load balancer. */
class DiscoveryIT {
    private static final String KEY = "a key for a test";

    @RegisterExtension
    static final KvCluster cluster = KvCluster.members(3);

    private final String registry = UUID.randomUUID().toString();
    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    @RestController
    @EnableAutoConfiguration
    static class Stock {
        private final Environment environment;

        Stock(Environment environment) {
            this.environment = environment;
        }

        @GetMapping("/who")
        String who() {
            return environment.resolveRequiredPlaceholders("${who}:${secret}");
        }
    }

    @FeignClient("stock")
    interface StockClient {
        @GetMapping("/who")
        String who();
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableFeignClients(clients = StockClient.class)
    static class Shop {
        @Bean
        @LoadBalanced
        RestClient.Builder blocking() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    @AfterEach
    void stop() {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    @Test
    void no_request_fails_during_a_rolling_restart_a_failover_and_the_rotation_of_a_secret() {
        storeSecret("old");
        ConfigurableApplicationContext first = stock("a");
        ConfigurableApplicationContext shop = start(Shop.class, WebApplicationType.NONE, "shop");
        DiscoveryClient discovery = shop.getBean(DiscoveryClient.class);
        await().untilAsserted(() -> assertThat(discovery.getServices()).containsExactly("stock"));
        RestClient rest = shop.getBean("blocking", RestClient.Builder.class).build();
        WebClient web = shop.getBean("reactive", WebClient.Builder.class).build();
        Map<String, Supplier<String>> clients = Map.of(
                "feign",
                shop.getBean(StockClient.class)::who,
                "rest",
                () -> requireNonNull(
                        rest.get().uri("http://stock/who").retrieve().body(String.class)),
                "web",
                () -> requireNonNull(web.get()
                        .uri("http://STOCK/who")
                        .retrieve()
                        .bodyToMono(String.class)
                        .block()));
        Set<String> answers = ConcurrentHashMap.newKeySet();
        AtomicBoolean isOver = new AtomicBoolean();
        CompletableFuture<Void> load = CompletableFuture.runAsync(
                () -> {
                    while (!isOver.get()) {
                        // Two calls each, because the clients share the turns of the load balancer.
                        clients.forEach((name, client) ->
                                answers.addAll(List.of(name + " " + client.get(), name + " " + client.get())));
                    }
                },
                task -> new Thread(task).start());
        try {
            awaitAnswers(load, answers, "a:old");
            stock("b");
            awaitAnswers(load, answers, "b:old");
            first.close();
            assertThat(discovery.getInstances("stock")).hasSize(1);

            String leader = cluster.leader();
            cluster.kill(leader);
            try {
                storeSecret("new");
                awaitAnswers(load, answers, "b:new");
            } finally {
                cluster.restart(leader);
            }
        } finally {
            isOver.set(true);
        }
        load.join();
    }

    @Test
    void an_instance_is_listed_with_its_metadata_while_it_accepts_traffic() {
        application(
                        "ratis-kv.discovery.enabled=true",
                        "ratis-kv.discovery.metadata.zone=a&b=ü",
                        "ratis-kv.discovery.time-to-live=77s")
                .run(context -> {
                    KvClient db = cluster.client();
                    ReactiveDiscoveryClient discovery = context.getBean(ReactiveDiscoveryClient.class);
                    assertThat(discovery.getServices().collectList().block()).isEmpty();

                    AvailabilityChangeEvent.publish(
                            context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
                    ServiceInstance own = await().until(
                                    () -> discovery.getInstances("stock").next().blockOptional(),
                                    found -> found.isPresent())
                            .orElseThrow();
                    assertThat(own.getUri()).hasToString("http://[::1]:8080");
                    assertThat(own.getMetadata()).containsExactly(entry("zone", "a&b=ü"));
                    long lease =
                            db.range(Range.prefix(registry)).entries().get(0).lease();
                    assertThat(db.leases().timeToLive(lease, false).ttl()).hasSeconds(77);

                    AvailabilityChangeEvent.publish(
                            context.getSourceApplicationContext(), ReadinessState.REFUSING_TRAFFIC);
                    assertThat(db.range(Range.prefix(registry)).entries()).isEmpty();
                });
    }

    @Test
    void lookups_find_the_instances_of_other_programs_and_survive_an_outage() {
        cluster.client().put(registry + "/mail/bad", "no address");
        try (var mail = ServiceRegistry.of(cluster.client(), registry, Duration.ofMinutes(5))
                .register("mail", "m1", "mail_1:25")) {
            assertThat(mail.isRegistered()).isTrue();
            application("ratis-kv.discovery.enabled=true").run(context -> {
                DiscoveryClient discovery = context.getBean(DiscoveryClient.class);
                assertThat(discovery.getServices()).containsExactly("mail");
                List<String> members = List.of("n1", "n2", "n3");
                members.forEach(cluster::pause);
                try {
                    AvailabilityChangeEvent.publish(
                            context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
                    assertThat(discovery.getInstances("mail"))
                            .extracting(ServiceInstance::getHost)
                            .containsExactly("mail_1");
                    assertThat(Healths.of(context, "ratisKvDiscoveryHealthIndicator"))
                            .startsWith("UNKNOWN")
                            .contains("notRegistered");
                } finally {
                    members.forEach(cluster::resume);
                }
                await().untilAsserted(() -> assertThat(Healths.of(context, "ratisKvDiscoveryHealthIndicator"))
                        .isEqualTo("UP {instances=2}"));
            });
        }
    }

    @Test
    void a_registry_that_cannot_be_read_is_empty_and_reported() {
        application(
                        "ratis-kv.discovery.enabled=true",
                        "ratis-kv.cluster-id=another",
                        "ratis-kv.if-unreachable=ignore",
                        "ratis-kv.deadline=200ms")
                .run(context -> {
                    assertThat(context.getBean(DiscoveryClient.class).getServices())
                            .isEmpty();
                    assertThat(Healths.of(context, "ratisKvDiscoveryHealthIndicator"))
                            .startsWith("UNKNOWN")
                            .contains("outdated");
                });
    }

    @Test
    void discovery_is_off_by_default() {
        application().run(context -> assertThat(context).doesNotHaveBean(DiscoveryClient.class));
    }

    private static void awaitAnswers(CompletableFuture<Void> load, Set<String> answers, String answer) {
        await().until(() -> load.isDone()
                || Stream.of("feign ", "rest ", "web ").allMatch(client -> answers.contains(client + answer)));
        assertThat(load).isNotDone();
    }

    private void storeSecret(String secret) {
        cluster.client()
                .put(
                        "config/" + registry + "/secret",
                        "{cipher}" + new EncryptorFactory().create(KEY).encrypt(secret));
    }

    private ApplicationContextRunner application(String... properties) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class, KvDiscoveryAutoConfiguration.class))
                .withPropertyValues(
                        "ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                        "ratis-kv.deadline=60s",
                        "spring.application.name=stock",
                        "ratis-kv.discovery.registry=" + registry,
                        "ratis-kv.discovery.host=::1",
                        "ratis-kv.discovery.port=8080",
                        "ratis-kv.discovery.shutdown-delay=0")
                .withPropertyValues(properties);
    }

    private ConfigurableApplicationContext stock(String who) {
        return start(Stock.class, WebApplicationType.SERVLET, "stock", "who=" + who);
    }

    private ConfigurableApplicationContext start(Class<?> type, WebApplicationType web, String name, String... more) {
        ConfigurableApplicationContext application = new SpringApplicationBuilder(type)
                .web(web)
                .bannerMode(Banner.Mode.OFF)
                .properties(more)
                .run(
                        Arguments.NO_DATABASE,
                        "--spring.application.name=" + name,
                        "--server.port=0",
                        "--server.address=127.0.0.1",
                        "--encrypt.key=" + KEY,
                        "--spring.config.import=ratis-kv:config/" + registry + "/",
                        "--ratis-kv.endpoints=" + String.join(",", cluster.endpoints()),
                        "--ratis-kv.deadline=60s",
                        "--ratis-kv.discovery.enabled=true",
                        "--ratis-kv.discovery.registry=" + registry,
                        // Long enough for a slow machine, and shorter than the load balancer's cache.
                        "--ratis-kv.discovery.shutdown-delay=" + (applications.isEmpty() ? "4s" : "0"),
                        "--ratis-kv.discovery.time-to-live=60s");
        applications.add(application);
        return application;
    }
}
