package io.ratiskv.applications;

import static io.ratiskv.client.Grant.Verb.MANAGE;
import static io.ratiskv.client.Grant.Verb.READ;
import static io.ratiskv.client.Grant.Verb.RECEIVE;
import static io.ratiskv.client.Grant.Verb.SEND;
import static io.ratiskv.client.Grant.Verb.WRITE;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Binding;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvDiscoveryAutoConfiguration;
import io.ratiskv.spring.KvListener;
import io.ratiskv.spring.KvLocksAutoConfiguration;
import io.ratiskv.spring.KvTemplate;
import io.ratiskv.spring.internal.listener.KvDeclarations;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.integration.support.locks.LockRegistry;

/** Runs applications whose users have only the documented grants, or a rate quota. */
class MinimalGrantsIT {
    private static final KvCluster cluster = KvCluster.members(1);
    private static final String PASSWORD = "a password for a test";

    @TempDir
    static Path files;

    private static KvClient admin;

    static class Shipping {
        final CompletableFuture<String> received = new CompletableFuture<>();

        @KvListener(queue = "${queue}", topic = "events", declare = true)
        void ship(String order) {
            received.complete(order);
        }
    }

    @BeforeAll
    static void start() throws IOException {
        TestCertificates ca = TestCertificates.authority("members");
        ca.localMember("n1").writeOwn(files);
        TestCertificates.writeMembersCa(files, ca);
        TestCertificates.writeUsersCa(files, TestCertificates.authority("users"));
        cluster.setting("security.certificates", files.toString())
                .setting("security.accept-plaintext", "true")
                .start();
        admin = KvClient.builder()
                .endpoints(cluster.endpoints())
                .certificates(files)
                .deadline(TIMEOUT)
                .build();
        addUser("operator", Grant.of(Grant.Verb.ADMIN));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @Test
    void an_application_with_minimal_grants_leaves_the_dry_run_empty() {
        admin.queues().define(QueueSpec.of("orders"));
        admin.queues().define(QueueSpec.of("invoices"));
        admin.queues().bind("events", "orders", Binding.ALL);
        addUser(
                "shop",
                grant(RECEIVE, "orders"),
                grant(SEND, "invoices"),
                grant(READ, "cache/"),
                grant(WRITE, "cache/"),
                grant(READ, "services/"),
                grant(WRITE, "services/shop/"),
                grant(READ, "locks/"),
                grant(WRITE, "locks/"));

        application("shop")
                .withBean(Shipping.class)
                .withBean(Binding.class, () -> new Binding("events", "orders", Binding.ALL))
                .withPropertyValues(
                        "queue=orders",
                        "ratis-kv.discovery.enabled=true",
                        "ratis-kv.discovery.service=shop",
                        "ratis-kv.discovery.port=8080",
                        "ratis-kv.discovery.shutdown-delay=0",
                        "ratis-kv.queues.orders.declare=true",
                        "ratis-kv.queues.invoices.declare=true",
                        "ratis-kv.cache.prefix=cache/",
                        "ratis-kv.cache.timeout=60s")
                .run(context -> {
                    AvailabilityChangeEvent.publish(
                            context.getSourceApplicationContext(), ReadinessState.ACCEPTING_TRAFFIC);
                    await().until(() ->
                            context.getBean(DiscoveryClient.class).getServices().contains("shop"));
                    admin.queues().send(Message.to("orders").body("book"));
                    assertThat(context.getBean(Shipping.class).received).succeedsWithin(TIMEOUT);
                    context.getBean(KvTemplate.class).send("invoices", "book");
                    Cache names =
                            requireNonNull(context.getBean(CacheManager.class).getCache("names"));
                    assertThat(names.get("7", () -> "book")).isEqualTo("book");
                    names.evict("7");
                    names.clear();
                    for (int i = 0; i < 5; i++) {
                        Lock lock = context.getBean(LockRegistry.class).obtain("stock");
                        assertThat(lock.tryLock()).isTrue();
                        lock.unlock();
                    }
                    await().until(() -> Healths.of(context.getBean("ratisKvHealthIndicator"))
                            .startsWith("UP"));
                });

        // The idle client of KvCluster has no login, so its background requests may be listed.
        assertThat(admin.accessControl().wouldBeDenied(cluster.endpoints().get(0)))
                .noneMatch(denied -> denied.user().equals("shop"));
    }

    @Test
    void until_roles_are_enforced_missing_queues_and_bindings_are_created_without_the_grant() {
        addUser("depot", grant(RECEIVE, "parcels"), grant(SEND, "labels"));

        application("depot")
                .withBean(Shipping.class)
                .withPropertyValues("queue=parcels", "ratis-kv.queues.labels.declare=true")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(admin.queues().find("labels")).isPresent();
        assertThat(admin.queues().bindings()).contains(new Binding("events", "parcels", Binding.ALL));
        assertThat(admin.accessControl().wouldBeDenied(cluster.endpoints().get(0)))
                .anyMatch(denied -> denied.verb().equals("manage"));
    }

    @Test
    void once_roles_are_enforced_a_sender_skips_its_declaration_without_a_denial() {
        addUser("till", grant(SEND, "receipts"), grant(MANAGE, "refunds"));
        Runnable run = () -> application("till")
                .withPropertyValues("ratis-kv.queues.receipts.declare=true", "ratis-kv.queues.refunds.declare=true")
                .run(context -> assertThat(context).hasNotFailed());

        admin.accessControl().require(true);
        try {
            assertThat(Warnings.of(KvDeclarations.class, run))
                    .containsExactly("The queue 'receipts' is not declared: the user lacks the permission manage");
        } finally {
            admin.accessControl().permit();
        }
        assertThat(admin.queues().find("refunds")).isPresent();
    }

    @Test
    void a_rate_quota_does_not_affect_the_health() {
        addUser("busy", grant(READ, "prices/"));
        admin.accessControl().setQuota(new Quota(Quota.Holder.user("busy"), Quota.Resource.RATE, 1));

        application("busy").run(context -> {
            Object health = context.getBean("ratisKvHealthIndicator");
            await().untilAsserted(() -> {
                List<CompletableFuture<String>> checks = Stream.generate(() -> CompletableFuture.supplyAsync(
                                () -> Healths.of(health), task -> new Thread(task).start()))
                        .limit(20)
                        .toList();
                assertThat(checks).allMatch(check -> check.join().startsWith("UP"));
            });
        });
    }

    private static Grant grant(Grant.Verb verb, String prefix) {
        return Grant.of(verb, KeyRange.prefix(prefix));
    }

    /** Also clears the dry run's list. */
    private static void addUser(String name, Grant... grants) {
        admin.accessControl().grant(name, List.of(grants));
        admin.accessControl().addUser(name, List.of(name), PASSWORD);
    }

    private static ApplicationContextRunner application(String user) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        KvAutoConfiguration.class, KvLocksAutoConfiguration.class, KvDiscoveryAutoConfiguration.class))
                .withPropertyValues(
                        "ratis-kv.user=" + user,
                        "ratis-kv.password=" + PASSWORD,
                        "ratis-kv.deadline=" + TIMEOUT,
                        "ratis-kv.endpoints=" + cluster.endpoints().get(0),
                        "ratis-kv.authorities=" + files.resolve("ca.crt"));
    }
}
