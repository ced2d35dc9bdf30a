package io.ratiskv.server.apply;

import io.ratiskv.server.access.AccessTable;
import io.ratiskv.server.access.TokenTable;
import io.ratiskv.server.command.LogPosition;
import io.ratiskv.server.lease.FenceTable;
import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.queue.QueueTable;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreException;
import io.ratiskv.server.storage.StoreFormat;
import java.nio.file.Path;

/**
 * Turns the state of an old cluster into the initial state of a new one, which cannot be confused with any later state
 * of the old cluster. Revisions, fencing tokens and the ids of sessions and leases continue far above anything that the
 * old cluster can have issued since. Keys keep their values and revisions, all history counts as compacted, sessions
 * and their stored responses are removed, and leases keep their remaining time.
 *
 * <p>The transformation is deterministic: equal stores produce equal stores, whenever and wherever it runs.
 *
 * <p>Thread: one, with exclusive access to the store.
 */
public final class RestoredStateInit {
    /** The state's position in the new cluster's log: before its first entry. */
    public static final LogPosition POSITION = new LogPosition(0, 0);

    /** How far ids of sessions and leases go forward: more than any cluster gives out. */
    static final long IDS_FORWARD = 1L << 40;

    private static final byte[] FIRST_ROW = {};
    private static final byte[] BEYOND_ROWS = {(byte) 0xFF};

    private RestoredStateInit() {}

    /**
     * @param store is changed
     * @param target where a copy of it is made afterwards; must not exist; its parent must
     * @param revisionsForward more than the old cluster can have made since the state was copied
     * @return what the copy holds
     * @throws StoreException if it cannot be read or written
     */
    public static StateCopy make(Path store, Path target, StateLimits limits, long revisionsForward) {
        return make(store, target, limits, revisionsForward, false);
    }

    /**
     * Like the other overload, and optionally resets access control.
     *
     * @param resetAccess whether to remove all users and roles, for an operator who is locked out of the copy
     */
    public static StateCopy make(
            Path store, Path target, StateLimits limits, long revisionsForward, boolean resetAccess) {
        try (RocksStore opened =
                RocksStore.open(store, limits.store(), limits.formats().newest())) {
            byte[] row = opened.get(Family.META, Applied.ROW);
            Applied old = row == null ? Applied.NOTHING : Applied.decode(row);
            StoreBatch batch = opened.newBatch();
            long revision = MvccStore.load(opened, limits.sortBytesMax(), limits.newestBytesMax())
                    .goForward(batch, revisionsForward);
            FenceTable fences = FenceTable.load(opened);
            fences.goForward(revision);
            fences.save(batch);
            LeaseTable leases = LeaseTable.load(opened);
            leases.goForward(IDS_FORWARD);
            leases.save(batch);
            QueueTable queues = QueueTable.load(opened);
            queues.goForward(IDS_FORWARD, old.logTimeMillis());
            queues.save(batch, opened);
            if (resetAccess) {
                AccessTable.load(opened).reset(batch);
                ByteCounters.reset(batch);
            }
            Epoch.end(batch);
            TokenTable.removeAll(batch);
            batch.deleteRange(Family.SESSIONS, FIRST_ROW, BEYOND_ROWS);
            RollingHash hash = new RollingHash(old.hash());
            hash.add(revision);
            Applied first = new Applied(
                    POSITION.term(),
                    POSITION.index(),
                    0,
                    old.logTimeMillis(),
                    hash.value(),
                    old.sessionsOpened() + IDS_FORWARD);
            batch.put(Family.META, Applied.ROW, first.encode());
            StoreFormat.begin(batch, limits.formats().newest());
            opened.write(batch);
            opened.flush();
        }
        // Opened as a member opens it: if that does not work, it is found now.
        try (ReplicatedState state = ReplicatedState.open(store, limits)) {
            return state.checkpoint(target);
        }
    }

    /**
     * Opens a store and reads every row of it.
     *
     * @return what it holds; the keys are counted one by one
     * @throws StoreException if anything cannot be read
     */
    public static StateCopy inspect(Path store, StateLimits limits) {
        try (RocksStore opened =
                RocksStore.open(store, limits.store(), limits.formats().newest())) {
            long keys = MvccStore.load(opened, limits.sortBytesMax(), limits.newestBytesMax())
                    .countByReading();
            opened.readAll();
            byte[] row = opened.get(Family.META, Applied.ROW);
            if (row == null) {
                throw new StoreException(
                        StoreException.Kind.FORMAT, "the store does not hold how far its log was applied");
            }
            return new StateCopy(summaryOf(opened, Applied.decode(row), limits), keys);
        }
    }

    /**
     * Whether members need certificates to start on this store.
     *
     * @throws StoreException if it cannot be read
     */
    public static boolean requiresPermissions(Path store, StateLimits limits) {
        try (RocksStore opened =
                RocksStore.open(store, limits.store(), limits.formats().newest())) {
            return AccessTable.load(opened).permissions().areRequired();
        }
    }

    private static StateSummary summaryOf(RocksStore store, Applied applied, StateLimits limits) {
        MvccStore mvcc = MvccStore.load(store, limits.sortBytesMax(), limits.newestBytesMax());
        return new StateSummary(
                applied.position(), mvcc.revision(), mvcc.compactRevision(), applied.logTimeMillis(), applied.hash());
    }
}
