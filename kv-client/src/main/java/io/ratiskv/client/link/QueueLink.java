package io.ratiskv.client.link;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.protocol.platform.Threads;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Carries messages from queues of one cluster to queues of another. Each message enters its target queue exactly once
 * and in the order of its group, after an outage of any length, and also if several processes run the same routes.
 * A message that becomes a dead letter at the source blocks its group there, unless that queue does not hold groups.
 *
 * <pre>{@code
 * try (QueueLink link = QueueLink.start(shop, warehouse, List.of(LinkRoute.from("orders").to("incoming")))) {
 *     awaitShutdown();
 * }
 * }</pre>
 *
 * <p>Problems are not thrown; monitor {@link #status}. Each route has one daemon thread. Thread-safe.
 */
public final class QueueLink implements AutoCloseable {
    /** How long closing waits for the batches in progress, and then again for the release of their messages. */
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(2);

    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<RouteRunner> runners = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private QueueLink() {}

    /**
     * Starts the routes, without waiting for the clusters. Close the link before the clients.
     *
     * @throws InvalidArgumentException if there is no route, or two have the same source queue
     */
    public static QueueLink start(KvClient source, KvClient target, List<LinkRoute> routes) {
        if (routes.isEmpty()) {
            throw new InvalidArgumentException("link.routes", "must not be empty");
        }
        Set<String> sources = new HashSet<>();
        Semaphore acknowledging = new Semaphore(ClientSource.ACKNOWLEDGING_ROUTES_MAX, true);
        QueueLink link = new QueueLink();
        for (LinkRoute route : routes) {
            if (!sources.add(route.sourceQueue())) {
                throw new InvalidArgumentException(
                        "link.routes",
                        "name the source queue " + route.sourceQueue() + " twice; use a topic to copy its messages");
            }
            Carrier carrier = new Carrier(
                    route, new ClientSource(source, route, acknowledging), new ClientTarget(target, route.key()));
            RouteRunner runner = new RouteRunner(route, carrier, link.closing);
            Thread thread = Threads.daemon("ratis-kv-link-" + route.sourceQueue(), runner);
            link.runners.add(runner);
            link.threads.add(thread);
        }
        link.threads.forEach(Thread::start);
        return link;
    }

    /** Returns the status of each route, in the order of the routes, without sending a request. */
    public List<LinkStatus> status() {
        return runners.stream().map(RouteRunner::status).toList();
    }

    /**
     * Finishes the batches in progress and releases the other messages, without counting a failure. Returns within four
     * seconds, even if a cluster does not respond.
     */
    @Override
    public void close() {
        closing.countDown();
        awaitThreads();
        threads.forEach(Thread::interrupt);
        awaitThreads();
    }

    private void awaitThreads() {
        long deadlineNanos = System.nanoTime() + CLOSE_WAIT.toNanos();
        try {
            for (Thread thread : threads) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadlineNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
