package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/** Thrown when a write has a stale fencing token, or none for a protected key. Nothing was changed. */
public final class FenceException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final transient Bytes key;
    private final long newestToken;

    public FenceException(String message, Bytes key, long newestToken, @Nullable RequestId requestId) {
        super(message, false, requestId);
        this.key = key;
        this.newestToken = newestToken;
    }

    /** Returns a protected key that the write would have changed; if the lock is not held, the fence's range. */
    public Bytes key() {
        return key;
    }

    /** Returns the highest token that the range has seen, or 0 if the write had no fence or its lock is not held. */
    public long newestToken() {
        return newestToken;
    }
}
