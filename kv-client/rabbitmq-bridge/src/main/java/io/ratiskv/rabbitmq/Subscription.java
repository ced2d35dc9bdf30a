package io.ratiskv.rabbitmq;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Consumes a RabbitMQ queue on one channel, and tracks the unacknowledged deliveries. It is used by one thread, in
 * addition to the callbacks of the RabbitMQ client.
 */
final class Subscription {
    private final Channel channel;
    private final String queue;
    /** Bounded by the prefetch. */
    private final BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
    /** When each unacknowledged delivery arrived, by its tag. */
    private final NavigableMap<Long, Long> arrivalNanos = new ConcurrentSkipListMap<>();

    private volatile boolean cancelled;
    private @Nullable String consumerTag;
    private int prefetch;
    private int skipped;
    private int skippedByThisConsumer;

    Subscription(Connection connection, String queue) throws IOException {
        this.channel = Topology.openChannel(connection);
        this.queue = queue;
    }

    /**
     * Starts to consume, or changes the prefetch. RabbitMQ fixes a consumer's prefetch when it starts, so a change
     * takes a new consumer, as does freeing the slots of skipped deliveries.
     */
    void consume(int newPrefetch) throws IOException {
        if (newPrefetch == prefetch && 2 * skippedByThisConsumer < prefetch) {
            return;
        }
        String previous = consumerTag;
        channel.basicQos(newPrefetch);
        consumerTag = channel.basicConsume(queue, false, (tag, delivery) -> arrived(delivery), tag -> cancelled = true);
        prefetch = newPrefetch;
        skippedByThisConsumer = 0;
        // In this order: RabbitMQ deletes an auto-delete queue when it has no consumer.
        if (previous != null) {
            channel.basicCancel(previous);
        }
    }

    private void arrived(Delivery delivery) {
        arrivalNanos.put(delivery.getEnvelope().getDeliveryTag(), System.nanoTime());
        arrived.add(delivery);
    }

    /** @throws IOException if RabbitMQ has cancelled the consumer, which leaves the channel open */
    void requireOpen() throws IOException {
        if (!channel.isOpen()) {
            throw channel.getCloseReason();
        } else if (cancelled) {
            throw new IOException("RabbitMQ has cancelled the consumer of queue " + queue
                    + ": the queue was deleted, its node has failed, or the consumer timeout has expired");
        }
    }

    Optional<Delivery> poll(Duration timeout) throws InterruptedException {
        return Optional.ofNullable(arrived.poll(timeout.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** @param tags ascending, and the oldest deliveries that are not skipped */
    void acknowledge(List<Long> tags) throws IOException {
        if (skipped == 0) {
            channel.basicAck(tags.get(tags.size() - 1), true);
        } else {
            for (long tag : tags) {
                channel.basicAck(tag, false);
            }
        }
        tags.forEach(arrivalNanos::remove);
    }

    /** RabbitMQ moves the message to the queue's dead-letter exchange, or deletes it if there is none. */
    void reject(long tag) throws IOException {
        channel.basicReject(tag, false);
        arrivalNanos.remove(tag);
    }

    /** Notes that one delivery stays unacknowledged until {@link #requeueAll}, and returns how many do. */
    int skip() {
        skippedByThisConsumer++;
        return ++skipped;
    }

    /** The age of the oldest unacknowledged delivery. */
    Duration heldFor() {
        var oldest = arrivalNanos.firstEntry();
        return oldest == null ? Duration.ZERO : Duration.ofNanos(System.nanoTime() - oldest.getValue());
    }

    /**
     * Ends the subscription. Since RabbitMQ 4.3 a nack, unlike a closed channel, does not count as a failed delivery.
     */
    void requeueAll() throws IOException {
        if (consumerTag != null) {
            channel.basicCancel(consumerTag);
        }
        channel.basicNack(0, true, true);
        try {
            channel.close();
        } catch (TimeoutException e) {
            throw new IOException("RabbitMQ did not close the channel in time", e);
        }
    }
}
