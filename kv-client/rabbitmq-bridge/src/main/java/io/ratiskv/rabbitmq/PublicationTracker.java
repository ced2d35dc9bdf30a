package io.ratiskv.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AMQP.BasicProperties;
import io.ratiskv.client.AsyncDelivery;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.rabbitmq.RouteMonitor.Obstacle;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the messages of an outbound route that RabbitMQ has not confirmed. It decides which message is published next,
 * and how each response of the broker affects it:
 *
 * <ul>
 *   <li>A confirm acknowledges the message in the cluster.
 *   <li>A rejection that depends on the broker (a full or missing queue, a missing permission) makes the message wait,
 *       and counts no failure.
 *   <li>A rejection that depends on the message (no binding matches, or it is malformed) counts a failure.
 *   <li>A closed channel does not identify the message that caused it, so the unconfirmed messages are then published
 *       one at a time.
 * </ul>
 *
 * <p>The cluster delivers one message of a group at a time, so reordering here preserves the order within groups. The
 * size is bounded by the prefetch. Thread-safe; does no I/O.
 */
final class PublicationTracker {
    /** Marks a message whose content RabbitMQ rejects. This is a stored format: a queue keeps only a failure's text. */
    private static final String REFUSED = "RabbitMQ cannot take it: ";

    private static final Duration RETRY_FIRST = Duration.ofMillis(100);
    private static final Duration RETRY_MAX = Duration.ofSeconds(5);

    /** If messages have different targets, one that was rejected this often releases its prefetch slot. */
    private static final int REFUSALS_BEFORE_POSTPONING = 3;

    private static final Duration POSTPONE_FIRST = Duration.ofSeconds(1);
    private static final Duration POSTPONE_MAX = Duration.ofMinutes(1);

    private static final Duration SLOW_CONFIRM = Duration.ofSeconds(30);

    /** A message with the routing key and the properties that it is published with. */
    static final class Publication {
        final AsyncDelivery delivery;
        final String routingKey;
        final BasicProperties properties;

        private boolean alone;
        private int refusals;
        private long dueNanos;
        private long publishedNanos;
        private @Nullable String returned;

        Publication(AsyncDelivery delivery, String routingKey, BasicProperties properties) {
            this.delivery = delivery;
            this.routingKey = routingKey;
            this.properties = properties;
            this.alone = delivery.message().reason().startsWith(REFUSED);
        }

        private long id() {
            return delivery.message().id();
        }
    }

    private final OutboundRoute route;
    private final Settlements settlements;
    private final RouteMonitor monitor;
    private final LongSupplier nanoTime;

    private final Deque<Publication> ready = new ArrayDeque<>();
    private final List<Publication> backingOff = new ArrayList<>();
    /** By the channel's sequence number. */
    private final NavigableMap<Long, Publication> unconfirmed = new TreeMap<>();

    private @Nullable String alarm;
    private long alarmEndNanos;
    /** How many of the messages here have been refused, and why the last one was. */
    private int refused;

    private String refusal = "";
    private boolean publishing = true;
    private boolean closed;

    PublicationTracker(OutboundRoute route, Settlements settlements, RouteMonitor monitor, LongSupplier nanoTime) {
        this.route = route;
        this.settlements = settlements;
        this.monitor = monitor;
        this.nanoTime = nanoTime;
        this.alarmEndNanos = nanoTime.getAsLong();
    }

    synchronized void add(Publication publication) {
        if (publication.delivery.message().deliveries() > 1) {
            // The cluster has revoked an earlier delivery, for example after a lease expired.
            removeWaiting(ready.iterator(), publication.id());
            removeWaiting(backingOff.iterator(), publication.id());
        }
        ready.add(publication);
        notifyAll();
    }

    private void removeWaiting(Iterator<Publication> waiting, long id) {
        while (waiting.hasNext()) {
            Publication next = waiting.next();
            if (next.id() == id) {
                waiting.remove();
                leave(next);
            }
        }
    }

    /** Counts a failure for a message that cannot be published at all. */
    void unpublishable(AsyncDelivery delivery, String reason) {
        fail(delivery, REFUSED + reason);
    }

    /**
     * Returns the message to publish now, which from here on counts as unconfirmed; empty if there is none within the
     * timeout.
     *
     * @param sequenceNumber of the channel's next publication
     */
    synchronized Optional<Publication> next(long sequenceNumber, Duration timeout) throws InterruptedException {
        if (!mayPublish()) {
            TimeUnit.NANOSECONDS.timedWait(this, timeout.toNanos());
            if (!mayPublish()) {
                return Optional.empty();
            }
        }
        Publication next = ready.remove();
        next.returned = null;
        next.publishedNanos = nanoTime.getAsLong();
        unconfirmed.put(sequenceNumber, next);
        return Optional.of(next);
    }

    private boolean mayPublish() {
        long now = nanoTime.getAsLong();
        for (Iterator<Publication> waiting = backingOff.iterator(); waiting.hasNext(); ) {
            Publication next = waiting.next();
            if (now - next.dueNanos >= 0) {
                waiting.remove();
                ready.add(next);
            }
        }
        if (!publishing || alarm != null || ready.isEmpty()) {
            return false;
        }
        return unconfirmed.isEmpty()
                || (!ready.element().alone && !unconfirmed.firstEntry().getValue().alone);
    }

