package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.client.Admin;
import io.ratiskv.client.AsyncAdmin;
import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.Member;
import io.ratiskv.client.MemberFigures;
import io.ratiskv.client.MemberRole;
import io.ratiskv.client.MemberStatus;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.memory.MemoryAdmin;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests from which port of a member {@code doctor}, {@code top} and {@code plan --measure} read the metrics. */
final class MetricsPortTest {
    private static final String DOCTOR = "doctor";
    private static final String TOP = "top --once --interval=1ms";
    private static final String PLAN = "plan --measure --for=1ms";
    private static final String METRICS = """
            ratiskv_member_info{member="n1"} 1
            ratiskv_member_wall_clock_seconds 1
            ratiskv_raft_ready_leader_state 1
            """;

    private final HttpServer http;
    private final String endpoint;
    private final AtomicInteger httpRequests = new AtomicInteger();
    private volatile String onHttpPort = METRICS;
    private Supplier<String> onClientPort = () -> METRICS;

    @TempDir
    Path directory;

    MetricsPortTest() throws IOException {
        http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/", exchange -> {
            httpRequests.incrementAndGet();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(onHttpPort.getBytes(UTF_8));
            exchange.close();
        });
        http.start();
        // The client is a fake, so nothing connects to this address.
        endpoint = "127.0.0.1:" + (http.getAddress().getPort() - 200);
    }

    @AfterEach
    void stop() {
        http.stop(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {DOCTOR, TOP, PLAN})
    void the_http_port_is_not_used_if_the_client_port_provides_the_metrics(String command) {
        assertHasRead(kvctl(command));
        assertThat(httpRequests).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {DOCTOR, TOP, PLAN})
    void a_member_without_metrics_on_its_client_port_is_read_through_its_http_port(String command) {
        onClientPort = () -> "";

        assertHasRead(kvctl(command));
    }

    @ParameterizedTest
    @ValueSource(strings = {DOCTOR, TOP, PLAN})
    void a_user_without_the_grant_reads_metrics_that_are_public_on_the_http_port(String command) {
        onClientPort = () -> {
            throw new PermissionDeniedException("requires 'observe'", null);
        };

        assertHasRead(kvctl(command));
    }

    @ParameterizedTest
    @ValueSource(strings = {DOCTOR, TOP, PLAN})
    void the_http_option_selects_the_http_port(String command) {
        assertHasRead(kvctl(command + " --http=127.0.0.1:" + http.getAddress().getPort()));
        assertThat(httpRequests).hasPositiveValue();
    }

    @Test
    void plan_reports_a_missing_grant_as_a_rejection_if_the_http_port_has_no_metrics() {
        onClientPort = () -> {
            throw new PermissionDeniedException("requires 'observe'", null);
        };
        onHttpPort = "";

        assertThat(kvctl(PLAN).expect(5).err()).contains("requires 'observe'").doesNotContain("no member serves");
    }

    @Test
    void the_diagnosis_is_incomplete_if_neither_port_provides_the_metrics() {
        onClientPort = () -> "";
        onHttpPort = "";

        Run doctor = kvctl("doctor -o json");

        assertThat(doctor.out()).contains("\"unread\":1", "serves no metrics at " + endpoint + " or http://", "--http");
        assertThat(doctor.err()).contains("the diagnosis is incomplete: could not read n1");
    }

    @Test
    void the_diagnosis_is_incomplete_if_the_metrics_are_those_of_another_member() {
        onClientPort = () -> "";
        onHttpPort = METRICS.replace("n1", "n2");

        assertThat(kvctl(DOCTOR).err()).contains("the diagnosis is incomplete: could not read n1");
    }

    private static void assertHasRead(Run run) {
        assertThat(run.out()).as(run.err()).isNotEmpty();
        assertThat(run.out() + run.err()).doesNotContain("incomplete", "no metrics", "no member has shown");
    }

    private Run kvctl(String command) {
        Map<String, String> environment = Map.of("HOME", directory.toString(), "KVCTL_ENDPOINTS", endpoint);
        String[] words = (command + " --timeout=" + TIMEOUT_TEXT).split(" ", -1);
        return TestConsole.run(directory, environment, "", access -> new FakeMember(), words);
    }

    /** Reports no leader, so that {@code doctor} sends no other requests. */
    private final class FakeMember extends MemoryKv {
        private final MemberStatus status =
                MemoryAdmin.status("n1", MemberRole.FOLLOWER, "", List.of(new Member("n1", "n1:7200", endpoint)));

        @Override
        public AsyncKvClient async() {
            AsyncAdmin admin = only(AsyncAdmin.class, "status", ignored -> CompletableFuture.completedFuture(status));
            return only(AsyncKvClient.class, "admin", ignored -> admin);
        }

        @Override
        public Admin admin() {
            return only(
                    Admin.class,
                    "figures",
                    ignored -> new MemberFigures(status, onClientPort.get(), List.of(), List.of()));
        }
    }
}
