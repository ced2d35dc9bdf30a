package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

/**
 * A request to write one key. Instances are immutable; the methods return modified copies.
 *
 * @param lease the lease to attach the key to; 0 for none
 * @param wantsPrevious whether the result includes the key's previous state
 * @param keepsValue whether the key keeps its current value; the key must exist
 * @param keepsLease whether the key keeps its current lease; the key must exist
 */
public record Put(Bytes key, Bytes value, long lease, boolean wantsPrevious, boolean keepsValue, boolean keepsLease)
        implements Op {

    public Put {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
    }

    /** Returns a request to write a key, without a lease. Strings are encoded as UTF-8. */
    public static Put of(String key, String value) {
        return of(Bytes.of(key), Bytes.of(value));
    }

    /** Returns a request to write a key, without a lease. Strings are encoded as UTF-8. */
    public static Put of(String key, byte[] value) {
        return of(Bytes.of(key), Bytes.of(value));
    }

    /** Returns a request to write a key, without a lease. */
    public static Put of(byte[] key, byte[] value) {
        return of(Bytes.of(key), Bytes.of(value));
    }

    /** Returns a request to write a key, without a lease. */
    public static Put of(Bytes key, Bytes value) {
        return new Put(key, value, 0, false, false, false);
    }

    /**
     * Returns a put that rewrites the key with its current value. The key gets a new revision and version, and may be
     * attached to another lease.
     */
    public static Put touch(Bytes key) {
        return new Put(key, Bytes.EMPTY, 0, false, true, false);
    }

    /** Includes the key's previous state in the result. */
    public Put returningPrevious() {
        return new Put(key, value, lease, true, keepsValue, keepsLease);
    }

    /** Attaches the key to a lease, so that it is deleted when the lease ends. */
    public Put withLease(long newLease) {
        return new Put(key, value, newLease, wantsPrevious, keepsValue, keepsLease);
    }

    /** Keeps the key attached to its current lease. The key must exist. */
    public Put keepingLease() {
        return new Put(key, value, 0, wantsPrevious, keepsValue, true);
    }
}
