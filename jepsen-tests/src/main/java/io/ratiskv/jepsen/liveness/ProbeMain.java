package io.ratiskv.jepsen.liveness;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An application whose clients each repeat one kind of call, and print every {@link ProbeCall}. They have default
 * settings and share no connections. It uses only the API of release 0.5, so that it also runs with that client.
 */
public final class ProbeMain {
    static final Duration LOCK_TTL = Duration.ofSeconds(10);
    static final List<String> JAVA_CLIENTS = List.of(
            "busy-writer", "busy-reader", "idle-writer", "idle-reader", "new-client", "watcher", "consumer", "lock");
    static final List<String> GATEWAY_CLIENTS = List.of("gateway-writer", "gateway-reader");

    /** Events and messages have no deadline. A member that is cut off keeps its watches for 5 s after an election. */
    private static final Duration DELIVERY_TIMEOUT = Duration.ofSeconds(15);

    private static final Duration BUSY = Duration.ofMillis(200);
    private static final Duration REGULAR = Duration.ofSeconds(1);
    /** Longer than a failover, so that the client has no call in flight during one. */
    private static final Duration IDLE = Duration.ofSeconds(6);

    private final String name;
    private final String[] endpoints;
    private final String gatewayUrl;

    private interface Action {
        void run() throws IOException, InterruptedException;
    }

    private ProbeMain(String name, String endpoints, String gatewayUrl) {
        this.name = name;
        this.endpoints = endpoints.split(",", -1);
        this.gatewayUrl = gatewayUrl;
    }

    /** The arguments are the endpoints, the gateway's URL, and the clients as {@code route/kind}. */
    public static void main(String[] args) {
        for (String name : List.of(args).subList(2, args.length)) {
            new Thread(new ProbeMain(name, args[0], args[1])::run, name).start();
        }
    }

    private KvClient open() {
        return KvClient.builder().endpoints(endpoints).build();
    }

    private void run() {
        try (KvClient db = open()) {
            switch (name.substring(name.indexOf('/') + 1)) {
                case "busy-writer" -> repeat(BUSY, () -> db.put(name, "value"));
                case "busy-reader" -> repeat(BUSY, () -> db.get(name));
                case "idle-writer" -> repeat(IDLE, () -> db.put(name, "value"));
                case "idle-reader" -> repeat(IDLE, () -> db.get(name));
                case "new-client" -> repeat(Duration.ofSeconds(2), this::useNewClient);
                case "watcher" -> watch(db);
                case "consumer" -> consume(db);
                case "lock" -> holdLock(FencedLock.of(db, name, LOCK_TTL));
                case "gateway-writer" -> repeat(REGULAR, () -> callGateway("PUT"));
                case "gateway-reader" -> repeat(REGULAR, () -> callGateway("GET"));
                default -> throw new IllegalArgumentException("unknown client " + name);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void repeat(Duration pause, Action action) throws InterruptedException {
        while (true) {
            long start = System.currentTimeMillis();
            String failure = "";
            try {
                action.run();
            } catch (IOException | RuntimeException e) {
                failure = e.toString();
            }
            System.out.print(new ProbeCall(name, start, System.currentTimeMillis(), failure).line());
            Thread.sleep(pause.toMillis());
        }
    }

    private void useNewClient() {
        try (KvClient db = open()) {
            db.get(name);
            db.put(name, "value");
        }
    }

    private void watch(KvClient db) throws InterruptedException {
        try (WatchStream changes = db.watch(Watch.key(name).fromSnapshot())) {
            repeat(REGULAR, () -> {
                long revision = db.put(name, "value").revision();
                long deadline = System.nanoTime() + DELIVERY_TIMEOUT.toNanos();
                long seen = 0;
                while (seen < revision) {
                    seen = changes.poll(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())))
                            .orElseThrow(() -> new IOException("the event was not delivered"))
                            .revision();
                }
            });
        }
    }

    /** The first call declares the queue. Like any first call of a new process, it can miss its deadline. */
    private void consume(KvClient db) throws InterruptedException {
        String queue = name.replace('/', '-');
        Map<String, CountDownLatch> awaited = new ConcurrentHashMap<>();
        AtomicBoolean consuming = new AtomicBoolean();
        repeat(REGULAR, () -> {
            if (!consuming.get()) {
                db.queues().declare(QueueSpec.of(queue));
                db.queues()
                        .consume(
                                Consume.from(queue),
                                (message, tx) -> Optional.ofNullable(awaited.remove(message.bodyText()))
                                        .ifPresent(CountDownLatch::countDown));
                consuming.set(true);
            }
            String body = UUID.randomUUID().toString();
            CountDownLatch delivered = new CountDownLatch(1);
            awaited.put(body, delivered);
            db.queues().send(Message.to(queue).body(body));
            if (!delivered.await(DELIVERY_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("the message was not delivered");
            }
        });
    }

    /** A call lasts until the next renewal. The one after a loss acquires the lock again. */
    private void holdLock(FencedLock lock) throws InterruptedException {
        AtomicBoolean locked = new AtomicBoolean();
        repeat(Duration.ofMillis(10), () -> {
            if (!locked.get()) {
                lock.lockAndGetFence();
                locked.set(true);
                return;
            }
            Duration before;
            Duration remaining = lock.remaining();
            do {
                before = remaining;
                Thread.sleep(BUSY.toMillis());
                remaining = lock.remaining();
            } while (lock.isHeld() && remaining.compareTo(before) <= 0);
            if (!lock.isHeld()) {
                locked.set(false);
                lock.unlock();
                throw new IOException("the lock was lost");
            }
        });
    }

    private void callGateway(String method) throws IOException {
        HttpURLConnection request = (HttpURLConnection)
                URI.create(gatewayUrl + "/v1/keys/gateway").toURL().openConnection(Proxy.NO_PROXY);
        request.setConnectTimeout((int) DELIVERY_TIMEOUT.toMillis());
        request.setReadTimeout((int) DELIVERY_TIMEOUT.toMillis());
        request.setRequestMethod(method);
        if (method.equals("PUT")) {
            request.setRequestProperty("Content-Type", "application/json");
            request.setDoOutput(true);
            request.getOutputStream().write("{\"value\": \"value\"}".getBytes(StandardCharsets.UTF_8));
        }
        request.getInputStream().close(); // Throws for an error status.
    }
}
