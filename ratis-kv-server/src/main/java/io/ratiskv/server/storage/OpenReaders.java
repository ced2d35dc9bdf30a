package io.ratiskv.server.storage;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.Snapshot;

/**
 * Tracks the open cursors and snapshots of a store. Each is closed exactly once, by its reader or with the store.
 *
 * <p>Thread: any. Opening one holds the store's gate in shared mode; closing all of them holds it exclusively.
 */
final class OpenReaders {
    private final RocksStore store;
    private final RocksDB database;
    private final Lock gate;
    private final Set<BoundedIterator> iterators = ConcurrentHashMap.newKeySet();
    private final Map<Snapshot, ReadOptions> snapshots = new ConcurrentHashMap<>();

    /** @param gate the shared side of the store's gate */
    OpenReaders(RocksStore store, RocksDB database, Lock gate) {
        this.store = store;
        this.database = database;
        this.gate = gate;
    }

    StoreCursor cursor(ColumnFamilyHandle family, ReadOptions at, byte[] from, byte @Nullable [] to) {
        BoundedIterator iterator = new BoundedIterator(database, family, at, from, to);
        iterators.add(iterator);
        return new StoreCursor(store, this, iterator);
    }

    StoreSnapshot snapshot() {
        Snapshot snapshot = database.getSnapshot();
        ReadOptions at = new ReadOptions().setVerifyChecksums(true).setSnapshot(snapshot);
        snapshots.put(snapshot, at);
        return new StoreSnapshot(store, this, snapshot, at);
    }

    void close(BoundedIterator iterator) {
        gate.lock();
        try {
            if (iterators.remove(iterator)) {
                iterator.close();
            }
        } finally {
            gate.unlock();
        }
    }

    void close(Snapshot snapshot, ReadOptions at) {
        gate.lock();
        try {
            if (snapshots.remove(snapshot, at)) {
                release(snapshot, at);
            }
        } finally {
            gate.unlock();
        }
    }

    void closeAll() {
        iterators.forEach(BoundedIterator::close);
        iterators.clear();
        snapshots.forEach(this::release);
        snapshots.clear();
    }

    private void release(Snapshot snapshot, ReadOptions at) {
        at.close();
        database.releaseSnapshot(snapshot);
        snapshot.close();
    }
}
