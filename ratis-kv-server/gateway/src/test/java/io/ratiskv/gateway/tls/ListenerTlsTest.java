package io.ratiskv.gateway.tls;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.testing.tls.TestCertificates;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListenerTlsTest {
    private final TestCertificates members = TestCertificates.authority("members");
    private final TestCertificates users = TestCertificates.authority("users");
    private final Vertx vertx = Vertx.vertx();

    @TempDir
    Path files;

    private ListenerTls tls;
    private int port;

    private record Handshake(Certificate certificate, String protocol) {}

    @BeforeEach
    void listen() throws IOException, TimeoutException {
        members.localMember("n1").writeOwn(files);
        TestCertificates.writeMembersCa(files, members);
        TestCertificates.writeUsersCa(files, users);
        tls = ListenerTls.open(files);
        HttpServerOptions options = new HttpServerOptions().setHost("127.0.0.1").setPort(0);
        tls.secure(options, vertx);
        port = vertx.createHttpServer(options)
                .requestHandler(request -> request.response().end())
                .listen()
                .await(TIMEOUT.toSeconds(), SECONDS)
                .actualPort();
    }

    @AfterEach
    void close() throws TimeoutException {
        vertx.close().await(TIMEOUT.toSeconds(), SECONDS);
    }

    @Test
    void both_versions_of_tls_negotiate_both_versions_of_http() throws IOException {
        for (String version : new String[] {"TLSv1.2", "TLSv1.3"}) {
            assertThat(connect(users, version, "h2").protocol()).isEqualTo("h2");
            assertThat(connect(users, version, "http/1.1").protocol()).isEqualTo("http/1.1");
        }
    }

    @Test
    void replaced_files_are_used_for_new_connections() throws IOException {
        TestCertificates next = TestCertificates.authority("next users");
        assertThatThrownBy(() -> connect(next, "TLSv1.2", "h2")).isInstanceOf(IOException.class);
        TestCertificates renewed = members.localMember("n1").writeOwn(files);
        TestCertificates.writeUsersCa(files, next);

        // Files count once two checks have found them equal.
        tls.reload();
        tls.reload();

        assertThat(connect(next, "TLSv1.2", "h2").certificate()).isEqualTo(renewed.certificate());
    }

    @Test
    void an_http_1_0_request_is_served_over_tls() throws IOException {
        SSLContext client = users.user("ann").ordinaryContext(members);
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write("GET /readyz HTTP/1.0\r\n\r\n".getBytes(UTF_8));

            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.0 200");
        }
    }

    @Test
    void no_session_is_resumed_after_the_files_were_replaced() throws IOException {
        SSLContext client = users.user("ann").ordinaryContext(members);
        connect(client, "TLSv1.2", "h2");
        TestCertificates renewed = members.localMember("n1").writeOwn(files);

        tls.reload();
        tls.reload();

        assertThat(connect(client, "TLSv1.2", "h2").certificate()).isEqualTo(renewed.certificate());
    }

    @Test
    void missing_files_are_reported_with_the_setting() {
        assertThatThrownBy(() -> ListenerTls.open(files.resolve("absent")))
                .hasMessageContainingAll("security.certificates", "absent");
    }

    private Handshake connect(TestCertificates authority, String version, String protocol) throws IOException {
        return connect(authority.user("ann").ordinaryContext(members), version, protocol);
    }

    private Handshake connect(SSLContext client, String version, String protocol) throws IOException {
        try (SSLSocket socket = (SSLSocket) client.getSocketFactory().createSocket("127.0.0.1", port)) {
            SSLParameters parameters = new SSLParameters(null, new String[] {version});
            parameters.setApplicationProtocols(new String[] {protocol});
            socket.setSSLParameters(parameters);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.startHandshake();
            return new Handshake(socket.getSession().getPeerCertificates()[0], socket.getApplicationProtocol());
        }
    }
}
