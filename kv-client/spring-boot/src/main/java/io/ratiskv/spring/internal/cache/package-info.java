/**
 * Implements Spring's caches on the store. Not API. Start with {@link io.ratiskv.spring.internal.cache.Caches} and
 * {@code KvCache}.
 *
 * <p>Invariant: no failure of the store, of a key or of a value reaches the cached method.
 */
@NullMarked
package io.ratiskv.spring.internal.cache;

import org.jspecify.annotations.NullMarked;
