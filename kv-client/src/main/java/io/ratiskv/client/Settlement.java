package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.QueueBounds;
import java.time.Duration;

/**
 * Acknowledges, retries, releases, dead-letters or extends a delivery, as an operation of a {@link Txn} or a
 * {@link Transaction}. It commits atomically with the other operations. If the cluster has revoked the delivery or it
 * is already settled, the whole commit is rejected with {@link DeliveryGoneException}.
 *
 * @param token the token of the delivery
 * @param time the duration for {@link Kind#RETRY}, {@link Kind#RELEASE} and {@link Kind#EXTEND}; otherwise zero
 * @param reason a human-readable reason for {@link Kind#RETRY} and {@link Kind#DEAD}, truncated to 1,024 bytes
 */
public record Settlement(long token, Kind kind, Duration time, String reason) implements Op {
    /** What a settlement does with the message. */
    public enum Kind {
        /** Acknowledges the message, which deletes it. */
        DONE,
        /**
         * Counts a failure and redelivers the message after at least {@code time}. After too many failures the message
         * moves to the dead-letter queue.
         */
        RETRY,
        /** Redelivers the message after {@code time}, without counting a failure. */
        RELEASE,
        /**
         * Moves the message to the dead-letter queue. In a queue that has none, it equals {@link #RETRY} from log
         * format 9 on.
         */
        DEAD,
        /** Lets the consumer hold the message for {@code time} from now. */
        EXTEND
    }

    public Settlement {
        QueueBounds.within("settle.token", token, 1, Long.MAX_VALUE);
        requireNonNull(kind, "kind");
        QueueBounds.time("settle.millis", time);
        if (kind == Kind.EXTEND && time.toMillis() == 0) {
            throw new InvalidArgumentException("settle.millis", "must be at least a millisecond, is " + time);
        }
        reason = QueueBounds.cut(reason, QueueBounds.REASON_BYTES_MAX);
    }

    /** Returns a settlement that acknowledges the message. */
    public static Settlement done(ReceivedMessage message) {
        return new Settlement(message.token(), Kind.DONE, Duration.ZERO, "");
    }

    /**
     * Returns a settlement that counts a failure and schedules a redelivery.
     *
     * @param delay the minimum delay; the queue's backoff lengthens it after repeated failures
     */
    public static Settlement retry(ReceivedMessage message, Duration delay, String reason) {
        return new Settlement(message.token(), Kind.RETRY, delay, reason);
    }

    /** Returns a settlement that redelivers the message immediately, without counting a failure. */
    public static Settlement release(ReceivedMessage message) {
        return new Settlement(message.token(), Kind.RELEASE, Duration.ZERO, "");
    }

    /**
     * Returns a settlement that redelivers the message after a delay, without counting a failure. Later messages of its
     * group wait for it.
     *
     * @param delay up to 365 days
     */
    public static Settlement later(ReceivedMessage message, Duration delay) {
        return new Settlement(message.token(), Kind.RELEASE, delay, "");
    }

    /** Returns a settlement that moves the message to the dead-letter queue. */
    public static Settlement dead(ReceivedMessage message, String reason) {
        return new Settlement(message.token(), Kind.DEAD, Duration.ZERO, reason);
    }

    /** Returns a settlement that makes the delivery time out {@code time} from now. */
    public static Settlement extend(ReceivedMessage message, Duration time) {
        return new Settlement(message.token(), Kind.EXTEND, time, "");
    }
}
