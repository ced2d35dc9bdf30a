package io.ratiskv.client.internal.queue;

import io.ratiskv.client.Consume;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.RateLimitedException;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.internal.cluster.CallOptions;
import io.ratiskv.client.internal.cluster.Cluster;
import io.ratiskv.client.internal.codec.DeliveryRpcs;
import io.ratiskv.client.internal.codec.QueueRpcs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;

/**
 * Sends the automatic extensions of a consumer's deliveries; {@link HeldMessage} decides when one is due. A failed
 * extension is retried at the next check, until the members revoke the delivery and the consumer reports that.
 *
 * <p>Non-blocking, and thread-safe under the consumer's lock, which it shares.
 */
final class DeliveryExtender {
    /** Extensions overtake other requests, so this leaves most of the connection to the application. */
    private static final int IN_FLIGHT_MAX = 256;

    /** The pause after a failed peek; at most a tenth of the handler time. */
    private static final long PAUSE_MAX_NANOS = Duration.ofSeconds(1).toNanos();

    private static final Duration TIME_MIN = Duration.ofMillis(1);

    private record Extension(HeldMessage held, long untilNanos, boolean isActive, boolean isUrgent, long pauseNanos) {}

    private record Pause(long untilNanos, boolean isOfQuota) {
        boolean lasts() {
            return System.nanoTime() - untilNanos < 0;
        }
    }

    private final Cluster cluster;
    private final CallOptions options;
    private final Consume consume;
    private final Lock lock;
    private final HeldMessages messages;
    private int inFlight;
    private volatile Pause pause = new Pause(System.nanoTime(), false);

    DeliveryExtender(Cluster cluster, CallOptions options, Consume consume, Lock lock, HeldMessages messages) {
        this.cluster = cluster;
        this.options = options;
        this.consume = consume;
        this.lock = lock;
        this.messages = messages;
    }

    /** Sends the extensions that are due. */
    void check(long nowNanos) {
        List<Extension> due = new ArrayList<>();
        lock.lock();
        try {
            long pauseNanos = Math.min(PAUSE_MAX_NANOS, messages.handlerNanos() / 10);
            for (HeldMessage held : messages.all()) {
                long nanos = inFlight < IN_FLIGHT_MAX
                        ? held.beginExtension(consume.extensionLimit().toNanos(), nowNanos)
                        : 0;
                if (nanos > 0) {
                    inFlight++;
                    boolean isActive = held.state == HeldMessage.State.ACTIVE;
                    due.add(new Extension(
                            held, nowNanos + nanos, isActive, held.isAboutToTimeOut(nowNanos), pauseNanos));
                }
            }
        } finally {
            lock.unlock();
        }
        for (Extension extension : due) {
            if (extension.isActive()) {
                sendUnlessExtended(extension);
            } else {
                send(extension);
            }
        }
    }

    /**
     * The application may have extended the delivery in a transaction of its own, which this one would shorten. A rate
     * quota refuses only the peek, so the last resort is to extend without it.
     */
    private void sendUnlessExtended(Extension extension) {
        long askedNanos = System.nanoTime();
        peek(extension.held(), extension.pauseNanos()).thenAccept(found -> {
            Optional<Long> untilNanos = found.flatMap(QueuedMessage::due).map(due -> askedNanos + due.toNanos());
            if (untilNanos.isPresent()
                    ? untilNanos.get() - extension.untilNanos() < 0
                    : extension.isUrgent() && pause.isOfQuota() && pause.lasts()) {
                send(extension);
            } else {
                ended(extension.held(), untilNanos);
            }
        });
    }

    private void send(Extension extension) {
        Duration time = Duration.ofNanos(Math.max(TIME_MIN.toNanos(), extension.untilNanos() - System.nanoTime()));
        cluster.call(DeliveryRpcs.settle(Settlement.extend(extension.held().message, time)), options)
                .handle((done, failure) -> {
                    if (failure instanceof OutcomeUnknownException unknown) {
                        cluster.abandon(unknown.id());
                    }
                    ended(extension.held(), failure == null ? Optional.of(extension.untilNanos()) : Optional.empty());
                    return true;
                });
    }

    /** @param untilNanos when the delivery times out; empty if the attempt has failed */
    private void ended(HeldMessage held, Optional<Long> untilNanos) {
        lock.lock();
        try {
            inFlight--;
            untilNanos.ifPresentOrElse(held::extended, held::extensionFailed);
        } finally {
            lock.unlock();
        }
    }

    /** Returns the message as the members see it; empty if no consumer holds it, or during a pause. */
    private CompletableFuture<Optional<QueuedMessage>> peek(HeldMessage held, long pauseNanos) {
        if (pause.lasts()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        long id = held.message.id();
        return cluster.call(QueueRpcs.peek(consume.queue(), id - 1, 1).optional(), options)
                .handle((found, failure) -> {
                    if (failure != null) {
                        pause = new Pause(System.nanoTime() + pauseNanos, failure instanceof RateLimitedException);
                        return Optional.empty();
                    }
                    return found.stream()
                            .filter(message -> message.id() == id && message.state() == QueuedMessage.State.HELD)
                            .findFirst();
                });
    }
}
