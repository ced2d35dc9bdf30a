package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.spi.ILoggingEvent;
import io.netty.channel.epoll.Epoll;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.IdentifyResponse;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.consensus.LogTimeBound;
import io.ratiskv.server.consensus.MemberId;
import io.ratiskv.server.fakes.LogLines;
import io.ratiskv.server.peer.MemberConnections;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.tls.HandshakeFailure;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.tls.RefusalLog;
import io.ratiskv.server.transport.tls.AcceptPause;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The client port of a member with certificates: which clients are served, and how the others are rejected. */
class FrontEndTlsTest {
    private static final FrontEndLimits LIMITS = FrontEndStories.limits(1_024, 10_000);

    @RegisterExtension
    final LogLines refusals = LogLines.of(RefusalLog.class);

    @TempDir
    Path root;

    private final NetLoops loops = new NetLoops(1);
    private CertificateDirectory files;
    private MemberTls tls;
    private ChannelTls channels;
    private FrontEnd frontEnd;

    @BeforeEach
    void open() throws IOException {
        files = new CertificateDirectory(root);
        open(false);
    }

    private void open(boolean acceptsPlaintext) throws IOException {
        tls = files.open("n1", acceptsPlaintext);
        channels = new ChannelTls(tls);
        frontEnd = frontEnd(channels);
    }

    private FrontEnd frontEnd(@Nullable ChannelTls with) throws IOException {
        return new FrontEnd(
                loops,
                LIMITS,
                new PreGroupEndpoint("test", new MemberId("n1", ""), LIMITS, IdentifyResponse::getDefaultInstance),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                System::nanoTime,
                FrontEndObserver.NONE,
                with);
    }

    @AfterEach
    void close() {
        frontEnd.close();
        channels.close();
        loops.close();
    }

    private static Request.Builder identify() {
        return Request.newBuilder().setRequestId(2).setIdentify(IdentifyRequest.getDefaultInstance());
    }

    private Response identify(LiveCertificates certificates) throws IOException {
        try (RawClient client = new RawClient(frontEnd.address(), certificates)) {
            return client.greeted().ask(identify());
        }
    }

    @Test
    void users_and_members_with_certificates_are_served() throws IOException {
        assertThat(identify(files.client(CertificateDirectory.USERS.user("ann")))
                        .hasIdentify())
                .isTrue();
        assertThat(identify(files.client(CertificateDirectory.MEMBERS.localMember("n2")))
                        .hasIdentify())
                .isTrue();
    }

