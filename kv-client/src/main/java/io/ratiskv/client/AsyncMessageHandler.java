package io.ratiskv.client;

import java.util.concurrent.CompletionStage;

/** A {@link MessageHandler} whose work is finished when a stage completes; see {@link Queues#consumeAsync}. */
@FunctionalInterface
public interface AsyncMessageHandler {
    /**
     * Starts processing a message. The transaction may be used from any thread until the stage completes, and throws
     * {@link IllegalStateException} afterwards. Its reads block.
     *
     * <p>When the stage succeeds, the transaction is committed together with the acknowledgement. After a conflict,
     * this method is called again with a new transaction. A stage that fails or is cancelled has the same effect as a
     * thrown exception. If the cluster revokes the delivery, or closing the consumer times out, a pending stage is
     * cancelled and nothing is committed.
     *
     * @return a non-null stage, whose value is ignored
     */
    CompletionStage<?> handle(ReceivedMessage message, Transaction tx) throws Exception;
}
