package io.ratiskv.server.transport;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.ratiskv.protocol.AccessRequest;
import io.ratiskv.protocol.IdentifyRequest;
import io.ratiskv.protocol.Request;
import io.ratiskv.protocol.Response;
import io.ratiskv.protocol.RevokedCertificate;
import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every kind of certificate at every port of a member that asks for one. */
class CertificatesAtPortsIT {
    private static final TestCertificates MEMBERS = CertificateDirectory.MEMBERS;
    private static final TestCertificates USERS = CertificateDirectory.USERS;
    private static final Duration ENDED = Duration.ofMinutes(-1);

    @TempDir
    Path root;

    private CertificateDirectory files;
    private EmbeddedMember server;

    @BeforeEach
    void start() throws IOException, InterruptedException {
        files = new CertificateDirectory(root.resolve("files"));
        server = EmbeddedMember.startAlone(
                root.resolve("n1"), RawClient.LONG_DEADLINE, "--security.certificates=" + files.member("n1"));
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    @Test
    void a_certificate_is_accepted_only_on_the_ports_for_its_role_and_on_none_after_revocation() throws Exception {
        TestCertificates admin = USERS.user("admin");
        TestCertificates member = MEMBERS.localMember("n2");
        Map<String, TestCertificates> all = new LinkedHashMap<>();
        all.put("user", admin);
        all.put("member", member);
        all.put("user of another cluster", TestCertificates.authority("users").user("admin"));
        all.put(
                "member of another cluster",
                TestCertificates.authority("members").localMember("n2"));
        all.put("user, ended", USERS.issue(TestCertificates.ecKeys(), "CN=admin", false, ENDED));
        all.put("member, ended", MEMBERS.issue(TestCertificates.ecKeys(), "CN=n2", false, ENDED, "localhost"));
        // The same each time: whatever could be resumed is.
        Map<String, SSLContext> contexts = new LinkedHashMap<>();
        all.forEach((who, shown) -> contexts.put(who, shown.ordinaryContext(MEMBERS)));
        InetSocketAddress clients = new InetSocketAddress(InetAddress.getLoopbackAddress(), server.clientPort());
        try (RawClient administrator = new RawClient(clients, files.client(USERS.user("admin"))).greeted()) {
            await("the first user")
                    .until(() -> administrator.ask(RawClient.put(2, "a", 1)).hasPut());

            assertThat(table(contexts)).isEqualToIgnoringWhitespace("""
                user:                      clients       metrics
                member:                    clients  raft metrics
                user of another cluster:
                member of another cluster:
                user, ended:
                member, ended:
                """);

            for (TestCertificates lost : List.of(admin, member)) {
                revoke(administrator, lost);
            }
            contexts.keySet().retainAll(List.of("user", "member"));
            assertThat(table(contexts)).isEqualToIgnoringWhitespace("""
                user:
                member:
                """);
        }
    }

    private static void revoke(RawClient administrator, TestCertificates lost) throws IOException {
        Response done = administrator.ask(Request.newBuilder()
                .setRequestId(3)
                .setAccess(AccessRequest.newBuilder()
                        .setRevokeCertificate(RevokedCertificate.newBuilder()
                                .setFingerprint(ByteString.copyFrom(CertificateFingerprint.of(lost.certificate())))
                                .setNotAfterMs(Long.MAX_VALUE))));
        assertThat(done.hasAccess()).as(done.toString()).isTrue();
    }

    /** Who is served where. */
    private String table(Map<String, SSLContext> contexts) {
        StringBuilder lines = new StringBuilder();
        contexts.forEach((who, context) -> lines.append(who)
                .append(':')
                .append(isServed(server.clientPort(), context, CertificatesAtPortsIT::identify) ? " clients" : "")
                .append(isServed(server.raftPort(), context, CertificatesAtPortsIT::speakToRaft) ? " raft" : "")
                .append(isServed(server.httpsPort(), context, CertificatesAtPortsIT::getMetrics) ? " metrics" : "")
                .append('\n'));
        return lines.toString();
    }

    private interface Question {
        boolean isAnswered(SSLSocket socket) throws IOException;
    }

    private boolean isServed(int port, SSLContext context, Question question) {
        try (SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            return question.isAnswered(socket);
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean identify(SSLSocket socket) throws IOException {
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        Response last = Response.getDefaultInstance();
        for (Request.Builder request : List.of(
                Request.newBuilder().setHello(RawClient.hello()),
                Request.newBuilder().setIdentify(IdentifyRequest.getDefaultInstance()))) {
            byte[] body = request.setRequestId(1).build().toByteArray();
            out.writeInt(body.length);
            out.write(body);
            last = Response.parseFrom(in.readNBytes(in.readInt()));
        }
        return last.hasIdentify();
    }

    private static boolean speakToRaft(SSLSocket socket) throws IOException {
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
        return socket.getInputStream().read() >= 0;
    }

    private static boolean getMetrics(SSLSocket socket) throws IOException {
        socket.getOutputStream().write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), US_ASCII).equals("HTTP/1.1 200");
    }
}
