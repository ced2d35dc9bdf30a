package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients with a token of the form USER.LIFETIME_MILLIS.SIGNATURE, and a member that never enforces the lifetime. */
class TokenLoginTest {
    private static final TestCertificates CA = TestCertificates.authority("members");

    @TempDir
    Path directory;

    private volatile String token = "ann.1.first";
    private volatile String refused = "";
    private final AtomicBoolean starting = new AtomicBoolean();
    private FakeMember member;

    @BeforeEach
    void start() throws IOException {
        CA.localMember("n1").writeOwn(directory);
        TestCertificates.writeMembersCa(directory, CA);
        TestCertificates.writeUsersCa(directory, TestCertificates.authority("users"));
        member = FakeMember.start(
                        new FakeStore(),
                        LiveCertificates.ofMember(directory, anybody -> true).context(Callers.ANYBODY),
                        0)
                .script(request -> request.hasLogin() ? this::login : FakeMember.Action.SERVE);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void renewal_continues_after_a_failed_supplier_and_a_refused_token() {
        AtomicInteger calls = new AtomicInteger();
        List<String> tokens = List.of("ann.1.first", "", "ann.1.forged", "ann.1.second");
        refused = "ann.1.forged";
        try (KvClient db = client().token(() -> tokens.get(Math.min(3, calls.getAndIncrement())))
                .build()) {
            db.put("greeting", "hello");
            await().until(() -> presented().contains("ann.1.second"));
        }
        assertThat(presented()).startsWith("ann.1.first", "ann.1.forged", "ann.1.second");
    }

    @Test
    void a_new_connection_reuses_the_accepted_token_until_that_is_refused() {
        token = "ann.3600000.first";
        try (KvClient db = client().build()) {
            db.put("greeting", "hello");
            token = "ann.3600000.forged";
            refused = token;
            starting.set(true);
            member.breakConnections();
            assertThat(db.get("greeting")).isPresent();

            refused = "ann.3600000.first";
            token = "ann.3600000.second";
            member.breakConnections();
            assertThat(db.get("greeting")).isPresent();
        }
    }

    @Test
    void calls_and_watches_outlast_a_failing_supplier() {
        List<Consumer<KvClient>> uses = List.of(
                db -> db.get("greeting"),
                db -> db.put("greeting", "hello"),
                db -> db.admin().status(member.address()),
                db -> {
                    WatchStream watch = db.watch(Watch.prefix("a"));
                    await().until(() -> member.watches().open() == 1);
                    watch.close();
                });
        for (Consumer<KvClient> use : uses) {
            AtomicInteger calls = new AtomicInteger();
            try (KvClient db = client().token(() -> calls.incrementAndGet() > 2 ? token : outage())
                    .build()) {
                use.accept(db);
            }
        }
    }

    @Test
    void a_supplier_that_keeps_failing_denies_each_call_at_its_own_deadline() {
        AtomicBoolean isDown = new AtomicBoolean(true);
        try (KvClient db = client().deadline(Duration.ofMillis(100))
                        .token(() -> isDown.get() ? outage() : token)
                        .build();
                WatchStream watch = db.watch(Watch.prefix("a").fromSnapshot())) {
            assertThatThrownBy(() -> db.watch(Watch.prefix("a"))).isInstanceOf(PermissionDeniedException.class);
            assertThatThrownBy(() -> watch.poll(TIMEOUT)).isInstanceOf(PermissionDeniedException.class);
            assertDenied(db, "no token to log in with: 503");

            Future<?> early = db.async().put("a", "1");
            Future<?> late = db.async().withDeadline(TIMEOUT).put("b", "2");
            assertThat(early)
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(PermissionDeniedException.class);
            assertDenied(db, "503");
            isDown.set(false);

            assertThat(late).succeedsWithin(TIMEOUT);
        }
    }

    @Test
    void a_supplier_that_hangs_does_not_extend_the_deadline() {
        CompletableFuture<String> supplied = new CompletableFuture<>();
        try (KvClient db = client().token(supplied::join).build()) {
            Future<?> waiting = db.async().get("a");
            await().until(() -> supplied.getNumberOfDependents() > 0);

            Runnable read = () -> db.withDeadline(Duration.ofMillis(50)).get("a");
            assertThatThrownBy(read::run).isInstanceOf(UnavailableException.class);
            // A call whose deadline passes before its first attempt names no endpoint.
            String cause = "the login is waiting for this client's credentials";
            await().untilAsserted(() -> assertThatThrownBy(read::run).hasMessageContaining(cause));
            supplied.complete(token);

            assertThat(waiting).succeedsWithin(TIMEOUT);
        }
    }

    private static String outage() {
        throw new IllegalStateException("503");
    }

    @Test
    void a_client_never_becomes_another_user() {
        try (KvClient db = client().build()) {
            db.put("greeting", "hello");
            token = "bob.1.first";
            member.breakConnections();
            assertDenied(db, "another user");
        }
    }

    @Test
    void a_missing_file_or_one_with_other_text_fails_the_call_and_is_not_sent() throws IOException {
        Path file = directory.resolve("token");
        try (KvClient db = client().tokenFile(file).build()) {
            assertThat(db.async().txn(Txn.of(Put.of("a", "1")), "once"))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(PermissionDeniedException.class);
            assertDenied(db, file.toString());
        }
        try (KvClient db =
                client().tokenFile(Files.writeString(file, "a password")).build()) {
            assertDenied(db, "not a JWT");
        }
        assertThat(presented()).isEmpty();
    }

    @Test
    void a_token_file_may_have_a_byte_order_mark() throws IOException {
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
            Path file = Files.write(directory.resolve("token"), ("\ufeff" + token + "\r\n").getBytes(charset));
            try (KvClient db = client().tokenFile(file).build()) {
                db.put("greeting", "hello");
            }
        }
        assertThat(presented()).containsOnly(token);
    }

    private static void assertDenied(KvClient db, String reason) {
        assertThatThrownBy(() -> db.get("greeting"))
                .isInstanceOf(PermissionDeniedException.class)
                .hasMessageContaining(reason);
    }

    private KvClientBuilder client() {
        return untimed(member).trust(directory.resolve("ca.crt")).token(() -> token);
    }

    private List<String> presented() {
        return member.seen().stream()
                .filter(Request::hasLogin)
                .map(request -> request.getLogin().getJwt())
                .toList();
    }

    private void login(FakeMember served, Request request, DataOutputStream out) throws IOException {
        String jwt = request.getLogin().getJwt();
        String[] parts = jwt.split("[.]");
        Response.Builder response = Response.newBuilder();
        if (starting.getAndSet(false)) {
            response.getErrorBuilder().setCode(ErrorCode.UNAVAILABLE).setMessage("no key yet");
        } else if (jwt.equals(refused)) {
            response.getErrorBuilder().setCode(ErrorCode.UNAUTHENTICATED).setMessage("wrong signature");
        } else {
            response.getLoginBuilder().setUser(parts[0]).setRemainingMs(Long.parseLong(parts[1]));
        }
        served.answer(out, request, response.build());
    }
}
