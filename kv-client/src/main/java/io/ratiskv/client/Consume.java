package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.internal.local.QueueBounds;
import io.ratiskv.client.internal.support.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The settings of a consumer. Instances are immutable: the methods return modified copies, and throw
 * {@link InvalidArgumentException} for a value that is out of range.
 *
 * @param queue the queue to consume
 * @param prefetch how many unsettled messages the consumer holds at a time, including those in handlers; at most 1,000,
 *     and never fewer than its workers need. A larger value keeps fast handlers from waiting for the next message
 * @param workers how many handlers run concurrently, from 1 to 1,000
 * @param name the name shown to operators; empty for the client's name and host
 * @param executor where handlers run; empty for the executor given to {@link KvClientBuilder#executor} or, without one,
 *     a thread for each worker
 * @param batchSize see {@link #batch}; 0 if not set
 * @param batchWait see {@link #batch}
 * @param notRetried see {@link #noRetryOn}
 * @param extensionLimit see {@link #extendUpTo}; zero if not set
 * @param throttled see {@link #throttleRedeliveries}
 */
public record Consume(
        String queue,
        int prefetch,
        int workers,
        String name,
        Optional<Executor> executor,
        int batchSize,
        Duration batchWait,
        List<Class<? extends Throwable>> notRetried,
        Duration extensionLimit,
        boolean throttled) {
    private static final Duration BATCH_WAIT_MAX = Duration.ofMinutes(1);

    public Consume {
        QueueBounds.name("consumer.queue", queue);
        QueueBounds.within("consumer.prefetch", prefetch, 0, QueueBounds.PREFETCH_MAX);
        QueueBounds.within("consumer.workers", workers, 1, QueueBounds.PREFETCH_MAX);
        QueueBounds.atMost("consumer.name", QueueBounds.bytes(name), QueueBounds.NAME_BYTES_MAX);
        requireNonNull(executor, "executor");
        QueueBounds.within("consumer.batchSize", batchSize, 0, QueueBounds.PREFETCH_MAX);
        if (workers * batchSize > QueueBounds.PREFETCH_MAX) {
            throw new InvalidArgumentException(
                    "consumer.batchSize",
                    "workers times batch size must be at most " + QueueBounds.PREFETCH_MAX + ", is " + workers
                            + " times " + batchSize);
        }
        Durations.within("consumer.batchWait", batchWait, Duration.ZERO, BATCH_WAIT_MAX);
        notRetried = List.copyOf(notRetried);
        QueueBounds.time("consumer.extensionLimit", extensionLimit);
    }

    /** Returns the settings of a consumer that handles one message at a time. */
    public static Consume from(String queue) {
        return new Consume(queue, 0, 1, "", Optional.empty(), 0, Duration.ZERO, List.of(), Duration.ZERO, false);
    }

    /** Sets how many unsettled messages the consumer holds at a time, from 1 to 1,000. */
    public Consume prefetch(int newPrefetch) {
        QueueBounds.within("consumer.prefetch", newPrefetch, 1, QueueBounds.PREFETCH_MAX);
        return new Consume(
                queue,
                newPrefetch,
                workers,
                name,
                executor,
                batchSize,
                batchWait,
                notRetried,
                extensionLimit,
                throttled);
    }

    /** Sets how many handlers run concurrently, from 1 to 1,000. */
    public Consume workers(int newWorkers) {
        return new Consume(
                queue,
                prefetch,
                newWorkers,
                name,
                executor,
                batchSize,
                batchWait,
                notRetried,
                extensionLimit,
                throttled);
    }

    /** Sets the name that operators see. */
    public Consume named(String newName) {
        return new Consume(
                queue,
                prefetch,
                workers,
                newName,
                executor,
                batchSize,
                batchWait,
                notRetried,
                extensionLimit,
                throttled);
    }

    /**
     * Runs handlers on this executor, which the client never shuts down. It receives one task for each worker, and one
     * more for each handler that was abandoned because it ignored an interrupt.
     */
    public Consume executor(Executor newExecutor) {
        return new Consume(
                queue,
                prefetch,
                workers,
                name,
                Optional.of(newExecutor),
                batchSize,
                batchWait,
                notRetried,
                extensionLimit,
                throttled);
    }

    /**
     * Sets the batching of {@link Queues#consumeBatches}. The default is up to 100 messages, without waiting.
     *
     * @param size the maximum number of messages in a batch, at least 1; workers times size must not exceed 1,000
     * @param wait how long the first message waits for the batch to fill, up to a minute
     */
    public Consume batch(int size, Duration wait) {
        QueueBounds.within("consumer.batchSize", size, 1, QueueBounds.PREFETCH_MAX);
        return new Consume(queue, prefetch, workers, name, executor, size, wait, notRetried, extensionLimit, throttled);
    }

    /**
     * Adds exception types that move a message to the dead-letter queue on its first failure. Subclasses match, and so
     * does any cause of the exception that the handler throws. A message that is consumed from a dead-letter queue is
     * retried instead, because dead-lettering it again could delete it.
     */
    @SafeVarargs
    public final Consume noRetryOn(Class<? extends Throwable>... types) {
        List<Class<? extends Throwable>> all = new ArrayList<>(notRetried);
        for (Class<? extends Throwable> type : types) {
            all.add(type);
        }
        return new Consume(
                queue, prefetch, workers, name, executor, batchSize, batchWait, all, extensionLimit, throttled);
    }

    /**
     * Extends a delivery automatically when its handler needs longer than {@link QueueSpec#handlerTime}. This never
     * shortens the handler time.
     *
     * @param limit the total time from the start of the handler, from a millisecond to 365 days
     */
    public Consume extendUpTo(Duration limit) {
        if (limit.compareTo(Duration.ofMillis(1)) < 0) {
            throw new InvalidArgumentException(
                    "consumer.extensionLimit", "must be at least a millisecond, is " + limit);
        }
        return new Consume(
                queue, prefetch, workers, name, executor, batchSize, batchWait, notRetried, limit, throttled);
    }

    /**
     * Limits the consumer to about 20 redeliveries a second while no message succeeds, whatever its backlog. Use it if
     * all messages depend on the same resource: one that could succeed may wait for minutes behind those that cannot.
     */
    public Consume throttleRedeliveries() {
        return new Consume(
                queue, prefetch, workers, name, executor, batchSize, batchWait, notRetried, extensionLimit, true);
    }
}
