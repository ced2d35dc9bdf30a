package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ratiskv.gateway.tests.Contender.Hold;
import io.ratiskv.gateway.tests.Contender.Target;
import io.ratiskv.jepsen.cluster.GatewayProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/** The {@link Contender}s that use gateways. Each request goes to a random one, and no lease is renewed. */
final class GatewayContenders {

    private static final Duration POLL = Duration.ofMillis(50);

    /** A request that got an error or no response. */
    static final class FailedRequestException extends RuntimeException {
        private final int status;

        FailedRequestException(int status, String message) {
            super(status + " " + message);
            this.status = status;
        }
    }

    private final HttpClient http;
    private final List<GatewayProcess> gateways;
    private final ToLongFunction<Duration> leases;

    GatewayContenders(List<GatewayProcess> gateways) {
        this.http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        this.gateways = gateways;
        this.leases = ttl -> post("/v3/lease/grant", "{'TTL': " + ttl.toSeconds() + "}")
                .get("ID")
                .asLong();
    }

    /** Creates contenders that do not get their leases from a gateway. */
    GatewayContenders(GatewayContenders other, ToLongFunction<Duration> leases) {
        this.http = other.http;
        this.gateways = other.gateways;
        this.leases = leases;
    }

    /** Uses the services Lock and Election, as jetcd does. */
    Optional<Hold> service(Target target, Duration ttl) {
        return withLease(ttl, lease -> {
            String request = "{'name': '" + base64(target.name()) + "', 'lease': " + lease + "}";
            if (target.isElection()) {
                JsonNode leader = post("/v3/election/campaign", request).get("leader");
                Runnable resign = () -> post("/v3/election/resign", "{'leader': " + leader + "}");
                return hold(leader.get("key").asText(), leader.get("rev").asLong(), resign);
            }
            String key = post("/v3/lock/lock", request).get("key").asText();
            return hold(key, createRevision(key), () -> post("/v3/lock/unlock", "{'key': '" + key + "'}"));
        });
    }

    /** Uses the HTTP API, whose lock also takes part in an election of its name. */
    Optional<Hold> httpApi(Target target, Duration ttl) {
        return withLease(ttl, lease -> {
            String path = "/v1/locks/" + target.name();
            JsonNode lock = post(path, "{'lease': '" + lease + "', 'wait': " + Contender.WAIT.toSeconds() + "}");
            long token = lock.get("token").asLong();
            Runnable release = () -> send("DELETE", path + "?lease=" + lease + "&token=" + token, "");
            return hold(base64(lock.get("key").asText()), token, release);
        });
    }

    /** Runs the recipe of Go's package {@code concurrency}, but polls where that watches. */
    Optional<Hold> recipe(Target target, Duration ttl) {
        return withLease(ttl, lease -> queue(target.name() + "/", Long.toHexString(lease), lease));
    }

    /** Runs the recipe of a Java client of release 0.3, which waits only for the keys of Java clients. */
    Optional<Hold> releasedJavaRecipe(Target target, Duration ttl) {
        String prefix = target.name() + (target.isElection() ? "/c/" : "/q/");
        return withLease(ttl, lease -> queue(prefix, String.format("%016x", lease), lease));
    }

    /** Returns the token of the leader that the service Election reports. */
    long leader(String name) {
        JsonNode response = post("/v3/election/leader", "{'name': '" + base64(name) + "'}");
        return response.at("/kv/create_revision").asLong();
    }

    private Optional<Hold> queue(String prefix, String id, long lease) {
        String key = base64(prefix + id);
        String absent = "{'key': '" + key + "', 'target': 'CREATE', 'create_revision': 0}";
        String put = "{'request_put': {'key': '" + key + "', 'lease': " + lease + "}}";
        JsonNode joined = post("/v3/kv/txn", "{'compare': [" + absent + "], 'success': [" + put + "]}");
        long token = joined.at("/header/revision").asLong();
        String end = prefix.substring(0, prefix.length() - 1) + "0";
        String keys = "'key': '" + base64(prefix) + "', 'range_end': '" + base64(end) + "'";
        String earlier = "{" + keys + ", 'limit': 1, 'max_create_revision': " + (token - 1) + "}";
        long deadline = System.nanoTime() + Contender.WAIT.toNanos();
        while (!post("/v3/kv/range", earlier).path("kvs").isEmpty()) {
            if (System.nanoTime() - deadline > 0) {
                return Optional.empty();
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
        return hold(key, token, () -> post("/v3/kv/deleterange", "{'key': '" + key + "'}"));
    }

    private Optional<Hold> hold(String key, long token, Runnable release) {
        return token == 0 ? Optional.empty() : Optional.of(new Hold(token, () -> isHeld(key, token), release));
    }

    private boolean isHeld(String key, long token) {
        try {
            return createRevision(key) == token;
        } catch (FailedRequestException unknown) {
            return false;
        }
    }

    private long createRevision(String key) {
        JsonNode response = post("/v3/kv/range", "{'key': '" + key + "'}");
        return response.at("/kvs/0/create_revision").asLong();
    }

    /** Revokes the lease when the attempt fails or its hold is released. */
    private Optional<Hold> withLease(Duration ttl, LongFunction<Optional<Hold>> attempt) {
        long lease = leases.applyAsLong(ttl);
        Optional<Hold> hold = Optional.empty();
        try {
            hold = attempt.apply(lease);
            return hold.map(won -> new Hold(won.token(), won.held(), () -> release(won, lease)));
        } finally {
            if (hold.isEmpty()) {
                revoke(lease);
            }
        }
    }

    private void release(Hold hold, long lease) {
        try {
            hold.release().run();
            assertThat(post("/v3/lease/timetolive", "{'ID': " + lease + ", 'keys': true}")
                            .path("keys"))
                    .isEmpty();
        } finally {
            revoke(lease);
        }
    }

    private void revoke(long lease) {
        await().atMost(TIMEOUT).pollDelay(Duration.ZERO).pollInSameThread().until(() -> {
            try {
                post("/v3/lease/revoke", "{'ID': " + lease + "}");
                return true;
            } catch (FailedRequestException failure) {
                return failure.status == 404;
            }
        });
    }

    private JsonNode post(String path, String body) {
        return send("POST", path, body);
    }

    /** @param body JSON with single quotes for double ones */
    private JsonNode send(String method, String path, String body) {
        GatewayProcess gateway = gateways.get(ThreadLocalRandom.current().nextInt(gateways.size()));
        HttpRequest request = HttpRequest.newBuilder(URI.create(gateway.url() + path))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        HttpResponse.BodyHandler<String> text = HttpResponse.BodyHandlers.ofString();
        try {
            HttpResponse<String> response = http.sendAsync(request, text).join();
            if (response.statusCode() != 200) {
                throw new FailedRequestException(response.statusCode(), path + " " + response.body());
            }
            return RestClient.parse(response.body());
        } catch (CompletionException noResponse) {
            throw new FailedRequestException(0, path + " " + noResponse.getMessage());
        }
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
