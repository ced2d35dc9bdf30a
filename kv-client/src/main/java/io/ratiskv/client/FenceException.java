package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a write to a protected key has no fencing token or a stale one. Nothing was changed. */
public final class FenceException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final transient Bytes key;
    private final long newestToken;

    public FenceException(String message, Bytes key, long newestToken, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.key = key;
        this.newestToken = newestToken;
    }

    /** Returns a protected key that the write would have changed. */
    public Bytes key() {
        return key;
    }

    /** Returns the highest token that the range has seen, or 0 if the write had no fence. */
    public long newestToken() {
        return newestToken;
    }
}
