package io.ratiskv.server.apply;

import io.ratiskv.server.mvcc.HistorySize;
import io.ratiskv.server.mvcc.KeyInterval;
import io.ratiskv.server.mvcc.KeyRewriter;
import io.ratiskv.server.mvcc.MvccStore;
import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.StoreSize;
import io.ratiskv.server.storage.StoreSpace;
import java.util.Set;

/**
 * Measures and reclaims the disk space of a member's state. Each member does this independently; nothing here affects a
 * response.
 *
 * <p>Thread: any; nothing waits for an entry that is being applied.
 */
public final class StateSpace {
    private final StoreSpace store;
    private final MvccStore mvcc;

    StateSpace(StoreSpace store, MvccStore mvcc) {
        this.store = store;
        this.mvcc = mvcc;
    }

    public StoreSize size() {
        return store.size();
    }

    /** The approximate bytes of the newest states of these keys. */
    public long approximateBytes(KeyInterval interval) {
        return mvcc.approximateBytes(interval);
    }

    /**
     * The number of changes that {@link ReplicatedState#scrub} has freed so far. It grows while there is space to
     * reclaim.
     */
    public long scrubbedChanges() {
        return mvcc.scrubbedChanges();
    }

    /** The size of history on disk. {@link #rewriteHistory} reclaims the compacted part. */
    public HistorySize history() {
        return mvcc.historySize();
    }

    /** Names of the tables in use. Those that are not among them any more may be held by a snapshot. */
    public Set<String> tables() {
        return store.tables();
    }

    /** Compactions leave this reserve free, and space for what is in no table yet; see {@link StoreSpace#leaveFree}. */
    public void leaveFree(long reserveBytes) {
        store.leaveFree(reserveBytes);
    }

    /**
     * Rewrites the compacted part of history, and its index, as far as space allows. It may take minutes. All other operations
     * continue, and closing the state cancels it.
     *
     * @return whether it completed
     */
    public boolean rewriteHistory() {
        boolean versions = store.compact(Family.VERSIONS);
        byte[] firstKept = KeyLayout.change(mvcc.compactRevision() + 1, 0);
        return store.compact(Family.CHANGES, new byte[0], firstKept) && versions;
    }

    /**
     * Rewrites the tables in which messages, leases or idempotency keys were deleted, as far as space allows.
     *
     * @return whether it completed
     */
    public boolean rewriteMessages() {
        return store.compact(Family.LEASES);
    }

    /** Rewrites the newest states where rows were replaced, about this many bytes; see {@link KeyRewriter}. */
    public KeyRewriter.Progress rewriteKeys(long bytesMax) {
        return mvcc.rewriter().rewrite(bytesMax);
    }
}
