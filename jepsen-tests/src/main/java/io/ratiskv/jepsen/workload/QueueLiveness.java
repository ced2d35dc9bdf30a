package io.ratiskv.jepsen.workload;

import io.ratiskv.client.Consume;
import io.ratiskv.client.ConsumeHandle;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Outcome;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Transaction;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.jepsen.checker.Violation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/**
 * The liveness part of the queue workload. Healthy messages share two queues with poison messages, messages whose
 * handler hangs, and messages whose handler sends to a full queue. All arrive through pattern bindings. Once faults
 * have stopped, every healthy message must be handled within a bound, once in each queue whose pattern matches, while
 * the others are still there. Those that waited for the full queue must follow when it has room.
 *
 * <p>Thread: any for {@link #send}; one for the rest.
 */
final class QueueLiveness {
    private static final Duration HANDLER_TIME = Duration.ofSeconds(3);
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int FINAL_BURST = 12;
    private static final int REPORTED_MAX = 8;
    private static final List<String> QUEUES = List.of("orders", "paid");

    /** The queues that each routing key must reach. Two patterns of "paid" match the first key. */
    private static final Map<String, Set<String>> ROUTES = Map.of(
            "order.paid", Set.of("orders", "paid"),
            "order", Set.of("orders"),
            "order.eu.paid", Set.of("orders"),
            "invoice.paid", Set.of("paid"),
            "orders.new", Set.of());

    private static final List<String> KEYS = ROUTES.keySet().stream().sorted().toList();

    private enum Kind {
        HEALTHY(12),
        POISON(FINAL_BURST),
        /** One group, so that they occupy one worker at a time. */
        HUNG(1),
        BLOCKED(4);

        private final int groups;

        Kind(int groups) {
            this.groups = groups;
        }
    }

    private record Sent(String name, Kind kind, String key, boolean acknowledged) {}

    private final KvClient client;
    private final String prefix;
    private final Duration bound;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<Sent> sent = ConcurrentHashMap.newKeySet();
    private final Set<String> failedByWaiting = ConcurrentHashMap.newKeySet();
    private final List<ConsumeHandle> consumers = new ArrayList<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private volatile long lastUnderFaults = Long.MAX_VALUE;

    /**
     * @param prefix of its keys, queues and topic
     * @param bound the time that messages have once faults have stopped
     */
    QueueLiveness(KvClient client, String prefix, Duration bound) {
        this.client = client;
        this.prefix = prefix;
        this.bound = bound;
    }

    /** A fault may interrupt any step, so the next call continues. */
    private synchronized void setUp() {
        if (consumers.size() == QUEUES.size()) {
            return;
        }
        client.queues().define(QueueSpec.of(prefix + "target").messagesMax(1));
        if (client.queues().find(prefix + "target").orElseThrow().messages() == 0) {
            client.queues().send(Message.to(prefix + "target"));
        }
        for (String queue : QUEUES) {
            client.queues()
                    .define(QueueSpec.of(prefix + queue)
                            .failuresMax(1_000)
                            .handlerTime(HANDLER_TIME)
                            .backoff(Duration.ofMillis(500), Duration.ofSeconds(5), 2));
        }
        client.queues().bind(prefix + "events", prefix + "orders", "order.#");
        client.queues().bind(prefix + "events", prefix + "paid", "*.paid");
        client.queues().bind(prefix + "events", prefix + "paid", "order.paid");
        for (String queue : QUEUES.subList(consumers.size(), QUEUES.size())) {
            consumers.add(client.queues()
                    .consume(
                            Consume.from(prefix + queue).workers(3).prefetch(6),
                            (message, tx) -> handle(queue, message, tx)));
        }
    }

    /** Sends one message, usually a healthy one. */
    void send(Random random) {
        Kind kind = random.nextInt(5) > 0 ? Kind.HEALTHY : Kind.values()[random.nextInt(Kind.values().length)];
        try {
            send(kind, KEYS.get(random.nextInt(KEYS.size())));
        } catch (KvException unavailable) {
            // Expected under faults. A message that may have been sent is recorded.
        }
    }

