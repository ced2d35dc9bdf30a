package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.work.EntryWork;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the reads of one optimistic commit for conflicts, with a bound on the bytes that the check reads.
 *
 * <p>There are two methods, and both find the same conflict: scan the keys that the commit has read, or compare them
 * with all changes since its read revision. Each method has a budget of its own, and the commit is rejected only if it
 * exceeds both. The order of the attempts and their costs are functions of the replicated state; in particular, a
 * change in {@link RecentChanges} is charged as if it were read from history. Members therefore agree on the outcome,
 * and on the entry's work.
 *
 * <p>Thread: the writer.
 */
final class BoundedReadValidation {
    /** Revisions up to which the changes are tried first. */
    private static final int FEW = 512;

    /** The work of a first attempt with either method. It is not charged if it fails, or finds the changes. */
    private static final long TRIAL_WORK = 256 * 1024;

    /** Revisions up to which reading the changes from history is likely to be cheaper than a long scan. */
    private static final long RECENT_REVISIONS = 10_000;

    private final MvccStore mvcc;
    private final Overlay overlay;
    private final ChangedKeys entryChanges;
    private final RecentChanges recent;
    private final List<KeyInterval> reads;
    private final long readRevision;

    private long used;
    private byte @Nullable [] firstChanged;

    /** @param entryChanges changes of this entry, which neither the store nor {@link RecentChanges} holds yet */
    BoundedReadValidation(
            MvccStore mvcc, Overlay overlay, ChangedKeys entryChanges, List<KeyInterval> reads, long readRevision) {
        this.mvcc = mvcc;
        this.overlay = overlay;
        this.entryChanges = entryChanges;
        this.recent = mvcc.recent();
        this.reads = reads;
        this.readRevision = readRevision;
    }

    /**
     * The first conflict in order of the reads, and within a range in order of the keys; null if there is none.
     *
     * @param revision the newest one
     * @throws RangeTooLargeException if both methods exceed their budgets
     */
    @Nullable
    Conflict check(long revision, ReadBound bound, EntryWork work) {
        long age = revision - readRevision;
        boolean hasRanges = !reads.stream().allMatch(KeyInterval::isSingle);
        if (hasRanges && age <= FEW && fits(this::byChanges, bound, TRIAL_WORK)) {
            return conflict();
        }
        if (hasRanges && fits(this::byScan, bound, TRIAL_WORK)) {
            work.chargeEntry(used);
            return conflict();
        }
        long workMax = bound == ReadBound.WORK ? work.budget() : Long.MAX_VALUE;
        if (hasRanges && age <= RECENT_REVISIONS && fitsCharged(this::byChanges, bound, workMax, work)) {
            return conflict();
        }
        try {
            attempt(this::byScan, bound, workMax);
            work.chargeEntry(used);
        } catch (RangeTooLargeException tooLarge) {
            work.chargeEntry(Math.min(used, workMax));
            if ((hasRanges && age <= RECENT_REVISIONS) || !fitsCharged(this::byChanges, bound, workMax, work)) {
                throw tooLarge;
            }
        }
        return conflict();
    }

    private @Nullable Conflict conflict() {
        byte[] key = firstChanged;
        return key == null ? null : new Conflict(key, modRevision(key));
    }

    /** Finds the first key of the reads that has changed. */
    private interface Method {
        byte @Nullable [] firstChanged(WorkBudget budget);
    }

    private boolean fitsCharged(Method method, ReadBound bound, long workMax, EntryWork work) {
        boolean fits = fits(method, bound, workMax);
        // Members pass the limit at different rows.
        work.chargeEntry(Math.min(used, workMax));
        return fits;
    }

    private boolean fits(Method method, ReadBound bound, long workMax) {
        try {
            attempt(method, bound, workMax);
            return true;
        } catch (RangeTooLargeException tooLarge) {
            return false; // Another attempt decides.
        }
    }

    private void attempt(Method method, ReadBound bound, long workMax) {
        used = 0;
        firstChanged = method.firstChanged(WorkBudget.ofCommand(bound, work -> {
            used += work;
            if (used > workMax) {
                throw new RangeTooLargeException("work of validating the reads", workMax);
            }
        }));
    }

    private byte @Nullable [] byScan(WorkBudget budget) {
        for (KeyInterval read : reads) {
            if (read.isSingle()) {
                budget.lookUp();
                KeyVersion newest = overlay.lookUp(read.from()).current();
                if (newest != null && newest.modRevision() > readRevision) {
                    return read.from();
                }
                budget.read(KeyVersion.readBytes(newest));
                continue;
            }
            budget.beginScan();
            try (VersionScanner scanner =
                    new VersionScanner(mvcc, read, readRevision, overlay, true).chargedTo(budget)) {
                while (scanner.next()) {
                    KeyVersion newest = scanner.withoutValue();
                    if (newest.modRevision() > readRevision) {
                        return scanner.key();
                    }
                    if (!newest.isTombstone()) {
                        budget.visit();
                    }
                }
            }
        }
        return null;
    }

    private byte @Nullable [] byChanges(WorkBudget budget) {
        KeySet keys = readChanges(budget);
        for (KeyInterval read : reads) {
            byte[] key = keys.smallestIn(read);
            if (key != null) {
                return key;
            }
        }
        return null;
    }

    private KeySet readChanges(WorkBudget budget) {
        KeySet keys = new KeySet();
        long inMemoryAfter = recent.since();
        long after = Math.max(readRevision, inMemoryAfter);
        for (long left = recent.countSince(after); left > 0; left--) {
            budget.visit();
        }
        budget.read(recent.addSince(after, keys));
        for (int i = entryChanges.size() - 1; i >= 0 && entryChanges.revision(i) > readRevision; i--) {
            budget.visit();
            budget.read(entryChanges.readBytes(i));
            keys.add(entryChanges.key(i));
        }
        if (readRevision < inMemoryAfter) {
            readHistory(inMemoryAfter, keys, budget);
        }
        return keys;
    }

    private void readHistory(long upToRevision, KeySet keys, WorkBudget budget) {
        ChangeHead change = new ChangeHead();
        try (StoreCursor history = ChangeCursor.rowsBetween(mvcc.store(), readRevision, upToRevision)) {
            for (boolean valid = history.seekToFirst(); valid; valid = history.next()) {
                change.read(history);
                budget.visit();
                budget.read(change.readBytes());
                keys.add(change.key());
            }
        }
    }

    private long modRevision(byte[] key) {
        KeyVersion newest = overlay.lookUp(key).current();
        return newest == null ? 0 : newest.modRevision();
    }
}
