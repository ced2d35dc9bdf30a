package io.ratiskv.client;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Members with certificates, and clients that trust them or not. */
class TlsTest {
    private static final TestCertificates MEMBERS = TestCertificates.authority("members");
    private static final TestCertificates OTHERS = TestCertificates.authority("members of another cluster");
    private static final TestCertificates USERS = TestCertificates.authority("users");

    @TempDir
    Path directory;

    private final FakeStore store = new FakeStore();
    private final List<FakeMember> members = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        members.forEach(FakeMember::close);
    }

    @Test
    void a_client_is_identified_by_its_certificate_and_is_anonymous_without_one() throws IOException {
        FakeMember member = member(MEMBERS, 0);
        try (KvClient ann = untimed(member).certificates(user("ann")).build();
                KvClient somebody =
                        untimed(member).trust(user("bob").resolve("ca.crt")).build()) {
            ann.put("greeting", "hello");
            assertThat(somebody.get("greeting").orElseThrow().valueText()).isEqualTo("hello");
        }
        assertThat(member.callers()).containsExactly("ann", "");
    }

    private static KeyStore keyStore(String... users) throws Exception {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("members", MEMBERS.certificate());
        for (String name : users) {
            TestCertificates user = USERS.user(name);
            store.setKeyEntry(name, user.key(), "secret".toCharArray(), user.chain());
        }
        return store;
    }

    @Test
    void a_client_takes_its_certificate_from_a_key_store() throws Exception {
        FakeMember member = member(MEMBERS, 0);
        KeyStore both = keyStore("ann", "bob");
        KeyStores trust = KeyStores.trusting(both);
        try (KvClient bob = untimed(member)
                        .keyStores(trust.withKey(both, "bob", "secret".toCharArray()))
                        .build();
                KvClient somebody = untimed(member).keyStores(trust).build()) {
            bob.put("greeting", "hello");
            assertThat(somebody.get("greeting")).isPresent();
        }
        assertThat(member.callers()).containsExactly("bob", "");

        assertThatThrownBy(untimed(member).keyStores(trust.withKey(both, "secret".toCharArray()))::build)
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("several private keys");
        assertThatThrownBy(untimed(member).keyStores(trust.withKey(both, "ann", "wrong".toCharArray()))::build)
                .hasMessageContaining("password of the key");
        assertThatThrownBy(untimed(member).keyStores(trust).certificates(user("ann"))::build)
                .hasMessageContaining("cannot be combined");
    }

    @Test
    void an_untrusted_plaintext_misnamed_or_expired_member_is_rejected_with_the_reason() throws Exception {
        assertRefused(member(OTHERS, 0), "no authority in ca.crt has signed");
        assertRefused(started(FakeMember.start(store)), "speaks without TLS: set security.certificates");
        assertRefused(member(Duration.ofDays(30), "kv-1.example"), "for another host", "127.0.0.1");
        assertRefused(member(Duration.ofDays(-1), "127.0.0.1"), "has expired");
    }

    @Test
    void a_late_handshake_leaves_the_full_timeout_for_the_welcome_message() throws Exception {
        SteppedTime time = SteppedTime.stopped();
        SSLContext context = MEMBERS.localMember("n1").ordinaryContext(MEMBERS);
        try (ServerSocket port = context.getServerSocketFactory().createServerSocket(0);
                AutoCloseable client = caller(port, time);
                Socket late = port.accept()) {
            time.advance(TIMEOUT.dividedBy(2));
            Request hello = Request.parseFrom(frame(late));

            time.advance(TIMEOUT.minusMillis(1));
            Response.Builder welcome = Response.newBuilder().setRequestId(hello.getRequestId());
            welcome.getWelcomeBuilder().setVersion(1);
            byte[] bytes = welcome.build().toByteArray();
            DataOutputStream out = new DataOutputStream(late.getOutputStream());
            out.writeInt(bytes.length);
            out.write(bytes);

            assertThat(Request.parseFrom(frame(late)).hasRange()).isTrue();
        }
    }

    private static byte[] frame(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return in.readNBytes(in.readInt());
    }

    @Test
    void a_connection_that_times_out_during_the_handshake_is_reset() throws Exception {
        SteppedTime time = SteppedTime.stopped();
        try (ServerSocket port = new ServerSocket(0);
                AutoCloseable client = caller(port, time);
                Socket silent = port.accept()) {
            assertThat(silent.getInputStream().read())
                    .as("the start of the handshake")
                    .isNotNegative();

            time.advance(TIMEOUT);

            assertThatThrownBy(() -> silent.getInputStream().readAllBytes()).hasMessageContaining("reset");
        }
    }

    /** A client that tries to reach this port until it is closed, with {@code TIMEOUT} as its connect timeout. */
    private AutoCloseable caller(ServerSocket port, SteppedTime time) throws IOException {
        KvClient db = stepped(
                untimed()
                        .endpoints("127.0.0.1:" + port.getLocalPort())
                        .certificates(user("ann"))
                        .connectTimeout(TIMEOUT),
                time);
        db.async().get("a");
        return () -> db.close(Duration.ZERO);
    }

    private void assertRefused(FakeMember member, String... reason) throws IOException {
        try (KvClient db = untimed(member).certificates(user("ann")).build()) {
            assertThatThrownBy(() -> db.get("a"))
                    .isInstanceOf(TlsException.class)
                    .hasMessageStartingWith(member.address() + " ")
                    .hasMessageContainingAll(reason);
            assertThatThrownBy(() -> db.put("a", "1"))
                    .isInstanceOfSatisfying(
                            TlsException.class,
                            refused -> assertThat(refused.outcome()).isEqualTo(Outcome.NOT_APPLIED));
        }
        assertThat(member.seen()).isEmpty();
    }

    @Test
    void a_member_that_requires_tls_or_rejects_the_client_certificate_causes_a_specific_error() throws IOException {
        FakeMember member = member(MEMBERS, 0);
        try (KvClient plain = untimed(member).build()) {
            assertThatThrownBy(() -> plain.get("a"))
                    .isInstanceOf(ProtocolMismatchException.class)
                    .hasMessageContaining("it wants TLS: build the client with certificates");
        }
        Path untrusted = user("ann");
        OTHERS.user("ann").writeOwn(untrusted);
        try (KvClient db = untimed(member).certificates(untrusted).build()) {
            assertThatThrownBy(() -> db.get("a"))
                    .isInstanceOf(PermissionDeniedException.class)
                    .hasMessageContaining("refuses this client's certificate");
        }
    }

    @Test
    void a_tls_failure_after_a_lost_response_leaves_the_outcome_unknown() throws IOException {
        FakeMember member = member(MEMBERS, 0);
        member.next(Request.BodyCase.PUT, (served, request, out) -> {
            served.serve(request);
            served.close();
            member(OTHERS, served.port());
            throw new IOException("gone");
        });
        try (KvClient db = untimed(member).certificates(user("ann")).build()) {
            assertThatThrownBy(() -> db.put("a", "1"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasRootCauseInstanceOf(TlsException.class);
        }
        assertThat(store.applied()).isEqualTo(1);
    }

    @Tag("extended")
    @Test
    void a_watch_resumes_after_a_period_in_which_no_member_is_trusted() throws Exception {
        FakeMember member = member(MEMBERS, 0);
        try (KvClient db = untimed(member).certificates(user("ann")).build();
                WatchStream watch = db.watch(Watch.of(KeyRange.all()).fromSnapshot())) {
            assertThat(watch.next()).isInstanceOf(WatchItem.Snapshot.class); // It is open before anything changes.
            long revision = db.put("a", "1").revision();
            assertThat(nextChange(watch).revision()).isEqualTo(revision);

            member.close();
            FakeMember untrusted = member(OTHERS, member.port());
            await().untilAsserted(() -> assertThatThrownBy(() -> db.get("a")).isInstanceOf(TlsException.class));
            untrusted.close();
            member(MEMBERS, member.port());

            await().ignoreExceptions().until(() -> db.put("a", "2") != null);
            assertThat(nextChange(watch).revision()).isGreaterThan(revision);
        }
    }

    private static WatchItem nextChange(WatchStream watch) throws InterruptedException {
        WatchItem item = watch.next();
        while (!(item instanceof WatchItem.Changes)) {
            item = watch.next();
        }
        return item;
    }

    @Test
    void missing_certificate_files_are_rejected_when_the_client_is_built() throws IOException {
        Path files = user("ann");
        Files.delete(files.resolve("tls.key"));
        KvClientBuilder builder = KvClient.builder().endpoints("127.0.0.1:7101");
        assertThatThrownBy(() -> builder.certificates(files).build())
                .isInstanceOfSatisfying(
                        InvalidArgumentException.class,
                        wrong -> assertThat(wrong.field()).isEqualTo("certificates"))
                .hasMessageContaining(files.resolve("tls.key").toString());
        assertThatThrownBy(() -> builder.trust(directory.resolve("nowhere")).build())
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("nowhere");
    }

    /** What a user of the cluster has. */
    private Path user(String name) throws IOException {
        Path files = Files.createTempDirectory(directory, name);
        USERS.user(name).writeOwn(files);
        TestCertificates.writeMembersCa(files, MEMBERS);
        return files;
    }

    /** A member of the cluster whose authority this is. */
    private FakeMember member(TestCertificates authority, int port) throws IOException {
        Path files = Files.createTempDirectory(directory, "member");
        authority.localMember("n1").writeOwn(files);
        TestCertificates.writeMembersCa(files, authority);
        TestCertificates.writeUsersCa(files, USERS);
        return started(FakeMember.start(
                store, LiveCertificates.ofMember(files, anybody -> true).context(Callers.ANYBODY), port));
    }

    /** A member that would not start with the certificate that it shows. */
    private FakeMember member(Duration valid, String host) throws IOException {
        TestCertificates shown = MEMBERS.issue(TestCertificates.ecKeys(), "CN=n1", false, valid, host);
        return started(FakeMember.start(store, shown.ordinaryContext(MEMBERS), 0));
    }

    private FakeMember started(FakeMember member) {
        members.add(member);
        return member;
    }
}
