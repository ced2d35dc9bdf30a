package io.ratiskv.rabbitmq;

import static java.util.Objects.requireNonNull;

/**
 * A route from a queue of the cluster to a RabbitMQ exchange. It is immutable; the methods return modified copies.
 *
 * @param queue the source queue in the cluster
 * @param exchange the target exchange; empty for the default exchange, where the routing key is the name of a queue
 * @param routingKey the routing key to publish with; empty to use each message's own routing key
 * @param prefetch the maximum number of messages in flight, 1 to 1,000
 */
public record OutboundRoute(String queue, String exchange, String routingKey, int prefetch) implements Route {
    /** Validates the components. */
    public OutboundRoute {
        requireNonNull(queue, "queue");
        requireNonNull(exchange, "exchange");
        requireNonNull(routingKey, "routingKey");
        Route.checkedPrefetch(prefetch);
    }

    /** Returns a route from the given queue of the cluster to the RabbitMQ queue of the same name. */
    public static OutboundRoute from(String queue) {
        return new OutboundRoute(queue, "", queue, PREFETCH);
    }

    /** Returns a copy that publishes to the given RabbitMQ queue, through the default exchange. */
    public OutboundRoute toQueue(String rabbitQueue) {
        return new OutboundRoute(queue, "", rabbitQueue, prefetch);
    }

    /** Returns a copy that publishes to the given exchange, with a fixed routing key. */
    public OutboundRoute toExchange(String newExchange, String newRoutingKey) {
        return new OutboundRoute(queue, newExchange, newRoutingKey, prefetch);
    }

    /** Returns a copy that publishes to the given exchange, with each message's own routing key. */
    public OutboundRoute toExchange(String newExchange) {
        return toExchange(newExchange, "");
    }

    boolean usesMessageKeys() {
        return !exchange.isEmpty() && routingKey.isEmpty();
    }

    /** Returns a copy with the given maximum number of messages in flight, 1 to 1,000. */
    public OutboundRoute prefetch(int newPrefetch) {
        return new OutboundRoute(queue, exchange, routingKey, newPrefetch);
    }

    @Override
    public String name() {
        return queue + " -> " + (exchange.isEmpty() ? routingKey : exchange + "/" + routingKey) + " at RabbitMQ";
    }
}
