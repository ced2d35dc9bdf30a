package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.Observers;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.ratiskv.client.Bytes;
import io.ratiskv.client.Consume;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchItem;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.Registration;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.protocol.tls.LiveCertificates;
import io.ratiskv.sync.Outbox;
import java.io.IOException;
import java.net.http.HttpClient;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * The applications of {@link AccessChangesIT}. The users {@code java}, {@code grpc} and {@code http} each hold a lock and
 * watch a counter, and must never be interrupted. The outbox of {@code producer} feeds a topic, to which {@code consumer}
 * has bound its queue. The user {@code observer} watches, subscribes to a service and waits for a lock.
 */
final class AccessWorkload implements AutoCloseable {

    private static final Duration TTL = Duration.ofSeconds(20);
    private static final Duration PACE = Duration.ofMillis(200);
    private static final String COUNTER = "shared/counter";
    private static final String LOCKS = "shared/locks/";

    private interface Step {
        void run() throws Exception;
    }

    private final Map<String, CredentialHolder> users;
    private final String endpoints;
    private final KvClient admin;
    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();

    private final AtomicInteger counter = new AtomicInteger();
    /** The last value of the counter, by watcher. */
    private final Map<String, Integer> seen = new ConcurrentHashMap<>();

    private final AtomicInteger sent = new AtomicInteger();
    private final Set<Integer> received = ConcurrentHashMap.newKeySet();
    private final AtomicInteger streamRenewals = new AtomicInteger();
    private volatile String subscribed = "";
    private volatile boolean over;

    private FencedLock javaLock;
    private Future<Long> waiter;
    private List<KeyValue> holders;
    private Registration registration;
    private BooleanSupplier observerIsSuspended;

    AccessWorkload(Map<String, CredentialHolder> users, String endpoints, KvClient admin) {
        this.users = users;
        this.endpoints = endpoints;
        this.admin = admin;
    }

    void start(String gateway, DataSource database) throws Exception {
        long first = admin.put(COUNTER, "0").revision();
        startJava(first);
        startGrpc(gateway, first);
        startHttp(gateway, first);
        holders = admin.range(Range.prefix(LOCKS)).entries();
        assertThat(holders).hasSize(3);
        startObserver(first);
        startMessages(database);
    }

    private void startJava(long first) throws InterruptedException {
        KvClient db = connect("java");
        javaLock = FencedLock.of(db, LOCKS + "java", TTL);
        javaLock.lockAndGetFence();
        registration = closeLater(registry(db).register("shop", "one", "0"));
        follow("java", db.watch(Watch.key(COUNTER).from(first)));
        repeat("java", () -> db.put(COUNTER, Integer.toString(counter.incrementAndGet())));
    }

    private void startGrpc(String gateway, long first) throws Exception {
        CredentialHolder user = users.get("grpc");
        Client client = closeLater(Client.builder()
                .endpoints("https://" + gateway)
                .authority(gateway)
                .sslContext(GrpcSslContexts.configure(SslContextBuilder.forClient(), SslProvider.JDK)
                        .trustManager(user.files().resolve("ca.crt").toFile())
                        .keyManager(user.live().keyManager())
                        .build())
                .build());
        long lease = client.getLeaseClient()
                .grant(TTL.toSeconds())
                .get(TIMEOUT.toSeconds(), SECONDS)
                .getID();
        closeLater(client.getLeaseClient()
                .keepAlive(lease, Observers.observer(renewed -> streamRenewals.incrementAndGet())));
        client.getLockClient().lock(bytes(LOCKS + "grpc"), lease).get(TIMEOUT.toSeconds(), SECONDS);
        closeLater(client.getWatchClient()
                .watch(
                        bytes(COUNTER),
                        WatchOption.builder().withRevision(first).build(),
                        response -> response.getEvents()
                                .forEach(event -> saw(
                                        "grpc", event.getKeyValue().getValue().toString(UTF_8)))));
    }

    private void startHttp(String gateway, long first) {
        RestClient api = new RestClient(
                HttpClient.newBuilder().sslContext(users.get("http").live().context(LiveCertificates.Callers.MEMBERS)),
                "https://" + gateway);
        String lease =
                api.ok("POST /v1/leases", "{'ttl': " + TTL.toSeconds() + "}").at("/lease");
        api.ok("POST /v1/locks/" + LOCKS + "http", "{'lease': '" + lease + "'}");
        String[] after = {Long.toString(first - 1)};
        repeat("http", () -> {
            unlessRetryable(api, "POST /v1/leases/" + lease + "/renew");
            unlessRetryable(api, "GET /v1/watch?wait=1&prefix=" + COUNTER + "&after=" + after[0])
                    .ifPresent(changes -> {
                        changes.json()
                                .path("events")
                                .forEach(
                                        event -> saw("http", event.path("value").asText()));
                        after[0] = changes.at("/revision");
                    });
        });
    }

