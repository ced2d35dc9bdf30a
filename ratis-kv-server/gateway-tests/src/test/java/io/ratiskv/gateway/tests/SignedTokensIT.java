package io.ratiskv.gateway.tests;

import static io.ratiskv.gateway.tests.TlsCaller.Transport.GRPC;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.api.WatchGrpc;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Grant;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Quota;
import io.ratiskv.client.QuotaExceededException;
import io.ratiskv.client.TokenSubject;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.gateway.tests.TlsCaller.Responses;
import io.ratiskv.gateway.tests.TlsCaller.Rpc;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.TestIssuer;
import io.ratiskv.testing.tls.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java clients and callers of a gateway that have only a JWT. */
class SignedTokensIT {
    private static final Duration LONG = Duration.ofHours(1);
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    @TempDir
    static Path directory;

    private static TestIssuer issuer;
    private static EmbeddedMember member;
    private static KvClient admin;
    private static TlsCaller caller;

    @BeforeAll
    static void start() throws Exception {
        TestCertificates members = TestCertificates.authority("members");
        Path files = Files.createDirectory(directory.resolve("member"));
        members.localMember("n1").writeOwn(files);
        TestCertificates.writeMembersCa(files, members);
        TestCertificates.writeUsersCa(files, TestCertificates.authority("users"));
        TestCertificates.writeMembersCa(directory, members);
        issuer = new TestIssuer(directory);
        String secured = "--security.certificates=" + files;
        member = opened(EmbeddedMember.alone(directory.resolve("data"), secured));
        issuer.settings().forEach((key, value) -> member.set("--" + key + "=" + value));
        member.start().awaitReady();
        GatewayProcess gateway = opened(GatewayProcess.start(member.endpoint(), directory, secured));
        caller = opened(new TlsCaller(gateway.endpoint(), directory));

        admin = opened(client().certificates(files).build());
        await().until(() -> admin.accessControl().status().required());
        admin.accessControl().grant("reader", List.of(Grant.of(Grant.Verb.READ, KeyRange.prefix("public/"))));
        for (String role : List.of("reader", "admin")) {
            admin.accessControl().addUser("pod-" + role, List.of(role));
            admin.accessControl().addTokenSubject("pod-" + role, new TokenSubject(issuer.name(), role));
        }
        admin.put("public/a", "1");
        // Connects the gateway, and makes the member load the keys.
        await().until(() -> get("public/a", issuer.token("admin", LONG)).startsWith("200"));
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    @Test
    void a_bearer_has_the_permissions_of_its_user_while_its_subject_is_bound() throws Exception {
        String token = issuer.token("reader", LONG);
        assertThat(get("public/a", token)).startsWith("200");
        assertThat(get("secret", token)).startsWith("403");
        assertThat(get("public/a", issuer.token("pod-reader", LONG))).startsWith("401");
        assertThat(get("public/a", "not.a.token")).startsWith("401");

        admin.accessControl().removeTokenSubject("pod-reader", new TokenSubject(issuer.name(), "reader"));

        await().until(() -> get("public/a", token).startsWith("401"));
    }

    @Test
    void the_largest_token_that_members_accept_fits_the_headers() throws Exception {
        // The subject ends its JSON string, and adds a claim.
        String token = issuer.token("admin\",\"groups\":\"" + "g".repeat(11_850), LONG);

        assertThat(token).hasSizeBetween(16_200, 16_384);
        assertThat(get("public/a", token)).startsWith("200");
        await().until(() -> watch(token).next(), line -> line.contains("created"));
    }

    @Test
    void the_quota_of_its_user_applies_to_a_token() {
        admin.accessControl().grant("limited", List.of(Grant.of(Grant.Verb.WRITE, KeyRange.prefix("limited/"))));
        admin.accessControl().addUser("limited", List.of("limited"));
        admin.accessControl().addTokenSubject("limited", new TokenSubject(issuer.name(), "small"));
        KvClient db = opened(client().token(() -> issuer.token("small", LONG)).build());
        db.put("limited/first", "x".repeat(2_000));

        admin.accessControl().setQuota(new Quota(Quota.Holder.user("limited"), Quota.Resource.BYTES, 1_000));

        await().untilAsserted(() -> assertThatThrownBy(() -> db.put("limited/" + UUID.randomUUID(), "x".repeat(2_000)))
                .isInstanceOf(QuotaExceededException.class));
    }

    @Test
    void access_ends_with_the_last_token_and_a_renewal_keeps_a_lock_a_watch_and_a_consumer() throws Exception {
        await().until(() -> watch(issuer.token("admin", LONG)).next(), line -> line.contains("created"));
        Duration lifetime = Duration.ofSeconds(6);
        while (!outlastsFirstToken(lifetime)) {
            lifetime = lifetime.multipliedBy(3);
            assertThat(lifetime).as("the time for logging in and renewing").isLessThan(Duration.ofMinutes(3));
        }
    }

    /** Returns false if a stall has let the first token expire before its renewal. */
    private static boolean outlastsFirstToken(Duration lifetime) throws Exception {
        String name = "within-" + lifetime.toSeconds();
        admin.queues().define(QueueSpec.of(name));
        admin.accessControl().addTokenSubject("pod-admin", new TokenSubject(issuer.name(), name));
        Instant validUntil = Instant.now().plus(lifetime).minusSeconds(1);
        String first = issuer.token("admin", lifetime);
        Path file = Files.writeString(directory.resolve(name), first + "\n");
        KvClient renewing = opened(client().tokenFile(file).build());
        KvClient expiring = opened(client().token(() -> first).build());
        FencedLock lock = FencedLock.of(renewing, "lock-" + name, TIMEOUT);
        Responses stream = watch(first);
        WatchStream changes;
        Deliveries jobs;
        try {
            assertThat(stream.next()).contains("created");
            expiring.put("public/b", "1");
            assertThat(lock.tryLock(TIMEOUT)).isPresent();
            changes = opened(renewing.watch(Watch.key(name)));
            assertThat(changes.poll(TIMEOUT)).isPresent();
            jobs = opened(renewing.queues().take(Consume.from(name)));
        } catch (KvException | AssertionError e) {
            if (Instant.now().isBefore(validUntil)) {
                throw e;
            }
            return false;
        }

        Files.move(
                Files.writeString(directory.resolve("next"), issuer.token(name, LONG)),
                file,
                StandardCopyOption.ATOMIC_MOVE);
        Path audit = member.dataDirectory().resolve("audit/audit.jsonl");
        Pattern renewal = Pattern.compile("\"credential\":\"jwt\".*\"subject\":\"" + name);
        await().atMost(TIMEOUT.plus(lifetime))
                .until(() -> Instant.now().isAfter(validUntil)
                        || renewal.matcher(Files.readString(audit)).find());
        if (Instant.now().isAfter(validUntil)) {
            return false;
        }

        await().atMost(TIMEOUT.plus(lifetime))
                .until(() -> get("public/a", first).startsWith("401"));
        assertThat(stream.next()).contains("server stopped");
        await().untilAsserted(() -> assertThatThrownBy(() -> expiring.get("public/a"))
                .isInstanceOf(PermissionDeniedException.class)
                .hasMessageContaining("expired"));
        renewing.put(name, "1");
        await().until(() -> changes.poll(TIMEOUT).orElseThrow() instanceof WatchItem.Changes);
        admin.queues().send(Message.to(name).body("one"));
        jobs.poll(TIMEOUT).orElseThrow().done();
        assertThat(lock.isHeld()).isTrue();
        lock.unlock();
        return true;
    }

    private static KvClientBuilder client() {
        return KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT).trust(directory.resolve("ca.crt"));
    }

    private static String get(String key, String token) {
        // A stall can outlast the gateway's deadline.
        return await().pollDelay(Duration.ZERO)
                .until(
                        () -> caller.get("/v1/keys/" + key, "Authorization", "Bearer " + token),
                        response -> !response.matches("(?s)50[34].*"));
    }

    private static Responses watch(String token) {
        Rpc watch = new Rpc(WatchGrpc.getWatchMethod(), "watch");
        return caller.start(GRPC, watch, "create_request { key: 'quiet' }", "token", token);
    }

    private static <T extends AutoCloseable> T opened(T resource) {
        OPEN.push(resource);
        return resource;
    }
}
