package io.ratiskv.client;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when data that a transaction read was changed before the transaction could commit. {@link Kv#transact} retries
 * automatically, and throws this exception only when no time is left for another attempt.
 */
public final class ConflictException extends RejectedException {
    private static final long serialVersionUID = 1;

    private final transient Bytes key;
    private final long revision;

    public ConflictException(String message, Bytes key, long revision, @Nullable RequestId requestId) {
        super(message, true, requestId);
        this.key = key;
        this.revision = revision;
    }

    /** Returns the key that was changed. */
    public Bytes key() {
        return key;
    }

    /**
     * Returns the revision at which the key was changed. It is 0 if the commit was not sent, because earlier
     * transactions of the client were waiting to change the key, or the range that starts with it.
     */
    public long revision() {
        return revision;
    }
}
