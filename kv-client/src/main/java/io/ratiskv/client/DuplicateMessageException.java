package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a message with the same message id was already sent to the queue, together with everything else in that
 * earlier commit. This request changed nothing.
 */
public final class DuplicateMessageException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final String queue;

    public DuplicateMessageException(String message, String queue, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.queue = queue;
    }

    /** Returns the queue that has already received the message. */
    public String queue() {
        return queue;
    }
}
