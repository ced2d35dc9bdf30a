package io.ratiskv.rabbitmq;

/**
 * A route along which the bridge forwards messages in one direction: an {@link OutboundRoute} or an
 * {@link InboundRoute}.
 */
public sealed interface Route permits OutboundRoute, InboundRoute {
    /** The default for the maximum number of messages in flight. */
    int PREFETCH = 100;

    /** Returns the name that identifies the route in logs and metrics, such as {@code orders -> orders at RabbitMQ}. */
    String name();

    /** Returns the maximum number of messages in flight, 1 to 1,000. */
    int prefetch();

    /**
     * Validates a prefetch value and returns it.
     *
     * @throws IllegalArgumentException if it is not between 1 and 1,000
     */
    static int checkedPrefetch(int prefetch) {
        if (prefetch < 1 || prefetch > 1_000) {
            throw new IllegalArgumentException("prefetch must be 1 to 1000, is " + prefetch);
        }
        return prefetch;
    }
}
