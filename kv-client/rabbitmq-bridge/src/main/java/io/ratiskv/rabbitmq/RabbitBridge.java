package io.ratiskv.rabbitmq;

import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.ShutdownSignalException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Forwards messages between the queues of a cluster and RabbitMQ. Delivery is at least once, and message IDs identify
 * duplicates. Several bridges may run the same routes. The order within a group is preserved on outbound routes, and on
 * inbound routes while only one bridge runs. An outbound message that becomes a dead letter keeps its place if its
 * queue holds groups, as is the default.
 *
 * <pre>{@code
 * ConnectionFactory broker = AmqpUri.parse("amqp://user:password@broker:5672");
 * try (RabbitBridge bridge = RabbitBridge.start(db, broker,
 *         List.of(OutboundRoute.from("data_sync_queue"), InboundRoute.from("replies")))) {
 *     ...
 * }
 * }</pre>
 *
 * <p>This class is thread-safe. Each route has its own connection and threads, so a blocked route delays no other.
 */
public final class RabbitBridge implements AutoCloseable {
    /** A third of RabbitMQ's default consumer timeout. */
    private static final Duration HOLD_MAX = Duration.ofMinutes(10);

    /** How long routes may finish their current work before they are interrupted. */
    private static final Duration CLOSE_GRACE = Duration.ofSeconds(5);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(3);

    private final CountDownLatch closing = new CountDownLatch(1);
    private final List<RouteMonitor> monitors = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private RabbitBridge(KvClient db, ConnectionFactory broker, List<Route> routes, Duration holdMax) {
        MessageConverter converter = new MessageConverter(db.admin().clusterId());
        for (Route route : routes) {
            RouteMonitor own = new RouteMonitor(route, System::nanoTime);
            monitors.add(own);
            Forwarder forwarder = route instanceof InboundRoute inbound
                    ? new InboundForwarder(
                            inbound,
                            new TargetQueue(db, inbound.queue(), own, closing),
                            converter,
                            own,
                            holdMax,
                            closing)
                    : new OutboundForwarder(db, (OutboundRoute) route, converter, own, closing);
            Thread thread =
                    new Thread(new RouteRunner(broker, route, forwarder, own, closing), "bridge " + route.name());
            thread.setDaemon(true);
            threads.add(thread);
        }
    }

    /**
     * Starts all routes, and returns without waiting for them to connect. Use {@link #status} to see their state.
     *
     * @param db the client, which must stay open for as long as the bridge; the caller closes it
     * @param broker the address and credentials of RabbitMQ
     * @param routes the routes to run
     * @throws KvException if the cluster does not respond
     */
    public static RabbitBridge start(KvClient db, ConnectionFactory broker, List<Route> routes) {
        return start(db, broker, routes, HOLD_MAX);
    }

    /** @param holdMax how long an inbound route may leave a delivery unacknowledged */
    static RabbitBridge start(KvClient db, ConnectionFactory broker, List<Route> routes, Duration holdMax) {
        RabbitBridge bridge = new RabbitBridge(db, broker.clone(), routes, holdMax);
        bridge.threads.forEach(Thread::start);
        return bridge;
    }

    /**
     * Checks that both ends of each route exist, without forwarding any message.
     *
     * @return for each route, what is missing, or empty if nothing is
     */
    public static Map<Route, Optional<String>> check(KvClient db, ConnectionFactory broker, List<Route> routes) {
        Map<Route, Optional<String>> found = new LinkedHashMap<>();
        routes.forEach(route -> found.put(route, problem(db, broker, route)));
        return found;
    }

    private static Optional<String> problem(KvClient db, ConnectionFactory broker, Route route) {
        try (BrokerConnection own = BrokerConnection.open(broker, "check")) {
            Topology.check(own.connection(), route);
            String queue = route instanceof InboundRoute inbound ? inbound.queue() : ((OutboundRoute) route).queue();
            return db.queues().find(queue).isPresent()
                    ? Optional.empty()
                    : Optional.of("the cluster has no queue " + queue);
        } catch (IOException | TimeoutException | ShutdownSignalException | KvException problem) {
            return Optional.of(FailureMessages.describe(problem, broker));
        }
    }

    /** Returns the status of each route, in the order in which the routes were given. */
    public List<RouteStatus> status() {
        return monitors.stream().map(RouteMonitor::status).toList();
    }

    /**
     * Returns the problems of all routes, one on each line, or empty if there are none. See
     * {@link RouteStatus#problem}.
     */
    public Optional<String> trouble() {
        return status().stream()
                .flatMap(
                        status -> status.problem().map(problem -> status.route().name() + ": " + problem).stream())
                .reduce((first, second) -> first + "\n" + second);
    }

    /** Stops all routes, and waits up to 8 s for them. Unsettled messages return to their source. */
    @Override
    public void close() {
        closing.countDown();
        try {
            join(CLOSE_GRACE);
            threads.forEach(Thread::interrupt);
            join(CLOSE_TIMEOUT);
        } catch (InterruptedException e) {
            threads.forEach(Thread::interrupt);
            Thread.currentThread().interrupt();
        }
    }

    private void join(Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        for (Thread thread : threads) {
            TimeUnit.NANOSECONDS.timedJoin(thread, endNanos - System.nanoTime());
        }
    }
}
