package io.ratiskv.server.mvcc;

import static java.util.Objects.requireNonNull;

import io.ratiskv.server.storage.StoreCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the reads of one optimistic commit for conflicts, with a bound on the bytes that the check reads.
 *
 * <p>There are two methods, and both find the same conflict: scan the keys that the commit has read, or compare them
 * with all changes since its read revision. Each method has a budget of its own, and the commit is rejected only if it
 * exceeds both. Both costs are functions of the replicated state; in particular, a change in {@link RecentChanges} is
 * charged as if it were read from history. Members may therefore try the methods in any order and still agree on the
 * outcome.
 *
 * <p>Thread: the writer.
 */
final class BoundedReadValidation {
    /** Scanned keys after which the changes are tried, and changes in memory up to which they are tried first. */
    private static final int FEW = 512;

    /** Revisions up to which reading the changes from history is likely to be cheaper than a long scan. */
    private static final long RECENT_REVISIONS = 10_000;

    private final MvccStore mvcc;
    private final Overlay overlay;
    private final ChangedKeys entryChanges;
    private final RecentChanges recent;
    private final List<KeyInterval> reads;
    private final long readRevision;

    private boolean changesTried;
    /** The keys changed since the read revision; null if they were not tried, or exceed their budget. */
    private @Nullable KeySet changes;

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
    Conflict check(long revision) {
        byte[] key = firstChanged(revision);
        return key == null ? null : new Conflict(key, modRevision(key));
    }

    private byte @Nullable [] firstChanged(long revision) {
        boolean inMemory = readRevision >= recent.since();
        boolean fewChanges = inMemory && recent.countSince(readRevision) + entryChanges.size() <= FEW;
        if (fewChanges && !reads.stream().allMatch(KeyInterval::isSingle) && changesFit()) {
            return byChanges();
        }
        try {
            return byScan(inMemory || revision - readRevision <= RECENT_REVISIONS);
        } catch (RangeTooLargeException tooLarge) {
            if (!changesFit()) {
                throw tooLarge;
            }
            return byChanges();
        }
    }

    private byte @Nullable [] byScan(boolean preferChanges) {
        WorkBudget budget = budget();
        long scanned = 0;
        for (KeyInterval read : reads) {
            if (read.isSingle()) {
                if (modRevision(read.from()) > readRevision) {
                    return read.from();
                }
                budget.read(KeyVersion.readBytes(overlay.pendingKey(read.from()).current()));
                continue;
            }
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
                    if (++scanned > FEW && preferChanges && changesFit()) {
                        return byChanges();
                    }
                }
            }
        }
        return null;
    }

    private byte @Nullable [] byChanges() {
        KeySet keys = requireNonNull(changes, "the changes fit their budget");
        for (KeyInterval read : reads) {
            byte[] key = keys.smallestIn(read);
            if (key != null) {
                return key;
            }
        }
        return null;
    }

    private boolean changesFit() {
        if (!changesTried) {
            changesTried = true;
            try {
                changes = readChanges(budget());
            } catch (RangeTooLargeException tooLarge) {
                return false; // The scan decides.
            }
        }
        return changes != null;
    }

    private KeySet readChanges(WorkBudget budget) {
        KeySet keys = new KeySet();
        long inMemoryAfter = recent.since();
        budget.read(recent.addSince(Math.max(readRevision, inMemoryAfter), keys));
        for (int i = entryChanges.size() - 1; i >= 0 && entryChanges.revision(i) > readRevision; i--) {
            budget.read(entryChanges.readBytes(i));
            keys.add(entryChanges.key(i));
        }
        for (int i = 0; i < keys.size(); i++) {
            budget.visit();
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
        KeyVersion newest = overlay.pendingKey(key).current();
        return newest == null ? 0 : newest.modRevision();
    }

    private static WorkBudget budget() {
        return new WorkBudget(WriteTxn.VISITS_MAX, 0, WriteTxn.READ_BYTES_MAX);
    }
}
