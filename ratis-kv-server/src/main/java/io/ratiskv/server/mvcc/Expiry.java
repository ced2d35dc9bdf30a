package io.ratiskv.server.mvcc;

/**
 * The end of a key's time to live.
 *
 * @param deadlineMillis on the replicated clock that decides when the key is deleted
 * @param wallMillis since 1970, for clients; it decides nothing
 */
public record Expiry(long deadlineMillis, long wallMillis) {
    /** The deadline of a key without a time to live. */
    public static final long NEVER = Long.MAX_VALUE;
}
