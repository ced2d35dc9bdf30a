package io.ratiskv.client;

/**
 * The result of revoking a lease.
 *
 * @param revision the store revision after the revocation
 * @param deleted the number of attached keys that were deleted
 */
public record RevokeResult(long revision, long deleted) implements WriteResult {}
