package io.ratiskv.gateway.rest;

import static io.ratiskv.gateway.rest.Route.read;
import static io.ratiskv.gateway.rest.Route.waiting;
import static io.ratiskv.gateway.rest.Route.write;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Settlement;
import io.ratiskv.gateway.call.BodyTooLargeException;
import io.ratiskv.gateway.call.BusyException;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.LimitGauge;
import io.ratiskv.gateway.call.RequestHandler;
import io.ratiskv.gateway.call.Reservation;
import io.ratiskv.gateway.etcd.WaitQueues;
import io.ratiskv.gateway.etcd.WatchClients;
import io.ratiskv.gateway.users.AuthenticationException;
import io.ratiskv.protocol.platform.Futures;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Routes the requests under {@code /v1}, and turns their results and failures into responses. Thread-safe. */
public final class RestApi implements RequestHandler {
    /** The largest request that a member accepts by default, as text that its escapes make three times as long. */
    private static final int BODY_BYTES_MAX = 5 << 20;

    private static final String OPENAPI_PATH = "/v1/openapi.json";
    private static final Pattern JSON_TYPE =
            Pattern.compile("application/json\\s*(;\\s*charset=(\"?)utf-8\\2)?", Pattern.CASE_INSENSITIVE);
    private static final Logger LOG = LoggerFactory.getLogger(RestApi.class);

    private record Series(String route, int status) {}

    private final List<Route> routes;
    private final MeterRegistry registry;
    private final Map<Series, Timer> timers = new ConcurrentHashMap<>();

    public RestApi(WatchClients watches, MeterRegistry registry) {
        LongPolls polls = new LongPolls();
        this.registry = registry;
        this.routes = routes(polls, watches);
        LimitGauge.register(registry, "polls", polls::waiting, LongPolls.WAITING_MAX);
        Gauge.builder("ratiskv.gateway.polls.waiting", polls::waiting)
                .description("Long polls that wait for messages")
                .register(registry);
    }

    static List<Route> routes(LongPolls polls, WatchClients watches) {
        LockRoutes locks = new LockRoutes(new WaitQueues(watches));
        Reply openApi = Reply.of(200, openApi());
        WatchRoute watch = new WatchRoute(watches);
        List<Route> routes = new ArrayList<>(List.of(
                write("POST", "/v1/commit", CommitRoute::serve),
                read("/v1/keys", reserving(KeyRoutes::list), "prefix", "limit", "cursor", "descending"),
                read("/v1/keys/{key}", reserving(KeyRoutes::get)).conditional(),
                write("PUT", "/v1/keys/{key}", inTurn(KeyRoutes::put)).conditional(),
                write("DELETE", "/v1/keys/{key}", KeyRoutes::delete).conditional(),
                write("POST", "/v1/counters/{key}", KeyRoutes::add),
                read("/v1/watch", watch::serve, "prefix", "after", "wait"),
                write("POST", "/v1/leases", LeaseRoutes::grant),
                read("/v1/leases/{lease}", LeaseRoutes::status),
                write("DELETE", "/v1/leases/{lease}", LeaseRoutes::revoke),
                write("POST", "/v1/leases/{lease}/renew", LeaseRoutes::renew),
                waiting("/v1/locks/{name}", locks::acquire),
                write("DELETE", "/v1/locks/{name}", LockRoutes::release, "lease", "token"),
                write("PUT", "/v1/protected/{prefix}", Fences::protect),
                write("DELETE", "/v1/protected/{prefix}", Fences::unprotect),
                read("/v1/queues", reserving(QueueAdminRoutes::list), "limit", "cursor"),
                read("/v1/queues/{queue}", QueueRoutes::status),
                write("PUT", "/v1/queues/{queue}", QueueRoutes::define, "ifAbsent"),
                write("DELETE", "/v1/queues/{queue}", QueueRoutes::delete, "force", "withDeadLetterQueue"),
                read("/v1/queues/{queue}/messages", reserving(QueueAdminRoutes::peek), "limit", "cursor"),
                write("POST", "/v1/queues/{queue}/messages", inTurn(QueueRoutes::sendToQueue)),
                waiting("/v1/queues/{queue}/receive", polls::serve),
                write("POST", "/v1/queues/{queue}/pause", QueueAdminRoutes::pause),
                write("POST", "/v1/queues/{queue}/resume", QueueAdminRoutes::resume),
                write("POST", "/v1/queues/{queue}/purge", QueueAdminRoutes::purge),
                write("POST", "/v1/queues/{queue}/redrive", QueueAdminRoutes::redrive),
                write("PUT", "/v1/topics/{topic}", QueueRoutes::defineTopic),
                write("POST", "/v1/topics/{topic}/messages", inTurn(QueueRoutes::sendToTopic)),
                write("PUT", "/v1/topics/{topic}/bindings/{queue}", QueueRoutes::bind, "pattern"),
                write("DELETE", "/v1/topics/{topic}/bindings/{queue}", QueueRoutes::unbind, "pattern"),
                read(OPENAPI_PATH, call -> CompletableFuture.completedFuture(openApi))));
        for (Settlement.Kind kind : Settlement.Kind.values()) {
            routes.add(write(
                    "POST", "/v1/receipts/{receipt}/" + Fields.word(kind), call -> QueueRoutes.settle(call, kind)));
        }
        return List.copyOf(routes);
    }