    private void send(Kind kind, String key) {
        setUp();
        long number = numbers.incrementAndGet();
        String name = kind + "-" + number;
        try {
            client.queues()
                    .send(Message.toTopic(prefix + "events")
                            .routingKey(key)
                            .group(kind + "-" + number % kind.groups)
                            .body(name));
            sent.add(new Sent(name, kind, key, true));
        } catch (KvException e) {
            if (e.outcome() != Outcome.NOT_APPLIED) {
                sent.add(new Sent(name, kind, key, false));
            }
            throw e;
        }
    }

    private void handle(String queue, ReceivedMessage message, Transaction tx) throws InterruptedException {
        String[] name = message.bodyText().split("-", -1);
        switch (Kind.valueOf(name[0])) {
            case POISON -> throw new IllegalStateException("poison");
            case HUNG -> ended.await();
            case BLOCKED -> {
                if (message.failures() > 0 && Long.parseLong(name[1]) > lastUnderFaults) {
                    failedByWaiting.add(message.bodyText() + " failed while it waited: " + message.reason());
                }
                tx.send(Message.to(prefix + "target"));
            }
            case HEALTHY -> {}
        }
        tx.put(effect(queue, message.routingKey(), message.bodyText()), "");
    }

    private String effect(String queue, String key, String name) {
        return prefix + queue + "/" + key + "/" + name;
    }

    /** Call it once all faults are healed. */
    Verdict finish() {
        lastUnderFaults = numbers.get();
        try {
            for (Kind kind : List.of(Kind.HUNG, Kind.POISON, Kind.BLOCKED, Kind.HEALTHY)) {
                for (int i = 0; i < FINAL_BURST; i++) {
                    send(kind, "order.paid");
                }
            }
            long start = System.nanoTime();
            List<String> wrong = new ArrayList<>(awaitEffects(Kind.HEALTHY));
            long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            client.queues().define(QueueSpec.of(prefix + "target").messagesMax(0));
            wrong.addAll(awaitEffects(Kind.BLOCKED));
            wrong.addAll(unexpectedEffects());
            wrong.addAll(failedByWaiting);
            return Verdict.of(
                    "live",
                    sent.size(),
                    sent.size() + " messages sent to a topic; the last healthy one was handled after " + millis + " ms",
                    wrong.stream()
                            .limit(REPORTED_MAX)
                            .map(reason -> new Violation("live: " + reason, List.of()))
                            .toList());
        } catch (KvException e) {
            return Verdict.unknown("live", 0, RecordedWorkload.describe(e));
        } finally {
            close();
        }
    }

    private synchronized void close() {
        consumers.forEach(consumer -> consumer.close(Duration.ZERO));
        ended.countDown();
    }

    private List<String> awaitEffects(Kind kind) {
        long deadline = System.nanoTime() + bound.toNanos();
        List<String> missing = sent.stream()
                .filter(message -> message.kind() == kind && message.acknowledged())
                .flatMap(message -> effectsOf(message).stream())
                .collect(Collectors.toCollection(ArrayList::new));
        while (true) {
            missing.removeAll(versions().keySet());
            if (missing.isEmpty() || System.nanoTime() - deadline > 0) {
                return missing.stream()
                        .map(key -> key + " was not handled within " + bound.toSeconds() + " s after the faults")
                        .toList();
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private List<String> unexpectedEffects() {
        Set<String> allowed = sent.stream()
                .filter(message -> message.kind() == Kind.HEALTHY || message.kind() == Kind.BLOCKED)
                .flatMap(message -> effectsOf(message).stream())
                .collect(Collectors.toSet());
        List<String> wrong = new ArrayList<>();
        versions().forEach((key, version) -> {
            if (!allowed.contains(key)) {
                wrong.add(key + " was handled, but no such message was sent to that queue");
            } else if (version != 1) {
                wrong.add(key + " took effect " + version + " times");
            }
        });
        return wrong;
    }

    private List<String> effectsOf(Sent message) {
        return ROUTES.getOrDefault(message.key(), Set.of()).stream()
                .map(queue -> effect(queue, message.key(), message.name()))
                .toList();
    }

    private Map<String, Long> versions() {
        try (var entries = client.scan(Range.prefix(prefix))) {
            return entries.collect(Collectors.toMap(entry -> entry.keyText(), entry -> entry.version()));
        }
    }
}
