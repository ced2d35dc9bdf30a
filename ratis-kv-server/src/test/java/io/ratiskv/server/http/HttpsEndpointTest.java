package io.ratiskv.server.http;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.transport.tls.ChannelTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HttpsEndpointTest {
    private final String metrics = "a_metric 1\n".repeat(20_000);

    @TempDir
    Path root;

    @Test
    @Tag("extended")
    void metrics_are_served_to_any_client_with_a_certificate() throws Exception {
        CertificateDirectory files = new CertificateDirectory(root);
        try (ChannelTls tls = new ChannelTls(files.open("n1", false));
                AdminPages pages = new AdminPages(new Health(), () -> metrics);
                HttpEndpoint endpoint = open(tls, pages)) {
            int port = endpoint.address().getPort();

            assertThat(get(port, "/metrics", files.client(CertificateDirectory.USERS.user("ann")))
                            .body())
                    .isEqualTo(metrics);
            assertThat(get(port, "/livez", files.client(CertificateDirectory.USERS.user("ann")))
                            .body())
                    .contains("[+] fault: none");
            assertThat(get(port, "/metrics", files.client()).statusCode()).isEqualTo(403);
        }
    }

    @Test
    void silent_connections_do_not_lock_out_other_clients() throws Exception {
        CertificateDirectory files = new CertificateDirectory(root);
        List<Socket> silent = new ArrayList<>();
        try (ChannelTls tls = new ChannelTls(files.open("n1", false));
                AdminPages pages = new AdminPages(new Health(), () -> metrics);
                HttpEndpoint endpoint = open(tls, pages)) {
            int port = endpoint.address().getPort();
            for (int i = 0; i < HttpEndpoint.CONNECTIONS_MAX; i++) {
                silent.add(new Socket(InetAddress.getLoopbackAddress(), port));
            }

            assertThat(get(port, "/metrics", files.client(CertificateDirectory.USERS.user("ann")))
                            .statusCode())
                    .isEqualTo(200);
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    private static HttpEndpoint open(ChannelTls tls, AdminPages pages) throws IOException {
        return new HttpEndpoint(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                HttpAudience.secure(pages, tls, Optional.of(new EchoConsole())),
                BEYOND_TIMEOUT);
    }

    private static HttpResponse<String> get(int port, String path, LiveCertificates certificates)
            throws IOException, InterruptedException {
        return HttpClient.newBuilder()
                .sslContext(certificates.context(Callers.MEMBERS))
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create("https://localhost:" + port + path))
                                .timeout(TIMEOUT)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
    }
}
