package io.ratiskv.cli.console;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Queues;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.memory.MemoryKv;
import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console as a browser meets it, with keys in memory and the queues of a real member. */
final class LocalConsoleTest {
    @TempDir
    static Path data;

    @RegisterExtension
    static final QueueMember MEMBER = new QueueMember(() -> data);

    @TempDir
    Path directory;

    private Path pages;

    /** Answers with {@link #answerBytesMax} at most. */
    private final MemoryKv db = new MemoryKv() {
        @Override
        public synchronized RangeResult range(Range range) {
            RangeResult found = super.range(range);
            int bytes = found.entries().stream()
                    .mapToInt(entry -> entry.value().length())
                    .sum();
            if (bytes > answerBytesMax) {
                throw new TooLargeException("range", answerBytesMax, bytes, "too large");
            }
            return found;
        }

        @Override
        public TxnResult txn(Txn txn) {
            return txn.success().stream().anyMatch(Message.class::isInstance)
                    ? MEMBER.client().txn(txn)
                    : super.txn(txn);
        }

        @Override
        public Queues queues() {
            return MEMBER.client().queues();
        }
    };

    private int answerBytesMax = Integer.MAX_VALUE;
    private final HttpClient browser =
            HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
    private LocalConsole console;

    @BeforeEach
    void open() throws IOException {
        pages = Files.createDirectory(directory.resolve("pages"));
        Files.writeString(pages.resolve("index.html"), "<!doctype html>");
        Files.writeString(Files.createDirectory(pages.resolve("vendor")).resolve("a.js"), "export {}");
        Files.writeString(pages.resolveSibling("secret.txt"), "secret");
        console = open(true);
    }

    private LocalConsole open(boolean mayChange) throws IOException {
        return new LocalConsole(db, List.of(), new LocalConsole.Settings(0, mayChange, false, Optional.of(pages)));
    }

    @AfterEach
    void close() {
        console.close();
    }

    @Test
    void the_api_requires_a_login_with_the_token_from_the_url() throws Exception {
        assertThat(get("api/session").body()).isEqualTo("{\"loggedIn\":false,\"login\":\"token\"}");
        assertThat(get("api/keys").statusCode()).isEqualTo(401);
        assertThat(post("api/login", "{\"token\":\"guessed\"}").statusCode()).isEqualTo(401);
        assertThat(get("api/keys").statusCode()).isEqualTo(401);

        logIn();
        assertThat(get("api/session").body()).contains("\"loggedIn\":true").contains("\"changes\":true");
        assertThat(get("api/keys").statusCode()).isEqualTo(200);
        assertThat(post("api/logout", "{}").statusCode()).isEqualTo(200);
        assertThat(get("api/keys").statusCode()).isEqualTo(401);
    }

    @Test
    void a_request_url_can_hold_a_prefix_and_a_page_token_of_the_maximum_key_length() throws Exception {
        String key = "k".repeat(16 << 10);
        String coded = Base64.getUrlEncoder().withoutPadding().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        db.put(key, "found");
        logIn();

        assertThat(get("api/key?key=" + key).body()).contains("found");
        assertThat(get("api/keys?prefix64=" + coded + "&page=" + coded + ".2").body())
                .contains("found");
    }

    @Test
    void every_response_has_restrictive_security_headers() throws Exception {
        for (String path : List.of("", "vendor/a.js", "missing.js", "api/session", "api/keys")) {
            HttpResponse<String> answer = get(path);
            assertThat(answer.headers().firstValue("Content-Security-Policy").orElse(""))
                    .as(path)
                    .contains("default-src 'none'", "frame-ancestors 'none'")
                    .doesNotContain("unsafe");
            assertThat(answer.headers().firstValue("X-Content-Type-Options")).contains("nosniff");
            assertThat(answer.headers().firstValue("Referrer-Policy")).contains("no-referrer");
        }
    }

