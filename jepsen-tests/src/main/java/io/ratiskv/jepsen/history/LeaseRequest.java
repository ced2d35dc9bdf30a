package io.ratiskv.jepsen.history;

/** A request in a lease history. */
public sealed interface LeaseRequest {
    /** Grants a lease without automatic keep-alives. */
    record Grant(long ttlMillis) implements LeaseRequest {}

    /** Renews the lease for its whole time to live. */
    record KeepAlive(long id) implements LeaseRequest {}

    /** Its time to live. */
    record TimeToLive(long id) implements LeaseRequest {}

    /** Revokes the lease. */
    record Revoke(long id) implements LeaseRequest {}

    /**
     * Puts a key.
     *
     * @param lease the lease to attach it to, or 0 for none
     */
    record Put(String key, long lease) implements LeaseRequest {}

    /** Deletes a key explicitly. */
    record Delete(String key) implements LeaseRequest {}

    /** A watch reports that a key is gone. */
    record Observed() implements LeaseRequest {}

    /** All keys. */
    record ReadAll() implements LeaseRequest {}
}
