package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a message is sent to a topic without any binding, or matches no binding of a topic that is defined with
 * {@link Unrouted#REFUSE}. Nothing was changed, including any writes in the same commit.
 */
public final class NoBindingException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final String topic;

    public NoBindingException(String message, String topic, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.topic = topic;
    }

    /** Returns the name of the topic. */
    public String topic() {
        return topic;
    }
}
