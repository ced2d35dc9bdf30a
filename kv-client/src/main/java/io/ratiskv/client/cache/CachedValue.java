package io.ratiskv.client.cache;

import io.ratiskv.client.KeyValue;
import java.time.Duration;
import java.util.Optional;

/**
 * The result of reading a key through the cache.
 *
 * @param entry the key's state; empty if it does not exist
 * @param age the maximum staleness: the state was the latest at most this long ago. Zero if it was the latest at some
 *     point during the call
 * @param asked whether the cache contacted the store to load or confirm the entry
 */
public record CachedValue(Optional<KeyValue> entry, Duration age, boolean asked) {
    /** Returns whether the key exists. */
    public boolean exists() {
        return entry.isPresent();
    }
}
