package io.ratiskv.gateway.server;

import io.netty.handler.codec.http2.Http2Error;
import io.ratiskv.gateway.call.Call;
import io.ratiskv.gateway.call.MemoryBudget;
import io.ratiskv.gateway.rpc.GrpcTransport;
import io.ratiskv.gateway.users.Users;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import io.vertx.core.http.Http2Settings;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accepts connections on one event loop and routes their requests. All listeners share one port, which serves HTTP/1.1
 * and HTTP/2: the first bytes decide, or ALPN under TLS.
 */
public final class Listener extends VerticleBase {
    /** How long calls in flight get to finish when the gateway shuts down. */
    private static final Duration DRAIN = Duration.ofSeconds(3);

    private static final int FIRST_BYTES_SECONDS = 10;
    private static final int STREAMS_MAX = 10_000;
    private static final int STREAM_WINDOW_BYTES = 256 << 10;
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;

    /** A percent-encoded key of 16 KiB fits. */
    private static final int REQUEST_LINE_BYTES_MAX = 50_000;

    /** A signed token of 16 KiB fits beside the usual 8 KiB. */
    private static final int HEADER_BYTES_MAX = 24 << 10;

    private static final int SWEEP_MILLIS = 1000;
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);

    private final HttpServerOptions options;
    private final Routes routes;
    private final BrowserGuard browsers;
    private final MemoryBudget budget;
    private final Users users;
    private final Connections connections;
    private @Nullable HttpServer server;

    /** @param connectionCount shared by all listeners */
    public Listener(
            HttpServerOptions options,
            Routes routes,
            BrowserGuard browsers,
            MemoryBudget budget,
            Users users,
            AtomicInteger connectionCount) {
        this.options = options;
        this.routes = routes;
        this.browsers = browsers;
        this.budget = budget;
        this.users = users;
        this.connections = new Connections(budget, connectionCount);
    }

    /** Returns the options of a listener without TLS. */
    public static HttpServerOptions options(String host, int port) {
        return new HttpServerOptions()
                .setHost(host)
                .setPort(port)
                .setReuseAddress(true)
                .setTcpKeepAlive(true)
                .setIdleTimeout(FIRST_BYTES_SECONDS)
                .setMaxInitialLineLength(REQUEST_LINE_BYTES_MAX)
                .setMaxHeaderSize(HEADER_BYTES_MAX)
                .setInitialSettings(new Http2Settings()
                        .setMaxHeaderListSize(HEADER_BYTES_MAX)
                        .setMaxConcurrentStreams(STREAMS_MAX)
                        .setInitialWindowSize(STREAM_WINDOW_BYTES))
                .setHttp2ConnectionWindowSize(CONNECTION_WINDOW_BYTES)
                // Clients reset a stream for every call that they cancel or that times out. The budget bounds the
                // calls.
                .setHttp2RstFloodMaxRstFramePerWindow(30 * STREAMS_MAX);
    }

    @Override
    public Future<?> start() {
        vertx.setPeriodic(SWEEP_MILLIS, id -> connections.sweep());
        server = vertx.createHttpServer(options)
                .connectionHandler(connection -> {
                    connections.opened(connection);
                    users.opened(connection);
                })
                .exceptionHandler(e -> LOG.debug("A connection failed before its first request", e))
                .requestHandler(this::handle);
        return server.listen();
    }

    @Override
    public Future<?> stop() {
        if (server == null) {
            return Future.succeededFuture();
        }
        Future<Void> closed = server.shutdown(DRAIN);
        connections.stopCalls();
        return closed;
    }

    private void handle(HttpServerRequest request) {
        Optional<String> objection = GrpcTransport.accepts(request) ? Optional.empty() : browsers.objection(request);
        if (objection.isPresent() || request.path() == null) {
            reject(request, 403, "Forbidden", objection.orElse("the request has no path"));
            return;
        }
        Call call = new Call(request, context, budget, users);
        if (!connections.started(call)) {
            // On HTTP/1.1, this closes the connection.
            request.response().reset(Http2Error.REFUSED_STREAM.code());
            return;
        }
        try {
            routes.of(request).handle(call);
        } catch (RuntimeException e) {
            LOG.error("A request failed unexpectedly", e);
            request.connection().close();
        }
    }

    private static void reject(HttpServerRequest request, int status, String title, String detail) {
        JsonObject problem = new JsonObject()
                .put("title", title)
                .put("status", status)
                .put("detail", detail)
                .put("outcome", "not-applied");
        request.response()
                .setStatusCode(status)
                .putHeader(HttpHeaders.CONTENT_TYPE, "application/problem+json")
                .end(problem.encode());
    }
}
