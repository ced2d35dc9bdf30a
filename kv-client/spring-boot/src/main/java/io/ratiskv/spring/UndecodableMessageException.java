package io.ratiskv.spring;

import org.jspecify.annotations.Nullable;

/**
 * Indicates that the body or a header of a message cannot be converted to a parameter of its {@link KvListener} method.
 * The message is dead-lettered immediately.
 */
public final class UndecodableMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception whose message becomes part of the dead letter's reason. */
    public UndecodableMessageException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
