package io.ratiskv.server.raft;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.tls.CertificateFingerprint;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.protocol.tls.MemberNames;
import io.ratiskv.protocol.tls.UserNames;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.tls.MemberTls;
import io.ratiskv.testing.tls.TestCertificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members whose Rafts know each other by certificates with different kinds of keys, over real Ratis. */
class RaftTlsIT {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Map<String, String> KEYS = Map.of("n1", "secp256r1", "n2", "Ed25519", "n3", "secp521r1");
    private static final byte[] HTTP_2 = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    @TempDir
    Path root;

    private CertificateDirectory files;
    private LocalGroup group;
    private final Map<String, MemberTls> certificates = new HashMap<>();

    @BeforeEach
    void create() throws IOException {
        files = new CertificateDirectory(root.resolve("files"));
        group = new LocalGroup(root, 3);
    }

    @AfterEach
    void stop() throws Exception {
        group.close();
    }

    private void start(boolean acceptsPlaintext) throws IOException {
        for (String id : IDS) {
            Path own = files.member(id);
            CertificateDirectory.MEMBERS
                    .localMember(id, TestCertificates.keys(KEYS.get(id)))
                    .writeOwn(own);
            MemberTls tls =
                    MemberTls.open(own, MemberNames.of(anybody -> true), UserNames.COMMON_NAME, acceptsPlaintext);
            certificates.put(id, tls);
            group.give(id, tls);
            group.start(id);
        }
    }

    private long term() {
        return group.member(group.leader()).log().status().term();
    }

