package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginResponse;
import io.ratiskv.protocol.PasswordVerifier;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.login.ScramException;
import io.ratiskv.protocol.login.ScramServer;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients without a certificate, and a member that asks for a password. */
class LoginTest {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates USERS = TestCertificates.authority("users");
    private static final TestCertificates MEMBER = MEMBERS.localMember("n1");

    @TempDir
    Path directory;

    private final FakeStore store = new FakeStore();
    private final Map<DataOutputStream, ScramServer.Challenge> asked = new ConcurrentHashMap<>();
    private volatile PasswordVerifier verifier = verifier("pencil");
    private FakeMember member;

    @BeforeEach
    void start() throws IOException {
        MEMBER.writeOwn(directory);
        TestCertificates.writeMembersCa(directory, MEMBERS);
        TestCertificates.writeUsersCa(directory, USERS);
        member = FakeMember.start(
                        store,
                        LiveCertificates.ofMember(directory, anybody -> true).context(Callers.ANYBODY),
                        0)
                .script(request -> request.hasLogin() ? this::login : FakeMember.Action.SERVE);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void a_client_logs_in_before_its_first_call_and_never_sends_the_password() {
        try (KvClient db = client("pencil").build()) {
            db.put("greeting", "hello");
        }
        assertThat(member.seen())
                .extracting(Request::getBodyCase)
                .startsWith(Request.BodyCase.LOGIN, Request.BodyCase.LOGIN)
                .contains(Request.BodyCase.PUT);
        assertThat(member.seen().toString()).doesNotContain("pencil");
    }

    @Test
    void a_wrong_password_fails_the_call_with_permission_denied() {
        try (KvClient db = client("pen").build()) {
            assertThatThrownBy(() -> db.get("greeting"))
                    .isInstanceOf(PermissionDeniedException.class)
                    .hasMessageContaining("wrong password");
        }
    }

    @Tag("extended")
    @Test
    void the_password_is_fetched_again_on_reconnect() {
        AtomicInteger logins = new AtomicInteger();
        KvClientBuilder builder = untimed(member)
                .trust(directory.resolve("ca.crt"))
                .login("ann", () -> logins.incrementAndGet() == 1 ? "pencil" : "crayon");
        try (KvClient db = builder.build()) {
            db.put("greeting", "hello");
            verifier = verifier("crayon");
            member.breakConnections();
            assertThat(db.get("greeting").orElseThrow().valueText()).isEqualTo("hello");
        }
        assertThat(logins).hasValue(2);
    }

    /** On a busy machine that has only just begun to run a program, the hash takes seconds. */
    @Test
    void a_slow_password_supplier_does_not_cause_a_connect_timeout() {
        SteppedTime time = SteppedTime.stopped();
        AtomicInteger logins = new AtomicInteger();
        // The timeout passes once while the password is fetched, and again before the member responds to the proof.
        member.script(request -> {
            if (request.hasLogin() && logins.get() == 1) {
                time.advance(Duration.ofMillis(500));
            }
            return request.hasLogin() ? this::login : FakeMember.Action.SERVE;
        });
        KvClientBuilder builder = untimed(member)
                .connectTimeout(TIMEOUT)
                .trust(directory.resolve("ca.crt"))
                .login("ann", () -> {
                    logins.incrementAndGet();
                    time.advance(TIMEOUT);
                    time.advance(TIMEOUT.minusMillis(400));
                    return "pencil";
                });
        try (KvClient db = stepped(builder, time)) {
            assertThat(db.async().put("greeting", "hello")).succeedsWithin(TIMEOUT);
        }
        assertThat(logins).hasValue(1);
    }

    /** An empty password is refused by the client itself. */
    @ParameterizedTest
    @ValueSource(strings = {"pencil", ""})
    void a_login_that_finishes_after_close_throws_no_uncaught_exception(String password) throws InterruptedException {
        CompletableFuture<Thread> asking = new CompletableFuture<>();
        CompletableFuture<Void> closed = new CompletableFuture<>();
        List<Throwable> uncaught = new CopyOnWriteArrayList<>();
        KvClient db = untimed(member)
                .trust(directory.resolve("ca.crt"))
                .login("ann", () -> {
                    Thread.currentThread().setUncaughtExceptionHandler((thread, e) -> uncaught.add(e));
                    asking.complete(Thread.currentThread());
                    closed.join();
                    return password;
                })
                .build();
        CompletableFuture<?> get = db.async().get("greeting");
        Thread login = asking.join();

        db.close(Duration.ZERO);
        closed.complete(null);
        login.join();

        assertThat(uncaught).isEmpty();
        assertThat(get).failsWithin(TIMEOUT);
    }

    @Test
    void a_member_with_an_invalid_server_signature_is_rejected() {
        member.script(request -> (served, login, out) -> {
            ScramServer.Challenge challenge = asked.get(out);
            if (challenge == null) {
                login(served, login, out);
            } else {
                served.answer(out, login, scram("v=AAAA"));
            }
        });
        try (KvClient db = client("pencil").build()) {
            assertThatThrownBy(() -> db.get("greeting"))
                    .isInstanceOf(PermissionDeniedException.class)
                    .hasMessageContaining("without knowing the user");
        }
    }

    @Test
    void a_failure_of_the_password_supplier_is_reported_in_the_exception() {
        KvClientBuilder builder = untimed(member)
                .trust(directory.resolve("ca.crt"))
                .login("ann", () -> {
                    throw new IllegalStateException("the vault is sealed");
                });
        try (KvClient db = builder.build()) {
            assertThatThrownBy(() -> db.get("greeting")).hasMessageContaining("the vault is sealed");
        }
    }

    @Test
    void a_password_login_without_tls_is_rejected() {
        KvClientBuilder builder = KvClient.builder().endpoints("127.0.0.1:1").login("ann", () -> "pencil");
        assertThatThrownBy(builder::build)
                .isInstanceOfSatisfying(
                        InvalidArgumentException.class,
                        wrong -> assertThat(wrong.field()).isEqualTo("login"));
    }

    @Test
    void on_behalf_of_is_sent_in_a_single_login_request_before_the_first_call() {
        member.script(request -> request.hasLogin()
                ? (served, login, out) -> served.answer(out, login, scram(""))
                : FakeMember.Action.SERVE);
        try (KvClient db =
                untimed(member).certificates(directory).onBehalfOf("ann").build()) {
            db.put("greeting", "hello");
        }
        assertThat(member.seen().get(0).getLogin().getOnBehalfOf()).isEqualTo("ann");
        assertThat(member.seen().get(1).hasLogin()).isFalse();
    }

    private KvClientBuilder client(String password) {
        return untimed(member).trust(directory.resolve("ca.crt")).login("ann", () -> password);
    }

    /** As a member does it. */
    private void login(FakeMember served, Request request, DataOutputStream out) throws IOException {
        String message = request.getLogin().getScram();
        try {
            ScramServer.Challenge challenge = asked.get(out);
            if (challenge == null) {
                challenge = ScramServer.begin(message, ChannelBinding.of(MEMBER.certificate()))
                        .challenge(verifier);
                asked.put(out, challenge);
                served.answer(out, request, scram(challenge.message()));
                return;
            }
            Optional<String> proof = challenge.check(message);
            served.answer(out, request, proof.map(LoginTest::scram).orElse(refusal()));
        } catch (ScramException e) {
            throw new IOException(e);
        }
    }

    private static Response scram(String message) {
        return Response.newBuilder()
                .setLogin(LoginResponse.newBuilder().setScram(message))
                .build();
    }

    private static Response refusal() {
        return Response.newBuilder()
                .setError(Error.newBuilder().setCode(ErrorCode.UNAUTHENTICATED).setMessage("wrong password"))
                .build();
    }

    private static PasswordVerifier verifier(String password) {
        // As few rounds as a client accepts: the test shall not wait for them.
        PasswordSalt salt = new PasswordSalt(ByteString.copyFromUtf8("salt"), PasswordSalt.ITERATIONS_MIN);
        return PasswordKeys.of(password, salt).verifier();
    }
}
