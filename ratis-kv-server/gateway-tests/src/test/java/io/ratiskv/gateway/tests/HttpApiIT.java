package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Compare;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueInfo;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The HTTP API at two gateways of one member. Each test has its own keys and queues. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HttpApiIT {
    private static final String COMMIT = "POST /v1/commit";
    private static final String KEY = "Idempotency-Key";
    private static final String POLLS = "ratiskv_gateway_polls_waiting";
    private static final String WATCHES = "ratiskv_gateway_watches";
    private static final String COMMANDS = "ratiskv_apply_applied_commands_total";
    private static final Deque<AutoCloseable> OPEN = new ArrayDeque<>();

    private static Member member;
    private static KvClient db;
    private static GatewayProcess gateway;
    private static GatewayProcess small;
    private static RestClient api;
    private static RestClient other;
    private static RestClient memberMetrics;

    @BeforeAll
    static void start() {
        String http = "127.0.0.1:" + FreePorts.free();
        member = opened(LocalCluster.start(
                        ClusterSpec.named("http-api").members(1).setting("http.listen", http)))
                .members()
                .get(0);
        gateway = opened(GatewayProcess.start(member));
        small = opened(GatewayProcess.start(member, "--gateway.response-bytes=16MiB"));
        db = opened(KvClient.builder()
                .endpoints(member.endpoint())
                .deadline(TIMEOUT)
                .build());
        api = new RestClient(HttpClient.newBuilder(), gateway.url());
        other = api.at(small.url());
        memberMetrics = api.at("http://" + http);
    }

    private static <T extends AutoCloseable> T opened(T resource) {
        OPEN.push(resource);
        return resource;
    }

    @AfterAll
    static void stop() throws Exception {
        while (!OPEN.isEmpty()) {
            OPEN.pop().close();
        }
    }

    /** It runs first, because the manual shows the revisions of a new cluster. */
    @Test
    @Order(1)
    void the_examples_of_the_manual_print_what_it_shows() throws IOException {
        Programs.require("curl", "--version");
        Programs.require("jq", "--version");
        StringBuilder script = new StringBuilder("export no_proxy=127.0.0.1\n");
        StringBuilder shown = new StringBuilder();
        Pattern.compile("(?s)```console\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/develop/http-api.md")))
                .results()
                .flatMap(block -> block.group(1).lines())
                .forEach(line -> {
                    boolean typed = line.startsWith("$ ") || line.startsWith("> ");
                    (typed ? script : shown)
                            .append(typed ? line.substring(2) : line)
                            .append('\n');
                });

        assertThat(Programs.run(script.toString().replace("http://127.0.0.1:2379", gateway.url()), "bash", "-e"))
                .isEqualTo(new Programs.Result(0, shown.toString(), ""));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void the_other_tests_have_used_all_of_the_openapi_file_and_left_no_memory_reserved() {
        api.ok("GET /v1/openapi.json", "");

        assertThat(api.contract().unused()).isEmpty();
        await("the memory to be released", () -> api.gauge("ratiskv_gateway_memory_used_bytes") < 4_096);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "p/a/b|p/a/b",
                "p%2Fslash|p/slash",
                "p/100%25|p/100%",
                "p/%252F|p/%2F",
                "p//../x/./|p//../x/./",
                "..|..",
                "p/a+b%20c%3F|p/a+b c?",
                "p/%C3%A4|p/\u00e4"
            })
    void a_path_is_decoded_once_and_not_normalized(String path, String key) {
        api.ok("PUT /v1/keys/" + path, "{'value': 'v'}");

        assertThat(db.get(key)).isPresent();
        assertThat(api.ok("GET /v1/keys/" + path, "").at("/key")).isEqualTo(key);
    }

    @Test
    void binary_keys_and_values_are_encoded_in_base64_and_lease_ids_as_strings() {
        long lease = db.leases().grantOnce(TIMEOUT, Long.MAX_VALUE);
        api.ok("PUT /v1/keys/%FF%00", "{'valueBase64': 'wK8=', 'lease': '" + lease + "'}");

        RestClient.Response read = api.ok("GET /v1/keys/%ff%00", "");
        assertThat(List.of(read.at("/keyBase64"), read.at("/valueBase64"), read.at("/lease")))
                .containsExactly("/wA=", "wK8=", "9223372036854775807");
        api.ok(
                COMMIT,
                "{'compares': [{'keyBase64': '/wA=', 'valueBase64': 'wK8='}, {'prefixBase64': '/w==', 'version': '1'}],"
                        + "'puts': [{'keyBase64': '/gA=', 'valueBase64': '', 'lease': '" + lease + "'}],"
                        + "'deletes': [{'keyBase64': '/wA='}, {'prefixBase64': '/Q=='}]}");
        assertThat(api.call("GET /v1/keys/%ff%00", "").problem()).isEqualTo("404 key-not-found");
        assertThat(api.call("PUT /v1/keys/k", "{'value': '', 'lease': '5'}").problem())
                .isEqualTo("404 lease-not-found");
    }

    @Test
    void the_revision_of_a_key_is_its_entity_tag() {
        String put = "PUT /v1/keys/tagged";
        assertThat(api.call(put, "{'value': '0'}", "If-Match", "*").problem()).isEqualTo("412 precondition-failed");
        String first = api.ok(put, "{'value': '1'}", "If-None-Match", "*").header("ETag");
        assertThat(api.call(put, "{'value': '0'}", "If-None-Match", "*").status())
                .isEqualTo(412);
        assertThat(api.ok("GET /v1/keys/tagged", "", "If-None-Match", first).status())
                .isEqualTo(304);
        String second = api.ok(put, "{'value': '2'}", "If-Match", first).header("ETag");

        assertThat(api.call("GET /v1/keys/tagged", "", "If-Match", first).status())
                .isEqualTo(412);
        assertThat(api.call("DELETE /v1/keys/tagged", "", "If-Match", first).status())
                .isEqualTo(412);
        assertThat(api.call(put, "{'value': '3'}", "If-Match", second + ", " + first)
                        .problem())
                .isEqualTo("400 invalid-request If-Match");
        assertThat(api.ok("DELETE /v1/keys/tagged", "", "If-Match", second).at("/deleted"))
                .isEqualTo("1");
    }

    @Test
    void an_entity_tag_that_a_compressing_proxy_has_changed_names_the_same_revision() {
        String put = "PUT /v1/keys/compressed";
        for (String form : List.of("W/\"%s\"", "\"%s-gzip\"", "W/\"%s-br\"", "\"%s--gzip\"")) {
            String tag = form.formatted(api.ok(put, "{'value': '1'}").at("/revision"));

            assertThat(api.call("GET /v1/keys/compressed", "", "If-None-Match", tag)
                            .status())
                    .as(tag)
                    .isEqualTo(304);
            api.ok(put, "{'value': '2'}", "If-Match", tag);
            assertThat(api.call(put, "{'value': '3'}", "If-Match", tag).status())
                    .as(tag)
                    .isEqualTo(412);
        }
    }

    @Test
    void all_pages_show_one_revision_and_large_values_shorten_them() {
        IntStream.range(0, 5).forEach(i -> db.put("pages/" + i, "v".repeat(1_100_000)));

        RestClient.Response page = api.ok("GET /v1/keys?prefix=pages/", "");
        db.delete("pages/4");
        assertThat(page.json().findValuesAsText("key")).containsExactly("pages/0", "pages/1");
        page = api.ok("GET /v1/keys?prefix=pages/&limit=1&cursor=" + page.at("/cursor"), "");
        assertThat(api.call("GET /v1/keys?prefix=other/&cursor=" + page.at("/cursor"), "")
                        .problem())
                .isEqualTo("400 invalid-request cursor");
        page = api.ok("GET /v1/keys?prefix=pages/&cursor=" + page.at("/cursor"), "");
        assertThat(page.json().findValuesAsText("key")).containsExactly("pages/3", "pages/4");
        assertThat(page.json().has("cursor")).isFalse();
    }

    @Test
    void descending_pages_show_one_revision_and_large_values_shorten_them() {
        IntStream.range(0, 5).forEach(i -> db.put("down/" + i, "v".repeat(1_100_000)));
        String list = "GET /v1/keys?prefix=down/&descending=true";

        RestClient.Response page = api.ok(list, "");
        db.delete("down/0");
        assertThat(page.json().findValuesAsText("key")).containsExactly("down/4", "down/3");
        assertThat(api.call("GET /v1/keys?prefix=down/&cursor=" + page.at("/cursor"), "")
                        .problem())
                .isEqualTo("400 invalid-request cursor");
        page = api.ok(list + "&limit=1&cursor=" + page.at("/cursor"), "");
        assertThat(page.json().findValuesAsText("key")).containsExactly("down/2");
        page = api.ok(list + "&cursor=" + page.at("/cursor"), "");
        assertThat(page.json().findValuesAsText("key")).containsExactly("down/1", "down/0");
        assertThat(page.json().has("cursor")).isFalse();
    }

    @Test
    void an_add_with_a_window_gives_a_permanent_key_an_expiry() {
        db.put("window/a", "0");
        db.put("window/b", "0");

        api.ok("POST /v1/counters/window/a", "{'delta': '1', 'window': 600}");
        api.ok(COMMIT, "{'adds': [{'key': 'window/b', 'delta': '1', 'window': 600}]}");

        assertThat(db.get("window/a").orElseThrow().expiresAt()).isPresent();
        assertThat(db.get("window/b").orElseThrow().expiresAt()).isPresent();
        assertThat(api.call("POST /v1/counters/window/a", "{'delta': '1', 'window': 1, 'ttl': 1}")
                        .problem())
                .isEqualTo("400 invalid-request window");
    }

    @Test
    void an_add_is_applied_once_and_fails_its_whole_commit_with_a_typed_problem() {
        String add = "POST /v1/counters/sum/a";
        String two = "{'delta': '2', 'atLeast': '-9223372036854775808', 'atMost': '2', 'ttl': 600}";
        assertThat(api.ok(add, two, KEY, "sum").json())
                .isEqualTo(other.ok(add, two, KEY, "sum").json());
        assertThat(api.call(add, "{'delta': 1, 'atMost': 2}").problem()).isEqualTo("409 out-of-bounds");
        db.put("sum/text", "two");
        String commit = "{'puts': [{'key': 'sum/order', 'value': ''}], 'adds': [{'keyBase64': 'c3VtL2I=', "
                + "'delta': '-1', 'atMost': '0', 'ttl': 600}, {%s}]}";

        Map.of(
                        "'key': 'sum/a', 'delta': -3, 'atLeast': 0", "409 out-of-bounds adds[1]",
                        "'key': 'sum/text', 'delta': 1", "409 not-a-number adds[1]",
                        "'key': 'sum/a', 'delta': '9223372036854775807'", "409 overflow adds[1]",
                        "'key': 'sum/a', 'delta': '9223372036854775808'", "400 invalid-request adds[1].delta",
                        "'key': 'sum/a', 'delta': -9007199254740993", "400 invalid-request adds[1].delta",
                        "'key': 'sum/a', 'delta': 1.5", "400 invalid-request adds[1].delta",
                        "'key': 'sum/a', 'delta': 1, 'atLeast': 1, 'atMost': 0", "400 invalid-request adds[1].atLeast",
                        "'key': 'sum/a', 'delta': 1, 'ttl': 0", "400 invalid-request adds[1].ttl",
                        "'key': 'sum/order', 'delta': 1", "400 invalid-request adds[1]")
                .forEach((entry, problem) -> assertThat(
                                api.call(COMMIT, commit.formatted(entry)).problem())
                        .as(entry)
                        .isEqualTo(problem));
        assertThat(db.get("sum/order")).isEmpty();
        assertThat(api.ok(COMMIT, commit.formatted("'key': 'sum/a', 'delta': '-2', 'atLeast': '0'"))
                        .json()
                        .get("adds"))
                .isEqualTo(RestClient.json("[{'value': '-1'}, {'value': '0'}]"));
    }

    @Test
    void a_put_with_if_match_keeps_the_expiry_unless_it_states_another() {
        String put = "PUT /v1/keys/swapped";
        String tag = api.ok(put, "{'value': '1', 'ttl': 600}").header("ETag");
        Instant expiry = db.get("swapped").orElseThrow().expiresAt().orElseThrow();

        api.ok(put, "{'value': '2'}", "If-Match", tag);
        assertThat(db.get("swapped").orElseThrow().expiresAt()).hasValue(expiry);
        api.ok(put, "{'value': '3', 'ttl': 6000}", "If-Match", "*");
        assertThat(db.get("swapped").orElseThrow().expiresAt().orElseThrow()).isAfter(expiry);
        api.ok(put, "{'value': '4', 'keepTtl': false}", "If-Match", "*");
        assertThat(db.get("swapped").orElseThrow().expiresAt()).isEmpty();
    }

    @Test
    void a_key_expires_unless_a_put_of_either_api_replaces_its_time_to_live() {
        String put = "PUT /v1/keys/ttl";
        assertThat(api.call(put, "{'value': '', 'keepTtl': true}").problem()).isEqualTo("404 key-not-found");
        for (String invalid : List.of("'ttl': 0", "'ttl': -1", "'ttl': 315360001", "'ttl': 1, 'lease': '5'")) {
            assertThat(api.call(put, "{'value': '', " + invalid + "}").problem())
                    .isEqualTo("400 invalid-request ttl");
        }
        api.ok(put, "{'value': '1', 'ttl': 600}");
        String expiry = api.ok("GET /v1/keys/ttl", "").at("/expiresAt");
        api.ok(put, "{'value': '2', 'keepTtl': true}");
        api.ok(COMMIT, "{'puts': [{'key': 'ttl', 'value': '3', 'keepTtl': true}]}");
        JsonCaller etcd = new JsonCaller(gateway.url());
        etcd.post("kv/put", "{\"key\": \"dHRs\", \"ignore_lease\": true}");
        assertThat(db.get("ttl").orElseThrow().version()).isEqualTo(4);
        assertThat(db.get("ttl").orElseThrow().expiresAt()).hasValue(Instant.parse(expiry));
        assertThat(etcd.post("kv/range", "{\"key\": \"dHRs\"}")
                        .body()
                        .at("/kvs/0")
                        .fieldNames())
                .toIterable()
                .contains("key")
                .doesNotContain("lease");
        long permanent = etcd.post("kv/put", "{\"key\": \"dHRs\"}").revision();
        assertThat(db.get("ttl").orElseThrow().expiresAt()).isEmpty();

        String written = api.ok(COMMIT, "{'puts': [{'key': 'ttl', 'value': '', 'ttl': 0.1}]}")
                .at("/revision");
        String watch = "GET /v1/watch?prefix=ttl&wait=60&after=";
        assertThat(api.ok(watch + permanent, "").at("/events/0/expiresAt")).isNotEmpty();
        assertThat(api.ok(watch + written, "").at("/events/0/expired")).isEqualTo("true");
    }

    @Test
    void a_commit_is_atomic() {
        define("whole", "{'messagesMax': 1}");
        db.put("whole/old", "1");
        String commit = "{'compares': [%s], 'puts': [{'key': 'whole/new', 'value': 'v'}], "
                + "'deletes': [{'key': 'whole/old'}, {'prefix': 'whole/none/'}], 'sends': [%s]}";
        String send = "{'queue': 'whole', 'body': 'b'}";
        String holds =
                "{'key': 'whole/old', 'value': '1'}, {'key': 'whole/new', 'revision': '0'}, {'prefix': 'whole/', "
                        + "'is': 'greater', 'createRevision': '0'}";

        assertThat(api.call(COMMIT, commit.formatted("{'key': 'whole/old', 'is': 'not-equal', 'value': '1'}", send))
                        .problem())
                .isEqualTo("409 comparison-failed compares[0]");
        RestClient.Response full = api.call(COMMIT, commit.formatted(holds, send + "," + send));
        assertThat(List.of(full.problem(), full.at("/outcome"), full.header("Retry-After")))
                .containsExactly("429 queue-full sends[1]", "not-applied", "1");
        assertThat(api.ok(COMMIT, commit.formatted(holds, send)).json().get("deletes"))
                .isEqualTo(RestClient.json("[{'deleted': 1}, {'deleted': 0}]"));
        assertThat(db.queues().details("whole").info().ready()).isEqualTo(1);
    }

    @Test
    void a_protected_range_needs_its_fencing_token() throws InterruptedException {
        db.admin().protect(KeyRange.prefix("fenced/"));
        long token = FencedLock.of(db, "locks/fenced", Duration.ofMinutes(10)).lockAndGetFence();
        String commit = "{'puts': [{'key': 'fenced/a', 'value': ''}], 'fences': [%s]}";

        assertThat(api.call(COMMIT, commit.formatted("")).problem()).isEqualTo("409 fenced puts[0]");
        api.ok(COMMIT, commit.formatted("{'key': 'fenced/', 'token': '" + token + "'}"));
        assertThat(api.call(COMMIT, commit.formatted("{'token': '" + (token - 1) + "'}"))
                        .problem())
                .isEqualTo("409 fenced puts[0]");
        api.ok(COMMIT, commit.formatted("{'keyBase64': 'ZmVuY2VkLw==', 'token': '" + token + "'}"));
    }

    @Test
    void copies_with_one_idempotency_key_are_applied_once_even_at_the_same_time() {
        define("once", "{}");
        String commit = "{'compares': [{'key': 'once', 'revision': '0'}], 'puts': [{'key': 'once', 'value': 'v'}], "
                + "'sends': [{'queue': 'once', 'body': 'b', 'headers': {%s}}]}";
        List<CompletableFuture<RestClient.Response>> copies = IntStream.range(0, 10)
                .mapToObj(i -> i % 2 == 0
                        ? api.start(COMMIT, commit.formatted("'a': '1', 'b': '2'"), KEY, "first")
                        : other.start(COMMIT, commit.formatted("'b':'2','a':'1'"), KEY, "\"first\""))
                .toList();

        assertThat(copies.stream().map(copy -> copy.join().json()).distinct())
                .singleElement()
                .matches(json -> json.has("revision"));
        assertThat(other.call(COMMIT, commit.formatted(""), KEY, "first").problem())
                .isEqualTo("422 idempotency-key-reused Idempotency-Key");
        String send = "POST /v1/queues/once/messages";
        assertThat(api.ok(send, "{'body': ''}", KEY, "second").json())
                .isEqualTo(other.ok(send, "{'body': ''}", KEY, "second").json());
        assertThat(db.queues().details("once").info().ready()).isEqualTo(2);
        String done = "POST /v1/receipts/" + receive(api, "once", "{}").at("/messages/0/receipt") + "/done";
        api.ok(done, "{}", KEY, "third");
        other.ok(done, "{}", KEY, "third");
        assertThat(api.call(done, "").problem()).isEqualTo("410 delivery-gone");
    }

    @Test
    void a_queue_reports_the_settings_that_define_it() {
        String settings =
                "{'messagesMax': 5, 'bytesMax': '9223372036854775807', 'overflow': 'oldest-dead', 'failuresMax': 2,"
                        + "'backoff': {'first': 0.25, 'max': 10, 'multiplier': 1.5}, 'handlerTime': 30, "
                        + "'timeToLive': 100,"
                        + "'keepExpired': true, 'deadLetterQueue': 'failed', 'holdGroups': false, 'dedupeTime': 60}";
        assertThat(api.ok("PUT /v1/queues/a%2Fb", settings).status()).isEqualTo(201);
        assertThat(api.ok("PUT /v1/queues/a%2Fb?ifAbsent=true", "{}").status()).isEqualTo(200);
        assertThat(api.call("PUT /v1/queues/a%2Fb?ifAbsent=true", "{'holdGroups': true}")
                        .at("/field"))
                .isEqualTo("holdGroups");
        api.ok("PUT /v1/queues/a%2Fb", "{'failuresMax': 9}", KEY, "more-attempts");
        api.ok("PUT /v1/queues/a%2Fb", "{'failuresMax': 0}");
        api.ok("PUT /v1/queues/a%2Fb", "{'failuresMax': 2}");
        api.ok("PUT /v1/queues/a%2Fb", "{'failuresMax': 9}", KEY, "more-attempts");
        assertThat(api.ok("GET /v1/queues/a%2Fb", "").json().get("settings")).isEqualTo(RestClient.json(settings));

        db.queues().send(Message.to("a/b"));
        assertThat(api.call("DELETE /v1/queues/a%2Fb", "").problem()).isEqualTo("409 queue-not-empty");
        api.ok("DELETE /v1/queues/a%2Fb?force=true", "");
        assertThat(api.call("POST /v1/queues/a%2Fb/receive", "{'wait': 60}").problem())
                .isEqualTo("404 queue-not-found");
    }

    @Test
    void a_queue_and_its_dead_letter_queue_end_with_a_lease_or_are_deleted_together() {
        String lease = api.ok("POST /v1/leases", "{'ttl': 600}").at("/lease");
        define("pod", "{'lease': '" + lease + "'}");
        define("retired", "{}");
        assertThat(api.ok("GET /v1/queues/pod", "").at("/settings/lease")).isEqualTo(lease);
        assertThat(api.call("PUT /v1/queues/retired", "{'deadLetterQueue': 'pod.dead'}")
                        .at("/field"))
                .isEqualTo("deadLetterQueue");

        api.ok("DELETE /v1/leases/" + lease, "");
        api.ok("DELETE /v1/queues/retired?withDeadLetterQueue=true", "");

        assertThat(List.of("pod", "pod.dead", "retired", "retired.dead"))
                .allMatch(queue -> db.queues().find(queue).isEmpty());
    }

    @Test
    void a_message_arrives_through_a_topic_with_all_its_options() {
        define("bound", "{}");
        String binding = " /v1/topics/news/bindings/bound?pattern=a.%23";
        assertThat(List.of(
                        api.ok("PUT" + binding, "").status(),
                        api.ok("PUT" + binding, "{}").status()))
                .containsExactly(201, 200);
        String options =
                "'bodyBase64': '/w==', 'headers': {'h': 'v'}, 'group': 'g', 'priority': 9, 'routingKey': 'a.b', "
                        + "'messageId': 'm'";
        String message = options + ", 'delay': 0.05, 'timeToLive': 600}";

        String id =
                api.ok(COMMIT, "{'sends': [{'topic': 'news', " + message + "]}").at("/sends/0/id");
        assertThat(api.ok("GET /v1/queues/bound/messages", "")
                        .json()
                        .at("/messages/0")
                        .properties())
                .containsAll(
                        RestClient.json("{'topic': 'news', " + options + "}").properties());
        assertThat(api.call("POST /v1/topics/news/messages", "{" + message).problem())
                .isEqualTo("409 duplicate-message");
        JsonNode received = receive(api, "bound", "{'wait': 60}").json().at("/messages/0");
        assertThat(received.properties())
                .containsAll(RestClient.json("{'id': '" + id + "', 'topic': 'news', 'queue': 'bound', " + options + "}")
                        .properties());
        assertThat(api.ok("GET /v1/queues/bound", "").at("/bindings/0/pattern")).isEqualTo("a.#");
        api.ok("DELETE" + binding, "");
        assertThat(api.call("POST /v1/topics/news/messages", "{" + message).problem())
                .isEqualTo("409 no-binding");
        db.queues().defineTopic("news", Unrouted.DISCARD);
        assertThat(api.ok("POST /v1/topics/news/messages", "{" + message).at("/queues"))
                .isEqualTo("0");
    }

    @Test
    void a_topic_refuses_unrouted_messages_while_it_is_defined_to() {
        define("picky", "{}");
        api.ok("PUT /v1/topics/strict/bindings/picky?pattern=a", "");
        api.ok("PUT /v1/topics/strict", "{'unrouted': 'refuse'}");
        assertThat(api.call("POST /v1/topics/strict/messages", "{'body': 'b'}").problem())
                .isEqualTo("409 no-binding");

        for (String unrouted : List.of("discard", "report")) {
            api.ok("PUT /v1/topics/strict", "{'unrouted': '" + unrouted + "'}", KEY, "strict-" + unrouted);
            assertThat(api.ok("POST /v1/topics/strict/messages", "{'body': 'b'}")
                            .at("/queues"))
                    .isEqualTo("0");
        }
    }

    @Test
    void a_group_stays_ordered_through_release_retry_extend_and_dead_letter_settlements() {
        define("ordered", "{'holdGroups': false, 'backoff': {'first': 0.001, 'max': 0.001, 'multiplier': 1}}");
        List.of("1", "2")
                .forEach(body ->
                        db.queues().send(Message.to("ordered").group("g").body(body)));
        List<String> seen = new ArrayList<>();
        Supplier<String> next = () -> {
            RestClient.Response got = receive(api, "ordered", "{'max': 10, 'wait': 60}");
            seen.add((got.json().findValuesAsText("body") + " " + got.at("/messages/0/failures") + " "
                            + got.at("/messages/0/reason"))
                    .strip());
            return got.at("/messages/0/receipt");
        };

        other.ok("POST /v1/receipts/" + next.get() + "/release", "{'delay': 0.01}");
        other.ok("POST /v1/receipts/" + next.get() + "/retry", "{'delay': 0.01, 'reason': 'busy'}");
        other.ok("POST /v1/receipts/" + next.get() + "/extend", "{'timeout': 0.001}");
        other.ok("POST /v1/receipts/" + next.get() + "/dead", "{'reason': 'poison'}");
        other.ok(
                COMMIT,
                "{'settlements': [{'receipt': '" + next.get()
                        + "', 'action': 'retry', 'delay': 0, 'reason': 'again'}]}");
        other.ok(COMMIT, "{'settlements': [{'receipt': '" + next.get() + "', 'action': 'extend', 'timeout': 5}]}");

        assertThat(seen)
                .containsExactly(
                        "[1] 0", "[1] 0", "[1] 1 busy", "[1] 2 its receiver took too long", "[2] 0", "[2] 1 again");
        assertThat(receive(api, "ordered.dead", "{}").at("/messages/0/reason")).isEqualTo("poison");
    }

    @Test
    void a_commit_with_an_expired_receipt_is_rejected_and_writes_nothing() {
        define("late", "{'backoff': {'first': 0.001, 'max': 0.001, 'multiplier': 1}}");
        db.queues().send(Message.to("late"));
        String receipt = receive(api, "late", "{'timeout': 4}").at("/messages/0/receipt");
        assertThat(receive(other, "late", "{'wait': 60}").at("/messages/0/deliveries"))
                .isEqualTo("2");

        assertThat(api.call(
                                COMMIT,
                                "{'puts': [{'key': 'late', 'value': ''}], 'settlements': [{'receipt': '" + receipt
                                        + "'}]}")
                        .problem())
                .isEqualTo("410 delivery-gone settlements[0]");
        assertThat(db.get("late")).isEmpty();
    }

    @Test
    void a_killed_gateway_invalidates_no_receipt_and_its_polls_hold_no_message() {
        define("killed", "{}");
        db.queues().send(Message.to("killed"));
        String receipt = receive(other, "killed", "{}").at("/messages/0/receipt");
        other.start("POST /v1/queues/killed/receive", "{'wait': 60}");
        await("the poll to wait", () -> other.gauge(POLLS) == 1);
        small.process().kill();
        small.launch();
        try {
            db.queues().send(Message.to("killed"));

            assertThat(receive(api, "killed", "{}").at("/messages/0/deliveries"))
                    .isEqualTo("1");
            api.ok("POST /v1/receipts/" + receipt + "/done", "");
        } finally {
            small.awaitListening();
        }
    }

    @Test
    void an_abandoned_poll_counts_no_failure_and_holds_no_message() throws IOException {
        define("abandoned", "{}");
        try (Socket waiting = poll(gateway, "abandoned")) {
            await("the poll to wait", () -> api.gauge(POLLS) == 1);
        }
        awaitBeforePollsExpire("the poll to end", () -> api.gauge(POLLS) == 0);
        db.queues().send(Message.to("abandoned"));

        assertThat(receive(other, "abandoned", "{}").at("/messages/0/deliveries"))
                .isEqualTo("1");
    }

    @Test
    void messages_are_released_if_the_caller_disconnects_without_reading_the_response() throws IOException {
        define("left", "{}");
        // Large enough that the response cannot be written to a socket that nobody reads.
        List.of(1, 2).forEach(i -> db.queues().send(Message.to("left").body(new byte[500_000])));
        try (Socket unread = poll(gateway, "left")) {
            await(
                    "the messages to be taken",
                    () -> db.queues().details("left").info().held() == 2);
        }

        assertThat(receive(api, "left", "{'max': 2, 'wait': 60}").json().findValuesAsText("failures"))
                .containsExactly("0", "0");
    }

    @Test
    void messages_for_which_a_gateway_has_no_memory_are_released() throws IOException {
        define("large", "{}");
        // Each takes 6 MB as JSON, so the third does not fit.
        List.of(1, 2, 3).forEach(i -> db.queues().send(Message.to("large").body(new byte[1_000_000])));
        try (Socket first = poll(small, "large");
                Socket second = poll(small, "large")) {
            await("two responses to be held", () -> other.gauge("ratiskv_gateway_memory_used_bytes") > 12e6);

            assertThat(other.call("POST /v1/queues/large/receive", "{}").problem())
                    .isEqualTo("429 too-many-requests");
            assertThat(receive(api, "large", "{'wait': 60}").at("/messages/0/deliveries"))
                    .isEqualTo("2");
        }
    }

    @Test
    void idle_polls_write_nothing_and_each_gets_a_message_of_its_own() {
        define("shared", "{}");
        double commands = memberMetrics.gauge(COMMANDS);
        List<CompletableFuture<RestClient.Response>> polls = IntStream.range(0, 100)
                .mapToObj(i -> (i % 2 == 0 ? api : other).start("POST /v1/queues/shared/receive", "{'wait': 60}"))
                .toList();
        await("the polls to wait", () -> api.gauge(POLLS) + other.gauge(POLLS) == 100);
        assertThat(receive(api, "shared", "{'wait': 0.05}").json().get("messages"))
                .isEmpty();
        // Clients keep their sessions with a few commands.
        assertThat(memberMetrics.gauge(COMMANDS)).isLessThan(commands + polls.size() / 2.0);

        polls.forEach(poll -> db.async().queues().send(Message.to("shared")));

        assertThat(polls.stream().map(poll -> poll.join().at("/messages/0/id")))
                .doesNotContain("")
                .doesNotHaveDuplicates();
    }

    @Test
    void a_write_whose_outcome_is_unknown_can_be_repeated_with_its_key() {
        define("unknown", "{}");
        String send = "POST /v1/queues/unknown/messages";
        member.process().pause();
        try {
            await("the member to stop", member.process()::isStopped);
            CompletableFuture<RestClient.Response> read = api.start("GET /v1/keys/any", "");
            RestClient.Response write = api.call(send, "{'body': ''}", KEY, "unknown");

            assertThat(write.problem() + ", " + write.at("/outcome")).isEqualTo("504 outcome-unknown, unknown");
            assertThat(read.join().problem() + ", " + read.join().header("Retry-After"))
                    .isEqualTo("503 unavailable, 1");
        } finally {
            member.process().resume();
        }
        await(
                "the retry to succeed",
                () -> other.call(send, "{'body': ''}", KEY, "unknown").status() == 200);
        assertThat(db.queues().details("unknown").info().ready()).isEqualTo(1);
    }

    @Test
    void the_java_client_releases_the_messages_of_a_cancelled_receive() {
        define("cancelled", "{}");
        List.of(1, 2).forEach(i -> db.queues().send(Message.to("cancelled")));
        member.process().pause();
        try {
            await("the member to stop", member.process()::isStopped);
            db.async().queues().receive("cancelled", 5, Duration.ZERO).cancel(false);
        } finally {
            member.process().resume();
        }

        await(
                "both to be released",
                () -> db.queues().details("cancelled").info().counters().released() == 2);
    }

    @Test
    void a_gateway_that_shuts_down_ends_its_polls_without_messages() {
        define("stopped", "{}");
        CompletableFuture<RestClient.Response> poll = other.start("POST /v1/queues/stopped/receive", "{'wait': 60}");
        await("the poll to wait", () -> other.gauge(POLLS) == 1);
        small.process().terminate();
        try {
            assertThat(poll.join().json()).isEqualTo(RestClient.json("{'messages': []}"));
        } finally {
            small.process().awaitExit(TIMEOUT);
            small.launch();
            small.awaitListening();
        }
    }

    @Test
    void a_lease_keeps_its_keys_until_it_is_revoked() {
        String lease = lease(600);
        api.ok("PUT /v1/keys/leased", "{'value': '', 'lease': '" + lease + "'}");

        assertThat(other.ok("POST /v1/leases/" + lease + "/renew", "").at("/ttl"))
                .isEqualTo("600");
        assertThat(other.ok("GET /v1/leases/" + lease, "").at("/keys")).isEqualTo("1");
        assertThat(other.ok("DELETE /v1/leases/" + lease, "").at("/deleted")).isEqualTo("1");
        assertThat(db.get("leased")).isEmpty();
        assertThat(api.call("POST /v1/leases/" + lease + "/renew", "").problem())
                .isEqualTo("404 lease-not-found");
    }

    @Test
    void a_lock_has_one_holder_and_passes_to_a_waiter_with_a_greater_token() {
        String lock = " /v1/locks/locks/one";
        String first = lease(600);
        String second = lease(600);
        String token = api.ok("POST" + lock, acquire(first, 0)).at("/token");
        assertThat(other.ok("POST" + lock, acquire(first, 0)).at("/token")).isEqualTo(token);
        for (double wait : List.of(0.0, 0.2)) {
            assertThat(other.call("POST" + lock, acquire(second, wait)).problem())
                    .isEqualTo("409 lock-held");
            assertThat(api.ok("GET /v1/leases/" + second, "").at("/keys")).isEqualTo("0");
        }
        CompletableFuture<RestClient.Response> waiter = other.start("POST" + lock, acquire(second, 60));
        await(
                "the waiter to join",
                () -> db.leases().timeToLive(Long.parseLong(second), false).keyCount() == 1);

        String stale = "DELETE" + lock + "?lease=" + first + "&token=1";
        assertThat(api.ok(stale, "").at("/released")).isEqualTo("false");
        assertThat(api.ok("DELETE" + lock + "?lease=" + first + "&token=" + token, "")
                        .at("/released"))
                .isEqualTo("true");
        assertThat(Long.parseLong(waiter.join().at("/token"))).isGreaterThan(Long.parseLong(token));
    }

    @Test
    void a_lock_waiter_that_times_out_deletes_its_key_even_if_a_delayed_call_has_rewritten_it() {
        String lock = "POST /v1/locks/late";
        api.ok(lock, acquire(lease(600), 0));
        long lease = Long.parseLong(lease(600));
        CompletableFuture<RestClient.Response> waiter = other.start(lock, acquire(Long.toString(lease), 3));
        Bytes key = Bytes.of("late/" + Long.toHexString(lease));
        await("the waiter to join", () -> waiter.isDone() || db.get(key).isPresent());
        db.txn(Txn.when(Compare.version(KeyRange.key(key)).equalTo(1))
                .then(Put.of(key, Bytes.of("late")).withLease(lease)));

        assertThat(waiter.join().problem()).isEqualTo("409 lock-held");
        assertThat(db.get(key)).isEmpty();
    }

    @Test
    void a_waiter_is_unaffected_if_another_call_with_its_lease_times_out() {
        String lock = "POST /v1/locks/twice";
        String holder = lease(600);
        api.ok(lock, acquire(holder, 0));
        String lease = lease(600);
        CompletableFuture<RestClient.Response> waiter = other.start(lock, acquire(lease, 60));
        await(
                "the waiter to join",
                () -> db.leases().timeToLive(Long.parseLong(lease), false).keyCount() == 1);

        assertThat(api.call(lock, acquire(lease, 0)).problem()).isEqualTo("409 lock-held");
        api.ok("DELETE /v1/leases/" + holder, "");

        assertThat(waiter.join().at("/token")).matches("[0-9]+");
    }

    @Test
    void a_disconnected_lock_waiter_is_removed_and_a_holder_whose_lease_expires_loses_the_lock() throws IOException {
        String lock = "POST /v1/locks/gone%FF";
        String holder = lease(600);
        api.ok(lock, acquire(holder, 0));
        long waiter = Long.parseLong(lease(600));
        String body = acquire(Long.toString(waiter), 60).replace('\'', '"');
        try (Socket waiting = send(gateway, lock, "Content-Length: " + body.length() + "\r\n", body)) {
            await(
                    "the waiter to join",
                    () -> db.leases().timeToLive(waiter, false).keyCount() == 1);
        }
        awaitBeforePollsExpire(
                "the waiter to leave",
                () -> db.leases().timeToLive(waiter, false).keyCount() == 0);
        awaitBeforePollsExpire("its watch to end", () -> api.gauge(WATCHES) == 0);
        api.ok("DELETE /v1/leases/" + holder, "");

        // Its lease is never renewed, and may even end before it has the lock.
        api.call(lock, acquire(lease(1), 0));
        other.ok(lock, acquire(lease(600), 60));
    }

    @ParameterizedTest
    @CsvSource({
        "POST /v1/queues/q/receive, Idempotency-Key",
        "POST /v1/locks/l, Idempotency-Key",
        "POST /v1/commit, X-Idempotency-Key",
        "POST /v1/commit, If-Match",
        "PUT /v1/queues/q, If-None-Match",
        "DELETE /v1/keys/k, If-Unmodified-Since"
    })
    void a_header_that_the_route_does_not_support_is_rejected(String line, String header) {
        assertThat(api.call(line, "", header, "*").problem()).isEqualTo("400 invalid-request " + header);
    }

    @Test
    void a_read_may_have_an_idempotency_key() {
        assertThat(api.call("GET /v1/keys/never-written", "", KEY, "k").problem())
                .startsWith("404 key-not-found");
    }

    @ParameterizedTest
    @CsvSource({"If-None-Match", "If-Match", "If-Unmodified-Since"})
    void a_read_without_an_etag_ignores_a_condition(String header) {
        assertThat(api.call("GET /v1/keys?prefix=never-written", "", header, "*")
                        .status())
                .isEqualTo(200);
    }

    @Test
    void a_fencing_token_is_checked_in_a_commit_that_writes_no_protected_key() throws InterruptedException {
        FencedLock lock = FencedLock.of(db, "locks/unfenced", Duration.ofMinutes(10));
        long token = lock.lockAndGetFence();
        String commit = "{'puts': [{'key': 'unfenced', 'value': '%s'}], 'fences': [{'token': '%d'}]}";
        api.ok(COMMIT, commit.formatted("a", token));
        lock.unlock();

        assertThat(api.call(COMMIT, commit.formatted("b", token)).problem()).isEqualTo("409 fenced fences[0]");
        assertThat(api.ok("GET /v1/keys/unfenced", "").at("/value")).isEqualTo("a");
    }

    @Test
    void repeating_a_queue_change_with_the_same_idempotency_key_has_no_effect() {
        String queue = " /v1/queues/copied";
        String binding = " /v1/topics/copied/bindings/copied";
        List<String> changes = List.of(
                "PUT" + queue + "?ifAbsent=true",
                "PUT" + queue,
                "PUT" + binding,
                "DELETE" + binding,
                "POST" + queue + "/resume",
                "POST" + queue + "/pause",
                "POST" + queue + "/redrive",
                "POST" + queue + "/purge",
                "DELETE" + queue + "?force=true");
        List<Integer> first = changes.stream()
                .map(line -> api.ok(line, "", KEY, line).status())
                .toList();
        define("copied", "{'failuresMax': 3}");
        api.ok("PUT" + binding, "");
        db.queues().send(Message.to("copied"));

        assertThat(changes).map(line -> other.ok(line, "", KEY, line).status()).isEqualTo(first);
        RestClient.Response status = api.ok("GET" + queue, "");
        assertThat(Stream.of("/ready", "/paused", "/settings/failuresMax", "/bindings/0/topic")
                        .map(status::at))
                .containsExactly("1", "false", "3", "copied");
        assertThat(api.call("PUT" + queue + "?ifAbsent=true", "", KEY, changes.get(1))
                        .problem())
                .isEqualTo("422 idempotency-key-reused Idempotency-Key");
    }

    @Test
    void repeating_a_lease_or_protection_change_with_the_same_idempotency_key_returns_the_first_response() {
        String grant = "POST /v1/leases";
        String lease = api.ok(grant, "{'ttl': 600}", KEY, grant).at("/lease");
        List<String> changes =
                List.of("DELETE /v1/leases/" + lease, "PUT /v1/protected/copied/", "DELETE /v1/protected/copied/");
        List<JsonNode> first =
                changes.stream().map(line -> api.ok(line, "", KEY, line).json()).toList();
        api.ok("PUT /v1/protected/copied/", "");

        assertThat(other.ok(grant, "{'ttl': 600}", KEY, grant).at("/lease")).isEqualTo(lease);
        assertThat(changes).map(line -> other.ok(line, "", KEY, line).json()).isEqualTo(first);
        assertThat(api.ok("PUT /v1/protected/copied/", "").at("/created")).isEqualTo("false");
    }

    @Test
    void repeating_a_renewal_with_the_same_idempotency_key_fails_after_the_lease_is_revoked() {
        String lease =
                " /v1/leases/" + api.ok("POST /v1/leases", "{'ttl': 600}").at("/lease");
        api.ok("POST" + lease + "/renew", "", KEY, "renewal");
        api.ok("DELETE" + lease, "");

        assertThat(api.call("POST" + lease + "/renew", "", KEY, "renewal").problem())
                .startsWith("404 lease-not-found");
    }

    @Test
    void dead_letters_can_be_inspected_redriven_and_purged() {
        define("managed", "{}");
        Instant before = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        List.of("1", "2", "3")
                .forEach(body -> db.queues().send(Message.to("managed").body(body)));
        Instant after = Instant.now();
        for (JsonNode message : receive(api, "managed", "{'max': 3}").json().get("messages")) {
            assertThat(Instant.parse(message.get("sentAt").asText())).isBetween(before, after);
            api.ok("POST /v1/receipts/" + message.get("receipt").asText() + "/dead", "{'reason': 'bad'}");
        }

        String letters = " /v1/queues/managed.dead";
        RestClient.Response page = api.ok("GET" + letters + "/messages?limit=2", "");
        assertThat(page.json().findValuesAsText("body")).containsExactly("1", "2");
        assertThat(Instant.parse(page.at("/messages/0/sentAt"))).isBetween(before, after);
        RestClient.Response rest = api.ok("GET" + letters + "/messages?limit=1&cursor=" + page.at("/cursor"), "");
        assertThat(List.of(rest.at("/messages/0/body"), rest.at("/cursor"))).containsExactly("3", "");
        assertThat(api.ok("POST" + letters + "/purge", "{'id': '" + rest.at("/messages/0/id") + "'}")
                        .at("/messages"))
                .isEqualTo("1");
        api.ok("POST /v1/queues/managed/pause", "");
        assertThat(api.ok("POST" + letters + "/redrive", "").at("/messages")).isEqualTo("2");
        assertThat(receive(api, "managed", "{}").json().get("messages")).isEmpty();
        api.ok("POST /v1/queues/managed/resume", "");
        assertThat(receive(api, "managed", "{}").at("/messages/0/body")).isEqualTo("1");
        assertThat(api.ok("POST /v1/queues/managed/purge", "").at("/messages")).isEqualTo("1");
    }

    @Test
    void a_received_outbox_message_includes_its_origin() {
        define("relayed", "{}");
        db.queues().send(Origin.named("row 1", Instant.now().plus(TIMEOUT)).attachTo(Message.to("relayed")));

        assertThat(receive(api, "relayed", "{}").at("/messages/0/origin")).isNotEmpty();
    }

    @Test
    void paging_through_the_queue_list_returns_each_queue_once() {
        define("listed%C3%A4", "{}");
        define("listed", "{}");
        List<String> names = new ArrayList<>();
        String cursor = "";
        do {
            RestClient.Response page =
                    api.ok("GET /v1/queues?limit=3" + (cursor.isEmpty() ? "" : "&cursor=" + cursor), "");
            names.addAll(page.json().findValuesAsText("name"));
            cursor = page.at("/cursor");
        } while (!cursor.isEmpty());

        assertThat(db.queues().list()).map(QueueInfo::name).isEqualTo(names);
    }

    @Test
    void a_commit_error_identifies_the_entry_that_caused_it() {
        define("named", "{'messagesMax': 2}");
        db.queues().send(Message.to("named"));
        String receipt = receive(api, "named", "{}").at("/messages/0/receipt");
        api.ok("POST /v1/queues/named/messages", "{'body': '', 'messageId': 'known'}");
        api.ok("PUT /v1/topics/named/bindings/named", "");
        api.ok("PUT /v1/protected/named/p/", "");
        db.put("named/a", "1");
        db.queues().defineTopic("nowhere", Unrouted.DISCARD);
        String nowhere = "{'topic': 'nowhere', 'body': '', 'messageId': 'new'}";
        String put = "{'key': 'named/b', 'value': ''}";
        String holds = "{'key': 'named/a', 'value': '1'}, {'key': 'named/b', 'revision': '0'}";

        assertThat(Stream.of(
                                "'settlements': [{'receipt': '4000000000000000'}, {'receipt': '" + receipt + "'}]",
                                "'sends': [{'topic': 'named', 'body': '', 'messageId': 'known'}, " + nowhere + "]",
                                "'sends': [" + nowhere + ", {'queue': 'missing', 'body': ''}]",
                                "'sends': [{'queue': 'named', 'body': ''}, " + nowhere + "]",
                                "'sends': [{'topic': 'named', 'body': ''}, " + nowhere + "]",
                                "'puts': [" + put + ", {'key': 'named/c', 'value': '', 'lease': '5'}]",
                                "'puts': [" + put + ", {'key': 'named/p/a', 'value': ''}]",
                                "'puts': [{'key': 'named/p/a', 'value': ''}], 'fences': [{'token': '999999999'}]",
                                "'compares': [" + holds + ", {'key': 'named/a', 'is': 'less', 'version': '1'}, " + holds
                                        + "]",
                                "'compares': [{'prefix': 'named/', 'version': '7'}, " + holds + "]")
                        .map(entries -> api.call(COMMIT, "{" + entries + "}").problem()))
                .containsExactly(
                        "410 delivery-gone settlements[0]",
                        "409 duplicate-message sends[0]",
                        "404 queue-not-found sends[1]",
                        "429 queue-full sends[0]",
                        "429 queue-full",
                        "404 lease-not-found puts[1]",
                        "409 fenced puts[1]",
                        "409 fenced fences[0]",
                        "409 comparison-failed compares[2]",
                        "409 comparison-failed compares[0]");
    }

    @Test
    void a_watch_continues_at_any_gateway_and_reports_whole_revisions() {
        String watch = "GET /v1/watch?prefix=watched/&after=";
        String start = api.ok("GET /v1/watch", "").at("/revision");
        api.ok("PUT /v1/keys/watched/%FF", "{'valueBase64': '/w==', 'lease': '" + lease(600) + "'}");
        api.ok(COMMIT, "{'puts': [{'key': 'watched/a', 'value': '1'}], 'deletes': [{'prefixBase64': 'd2F0Y2hlZC//'}]}");
        long unrelated = db.put("unwatched", "").revision();

        RestClient.Response past = other.ok(watch + start, "");
        assertThat(past.json().findValuesAsText("type")).containsExactly("put", "delete", "put");
        assertThat(Long.parseLong(past.at("/revision"))).isGreaterThanOrEqualTo(unrelated);
        CompletableFuture<RestClient.Response> next = api.start(watch + past.at("/revision") + "&wait=60", "");
        await("the watch to open", () -> api.gauge(WATCHES) == 1);
        db.put("watched/b", "2");
        assertThat(next.join().json().findValuesAsText("key")).containsExactly("watched/b");
        assertThat(api.ok(watch + next.join().at("/revision") + "&wait=0.05", "")
                        .json()
                        .get("events"))
                .isEmpty();

        db.admin().compact(unrelated);
        assertThat(api.call(watch + start, "").problem()).isEqualTo("410 compacted");
    }

    @Test
    void large_changes_come_in_several_responses_and_an_abandoned_watch_ends() throws IOException {
        String watch = "GET /v1/watch?prefix=big/&after=";
        long first = db.put("big/0", "v".repeat(1_100_000)).revision();
        List.of("big/1", "big/2").forEach(key -> db.put(key, "v".repeat(1_100_000)));

        RestClient.Response page = api.ok(watch + (first - 1), "");
        assertThat(page.json().findValuesAsText("key")).containsExactly("big/0", "big/1");
        page = api.ok(watch + page.at("/revision"), "");
        assertThat(page.json().findValuesAsText("key")).containsExactly("big/2");
        try (Socket waiting = send(gateway, watch + page.at("/revision") + "&wait=60", "", "")) {
            await("the watch to open", () -> api.gauge(WATCHES) == 1);
        }
        awaitBeforePollsExpire("the watch to end", () -> api.gauge(WATCHES) == 0);
    }

    @Test
    void the_python_example_follows_a_prefix_and_a_paused_instance_loses_its_lock() {
        Programs.require(Programs.PYTHON, "--version");
        List<String> command = List.of(
                Programs.PYTHON,
                "-S",
                "-B",
                Path.of("../../kv-client/examples/python/summary_service.py")
                        .toAbsolutePath()
                        .toString(),
                "--ttl=2",
                gateway.url());
        BooleanSupplier isCurrent = () -> db.get("summary/users")
                .filter(found -> found.valueText()
                        .equals(Integer.toString(
                                db.range(Range.prefix("users/")).entries().size())))
                .isPresent();
        try (ServerProcess first =
                        new ServerProcess("first", member.process().directory().resolve("first"));
                ServerProcess second =
                        new ServerProcess("second", member.process().directory().resolve("second"))) {
            first.start(command);
            await("the first summary", isCurrent);
            db.put("users/python-1", "");
            await("a change to be counted", isCurrent);
            first.pause();
            await("the holder to stop", first::isStopped);
            second.start(command);
            List.of("users/python-2", "users/python-3").forEach(key -> db.put(key, ""));
            await("the second instance to take over", isCurrent);

            first.resume();
            second.kill();
            db.delete("users/python-1");
            await("the first instance to take the lock again", isCurrent);
            assertThat(api.call("PUT /v1/keys/summary/users", "{'value': ''}").problem())
                    .isEqualTo("409 fenced");
        }
        await(
                "their leases to end",
                () -> db.range(Range.prefix("locks/summary/")).entries().isEmpty());
        await("their watches to end", () -> api.gauge(WATCHES) == 0);
    }

    @Test
    void a_client_that_is_generated_from_the_openapi_file_compiles_and_works(@TempDir Path project) throws IOException {
        assertThat(GeneratedClient.run(project, gateway.url()).lines())
                .containsExactly(
                        "put generated/a b",
                        "ready work",
                        "has a time",
                        "urn:ratis-kv:problem:delivery-gone settlements[0]",
                        "{ released: true }");
    }

    @Test
    void a_receipt_for_the_delivery_of_a_registered_consumer_is_rejected() {
        assertThat(api.call("POST /v1/receipts/0000000000000001/done", "").problem())
                .isEqualTo("400 invalid-request receipt");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "POST /v1/commit|{}|400 invalid-request",
                "POST /v1/commit|{'put': []}|400 invalid-request put",
                "POST /v1/commit|{'puts': {}}|400 invalid-request puts",
                "POST /v1/commit|{'puts': [1]}|400 invalid-request puts[0]",
                "POST /v1/commit|{'puts': [{'key': 'k'}]}|400 invalid-request puts[0].value",
                "POST /v1/commit|{'puts': [{'key': '', 'value': ''}]}|400 invalid-request puts[0].key",
                "POST /v1/commit|{'puts': [{'key': 'k', 'value': '', 'valueBase64': ''}]}"
                        + "|400 invalid-request puts[0].valueBase64",
                "POST /v1/commit|{'puts': [{'keyBase64': '?', 'value': ''}]}|400 invalid-request puts[0].keyBase64",
                "POST /v1/commit|{'puts': [{'key': 'k', 'value': ''}, {'key': 'k', 'value': ''}]}"
                        + "|400 invalid-request puts[1]",
                "POST /v1/commit|{'deletes': [{'key': 'd'}], 'puts': [{'key': 'LONG', 'value': ''}]}"
                        + "|413 too-large puts[0].key",
                "POST /v1/commit|{'puts': [{'key': 'k', 'value': 'HUGE'}]}|413 too-large",
                "POST /v1/commit|{'deletes': [{'prefix': ''}]}|400 invalid-request deletes[0].prefix",
                "POST /v1/commit|{'compares': [{'key': 'k', 'is': '=', 'version': '1'}]}"
                        + "|400 invalid-request compares[0].is",
                "POST /v1/commit|{'compares': [{'key': 'LONG', 'version': '1'}]}|413 too-large compares[0].key",
                "POST /v1/commit|{'sends': [{'topic': '', 'body': ''}]}|400 invalid-request sends[0].topic",
                "POST /v1/commit|{'sends': [{'queue': 'q', 'body': '', 'messageId': 'LONG'}]}"
                        + "|413 too-large sends[0].messageId",
                "POST /v1/commit|{'settlements': [{'receipt': '4000000000000000', 'delay': 1}]}"
                        + "|400 invalid-request settlements[0].delay",
                "POST /v1/commit|{'puts': [{'key': 'k', 'value': ''}], 'fences': [{'token': '0'}]}"
                        + "|400 invalid-request fences[0].token",
                "POST /v1/queues/q/messages|{'body': 'HUGE'}|413 too-large body",
                "POST /v1/queues/q/messages|{'body': '', 'headers': {'h': 1}}|400 invalid-request headers.h",
                "POST /v1/queues/q/messages|{'body': '', 'priority': 10}|400 invalid-request priority",
                "POST /v1/queues/%FF/messages|{'body': ''}|400 invalid-request queue",
                "POST /v1/queues/q/receive|{'wait': 61}|400 invalid-request wait",
                "POST /v1/queues/q/receive|{'max': 101}|400 invalid-request max",
                "POST /v1/queues/q/receive|{'timeout': 0}|400 invalid-request timeout",
                "POST /v1/receipts/4000000000000000/extend|{}|400 invalid-request timeout",
                "PUT /v1/queues/q|{'deadLetterQueue': 'q'}|400 invalid-request deadLetterQueue",
                "PUT /v1/queues/q|{'backoff': {'first': 1, 'max': 2, 'multiplier': 0}}"
                        + "|400 invalid-request backoff.multiplier",
                "PUT /v1/queues/%0A|{}|400 invalid-request queue",
                "PUT /v1/queues/q?ifAbsent=yes|{}|400 invalid-request ifAbsent",
                "PUT /v1/topics/t/bindings/q?pattern=a*|{}|400 invalid-request pattern",
                "PUT /v1/keys/LONG|{'value': ''}|413 too-large key",
                "DELETE /v1/keys/|\"\"|400 invalid-request key",
                "GET /v1/keys?prefx=a|\"\"|400 invalid-request prefx",
                "GET /v1/keys?limit=0|\"\"|400 invalid-request limit",
                "POST /v1/leases|{}|400 invalid-request ttl",
                "POST /v1/leases|{'ttl': 0.01}|400 invalid-request ttl",
                "POST /v1/leases|{'ttl': 86401}|400 invalid-request ttl",
                "DELETE /v1/leases/0|\"\"|400 invalid-request lease",
                "POST /v1/locks/l|{'lease': '0'}|400 invalid-request lease",
                "POST /v1/locks/l|{'lease': '5', 'wait': 61}|400 invalid-request wait",
                "POST /v1/locks/l|{'lease': '5'}|404 lease-not-found",
                "DELETE /v1/locks/l?lease=5|\"\"|400 invalid-request token",
                "POST /v1/queues/q/purge|{'id': '0'}|400 invalid-request id",
                "POST /v1/queues/q/pause|{}|404 queue-not-found",
                "GET /v1/queues?cursor=x|\"\"|400 invalid-request cursor",
                "GET /v1/queues/q/messages?limit=101|\"\"|400 invalid-request limit",
                "GET /v1/watch?wait=61|\"\"|400 invalid-request wait",
                "GET /v1/watch?wait=NaN|\"\"|400 invalid-request wait",
                "GET /v1/watch?after=9223372036854775807|\"\"|400 invalid-request after",
                "GET /v1/commit|\"\"|405 method-not-allowed",
                "GET /v1/queues/a/b/c|\"\"|404 route-not-found"
            })
    void a_bad_request_is_refused_with_the_name_of_its_field(String line, String body, String problem) {
        String longText = "x".repeat(17_000);
        RestClient.Response response = api.call(
                line.replace("LONG", longText), body.replace("LONG", longText).replace("HUGE", "x".repeat(1_600_000)));

        assertThat(response.problem()).as(response.at("/detail")).isEqualTo(problem);
        assertThat(response.at("/outcome")).isEqualTo("not-applied");
    }

    @Test
    void a_body_beyond_the_limit_and_a_broken_escape_are_refused() throws IOException {
        assertThat(statusOf("POST /v1/commit", "Content-Length: 6000000\r\n")).isEqualTo("413");
        assertThat(statusOf("GET /v1/keys/100%", "")).isEqualTo("400");
    }

    @Test
    void a_request_with_an_origin_header_or_a_text_content_type_is_rejected_and_cors_is_not_enabled() {
        String commit = "{'puts': [{'key': 'web', 'value': ''}]}";

        assertThat(api.call(COMMIT, commit, "Content-Type", "text/plain; application/json")
                        .problem())
                .isEqualTo("415 unsupported-media-type Content-Type");
        assertThat(api.call(COMMIT, commit, "Origin", gateway.url()).status()).isEqualTo(403);
        assertThat(db.get("web")).isEmpty();
        assertThat(api.ok(COMMIT, commit, "Content-Type", "application/json; charset=UTF-8")
                        .headers()
                        .map())
                .noneSatisfy((name, value) -> assertThat(name).startsWithIgnoringCase("access-control"));
    }

    private static String lease(int seconds) {
        return api.ok("POST /v1/leases", "{'ttl': " + seconds + "}").at("/lease");
    }

    private static String acquire(String lease, double wait) {
        return "{'lease': '" + lease + "', 'wait': " + wait + "}";
    }

    private static void define(String queue, String settings) {
        api.ok("PUT /v1/queues/" + queue, settings);
    }

    private static RestClient.Response receive(RestClient at, String queue, String options) {
        return at.ok("POST /v1/queues/" + queue + "/receive", options);
    }

    /** Starts a long poll whose response is not read. */
    private static Socket poll(GatewayProcess at, String queue) throws IOException {
        String body = "{\"max\": 2, \"wait\": 60}";
        return send(at, "POST /v1/queues/" + queue + "/receive", "Content-Length: " + body.length() + "\r\n", body);
    }

    private static String statusOf(String line, String headers) throws IOException {
        try (Socket socket = send(gateway, line, headers, "")) {
            return new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9);
        }
    }

    private static Socket send(GatewayProcess at, String line, String headers, String body) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), at.port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        String request =
                line + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n" + headers + "\r\n" + body;
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    /** A long poll waits for at most a minute, and its expiry must not satisfy the condition. */
    private static void awaitBeforePollsExpire(String what, BooleanSupplier condition) {
        Poll.until(what, Duration.ofSeconds(45), () -> Optional.of(true).filter(any -> condition.getAsBoolean()));
    }

    private static void await(String what, BooleanSupplier condition) {
        Poll.until(what, TIMEOUT, () -> Optional.of(true).filter(any -> condition.getAsBoolean()));
    }
}
