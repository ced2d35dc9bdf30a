package io.ratiskv.spring.internal.cache;

import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A change of one cache entry: an eviction, an update or a load.
 *
 * @param entry null for an eviction
 * @param missRevision present for a load: the revision at which the lookup missed. The value is stored only if the key
 *     has not been evicted or updated since, because it may have been computed from the data before that change
 */
record CacheWrite(CacheKey key, @Nullable CacheEntry entry, OptionalLong missRevision) {
    static CacheWrite eviction(CacheKey key) {
        return new CacheWrite(key, null, OptionalLong.empty());
    }

    boolean isLoad() {
        return missRevision.isPresent();
    }

    /** One write that can replace this one and a later one of the same key. */
    CacheWrite followedBy(CacheWrite later) {
        return later.isLoad() && !isLoad() ? eviction(key) : later;
    }
}
