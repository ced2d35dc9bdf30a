package io.ratiskv.client;

import java.time.Duration;
import java.util.List;

/**
 * Manages leases. Keys that are attached to a lease ({@link Put#withLease}) are deleted when it expires or is revoked.
 * Every call blocks, and returns within the client's deadline.
 *
 * <p>A lease never expires before its time to live has passed since the last keep-alive, regardless of clock changes,
 * pauses and elections. docs/reference/semantics.md describes how late it may expire.
 */
public interface Leases {
    /** The shortest time to live of a lease. */
    Duration TTL_MIN = Duration.ofMillis(100);
    /** The longest time to live of a lease. */
    Duration TTL_MAX = Duration.ofHours(24);

    /** The longest time to live of a lease from {@link #grantDetached}: 9,000,000,000 seconds, as in etcd. */
    Duration DETACHED_TTL_MAX = Duration.ofHours(2_500_000);

    /**
     * Grants a lease and keeps it alive in the background until it is closed.
     *
     * @throws InvalidArgumentException if {@code ttl} is out of range
     * @throws LimitReachedException if there are too many leases
     */
    Lease grant(Duration ttl);

    /**
     * Like {@link #grant(Duration)}, with a positive id that the caller chooses.
     *
     * @throws LeaseExistsException if the id is in use
     */
    Lease grant(Duration ttl, long id);

    /**
     * Grants a lease that the client does not keep alive, and returns its id. The lease expires after {@code ttl},
     * unless it is renewed or revoked.
     */
    long grantOnce(Duration ttl);

    /** Like {@link #grantOnce(Duration)}, with an id that the caller chooses. */
    long grantOnce(Duration ttl, long id);

    /**
     * Like {@link #grantOnce}, for a program that grants leases for many other processes, such as a gateway. The lease
     * does not count against the limit for one client, and may last up to {@link #DETACHED_TTL_MAX}.
     *
     * @param id a positive id, or 0 to let the cluster choose
     */
    long grantDetached(Duration ttl, long id);

    /**
     * Renews a lease for its whole time to live.
     *
     * @return the time to live
     * @throws LeaseNotFoundException if the lease does not exist
     */
    Duration keepAlive(long id);

    /**
     * Revokes a lease and deletes its keys in one revision.
     *
     * @return the number of deleted keys
     * @throws LeaseNotFoundException if the lease does not exist
     */
    long revoke(long id);

    /**
     * Returns the remaining time of a lease and, optionally, its attached keys.
     *
     * @throws LeaseNotFoundException if the lease does not exist
     */
    LeaseInfo timeToLive(long id, boolean withKeys);

    /** Returns all leases, sorted by id and without their keys. */
    List<LeaseInfo> list();
}
