package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Overlays the keys of the current Raft entry on the store, which does not contain that entry yet. */
final class Overlay {
    private final TreeMap<byte[], PendingKey> pendingKeys = new TreeMap<>(Arrays::compareUnsigned);
    private final RocksStore store;
    private final NewestStates newest;
    private final DeletedRanges deleted = new DeletedRanges();
    private long loadedBytes;

    Overlay(RocksStore store, NewestStates newest) {
        this.store = store;
        this.newest = newest;
    }

    /** The key's cell, filled from the store if the entry meets the key for the first time. */
    PendingKey pendingKey(byte[] key) {
        PendingKey pending = pendingKeys.get(key);
        if (pending == null) {
            KnownKey known = newest.peek(key);
            KeyVersion state = known == null ? null : known.state();
            // The same array again and again: one object less that stays on with each state.
            byte[] same = known == null ? key : known.key();
            pending = new PendingKey(
                    same,
                    state == null ? RowCodec.decodeNullable(key, store.getWritten(Family.LATEST, key)) : state,
                    known);
            pendingKeys.put(same, pending);
            loadedBytes += KeyVersion.readBytes(pending.found());
        }
        return pending;
    }

    /** The cell of a key whose state in the store the caller has just read. */
    PendingKey pendingKey(KeyVersion found) {
        return pendingKeys.computeIfAbsent(found.key(), key -> new PendingKey(key, found, null));
    }

    @Nullable
    PendingKey find(byte[] key) {
        return pendingKeys.get(key);
    }

    @Nullable
    PendingKey atOrAfter(byte[] key) {
        Map.Entry<byte[], PendingKey> entry = pendingKeys.ceilingEntry(key);
        return entry == null ? null : entry.getValue();
    }

    @Nullable
    PendingKey after(byte[] key) {
        Map.Entry<byte[], PendingKey> entry = pendingKeys.higherEntry(key);
        return entry == null ? null : entry.getValue();
    }

    DeletedRanges deleted() {
        return deleted;
    }

    /** Bytes of the states that were looked up by key, which stay in memory with this object. */
    long loadedBytes() {
        return loadedBytes;
    }

    /** In order of the keys. */
    Collection<PendingKey> pendingKeys() {
        return pendingKeys.values();
    }
}
