package io.ratiskv.applications;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Event;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.junit.KvCluster;
import io.ratiskv.spring.KvAutoConfiguration;
import io.ratiskv.spring.KvClientCustomizer;
import io.ratiskv.spring.KvListener;
import io.ratiskv.testing.TestIssuer;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Starts an application while its identity provider is down. */
class TokenOutageIT {
    private static final KvCluster cluster = KvCluster.members(1);

    @TempDir
    static Path files;

    private static TestIssuer issuer;
    private static KvClient admin;
    private volatile boolean isDown = true;

    static class Shipping {
        final CompletableFuture<String> received = new CompletableFuture<>();

        @KvListener(watch = "prices/")
        void reprice(Event event) {}

        @KvListener(queue = "${queue}")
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
        issuer = new TestIssuer(files.resolve("issuer"));
        issuer.settings().forEach(cluster::setting);
        cluster.setting("security.certificates", files.toString())
                .setting("security.accept-plaintext", "true")
                .start();
        admin = KvClient.builder()
                .endpoints(cluster.endpoints())
                .certificates(files)
                .deadline(TIMEOUT)
                .build();
        admin.accessControl().grant("all", List.of(Grant.of(Grant.Verb.ADMIN)));
        admin.accessControl().addUser("shop", List.of("all"));
        admin.accessControl().addTokenSubject("shop", new TokenSubject(issuer.name(), "shop"));
    }

    @AfterAll
    static void stop() {
        admin.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"warn", "ignore"})
    void declarations_and_listeners_start_when_the_provider_is_back(String check) {
        Runnable run = () -> application(check)
                .withPropertyValues(
                        "ratis-kv.deadline=1s",
                        "ratis-kv.if-unreachable=" + check,
                        "ratis-kv.queues." + check + ".declare=true")
                .run(context -> {
                    assertThat(context).hasNotFailed();
                    isDown = false;

                    await().until(() -> admin.queues().find(check).isPresent());
                    admin.queues().send(Message.to(check).body("book"));
                    assertThat(context.getBean(Shipping.class).received).succeedsWithin(TIMEOUT);
                });

        assertThat(Warnings.of(KvListener.class, run)).anyMatch(line -> line.contains("reprice misses the changes"));
    }

    @Test
    @Tag("real-time")
    void the_startup_names_the_provider_even_if_its_check_ends_before_the_deadline() {
        Runnable run = () -> application("orders")
                .withPropertyValues("ratis-kv.deadline=3200ms", "ratis-kv.required=false")
                .run(context -> assertThat(context).hasNotFailed());

        assertThat(Warnings.of(KvAutoConfiguration.class, run)).anyMatch(line -> line.contains("identity provider"));
    }

    private ApplicationContextRunner application(String queue) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(KvAutoConfiguration.class))
                .withBean(Shipping.class)
                .withBean(KvClientCustomizer.class, () -> builder -> builder.token(this::token))
                .withPropertyValues(
                        "queue=" + queue,
                        "ratis-kv.endpoints=" + cluster.endpoints().get(0),
                        "ratis-kv.authorities=" + files.resolve("ca.crt"));
    }

    private String token() {
        if (isDown) {
            throw new IllegalStateException("503");
        }
        return issuer.token("shop", Duration.ofHours(1));
    }
}
