package io.ratiskv.jepsen.history;

/**
 * The position of a call in the store's history.
 *
 * @param revision the store revision of the write, or that at which the read was served
 * @param modRevision the revision of the key's last write according to the response, or 0 if there was no key; for a
 *     write, its own revision
 */
public record RevisionResponse(long revision, long modRevision) {
    /** Of a write. */
    public static RevisionResponse written(long revision) {
        return new RevisionResponse(revision, revision);
    }
}
