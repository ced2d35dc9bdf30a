package io.ratiskv.client.cache;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import java.time.Duration;

/** Configures a {@link NearCache}. Not thread-safe. */
public final class NearCacheBuilder {
    final KvClient client;
    final KeyRange keys;
    Duration maxAge = Duration.ofSeconds(1);
    boolean linearizable;
    long entriesMax = 10_000;
    long bytesMax = 64L << 20;

    NearCacheBuilder(KvClient client, KeyRange keys) {
        this.client = requireNonNull(client, "client");
        this.keys = requireNonNull(keys, "keys");
    }

    /**
     * Sets the maximum staleness of results. The store confirms or replaces older entries before they are returned.
     * This mode is the default, with one second.
     */
    public NearCacheBuilder maxAge(Duration newMaxAge) {
        if (newMaxAge.isNegative() || newMaxAge.toMillis() == 0 || newMaxAge.compareTo(Duration.ofDays(1)) > 0) {
            throw new InvalidArgumentException("cache.maxAge", "must be 1 ms to 1 day, is " + newMaxAge);
        }
        maxAge = newMaxAge;
        linearizable = false;
        return this;
    }

    /** Makes the store confirm every result. The cache then saves only the transfer of values. */
    public NearCacheBuilder linearizable() {
        linearizable = true;
        return this;
    }

    /** Sets the maximum number of cached keys. The default is 10,000. */
    public NearCacheBuilder entriesMax(long newEntriesMax) {
        entriesMax = positive("cache.entriesMax", newEntriesMax);
        return this;
    }

    /** Sets the maximum size of the cached keys and values. The default is 64 MiB. */
    public NearCacheBuilder bytesMax(long newBytesMax) {
        bytesMax = positive("cache.bytesMax", newBytesMax);
        return this;
    }

    private static long positive(String field, long value) {
        if (value < 1) {
            throw new InvalidArgumentException(field, "must be positive, is " + value);
        }
        return value;
    }

    /** Creates the cache and opens its watch, without waiting for the cluster. */
    public NearCache build() {
        return new NearCache(this);
    }
}
