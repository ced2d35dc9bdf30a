package io.ratiskv.client;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * A message that this process holds until one of these methods settles it or the {@linkplain QueueSpec#handlerTime
 * handler time} expires. Thread-safe.
 *
 * <p>The methods throw {@link DeliveryGoneException} if the cluster has revoked the delivery or it is already settled.
 * After an {@link OutcomeUnknownException} the client releases the message automatically, so either the whole operation
 * took effect or the message is redelivered.
 */
public interface Delivery {
    /** Returns the delivered message. */
    ReceivedMessage message();

    /** Acknowledges the message, which deletes it from the queue. */
    void done();

    /**
     * Counts a failure and schedules a redelivery. After too many failures the message moves to the dead-letter queue.
     *
     * @param delay the minimum delay; the queue's backoff lengthens it after repeated failures
     * @param reason a human-readable reason, truncated to 1,024 bytes
     */
    void retry(Duration delay, String reason);

    /** Returns the message to the queue for immediate redelivery, without counting a failure. */
    void release();

    /**
     * Schedules a redelivery after a delay, without counting a failure. Later messages of its group wait for it.
     */
    default void later(Duration delay) {
        commit(tx -> tx.settle(Settlement.later(message(), delay)));
    }

    /** Moves the message to the dead-letter queue; see {@link Settlement.Kind#DEAD}. */
    void dead(String reason);

    /** Extends the delivery, so that it times out {@code time} from now. */
    void extend(Duration time);

    /**
     * Acknowledges the message atomically with the writes and sends of {@code work}. As in {@link Kv#transact}, the
     * work runs again if data that it read changes before the commit.
     */
    void commit(Consumer<Transaction> work);

    /** Returns the asynchronous form of this delivery. */
    AsyncDelivery async();
}
