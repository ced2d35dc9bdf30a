package io.ratiskv.client;

import java.util.Optional;

/**
 * The result of resolving a write whose outcome was unknown.
 *
 * @param outcome {@code APPLIED}; {@code NOT_APPLIED}, which is final; or {@code UNKNOWN} if the cluster can no longer
 *     tell, because the response was confirmed or the session has expired
 * @param answer the original result, if the write was applied and the cluster still has its response
 * @param rejection the reason, if the store rejected the write
 */
public record Resolution(
        RequestId requestId, Outcome outcome, Optional<WriteResult> answer, Optional<KvException> rejection) {}
