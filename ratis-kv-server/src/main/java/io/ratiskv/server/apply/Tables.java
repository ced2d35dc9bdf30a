package io.ratiskv.server.apply;

import io.ratiskv.server.access.AccessTable;
import io.ratiskv.server.lease.FenceTable;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.work.EntryWork;

/** The replicated tables other than the keys. Most are kept in memory and mirrored in the store. */
record Tables(
        StoredHistories histories,
        SessionTable sessions,
        LeaseTable leases,
        ExpiringKeys expiringKeys,
        FenceTable fences,
        HeldTokens heldTokens,
        QueueTable queues,
        AccessTable access,
        IdempotencyKeys idempotencyKeys,
        ByteCounters byteCounters) {
    /** @param opened sessions ever opened */
    static Tables load(RocksStore store, long opened) {
        AccessTable access = AccessTable.load(store);
        StoredHistories histories = new StoredHistories(store, opened);
        return new Tables(
                histories,
                SessionTable.load(store, opened),
                LeaseTable.load(store),
                new ExpiringKeys(store),
                FenceTable.load(store),
                new HeldTokens(),
                QueueTable.load(store, histories.isPaused()),
                access,
                IdempotencyKeys.load(store),
                ByteCounters.load(store, access.permissions().quotas()));
    }

    EntryWork work() {
        return queues.work();
    }

    /** Returns the approximate heap that the tables take which can grow large. Takes constant time. */
    long heapBytes() {
        return sessions.heapBytes()
                + leases.heapBytes()
                + heldTokens.heapBytes()
                + queues.view().heapBytes();
    }

    /** Puts everything that changed since the last call into the batch. */
    void save(StoreBatch batch, RocksStore store) {
        histories.save(batch);
        sessions.save(batch);
        leases.save(batch);
        expiringKeys.save(batch);
        fences.save(batch);
        queues.save(batch, store);
        access.save(batch);
        idempotencyKeys.save(batch);
        byteCounters.save(batch);
    }
}
