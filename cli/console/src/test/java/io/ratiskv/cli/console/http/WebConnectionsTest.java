package io.ratiskv.cli.console.http;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SubmissionPublisher;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class WebConnectionsTest {
    private final BlockingQueue<WebRequest> requests = new LinkedBlockingQueue<>();
    private final SubmissionPublisher<String> events = new SubmissionPublisher<>();
    private final List<Socket> browsers = new ArrayList<>();
    private final WebConnections connections = new WebConnections(this::answer);
    private WebPort port;

    private CompletableFuture<WebResponse> answer(WebRequest request) {
        requests.add(request);
        return CompletableFuture.supplyAsync(() -> switch (request.path()) {
            case "/events" -> WebResponse.stream(events);
            case "/fault" -> throw new IllegalStateException("broken on purpose");
            default -> WebResponse.json(200, "\"" + request.path() + " " + new String(request.body(), UTF_8) + "\"");
        });
    }

    @BeforeEach
    void open() throws IOException {
        port = WebPort.open(0, connections);
    }

    @AfterEach
    void close() throws IOException {
        for (Socket browser : browsers) {
            browser.close();
        }
        port.close();
    }

    @Test
    void a_connection_serves_pipelined_requests_in_order() throws Exception {
        Socket browser = call("POST /a%20b?x=%C3%BC&x=2 HTTP/1.1\r\nHost: h\r\nCONTENT-LENGTH: 2\r\n\r\nhi"
                + "GET /second HTTP/1.1\r\nHost: h\r\n\r\nGET /third HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n");

        assertThat(text(browser)).containsSubsequence("\"/a b hi\"", "HTTP/1.1 200", "\"/second \"", "\"/third \"");
        WebRequest first = requests.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(first.query()).containsEntry("x", "ü");
        assertThat(first.header("host")).isEqualTo("h");
        assertThat(first.peer()).isEqualTo("127.0.0.1");
    }

    @Test
    void incomplete_requests_do_not_block_other_connections() throws Exception {
        for (int i = 0; i < 50; i++) {
            call("POST /slow HTTP/1.1\r\nContent-Length: 100\r\n\r\nhalf");
        }
        Socket late = call("GET /fa");
        assertThat(text(call("GET /whole HTTP/1.0\r\n\r\n"))).startsWith("HTTP/1.1 200");
        late.getOutputStream().write("st HTTP/1.0\r\n\r\n".getBytes(UTF_8));
        assertThat(text(late)).contains("\"/fast \"");
    }

    @Test
    void an_oversized_body_or_header_is_rejected_before_it_reaches_the_handler() throws Exception {
        assertThat(text(call("POST /x HTTP/1.1\r\nContent-Length: " + (WebConnections.BODY_BYTES_MAX + 1)
                        + "\r\nConnection: close\r\n\r\n")))
                .startsWith("HTTP/1.1 413");
        assertThat(text(call("GET /x HTTP/1.1\r\nA: " + "x".repeat(WebConnections.HEAD_BYTES_MAX) + "\r\n\r\n")))
                .startsWith("HTTP/1.1 400");
        assertThat(requests).isEmpty();
    }

    @Test
    void a_handler_exception_returns_500_without_details() throws Exception {
        assertThat(text(call("GET /fault HTTP/1.1\r\n\r\n")))
                .startsWith("HTTP/1.1 500")
                .doesNotContain("on purpose");
    }

    @Test
    void server_sent_events_are_streamed_until_the_publisher_closes() throws Exception {
        Socket browser = call("GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
        requests.take();
        await().until(events::hasSubscribers);
        events.submit("data: 1\n\n");
        events.submit("data: 2\n\n");
        events.close();
        assertThat(text(browser))
                .contains("text/event-stream", "X-Accel-Buffering: no", "no-transform")
                .containsSubsequence("data: 1\n\n", "data: 2\n\n")
                .endsWith("0\r\n\r\n");
    }

    @Test
    void an_http_1_0_client_gets_events_without_chunked_encoding() throws Exception {
        Socket proxy = call("GET /events HTTP/1.0\r\n\r\n");
        await().until(events::hasSubscribers);
        events.submit("data: 1\n\n");
        events.close();
        assertThat(text(proxy)).doesNotContain("chunked").endsWith("\r\n\r\ndata: 1\n\n");
    }

    @Test
    void a_disconnect_cancels_the_event_subscription() throws Exception {
        Socket browser = call("GET /events HTTP/1.1\r\nHost: h\r\n\r\n");
        requests.take();
        assertThat(browser.getInputStream().read()).isEqualTo('H');
        await().until(events::hasSubscribers);
        browser.close();
        while (events.hasSubscribers()) {
            events.offer("data: x\n\n", null);
        }
        assertThat(events.getSubscribers()).isEmpty();
    }

    private Socket call(String words) throws IOException {
        Socket browser = new Socket(InetAddress.getLoopbackAddress(), port.port());
        browsers.add(browser);
        // Otherwise the idle timeout could close a connection that should have been closed after its response.
        browser.setSoTimeout((int) WebConnection.IDLE_TIMEOUT.minusSeconds(10).toMillis());
        browser.getOutputStream().write(words.getBytes(UTF_8));
        return browser;
    }

    private static String text(Socket browser) throws IOException {
        return new String(browser.getInputStream().readAllBytes(), UTF_8);
    }
}
