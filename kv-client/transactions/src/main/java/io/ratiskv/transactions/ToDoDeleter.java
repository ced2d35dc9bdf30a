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
 * Deletes records of what databases had to do, once this process has done it for the transactions that it began. Many go in one write, now
 * and then: a write for each would be in the way of the next decision, and nobody waits for it. Keepers find those that it has not
 * deleted, whatever the reason, and see in the database that they are done.
 *
 * <p>Thread-safe.
 */
final class ToDoDeleter {
    /** So that a sweep seldom looks at one that is done. */
    static final Duration EVERY = Duration.ofMillis(500);

    /** In one write: each is a transaction with a comparison and a deletion, and members allow 128 operations. */
    private static final int AT_ONCE = 50;

    /** Those beyond are left to keepers. */
    private static final int WAITING_MAX = 20_000;

    private final KvClient store;
    private final BlockingQueue<Txn> waiting = new LinkedBlockingQueue<>(WAITING_MAX);

    ToDoDeleter(KvClient store) {
        this.store = store;
    }

    /** The database has done what the record of that revision says. */
    void done(String toDo, long revision) {
        waiting.offer(Decisions.done(toDo, revision));
    }

    /** Deletes what waits. Does not wait for the store. */
    void flush() {
        // Not those that come meanwhile: each would get a write of its own.
        for (int left = waiting.size(); left > 0; left -= AT_ONCE) {
            List<Op> next = new ArrayList<>();
            if (waiting.drainTo(next, AT_ONCE) == 0) {
                return;
            }
            store.async().txn(new Txn(List.of(), next, List.of())).exceptionally(e -> {
                Transactions.LOG.log(Level.DEBUG, "keepers delete what is done", e);
                return null;
            });
        }
    }
}