    /** RabbitMQ returns an unroutable message before it confirms it. */
    synchronized void returned(long messageId, String reason) {
        for (Publication publication : unconfirmed.values()) {
            if (publication.id() == messageId) {
                publication.returned = reason;
            }
        }
    }

    synchronized void acked(long sequenceNumber, boolean multiple) {
        int carried = 0;
        for (Publication publication : answered(sequenceNumber, multiple)) {
            if (publication.returned == null) {
                leave(publication);
                settlements.settle(publication.delivery::done);
                carried++;
            } else if (route.exchange().isEmpty()) {
                retryLater(publication, "RabbitMQ has no queue " + route.routingKey());
            } else {
                leave(publication);
                fail(publication.delivery, "RabbitMQ has no queue for it: " + publication.returned);
            }
        }
        changed();
        if (carried > 0) {
            monitor.carried(carried);
        }
    }

    synchronized void nacked(long sequenceNumber, boolean multiple) {
        for (Publication publication : answered(sequenceNumber, multiple)) {
            retryLater(publication, "RabbitMQ refuses messages: a queue is full or unavailable");
        }
        changed();
    }

    private List<Publication> answered(long sequenceNumber, boolean multiple) {
        Map<Long, Publication> found = unconfirmed.subMap(multiple ? 0 : sequenceNumber, true, sequenceNumber, true);
        List<Publication> answered = List.copyOf(found.values());
        found.clear();
        return answered;
    }

    /** RabbitMQ has closed the channel because of one of the unconfirmed messages. */
    synchronized void channelClosed(int replyCode, String replyText) {
        List<Publication> suspects = List.copyOf(unconfirmed.descendingMap().values());
        unconfirmed.clear();
        for (Publication suspect : suspects) {
            suspect.alone = true;
            if (suspects.size() > 1) {
                ready.addFirst(suspect);
            } else if (replyCode == AMQP.PRECONDITION_FAILED || replyCode == AMQP.CONTENT_TOO_LARGE) {
                leave(suspect);
                fail(suspect.delivery, REFUSED + replyText);
            } else {
                retryLater(suspect, "RabbitMQ refuses messages: " + replyText);
            }
        }
        changed();
    }

    private void retryLater(Publication publication, String reason) {
        monitor.returned.increment();
        refusal = reason;
        if (publication.refusals++ == 0) {
            refused++;
        }
        ReceivedMessage message = publication.delivery.message();
        if (route.usesMessageKeys() && publication.refusals >= REFUSALS_BEFORE_POSTPONING) {
            leave(publication);
            monitor.messageProblem("messages with routing key '" + publication.routingKey + "' wait: " + reason);
            Duration delay = Backoff.delay(POSTPONE_FIRST, message.deliveries(), POSTPONE_MAX);
            settlements.settle(() -> publication.delivery.later(delay));
        } else {
            publication.dueNanos = nanoTime.getAsLong()
                    + Backoff.delay(RETRY_FIRST, publication.refusals, RETRY_MAX)
                            .toNanos();
            backingOff.add(publication);
        }
    }

    private void fail(AsyncDelivery delivery, String reason) {
        monitor.messageProblem("message " + delivery.message().id() + " has failed: " + reason);
        monitor.returned.increment();
        settlements.settle(() -> delivery.retry(Duration.ZERO, reason));
    }

    private void leave(Publication publication) {
        if (publication.refusals > 0) {
            refused--;
        }
    }

    /** @param reason why RabbitMQ blocks the connection; null when it has unblocked it */
    synchronized void alarm(@Nullable String reason) {
        alarm = reason;
        alarmEndNanos = nanoTime.getAsLong();
        changed();
    }

    /** How long the oldest unconfirmed message has waited since the last resource alarm. */
    synchronized Duration confirmDelay() {
        if (unconfirmed.isEmpty() || alarm != null) {
            return Duration.ZERO;
        }
        long now = nanoTime.getAsLong();
        return Duration.ofNanos(
                Math.min(now - unconfirmed.firstEntry().getValue().publishedNanos, now - alarmEndNanos));
    }

    /** Brings the status of the route up to date. */
    synchronized void report() {
        if (closed) {
            return;
        }
        if (alarm != null) {
            monitor.blocked(Obstacle.BROKER, "RabbitMQ takes no messages: " + alarm);
        } else if (refused > 0) {
            monitor.blocked(Obstacle.BROKER, refusal);
        } else if (confirmDelay().compareTo(SLOW_CONFIRM) > 0) {
            monitor.blocked(
                    Obstacle.BROKER, "RabbitMQ has not confirmed a message for " + SLOW_CONFIRM.toSeconds() + " s");
        } else {
            monitor.unblocked(Obstacle.BROKER);
        }
    }

    private void changed() {
        report();
        notifyAll();
    }

    /** Stops publishing; responses to earlier publications are still processed. */
    synchronized void stopPublishing() {
        publishing = false;
    }

    synchronized boolean expectsConfirms() {
        return alarm == null && !unconfirmed.isEmpty();
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Forgets all messages; closing their consumer returns them to the queue. */
    synchronized void close() {
        closed = true;
        publishing = false;
        ready.clear();
        backingOff.clear();
        unconfirmed.clear();
        notifyAll();
    }
}
