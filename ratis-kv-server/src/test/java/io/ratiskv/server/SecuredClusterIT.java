package io.ratiskv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.protocol.tls.LiveCertificates.Callers;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.tls.CertificateDirectory;
import io.ratiskv.server.transport.OneRequest;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members of one cluster, which are given certificates while they run. */
class SecuredClusterIT {
    private static final int SIZE = 3;

    @TempDir
    Path root;

    private final List<String> faults = new CopyOnWriteArrayList<>();
    private EmbeddedCluster cluster;
    private CertificateDirectory files;

    @BeforeEach
    void prepare() {
        cluster = EmbeddedCluster.numberedFrom(0, root, SIZE);
        // With host names, which the certificates must match.
        String peers = "--cluster.peers=" + cluster.peers().replace("127.0.0.1", "localhost");
        cluster.members()
                .forEach(member -> member.set(peers).onFault((sentence, cause) -> faults.add(sentence + " " + cause)));
        files = new CertificateDirectory(root.resolve("files"));
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    private void restart(int i, String... security) throws IOException, InterruptedException {
        cluster.member(i).restart(security);
    }

    private String certificates(int i) throws IOException {
        return "--security.certificates=" + files.member("n" + i);
    }

    /** Any member that leads takes it. */
    private void put(@Nullable LiveCertificates certificates, String key) {
        await(key)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> IntStream.range(0, SIZE).anyMatch(i -> written(i, certificates, key)));
    }

    private boolean written(int i, @Nullable LiveCertificates certificates, String key) {
        try {
            return OneRequest.put(cluster.member(i).clientPort(), certificates, key);
        } catch (IOException | AssertionError notHere) {
            return false;
        }
    }

    @Test
    void a_running_cluster_is_given_certificates_and_finally_refuses_unauthenticated_clients() throws Exception {
        for (int i = 0; i < SIZE; i++) {
            restart(i);
        }
        put(null, "plain");
        for (int i = 0; i < SIZE; i++) {
            restart(i, certificates(i), "--security.accept-plaintext=true");
            put(null, "plain, while n" + i + " has certificates");
        }
        LiveCertificates ann = files.client(CertificateDirectory.USERS.user("ann"));
        put(ann, "with TLS");
        assertThat(metrics("http", cluster.member(0).httpPort(), ann)).isEqualTo(200);

        for (int i = 0; i < SIZE; i++) {
            restart(i, certificates(i));
            put(ann, "while n" + i + " needs TLS");
        }

        assertThat(IntStream.range(0, SIZE).anyMatch(i -> written(i, null, "no more")))
                .isFalse();
        assertThat(metrics("http", cluster.member(0).httpPort(), ann)).isEqualTo(403);
        assertThat(metrics("https", cluster.member(0).httpsPort(), ann)).isEqualTo(200);
        assertThat(metrics("https", cluster.member(0).httpsPort(), files.client()))
                .isEqualTo(403);
        assertThat(faults).isEmpty();
    }

    @Test
    @Tag("soak")
    void members_that_still_accept_plaintext_find_each_other_again_once_permissions_are_required() throws Exception {
        for (int i = 0; i < SIZE; i++) {
            restart(i, certificates(i));
        }
        LiveCertificates admin = files.client(CertificateDirectory.USERS.user("admin"));
        put(admin, "required from the start");

        for (int i = 0; i < SIZE; i++) {
            restart(i, certificates(i), "--security.accept-plaintext=true");
            put(admin, "after a restart of n" + i);
        }
        cluster.close();
        for (int i = 0; i < SIZE; i++) {
            restart(i, certificates(i), "--security.accept-plaintext=true");
        }
        put(admin, "after a restart of all");
        assertThat(faults).isEmpty();
    }

    private int metrics(String scheme, int port, LiveCertificates certificates)
            throws IOException, InterruptedException {
        HttpClient client = HttpClient.newBuilder()
                .sslContext(certificates.context(Callers.MEMBERS))
                .build();
        URI page = URI.create(scheme + "://localhost:" + port + "/metrics");
        return client.send(HttpRequest.newBuilder(page).build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void a_member_whose_certificates_cannot_be_used_does_not_start() throws Exception {
        Process member = Jvms.process(
                        KvServerMain.class,
                        List.of(),
                        "--member.id=n1",
                        "--cluster.id=test",
                        "--member.data-directory=" + root.resolve("n1"),
                        "--cluster.peers=" + cluster.peers(),
                        "--security.certificates=" + root.resolve("nowhere"))
                .redirectErrorStream(true)
                .start();
        String said = new String(member.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertThat(member.waitFor()).as(said).isEqualTo(2);
        assertThat(said).contains("security.certificates: " + root.resolve("nowhere") + " does not exist");
    }
}
