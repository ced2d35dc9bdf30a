package io.ratiskv.server.mvcc;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Overlays the keys of the current Raft entry on the store, which does not contain that entry yet. */
final class Overlay {
    private final TreeMap<byte[], PendingKey> pendingKeys = new TreeMap<>(Arrays::compareUnsigned);
    private final MvccStore mvcc;
    private final DeletedRanges deleted = new DeletedRanges();
    private long loadedBytes;

    Overlay(MvccStore mvcc) {
        this.mvcc = mvcc;
    }

    /** The key's cell, filled from the store if the entry meets the key for the first time. */
    PendingKey pendingKey(byte[] key) {
        PendingKey pending = pendingKeys.get(key);
        if (pending == null) {
            pending = new PendingKey(key, mvcc.newest(key));
            pendingKeys.put(key, pending);
            loadedBytes += KeyVersion.readBytes(pending.found());
        }
        return pending;
    }

    /** Like {@link #pendingKey(byte[])}, for a read. A key that does not exist gets no cell for scans to step over. */
    PendingKey lookUp(byte[] key) {
        PendingKey pending = pendingKeys.get(key);
        if (pending == null) {
            pending = new PendingKey(key, mvcc.newest(key));
            if (pending.alive() != null) {
                pendingKeys.put(key, pending);
                loadedBytes += KeyVersion.readBytes(pending.found());
            }
        }
        return pending;
    }

    /** Undoes the running command's change, and frees the cell unless an earlier command has changed the key. */
    void restore(PendingKey pending) {
        pending.restore();
        if (!pending.isDirty()) {
            pendingKeys.remove(pending.key());
        }
    }

    /** The cell of a key whose state in the store the caller has just read. */
    PendingKey pendingKey(KeyVersion found) {
        return pendingKeys.computeIfAbsent(found.key(), key -> new PendingKey(key, found));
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
