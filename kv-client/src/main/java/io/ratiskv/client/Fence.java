package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * A fencing token that accompanies a write. The store rejects the write with {@link FenceException} unless the lock
 * that issued the token is still held, or if a protected range that it touches has already seen a higher token.
 *
 * @param range the first key of the protected range; empty for every protected range that the write touches and that no
 *     other fence names
 * @param token the fencing token that the lock issued, at least 1
 */
public record Fence(Bytes range, long token) {
    public Fence {
        requireNonNull(range, "range");
        if (token < 1) {
            throw new InvalidArgumentException("fences.token", "must be positive, is " + token);
        }
    }

    /** Returns a fence for all protected ranges. */
    public static Fence of(long token) {
        return new Fence(Bytes.EMPTY, token);
    }

    /** Returns a fence for the protected range that starts with this key. */
    public static Fence of(String range, long token) {
        return new Fence(Bytes.of(range), token);
    }
}
