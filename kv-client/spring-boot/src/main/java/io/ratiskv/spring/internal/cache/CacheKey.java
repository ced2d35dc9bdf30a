package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The keys in the store that belong to one key of a cache; see {@link CacheLayout}.
 *
 * @param entry identifies the cache key
 * @param legacy null if legacy keys are off, or if release 0.2 could not store this key
 * @param marker rewritten whenever the entry is evicted or replaced
 */
record CacheKey(Bytes entry, @Nullable Bytes legacy, Bytes marker) {
    CacheKey withoutLegacy() {
        return new CacheKey(entry, null, marker);
    }
}
