package io.ratiskv.spring;

import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.RetryLaterException;

/**
 * Handles the failures of a queue listener, and chooses between a retry and the dead-letter queue; see
 * {@link KvListener#errorHandler}. It cannot acknowledge a message, so a handler that only logs never loses one.
 *
 * <p>The handler runs on the worker's thread and must be thread-safe. A batch that fails is split first, and the
 * handler is called for each message that fails on its own. It is not called for a {@link RetryLaterException}, an
 * interrupt, or a failed commit.
 */
@FunctionalInterface
public interface KvErrorHandler {
    /**
     * What happens to the failed message. In both cases, nothing that the listener wrote to its transaction is
     * committed.
     */
    enum Action {
        /**
         * The same as without a handler: the message is retried, unless it cannot be decoded or the failure matches
         * {@link KvListener#noRetryOn}.
         */
        DEFAULT,
        /** The message is dead-lettered immediately, with the failure as the reason. */
        DEAD_LETTER
    }

    /**
     * Handles one failure. An exception from this method is logged and treated as {@link Action#DEFAULT}.
     *
     * @param failure the exception that the listener has thrown, or an {@link UndecodableMessageException}
     * @throws RetryLaterException to postpone the message without counting a failure
     */
    Action handle(ReceivedMessage message, Throwable failure);
}
