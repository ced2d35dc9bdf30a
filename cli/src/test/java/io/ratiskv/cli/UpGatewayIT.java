package io.ratiskv.cli;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code up}, {@code kill} and {@code down} treat the gateways of a local cluster. */
final class UpGatewayIT {
    @TempDir
    Path directory;

    private RealKvctl kvctl;
    private int port;

    @BeforeEach
    void find_ports() throws IOException {
        kvctl = new RealKvctl(directory);
        // The client port that a second member would have.
        port = kvctl.basePort() + 1;
    }

    @AfterEach
    void stop_the_cluster() throws IOException {
        kvctl.here("down", "--wipe").expect(0);
    }

    @Test
    void gateways_are_started_restarted_and_stopped_with_the_members_until_they_are_switched_off() throws Exception {
        RealKvctl.Run first = kvctl.run(
                        "up",
                        "--nodes=1",
                        "--base-port=" + kvctl.basePort(),
                        "--gateway-port=" + port,
                        "--set=storage.min-free-bytes=0",
                        "--set=gateway.response-bytes=16MiB")
                .expect(0);
        assertThat(first.err()).contains("etcdctl --endpoints http://127.0.0.1:" + port + " put");
        assertThat(get("/metrics")).contains("ratiskv_gateway_memory_limit_bytes 1.6777216E7");

        aRefusalLeavesTheGatewayRunning();
        port++;
        assertThat(kvctl.run("up", "--gateway-port=" + port).expect(0).err()).contains("stopped the gateway of n1");
        assertThat(get("/health")).contains("true");

        assertThat(kvctl.here("kill", "n1", "--gateway").expect(0).out()).startsWith("killed the gateway of n1");
        assertThat(kvctl.run("up", "--set=gateway.thread=1").err())
                .contains("the gateway of n1 has exited", "did you mean gateway.threads?");
        assertThat(kvctl.run("up", "--set=misspelled.for-members=1").expect(0).err())
                .contains("starting the gateway of n1", "were not applied")
                .doesNotContain("starting n1");
        assertThat(get("/health")).contains("true");

        assertThat(kvctl.here("down").expect(0).out()).isEqualTo("the gateway of n1 stopped\nn1 stopped\n");
        assertThat(kvctl.cluster().resolve("n1/gateway.log")).content().contains("The gateway has stopped");
        kvctl.here("up", "--no-gateway").expect(0);
        assertThat(kvctl.here("up").expect(0).err()).doesNotContain("gateway");
    }

    private void aRefusalLeavesTheGatewayRunning() throws IOException, InterruptedException {
        Path pidFile = kvctl.cluster().resolve("n1/gateway.pid");
        String pid = Files.readString(pidFile);
        String move = "--gateway-port=" + (port + 1);
        try (ServerSocket other = new ServerSocket(port + 1, 1, InetAddress.getLoopbackAddress())) {
            assertThat(kvctl.here("up", "--gateway", move).expect(6).err())
                    .contains("port " + (port + 1) + " (for the gateway of n1) is in use")
                    .doesNotContain("stopped");
        }
        assertThat(kvctl.here("up", move).expect(6).err()).contains("cannot start gateways");
        assertThat(kvctl.run("up", move, "--foreground", "--set=gateway.thread=1")
                        .expect(6)
                        .err())
                .contains("did you mean gateway.threads?", "the running gateways were not stopped");

        kvctl.here("kill", "n1").expect(0);
        try (ServerSocket other = new ServerSocket(kvctl.basePort(), 1, InetAddress.getLoopbackAddress())) {
            assertThat(kvctl.here("up", "--no-gateway").expect(6).err()).contains("(client port of n1) is in use");
        }
        assertThat(pidFile).hasContent(pid);
    }

    @Test
    void nothing_is_started_if_the_port_of_a_gateway_is_in_use() throws IOException {
        String[] up = {"up", "--nodes=1", "--base-port=" + kvctl.basePort(), "--gateway-port=" + port};
        try (ServerSocket other = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            assertThat(kvctl.here(up).err())
                    .contains("port " + port + " (for the gateway of n1) is in use", "--gateway-port")
                    .doesNotContain("starting");
        }
        assertThat(kvctl.here("up", "--gateway-port=" + kvctl.basePort()).err()).contains("belongs to member n1");
    }

    private String get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .version(HttpClient.Version.HTTP_1_1)
                .timeout(TIMEOUT)
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
