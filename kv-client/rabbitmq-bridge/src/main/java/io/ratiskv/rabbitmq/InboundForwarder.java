package io.ratiskv.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.ShutdownSignalException;
import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.DuplicateMessageException;
import io.ratiskv.client.InvalidRequestException;
import io.ratiskv.client.KvException;
import io.ratiskv.client.LimitReachedException;
import io.ratiskv.client.Message;
import io.ratiskv.client.OutOfSpaceException;
import io.ratiskv.client.QueueFullException;
import io.ratiskv.rabbitmq.RouteMonitor.Obstacle;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Commits messages from RabbitMQ to the cluster in batches, in their order, and acknowledges them afterwards. A
 * rejected batch is halved until it is accepted, or until it contains only the message that causes the rejection.
 *
 * <p>While the cluster accepts no messages, the forwarder holds its deliveries, and requeues them before RabbitMQ's
 * consumer timeout expires. Each requeue may count towards the delivery limit of a quorum queue, so the forwarder does
 * not consume again until the cluster has accepted a copy of the first message.
 */
final class InboundForwarder implements Forwarder {
    /** Together with their receipts, these messages reach the default limit on operations in a transaction. */
    private static final int BATCH_MESSAGES_MAX = 64;

    private static final long BATCH_BYTES_MAX = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long PAUSE_FIRST_MILLIS = 20;
    private static final long PAUSE_MAX_MILLIS = 2_000;

    /** The route stops rather than hold more messages that the cluster cannot accept. */
    private static final int SKIPPED_MAX = 100;

    /** The route stops rather than let a skipped message reach the delivery limit of a quorum queue, by default 20. */
    private static final int SKIPPED_DELIVERIES_MAX = 10;

    private final InboundRoute route;
    private final TargetQueue target;
    private final MessageConverter converter;
    private final RouteMonitor monitor;
    private final Duration holdMax;
    private final CountDownLatch closing;
    private final Backoff pauses;

    /** Bounded by {@link #BATCH_MESSAGES_MAX}. */
    private final Deque<Arrival> pending = new ArrayDeque<>();

    private int batchLimit = BATCH_MESSAGES_MAX;
    private boolean waitsForCluster;
    /** A requeued message that the cluster must accept before the forwarder consumes again. */
    private @Nullable Arrival probe;
    /**
     * After a requeue the forwarder takes one message at a time, until this many in a row were committed without
     * waiting.
     */
    private int singleMessagesLeft;

    private @Nullable String skippedProblem;

    /** @param holdMax how long a delivery may stay unacknowledged */
    InboundForwarder(
            InboundRoute route,
            TargetQueue target,
            MessageConverter converter,
            RouteMonitor monitor,
            Duration holdMax,
            CountDownLatch closing) {
        this.route = route;
        this.target = target;
        this.converter = converter;
        this.monitor = monitor;
        this.holdMax = holdMax;
        this.closing = closing;
        this.pauses = new Backoff(PAUSE_FIRST_MILLIS, PAUSE_MAX_MILLIS, closing);
    }

    @Override
    public void run(Connection connection) throws IOException, InterruptedException {
        if (probe != null) {
            monitor.connected();
        }
        while (closing.getCount() > 0) {
            commitProbe();
            Subscription subscription = new Subscription(connection, route.rabbitQueue());
            try {
                subscription.consume(prefetch());
                monitor.connected();
                carry(subscription);
            } catch (ShutdownSignalException closed) {
                if (closed.getReason() instanceof AMQP.Channel.Close) {
                    // The broker's consumer timeout is shorter than holdMax.
                    keepProbe();
                }
                throw closed;
            } finally {
                pending.clear();
                waitsForCluster = false;
                skippedProblem = null;
                monitor.skipped(0);
            }
        }
    }

