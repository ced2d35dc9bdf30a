package io.ratiskv.cli.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the configuration, and the responses that a real server does not produce on demand. */
final class S3FailuresTest {
    private static final String SECRET = "the-secret-key";
    private static final String TOKEN = "the-session-token";

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private HttpServer server;

    /** One for each request; the last one repeats. */
    private volatile List<HttpHandler> script = List.of();

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
            script.get(Math.min(authorizations.size(), script.size()) - 1).handle(exchange);
        });
        server.start();
        environment.put(
                "AWS_ENDPOINT_URL", "http://127.0.0.1:" + server.getAddress().getPort());
        environment.put("AWS_ACCESS_KEY_ID", "id");
        environment.put("AWS_SECRET_ACCESS_KEY", SECRET);
        environment.put("AWS_SESSION_TOKEN", TOKEN);
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private S3Target answering(HttpHandler... responses) {
        return answering(Duration.ofSeconds(30), responses);
    }

    private S3Target answering(Duration stallMax, HttpHandler... responses) {
        authorizations.clear();
        script = List.of(responses);
        return new S3Target("s3://bucket/shop/", environment, new S3Target.Limits(stallMax, Duration.ZERO, 2));
    }

    private static HttpHandler reply(int status, String body, String... header) {
        return exchange -> {
            exchange.getRequestBody().readAllBytes();
            if (header.length > 0) {
                exchange.getResponseHeaders().add(header[0], header[1]);
            }
            exchange.sendResponseHeaders(status, 0);
            exchange.getResponseBody().write(body.getBytes(UTF_8));
            exchange.close();
        };
    }

    private static HttpHandler error(int status, String code, String... header) {
        String message = "sent " + SECRET + "\n" + TOKEN;
        return reply(status, "<Error><Code>" + code + "</Code><Message>" + message + "</Message></Error>", header);
    }

    @Test
    void a_conflict_does_not_mean_that_the_name_is_taken() throws IOException {
        HttpHandler conflict = error(409, "ConditionalRequestConflict");

        assertThat(answering(conflict, reply(200, "")).create("a", new byte[1])).isTrue();
        assertThat(answering(conflict, reply(412, "")).create("a", new byte[1])).isFalse();
        assertThatIOException().isThrownBy(() -> answering(conflict).create("a", new byte[1]));
    }

    @Test
    void server_errors_are_retried_a_few_times() throws IOException {
        assertThat(answering(error(503, "SlowDown"), reply(502, "<html>"), reply(200, "x"))
                        .read("a"))
                .hasValue(new byte[] {'x'});

        assertThatIOException()
                .isThrownBy(() -> answering(error(500, "InternalError")).delete("a"))
                .withMessage("cannot delete s3://bucket/shop/a: HTTP 500 InternalError (sent *** ***)");
        assertThat(authorizations).hasSize(4);
    }

    @Test
    void a_refusal_says_what_to_do_and_is_neither_retried_nor_taken_for_an_absent_object() {
        Map.of(
                        error(403, "AccessDenied"), "s3:ListBucket",
                        error(403, "RequestTimeTooSkewed"), "correct this machine's clock",
                        error(400, "ExpiredToken"), "renew the temporary credentials",
                        error(301, "PermanentRedirect", "x-amz-bucket-region", "eu-west-1"), "AWS_REGION=eu-west-1",
                        reply(400, "<Error><Region>eu-west-2</Region></Error>"), "AWS_REGION=eu-west-2",
                        reply(307, "", "Location", "/elsewhere"), "redirects are not followed",
                        reply(404, "<!DOCTYPE html><html>"), "check the endpoint")
                .forEach((response, advice) -> {
                    assertThatIOException()
                            .isThrownBy(() -> answering(response).read("a"))
                            .withMessageContaining(advice)
                            .withMessageNotContainingAny(SECRET, TOKEN);
                    assertThat(authorizations).hasSize(1);
                });
    }

    @Test
    void a_truncated_response_is_never_returned() throws IOException {
        HttpHandler truncated = exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().write(new byte[5]);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        };

        assertThat(answering(truncated, reply(200, "x")).read("a")).hasValue(new byte[] {'x'});
        assertThatIOException().isThrownBy(() -> answering(truncated).read("a")).withMessageContaining("connection");
    }

    @Test
    void an_incomplete_listing_is_never_returned() {
        String start = "<ListBucketResult><Contents><Key>shop/log/1</Key></Contents>";
        String more = start + "<IsTruncated>true</IsTruncated>";
        for (String page : List.of(
                start,
                "<html/>",
                more + "</ListBucketResult>",
                more + "<NextContinuationToken>same</NextContinuationToken></ListBucketResult>")) {
            assertThatIOException()
                    .isThrownBy(() -> answering(reply(200, page)).list("log/", ""))
                    .withMessageStartingWith("cannot list s3://bucket/shop/log/");
        }
    }

    @Test
    void a_stalled_upload_or_download_times_out() {
        Duration stallMax = Duration.ofMillis(100);
        HttpHandler neverReads = exchange -> {};
        HttpHandler neverEnds = exchange -> {
            exchange.sendResponseHeaders(200, 10);
            exchange.getResponseBody().flush();
        };

        assertThatIOException()
                .isThrownBy(() -> answering(stallMax, neverReads).create("a", new byte[32 << 20]))
                .withMessageContaining("timed out");
        assertThatIOException()
                .isThrownBy(() -> answering(stallMax, neverEnds).read("a"))
                .withMessageContaining("timed out");
    }

    @Test
    void a_name_is_found_taken_although_the_server_drops_the_upload_instead_of_reading_it() throws IOException {
        HttpHandler dropsUploads = exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                throw new IOException("closes the connection");
            }
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().endsWith("taken") ? 200 : 404, -1);
            exchange.close();
        };

        assertThat(answering(dropsUploads).create("taken", new byte[1])).isFalse();
        assertThatIOException().isThrownBy(() -> answering(dropsUploads).create("free", new byte[1]));
    }

    @Test
    void credentials_in_a_file_rotate() throws IOException {
        Path file = directory.resolve("credentials");
        String profiles = """
                [default]
                aws_access_key_id = other
                [archiver]
                # aws_access_key_id = old
                aws_access_key_id = %s
                aws_secret_access_key=a=b
                """;
        Files.writeString(file, profiles.formatted("first"));
        environment.keySet().retainAll(List.of("AWS_ENDPOINT_URL"));
        environment.putAll(Map.of("AWS_SHARED_CREDENTIALS_FILE", file.toString(), "AWS_PROFILE", "archiver"));
        S3Target target = answering(reply(200, ""));

        target.read("a");
        Files.writeString(file, profiles.formatted("second"));
        target.read("a");
        Files.delete(file);

        assertThat(authorizations.get(0)).contains("Credential=first/");
        assertThat(authorizations.get(1)).contains("Credential=second/");
        assertThatIOException().isThrownBy(() -> target.read("a")).withMessageContaining(file + ": no such file");
    }

    @Test
    void a_bad_configuration_is_named_without_its_secrets() {
        for (String url : List.of("s3://", "s3:///a", "s3://id:" + SECRET + "@b", "s3://b//a", "s3://b/a/../c")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> S3Target.of(url, environment))
                    .withMessageNotContaining(SECRET);
        }
        String endpoint = environment.get("AWS_ENDPOINT_URL");
        assertRefused("AWS_ENDPOINT_URL_S3", endpoint.replace("http://", ""), "must have the form");
        assertRefused("AWS_ENDPOINT_URL_S3", endpoint.replace("//", "//id:" + SECRET + "@"), "must have the form");
        assertRefused("AWS_SECRET_ACCESS_KEY", "", "has no AWS_SECRET_ACCESS_KEY");
        assertRefused("AWS_SESSION_TOKEN", SECRET + "\nx", "not printable");
        assertRefused("AWS_DEFAULT_REGION", "eu west", "not a region");
        assertRefused("AWS_CA_BUNDLE", directory.resolve("absent").toString(), "AWS_CA_BUNDLE");
        environment.keySet().retainAll(List.of("AWS_ENDPOINT_URL"));
        assertRefused("HOME", directory.toString(), "no credentials");
    }

    private void assertRefused(String variable, String value, String message) {
        Map<String, String> changed = new HashMap<>(environment);
        changed.put(variable, value);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> S3Target.of("s3://bucket", changed))
                .withMessageContaining(message)
                .withMessageNotContaining(SECRET);
    }

    /** Only compares strings. */
    @Test
    void the_bucket_is_in_the_host_name_at_aws_and_otherwise_in_the_path() {
        assertThat(S3Target.bucketUrl("a", "eu-west-1", null)).isEqualTo("https://a.s3.eu-west-1.amazonaws.com");
        assertThat(S3Target.bucketUrl("a.b", "eu-west-1", null)).isEqualTo("https://s3.eu-west-1.amazonaws.com/a.b");
        assertThat(S3Target.bucketUrl("a", "auto", "https://store.invalid:443/"))
                .isEqualTo("https://store.invalid/a");
    }
}
