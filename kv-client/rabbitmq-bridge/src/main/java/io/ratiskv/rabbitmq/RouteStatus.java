package io.ratiskv.rabbitmq;

import java.time.Duration;
import java.util.Optional;

/**
 * A snapshot of the state and the counters of a route.
 *
 * @param route the route
 * @param state its current state
 * @param problem why the route is not running or, for a running route, why a message was not forwarded in the last
 *     minute
 * @param carried the number of messages that the target has confirmed
 * @param returned the number of publications that RabbitMQ returned or rejected; such a message is published again
 *     later
 * @param duplicates the number of duplicates from RabbitMQ that were dropped
 * @param rejected the number of messages that the cluster cannot accept and that were rejected to RabbitMQ
 * @param withoutId the number of messages that arrived without an ID; after a failure, they may be forwarded twice
 * @param stalled how long the route has been neither running nor forwarding a message; zero while it is running
 * @param skipped the number of messages that the cluster cannot accept and that the route currently leaves
 *     unacknowledged in RabbitMQ
 */
public record RouteStatus(
        Route route,
        State state,
        Optional<String> problem,
        long carried,
        long returned,
        long duplicates,
        long rejected,
        long withoutId,
        Duration stalled,
        int skipped) {
    /** The state of a route. */
    public enum State {
        /** The route is connecting to RabbitMQ, or is waiting for the {@link #problem} to be solved. */
        CONNECTING,
        /** The route forwards messages as they arrive. */
        RUNNING,
        /** Messages wait because the target is full, RabbitMQ has a resource alarm, or the cluster is unavailable. */
        BLOCKED,
        /** The route was closed, or has stopped because of a problem that an operator must solve. */
        STOPPED
    }
}
