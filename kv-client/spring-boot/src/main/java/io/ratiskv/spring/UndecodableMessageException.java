package io.ratiskv.spring;

import org.jspecify.annotations.Nullable;

/** The body or a header of a message does not fit a parameter of its {@link KvListener}, so it is dead-lettered at once. */
public final class UndecodableMessageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UndecodableMessageException(String reason, @Nullable Throwable cause) {
        super(reason, cause);
    }
}
