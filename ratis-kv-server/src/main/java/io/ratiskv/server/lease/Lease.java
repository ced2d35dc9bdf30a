package io.ratiskv.server.lease;

import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** One lease, with its attached keys and their sizes. */
final class Lease {
    final long id;
    final long ttlMillis;
    /** Whose share of leases it counts against. */
    final long session;
    /** Number of its grant; {@link LeaseTable#ANY_GRANT} if that has none. */
    final long grant;
    /** The owning user; 0 if it has no owner, so that any user may use it. Changed only by the table. */
    long owner;
    /** Log time at which it ends. Changed by the table alone, which is sorted by it. */
    long deadlineMillis;

    final NavigableMap<byte[], Integer> keys = new TreeMap<>(Arrays::compareUnsigned);
    long bytes;
    /** Differs from the row on disk. */
    boolean touched;

    Lease(long id, long ttlMillis, long session, long grant, long deadlineMillis) {
        this.id = id;
        this.ttlMillis = ttlMillis;
        this.session = session;
        this.grant = grant;
        this.deadlineMillis = deadlineMillis;
    }

    long deadlineFrom(long nowMillis) {
        long end = nowMillis + ttlMillis;
        return end < nowMillis ? Long.MAX_VALUE : end;
    }

    /** Whether a request that names this id and that grant means this lease. */
    boolean isOf(long named) {
        return named == LeaseTable.ANY_GRANT || named == grant;
    }

    LeaseFacts facts() {
        return new LeaseFacts(id, grant, ttlMillis, deadlineMillis, keys.size());
    }
}
