package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.TableRange;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the tables of the newest states in the key ranges where rows were overwritten or deleted.
 *
 * <p>A <i>pass</i> covers the changes up to one revision, and takes as many calls as its ranges need. It finds the keys
 * in history, so applying pays nothing; {@link Compactor} reports the changes that it deletes before a pass has seen
 * them. Those reports are lost in a restart. Each process therefore also sweeps over all keys once, with what its
 * passes leave of a call's budget.
 *
 * <p>Thread: {@link #rewrite} on one at a time; the reports on any.
 */
public final class KeyRewriter {
    /** A call exceeds its budget by at most one step. */
    private static final int STEPS_PER_CALL = 4;

    private final RocksStore store;
    private final LongSupplier newestRevision;
    private final Deque<TableRange> pass = new ArrayDeque<>();
    private int passSteps;
    private @Nullable Deque<TableRange> sweep;

    /** For the next pass. Guarded by this. */
    private KeySpans replaced = new KeySpans();

    private volatile long passRevision;

    /**
     * The outcome of one call.
     *
     * @param passRevision the last revision that the current pass covers
     * @param passDone the share of its ranges that this pass has tried
     * @param sweepEnded whether the sweep has tried all ranges
     * @param fitted false if a range was left to the next pass, because space was short or the store is closing
     * @param bytes the size of the tables in the ranges that were tried
     */
    public record Progress(long passRevision, double passDone, boolean sweepEnded, boolean fitted, long bytes) {
        public boolean passEnded() {
            return passDone >= 1;
        }
    }

    KeyRewriter(RocksStore store, LongSupplier newestRevision) {
        this.store = store;
        this.newestRevision = newestRevision;
    }

    /** Continues the current pass or begins the next one, for about this many bytes of tables. */
    public Progress rewrite(long bytesMax) {
        long stepBytes = bytesMax / STEPS_PER_CALL;
        if (pass.isEmpty()) {
            KeySpans keys = beginPass();
            pass.addAll(steps(range -> keys.intersects(range.from(), range.to()), stepBytes));
            passSteps = pass.size();
        }
        if (sweep == null) {
            sweep = steps(range -> true, stepBytes);
        }
        long bytes = 0;
        boolean fitted = true;
        while (bytes < bytesMax && !(pass.isEmpty() && sweep.isEmpty())) {
            TableRange step = pass.isEmpty() ? sweep.remove() : pass.remove();
            bytes += step.bytes();
            if (!store.space().compact(Family.LATEST, step.from(), step.to())) {
                fitted = false;
                add(step.from(), step.to());
            }
        }
        return new Progress(
                passRevision,
                pass.isEmpty() ? 1 : 1 - (double) pass.size() / passSteps,
                sweep.isEmpty(),
                fitted,
                bytes);
    }

    /** Must be called before the change is deleted from history. */
    void changed(long revision, ChangeHead change) {
        if (revision > passRevision && change.replacesRow()) {
            add(change.key(), change.key());
        }
    }

    void tombstoneRemoved(byte[] key) {
        add(key, key);
    }

    private synchronized void add(byte[] first, byte @Nullable [] last) {
        replaced.add(first, last);
    }

    private KeySpans beginPass() {
        long upTo = newestRevision.getAsLong();
        ChangeHead change = new ChangeHead();
        try (StoreCursor changes = ChangeCursor.rowsBetween(store, passRevision, upTo)) {
            for (boolean valid = changes.seekToFirst(); valid; valid = changes.next()) {
                change.read(changes);
                changed(KeyLayout.revisionOfChange(changes.key()), change);
            }
        }
        passRevision = upTo;
        synchronized (this) {
            KeySpans keys = replaced;
            replaced = new KeySpans();
            return keys;
        }
    }

    /** The wanted ranges, with adjacent ones joined up to this size. */
    private Deque<TableRange> steps(Predicate<TableRange> wanted, long stepBytes) {
        Deque<TableRange> steps = new ArrayDeque<>();
        boolean adjacent = false;
        for (TableRange range : store.space().ranges(Family.LATEST)) {
            boolean taken = wanted.test(range);
            if (taken) {
                boolean joins = adjacent && steps.getLast().bytes() + range.bytes() <= stepBytes;
                steps.add(joins ? steps.removeLast().followedBy(range) : range);
            }
            adjacent = taken;
        }
        return steps;
    }
}
