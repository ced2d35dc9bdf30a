package io.ratiskv.client;

/**
 * The result of a change to queues or consumers, which creates no revision.
 *
 * @param created whether the queue or binding is new
 * @param messages the number of messages that were deleted or moved
 * @param nextId the message id at which to continue; 0 if the change is complete
 */
public record QueueChangeResult(boolean created, int messages, long nextId) implements WriteResult {
    /** Returns 0, because the change creates no revision. */
    @Override
    public long revision() {
        return 0;
    }
}
