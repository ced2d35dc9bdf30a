package io.ratiskv.cli.console;

import io.ratiskv.cli.console.api.Api;
import io.ratiskv.cli.console.api.Failure;
import io.ratiskv.cli.console.api.Form;
import io.ratiskv.cli.console.api.Json;
import io.ratiskv.cli.console.api.KeyWatch;
import io.ratiskv.cli.console.api.Query;
import io.ratiskv.cli.console.api.Refused;
import io.ratiskv.cli.console.http.WebRequest;
import io.ratiskv.cli.console.http.WebResponse;
import io.ratiskv.cli.console.http.WebSite;
import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.protocol.platform.Threads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves everything under {@code /console/}: static files, logins, and the read and write requests of the pages. A
 * read-only console rejects writes regardless of what its pages offer.
 *
 * <p>Thread: requests arrive on network threads, which never block. Blocking work runs on up to {@link #THREADS}
 * threads named {@code console-*}, which exit when idle. Logins run on a single separate thread.
 */
final class ConsoleSite implements WebSite, AutoCloseable {
    static final String PATH = "/console";

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleSite.class);
    private static final String API = "api/";
    /**
     * Without a leader, some requests block until their deadlines, while others must still report the cluster's state.
     */
    private static final int THREADS = 16;

    private static final int WAITING_MAX = 512;
    private static final int LOGINS_WAITING_MAX = 16;
    private static final int WATCHES_MAX = 256;
    /** A slow response for the cluster's state is caused by waiting for a hung member, not by load. */
    private static final Duration CLUSTER_GOOD_MAX = Duration.ofSeconds(2);

    private static final Duration TICK = Duration.ofMinutes(1);

    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self';"
                    + " connect-src 'self'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin");

    /**
     * Describes a console.
     *
     * @param cluster the name of the cluster, or empty if unknown
     * @param server the display name of the process that serves the console
     * @param mayChange false if the console is read-only
     * @param isSecured whether the cluster is reached over TLS
     */
    record Kind(String cluster, String server, boolean mayChange, boolean isSecured) {}

    private final Kind kind;
    private final Authenticator authenticator;
    private final OriginGuard guard;
    private final StaticFiles files;
    private final Api api = Api.of();
    private final Sessions sessions;
    private final ThreadPoolExecutor workers = threads(THREADS, WAITING_MAX, "console");
    private final ThreadPoolExecutor logins = threads(1, LOGINS_WAITING_MAX, "console-login");
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(named("console-timer"));
    private final AtomicInteger watches = new AtomicInteger();

    ConsoleSite(Kind kind, Authenticator authenticator, OriginGuard guard, StaticFiles files) {
        this.kind = kind;
        this.authenticator = authenticator;
        this.guard = guard;
        this.files = files;
        this.sessions = new Sessions(System::nanoTime, authenticator::isEvicted, authenticator::release);
        timer.scheduleWithFixedDelay(sessions::tick, TICK.toMillis(), TICK.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public CompletionStage<WebResponse> answer(WebRequest request) {
        CompletionStage<WebResponse> answer;
        try {
            guard.check(request);
            answer = find(request);
        } catch (Refused refused) {
            answer = CompletableFuture.completedFuture(failed(request, refused));
        } catch (RejectedExecutionException full) {
            answer = CompletableFuture.completedFuture(
                    failed(request, new Refused(429, "busy", "this console is overloaded: retry later")));
        }
        return answer.thenApply(found -> found.with(HEADERS));
    }

    private CompletionStage<WebResponse> find(WebRequest request) {
        if (request.path().equals(PATH)) {
            return CompletableFuture.completedFuture(
                    StaticFiles.text(307, "").with("Location", PATH.substring(1) + "/"));
        }
        if (!request.path().startsWith(PATH + "/")) {
            throw new Refused(404, "not-found", "the console is at " + PATH + "/");
        }
        String name = request.path().substring(PATH.length() + 1);
        if (!name.startsWith(API)) {
            // A cached file needs no disk access.
            return files.isRead(name)
                    ? CompletableFuture.completedFuture(file(name, request))
                    : work(request, workers, () -> file(name, request));
        }
        guard.checkApi(request);
        String question = name.substring(API.length());
        return switch (request.method()) {
            case "GET", "HEAD" -> question(question, request);
            case "POST" -> change(question, request);
            default -> throw new Refused(405, "invalid", "only GET and POST are allowed");
        };
    }

    private WebResponse file(String name, WebRequest request) {
        try {
            return files.answer(name, request);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    private CompletionStage<WebResponse> question(String name, WebRequest request) {
        if (name.equals("session")) {
            Optional<Sessions.Session> session = sessions.of(request);
            Optional<Visitor> visitor = session.map(Sessions.Session::visitor).or(authenticator::anonymous);
            return CompletableFuture.completedFuture(
                    WebResponse.json(200, session(visitor, session, request).compact()));
        }
        Visitor visitor = visitor(request);
        if (name.equals("watch") && request.method().equals("GET")) {
            return CompletableFuture.completedFuture(watch(visitor, request));
        }
        Query query = new Query(request.query());
        String question = name + request.query();
        if (request.header("Cache-Control").equals("no-cache")) {
            visitor.answers().forget(question);
        }
        return visitor.answers()
                .answer(
                        question,
                        name.equals("cluster") ? CLUSTER_GOOD_MAX : ResponseCache.GOOD_MAX,
                        () -> work(
                                request,
                                workers,
                                () -> WebResponse.json(
                                        200,
                                        api.answer(name, visitor.view(), query).compact())));
    }

    private CompletionStage<WebResponse> change(String name, WebRequest request) {
        if (name.equals("login")) {
            return work(request, logins, () -> login(request));
        }
        if (name.equals("logout")) {
            return work(request, workers, () -> {
                sessions.end(request);
                return WebResponse.json(200, "{}");
            });
        }
        Visitor visitor = visitor(request);
        if (!kind.mayChange()) {
            throw new Refused(403, "read-only", "this console is read-only");
        }
        if (visitor.hasMovedTo(request.peer())) {
            return work(request, workers, () -> {
                sessions.end(request);
                throw new Refused(401, "login", "the address of this browser has changed: log in again");
            });
        }
        return work(request, workers, () -> {
            try {
                JsonValue done = api.change(name, visitor.view().db(), Form.parse(request.body()));
                return WebResponse.json(200, done.compact());
            } finally {
                visitor.answers().forget();
            }
        });
    }

    private Visitor visitor(WebRequest request) {
        return sessions.of(request)
                .map(Sessions.Session::visitor)
                .or(authenticator::anonymous)
                .orElseThrow(() -> new Refused(401, "login", "log in first"));
    }

    private WebResponse login(WebRequest request) {
        Visitor visitor = authenticator.authenticate(Form.parse(request.body()), request);
        Sessions.Session session = sessions.begin(visitor);
        return WebResponse.json(
                        200,
                        session(Optional.of(visitor), Optional.of(session), request)
                                .compact())
                .with("Set-Cookie", Sessions.cookie(session, request));
    }

    private JsonValue session(Optional<Visitor> visitor, Optional<Sessions.Session> session, WebRequest request) {
        Json json = new Json().flag("loggedIn", visitor.isPresent()).text("login", authenticator.login());
        if (visitor.isPresent()) {
            json.text("user", visitor.get().user())
                    .flag("changes", kind.mayChange())
                    .flag("secured", kind.isSecured())
                    .text("cluster", kind.cluster())
                    .text("server", kind.server());
        } else if (!request.certified().isEmpty()) {
            json.text("certificate", request.certified());
        }
        session.ifPresent(begun -> json.number("endsInMs", sessions.left(begun).toMillis()));
        return json.done();
    }

    private WebResponse watch(Visitor visitor, WebRequest request) {
        KeyWatch watch = KeyWatch.of(visitor.view(), new Query(request.query()), request.header("Last-Event-ID"));
        if (watches.incrementAndGet() > WATCHES_MAX) {
            watches.decrementAndGet();
            throw new Refused(429, "busy", WATCHES_MAX + " watches are open in this console");
        }
        return WebResponse.stream(new CountedStream(watch, watches::decrementAndGet));
    }

    private interface Work {
        WebResponse done() throws InterruptedException;
    }

    private CompletableFuture<WebResponse> work(WebRequest request, ThreadPoolExecutor threads, Work work) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.done();
                    } catch (InterruptedException stopping) {
                        Thread.currentThread().interrupt();
                        return failed(request, new Refused(503, "unavailable", "this console is stopping"));
                    } catch (RuntimeException failure) {
                        return failed(request, failure);
                    }
                },
                threads);
    }

    private static WebResponse failed(WebRequest request, RuntimeException cause) {
        Failure failure = Failure.of(cause);
        if (failure.isFault()) {
            LOG.error("Request {} failed", request.path(), cause);
        }
        WebResponse answer = WebResponse.json(failure.status(), failure.json());
        return failure.status() == 429 ? answer.with("Retry-After", "1") : answer;
    }

    private static ThreadPoolExecutor threads(int number, int waitingMax, String name) {
        ThreadPoolExecutor threads = new ThreadPoolExecutor(
                number, number, 30, TimeUnit.SECONDS, new ArrayBlockingQueue<>(waitingMax), named(name));
        threads.allowCoreThreadTimeOut(true);
        return threads;
    }

    private static ThreadFactory named(String name) {
        AtomicInteger count = new AtomicInteger();
        return task -> Threads.daemon(name + "-" + count.incrementAndGet(), task);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        logins.shutdownNow();
        workers.shutdownNow();
        authenticator.close();
    }
}