    private void carry(Subscription subscription) throws IOException, InterruptedException {
        while (closing.getCount() > 0) {
            subscription.requireOpen();
            if (subscription.heldFor().compareTo(holdMax) > 0) {
                keepProbe();
                subscription.requeueAll();
                return;
            }
            subscription.consume(prefetch());
            receive(subscription);
            if (!pending.isEmpty()) {
                commitBatch(subscription);
            }
            if (skippedProblem != null) {
                monitor.messageProblem(skippedProblem);
            }
        }
        subscription.requeueAll();
    }

    private int prefetch() {
        return singleMessagesLeft > 0 ? 1 : route.prefetch();
    }

    private void receive(Subscription subscription) throws IOException, InterruptedException {
        while (pending.size() < BATCH_MESSAGES_MAX) {
            Optional<Delivery> next = subscription.poll(pending.isEmpty() ? POLL : Duration.ZERO);
            if (next.isEmpty()) {
                return;
            }
            Envelope envelope = next.get().getEnvelope();
            AMQP.BasicProperties properties = next.get().getProperties();
            try {
                Message message = converter.inbound(
                        route.queue(), envelope, properties, next.get().getBody());
                String fingerprint = message.messageId().isEmpty() ? "" : Fingerprints.of(route.rabbitQueue(), message);
                pending.add(new Arrival(envelope.getDeliveryTag(), message, fingerprint, false));
            } catch (InvalidRequestException invalid) {
                Object count = properties.getHeaders() == null
                        ? null
                        : properties.getHeaders().get(MessageConverter.DELIVERY_COUNT);
                String problem = cannotTake(properties.getMessageId(), invalid);
                rejectOrSkip(subscription, envelope.getDeliveryTag(), HeaderText.of(count), problem);
                return;
            }
        }
    }

    private void commitBatch(Subscription subscription) throws IOException, InterruptedException {
        List<Arrival> batch = nextBatch();
        try {
            target.commit(batch);
        } catch (KvException refusal) {
            if (batch.size() > 1 && dependsOnBatch(refusal)) {
                batchLimit = batch.size() / 2;
            } else {
                refused(subscription, batch.get(0), refusal);
            }
            return;
        }
        // The id of the next message is likely to be taken too.
        if (!batch.get(0).idIsTaken()) {
            batchLimit = Math.min(BATCH_MESSAGES_MAX, 2 * batchLimit);
        }
        singleMessagesLeft = Math.max(0, singleMessagesLeft - batch.size());
        resumed();
        count(batch);
        batch.forEach(committed -> pending.remove());
        subscription.acknowledge(batch.stream().map(Arrival::tag).toList());
    }

    private List<Arrival> nextBatch() {
        List<Arrival> batch = new ArrayList<>();
        long bytes = 0;
        for (Arrival arrival : pending) {
            batch.add(arrival);
            bytes += arrival.message().body().length();
            if (batch.size() >= batchLimit || bytes >= BATCH_BYTES_MAX) {
                break;
            }
        }
        return batch;
    }

    private static boolean dependsOnBatch(KvException refusal) {
        return refusal instanceof DuplicateMessageException
                || refusal instanceof InvalidRequestException
                || refusal instanceof QueueFullException
                || refusal instanceof OutOfSpaceException
                || refusal instanceof LimitReachedException;
    }

    /** @param first the only message of the batch, unless the refusal does not depend on the batch */
    private void refused(Subscription subscription, Arrival first, KvException refusal)
            throws IOException, InterruptedException {
        Message message = first.message();
        String deliveryCount = message.headers().getOrDefault(MessageConverter.DELIVERY_COUNT, "");
        switch (refusal) {
            case DuplicateMessageException duplicate -> dropOrRename(subscription, first, duplicate);
            case InvalidRequestException _ -> {
                resumed();
                pending.remove();
                rejectOrSkip(subscription, first.tag(), deliveryCount, cannotTake(message.messageId(), refusal));
            }
            case QueueFullException full
            when target.neverFits(message, full) -> {
                // Never rejected: it fits once an operator raises the queue's limit.
                resumed();
                pending.remove();
                skip(subscription, deliveryCount, cannotTake(message.messageId(), refusal));
            }
            default -> waitForCluster(refusal);
        }
    }

