package io.ratiskv.client;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Optional;

/**
 * A request to add to the number that a key holds. The members compute the sum, so concurrent adds never conflict.
 * Instances are immutable; the methods return modified copies.
 *
 * <p>The value is a {@code long} as decimal ASCII text. An absent key counts as 0, and an existing one keeps its lease
 * or expiry. An add needs the permissions to read and to write the key. If it is rejected, nothing of
 * its transaction is applied.
 *
 * <pre>{@code
 * db.txn(Txn.of(Add.of("stock/7", -1).atLeast(0), Put.of("order/99", "7")));
 * }</pre>
 *
 * @param min the lowest permitted sum
 * @param max the highest permitted sum
 * @param ttl the key's time to live, if this add creates it
 * @param windowed whether {@code ttl} is a {@linkplain #withWindow window}
 */
public record Add(Bytes key, long delta, long min, long max, Optional<Duration> ttl, boolean windowed) implements Op {

    public Add {
        requireNonNull(key, "key");
        if (min > max) {
            throw new InvalidArgumentException("add.min", "the lower bound " + min + " is above the upper " + max);
        }
        Put.checkTtl(windowed ? "add.window" : "add.ttl", ttl);
        if (windowed && ttl.isEmpty()) {
            throw new InvalidArgumentException("add.ttl", "a windowed add needs the length of its window");
        }
    }

    /** Creates a request without a window. */
    public Add(Bytes key, long delta, long min, long max, Optional<Duration> ttl) {
        this(key, delta, min, max, ttl, false);
    }

    /** Returns a request to add {@code delta}, which may be negative. The key is encoded as UTF-8. */
    public static Add of(String key, long delta) {
        return of(Bytes.of(key), delta);
    }

    /** Returns a request to add {@code delta}, which may be negative. */
    public static Add of(Bytes key, long delta) {
        return new Add(key, delta, Long.MIN_VALUE, Long.MAX_VALUE, Optional.empty());
    }

    /** Makes the add fail with {@link OutOfBoundsException} if the sum is less than {@code bound}. */
    public Add atLeast(long bound) {
        return new Add(key, delta, bound, max, ttl, windowed);
    }

    /** Makes the add fail with {@link OutOfBoundsException} if the sum is greater than {@code bound}. */
    public Add atMost(long bound) {
        return new Add(key, delta, min, bound, ttl, windowed);
    }

    /**
     * Gives the key a {@linkplain Put#withTtl time to live} if this add creates it. Later adds do not extend it. This
     * replaces a {@linkplain #withWindow window}, which is the better choice for a rate limit.
     */
    public Add withTtl(Duration newTtl) {
        return new Add(key, delta, min, max, Optional.of(newTtl));
    }

    /**
     * Counts within a fixed window, as a rate limit does. Like {@link #withTtl}, which it replaces, with two
     * differences: a key whose time to live has passed counts as absent even if it has not been deleted yet, and a
     * permanent key gets the time to live too, counting from 0 if the sum would pass a bound. A leased key keeps its
     * lease.
     *
     * <p>A transaction does not know the sum before its commit, so it cannot read, put or delete the key after this add.
     * Use {@link #atMost} there.
     */
    public Add withWindow(Duration length) {
        return new Add(key, delta, min, max, Optional.of(length), true);
    }
}
