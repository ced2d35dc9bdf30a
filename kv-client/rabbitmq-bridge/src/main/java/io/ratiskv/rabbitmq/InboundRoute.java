package io.ratiskv.rabbitmq;

import static java.util.Objects.requireNonNull;

/**
 * A route from a RabbitMQ queue to a queue of the cluster. It is immutable; the methods return modified copies.
 *
 * @param rabbitQueue the source queue in RabbitMQ
 * @param queue the target queue in the cluster
 * @param prefetch the maximum number of messages in flight, 1 to 1,000
 * @param rejects whether messages that are too large for the cluster are rejected. RabbitMQ then moves them to the
 *     dead-letter exchange of their queue, or deletes them if it has none. If false, the route leaves them
 *     unacknowledged in RabbitMQ
 */
public record InboundRoute(String rabbitQueue, String queue, int prefetch, boolean rejects) implements Route {
    /** Validates the components. */
    public InboundRoute {
        requireNonNull(rabbitQueue, "rabbitQueue");
        requireNonNull(queue, "queue");
        Route.checkedPrefetch(prefetch);
    }

    /** Returns a route from the given RabbitMQ queue to the cluster's queue of the same name. */
    public static InboundRoute from(String rabbitQueue) {
        return new InboundRoute(rabbitQueue, rabbitQueue, PREFETCH, false);
    }

    /** Returns a copy that forwards to the given queue of the cluster. */
    public InboundRoute toQueue(String newQueue) {
        return new InboundRoute(rabbitQueue, newQueue, prefetch, rejects);
    }

    /** Returns a copy with the given maximum number of messages in flight, 1 to 1,000. */
    public InboundRoute prefetch(int newPrefetch) {
        return new InboundRoute(rabbitQueue, queue, newPrefetch, rejects);
    }

    /**
     * Returns a copy that rejects oversized messages; see {@link #rejects}. Use it only for queues that have a
     * dead-letter exchange.
     */
    public InboundRoute rejecting() {
        return new InboundRoute(rabbitQueue, queue, prefetch, true);
    }

    @Override
    public String name() {
        return rabbitQueue + " at RabbitMQ -> " + queue;
    }
}
