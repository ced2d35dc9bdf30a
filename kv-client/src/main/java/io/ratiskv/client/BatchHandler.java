package io.ratiskv.client;

import java.util.List;

/** A {@link MessageHandler} that processes several messages in one commit; see {@link Queues#consumeBatches}. */
@FunctionalInterface
public interface BatchHandler {
    /**
     * Handles a batch. When this method returns, the transaction is committed together with the acknowledgement of
     * every message that it does not {@linkplain Transaction#settle settle} in another way.
     *
     * <p>If the method throws or the commit is rejected, for example because it is too large, nothing is committed and
     * each half of the batch is handled separately. A failure is counted only for a message that fails on its own. A
     * {@link RetryLaterException} postpones the whole batch.
     *
     * @param messages an unmodifiable, non-empty list in delivery order, with at most one message of each group
     */
    void handle(List<ReceivedMessage> messages, Transaction tx) throws Exception;
}