    static byte[] openApi() {
        try (InputStream in = Objects.requireNonNull(RestApi.class.getResourceAsStream("openapi.json"))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void handle(Call call) {
        long startNanos = System.nanoTime();
        String path = call.request().path();
        List<String> allowed = new ArrayList<>();
        for (Route route : routes) {
            Optional<Map<String, String>> parameters = route.match(path);
            if (parameters.isPresent()
                    && route.method().equals(call.request().method().name())) {
                call.resume(serve(call, route, parameters.get()))
                        .exceptionally(RestApi::replyTo)
                        .thenAccept(reply -> respond(call, reply, route.method() + " " + route.path(), startNanos))
                        .exceptionally(failure -> {
                            LOG.error("Could not send a response", failure);
                            call.request().connection().close();
                            return null;
                        });
                return;
            }
            parameters.ifPresent(any -> allowed.add(route.method()));
        }
        String methods = String.join(", ", allowed);
        Reply reply = allowed.isEmpty()
                ? new Problem(ProblemType.ROUTE_NOT_FOUND, OPENAPI_PATH + " lists the routes").reply()
                : new Problem(ProblemType.METHOD_NOT_ALLOWED, "use " + methods)
                        .reply()
                        .with("Allow", methods);
        respond(call, reply, "unknown", startNanos);
    }

    private static CompletableFuture<Reply> serve(Call call, Route route, Map<String, String> parameters) {
        // A web page cannot send this type to another origin without asking first.
        String type = call.request().getHeader(HttpHeaders.CONTENT_TYPE);
        if (route.hasBody() && (type == null || !JSON_TYPE.matcher(type).matches())) {
            return CompletableFuture.failedFuture(
                    Problem.about(ProblemType.UNSUPPORTED_MEDIA_TYPE, "Content-Type", "must be application/json"));
        }
        return call.readBody(route.hasBody() ? BODY_BYTES_MAX : 0).thenCompose(body -> {
            call.admit();
            CompletableFuture<?> identified =
                    route.path().equals(OPENAPI_PATH) ? CompletableFuture.completedFuture(null) : call.authenticate();
            return identified.thenCompose(
                    any -> route.handler().apply(new RestCall(call, route, parameters, body.getBytes())));
        });
    }

    private static Reply replyTo(Throwable wrapped) {
        Throwable failure = Futures.cause(wrapped);
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof Problem problem) {
            return problem.reply();
        } else if (failure instanceof KvException fromClient) {
            return Problem.of(fromClient).reply();
        } else if (failure instanceof BusyException) {
            return new Problem(ProblemType.TOO_MANY_REQUESTS, message).reply();
        } else if (failure instanceof BodyTooLargeException) {
            return new Problem(ProblemType.TOO_LARGE, message).reply();
        } else if (failure instanceof AuthenticationException rejected && rejected.isRetryable()) {
            return new Problem(ProblemType.UNAVAILABLE, message).reply();
        } else if (failure instanceof AuthenticationException) {
            return new Problem(ProblemType.UNAUTHENTICATED, message)
                    .reply()
                    .with("WWW-Authenticate", "Bearer realm=\"ratis-kv\"");
        }
        LOG.error("A request failed unexpectedly", failure);
        return Problem.internal().reply();
    }

    private static Function<RestCall, CompletableFuture<Reply>> reserving(
            Function<RestCall, CompletableFuture<Reply>> read) {
        return call -> Reservation.run(
                call.transport(),
                memory -> read.apply(call).thenApply(reply -> {
                    memory.add(reply.body().length, true);
                    return reply;
                }));
    }

    private static Function<RestCall, CompletableFuture<Reply>> inTurn(
            Function<RestCall, CompletableFuture<Reply>> write) {
        return call -> call.inTurn(1, () -> write.apply(call));
    }

    private void respond(Call call, Reply reply, String route, long startNanos) {
        if (call.isEnded()) {
            reply.undelivered().run();
            return;
        }
        Reply sent = reply;
        // Only reads and polls have responses that are large enough to be refused.
        if (reply.status() == 200 && !call.reserveResponse(reply.body().length)) {
            reply.undelivered().run();
            sent = new Problem(
                            ProblemType.TOO_MANY_REQUESTS,
                            "the gateway has no memory for the response (gateway.response-bytes)")
                    .reply();
        }
        HttpServerResponse response = call.request().response().setStatusCode(sent.status());
        sent.headers().forEach(response::putHeader);
        response.putHeader(HttpHeaders.CACHE_CONTROL, "no-store").putHeader("X-Content-Type-Options", "nosniff");
        byte[] body = sent.body();
        if (body.length > 0) {
            Runnable undelivered = sent.undelivered();
            response.putHeader(HttpHeaders.CONTENT_LENGTH, Integer.toString(body.length));
            call.sending(body.length, response.write(Buffer.buffer(body))).onFailure(gone -> undelivered.run());
        }
        response.end();
        timers.computeIfAbsent(new Series(route, sent.status()), this::timer)
                .record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }

    private Timer timer(Series series) {
        return Timer.builder("ratiskv.gateway.http.requests")
                .description("Completed requests of the HTTP API")
                .tags("route", series.route(), "status", Integer.toString(series.status()))
                .register(registry);
    }
}
