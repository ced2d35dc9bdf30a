package io.ratiskv.gateway;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.testing.compat.Surface;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

class GatewayCompatibilityTest {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Accepts the gateway's connections and never responds. */
    private static ServerSocket member;

    private static Gateway gateway;
    private static String address;

    @BeforeAll
    static void start() throws IOException {
        member = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        String host = member.getInetAddress().getHostAddress();
        try (ServerSocket free = new ServerSocket(0, 1, member.getInetAddress())) {
            address = host + ":" + free.getLocalPort();
        }
        // With one thread, a request is recorded in the metrics before the next one is served.
        List<String> arguments = List.of(
                "--gateway.member=" + host + ":" + member.getLocalPort(),
                "--gateway.listen=" + address,
                "--gateway.threads=1");
        gateway = Gateway.start(GatewaySettings.read(arguments, Map.of(), Long.MAX_VALUE));
    }

    @AfterAll
    static void stop() throws IOException {
        member.close();
        gateway.close();
    }

    @Test
    void a_gateway_accepts_every_released_setting_and_requires_no_new_one() throws IOException {
        Surface settings = new Surface("settings");
        for (Setting<?> setting : GatewaySettings.DECLARED) {
            settings.add(setting.key());
            if (setting.defaultValue().isEmpty()) {
                settings.addRequirement("a gateway starts", setting.key());
            }
        }
        Surface.literals("io/ratiskv/gateway/GatewayMain.java", "--?[A-Za-z-]+").forEach(settings::add);

        settings.assertCompatible();
    }

    @Test
    void a_gateway_serves_every_released_probe_and_prefix() throws Exception {
        Surface routes = new Surface("routes");
        // A route rejects the wrong method with 405 before it contacts the member. Other paths get 404.
        for (String path : Surface.literals("io/ratiskv/gateway/probes", "/[a-z/]+")) {
            if (send("DELETE", path).statusCode() == 405) {
                routes.add("GET " + path);
            }
        }
        for (String prefix : List.of("/v3", "/v3alpha", "/v3beta")) {
            if (send("DELETE", prefix + "/kv/range").statusCode() == 405) {
                routes.add("etcd's JSON methods below " + prefix);
            }
        }

        routes.assertCompatible();
    }

    @Test
    void a_probe_accepts_every_released_method() throws Exception {
        Surface probes = new Surface("probes");
        for (String path : Surface.literals("io/ratiskv/gateway/probes", "/[a-z/]+")) {
            for (String method : List.of("GET", "HEAD")) {
                // With this parameter, a probe does not wait for the member.
                int status = send(method, path + "?serializable=true").statusCode();
                if (status == 200 || status == 503) {
                    probes.add(method + " " + path);
                }
            }
        }

        probes.assertCompatible();
    }

    @Test
    void a_gateway_has_every_released_metric_and_label() throws Exception {
        // The first request of each API registers its timer.
        send("GET", "/v1/openapi.json");
        send("POST", "/v3/auth/enable");
        Surface metrics = new Surface("metrics");
        metrics.addMetrics(send("GET", "/metrics").body());

        metrics.assertCompatible();
    }

    private HttpResponse<String> send(String method, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(TIMEOUT)
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }
}
