package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a queue cannot be deleted because it contains messages. */
public final class QueueNotEmptyException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final String queue;

    public QueueNotEmptyException(String message, String queue, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.queue = queue;
    }

    /** Returns the name of the queue. */
    public String queue() {
        return queue;
    }
}
