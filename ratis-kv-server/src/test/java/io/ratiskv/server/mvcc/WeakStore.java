package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreBatch;
import io.ratiskv.server.storage.StoreCursor;
import java.util.concurrent.locks.ReentrantLock;

/** Mutants that delete data which a store must keep. */
public final class WeakStore {
    private static final int SLICE = 1_000;

    private WeakStore() {}

    /** Frees one change too many: what is superseded right after the compact revision can still be asked for at it. */
    public static void scrubOneTooFar(RocksStore store, long compactRevision) {
        Compactor compactor = new Compactor(store, new KeyRewriter(store, () -> 0));
        boolean more = true;
        while (more) {
            more = compactor.scrub(compactRevision + 1, SLICE, new ReentrantLock());
        }
    }

    /** Loses the keys that the last changes wrote. */
    public static void forgetLastChanges(RocksStore store, long changes) {
        byte[] row = store.get(Family.META, Counters.ROW);
        if (row == null) {
            return;
        }
        long from = Math.max(0, Counters.decode(row).revision() - changes);
        StoreBatch batch = store.newBatch();
        try (StoreCursor cursor = store.cursorOverAll(Family.CHANGES)) {
            for (boolean valid = cursor.seek(KeyLayout.change(from, 0)); valid; valid = cursor.next()) {
                batch.delete(Family.LATEST, ChangeRow.decode(cursor.row()).key());
            }
        }
        store.write(batch);
    }
}
