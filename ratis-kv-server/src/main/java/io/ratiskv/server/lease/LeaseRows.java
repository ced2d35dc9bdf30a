package io.ratiskv.server.lease;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Loads leases from the store's rows, and saves them there. Numbers are big-endian. */
final class LeaseRows {
    /** The last id that was given out. Sorts first. */
    static final byte[] GIVEN = {'G'};

    /**
     * A lease: time to live, deadline, session, and the number of its grant if that has one. Sorts before keys, so that
     * on loading each key finds its lease.
     */
    private static final char LEASE = 'L';

    /** A lease and an attached key; the row holds the key's size. */
    private static final char MEMBER = 'M';

    private static final int MEMBER_KEY_AT = 1 + Long.BYTES;

    private LeaseRows() {}

    static byte[] leaseKey(long id) {
        return KeyLayout.row(LEASE, id);
    }

    static byte[] lease(Lease lease) {
        boolean owned = lease.owner != 0;
        boolean numbered = owned || lease.grant != LeaseTable.ANY_GRANT;
        ByteBuffer row = ByteBuffer.allocate((owned ? 5 : numbered ? 4 : 3) * Long.BYTES)
                .putLong(lease.ttlMillis)
                .putLong(lease.deadlineMillis)
                .putLong(lease.session);
        if (numbered) {
            row.putLong(lease.grant);
        }
        if (owned) {
            row.putLong(lease.owner);
        }
        return row.array();
    }

    static byte[] memberKey(long lease, byte[] key) {
        byte[] head = KeyLayout.row(MEMBER, lease);
        byte[] out = Arrays.copyOf(head, head.length + key.length);
        System.arraycopy(key, 0, out, head.length, key.length);
        return out;
    }

    static byte[] number(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }

    static long loadGiven(RocksStore store) {
        byte[] row = store.get(Family.LEASES, GIVEN);
        return row == null
                ? LeaseTable.GIVEN_IDS_FROM - 1
                : ByteBuffer.wrap(row).getLong();
    }

    static NavigableMap<Long, Lease> load(RocksStore store) {
        NavigableMap<Long, Lease> leases = new TreeMap<>();
        try (StoreCursor cursor = store.cursorOverLetters(Family.LEASES, LEASE, MEMBER)) {
            for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                byte[] key = cursor.key();
                long id = KeyLayout.numberOfRow(key, 0);
                ByteBuffer row = ByteBuffer.wrap(cursor.row());
                if (key[0] == LEASE) {
                    long ttl = row.getLong();
                    long deadline = row.getLong();
                    long session = row.getLong();
                    long grant = row.hasRemaining() ? row.getLong() : LeaseTable.ANY_GRANT;
                    Lease lease = new Lease(id, ttl, session, grant, deadline);
                    lease.owner = row.hasRemaining() ? row.getLong() : 0;
                    leases.put(id, lease);
                    continue;
                }
                Lease lease = leases.get(id);
                if (lease == null) {
                    throw new StoreException(
                            StoreException.Kind.CORRUPT,
                            "a key of lease " + id + " is there, but the lease is not: " + StoreException.REFILL);
                }
                int bytes = (int) row.getLong();
                lease.keys.put(Arrays.copyOfRange(key, MEMBER_KEY_AT, key.length), bytes);
                lease.bytes += bytes;
            }
        }
        return leases;
    }
}