    @Test
    void only_the_static_files_of_the_console_are_served() throws Exception {
        assertThat(get("").body()).isEqualTo("<!doctype html>");
        assertThat(get("vendor/a.js").headers().firstValue("Content-Type")).contains("text/javascript; charset=utf-8");
        for (String path : List.of("../secret.txt", "%2e%2e/secret.txt", "..%2fsecret.txt", "vendor", ".hidden")) {
            assertThat(get(path).statusCode()).as(path).isEqualTo(404);
        }
        String tag = get("").headers().firstValue("ETag").orElseThrow();
        HttpResponse<String> again = browser.send(
                HttpRequest.newBuilder(uri("")).header("If-None-Match", tag).build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(again.statusCode()).isEqualTo(304);
    }

    @Test
    void an_edit_or_delete_with_a_stale_revision_is_rejected_as_a_conflict() throws Exception {
        logIn();
        db.put("a", "1");
        db.put(Bytes.of(new byte[] {0, -1}), Bytes.of(new byte[] {-2}));
        assertThat(get("api/keys").body())
                .contains("{\"key\":{\"base64\":\"AP8=\"},\"value\":{\"base64\":\"/g==\"}")
                .contains("{\"key\":{\"text\":\"a\"},\"value\":{\"text\":\"1\"}");
        long shown = db.get("a").orElseThrow().modRevision();
        db.put("a", "</script>");

        HttpResponse<String> late = post(
                "api/key/put", "{\"key\":{\"text\":\"a\"},\"value\":{\"text\":\"mine\"},\"revision\":" + shown + "}");
        assertThat(late.statusCode()).isEqualTo(409);
        assertThat(late.body()).contains("\"code\":\"changed\"").contains("\"current\":{\"key\"");

        long now = db.get("a").orElseThrow().modRevision();
        assertThat(post(
                                "api/key/put",
                                "{\"key\":{\"text\":\"a\"},\"value\":{\"base64\":\"AP8=\"},\"revision\":" + now + "}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(db.get("a").orElseThrow().value()).isEqualTo(Bytes.of(new byte[] {0, -1}));
        assertThat(get("api/key?key=a").body()).contains("AP8=");

        long last = db.get("a").orElseThrow().modRevision();
        assertThat(post("api/key/delete", "{\"key\":{\"text\":\"a\"},\"revision\":" + now + "}")
                        .statusCode())
                .isEqualTo(409);
        assertThat(post("api/key/delete", "{\"key\":{\"text\":\"a\"},\"revision\":" + last + "}")
                        .statusCode())
                .isEqualTo(200);
        assertThat(db.get("a")).isEmpty();
    }

    @Test
    void large_ranges_come_in_pages_of_one_revision() throws Exception {
        logIn();
        for (int i = 0; i < 7; i++) {
            db.put("k" + i, "");
        }
        String first = get("api/keys?prefix=k&limit=3").body();
        assertThat(first).contains("k0", "k2").doesNotContain("k3\"");
        String next = first.replaceAll(".*\"next\":\"([^\"]*)\".*", "$1");
        assertThat(get("api/keys?prefix=k&limit=3&page=" + next).body())
                .contains("k3", "k5")
                .doesNotContain("k2");
        assertThat(get("api/keys?prefix=other&page=" + next).statusCode()).isEqualTo(400);
    }

    @Test
    void folder_listings_are_paginated() throws Exception {
        logIn();
        for (String key : List.of("k/a/1", "k/a/2", "k/b", "k/c/1")) {
            db.put(key, "");
        }
        String first = get("api/keys?prefix=k/&folders=true&limit=2").body();
        assertThat(first)
                .contains("[{\"folder\":{\"text\":\"k/a/\"}},{\"key\":{\"text\":\"k/b\"}")
                .doesNotContain("k/c");
        String next = first.replaceAll(".*\"next\":\"([^\"]*)\".*", "$1");
        assertThat(get("api/keys?prefix=k/&folders=true&limit=2&page=" + next).body())
                .contains("\"entries\":[{\"folder\":{\"text\":\"k/c/\"}}],\"next\":null");
    }

    @Test
    void pages_of_large_values_are_shorter() throws Exception {
        logIn();
        for (int i = 0; i < 7; i++) {
            db.put("k" + i, "x".repeat(1_000));
        }
        answerBytesMax = 1_999;
        String first = get("api/keys?prefix=k").body();
        assertThat(first).contains("k0").doesNotContain("k1\"");
        String next = first.replaceAll(".*\"next\":\"([^\"]*)\".*", "$1");
        assertThat(get("api/keys?prefix=k&page=" + next).body()).contains("k1");

        answerBytesMax = 999;
        assertThat(get("api/keys?prefix=k&limit=5").statusCode()).isEqualTo(413);
    }

    @Test
    void queue_names_headers_and_bodies_with_special_characters_are_returned_as_json_text() throws Exception {
        logIn();
        db.queues().define(QueueSpec.of("o<b>"));
        db.queues().send(Message.to("o<b>").body("\"\u202e\u0000").header("<i>", "\n"));

        assertThat(get("api/queues").body()).contains("\"name\":\"o<b>\"");
        assertThat(get("api/queue/messages?name=o%3Cb%3E").body())
                .contains("\"headers\":[[\"<i>\",\"\\n\"]]")
                .contains("\"body\":{\"text\":\"\\\"\u202e\\u0000\"}");
        assertThat(post("api/queue/pause", "{\"queue\":\"o<b>\"}").body()).isEqualTo("{\"changed\":1}");
        assertThat(get("api/queues").body()).contains("\"paused\":true");
        assertThat(get("api/queue?name=none").statusCode()).isEqualTo(404);
        assertThat(get("api/queue?name=none").body()).contains("none").doesNotContain("QUEUE_NOT_FOUND");
    }

    @Test
    void a_test_message_goes_to_a_queue_or_by_its_routing_key_to_a_topic() throws Exception {
        logIn();
        db.queues().define(QueueSpec.of("mails"));
        db.queues().bind("shop", "mails", "order.*");
        assertThat(get("api/topics").body())
                .isEqualTo("{\"bindings\":[{\"topic\":\"shop\",\"queue\":\"mails\",\"pattern\":\"order.*\"}]}");

        assertThat(send("\"queue\":\"mails\"").body()).isEqualTo(idOfMail(0));
        assertThat(send("\"topic\":\"shop\",\"routingKey\":\"order.paid\"").body())
                .isEqualTo(idOfMail(1));
        assertThat(send("\"topic\":\"shop\",\"routingKey\":\"user.new\"").body())
                .isEqualTo("{\"id\":null,\"copies\":0,\"queues\":[]}");
        assertThat(send("\"queue\":\"none\"").statusCode()).isEqualTo(404);
        assertThat(send("\"queue\":\"mails\",\"topic\":\"shop\"").statusCode()).isEqualTo(400);
        assertThat(send("\"queue\":\"\"").statusCode()).isEqualTo(400);

        assertThat(get("api/queue/messages?name=mails").body()).contains("\"routingKey\":\"order.paid\"");
        assertThat(get("api/queues").body()).contains("\"counters\":{\"sent\":2,");
    }

    @Test
    void a_test_message_is_reported_with_exactly_the_queues_that_the_member_has_chosen() throws Exception {
        logIn();
        List<String> patterns = List.of("#", "#.#", "#.b", "*", "*.*", "a", "a.#", "a.#.c", "a.*", "a..c", "b.#");
        for (int i = 0; i < patterns.size(); i++) {
            String queue = "q" + (char) ('a' + i);
            db.queues().define(QueueSpec.of(queue));
            db.queues().bind("shop", queue, patterns.get(i));
        }
        db.queues().bind("shop", "qa", "a.*");
        db.queues().bind("other", "qf", "#");

        for (String key : List.of("", "a", "b", "a.b", "a.c", "a..c", "a.b.b.c", ".")) {
            String response =
                    send("\"topic\":\"shop\",\"routingKey\":\"" + key + "\"").body();

            String receivers = db.queues().list().stream()
                    .filter(queue -> db.queues().purge(queue.name()) > 0)
                    .map(queue -> "\"" + queue.name() + "\"")
                    .collect(joining(","));
            assertThat(response).as(key).endsWith("\"queues\":[" + receivers + "]}");
        }
    }

    private String idOfMail(int position) {
        return "{\"id\":\"" + db.queues().peek("mails", 0, 10).get(position).id()
                + "\",\"copies\":1,\"queues\":[\"mails\"]}";
    }

    private HttpResponse<String> send(String fields) throws IOException, InterruptedException {
        return post("api/queue/send", "{" + fields + ",\"body\":{\"text\":\"test\"}}");
    }

    @Test
    void a_request_for_one_message_never_purges_the_queue() throws Exception {
        logIn();
        db.queues().define(QueueSpec.of("mails"));
        db.queues().send(Message.to("mails"));

        assertThat(post("api/queue/purge", "{\"queue\":\"mails\"}").statusCode())
                .isEqualTo(400);
        assertThat(post("api/queue/purge", "{\"queue\":\"mails\",\"id\":\"0\"}").statusCode())
                .isEqualTo(400);
        assertThat(post("api/queue/purge-all", "{\"queue\":\"mails\"}").body()).isEqualTo("{\"changed\":1}");
    }

    @Test
    void sending_and_purging_are_refused_for_other_sites_and_on_a_read_only_console() throws Exception {
        db.queues().define(QueueSpec.of("mails"));
        db.queues().send(Message.to("mails"));
        String form = "{\"queue\":\"mails\",\"body\":{\"text\":\"test\"}}";
        List<String> routes = List.of("api/queue/send", "api/queue/purge-all");
        logIn();
        for (String route : routes) {
            assertThat(post(route, form, "cross-site").body()).as(route).contains("\"code\":\"origin\"");
        }
        console.close();
        console = open(false);
        logIn();
        for (String route : routes) {
            assertThat(post(route, form).body()).as(route).contains("\"code\":\"read-only\"");
        }
        assertThat(db.queues().peek("mails", 0, 10)).hasSize(1);
    }

    @Test
    void a_cluster_without_sagas_has_an_empty_list() throws Exception {
        logIn();
        assertThat(get("api/sagas?all=true").body())
                .isEqualTo("{\"stuck\":0,\"sagas\":[],\"omitted\":0,\"counts\":[],\"withoutRunner\":[]}");
    }

    @Test
    void a_read_only_console_rejects_a_put() throws Exception {
        console.close();
        console = open(false);
        logIn();
        assertThat(get("api/session").body()).contains("\"changes\":false");
        HttpResponse<String> refused =
                post("api/key/put", "{\"key\":{\"text\":\"a\"},\"value\":{\"text\":\"1\"},\"revision\":0}");
        assertThat(refused.statusCode()).isEqualTo(403);
        assertThat(refused.body()).contains("\"code\":\"read-only\"");
        assertThat(db.get("a")).isEmpty();
    }

    @Test
    void invalid_requests_are_rejected_with_400_and_unknown_paths_with_404() throws Exception {
        logIn();
        for (String wrong : List.of("keys?limit=0", "keys?limit=x", "keys?prefix64=%25", "key", "keys?page=x")) {
            assertThat(get("api/" + wrong).statusCode()).as(wrong).isEqualTo(400);
        }
        assertThat(get("api/unknown").statusCode()).isEqualTo(404);
        for (String wrong : List.of(
                "",
                "[]",
                "{\"key\":{\"text\":\"a\"}}",
                "{\"key\":\"a\",\"value\":{\"text\":\"\"},\"revision\":0}",
                "{\"key\":{\"text\":\"\\ud800\"},\"value\":{\"text\":\"\"},\"revision\":0}",
                "{\"key\":{\"text\":\"a\"},\"value\":{\"base64\":\"?\"},\"revision\":0}",
                "{\"key\":{\"text\":\"a\"},\"value\":{\"text\":\"\"},\"revision\":0.5}")) {
            assertThat(post("api/key/put", wrong).statusCode()).as(wrong).isEqualTo(400);
        }
        assertThat(db.range(Range.all()).entries()).isEmpty();
    }

    private void logIn() throws IOException, InterruptedException {
        String token = console.url().substring(console.url().indexOf("#token=") + "#token=".length());
        assertThat(post("api/login", "{\"token\":\"" + token + "\"}").statusCode())
                .isEqualTo(200);
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return browser.send(HttpRequest.newBuilder(uri(path)).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> post(String path, String json) throws IOException, InterruptedException {
        return post(path, json, "same-origin");
    }

    private HttpResponse<String> post(String path, String json, String site) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(uri(path))
                .header("Content-Type", "application/json")
                .header("Sec-Fetch-Site", site)
                .POST(BodyPublishers.ofString(json))
                .build();
        return browser.send(request, HttpResponse.BodyHandlers.ofString());
    }

    private URI uri(String path) {
        return URI.create(console.url().replaceAll("#.*", "") + path);
    }
}
