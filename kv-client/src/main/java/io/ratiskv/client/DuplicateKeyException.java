package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a transaction would write the same key twice. */
public final class DuplicateKeyException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final transient Bytes key;

    public DuplicateKeyException(String message, Bytes key, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.key = key;
    }

    /** Returns the key that would be written twice. */
    public Bytes key() {
        return key;
    }
}
