/**
 * A client-side cache with bounded staleness. Start with {@link io.ratiskv.client.cache.NearCache}.
 *
 * <p>Invariant: every event that the watch has delivered is applied to the cached entries, and a value is never
 * replaced by an older one.
 *
 * <p>The cache uses only the client's public API. This is the only package that uses Caffeine, and it exposes none of
 * Caffeine's types.
 */
@NullMarked
package io.ratiskv.client.cache;

import org.jspecify.annotations.NullMarked;
