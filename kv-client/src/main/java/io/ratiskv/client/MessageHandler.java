package io.ratiskv.client;

/** Handles the messages of a consumer. Each worker handles one message at a time. */
@FunctionalInterface
public interface MessageHandler {
    /**
     * Handles a message. When this method returns, the transaction's writes and sends are committed together with the
     * acknowledgement, so they take effect exactly once. The handler runs again if data that it read changes before the
     * commit or if its process crashes, so effects outside the store should be idempotent. For work that continues
     * after the method returns, use {@link Queues#consumeAsync}.
     *
     * <p>If the method throws, nothing is committed and a failure is counted, with the exception as its reason; see
     * also {@link RetryLaterException} and {@link Consume#noRetryOn}. To commit with another outcome,
     * {@linkplain Transaction#settle settle} the message through the transaction. {@link Settlement#extend} takes
     * effect immediately, not at the commit.
     *
     * <p>The thread is interrupted if the cluster revokes the delivery, or if closing the consumer times out. Nothing
     * is committed after that, even if the method returns normally.
     */
    void handle(ReceivedMessage message, Transaction tx) throws Exception;
}
