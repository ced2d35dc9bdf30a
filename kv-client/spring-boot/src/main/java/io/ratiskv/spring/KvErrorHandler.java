package io.ratiskv.spring;

import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;

/**
 * Observes the failures of a queue listener and chooses between a retry and the dead-letter queue; see {@link
 * KvListener#errorHandler}. It cannot acknowledge a message, so a handler that only logs loses nothing.
 *
 * <p>It runs on the worker's thread and must be thread-safe. A batch that fails is split first; the handler is called for
 * a message that fails alone. It is not called for a {@link RetryLaterException}, an interrupt, or a commit that fails.
 */
@FunctionalInterface
public interface KvErrorHandler {
    /** What happens to the failed message. In both cases, nothing that the listener wrote to its transaction is committed. */
    enum Action {
        /** As without a handler: the message is retried, unless it is undecodable or matches {@link KvListener#noRetryOn}. */
        DEFAULT,
        /** The message is dead-lettered at once, with the failure as the reason. */
        DEAD_LETTER
    }

    /**
     * Handles one failure. An exception from this method is logged and counts as {@link Action#DEFAULT}.
     *
     * @param failure what the listener has thrown, or an {@link UndecodableMessageException}
     * @throws RetryLaterException to postpone the message without counting a failure
     */
    Action handle(ReceivedMessage message, Throwable failure);
}
