package io.ratiskv.server.transport;

import static io.ratiskv.server.transport.FrontEndStories.limits;
import static io.ratiskv.server.transport.FrontEndStories.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessQueryRequest;
import io.ratiskv.protocol.AccessStatus;
import io.ratiskv.protocol.AccessStatusQuestion;
import io.ratiskv.protocol.Error;
import io.ratiskv.protocol.ErrorCode;
import io.ratiskv.protocol.LoginRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.TermRequest;
import io.ratiskv.protocol.TunnelOrigin;
import io.ratiskv.protocol.TunnelRequest;
import io.ratiskv.protocol.Welcome;
import io.ratiskv.protocol.login.ChannelBinding;
import io.ratiskv.protocol.login.PasswordKeys;
import io.ratiskv.protocol.login.PasswordSalt;
import io.ratiskv.protocol.login.ScramClient;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.server.access.Permissions;
import io.ratiskv.server.access.SomePermissions;
import io.ratiskv.server.audit.AuditLevel;
import io.ratiskv.server.audit.AuditLog;
import io.ratiskv.server.consensus.Leadership.Peer;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.server.transport.tls.ChannelTls;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member that relays a client's connection, and the member at the other end. */
class TunnelTest {
    private static final FrontEndLimits LIMITS = withoutStalls(limits(1_024, 10_000));
    private static final int FLOOD_FRAMES = 256;

