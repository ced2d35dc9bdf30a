package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/**
 * A request to write one key. Instances are immutable; the methods return modified copies.
 *
 * @param lease the lease to attach the key to; 0 for none
 * @param wantsPrevious whether the result includes the key's previous state
 * @param keepsValue whether the key keeps its current value; the key must exist
 * @param keepsLease whether the key keeps its current lease or expiry; the key must exist
 * @param ttl see {@link #withTtl}
 */
public record Put(
        Bytes key,
        Bytes value,
        long lease,
        boolean wantsPrevious,
        boolean keepsValue,
        boolean keepsLease,
        Optional<Duration> ttl)
        implements Op {

    /** The longest time to live of a key. */
    public static final Duration TTL_MAX = Duration.ofDays(3_650);

    private static final Duration TTL_MIN = Duration.ofMillis(1);

    public Put {
        requireNonNull(key, "key");
        requireNonNull(value, "value");
        checkTtl("put.ttl", ttl);
        if (ttl.isPresent() && (lease != 0 || keepsLease)) {
            throw new InvalidArgumentException("put.ttl", "cannot be combined with a lease, or with keeping the lease");
        }
    }

    /** Creates a put without a time to live. */
    public Put(Bytes key, Bytes value, long lease, boolean wantsPrevious, boolean keepsValue, boolean keepsLease) {
        this(key, value, lease, wantsPrevious, keepsValue, keepsLease, Optional.empty());
    }

    static void checkTtl(String field, Optional<Duration> ttl) {
        if (ttl.isPresent() && (ttl.get().compareTo(TTL_MIN) < 0 || ttl.get().compareTo(TTL_MAX) > 0)) {
            throw new InvalidArgumentException(
                    field, "must be between 1 ms and " + TTL_MAX.toDays() + " days, got " + ttl.get());
        }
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
     * Returns a put that rewrites the key with its current value. The key gets a new revision and version. It keeps
     * its lease or expiry, unless {@link #withLease} or {@link #withTtl} replaces that.
     */
    public static Put touch(Bytes key) {
        return new Put(key, Bytes.EMPTY, 0, false, true, true);
    }

    /** Includes the key's previous state in the result. */
    public Put returningPrevious() {
        return new Put(key, value, lease, true, keepsValue, keepsLease, ttl);
    }

    /** Attaches the key to a lease, so that it is deleted when the lease ends. */
    public Put withLease(long newLease) {
        return new Put(key, value, newLease, wantsPrevious, keepsValue, keepsLease && !keepsValue, ttl);
    }

    /**
     * Deletes the key when this time has passed, unless it is written again before. A later put replaces or clears the
     * expiry, unless it is {@link #keepingLease}. The time also passes while the cluster is down, and a linearizable
     * read does not return the key afterwards.
     *
     * @param newTtl from 1 ms to {@link #TTL_MAX}
     * @throws InvalidArgumentException if it is out of range, if this put has a lease, or if it writes a value
     *     and keeps the lease
     */
    public Put withTtl(Duration newTtl) {
        return new Put(key, value, lease, wantsPrevious, keepsValue, keepsLease && !keepsValue, Optional.of(newTtl));
    }

    /** Keeps the key's current lease or expiry. The key must exist. */
    public Put keepingLease() {
        return new Put(key, value, 0, wantsPrevious, keepsValue, true, ttl);
    }
}
