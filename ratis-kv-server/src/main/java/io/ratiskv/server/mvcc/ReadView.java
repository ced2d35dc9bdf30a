package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.RocksStore;
import org.jspecify.annotations.Nullable;

/**
 * A view of the state at one revision. It costs nothing to open or hold, because history contains what it needs. If its
 * revision is compacted while it is held, reads may throw {@link CompactedException}, but never return wrong data. It
 * does not delay closing the store; using it afterwards throws {@link io.ratiskv.server.storage.StoreClosedException}.
 *
 * <p>Thread: any, including concurrently.
 */
public final class ReadView implements AutoCloseable {
    private final MvccStore mvcc;
    private final long revision;

    ReadView(MvccStore mvcc, long revision) {
        this.mvcc = mvcc;
        this.revision = revision;
    }

    /** The revision that is read, never 0. */
    public long revision() {
        return revision;
    }

    /** The key's state; null if it does not exist at this revision. */
    public @Nullable KeyVersion get(byte[] key) {
        KeyVersion state = mvcc.newest(key);
        if (state == null || state.modRevision() > revision) {
            state = state == null ? null : superseded(mvcc.store(), state);
            // Checked afterwards, because compaction may have removed the state during the lookup.
            mvcc.requireReadable(revision);
        }
        return state == null || state.isTombstone() ? null : state;
    }

    /**
     * Returns the whole result if the query is for one key whose state is in memory; null if it needs to read the
     * store. Never blocks.
     */
    public @Nullable RangePage atOnce(RangeQuery query) {
        if (!query.interval().isSingle()) {
            return null;
        }
        KeyVersion state = mvcc.newestInMemory(query.interval().from());
        // A state that is too new shows nothing of the one before it.
        return state == null || state.modRevision() > revision
                ? null
                : SingleKeyRead.of(
                        query, state.isTombstone() ? null : state, new WorkBudget(Long.MAX_VALUE, Long.MAX_VALUE));
    }

    /** Starts a range read, to be closed by the caller. */
    public RangeCursor range(RangeQuery query) {
        return new RangeCursor(mvcc, this, query);
    }

    @Override
    public void close() {
        // Nothing is held; the method is there so that a view may hold something one day.
    }

    private @Nullable KeyVersion superseded(RocksStore store, KeyVersion newer) {
        return new History(store).find(newer.key(), revision, newer.modRevision(), newer.event());
    }
}