    @TempDir
    Path root;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : opened) {
            one.close();
        }
    }

    @Test
    void requests_reach_the_other_member_until_either_side_closes() throws IOException {
        TestMember relay = plain("n1");
        TestMember target = plain("n2");
        String address = link(relay, "n2", target);

        try (RawClient client = relay.client()) {
            assertThat(client.ask(tunnel(address)).getTunnel().getWelcome().getMemberId())
                    .isEqualTo("n2");
            assertThat(servingMember(client)).isEqualTo("n2");
            assertThat(relay.frontEnd.tunnels()).isOne();
        }
        await().until(() -> target.frontEnd.connections() + relay.frontEnd.tunnels() == 0);

        RawClient client = through(relay.client(), address);
        target.frontEnd.close();
        assertThat(client.isClosedByServer()).isTrue();
    }

    @Test
    void a_member_that_is_asked_for_a_tunnel_to_itself_serves_the_connection() throws IOException {
        TestMember relay = plain("n1");

        RawClient client = through(relay.client(), link(relay, "n1", relay));

        assertThat(servingMember(client)).isEqualTo("n1");
        assertThat(relay.frontEnd.connections()).isOne();
    }

    @Test
    void a_tunnel_leads_only_to_a_current_member_and_no_further() throws IOException {
        TestMember relay = plain("n1");
        TestMember target = plain("n2");
        TestMember third = plain("n3");
        String beyond = link(target, "n3", third);

        assertThat(refusal(relay.client(), beyond).getMessage()).contains("knows no member with this address");
        assertThat(refusal(through(relay.client(), link(relay, "n2", target)), beyond)
                        .getMessage())
                .contains("is one already");
        assertThat(third.frontEnd.connections()).isZero();
        assertThat(refusal(relay.client(), link(relay, "n4", third)).getMessage())
                .contains("member 'n3' responds at its address");
    }

    @Test
    void a_probe_tells_whether_the_other_member_responds_and_leaves_the_connection_as_it_is() throws IOException {
        TestMember relay = plain("n1");
        String up = link(relay, "n2", plain("n2"));
        String down = link(relay, "n3", FreePorts.free());
        RawClient client = own(relay.client());

        assertThat(obstacle(client, up)).isEmpty();
        assertThat(obstacle(client, down)).contains("member n1 cannot reach it either", "refuses connections");
        assertThat(obstacle(client, "elsewhere.example:1")).contains("knows no member");
        assertThat(servingMember(client)).isEqualTo("n1");
        assertThat(refusal(client, down).getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void nothing_is_forwarded_to_a_member_that_does_not_confirm_the_identity_of_the_client() throws IOException {
        TestMember relay = plain("n1");
        ServerSocket old = listening();
        RawClient client = own(relay.client());
        client.send(tunnel(link(relay, "n2", old.getLocalPort())));

        Socket link = welcome(old, Welcome.newBuilder().setMemberId("n2"));

        assertThat(client.refused().getMessage()).contains("member n2 is too old");
        assertThat(link.getInputStream().read()).isEqualTo(-1);
    }

    @Test
    void data_that_precedes_the_response_closes_the_connection() throws IOException {
        TestMember relay = plain("n1");
        RawClient client = own(relay.client());

        client.send(tunnel(link(relay, "n2", listening().getLocalPort())));
        client.send(RawClient.put(3, "early", 1));

        assertThat(client.refused().getCode()).isEqualTo(ErrorCode.MALFORMED_FRAME);
    }

    @Test
    void a_tunnel_takes_a_second_connection_slot_until_it_closes() throws IOException {
        TestMember relay = own(new TestMember("n1", limits(1_024, 2), null));
        String address = link(relay, "n2", plain("n2"));

        through(relay.client(), address).close();
        await().ignoreExceptions().pollInSameThread().untilAsserted(() -> {
            try (RawClient first = relay.client();
                    RawClient second = relay.client()) {
                assertThat(servingMember(first)).isEqualTo("n1");
                assertThat(refusal(second, address).getCode()).isEqualTo(ErrorCode.OVERLOADED);
            }
        });
    }

    @Test
    void a_client_that_does_not_read_holds_up_the_other_member_and_loses_nothing() throws Exception {
        TestMember relay = plain("n1");
        ServerSocket port = listening();
        RawClient client = own(new RawClient(relay.frontEnd.address(), 4_096).greeted());
        client.send(tunnel(link(relay, "n2", port.getLocalPort())));
        Socket link = welcome(port, Welcome.newBuilder().setMemberId("n2").setTunneled(true));
        assertThat(client.receive().hasTunnel()).isTrue();
        FutureTask<Boolean> flood = flood(link);

        ByteBudget buffers = relay.frontEnd.memory().buffers();
        await().until(() -> buffers.held() > 0);
        for (int i = 1; i <= FLOOD_FRAMES; i++) {
            assertThat(buffers.held()).isLessThan(256 * 1_024);
            assertThat(client.receive().getRequestId()).isEqualTo(i);
        }

        assertThat(flood.get()).isTrue();
        await().until(() -> buffers.held() == 0);
    }

    @Test
    void a_tunnel_loses_nothing_while_other_connections_hold_all_buffers() throws Exception {
        TestMember relay = plain("n1");
        ServerSocket port = listening();
        RawClient client = own(new RawClient(relay.frontEnd.address(), 4_096).greeted());
        client.send(tunnel(link(relay, "n2", port.getLocalPort())));
        Socket link = welcome(port, Welcome.newBuilder().setMemberId("n2").setTunneled(true));
        assertThat(client.receive().hasTunnel()).isTrue();
        ConnectionMemory memory = relay.frontEnd.memory();
        for (int bytes = 1 << 30; bytes > 0; ) {
            bytes = memory.buffers().reserve(bytes) ? bytes : bytes / 2;
        }
        FutureTask<Boolean> flood = flood(link);

        for (int i = 1; i <= FLOOD_FRAMES; i++) {
            assertThat(client.receive().getRequestId()).isEqualTo(i);
        }

        assertThat(flood.get()).isTrue();
        await().until(() -> memory.frames().held() == 0);
    }

    @Test
    void the_other_member_serves_the_client_and_not_the_relay() throws IOException {
        TestMember relay = secured("n1", files().open("n1", true));
        String address = link(relay, "n2", secured("n2", files().open("n2", true)));

        AccessStatus user = identity(through(connect(relay, user("ann")), address));
        AccessStatus member = identity(through(connect(relay, member("n9")), address));
        AccessStatus anonymous = identity(through(connect(relay, files().client()), address));
        AccessStatus plain = identity(through(relay.client(), address));

        assertThat(user.getUser()).isEqualTo("ann");
        assertThat(member.getMember()).isTrue();
        assertThat(Arrays.asList(user, anonymous, plain)).noneMatch(AccessStatus::getMember);
        assertThat(anonymous.getUser() + plain.getUser()).isEmpty();
    }

    @Test
    void a_secured_member_opens_no_tunnel_for_an_anonymous_client() throws IOException {
        TestMember relay = secured("n1", files().open("n1", false));
        String address = link(relay, "n2", listening().getLocalPort());

        assertThat(refusal(connect(relay, files().client()), address).getCode()).isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void a_connection_with_tls_is_not_continued_in_plaintext() throws IOException {
        TestMember relay = secured("n1", files().open("n1", true));

        assertThat(refusal(connect(relay, user("ann")), link(relay, "n2", plain("n2")))
                        .getMessage())
                .contains("does not use TLS");
    }

    @Test
    void the_other_member_applies_a_revocation_that_the_relay_has_missed() throws IOException {
        TestMember relay = secured("n1", files().open("n1", false));
        MemberTls tls = files().open("n2", false);
        String address = link(relay, "n2", secured("n2", tls));
        TestCertificates ann = CertificateDirectory.USERS.user("ann");
        RawClient client = through(connect(relay, files().client(ann)), address);

        byte[] fingerprint = CertificateFingerprint.of(ann.certificate());
        tls.check().refuse(shown -> Arrays.equals(shown, fingerprint));

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(refusal(connect(relay, files().client(ann)), address).getMessage())
                .contains("revoked");
    }

    @Test
    void the_other_member_rejects_a_password_that_only_a_lagging_relay_accepts() throws Exception {
        TestMember relay = secured("n1", files().open("n1", false));
        TestMember target = secured("n2", files().open("n2", false));
        String address = link(relay, "n2", target);
        PasswordKeys old = keys("old");
        relay.access.permissions = annWith(old);
        target.access.permissions = annWith(old);
        assertThat(identity(through(loggedIn(relay, old), address)).getUser()).isEqualTo("ann");

        Permissions withoutPassword = SomePermissions.after("add_user { name: 'ann' }");
        for (Permissions newer : List.of(annWith(keys("new")), withoutPassword, Permissions.UNUSED)) {
            target.access.permissions = newer;

            Error error = refusal(loggedIn(relay, old), address);

            assertThat(error.getCode()).isEqualTo(ErrorCode.UNAVAILABLE);
            assertThat(error.getMessage()).contains("cannot confirm the password");
        }
    }

    @Test
    void a_retained_password_and_its_replacement_both_open_a_tunnel() throws Exception {
        TestMember relay = secured("n1", files().open("n1", false));
        TestMember target = secured("n2", files().open("n2", false));
        String address = link(relay, "n2", target);
        PasswordKeys old = keys("old");
        PasswordKeys next = keys("new");
        Permissions both = SomePermissions.after(
                "add_user { name: 'ann' password { " + old.verifier() + " } }",
                "set_password { user: 'ann' retain_current: true password { " + next.verifier() + " } }");
        relay.access.permissions = both;
        target.access.permissions = both;

        for (PasswordKeys password : List.of(old, next)) {
            assertThat(identity(through(loggedIn(relay, password), address)).getUser())
                    .isEqualTo("ann");
        }
    }

    @Test
    void the_other_member_accepts_a_client_as_a_member_only_with_a_certificate_of_the_members() throws Exception {
        TestMember target = secured("n2", files().open("n2", false));

        for (TunnelOrigin.Builder origin : List.of(origin("ann"), certified("ann", "ann"))) {
            assertThat(greet(target, member("n1"), origin.setIsMember(true))
                            .getError()
                            .getMessage())
                    .contains("disagree");
        }
    }

    @Test
    void the_other_member_accepts_a_user_only_with_the_certificate_of_that_user_or_of_a_member() throws Exception {
        TestMember relay = secured("n1", files().open("n1", false));
        TestMember target = secured("n2", files().open("n2", false));
        RawClient gateway = connect(relay, member("n9"));
        gateway.ask(request(2).setLogin(LoginRequest.newBuilder().setOnBehalfOf("ben")));

        AccessStatus onBehalf = identity(through(gateway, link(relay, "n2", target)));

        assertThat(onBehalf.getUser()).isEqualTo("ben");
        assertThat(onBehalf.getMember()).isFalse();
        for (TunnelOrigin.Builder origin : List.of(origin("ben"), certified("ben", "ann"))) {
            assertThat(greet(target, member("n1"), origin).getError().getMessage())
                    .contains("disagree");
        }
    }

    @Test
    void only_a_member_may_name_a_client_and_the_audit_log_then_has_both() throws Exception {
        TestMember target = secured("n2", files().open("n2", false));

        try (AuditLog audit = AuditLog.open(AuditLevel.CHANGES, root.resolve("audit"))) {
            target.frontEnd.auditTo(audit);
            Response toUser = greet(target, user("ann"), certified("ben", "ben"));
            Response toMember = greet(target, member("n1"), certified("ben", "ben"));

            assertThat(toUser.getError().getMessage()).contains("only a member");
            assertThat(toMember.getWelcome().getTunneled()).isTrue();
            await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(Files.readString(root.resolve("audit/audit.jsonl")))
                            .containsOnlyOnce("\"user\":\"ben\"")
                            .contains("\"user\":\"ben\",\"via\":\"n1\",\"address\":\"192.0.2.7\"")
                            .containsPattern("192.0.2.7.*\"credential\":\"certificate\""));
        }
    }

    /** On a busy machine, the test itself may stall. */
    private static FrontEndLimits withoutStalls(FrontEndLimits limits) {
        FrontEndLimits.Reply reply = limits.reply();
        return new FrontEndLimits(
                limits.request(),
                limits.inFlightMax(),
                limits.connectionsMax(),
                limits.memory(),
                new FrontEndLimits.Reply(reply.bytesHigh(), reply.bytesLow(), reply.bytesMax(), Duration.ofHours(1)),
                limits.deadline(),
                limits.timeouts(),
                limits.retryAfter());
    }

    private static FutureTask<Boolean> flood(Socket link) {
        Error.Builder large = Error.newBuilder().setKey(ByteString.copyFrom(new byte[100_000]));
        FutureTask<Boolean> flood = new FutureTask<>(() -> {
            for (int i = 1; i <= FLOOD_FRAMES; i++) {
                write(link, Response.newBuilder().setRequestId(i).setError(large));
            }
            return true;
        });
        new Thread(flood).start();
        return flood;
    }

    private static TunnelOrigin.Builder origin(String name) {
        return TunnelOrigin.newBuilder().setName(name).setClientAddress("192.0.2.7");
    }

    private static TunnelOrigin.Builder certified(String name, String nameInCertificate)
            throws CertificateEncodingException {
        X509Certificate certificate =
                CertificateDirectory.USERS.user(nameInCertificate).certificate();
        return origin(name).addCertificates(ByteString.copyFrom(certificate.getEncoded()));
    }

    /** Plays the relay: sends the hello that names a client. */
    private Response greet(TestMember target, LiveCertificates relay, TunnelOrigin.Builder origin) throws IOException {
        return own(new RawClient(target.frontEnd.address(), relay))
                .ask(request(1).setHello(RawClient.hello().setTunnelOrigin(origin)));
    }

    private static PasswordKeys keys(String password) {
        return PasswordKeys.of(
                password, new PasswordSalt(ByteString.copyFromUtf8("0123456789abcdef"), PasswordSalt.ITERATIONS_MIN));
    }

    private static Permissions annWith(PasswordKeys keys) {
        return SomePermissions.withPasswords(Map.of("ann", keys.verifier()), ByteString.EMPTY);
    }

    private RawClient loggedIn(TestMember n1, PasswordKeys keys) throws Exception {
        ScramClient scram;
        try (InputStream in = Files.newInputStream(root.resolve("n1/tls.crt"))) {
            X509Certificate certificate =
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
            scram = new ScramClient("ann", ChannelBinding.of(certificate));
        }
        RawClient client = connect(n1, files().client());
        ScramClient.Proof proof = scram.prove(scram.challenge(loginStep(client, scram.first())), keys);
        proof.check(loginStep(client, proof.message()));
        return client;
    }

    private static String loginStep(RawClient client, String message) throws IOException {
        return client.ask(request(2).setLogin(LoginRequest.newBuilder().setScram(message)))
                .getLogin()
                .getScram();
    }

    private <T extends AutoCloseable> T own(T one) {
        opened.push(one);
        return one;
    }

    private CertificateDirectory files() {
        return new CertificateDirectory(root);
    }

    private LiveCertificates user(String name) throws IOException {
        return files().client(CertificateDirectory.USERS.user(name));
    }

    private LiveCertificates member(String name) throws IOException {
        return files().client(CertificateDirectory.MEMBERS.localMember(name));
    }

    private TestMember plain(String name) throws IOException {
        return own(new TestMember(name, LIMITS, null));
    }

    private TestMember secured(String name, MemberTls tls) throws IOException {
        return own(new TestMember(name, LIMITS, own(new ChannelTls(tls))));
    }

    private ServerSocket listening() throws IOException {
        return own(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
    }

    private static String link(TestMember relay, String name, TestMember target) {
        return link(relay, name, target.frontEnd.address().getPort());
    }

    /** Adds a member to the relay's configuration, and returns its address. */
    private static String link(TestMember relay, String name, int port) {
        String address = "localhost:" + port;
        relay.tunnelTargets.add(new Peer(name, address));
        return address;
    }

    private static RawClient connect(TestMember relay, LiveCertificates certificates) throws IOException {
        return new RawClient(relay.frontEnd.address(), certificates).greeted();
    }

    private RawClient through(RawClient client, String address) throws IOException {
        Response response = own(client).ask(tunnel(address));
        assertThat(response.getTunnel().hasWelcome()).as("%s", response).isTrue();
        return client;
    }

    private Error refusal(RawClient client, String address) throws IOException {
        own(client).send(tunnel(address));
        return client.refused();
    }

    private static Request.Builder tunnel(String address) {
        return request(2).setTunnel(TunnelRequest.newBuilder().setClientAddress(address));
    }

    private static String obstacle(RawClient client, String address) throws IOException {
        Request.Builder probe = tunnel(address);
        probe.getTunnelBuilder().setProbe(true);
        Response response = client.ask(probe);
        assertThat(response.hasTunnel()).as("%s", response).isTrue();
        return response.getTunnel().getObstacle();
    }

    private static String servingMember(RawClient client) throws IOException {
        return client.ask(request(3).setTerm(TermRequest.getDefaultInstance()))
                .getTerm()
                .getMemberId();
    }

    private static AccessStatus identity(RawClient client) throws IOException {
        Response response = client.ask(request(3)
                .setAccessQuery(AccessQueryRequest.newBuilder().setStatus(AccessStatusQuestion.getDefaultInstance())));
        assertThat(response.hasAccessQuery()).as("%s", response).isTrue();
        return response.getAccessQuery().getStatus();
    }

    /** Plays the other member: accepts the relay's connection, and responds to its hello. */
    private Socket welcome(ServerSocket port, Welcome.Builder welcome) throws IOException {
        Socket link = own(port.accept());
        DataInputStream in = new DataInputStream(link.getInputStream());
        Request hello = Request.parseFrom(in.readNBytes(in.readInt()));
        assertThat(hello.getHello().getTunnelOrigin().getClientAddress())
                .isEqualTo(InetAddress.getLoopbackAddress().getHostAddress());
        write(link, Response.newBuilder().setRequestId(hello.getRequestId()).setWelcome(welcome));
        return link;
    }

    private static void write(Socket link, Response.Builder response) throws IOException {
        byte[] body = response.build().toByteArray();
        DataOutputStream out = new DataOutputStream(link.getOutputStream());
        out.writeInt(body.length);
        out.write(body);
    }
}