    @Test
    void an_unauthenticated_client_may_only_send_the_greeting() throws IOException {
        TestCertificates twoNames =
                CertificateDirectory.USERS.issue(TestCertificates.ecKeys(), "CN=ann+CN=ben", false, Duration.ofDays(1));

        assertThat(identify(files.client()).getError().getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(identify(files.client(twoNames)).getError().getMessage()).contains("exactly one common name");
    }

    @Test
    void an_untrusted_certificate_is_refused() throws IOException {
        TestCertificates unauthenticated = TestCertificates.authority("users").user("ann");

        assertThatThrownBy(() -> identify(files.client(unauthenticated))).isInstanceOf(IOException.class);
    }

    @Test
    void refused_handshakes_are_classified_as_certificate_alert_protocol_or_unfinished() throws IOException {
        BlockingQueue<HandshakeFailure> refused = new LinkedBlockingQueue<>();
        tls.whenRefused(refused::add);
        TestCertificates unauthenticated = TestCertificates.authority("users").user("ann");
        assertThatThrownBy(() -> identify(files.client(unauthenticated))).isInstanceOf(IOException.class);
        assertThat(next(refused)).isEqualTo(HandshakeFailure.CERTIFICATE);

        TestCertificates.writeMembersCa(root.resolve("other"), TestCertificates.authority("members"));
        assertThatThrownBy(() -> identify(LiveCertificates.ofClient(root.resolve("other"))))
                .isInstanceOf(IOException.class);
        assertThat(next(refused)).isEqualTo(HandshakeFailure.ALERT);

        try (Socket garbage =
                new Socket(frontEnd.address().getAddress(), frontEnd.address().getPort())) {
            garbage.getOutputStream().write(new byte[] {0x16, 3, 1, 0, 4, 9, 9, 9, 9});
            assertThat(next(refused)).isEqualTo(HandshakeFailure.PROTOCOL);
        }
        try (Socket leaving =
                new Socket(frontEnd.address().getAddress(), frontEnd.address().getPort())) {
            leaving.getOutputStream().write(0x16);
        }
        assertThat(next(refused)).isEqualTo(HandshakeFailure.UNFINISHED);
        assertThat(HandshakeFailure.of(new SSLException("Insufficient buffer remaining for AEAD cipher fragment (2).")))
                .isEqualTo(HandshakeFailure.UNFINISHED);
        assertThat(HandshakeFailure.of(new SSLException("failure when writing TLS control frames")))
                .isEqualTo(HandshakeFailure.UNFINISHED);
    }

    @Test
    void under_connection_pressure_no_handshake_starts_with_a_client_that_has_disconnected() throws IOException {
        assumeTrue(Epoll.isAvailable(), "only Linux tells");
        InetSocketAddress port = frontEnd.address();
        List<Socket> crowd = new ArrayList<>();
        CompletableFuture<Void> left = new CompletableFuture<>();
        try {
            for (int i = 1; i <= AcceptPause.ADDRESSES_MIN; i++) {
                crowd.add(new Socket(port.getAddress(), port.getPort(), InetAddress.getByName("127.7.7." + i), 0));
                await().pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> frontEnd.unauthenticated().addresses() == crowd.size());
            }
            CompletableFuture<Void> busy = new CompletableFuture<>();
            loops.group().execute(() -> {
                busy.complete(null);
                left.join();
            });
            busy.join();
            try (Socket leaving = new Socket(port.getAddress(), port.getPort())) {
                leaving.getOutputStream().write(0x16);
            }
            left.complete(null);

            await().until(() -> !refusals.all().isEmpty());
            assertThat(refusals.all().get(0).getFormattedMessage())
                    .contains("it disconnected while waiting to be accepted");
            assertThat(identify(files.client(CertificateDirectory.USERS.user("ann")))
                            .hasIdentify())
                    .as("one that stays is served")
                    .isTrue();
        } finally {
            left.complete(null);
            for (Socket socket : crowd) {
                socket.close();
            }
        }
    }

