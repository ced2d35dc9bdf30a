package io.ratiskv.cli.archive;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.ratiskv.testing.Jvms;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the configuration, and the responses that a real server does not produce on demand. */
@Tag("extended")
final class S3FailuresTest {
    private static final String SECRET = "the-secret-key";
    private static final String TOKEN = "the-session-token";

    private final Map<String, String> environment = new HashMap<>();
    private final List<String> authorizations = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private Duration retryMax = Duration.ofMinutes(2);
    private HttpServer server;

    /** One for each request; the last one repeats. */
    private volatile List<HttpHandler> script = List.of();

    @TempDir
    Path directory;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            authorizations.add(String.valueOf(exchange.getRequestHeaders().getFirst("Authorization")));
            script.get(Math.min(authorizations.size(), script.size()) - 1).handle(exchange);
        });
        server.start();
        withoutCredentials();
        environment.put("AWS_ACCESS_KEY_ID", "id");
        environment.put("AWS_SECRET_ACCESS_KEY", SECRET);
        environment.put("AWS_SESSION_TOKEN", TOKEN);
    }

    private void withoutCredentials() {
        String endpoint = "http://127.0.0.1:" + server.getAddress().getPort();
        environment.clear();
        environment.put("AWS_ENDPOINT_URL", endpoint);
        environment.put("AWS_ENDPOINT_URL_STS", endpoint);
        environment.put("AWS_EC2_METADATA_DISABLED", "true");
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private S3Target answering(HttpHandler... responses) {
        return answering(TIMEOUT, responses);
    }

    private S3Target answering(Duration stallMax, HttpHandler... responses) {
        authorizations.clear();
        script = List.of(responses);
        return new S3Target(
                "s3://bucket/shop/",
                environment,
                new S3Target.Limits(stallMax, Duration.ofMillis(1), retryMax, 2),
                notes::add);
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
    void a_409_conflict_is_retried_and_not_treated_as_an_existing_object() throws IOException {
        HttpHandler conflict = error(409, "ConditionalRequestConflict");

        assertThat(answering(conflict, reply(200, "")).create("a", new byte[1])).isTrue();
        assertThat(answering(conflict, reply(412, "")).create("a", new byte[1])).isFalse();
        retryMax = Duration.ZERO;
        assertThatIOException().isThrownBy(() -> answering(conflict).create("a", new byte[1]));
    }

    @Test
    void server_errors_are_logged_and_retried_until_the_retry_timeout() throws IOException {
        List<HttpHandler> responses = new ArrayList<>(Collections.nCopies(7, error(503, "SlowDown")));
        responses.addAll(List.of(reply(502, "<html>"), reply(429, ""), reply(200, "x")));

        assertThat(answering(responses.toArray(HttpHandler[]::new)).read("a")).hasValue(new byte[] {'x'});
        assertThat(notes.get(0))
                .contains("cannot read s3://bucket/shop/a: HTTP 503 SlowDown", "retrying for up to")
                .doesNotContain(SECRET);

        retryMax = Duration.ofMillis(50);
        assertThatIOException()
                .isThrownBy(() -> answering(error(500, "InternalError")).delete("a"))
                .withMessage("cannot delete s3://bucket/shop/a: HTTP 500 InternalError (sent *** ***)");
    }

    @Test
    void dropped_connections_fail_fast_before_the_first_response_and_are_retried_after_it() throws IOException {
        HttpHandler drops = exchange -> {
            throw new IOException("closes the connection");
        };
        assertThatIOException()
                .isThrownBy(() -> answering(drops).read("a"))
                .matches(failure -> ((TargetException) failure).isTransient());
        assertThat(notes).isEmpty();

        // The JDK repeats a dropped request once by itself.
        List<HttpHandler> responses = new ArrayList<>(List.of(reply(200, "x")));
        responses.addAll(Collections.nCopies(12, drops));
        responses.add(reply(200, "y"));
        S3Target target = answering(responses.toArray(HttpHandler[]::new));
        target.read("a");
        assertThat(target.read("a")).hasValue(new byte[] {'y'});
    }

    @Test
    void an_upload_has_the_checksum_that_object_lock_needs_and_no_encoding() throws IOException {
        environment.put("AWS_ENDPOINT_URL_S3", environment.get("AWS_ENDPOINT_URL") + "/store/");
        Headers headers = new Headers();
        List<String> bodies = new CopyOnWriteArrayList<>();
        answering(exchange -> {
                    headers.putAll(exchange.getRequestHeaders());
                    bodies.add(exchange.getRequestURI() + " "
                            + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                    reply(200, "").handle(exchange);
                })
                .create("a", "abc".getBytes(UTF_8));

        assertThat(bodies).containsExactly("/store/bucket/shop/a abc");
        assertThat(headers.getFirst("Content-MD5")).isEqualTo("kAFQmDzST7DWlj99KOF/cg==");
        assertThat(headers.getFirst("If-None-Match")).isEqualTo("*");
        assertThat(headers.keySet()).noneMatch(name -> name.matches("(?i).*(encoding|trailer|checksum|expect).*"));
    }

    @Test
    void a_web_identity_is_exchanged_for_credentials_also_if_sts_throttles_at_first() throws IOException {
        withoutCredentials();
        environment.put(
                "AWS_WEB_IDENTITY_TOKEN_FILE",
                Files.writeString(directory.resolve("token"), "the-jwt").toString());
        assertRefused("AWS_ROLE_ARN", "", "has no AWS_ROLE_ARN");
        environment.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/archiver");
        environment.put("AWS_DEFAULT_REGION", "eu-west-1");
        List<String> logins = new CopyOnWriteArrayList<>();
        HttpHandler sts = exchange -> {
            logins.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            reply(200, """
                    <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                    <AccessKeyId>temporary</AccessKeyId><SecretAccessKey>s</SecretAccessKey>
                    <SessionToken>t</SessionToken><Expiration>%s</Expiration></Credentials>
                    </AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
                    """.formatted(Instant.now().plus(Duration.ofHours(1)))).handle(exchange);
        };
        String error = "<ErrorResponse><Error><Code>%s</Code></Error></ErrorResponse>";

        S3Target target = answering(reply(400, error.formatted("Throttling")), sts, reply(200, "x"));
        assertThat(target.read("a")).hasValue(new byte[] {'x'});
        assertThat(target.read("a")).hasValue(new byte[] {'x'});

        assertThat(logins).singleElement().asString().contains("WebIdentityToken=the-jwt");
        assertThat(authorizations.get(3)).contains("Credential=temporary/", "/eu-west-1/s3/");
        assertThatIOException()
                .isThrownBy(() ->
                        answering(reply(403, error.formatted("AccessDenied"))).read("a"))
                .withMessageContaining("STS gave no credentials for the role: HTTP 403 AccessDenied");
    }

    @Test
    void a_container_gets_its_credentials_from_its_agent() throws IOException {
        // In ECS, this variable would take precedence and lead to the real agent.
        assumeTrue(System.getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI") == null);
        withoutCredentials();
        String agent = environment.get("AWS_ENDPOINT_URL") + "/agent";
        environment.put("AWS_CONTAINER_CREDENTIALS_FULL_URI", agent);
        HttpHandler role = reply(200, """
                {"AccessKeyId": "container", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}
                """.formatted(Instant.now().plus(Duration.ofHours(6))));
        // The SDK reads the variable from the real environment, which this property overrides.
        System.setProperty("aws.containerCredentialsFullUri", agent);
        try {
            assertThat(answering(role, reply(200, "x")).read("a")).hasValue(new byte[] {'x'});
        } finally {
            System.clearProperty("aws.containerCredentialsFullUri");
        }

        assertThat(authorizations.get(1)).contains("Credential=container/");
    }

    @Test
    void a_profile_of_the_config_file_is_used_unless_the_credentials_file_has_it() throws IOException {
        withoutCredentials();
        environment.put("HOME", directory.toString());
        Path aws = Files.createDirectory(directory.resolve(".aws"));
        Files.writeString(aws.resolve("config"), "[default]\naws_access_key_id=config\naws_secret_access_key=s\n");
        answering(reply(200, "")).read("a");
        assertThat(authorizations.get(0)).contains("Credential=config/");

        Files.writeString(aws.resolve("credentials"), "[default]\n  AWS_ACCESS_KEY_ID=own\n  AWS_SECRET_ACCESS_KEY=s");
        answering(reply(200, "")).read("a");
        assertThat(authorizations.get(0)).contains("Credential=own/");
        assertRefused("AWS_PROFILE", "mistyped", "the profile 'mistyped' has no credentials");
    }

    @Test
    void a_private_ca_is_trusted_only_through_the_ca_bundle() throws Exception {
        Path store = directory.resolve("server.p12");

        List<String> command = new ArrayList<>(List.of(Jvms.tool("keytool"), "-keystore", store.toString()));
        command.addAll(List.of("-genkeypair -alias s3 -keyalg EC -dname CN=s3 -ext san=ip:127.0.0.1 -storepass password"
                .split(" ", -1)));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("keytool.log").toFile())
                .start();
        assertThat(process.onExit().get(5, TimeUnit.MINUTES).exitValue()).isZero();
        KeyStore keys = KeyStore.getInstance(store.toFile(), "password".toCharArray());
        KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        managers.init(keys, "password".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        Path bundle = Files.writeString(
                directory.resolve("bundle.pem"),
                "-----BEGIN CERTIFICATE-----\n"
                        + Base64.getMimeEncoder()
                                .encodeToString(keys.getCertificate("s3").getEncoded())
                        + "\n-----END CERTIFICATE-----\n");
        HttpsServer secure = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secure.setHttpsConfigurator(new HttpsConfigurator(tls));
        secure.createContext("/", reply(200, "x"));
        secure.start();
        try {
            environment.put(
                    "AWS_ENDPOINT_URL_S3",
                    "https://127.0.0.1:" + secure.getAddress().getPort());
            assertThatIOException().isThrownBy(() -> answering().read("a")).withMessageContaining("AWS_CA_BUNDLE");

            environment.put("AWS_CA_BUNDLE", bundle.toString());
            assertThat(answering().read("a")).hasValue(new byte[] {'x'});
            assertThat(answering().create("a", new byte[1])).isTrue();
        } finally {
            secure.stop(0);
        }
    }

    @Test
    void a_permanent_error_gives_advice_and_is_neither_retried_nor_treated_as_a_missing_object() {
        Map.of(
                        error(403, "AccessDenied"), "s3:ListBucket",
                        error(403, "RequestTimeTooSkewed"), "correct this machine's clock",
                        error(400, "ExpiredToken"), "renew the temporary credentials",
                        error(301, "PermanentRedirect", "x-amz-bucket-region", "eu-west-1"), "AWS_REGION=eu-west-1",
                        error(400, "AuthorizationHeaderMalformed"), "check AWS_REGION",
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
        retryMax = Duration.ZERO;
        assertThatIOException().isThrownBy(() -> answering(truncated).read("a")).withMessageContaining("connection");
    }

    @Test
    void an_incomplete_listing_is_never_returned() {
        retryMax = Duration.ZERO;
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
        retryMax = Duration.ZERO;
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
    void an_existing_object_is_detected_even_if_the_server_drops_the_upload_connection() throws IOException {
        HttpHandler dropsUploads = exchange -> {
            if (exchange.getRequestMethod().equals("PUT")) {
                throw new IOException("closes the connection");
            }
            exchange.sendResponseHeaders(exchange.getRequestURI().getPath().endsWith("taken") ? 200 : 404, -1);
            exchange.close();
        };

        assertThat(answering(dropsUploads).create("taken", new byte[1])).isFalse();
        retryMax = Duration.ZERO;
        assertThatIOException().isThrownBy(() -> answering(dropsUploads).create("free", new byte[1]));
    }

    @Test
    void rotated_credentials_are_reread_from_the_credentials_file() throws IOException {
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
        withoutCredentials();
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
    void an_invalid_configuration_is_reported_without_its_secrets() {
        for (String url : List.of("s3://", "s3:///a", "s3://id:" + SECRET + "@b", "s3://b//a", "s3://b/a/../c")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> S3Target.of(url, environment, notes::add))
                    .withMessageNotContaining(SECRET);
        }
        String endpoint = environment.get("AWS_ENDPOINT_URL");
        assertRefused("AWS_ENDPOINT_URL_S3", endpoint.replace("http://", ""), "must have the form");
        assertRefused("AWS_ENDPOINT_URL_S3", endpoint.replace("//", "//id:" + SECRET + "@"), "must have the form");
        assertRefused("AWS_SECRET_ACCESS_KEY", "", "has no AWS_SECRET_ACCESS_KEY");
        assertRefused("AWS_SESSION_TOKEN", SECRET + "\nx", "not printable");
        assertRefused("AWS_DEFAULT_REGION", "eu west", "not a region");
        assertRefused("AWS_CA_BUNDLE", directory.resolve("absent").toString(), "AWS_CA_BUNDLE");
        withoutCredentials();
        assertRefused("HOME", directory.toString(), "no credentials");
    }

    private void assertRefused(String variable, String value, String message) {
        Map<String, String> changed = new HashMap<>(environment);
        changed.put(variable, value);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> S3Target.of("s3://bucket", changed, notes::add))
                .withMessageContaining(message)
                .withMessageNotContaining(SECRET);
    }
}
