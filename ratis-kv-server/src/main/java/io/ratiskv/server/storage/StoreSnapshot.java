package io.ratiskv.server.storage;

import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A point-in-time view of the store. Close it, because it pins old rows. Thread: one at a time. */
public final class StoreSnapshot implements StoreReader, AutoCloseable {
    private final RocksStore store;
    private final OpenReaders readers;
    private final Snapshot snapshot;
    private final ReadOptions options;

    StoreSnapshot(RocksStore store, OpenReaders readers, Snapshot snapshot, ReadOptions options) {
        this.store = store;
        this.readers = readers;
        this.snapshot = snapshot;
        this.options = options;
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        return store.get(family, options, key);
    }

    @Override
    public StoreCursor cursor(Family family, byte[] from, byte @Nullable [] to) {
        return store.cursor(family, options, from, to);
    }

    /** Keeps what is read from now on from evicting other readers' data from the cache. Returns this snapshot. */
    public StoreSnapshot bypassingCache() {
        store.enter();
        try {
            options.setFillCache(false);
            return this;
        } finally {
            store.exit();
        }
    }

    @Override
    public void close() {
        readers.close(snapshot, options);
    }
}
