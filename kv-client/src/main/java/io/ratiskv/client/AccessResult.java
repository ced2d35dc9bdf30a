package io.ratiskv.client;

/**
 * The result of a change to users, roles or the enforcement mode. Such a change creates no store revision.
 *
 * @param accessRevision see {@link AccessStatus#revision}
 * @param affected empty if the result is that of a retry
 */
public record AccessResult(long accessRevision, AffectedBindings affected) implements WriteResult {
    /** Returns 0, because the change creates no store revision. */
    @Override
    public long revision() {
        return 0;
    }
}
