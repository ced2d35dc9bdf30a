package io.ratiskv.transactions;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Op;
import io.ratiskv.client.Txn;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * Deletes the records of pending work after this process has finished the branches of a transaction that it started.
 * Deletions are batched and asynchronous, because one write for each would delay the next decision. If a record is not
 * deleted here, recovery finds it, sees in the database that the work is done, and deletes it.
 *
 * <p>Thread-safe.
 */
final class PendingRecordDeleter {
    /** Short enough that a sweep rarely examines a record whose work is done. */
    static final Duration INTERVAL = Duration.ofMillis(500);

    /**
     * The deletions in one write. Each is a transaction with a comparison and a deletion, and members allow 128
     * operations.
     */
    private static final int BATCH_SIZE = 50;

    /** Records beyond this limit are left to recovery. */
    private static final int WAITING_MAX = 20_000;

    private final KvClient store;
    private final BlockingQueue<Txn> waiting = new LinkedBlockingQueue<>(WAITING_MAX);

    PendingRecordDeleter(KvClient store) {
        this.store = store;
    }

    /** Schedules the deletion of the record with this revision, whose work is done. */
    void done(String pendingRecord, long revision) {
        waiting.offer(Decisions.done(pendingRecord, revision));
    }

    /** Sends the scheduled deletions, without waiting for the store. */
    void flush() {
        // Excludes the deletions that arrive in the meantime, each of which would get a write of its own.
        for (int left = waiting.size(); left > 0; left -= BATCH_SIZE) {
            List<Op> next = new ArrayList<>();
            if (waiting.drainTo(next, BATCH_SIZE) == 0) {
                return;
            }
            store.async().txn(Txn.of(List.of(), next, List.of())).exceptionally(e -> {
                Transactions.LOG.log(
                        Level.DEBUG, "could not delete records of finished work; recovery deletes them later", e);
                return null;
            });
        }
    }
}
