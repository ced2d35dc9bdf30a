package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ratiskv.client.KvClient;
import io.ratiskv.gateway.wire.WatchWire.WatchCreateRequest;
import io.ratiskv.gateway.wire.WatchWire.WatchRequest;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs etcdctl, JSON requests and Python's clients against a real etcd and a gateway, and compares what they print. The
 * ordered tests write the same to both, so their revisions stay equal.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EtcdClientsIT {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static GatewayProcess gateway;
    private static EtcdProcess etcd;

    @BeforeAll
    static void start() throws Exception {
        Programs.require("etcd", "--version");
        member = EmbeddedMember.startAlone(directory.resolve("n1")).awaitReady();
        gateway = GatewayProcess.start(member.endpoint(), directory);
        etcd = EtcdProcess.start(directory.resolve("etcd"));
    }

    @AfterAll
    static void stop() throws Exception {
        try (EmbeddedMember a = member;
                GatewayProcess b = gateway;
                EtcdProcess c = etcd) {
            assertThat(gateway == null ? "" : gateway.process().log()).doesNotContain("ERROR");
        }
    }

    @Test
    @Order(1)
    void etcdctl_prints_what_it_prints_for_etcd() {
        String commands = """
                get missing
                put a 1
                put a 2 --prev-kv
                put b/1 x
                put b/2 y
                put a --ignore-value
                put missing --ignore-value
                put a 3 --lease=7
                get a --rev=2
                get a --rev=99
                get b/ --prefix --keys-only
                get a --from-key --limit=2
                get a c --order=DESCEND --sort-by=MODIFY
                get a --consistency=s
                del b/ --prefix --prev-kv
                del missing
                compaction 4
                compaction 4
                compaction 99
                get a --rev=3
                get a --rev=4
                watch a --rev=2
                lease timetolive 7
                lease revoke 7
                lease keep-alive --once 7
                lease list
                alarm list
                alarm disarm
                """;
        for (String command : commands.lines().toList()) {
            // etcd 3.4 has no header in its alarm responses.
            for (String format : command.startsWith("alarm") ? List.of("simple") : List.of("simple", "json")) {
                String[] words = (command + " -w " + format).split(" ");
                assertThat(printed(etcdctl(gateway.url(), "", words)))
                        .as("etcdctl %s -w %s", command, format)
                        .isEqualTo(printed(etcdctl(etcd.url(), "", words)));
            }
        }
        String txn = "mod(\"a\") > \"0\"\n\nput a 4\nget a\n\nput a 5\n\n";
        assertThat(printed(etcdctl(gateway.url(), txn, "txn", "-w", "json")))
                .contains("\"succeeded\":true")
                .isEqualTo(printed(etcdctl(etcd.url(), txn, "txn", "-w", "json")));
    }

    @Test
    @Order(2)
    void json_requests_get_the_responses_of_etcd() throws Exception {
        String requests = """
                kv/put {"key":"ag==","value":"MQ=="}
                kv/put {"key":"ag==","value":"Mg==","prevKv":true,"unknown":[{}]}
                kv/put {"value":"MQ=="}
                kv/put
                kv/range {"key":"ag==","rangeEnd":"aw==","limit":1,"sort_order":"DESCEND","sort_target":2}
                kv/range {"key":"ag==","range_end":null,"revision":"999"}
                kv/range {"key":"bm9uZQ=="}
                kv/txn {"compare":[{"key":"ag==","target":"CREATE","create_revision":0}],"failure":[{"request_txn":\
                {"compare":[{"key":"ag==","target":"VALUE","value":"Mg=="}],"success":[{"request_range":{"key":"ag=="}}]}}]}
                kv/txn {}
                lease/grant {"ID":77,"TTL":"600"}
                lease/grant {"ID":"77","TTL":600}
                lease/keepalive {"ID":"77"}
                lease/keepalive {"ID":"79"}
                lease/timetolive {"ID":79}
                kv/lease/revoke {"ID":79}
                lease/leases {}
                lock/lock {"name":"bA==","lease":77}
                lock/unlock {"key":"bC80ZA=="}
                lock/lock {"name":"bA==","lease":79}
                election/leader {"name":"ZQ=="}
                election/campaign {"name":"ZQ==","lease":77,"value":"MQ=="}
                election/leader {"name":"ZQ=="}
                election/proclaim {"value":"Mg=="}
                election/proclaim {"leader":{"name":"ZQ==","key":"ZS80ZA==","rev":1,"lease":77},"value":"Mg=="}
                election/resign {"leader":{"name":"ZQ==","key":"ZS80ZA==","rev":1,"lease":77}}
                kv/deleterange {"key":"ag==","prev_kv":true}
                lease/revoke {"ID":77}
                auth/authenticate {"name":"root","password":"secret"}
                lease/grant {"ID":78,"TTL":1}
                """;
        for (String request : requests.lines().toList()) {
            String[] parts = (request + " ").split(" ", 2);
            // etcd's lock service loses the code of an error on the way.
            boolean comparesCode = !request.contains("\"bA==\",\"lease\":79");
            assertThat(post(gateway.url(), parts[0], parts[1], comparesCode))
                    .as(request)
                    .isEqualTo(post(etcd.url(), parts[0], parts[1], comparesCode));
        }
        // The lease with the shortest TTL must not expire during another test.
        for (String url : List.of(gateway.url(), etcd.url())) {
            post(url, "lease/revoke", "{\"ID\":78}", true);
        }
    }

    @Test
    @Order(3)
    void pythons_clients_for_grpc_and_for_json_get_the_results_of_etcd() throws Exception {
        Programs.require(Programs.PYTHON, "-c", "import etcd3, etcd3gw");
        String script = Path.of(getClass().getResource("clients.py").toURI()).toString();

        Programs.Result expected = Programs.run("", Programs.PYTHON, script, Integer.toString(etcd.port()));
        Programs.Result actual = Programs.run("", Programs.PYTHON, script, Integer.toString(gateway.port()));

        assertThat(expected.out()).as(expected.err()).endsWith("done\n");
        assertThat(actual.out()).as(actual.err()).isEqualTo(expected.out());
    }

    @Test
    void a_watch_starts_at_the_latest_revision_after_any_compaction_and_a_cancelled_one_ends_its_stream()
            throws Exception {
        try (KvClient db = KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(TIMEOUT)
                        .build();
                Stubs stubs = new Stubs(gateway.port());
                var stream = stubs.open(Rpcs.WATCH)) {
            long revision = stubs.put("w", Stubs.bytes("1"));
            db.admin().compact(revision);

            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(Stubs.bytes("w"))
                            .setStartRevision(revision))
                    .build());
            assertThat(stream.next().getCreated()).isTrue();
            // The revision must stay the latest until its events have been read, which happens after the creation.
            var first = stream.next();
            db.put("w", "2");

            assertThat(List.of(first, stream.next()))
                    .map(response -> response.getEvents(0).getKv().getValue().toStringUtf8())
                    .containsExactly("1", "2");
            String late = "{\"create_request\":{\"key\":\"dw==\",\"start_revision\":" + revision + "}}";
            assertThat(send(gateway.url(), "watch", late).body()).contains("\"canceled\":true");
        }
    }

    @Test
    void the_text_of_a_grpc_error_is_encoded_exactly_as_by_etcd() throws IOException {
        Programs.require("curl", "--version");
        Path emptyRequest = Files.write(directory.resolve("empty-request"), new byte[5]);

        for (String url : List.of(etcd.url(), gateway.url())) {
            Programs.Result result = Programs.run(
                    "",
                    "curl",
                    "-sSi",
                    "--http2-prior-knowledge",
                    "--header",
                    "content-type: application/grpc",
                    "--data-binary",
                    "@" + emptyRequest,
                    url + "/etcdserverpb.KV/Put");

            assertThat(result.out()).as(result.err()).contains("grpc-message: etcdserver: key is not provided");
        }
    }

    @Test
    void etcdctl_shows_the_member_and_its_health() {
        assertThat(succeeds("member", "list")).contains("started, n1, ", gateway.url());
        assertThat(succeeds("endpoint", "status")).contains(", 3.5.16, ", ", true, false, ");
        assertThat(succeeds("endpoint", "health", "--cluster")).contains("is healthy");
        assertThat(succeeds("defrag")).contains("Finished");
        String before = succeeds("endpoint", "hashkv");
        assertThat(succeeds("endpoint", "hashkv")).isEqualTo(before);
        succeeds("put", "hashed", "1");
        assertThat(succeeds("endpoint", "hashkv")).isNotEqualTo(before);
    }

    @Test
    void unsupported_etcdctl_commands_are_rejected_with_the_equivalent_kvctl_command() {
        String file = directory.resolve("snapshot.db").toString();

        assertThat(fails("snapshot", "save", file)).contains("Snapshot is not supported", "kvctl snapshot save");
        assertThat(Path.of(file)).doesNotExist();
        assertThat(fails("member", "add", "n9", "--peer-urls=http://127.0.0.1:1"))
                .contains("kvctl member add");
        assertThat(fails("member", "remove", "1")).contains("kvctl member remove");
        assertThat(fails("member", "update", "1", "--peer-urls=http://127.0.0.1:1"))
                .contains("kvctl member relocate");
        assertThat(fails("member", "promote", "1")).contains("kvctl member add");
        assertThat(fails("move-leader", "1")).contains("kvctl member move-leader");
        assertThat(fails("user", "add", "someone:secret")).contains("kvctl user add");
        assertThat(fails("role", "add", "some")).contains("kvctl role");
        assertThat(fails("auth", "enable")).contains("kvctl security require");
    }

    @Test
    void an_etcdctl_lock_and_a_lock_from_the_lock_service_exclude_each_other() throws Exception {
        String key = JSON.readTree(send(gateway.url(), "lock/lock", "{\"name\":\"Ym90aA==\"}")
                        .body())
                .get("key")
                .asText();
        try (ServerProcess waiter = background("waiter", "--endpoints=" + gateway.url(), "lock", "both")) {
            await().until(() -> holders() == 2);
            assertThat(waiter.log()).doesNotContain("both/");

            send(gateway.url(), "lock/unlock", "{\"key\":\"" + key + "\"}");
            await().until(() -> waiter.log().contains("both/"));

            var next = HTTP.sendAsync(
                    request(gateway.url(), "lock/lock", "{\"name\":\"Ym90aA==\"}"),
                    HttpResponse.BodyHandlers.ofString());
            await().until(() -> holders() == 2);
            assertThat(next).isNotDone();
            waiter.terminate();
            assertThat(next.join().statusCode()).isEqualTo(200);
        }
    }

    private static long holders() {
        return succeeds("get", "both/", "--prefix", "--keys-only")
                .lines()
                .filter(line -> line.startsWith("both/"))
                .count();
    }

    @Test
    void make_mirror_copies_the_keys_of_etcd_and_follows_its_changes() {
        etcdctl(etcd.url(), "", "put", "moved/old", "1");
        etcdctl(etcd.url(), "", "put", "moved/gone", "2");
        try (ServerProcess mirror = background(
                "mirror",
                "--endpoints=" + etcd.url(),
                "make-mirror",
                "--prefix=moved/",
                "--dest-prefix=moved/",
                gateway.url())) {
            await().until(() -> succeeds("get", "moved/old").contains("1"));

            etcdctl(etcd.url(), "", "del", "moved/gone");
            etcdctl(etcd.url(), "", "put", "moved/new", "3");

            await().untilAsserted(() -> assertThat(succeeds("get", "moved/", "--prefix"))
                    .as(mirror.log())
                    .isEqualTo("moved/new\n3\nmoved/old\n1\n"));
        }
    }

    @Test
    void the_first_python_program_of_the_manual_runs() throws IOException {
        Programs.require(Programs.PYTHON, "-c", "import etcd3");

        Programs.Result result = Programs.run(example("python"), Programs.PYTHON, "-");

        assertThat(result.out()).as(result.err()).isEqualTo("hello\n");
    }

    /** Returns the first code block of the manual in this language, for this gateway's port. */
    private static String example(String language) throws IOException {
        Matcher block = Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Path.of("../../docs/develop/gateway.md")));
        assertThat(block.find()).isTrue();
        return block.group(1).replace("2379", Integer.toString(gateway.port()));
    }

    private static ServerProcess background(String name, String... arguments) {
        ServerProcess process = new ServerProcess(name, directory.resolve(name));
        List<String> command = new ArrayList<>(List.of("etcdctl"));
        command.addAll(Programs.ETCDCTL_TIMEOUTS);
        command.addAll(List.of(arguments));
        process.start(command);
        return process;
    }

    private static String succeeds(String... arguments) {
        Programs.Result result = etcdctl(gateway.url(), "", arguments);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    private static String fails(String... arguments) {
        Programs.Result result = etcdctl(gateway.url(), "", arguments);
        assertThat(result.status()).as(result.out()).isNotZero();
        return result.err();
    }

    private static Programs.Result etcdctl(String url, String input, String... arguments) {
        List<String> command = new ArrayList<>(List.of("etcdctl", "--endpoints=" + url));
        command.addAll(Programs.ETCDCTL_TIMEOUTS);
        command.addAll(List.of(arguments));
        return Programs.run(input, command.toArray(String[]::new));
    }

    /** Leaves out the client's log, and the ids and the term. */
    private static String printed(Programs.Result result) {
        String errors =
                result.err().lines().filter(line -> !line.startsWith("{")).collect(Collectors.joining("\n"));
        return (result.status() + "\n" + result.out() + errors)
                .replaceAll("\"(cluster_id|member_id|raft_term)\":[0-9]+", "\"$1\"");
    }

    private static HttpRequest request(String url, String path, String body) {
        return HttpRequest.newBuilder(URI.create(url + "/v3/" + path))
                .timeout(TIMEOUT)
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }

    private static HttpResponse<String> send(String url, String path, String body) throws Exception {
        return HTTP.send(request(url, path, body), HttpResponse.BodyHandlers.ofString());
    }

    private static List<Object> post(String url, String path, String body, boolean withCode) throws Exception {
        // The JDK's newer client cannot read the trailers that etcd 3.4 sends.
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url + "/v3/" + path).toURL().openConnection();
        connection.setDoOutput(true);
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setRequestProperty("Connection", "close");
        connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        int code = connection.getResponseCode();
        JsonNode json = JSON.readTree(code == 200 ? connection.getInputStream() : connection.getErrorStream());
        json.findParents("cluster_id").forEach(header -> ((ObjectNode) header).retain("revision"));
        // Builds of etcd differ in whether they repeat the message, and 3.4 has another status for a failed
        // precondition.
        ((ObjectNode) json).remove("error");
        int status = code == 412 ? 400 : code;
        return withCode ? List.of(status, json) : List.of(json.get("message"));
    }
}
