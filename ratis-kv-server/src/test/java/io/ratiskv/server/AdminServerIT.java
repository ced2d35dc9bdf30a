package io.ratiskv.server;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.server.transport.OneRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two members over real Ratis, of which one alone is no majority. */
class AdminServerIT {
    private static final Pattern NAME = Pattern.compile("^\\| `([a-z0-9_]+)` \\| ([a-z]+) ", Pattern.MULTILINE);

    @TempDir
    Path root;

    private final HttpClient client = HttpClient.newHttpClient();
    private EmbeddedCluster cluster;

    @BeforeEach
    void start_two() throws Exception {
        cluster = EmbeddedCluster.of(root, 2).start();
    }

    @AfterEach
    void stop() throws Exception {
        cluster.close();
    }

    @Test
    void a_member_without_a_majority_is_live_and_becomes_ready_when_the_majority_returns() throws Exception {
        await().until(() -> status(0, "/readyz") == 200 && status(1, "/readyz") == 200);
        cluster.member(1).stop();
        await().until(() -> body(0, "/readyz").contains("[-] leader: none is known"));
        assertThat(status(0, "/livez")).isEqualTo(200);
        assertThat(status(0, "/startupz")).isEqualTo(200);
        cluster.member(1).start();
        await().until(() -> status(0, "/readyz") == 200);
    }

    @Test
    void a_running_member_reports_every_documented_metric_except_those_of_rare_events() throws Exception {
        await().until(() -> status(0, "/readyz") == 200 && status(1, "/readyz") == 200);
        Map<String, String> described = NAME.matcher(Files.readString(Path.of("..", "docs", "reference", "metrics.md")))
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2)));
        assertThat(described).hasSizeGreaterThan(80);
        // Most metrics of queues have a value for each queue.
        await().until(() -> OneRequest.defineQueue(cluster.member(0).clientPort(), "orders")
                || OneRequest.defineQueue(cluster.member(1).clientPort(), "orders"));
        // What only happens in trouble, is only counted once it has happened, or needs certificates.
        Set<String> rare = Set.of(
                "ratiskv_certificate_remaining_seconds",
                "ratiskv_certificate_lifetime_seconds",
                "ratiskv_certificate_user_remaining_seconds",
                "ratiskv_certificate_user_lifetime_seconds",
                "ratiskv_certificate_revocation_list_remaining_seconds",
                "ratiskv_certificate_refused_handshakes_total",
                "ratiskv_jwt_keys_age_seconds",
                "ratiskv_jwt_refused_tokens_total",
                "ratiskv_limit_largest_user_state",
                "ratiskv_queue_blocking_ratio",
                "ratiskv_queue_orphaned_queues",
                "ratiskv_queue_unrouted_age_seconds",
                "ratiskv_queue_unrouted_messages_total",
                "ratiskv_queue_withheld_messages",
                "ratiskv_quota_refused_requests_total",
                "ratiskv_quota_used_ratio",
                "ratiskv_transport_refused_requests_total",
                "ratis_grpc_inconsistent_messages_total",
                "ratis_grpc_timed_out_messages_total");
        await().untilAsserted(() -> {
            Set<String> missing = new TreeSet<>(described.keySet());
            missing.removeAll(rare);
            for (int i = 0; i < 2; i++) {
                body(i, "/metrics")
                        .lines()
                        .filter(line -> !line.startsWith("#") && !line.endsWith(" NaN"))
                        .map(line -> line.replaceAll("[ {].*", ""))
                        .forEach(name -> missing.removeAll(List.of(name, name.replaceAll("_(bucket|count|sum)$", ""))));
            }
            assertThat(missing).isEmpty();
        });
    }

    @Test
    void a_member_serves_clients_although_its_default_http_port_is_in_use() throws Exception {
        try (EmbeddedMember member = EmbeddedMember.alone(root.resolve("alone"));
                ServerSocket taken = new ServerSocket(member.httpPort(), 1, InetAddress.getLoopbackAddress())) {
            member.start();

            await().untilAsserted(() -> assertThat(OneRequest.defineQueue(member.clientPort(), "orders"))
                    .isTrue());
        }
    }

    private int status(int i, String path) throws IOException, InterruptedException {
        return get(i, path).statusCode();
    }

    private String body(int i, String path) throws IOException, InterruptedException {
        return get(i, path).body();
    }

    private HttpResponse<String> get(int i, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + cluster.member(i).httpEndpoint() + path);
        return client.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofString());
    }
}
