package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;

/**
 * The keys in the store that belong to one key of a cache; see {@link CacheLayout}.
 *
 * @param entry identifies the cache key
 * @param marker rewritten whenever the entry is evicted or replaced
 */
record CacheKey(Bytes entry, Bytes marker) {}
