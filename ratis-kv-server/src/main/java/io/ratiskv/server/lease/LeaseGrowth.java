package io.ratiskv.server.lease;

import org.jspecify.annotations.Nullable;

/** The net effect of one command's key moves on one lease. */
final class LeaseGrowth {
    private long keys;
    private long bytes;
    private byte[] lastKey = {};

    void less(@Nullable Integer weight) {
        if (weight != null) {
            keys--;
            bytes -= weight;
        }
    }

    void more(KeyMove move) {
        keys++;
        bytes += move.bytes();
        lastKey = move.key();
    }

    // Only growth is refused; a lease that is already too large may always shrink.
    void check(Lease lease) {
        if (keys > 0 && lease.keys.size() + keys > LeaseTable.KEYS_PER_LEASE_MAX) {
            throw DeniedException.full(
                    lease.id,
                    lastKey,
                    "would have more than " + LeaseTable.KEYS_PER_LEASE_MAX + " keys",
                    LeaseTable.KEYS_PER_LEASE_MAX);
        }
        if (bytes > 0 && lease.bytes + bytes > LeaseTable.BYTES_PER_LEASE_MAX) {
            throw DeniedException.full(
                    lease.id,
                    lastKey,
                    "would have keys of more than " + LeaseTable.BYTES_PER_LEASE_MAX + " bytes",
                    LeaseTable.BYTES_PER_LEASE_MAX);
        }
    }
}
