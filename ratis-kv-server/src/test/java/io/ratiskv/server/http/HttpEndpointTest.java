package io.ratiskv.server.http;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.protocol.console.MemberConsole;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HttpEndpointTest {
    private final Health health = new Health();
    private final HttpClient client = HttpClient.newHttpClient();
    private volatile String metrics = "a_metric 1\n";
    private volatile Supplier<String> scrape = () -> metrics;
    private final AdminPages pages = new AdminPages(health, () -> scrape.get());
    private final EchoConsole console = new EchoConsole();
    private HttpEndpoint endpoint;

    @BeforeEach
    void open() throws IOException {
        endpoint = open(0, true);
    }

    private HttpEndpoint open(int port, boolean isPublic) throws IOException {
        return new HttpEndpoint(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
                HttpAudience.plain(pages, isPublic, Optional.of(console)),
                BEYOND_TIMEOUT);
    }

    @AfterEach
    void close() throws IOException {
        endpoint.close();
        pages.close();
    }

    @Test
    void a_member_that_recovers_is_live_but_has_not_started() throws Exception {
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/startupz").statusCode()).isEqualTo(503);
        assertThat(get("/startupz").body()).startsWith("not ok\n[-] started: recovering");
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
    }

    @Test
    void a_probe_response_lists_the_result_of_each_check() throws Exception {
        health.started();
        health.setSource(
                source(
                        List.of(Check.of("applying", true, "entry 5 of 5")),
                        List.of(Check.of("leader", false, "none is known"), Check.of("disk", true, "has room"))),
                List.of());
        assertThat(get("/livez").body()).isEqualTo("ok\n[+] fault: none\n[+] applying: entry 5 of 5\n");
        HttpResponse<String> ready = get("/readyz");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.body()).isEqualTo("""
                        not ok
                        [+] started: clients are served
                        [-] leader: none is known
                        [+] disk: has room
                        """);
    }

    @Test
    void a_probe_returns_its_checks_as_escaped_json_on_request() throws Exception {
        health.started();
        health.setSource(source(List.of(), List.of(Check.of("disk", false, "says \"full\"\n\\o/\u0001"))), List.of());
        HttpResponse<String> ready = get("/readyz?nocache=1&format=json");
        assertThat(ready.statusCode()).isEqualTo(503);
        assertThat(ready.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(ready.body())
                .isEqualTo("{\"ok\":false,\"checks\":["
                        + "{\"name\":\"started\",\"ok\":true,\"detail\":\"clients are served\"},"
                        + "{\"name\":\"disk\",\"ok\":false,\"detail\":\"says \\\"full\\\"\\u000a\\\\o/\\u0001\"}]}\n");
    }

    @Test
    void a_member_that_stops_is_live_and_not_ready() throws Exception {
        health.started();
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        health.draining();
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(get("/livez").statusCode()).isEqualTo(200);
    }

    @Test
    void a_fatal_fault_fails_the_liveness_probe() throws Exception {
        health.fault("the log cannot be written");
        assertThat(get("/livez").statusCode()).isEqualTo(503);
        assertThat(get("/livez").body()).contains("[-] fault: the log cannot be written");
    }

    @Test
    void metrics_are_served_with_the_prometheus_content_type() throws Exception {
        HttpResponse<String> page = get("/metrics");
        assertThat(page.statusCode()).isEqualTo(200);
        assertThat(page.headers().firstValue("Content-Type")).contains("text/plain; version=0.0.4; charset=utf-8");
        assertThat(page.body()).isEqualTo("a_metric 1\n");
    }

    @Test
    void no_intermediary_caches_a_response() throws Exception {
        for (String page : List.of("/livez", "/readyz", "/startupz", "/metrics")) {
            assertThat(get(page).headers().firstValue("Cache-Control")).as(page).contains("no-store");
        }
    }

    @Test
    void a_head_request_gets_status_and_content_type() throws Exception {
        HttpRequest head = HttpRequest.newBuilder(uri("/readyz?format=json"))
                .method("HEAD", HttpRequest.BodyPublishers.noBody())
                .build();
        HttpResponse<String> answer = client.send(head, HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).isEqualTo(503);
        assertThat(answer.headers().firstValue("Content-Type")).contains("application/json");
        assertThat(answer.body()).isEmpty();
    }

    @Test
    void an_unknown_path_gets_404_and_a_post_gets_405() throws Exception {
        assertThat(get("/").statusCode()).isEqualTo(404);
        assertThat(get("/livez/more").statusCode()).isEqualTo(404);
        HttpRequest post = HttpRequest.newBuilder(uri("/livez"))
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        assertThat(client.send(post, HttpResponse.BodyHandlers.ofString()).statusCode())
                .isEqualTo(405);
    }

    @Test
    void a_failing_metrics_page_gets_500_and_does_not_affect_probes() throws Exception {
        scrape = () -> {
            throw new IllegalStateException("no");
        };
        assertThat(get("/metrics").statusCode()).isEqualTo(500);
        assertThat(get("/livez").statusCode()).isEqualTo(200);
    }

    @Test
    void excess_requests_get_503_and_the_endpoint_recovers_afterwards() throws Exception {
        CountDownLatch goOn = hangingScrapes();
        List<CompletableFuture<Integer>> answers = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            answers.add(client.sendAsync(request("/metrics"), HttpResponse.BodyHandlers.ofString())
                    .thenApply(HttpResponse::statusCode));
        }
        // Those that do not fit into the queue are refused while the others wait.
        CompletableFuture.anyOf(answers.toArray(CompletableFuture[]::new)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        goOn.countDown();
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new)).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(answers.stream().map(CompletableFuture::join)).contains(503).contains(200);
        assertThat(get("/metrics").statusCode()).isEqualTo(200);
    }

    @Test
    void blocked_scrapes_do_not_block_probes() throws Exception {
        CountDownLatch goOn = hangingScrapes();
        try (Callers scrapes = new Callers()) {
            for (int i = 0; i < 5; i++) {
                scrapes.call("GET /metrics HTTP/1.1\r\n\r\n");
            }
            assertThat(get("/livez").statusCode()).isEqualTo(200);
        }
        assertThat(goOn.getCount()).isEqualTo(1);
        goOn.countDown();
    }

    @Test
    void callers_that_send_half_a_request_do_not_block_other_responses() throws Exception {
        try (Callers slow = new Callers()) {
            for (int i = 0; i < HttpEndpoint.CONNECTIONS_MAX - 1; i++) {
                slow.call("GET /metrics HTTP/1.1\r\nHost: ");
            }
            assertThat(get("/readyz").statusCode()).isEqualTo(503);
            assertThat(get("/metrics").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void the_oldest_connection_is_closed_when_the_connection_limit_is_exceeded() throws Exception {
        try (Callers slow = new Callers()) {
            Socket oldest = slow.call("GET");
            for (int i = 0; i < HttpEndpoint.CONNECTIONS_MAX; i++) {
                slow.call("GET");
            }
            assertThat(oldest.getInputStream().read()).isEqualTo(-1);
            assertThat(get("/livez").statusCode()).isEqualTo(200);
        }
    }

    @Test
    void a_caller_that_does_not_take_its_response_does_not_block_other_responses() throws Exception {
        metrics = "a_metric 1\n".repeat(500_000);
        try (Callers slow = new Callers()) {
            for (int i = 0; i < 4; i++) {
                slow.call("GET /metrics HTTP/1.1\r\n\r\n");
            }
            assertThat(get("/metrics").body()).hasSameSizeAs(metrics);
        }
    }

    @Test
    void a_request_may_come_in_pieces() throws Exception {
        try (Callers slow = new Callers()) {
            Socket caller = slow.call("GET /li");
            for (String piece : List.of("vez HTTP/1.0\r", "\nHost: here\r\n", "\r\n")) {
                caller.getOutputStream().write(piece.getBytes(StandardCharsets.US_ASCII));
                caller.getOutputStream().flush();
            }
            assertThat(text(caller)).startsWith("HTTP/1.1 200 OK\r\n").endsWith("\r\n\r\nok\n[+] fault: none\n");
        }
    }

    @Test
    void a_client_that_has_nothing_more_to_send_still_gets_its_response() throws Exception {
        CountDownLatch goOn = hangingScrapes();
        try (Callers callers = new Callers()) {
            Socket caller = callers.call("GET /metrics HTTP/1.0\r\n\r\n");
            caller.shutdownOutput();
            Socket half = callers.call("GET /metrics");
            half.shutdownOutput();
            assertThat(text(half)).isEmpty();
            Socket withoutEnd = callers.call("GET /metrics HTTP/1.1\r\nHost: here\r\n");
            withoutEnd.shutdownOutput();
            assertThat(text(withoutEnd)).isEmpty();
            goOn.countDown();
            assertThat(text(caller)).startsWith("HTTP/1.1 200 OK").endsWith("late\n");
        }
    }

    @Test
    void input_that_is_not_a_request_gets_an_immediate_response() throws Exception {
        try (Callers wrong = new Callers()) {
            assertThat(text(wrong.call("\u0016\u0003\u0001 a greeting of TLS")))
                    .startsWith("HTTP/1.1 400")
                    .contains("without TLS");
            assertThat(text(wrong.call("GET /livez HTTP/2.0\r\n\r\n"))).startsWith("HTTP/1.1 400");
            assertThat(text(wrong.call("HELO there\r\n\r\n"))).startsWith("HTTP/1.1 400");
            assertThat(text(wrong.call("GET /livez HTTP/1.1\r\nCookie: " + "x".repeat(HttpExchange.HEAD_BYTES_MAX))))
                    .startsWith("HTTP/1.1 431");
            assertThat(text(wrong.call("POST /livez HTTP/1.1\r\nContent-Length: 9\r\n\r\nsome body")))
                    .startsWith("HTTP/1.1 405")
                    .contains("Allow: GET, HEAD\r\n");
        }
    }

    @Test
    void unauthenticated_clients_get_only_the_result_of_a_probe() throws Exception {
        endpoint.close();
        endpoint = open(0, false);

        assertThat(get("/livez").body()).isEqualTo("ok\n");
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(get("/readyz?format=json").body()).isEqualTo("not ok\n");
        assertThat(get("/metrics").statusCode()).isEqualTo(403);
    }

    @Test
    void a_port_in_use_fails_with_an_error_that_names_the_setting_and_the_port() {
        assertThatThrownBy(() -> open(endpoint.address().getPort(), true))
                .isInstanceOf(BindException.class)
                .hasMessageContaining("http.listen")
                .hasMessageContaining(Integer.toString(endpoint.address().getPort()));
    }

    @Test
    void the_console_receives_the_body_of_the_first_request_and_all_later_requests() throws Exception {
        try (Callers browsers = new Callers()) {
            String post = "POST /console/api/x HTTP/1.1\r\nContent-Length: 4\r\n\r\n";
            Socket browser = browsers.call(post + "gr\u00fc\u00df");
            assertEchoed(browser, "gr\u00fc\u00df");
            browser.getOutputStream().write((post + "more").getBytes(StandardCharsets.US_ASCII));
            assertEchoed(browser, "more");
        }
        assertThat(get("/consoles").statusCode()).isEqualTo(404);
    }

    private static void assertEchoed(Socket browser, String body) throws IOException {
        byte[] expected = (EchoConsole.HEAD + body).getBytes(StandardCharsets.ISO_8859_1);
        assertThat(browser.getInputStream().readNBytes(expected.length)).isEqualTo(expected);
    }

    @Test
    void a_port_with_the_console_accepts_its_long_request_lines_and_bare_line_feeds_only_from_probes()
            throws Exception {
        try (Callers callers = new Callers()) {
            assertEchoed(callers.call("GET /console/?key=" + "x".repeat(40_000) + " HTTP/1.1\r\n\r\n"), "");
            assertThat(text(callers.call("GET /" + "x".repeat(MemberConsole.LINE_BYTES_MAX + 1))))
                    .startsWith("HTTP/1.1 431");
            assertThat(text(callers.call("GET /console/ HTTP/1.1\n\n"))).startsWith("HTTP/1.1 400");
            assertThat(text(callers.call("GET /livez HTTP/1.0\n\n"))).startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void a_port_without_the_console_accepts_bare_line_feeds_but_no_long_request_lines() throws Exception {
        endpoint.close();
        endpoint = HttpEndpoint.open(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                HttpAudience.plain(pages, true, Optional.empty()));
        try (Callers callers = new Callers()) {
            assertThat(text(callers.call("GET /livez HTTP/1.0\n\n"))).startsWith("HTTP/1.1 200");
            assertThat(text(callers.call("GET /" + "x".repeat(HttpExchange.HEAD_BYTES_MAX + 1))))
                    .startsWith("HTTP/1.1 431");
        }
    }

    @Test
    void only_the_first_of_pipelined_requests_is_served() throws Exception {
        try (Callers callers = new Callers()) {
            assertThat(text(callers.call("HEAD /livez HTTP/1.1\r\n\r\nGET /metrics HTTP/1.1\r\n\r\n")))
                    .containsOnlyOnce("HTTP/1.1 ")
                    .endsWith("\r\n\r\n");
        }
    }

    @Test
    void open_consoles_take_no_connection_from_probes() throws Exception {
        try (Callers browsers = new Callers()) {
            Socket first = browsers.call("GET /console/ HTTP/1.1\r\n\r\n");
            for (int i = 0; i < 2 * HttpEndpoint.CONNECTIONS_MAX; i++) {
                browsers.call("GET /console/ HTTP/1.1\r\n\r\n").getInputStream().read();
            }
            assertThat(get("/livez").statusCode()).isEqualTo(200);
            assertThat(first.getInputStream().read()).isEqualTo('H');
        }
    }

    @Test
    void metrics_get_403_while_hidden_and_are_served_again_afterwards() throws Exception {
        assertThat(get("/metrics").statusCode()).isEqualTo(200);
        pages.hide(true);
        assertThat(get("/metrics").statusCode()).isEqualTo(403);
        pages.hide(false);
        assertThat(get("/metrics").statusCode()).isEqualTo(200);
    }

    @Test
    void the_console_is_closed_without_tls_once_the_cluster_is_secured() throws Exception {
        pages.hide(true);

        assertThat(get("/console/").statusCode()).isEqualTo(403);
        assertThat(get("/console/").body()).contains("served over HTTPS");
    }

    /** Blocks every scrape until the returned latch is counted down. */
    private CountDownLatch hangingScrapes() {
        CountDownLatch goOn = new CountDownLatch(1);
        scrape = () -> {
            try {
                assertThat(goOn.await(BEYOND_TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return "late\n";
        };
        return goOn;
    }

    /** Callers that send anything, and are gone at the end. */
    private final class Callers implements AutoCloseable {
        private final List<Socket> sockets = new ArrayList<>();

        Socket call(String words) throws IOException {
            Socket socket = new Socket(
                    endpoint.address().getAddress(), endpoint.address().getPort());
            sockets.add(socket);
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            socket.getOutputStream().write(words.getBytes(StandardCharsets.ISO_8859_1));
            return socket;
        }

        @Override
        public void close() throws IOException {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    private static String text(Socket caller) throws IOException {
        return new String(caller.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private static Health.Source source(List<Check> liveness, List<Check> readiness) {
        return new Health.Source() {
            @Override
            public List<Check> liveness() {
                return liveness;
            }

            @Override
            public List<Check> readiness() {
                return readiness;
            }
        };
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return client.send(request(path), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest request(String path) {
        return HttpRequest.newBuilder(uri(path)).timeout(TIMEOUT).build();
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + endpoint.address().getPort() + path);
    }
}
