package io.ratiskv.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A consumer from which the application takes messages one at a time. It runs until it is closed, and survives lost
 * connections, member failures, leader changes and the loss of its lease. A prefetched delivery that the cluster
 * revokes before the application takes it is skipped. Thread-safe.
 *
 * <p>Settle every delivery: no more arrive while {@link Consume#prefetch} deliveries are unsettled.
 */
public interface Deliveries extends AutoCloseable {
    /**
     * Waits for the next delivery and returns it.
     *
     * @throws ClientClosedException if the consumer or the client was closed, or after {@link #stopTaking}
     */
    Delivery next() throws InterruptedException;

    /** Like {@link #next}, but returns empty if no delivery arrives within the timeout. */
    Optional<Delivery> poll(Duration timeout) throws InterruptedException;

    /**
     * Starts a graceful shutdown: stops receiving messages, and releases those that the application has not taken yet.
     * Deliveries that it has taken can be settled until {@link #close}. This method does not block. The default
     * implementation does nothing.
     */
    default void stopTaking() {}

    /**
     * Closes the consumer and releases its unsettled messages. They are redelivered to any consumer of the queue,
     * without counting a failure.
     */
    @Override
    void close();
}
