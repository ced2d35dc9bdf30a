package io.ratiskv.jepsen.history;

/** A request in a lease history. */
public sealed interface LeaseRequest {
    /** A new lease that nobody keeps alive by itself. */
    record Grant(long ttlMillis) implements LeaseRequest {}

    /** Renews the lease for its whole time to live. */
    record KeepAlive(long id) implements LeaseRequest {}

    /** Its time to live. */
    record TimeToLive(long id) implements LeaseRequest {}

    /** It ends now. */
    record Revoke(long id) implements LeaseRequest {}

    /**
     * A key is put.
     *
     * @param lease that it hangs on from now on; 0 = none
     */
    record Put(String key, long lease) implements LeaseRequest {}

    /** A key is deleted by hand. */
    record Delete(String key) implements LeaseRequest {}

    /** A watch reports that a key is gone. */
    record Observed() implements LeaseRequest {}

    /** All keys. */
    record ReadAll() implements LeaseRequest {}
}
