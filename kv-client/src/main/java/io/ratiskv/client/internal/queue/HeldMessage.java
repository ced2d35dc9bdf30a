package io.ratiskv.client.internal.queue;

import io.ratiskv.client.ReceivedMessage;
import java.time.Duration;

/**
 * Tracks one delivery that a consumer holds: its state, the time that it was granted and the time that it needs.
 *
 * <p>Members revoke a delivery when the queue's handler time has passed, and cannot see when its handler starts. The
 * client therefore extends a delivery that has used half of its time and needs more. Faster deliveries cost no request.
 *
 * <p>Not thread-safe; guarded by its consumer's lock.
 */
final class HeldMessage {
    enum State {
        /** Waits for the application to take it. */
        WAITING,
        /** Taken by the application. */
        ACTIVE,
        /** The client is sending its settlement. */
        SETTLING
    }

    /** A smaller gain is not worth a request. */
    private static final long EXTENSION_MIN_NANOS = Duration.ofMillis(20).toNanos();

    final ReceivedMessage message;
    State state = State.WAITING;
    /** When it entered its state. */
    long stateNanos;
    /** The largest batch that it may be part of. */
    int batchMax;

    /** Whether its current attempt ends by returning it to its queue, without another effect. */
    boolean returning;

    private final long handedOutNanos;
    /** The queue's handler time when the message arrived. */
    private final long handlerNanos;
    /** The time from {@link #handedOutNanos} that the last extension has granted; 0 if there was none. */
    private long extendedNanos;
    /** The time from {@link #handedOutNanos} that the application has asked for; 0 if it has not. */
    private long requestedNanos;

    private boolean extending;

    HeldMessage(ReceivedMessage message, long handedOutNanos, long handlerNanos) {
        this.message = message;
        this.handedOutNanos = handedOutNanos;
        this.handlerNanos = handlerNanos;
    }

    /** The application takes it, and gets the whole handler time. */
    void start(long nowNanos) {
        returning = false;
        stateNanos = nowNanos;
        requestedNanos = 0;
    }

    /**
     * Records an extension that the application sends itself.
     *
     * @return the time to send, which does not end before the limit of automatic extension
     */
    long requested(long nanos, long limitNanos, long nowNanos) {
        long granted = Math.max(nanos, stateNanos + limitNanos - nowNanos);
        requestedNanos = nowNanos + granted - handedOutNanos;
        // An automatic extension may overtake this one, so only a reduction is certain.
        extendedNanos = Math.min(grantedNanos(), requestedNanos);
        return granted;
    }

    /**
     * Starts an automatic extension if one is due; {@link #extended} or {@link #extensionFailed} ends it.
     *
     * @param limitNanos {@link io.ratiskv.client.Consume#extensionLimit}
     * @return the time from now to request; 0 if none is due
     */
    long beginExtension(long limitNanos, long nowNanos) {
        long left = handedOutNanos + grantedNanos() - nowNanos;
        if (extending || left > handlerNanos / 2) {
            return 0;
        }
        long needed = neededNanos(limitNanos, nowNanos);
        extending = needed - Math.max(0, left) >= EXTENSION_MIN_NANOS;
        return extending ? needed : 0;
    }

    /** Whether the last quarter of the handler time has begun. */
    boolean isAboutToTimeOut(long nowNanos) {
        return handedOutNanos + grantedNanos() - nowNanos < handlerNanos / 4;
    }

    private long grantedNanos() {
        return extendedNanos > 0 ? extendedNanos : handlerNanos;
    }

    private long neededNanos(long limitNanos, long nowNanos) {
        return switch (state) {
            case WAITING -> handlerNanos;
            case ACTIVE ->
                requestedNanos > 0
                        ? handedOutNanos + requestedNanos - nowNanos
                        : stateNanos + Math.max(handlerNanos, limitNanos) - nowNanos;
            case SETTLING -> 0;
        };
    }

    void extended(long untilNanos) {
        extending = false;
        extendedNanos = untilNanos - handedOutNanos;
    }

    void extensionFailed() {
        extending = false;
    }
}