    /** Returns empty if the request has crossed the closing of its connection. Any other failure is thrown. */
    private static Optional<RestClient.Response> unlessRetryable(RestClient api, String line) {
        try {
            RestClient.Response response = api.call(line, "");
            assertThat(response.status()).as("%s: %s", line, response.json()).isIn(200, 503);
            return Optional.of(response).filter(any -> response.status() == 200);
        } catch (CompletionException failure) {
            if (failure.getCause() instanceof IOException) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private void startObserver(long first) {
        KvClient db = connect("observer");
        WatchStream watch = db.watch(Watch.key(COUNTER).from(first).resumingWhenDenied());
        follow("observer", watch);
        var subscription = closeLater(registry(db)
                .subscribe(
                        "shop",
                        instances -> subscribed = instances.get(0).payload().utf8()));
        observerIsSuspended =
                () -> watch.trouble().isPresent() && subscription.trouble().isPresent();
        waiter = threads.submit(FencedLock.of(db, LOCKS + "java", TTL)::lockAndGetFence);
    }

    private void startMessages(DataSource database) {
        KvClient consumer = connect("consumer");
        consumer.queues().declare(QueueSpec.of("points"));
        consumer.queues().bind("orders", "points");
        closeLater(consumer.queues()
                .consume(Consume.from("points"), (message, tx) -> received.add(Integer.valueOf(message.bodyText()))));
        Outbox outbox = closeLater(Outbox.of(connect("producer"), "shop", database));
        repeat("producer", () -> {
            try (Connection transaction = database.getConnection()) {
                transaction.setAutoCommit(false);
                outbox.send(transaction, Message.toTopic("orders").body(Integer.toString(sent.get())));
                transaction.commit();
            }
            sent.incrementAndGet();
        });
    }

    private void follow(String watcher, WatchStream watch) {
        closeLater(watch);
        repeat(watcher, () -> {
            for (var item = watch.poll(Duration.ZERO); item.isPresent(); item = watch.poll(Duration.ZERO)) {
                if (item.get() instanceof WatchItem.Changes changes) {
                    changes.events()
                            .forEach(event -> saw(watcher, event.keyValue().valueText()));
                }
            }
        });
    }

    private void saw(String watcher, String text) {
        int value = Integer.parseInt(text);
        Integer before = seen.put(watcher, value);
        if (value != (before == null ? 0 : before + 1)) {
            failures.add("the watch of " + watcher + " has delivered " + value + " after " + before);
        }
    }

    /** Waits until the observer's watch and subscription report a refusal. */
    void awaitSuspendedObserver() {
        awaitUnlessFailed("the observer to report the refusal", observerIsSuspended);
    }

    /** Waits until the outbox has accepted further messages, and the uninterrupted users have seen a new value. */
    void awaitUninterruptedUsers() {
        int next = counter.get() + 1;
        int messages = sent.get() + 5;
        awaitUnlessFailed("further messages", () -> sent.get() >= messages);
        List.of("java", "grpc", "http").forEach(watcher -> awaitSeen(watcher, next));
    }

    /** Waits until every application works, and checks that no message or lock was lost. */
    void awaitEveryUser() {
        awaitUninterruptedUsers();
        awaitSeen("observer", counter.get());
        String payload = Integer.toString(counter.get());
        registration.update(Bytes.of(payload));
        awaitUnlessFailed("the subscription", () -> subscribed.equals(payload));
        int messages = sent.get();
        awaitUnlessFailed("every message", () -> IntStream.range(0, messages).allMatch(received::contains));
        assertThat(admin.range(Range.prefix(LOCKS)).entries()).containsAll(holders);
        assertThat(javaLock.isHeld()).isTrue();
    }

    /** Checks that the stream of keep-alives still runs, and that the observer still waits for its lock. */
    void finish() throws Exception {
        int renewals = streamRenewals.get();
        awaitUnlessFailed("a renewal on the gRPC stream", () -> streamRenewals.get() > renewals);
        awaitEveryUser();
        assertThat(waiter).isNotDone();
        javaLock.unlock();
        assertThat(waiter.get(TIMEOUT.toSeconds(), SECONDS)).isPositive();
    }

    private void awaitSeen(String watcher, int value) {
        awaitUnlessFailed("the watch of " + watcher, () -> seen.getOrDefault(watcher, -1) >= value);
    }

    private void awaitUnlessFailed(String what, BooleanSupplier condition) {
        await(what).atMost(TIMEOUT).until(() -> !failures.isEmpty() || condition.getAsBoolean());
        assertThat(failures).isEmpty();
    }

    private void repeat(String user, Step step) {
        threads.execute(() -> {
            try {
                while (!over) {
                    step.run();
                    Thread.sleep(PACE.toMillis());
                }
            } catch (Exception | AssertionError failure) {
                failures.add(user + ": " + failure);
            }
        });
    }

    private KvClient connect(String user) {
        return closeLater(users.get(user).connect(endpoints));
    }

    private static ServiceRegistry registry(KvClient db) {
        return ServiceRegistry.of(db, "shared/services", TTL);
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        open.push(resource);
        return resource;
    }

    @Override
    public void close() throws Exception {
        over = true;
        threads.shutdownNow();
        assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), SECONDS)).isTrue();
        while (!open.isEmpty()) {
            open.pop().close();
        }
    }
}