    private void dropOrRename(Subscription subscription, Arrival first, DuplicateMessageException refusal)
            throws IOException, InterruptedException {
        boolean isCopy;
        try {
            isCopy = target.isCopy(first, refusal);
        } catch (KvException undecided) {
            waitForCluster(undecided);
            return;
        }
        pending.remove();
        if (isCopy) {
            resumed();
            monitor.duplicates.increment();
            subscription.acknowledge(List.of(first.tag()));
        } else {
            pending.addFirst(first.withTakenId());
        }
    }

    private void count(List<Arrival> committed) {
        for (Arrival arrival : committed) {
            if (arrival.fingerprint().isEmpty()) {
                monitor.withoutId.increment();
            }
            if (!arrival.message().delay().isZero()) {
                monitor.messageProblem("messages keep returning to queue " + route.queue()
                        + " and are delayed: check whether the routes form a loop");
            }
        }
        monitor.carried(committed.size());
    }

    private void waitForCluster(KvException refusal) throws InterruptedException {
        if (refusal instanceof ClientClosedException) {
            throw refusal;
        }
        waitsForCluster = true;
        if (singleMessagesLeft > 0) {
            singleMessagesLeft = route.prefetch();
        }
        monitor.blocked(Obstacle.CLUSTER, "the cluster takes no messages: " + refusal.getMessage());
        pauses.pause();
    }

    private void resumed() {
        waitsForCluster = false;
        pauses.reset();
        monitor.unblocked(Obstacle.CLUSTER);
    }

    private void keepProbe() {
        if (waitsForCluster) {
            probe = pending.peek();
            singleMessagesLeft = route.prefetch();
        }
    }

    /**
     * RabbitMQ redelivers the message afterwards. It is then dropped as a duplicate if it has an ID, and is otherwise
     * forwarded twice.
     */
    private void commitProbe() throws InterruptedException {
        while (probe != null) {
            try {
                target.commit(List.of(probe));
                count(List.of(probe));
                probe = null;
            } catch (DuplicateMessageException duplicate) {
                // The cluster checks IDs before space. The message is handled when it is redelivered.
                probe = null;
            } catch (KvException refusal) {
                if (refusal instanceof InvalidRequestException
                        || (refusal instanceof QueueFullException full && target.neverFits(probe.message(), full))) {
                    probe = null;
                } else {
                    waitForCluster(refusal);
                }
            }
        }
        resumed();
    }

    private static String cannotTake(@Nullable String messageId, KvException reason) {
        String message = messageId == null || messageId.isEmpty() ? "a message without id" : "message " + messageId;
        return "the cluster cannot take " + message + ": " + reason.getMessage();
    }

    private void rejectOrSkip(Subscription subscription, long tag, String deliveryCount, String problem)
            throws IOException {
        if (route.rejects()) {
            monitor.rejected.increment();
            monitor.messageProblem(problem);
            subscription.reject(tag);
        } else {
            skip(subscription, deliveryCount, problem);
        }
    }

    private void skip(Subscription subscription, String deliveryCount, String problem) {
        String advice = problem + "; it stays in queue " + route.rabbitQueue() + " at RabbitMQ";
        int skipped = subscription.skip();
        if (skipped > SKIPPED_MAX) {
            throw new RouteStoppedException(advice + ", with " + SKIPPED_MAX + " more such messages");
        } else if (deliveryCount.matches("[0-9]{1,9}") && Integer.parseInt(deliveryCount) >= SKIPPED_DELIVERIES_MAX) {
            throw new RouteStoppedException(advice + ", whose delivery limit could delete it if the route continued");
        }
        skippedProblem = advice;
        monitor.messageProblem(advice);
        monitor.skipped(skipped);
    }
}
