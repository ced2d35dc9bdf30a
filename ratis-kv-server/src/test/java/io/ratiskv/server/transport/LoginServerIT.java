package io.ratiskv.server.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.Grant;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.NewUser;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.RoleGrants;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.login.ScramClient;
import io.ratiskv.protocol.login.ScramException;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A secured member, a user with a password, and unauthenticated clients. */
class LoginServerIT {
    private static final String PASSWORD = "canary-password";
    private static final String UNPROVEN_ADDRESS = "192.0.2.9";

    @TempDir
    Path root;

    private CertificateDirectory files;
    private Path member;
    private InetSocketAddress address;
    private EmbeddedMember server;

    @BeforeEach
    void start_with_a_user() throws Exception {
        files = new CertificateDirectory(root.resolve("files"));
        member = files.member("n1");
        server = EmbeddedMember.startAlone(
                root.resolve("n1"),
                "--security.certificates=" + member,
                "--security.audit=writes",
                RawClient.LONG_DEADLINE,
                "--limits.max-connections=10");
        address = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort());
        try (RawClient admin = connect(files.client(CertificateDirectory.USERS.user("admin")))) {
            await("the first user")
                    .until(() -> admin.ask(RawClient.put(2, "b", 1)).hasPut());
            RoleGrants grants = RoleGrants.newBuilder()
                    .setRole("a")
                    .addGrants(Grant.newBuilder().setVerb(Grant.Verb.WRITE).setKey(ByteString.copyFromUtf8("a")))
                    .build();
            change(admin, AccessRequest.newBuilder().setGrant(grants));
            change(
                    admin,
                    AccessRequest.newBuilder()
                            .setAddUser(NewUser.newBuilder()
                                    .setName("ann")
                                    .addRoles("a")
                                    .setPassword(
                                            PasswordKeys.of(PASSWORD, salt()).verifier())));
        }
    }

    private static void change(RawClient admin, AccessRequest.Builder change) throws IOException {
        Response done = admin.ask(Request.newBuilder().setRequestId(3).setAccess(change));
        assertThat(done.hasAccess()).as(done.toString()).isTrue();
    }

    private static PasswordSalt salt() {
        return new PasswordSalt(ByteString.copyFromUtf8("0123456789abcdef"), PasswordSalt.ITERATIONS_MIN);
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void a_password_login_authenticates_the_connection_and_each_step_is_in_the_audit_log() throws Exception {
        try (RawClient ann = unauthenticated()) {
            assertThat(login(ann, "ann", PASSWORD).hasLogin()).isTrue();
            assertThat(ann.ask(RawClient.put(4, "a", 100_000)).hasPut()).isTrue();
            assertThat(ann.ask(RawClient.put(5, "b", 1)).getError().getCode()).isEqualTo(ErrorCode.PERMISSION_DENIED);
        }
        for (String[] wrong : new String[][] {{"ann", "guessed"}, {"nobody", PASSWORD}, {"admin", PASSWORD}}) {
            await("a refusal for good").until(() -> isRefused(wrong[0], wrong[1]));
        }
        server.close();
        Path lines = root.resolve("n1/audit");
        String audit =
                Files.readString(lines.resolve("audit.jsonl")) + Files.readString(lines.resolve("refused.jsonl"));
        assertThat(audit.lines())
                .anyMatch(line -> line.contains("\"user\":\"admin\"") && line.contains("\"request\":\"add_user\""))
                .anyMatch(line ->
                        line.contains("\"user\":\"ann\"") && line.contains("\"request\":\"login\",\"outcome\":\"ok\""))
                .anyMatch(
                        line -> line.contains("\"user\":\"ann\"") && line.contains("\"key\":\"a\",\"outcome\":\"ok\""))
                .anyMatch(line -> line.contains("\"key\":\"b\",\"outcome\":\"permission_denied\""))
                .anyMatch(line -> line.contains("\"unknown_users\":[\"nobody\"]")
                        && line.contains("\"outcome\":\"unauthenticated\""))
                .anyMatch(line ->
                        line.contains("\"user\":\"admin\"") && line.contains("\"outcome\":\"unauthenticated\""));
        assertThat(audit).doesNotContain(PASSWORD, UNPROVEN_ADDRESS);
    }

    @Test
    void only_a_member_may_log_in_on_behalf_of_a_user_and_gets_only_the_permissions_of_that_user() throws Exception {
        Request.Builder forAnn = Request.newBuilder()
                .setRequestId(1)
                .setLogin(LoginRequest.newBuilder().setOnBehalfOf("ann").setClientAddress("192.0.2.1"));
        try (RawClient console = connect(LiveCertificates.ofClient(member))) {
            assertThat(console.ask(forAnn).hasLogin()).isTrue();
            assertThat(console.ask(RawClient.put(4, "a", 1)).hasPut()).isTrue();
            assertThat(console.ask(RawClient.put(5, "b", 1)).getError().getCode())
                    .isEqualTo(ErrorCode.PERMISSION_DENIED);
        }
        try (RawClient user = connect(files.client(CertificateDirectory.USERS.user("admin")))) {
            assertThat(user.ask(forAnn).getError().getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
        try (RawClient unauthenticated = unauthenticated()) {
            assertThat(unauthenticated.ask(forAnn).getError().getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
        server.close();
        assertThat(Files.readAllLines(root.resolve("n1/audit/audit.jsonl")))
                .anyMatch(line -> line.contains("\"user\":\"ann\",\"via\":\"n1\",\"address\":\"192.0.2.1\"")
                        && line.contains("\"key\":\"a\""));
    }

    @Test
    void a_user_cannot_take_the_last_connection_and_an_administrator_connects_to_a_full_member() throws Exception {
        List<RawClient> open = new ArrayList<>();
        try {
            // The member may not have seen the end of the administrator's first connection yet.
            await("nine connections").until(() -> {
                RawClient ann = unauthenticated();
                if (login(ann, "ann", PASSWORD).hasLogin()) {
                    open.add(ann);
                } else {
                    ann.close();
                }
                return open.size() == 9;
            });
            try (RawClient ann = unauthenticated()) {
                Error refused = login(ann, "ann", PASSWORD).getError();
                assertThat(refused.getCode()).isEqualTo(ErrorCode.OVERLOADED);
                assertThat(refused.getMessage()).contains("reserved for other users");
            }
            for (int i = 0; i < 2; i++) {
                open.add(connect(files.client(CertificateDirectory.USERS.user("admin"))));
            }
            change(open.get(10), AccessRequest.newBuilder().setDisableUser("ann"));
        } finally {
            for (RawClient client : open) {
                client.close();
            }
        }
    }

    @Test
    void an_unauthenticated_client_cannot_send_large_messages() throws Exception {
        try (RawClient unauthenticated = unauthenticated()) {
            Error refused = unauthenticated.ask(RawClient.put(2, "a", 100_000)).getError();
            assertThat(refused.getCode()).isEqualTo(ErrorCode.TOO_LARGE);
            assertThat(refused.getLimit()).isEqualTo(64 * 1024);
        }
    }

    @Test
    void a_client_that_presents_a_revoked_certificate_gets_that_reason() throws Exception {
        TestCertificates ann = CertificateDirectory.USERS.user("ann");
        byte[] fingerprint = CertificateFingerprint.of(ann.certificate());
        try (RawClient before = connect(files.client(ann));
                RawClient admin = connect(files.client(CertificateDirectory.USERS.user("admin")))) {
            change(
                    admin,
                    AccessRequest.newBuilder()
                            .setRevokeCertificate(RevokedCertificate.newBuilder()
                                    .setFingerprint(ByteString.copyFrom(fingerprint))
                                    .setNotAfterMs(Long.MAX_VALUE)));
            assertThat(before.isClosedByServer()).isTrue();
        }
        try (RawClient after = new RawClient(address, files.client(ann))) {
            Error refused = after.ask(Request.newBuilder().setRequestId(1).setHello(RawClient.hello()))
                    .getError();
            assertThat(refused.getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(refused.getField()).isEqualTo("certificate");
        }
    }

    private RawClient unauthenticated() throws IOException {
        return connect(files.client());
    }

    /** On a busy machine, a handshake may exceed the member's timeout for unauthenticated connections. */
    private RawClient connect(LiveCertificates certificates) {
        return await("a connection")
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> new RawClient(address, certificates).greeted(), client -> true);
    }

    /** False: the member could not find out in time whether it knows the newest password. */
    private boolean isRefused(String user, String password) throws Exception {
        try (RawClient guesser = unauthenticated()) {
            Error refused = login(guesser, user, password).getError();
            if (refused.getCode() == ErrorCode.UNAVAILABLE) {
                return false;
            }
            assertThat(refused.getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(refused.getField()).isEqualTo("credentials");
            assertThat(guesser.isClosedByServer()).isTrue();
            return true;
        }
    }

    private Response login(RawClient client, String user, String password)
            throws IOException, ScramException, CertificateException {
        ScramClient scram = new ScramClient(user, ChannelBinding.of(certificate()));
        // No audit line may have this address: it comes without a valid proof.
        Request.Builder first = step(scram.first());
        first.getLoginBuilder().setClientAddress(UNPROVEN_ADDRESS).setClientAddressProof("n1 AAAA");
        Response asked = client.ask(first);
        ScramClient.Challenge challenge = scram.challenge(asked.getLogin().getScram());
        // Not the salt of the challenge: for users without a password its many rounds may take longer than a login may.
        ScramClient.Proof proof = scram.prove(challenge, PasswordKeys.of(password, salt()));
        Response answer = client.ask(step(proof.message()));
        if (answer.hasLogin()) {
            proof.check(answer.getLogin().getScram());
        }
        return answer;
    }

    private X509Certificate certificate() throws IOException, CertificateException {
        try (InputStream in = Files.newInputStream(member.resolve("tls.crt"))) {
            return (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private static Request.Builder step(String message) {
        return Request.newBuilder()
                .setRequestId(1)
                .setLogin(LoginRequest.newBuilder().setScram(message));
    }
}