    private static HandshakeFailure next(BlockingQueue<HandshakeFailure> refused) {
        try {
            return Objects.requireNonNull(refused.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void a_client_without_tls_is_refused_with_an_answer_that_it_understands() throws IOException {
        try (RawClient client = new RawClient(frontEnd.address())) {
            client.send(Request.newBuilder().setRequestId(1).setHello(RawClient.hello()));
            Error refused = client.refused();

            assertThat(refused.getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(refused.getField()).isEqualTo("tls");
            assertThat(refused.getMessage()).contains("certificates");
            assertThat(client.isClosedByServer()).isTrue();
        }
    }

    @Test
    void plaintext_and_tls_clients_are_both_served_during_the_migration_to_tls() throws IOException {
        frontEnd.close();
        channels.close();
        open(true);

        try (RawClient client = new RawClient(frontEnd.address())) {
            assertThat(client.greeted().ask(identify()).hasIdentify()).isTrue();
        }
        assertThat(identify(files.client()).hasIdentify()).isTrue();
    }

    @Test
    void a_connection_is_closed_when_its_certificate_authority_is_no_longer_trusted() throws IOException {
        try (RawClient ann = new RawClient(frontEnd.address(), files.client(CertificateDirectory.USERS.user("ann")))) {
            ann.greeted();
            try (RawClient member =
                    new RawClient(frontEnd.address(), files.client(CertificateDirectory.MEMBERS.localMember("n2")))) {
                member.greeted();
                TestCertificates.writeUsersCa(root.resolve("n1"), TestCertificates.authority("next"));
                CertificateDirectory.reload(tls);

                assertThat(ann.isClosedByServer()).isTrue();
                assertThat(member.ask(identify()).hasIdentify()).isTrue();
            }
        }
    }

    @Test
    void a_change_of_permissions_does_not_cut_connections_that_are_in_their_handshake() throws IOException {
        try (RawClient ann = new RawClient(frontEnd.address(), files.client(CertificateDirectory.USERS.user("ann")))) {
            await().until(() -> frontEnd.connections() == 1);

            frontEnd.accessChanged(SomePermissions.after("begin: true"));

            assertThat(ann.greeted()).isNotNull();
        }
    }

    @Test
    void a_client_whose_certificate_names_no_user_stays_unauthenticated() throws IOException {
        frontEnd.accessChanged(SomePermissions.after("begin: true"));
        channels.accessChanged(SomePermissions.after("begin: true"));
        try (RawClient gone = new RawClient(frontEnd.address(), files.client(CertificateDirectory.USERS.user("gone")));
                RawClient admin =
                        new RawClient(frontEnd.address(), files.client(CertificateDirectory.USERS.user("admin")))) {
            assertThat(gone.greeted()
                            .ask(RawClient.put(2, "a", 100_000))
                            .getError()
                            .getCode())
                    .isEqualTo(ErrorCode.TOO_LARGE);
            assertThat(admin.greeted()
                            .ask(RawClient.put(2, "a", 100_000))
                            .getError()
                            .getCode())
                    .isNotEqualTo(ErrorCode.TOO_LARGE);
        }
    }

    @Test
    void a_connection_that_becomes_authenticated_gets_the_limits_of_users() throws IOException {
        frontEnd.accessChanged(SomePermissions.after("begin: true"));
        try (RawClient late =
                new RawClient(frontEnd.address(), files.client(CertificateDirectory.USERS.user("late")))) {
            late.greeted();
            assertThat(late.ask(RawClient.put(2, "a", 100_000)).getError().getCode())
                    .isEqualTo(ErrorCode.TOO_LARGE);

            frontEnd.accessChanged(SomePermissions.after("begin: true", "add_user { name: 'late' }"));

            // A request that arrives together with the change may still be looked at before it.
            AtomicInteger number = new AtomicInteger(3);
            await().untilAsserted(() -> assertThat(late.ask(RawClient.put(number.getAndIncrement(), "a", 100_000))
                            .getError()
                            .getCode())
                    .isNotEqualTo(ErrorCode.TOO_LARGE));
        }
    }

    @Test
    void a_refused_connection_is_logged_with_address_and_reason() throws IOException {
        try (RawClient plain = new RawClient(frontEnd.address())) {
            plain.send(Request.newBuilder().setRequestId(1).setHello(RawClient.hello()));
            plain.refused();
        }
        assertThat(identify(files.client()).hasError()).isTrue();
        TestCertificates unauthenticated = TestCertificates.authority("users").user("ann");
        assertThatThrownBy(() -> identify(files.client(unauthenticated))).isInstanceOf(IOException.class);

        await().untilAsserted(() -> assertThat(refusals.all())
                .extracting(ILoggingEvent::getFormattedMessage)
                .anyMatch(line -> line.matches("Refused 127\\.0\\.0\\.1:\\d+ \\(tls\\): .*TLS only.*"))
                .anyMatch(line -> line.matches("Refused 127\\.0\\.0\\.1:\\d+ \\(login\\): .*is not authenticated.*"))
                .anyMatch(line -> line.matches("Refused .*127\\.0\\.0\\.1:\\d+ \\(certificate\\): .*")));
    }

    private IdentifyResponse ask(FrontEnd member, @Nullable ChannelTls with) throws Exception {
        MemberConnections others = new MemberConnections(
                loops,
                "test",
                "n2",
                new MemberConnections.Limits(Duration.ofSeconds(TIMEOUT.toSeconds()), Duration.ofMillis(20), 8),
                Runnable::run,
                System::nanoTime,
                new LogTimeBound(OptionalLong::empty, System::nanoTime),
                with);
        try {
            return others.identify("localhost:" + member.address().getPort())
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            others.close();
        }
    }

    @Test
    void a_member_connection_is_served_with_a_member_certificate_and_refused_without_tls() throws Exception {
        try (ChannelTls n2 = new ChannelTls(files.open("n2", false))) {
            assertThat(ask(frontEnd, n2)).isEqualTo(IdentifyResponse.getDefaultInstance());
        }
        assertThatThrownBy(() -> ask(frontEnd, null)).hasMessageContaining("UNAUTHENTICATED");
    }

    @Test
    void a_member_falls_back_to_plaintext_for_a_peer_only_during_the_migration_to_tls() throws Exception {
        FrontEnd plain = frontEnd(null);
        try (ChannelTls n2 = new ChannelTls(files.open("n2", true));
                ChannelTls strict = new ChannelTls(files.open("n3", false))) {
            assertThat(ask(plain, n2)).isEqualTo(IdentifyResponse.getDefaultInstance());
            assertThatThrownBy(() -> ask(plain, strict)).hasMessageContaining("failed the TLS handshake");
        } finally {
            plain.close();
        }
    }
}
