/**
 * Enforces quotas before a request is served or proposed. Start with {@link StorageAdmission} and {@link RateLimiter}.
 *
 * <p>Invariant: a refused request never enters the log, and a request that only frees something is never refused.
 * <p>Not here: the definitions of quotas ({@code access}) and their usage ({@code apply}), which are replicated.
 */
@NullMarked
package io.ratiskv.server.quota;

import org.jspecify.annotations.NullMarked;
