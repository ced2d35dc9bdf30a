package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a queue does not exist. Nothing was changed, including any writes in the same commit. */
public final class QueueNotFoundException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final String queue;

    public QueueNotFoundException(String message, String queue, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.queue = queue;
    }

    /** Returns the name of the queue. */
    public String queue() {
        return queue;
    }
}
