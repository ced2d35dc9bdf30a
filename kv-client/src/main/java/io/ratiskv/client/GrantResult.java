package io.ratiskv.client;

import java.time.Duration;

/**
 * The result of granting a lease. A grant creates no revision.
 *
 * @param ttl the granted time to live
 * @param grant a number that distinguishes this grant from later grants of the same id; 0 if the cluster does not
 *     number grants
 */
public record GrantResult(long id, Duration ttl, long grant) implements WriteResult {
    /** Returns 0, because a grant creates no revision. */
    @Override
    public long revision() {
        return 0;
    }
}