    /** As {@code RaftLinks} of each member has it done after certificates were replaced. */
    private void reconnectAll() throws Exception {
        CompletableFuture.allOf(IDS.stream()
                        .map(from -> CompletableFuture.runAsync(() ->
                                IDS.stream().filter(to -> !from.equals(to)).forEach(group.member(from)::reconnect)))
                        .toArray(CompletableFuture[]::new))
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private Path filesOf(String id) {
        return root.resolve("files").resolve(id);
    }

    /** Puts continue meanwhile, so that the loss of a connection would be noticed. */
    private void takeFiles(List<String> ids) throws Exception {
        for (String id : ids) {
            CertificateDirectory.reload(certificates.get(id));
            group.put("one by one", 10);
        }
    }

    /** Certificates of the next CA, which is trusted in addition to the old one. */
    private void exchangeCertificates(List<String> ids, TestCertificates next) throws Exception {
        for (String id : ids) {
            TestCertificates.writeMembersCa(filesOf(id), CertificateDirectory.MEMBERS, next);
        }
        takeFiles(ids);
        for (String id : ids) {
            next.localMember(id).writeOwn(filesOf(id));
        }
        takeFiles(ids);
    }

    @Test
    @Tag("soak")
    void certificates_and_their_authority_are_exchanged_without_losing_the_leader() throws Exception {
        start(false);
        group.put("before", 10);
        long term = term();
        TestCertificates next = TestCertificates.authority("members");

        exchangeCertificates(IDS, next);
        reconnectAll();
        try (ReceivedEntries received = new ReceivedEntries()) {
            received.awaitDirect(group, IDS.size() - 1);
        }
        for (String id : IDS) {
            TestCertificates.writeMembersCa(filesOf(id), next);
        }
        takeFiles(IDS);

        assertThat(term()).isEqualTo(term);
        assertThat(group.faults).isEmpty();
    }

    @Test
    @Tag("soak")
    void a_connection_that_was_not_reopened_in_time_is_closed_without_losing_the_leader() throws Exception {
        start(false);
        long term = term();
        TestCertificates next = TestCertificates.authority("members");
        exchangeCertificates(IDS, next);
        for (String id : IDS) {
            TestCertificates.writeMembersCa(filesOf(id), next);
        }
        takeFiles(IDS);

        assertThat(term()).isEqualTo(term);
    }

    @Test
    void a_leader_whose_certificate_authority_is_no_longer_trusted_is_replaced() throws Exception {
        start(false);
        String old = group.leader();
        List<String> others = IDS.stream().filter(id -> !id.equals(old)).toList();
        TestCertificates next = TestCertificates.authority("members");
        exchangeCertificates(others, next);
        for (String id : others) {
            TestCertificates.writeMembersCa(filesOf(id), next);
            CertificateDirectory.reload(certificates.get(id));
        }

        await("another leader")
                .until(() -> others.stream()
                        .anyMatch(id -> group.member(id).log().status().leaderReady()));
    }

    @Test
    void entries_use_direct_connections_with_tls() throws Exception {
        group.electOnlyN1();
        try (ReceivedEntries received = new ReceivedEntries()) {
            start(false);
            received.awaitDirect(group, IDS.size() - 1);
        }
    }

    @Test
    void a_peer_that_is_not_a_member_is_refused() throws Exception {
        start(false);
        int port = group.raftPort(group.leader());

        try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), port)) {
            plain.getOutputStream().write(HTTP_2);
            assertThat(isClosed(plain)).isTrue();
        }
        LiveCertificates ann = files.client(CertificateDirectory.USERS.user("ann"));
        LiveCertificates foreign =
                files.client(TestCertificates.authority("members").localMember("n1"));
        assertThatThrownBy(() -> talk(port, ann)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> talk(port, foreign)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> talk(port, files.client())).isInstanceOf(IOException.class);
        assertThat(talk(port, files.client(CertificateDirectory.MEMBERS.localMember("n4"))))
                .isNotNegative();
    }

    @Test
    void requiring_permissions_closes_plaintext_connections_and_rejects_new_ones() throws Exception {
        start(true);
        String id = group.leader();
        int port = group.raftPort(id);
        try (Socket before = new Socket(InetAddress.getLoopbackAddress(), port)) {
            before.getOutputStream().write(HTTP_2);
            before.setSoTimeout((int) TIMEOUT.toMillis());
            assertThat(before.getInputStream().read()).isNotNegative();

            certificates.get(id).require(true);

            // Returns at the end of the connection only.
            assertThat(before.getInputStream().readAllBytes()).isNotNull();
        }
        try (Socket after = new Socket(InetAddress.getLoopbackAddress(), port)) {
            after.setSoTimeout((int) TIMEOUT.toMillis());
            after.getOutputStream().write(HTTP_2);
            assertThat(isClosed(after)).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void a_member_whose_certificate_is_revoked_gets_no_entries_any_more() throws Exception {
        start(false);
        group.put("before", 10);
        String leader = group.leader();
        String lost = IDS.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
        byte[] fingerprint;
        try (InputStream file = Files.newInputStream(filesOf(lost).resolve("tls.crt"))) {
            fingerprint = CertificateFingerprint.of(
                    (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(file));
        }

        certificates.get(leader).check().refuse(shown -> Arrays.equals(shown, fingerprint));
        assertThat(certificates.get(leader).check().revokedMembers()).isEqualTo(1);
        group.member(leader).reconnect(lost);

        await("silence")
                .until(() -> group.member(leader).silences().get(lost) > 3 * LocalGroup.ELECTION_TIMEOUT.toMillis());
        group.put("after", 10);
        assertThat(group.leader()).isEqualTo(leader);
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    /** Returns the first byte of the member's response; fails if the member refuses the certificate. */
    private static int talk(int port, LiveCertificates certificates) throws IOException {
        try (SSLSocket socket = (SSLSocket) certificates
                .context(Callers.MEMBERS)
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), port)) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {"h2"});
            socket.setSSLParameters(parameters);
            socket.getOutputStream().write(HTTP_2);
            return socket.getInputStream().read();
        }
    }

    @Test
    @Tag("soak")
    void plaintext_connections_switch_to_tls_without_an_election() throws Exception {
        start(true);
        group.put("plain", 10);
        long term = term();

        IDS.forEach(id -> group.member(id).dialWithTls(true));
        reconnectAll();
        group.put("with TLS", 10);

        assertThat(term()).isEqualTo(term);
        String leader = group.leader();
        String strict =
                IDS.stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
        group.stop(strict);
        group.give(strict, files.open(strict, false));
        group.start(strict);
        group.put("again", 10);
        await(strict + ", which accepts nothing else")
                .until(() -> group.member(strict).log().status().appliedIndex()
                        >= group.member(leader).log().status().commitIndex());
    }
}
