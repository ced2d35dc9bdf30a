package io.ratiskv.gateway.rest;

import io.ratiskv.client.AsyncKvClient;
import io.ratiskv.client.AsyncQueues;
import io.ratiskv.client.Bytes;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.Turns;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An authenticated request to one {@link Route}. A handler cannot drop an idempotency key by accident: a request that
 * has one offers a client that sends it with every write, and refuses the writes that cannot have one.
 *
 * <p>Thread: the event loop of its connection.
 */
final class RestCall {
    static final String IDEMPOTENCY_KEY = "Idempotency-Key";
    static final String IF_MATCH = "If-Match";
    static final String IF_NONE_MATCH = "If-None-Match";
    private static final String METHOD_OVERRIDE = "X-HTTP-Method-Override";

    /** The headers that change what a request means, so that a route which does not honor one must refuse it. */
    static final List<String> DIRECTIVES = List.of(
            IDEMPOTENCY_KEY,
            IF_MATCH,
            IF_NONE_MATCH,
            "If-Unmodified-Since",
            "Content-Range",
            "X-Idempotency-Key",
            METHOD_OVERRIDE);

    /** The longest time for which a caller can wait for a message, a lock or a change. */
    static final Duration WAIT_MAX = Duration.ofSeconds(60);

    /** The standard has the key in double quotes, and most clients send it without. */
    private static final Pattern KEY = Pattern.compile("(\"?)([!#-~][ !#-~]{0,254})\\1");

    private static final Pattern SECONDS = Pattern.compile("[0-9]{1,9}(\\.[0-9]{1,20})?");
    private static final int PAGE_MAX = 100;

    private final Call call;
    private final Map<String, String> path;
    private final Map<String, Bytes> query;
    private final Optional<String> idempotencyKey;
    private byte[] body;

    RestCall(Call call, Route route, Map<String, String> path, byte[] body) {
        this.call = call;
        this.path = path;
        this.query = UrlText.query(call.request().query(), route.query());
        this.body = body;
        // A read has no effect that a condition or a key could prevent, so its full response is always correct.
        boolean isRead = route.method().equals("GET");
        for (String name : DIRECTIVES) {
            boolean isHonored = route.headers().contains(name) || (isRead && !name.equals(METHOD_OVERRIDE));
            if (!isHonored && header(name).isPresent()) {
                throw Problem.invalid(name, "is not supported by this route");
            }
        }
        this.idempotencyKey =
                isRead ? Optional.empty() : header(IDEMPOTENCY_KEY).map(RestCall::unquoted);
    }

    /** Returns the underlying call, for its timers and its memory. Its client has no idempotency key. */
    Call transport() {
        if (idempotencyKey.isPresent()) {
            throw new IllegalStateException("a route that honors " + IDEMPOTENCY_KEY + " must use client()");
        }
        return call;
    }

    AsyncKvClient client() {
        return idempotencyKey.map(call.db()::withIdempotencyKey).orElseGet(call::db);
    }

    /** See {@link Turns#write}. */
    <T> CompletableFuture<T> inTurn(int operations, Supplier<CompletableFuture<T>> write) {
        return Turns.write(call, operations, write);
    }

    /** See {@link Turns#list}. */
    CompletableFuture<Reply> listInTurn(Supplier<CompletableFuture<Reply>> read) {
        return Turns.list(call, call.request().uri(), reply -> reply.body().length, read);
    }

    AsyncQueues queues() {
        return client().queues();
    }

    /** Returns a parameter of the path, which is never empty. */
    Bytes bytes(String name) {
        Bytes bytes = UrlText.bytes(name, Objects.requireNonNull(path.get(name), name));
        if (bytes.isEmpty()) {
            throw Problem.invalid(name, "is empty");
        }
        return bytes;
    }

    /** Like {@link #bytes}, for a name. */
    String text(String name) {
        return UrlText.text(name, bytes(name));
    }

    /** Returns a parameter of the query. */
    Optional<Bytes> parameter(String name) {
        return Optional.ofNullable(query.get(name));
    }

    Optional<String> textParameter(String name) {
        return parameter(name).map(bytes -> UrlText.text(name, bytes));
    }

    String requiredParameter(String name) {
        return textParameter(name).orElseThrow(() -> Problem.invalid(name, "is missing"));
    }

    /** Returns the parameter {@code limit} of a page. */
    int limit() {
        long limit = textParameter("limit")
                .map(text -> Fields.parseInt64("limit", text))
                .orElse((long) PAGE_MAX);
        if (limit < 1 || limit > PAGE_MAX) {
            throw Problem.invalid("limit", "must be 1 to " + PAGE_MAX);
        }
        return (int) limit;
    }

    /** Returns the parameter {@code wait}, or zero. */
    Duration waitParameter() {
        String text = textParameter("wait").orElse("0");
        if (!SECONDS.matcher(text).matches()) {
            throw Problem.invalid("wait", "must be a number of seconds");
        }
        return Fields.of("", Map.of("wait", new JsonReader.Numeral(text))).seconds("wait", WAIT_MAX);
    }

    /** Returns false if the query does not have the parameter. */
    boolean flag(String name) {
        String text = textParameter(name).orElse("false");
        if (!text.equals("true") && !text.equals("false")) {
            throw Problem.invalid(name, "must be true or false");
        }
        return text.equals("true");
    }

    Optional<String> header(String name) {
        List<String> values = call.request().headers().getAll(name);
        if (values.size() > 1) {
            throw Problem.invalid(name, "occurs twice");
        }
        return values.stream().findFirst();
    }

    /** Parses the body, and may be called once. */
    Fields body() {
        byte[] json = body;
        body = new byte[0];
        // The parsed values, and the request to the member.
        call.reserve(2L * json.length);
        return JsonReader.read(json);
    }

    private static String unquoted(String header) {
        Matcher key = KEY.matcher(header);
        if (!key.matches()) {
            throw Problem.invalid(
                    IDEMPOTENCY_KEY, "must be 1 to 255 printable ASCII characters other than double quotes");
        }
        return key.group(2);
    }
}
