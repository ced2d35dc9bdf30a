package io.ratiskv.release.memory;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.release.ImageFiles;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A member that the image's entry point starts in a {@link Container}, and optionally a gateway in another. */
final class Pod implements AutoCloseable {
    /** The default of the chart, which also refuses less. */
    static final long GATEWAY_BYTES = 1024 * Container.MIB;

    static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final String name;
    final Container member;
    final int port = FreePorts.consecutive(4);
    final int gatewayPort = port + 3;

    private final ImageFiles image;
    private final List<Container> containers = new ArrayList<>();
    private @Nullable Process process;

    /** @param founder null for the pod that founds the cluster; otherwise this one waits to be added */
    Pod(ImageFiles image, Path directory, long limitBytes, @Nullable Pod founder, Map<String, String> settings)
            throws IOException {
        this.image = image;
        this.name = founder == null ? "kv-0" : "kv-1";
        Map<String, String> environment = new HashMap<>(image.environment());
        environment.putAll(Map.of(
                "POD_NAME", name,
                "POD_NAMESPACE", "shop",
                "HEADLESS_SERVICE", "kv",
                "CLUSTER_ID", "memory",
                "FIRST_MEMBERS", "1",
                "DATA_DIRECTORY", directory.resolve(name + "/data").toString(),
                "KVCTL_ENDPOINTS", address(0)));
        environment.putAll(Map.of(
                "RATISKV_CLUSTER_PEERS",
                (founder == null ? "" : founder.peer() + ",") + peer(),
                "RATISKV_CLUSTER_FOUNDER_WAIT",
                "0s",
                "RATISKV_CLIENT_LISTEN",
                address(0),
                "RATISKV_RAFT_LISTEN",
                address(1),
                "RATISKV_HTTP_LISTEN",
                address(2),
                "RATISKV_BACKUP_BYTES_PER_SECOND",
                "1GiB",
                "RATISKV_RAFT_ELECTION_TIMEOUT_MIN",
                "4s",
                "RATISKV_RAFT_ELECTION_TIMEOUT_MAX",
                "5s"));
        environment.putAll(settings);
        this.member = new Container(directory.resolve(name), limitBytes, environment);
        containers.add(member);
    }

    private String peer() {
        return name + "=" + address(1) + "/" + address(0);
    }

    private String address(int offset) {
        return "127.0.0.1:" + (port + offset);
    }

    void start(String javaOptions) throws IOException {
        process = member.start(image.entryPoint(), javaOptions);
    }

    void kill() throws InterruptedException {
        if (process != null) {
            process.destroyForcibly().waitFor();
        }
    }

    void awaitReady() {
        awaitStatus(member, address(2));
    }

    Container startGateway(String javaOptions) throws IOException {
        Map<String, String> environment = new HashMap<>(image.environment());
        environment.put("RATISKV_GATEWAY_MEMBER", address(0));
        environment.put("RATISKV_GATEWAY_LISTEN", address(3));
        Container gateway =
                new Container(member.directory.resolveSibling(name + "-gateway"), GATEWAY_BYTES, environment);
        containers.add(gateway);
        gateway.start(image.command("gateway"), javaOptions);
        awaitStatus(gateway, address(3));
        return gateway;
    }

    private static void awaitStatus(Container container, String address) {
        await().atMost(TIMEOUT.multipliedBy(3))
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(() -> assertThat(get(address, "/readyz").statusCode())
                        .as(container.log())
                        .isEqualTo(200));
    }

    /** Runs {@code kvctl} in the member's container. */
    void kvctl(String... words) throws IOException, InterruptedException {
        List<String> line = new ArrayList<>(image.command("kvctl", words));
        line.add("--timeout=" + 3 * TIMEOUT.toSeconds() + "s");
        member.exec(line);
    }

    void add(Pod other) throws IOException, InterruptedException {
        await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get(other.address(2), "/livez").statusCode() == 200);
        kvctl("member", "add", other.name, "--raft=" + other.address(1), "--client=" + other.address(0));
        other.awaitReady();
    }

    KvClient client() {
        return KvClient.builder()
                .endpoints(address(0))
                .deadline(TIMEOUT.multipliedBy(3))
                .attemptTimeout(TIMEOUT)
                .withoutThrottling()
                .build();
    }

    /** Returns the sum of a metric's series. */
    long metric(String metric) {
        // The member closes a connection that is idle or slow.
        HttpResponse<String> page = await().ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get(address(2), "/metrics"), response -> response.statusCode() == 200);
        return (long) page.body()
                .lines()
                .filter(line -> line.startsWith(metric + " ") || line.startsWith(metric + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Double::sum)
                .orElseThrow();
    }

    private static HttpResponse<String> get(String address, String path) throws IOException, InterruptedException {
        return HTTP.send(
                HttpRequest.newBuilder(URI.create("http://" + address + path))
                        .timeout(TIMEOUT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Override
    public void close() {
        containers.forEach(Container::close);
    }
}
