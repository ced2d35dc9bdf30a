package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a queue has no space for a message. Nothing was changed, including any writes in the same commit. */
public final class QueueFullException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final String queue;
    private final long limit;

    public QueueFullException(String message, String queue, long limit, @Nullable RequestId requestId) {
        super(message, true, requestId);
        this.queue = queue;
        this.limit = limit;
    }

    /** Returns the name of the full queue. */
    public String queue() {
        return queue;
    }

    /** Returns the queue's maximum number of messages or of bytes. See {@link ErrorDetail.Kind#QUEUE_BYTES}. */
    public long limit() {
        return limit;
    }
}
