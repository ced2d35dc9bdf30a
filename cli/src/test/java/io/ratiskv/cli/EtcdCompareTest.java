package io.ratiskv.cli;

import static io.ratiskv.cli.TestConsole.TIMEOUT_TEXT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.ratiskv.cli.text.Encoding;
import io.ratiskv.cli.text.JsonReader;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code kvctl etcd compare} with a fake etcd, which can also respond wrongly. */
final class EtcdCompareTest {
    @TempDir
    Path directory;

    private final MemoryKv cluster = new MemoryKv();
    private final MemoryKv etcd = new MemoryKv();
    private final List<String> revisionsAsked = new CopyOnWriteArrayList<>();
    private volatile HttpHandler handler = this::range;
    private HttpServer server;

    @BeforeEach
    void twenty_equal_keys() throws IOException {
        for (int i = 10; i < 30; i++) {
            cluster.put("key/" + i, "value");
            etcd.put("key/" + i, "value");
        }
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/v3/", exchange -> handler.handle(exchange));
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @Test
    void equal_stores_are_read_in_pages_at_one_revision() {
        cluster.put("_kvctl/load/1", "journal");

        assertThat(compare("-o", "json").expect(0).out()).contains("\"result\":\"equal\",\"equal\":20");

        assertThat(revisionsAsked).hasSizeGreaterThan(2).startsWith("0");
        assertThat(revisionsAsked.subList(1, revisionsAsked.size())).containsOnly("21");
    }

    @Test
    void differences_are_found_before_between_and_after_the_keys_of_the_other_side() {
        List.of("a", "key/15x", "z").forEach(key -> etcd.put(key, ""));
        List.of("b", "key/20x", "y").forEach(key -> cluster.put(key, ""));
        cluster.put("key/29", "secret");

        assertThat(compare().expect(1).out().lines())
                .containsExactly(
                        "a\tonly in etcd",
                        "b\tonly in the cluster",
                        "key/15x\tonly in etcd",
                        "key/20x\tonly in the cluster",
                        "key/29\tthe values differ",
                        "y\tonly in the cluster",
                        "z\tonly in etcd");
        compare("--prefix", "key/11").expect(0);
    }

    @Test
    void the_comparison_stops_after_a_hundred_differences() {
        for (int i = 0; i < 1000; i++) {
            etcd.put("a/" + i, "");
        }

        RealKvctl.Run run = compare().expect(1);

        assertThat(run.out()).hasLineCount(100);
        assertThat(run.err()).contains("stopped after 100");
        assertThat(revisionsAsked).hasSizeLessThan(20);
    }

    @Test
    void no_keys_on_either_side_are_not_a_success() {
        assertThat(compare("--prefix", "misspelled/").expect(1).err()).contains("nothing was compared");
    }

    @Test
    void a_response_that_is_not_a_whole_page_fails_without_a_result() {
        String header = "{'header':{'revision':'2'},";
        for (String body : List.of(
                "",
                "{}",
                "<html>",
                header + "'kvs':[{'key':'YQ=='}",
                header + "'count':'5'}",
                header + "'more':true}",
                header + "'kvs':[{'key':'YQ=='},{'key':'YQ=='}],'count':'2'}",
                header + "'kvs':[{'key':'*'}],'count':'1'}")) {
            handler = exchange -> respond(exchange, 200, body);

            RealKvctl.Run run = compare("-o", "json").expect(5);

            assertThat(run.out()).as(body).doesNotContain("\"result\"");
            assertThat(run.err()).contains("cannot read etcd");
        }
    }

    @Test
    void a_compaction_a_stalled_response_and_a_stopped_etcd_fail() {
        handler = exchange -> {
            if (revisionsAsked.isEmpty()) {
                range(exchange);
            } else {
                respond(exchange, 400, "{'message':'etcdserver: mvcc: required revision has been compacted'}");
            }
        };
        assertThat(compare().expect(5).err()).contains("has been compacted", "compare again");

        handler = exchange -> {
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().write('{');
            exchange.getResponseBody().flush();
        };
        assertThat(compare("--timeout", "200ms").expect(3).err()).contains("did not respond");

        handler = HttpExchange::close;
        compare().expect(3);
    }

    @Test
    void an_expired_token_is_replaced() throws IOException {
        Files.writeString(directory.resolve("password"), "secret\n");
        AtomicInteger logins = new AtomicInteger();
        handler = exchange -> {
            if (exchange.getRequestURI().getPath().endsWith("authenticate")) {
                respond(exchange, 200, "{'token':'t" + logins.incrementAndGet() + "'}");
            } else if ((revisionsAsked.isEmpty() ? "t1" : "t2")
                    .equals(exchange.getRequestHeaders().getFirst("Authorization"))) {
                range(exchange);
            } else {
                respond(exchange, 401, "{'message':'etcdserver: invalid auth token'}");
            }
        };

        compare("--etcd-user", "root", "--etcd-password-file", "password").expect(0);

        assertThat(logins).hasValue(2);
    }

    @Test
    void an_etcd_that_is_still_written_to_is_not_equal() {
        handler = exchange -> {
            etcd.put("key/10", "value");
            range(exchange);
        };

        assertThat(compare("-o", "json").expect(1).out()).contains("\"result\":\"changed\"");
    }

    @Test
    void a_gateway_is_rejected_as_the_etcd_endpoint() {
        handler = exchange -> {
            exchange.getResponseHeaders().add("Ratis-Kv-Gateway", "true");
            range(exchange);
        };

        assertThat(compare().expect(5).err()).contains("is a gateway");
    }

    @Test
    void options_that_would_be_ignored_are_rejected() {
        compare("--etcd-password-file", "password").expect(2);
        compare("--etcd-key", "tls.key").expect(2);
        assertThat(compare("--etcd-cacert", "ca.crt").expect(2).err()).contains("https://");
        assertThat(compare("--etcd-user", "root:secret").expect(2).err()).doesNotContain("secret");
    }

    private void range(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        Map<String, JsonValue> request = ((JsonValue.Document) JsonReader.parse(body)).fields();
        revisionsAsked.add(((JsonValue.Text) request.get("revision")).text());
        Range range = Range.of(KeyRange.of(bytes(request.get("key")), bytes(request.get("range_end"))));
        RangeResult page =
                etcd.range(range.limit(Long.parseLong(request.get("limit").compact())));
        String entries = page.entries().stream()
                .map(entry -> "{'key':'%s','value':'%s'}"
                        .formatted(Encoding.BASE64.encode(entry.key()), Encoding.BASE64.encode(entry.value())))
                .collect(Collectors.joining(","));
        respond(
                exchange,
                200,
                "{'header':{'revision':'%d'},'kvs':[%s],'more':%b,'count':'%d'}"
                        .formatted(
                                page.revision(),
                                entries,
                                page.more(),
                                etcd.range(range).entries().size()));
    }

    private static Bytes bytes(JsonValue base64) {
        return Encoding.BASE64.decode(((JsonValue.Text) base64).text());
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
        }
    }

    private RealKvctl.Run compare(String... options) {
        List<String> line = new ArrayList<>(List.of(
                "etcd", "compare", "http://127.0.0.1:" + server.getAddress().getPort()));
        line.addAll(List.of(options));
        Map<String, String> environment = Map.of(
                "KVCTL_ENDPOINTS", "127.0.0.1:7101", "KVCTL_TIMEOUT", TIMEOUT_TEXT, "HOME", directory.toString());
        return TestConsole.run(directory, environment, "", access -> cluster, line.toArray(String[]::new));
    }
}
