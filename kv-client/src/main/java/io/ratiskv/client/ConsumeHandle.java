package io.ratiskv.client;

import java.time.Duration;
import java.util.Optional;

/**
 * A running consumer that passes its messages to a handler. It runs until it is closed, and survives lost connections,
 * leader changes and the loss of its lease.
 */
public interface ConsumeHandle extends AutoCloseable {
    /**
     * Returns why the consumer makes no progress, or empty if it is healthy. The consumer keeps retrying, and recovers
     * automatically.
     *
     * @return a {@link ConsumerStalledException} if its handlers hang, fail continuously or do not start; otherwise the
     *     error that blocks the consumer or its messages, such as {@link UnavailableException},
     *     {@link QueueNotFoundException} or the {@link QueueFullException} of a queue that the handler sends to
     */
    Optional<KvException> trouble();

    /** Calls {@link #close(Duration)} with the client's deadline. */
    @Override
    void close();

    /**
     * Stops receiving messages, releases those that no handler has started, and waits for running handlers. Handlers
     * that are still running after {@code drain} are interrupted and commit nothing; their messages are released
     * without counting a failure. A handler may close its own consumer, in which case the call does not wait for that
     * handler.
     */
    void close(Duration drain);
}
