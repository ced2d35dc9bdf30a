package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.GrantResult;

/**
 * Identifies a lease.
 *
 * @param grant the number of its grant, which excludes later leases with the same id; {@link #ANY} for whichever lease
 *     has the id
 */
public record LeaseRef(long id, long grant) {
    /** No grant has this number. */
    public static final long ANY = 0;

    /** Refers to the lease that currently has this id. */
    public static LeaseRef any(long id) {
        return new LeaseRef(id, ANY);
    }

    public static LeaseRef of(GrantResult granted) {
        return new LeaseRef(granted.id(), granted.grant());
    }

    /** Returns whether it can never refer to a lease that was granted later. */
    public boolean isExact() {
        return grant != ANY;
    }
}
