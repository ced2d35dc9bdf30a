package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.RocksStore;
import io.ratiskv.server.storage.StoreCursor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Checks the reads of an optimistic commit for conflicts. Deleted keys are detected as well as created ones, because
 * their tombstones and changes remain while the read revision is readable. It is used below log format 5, and its
 * outcomes must not change; see {@link BoundedReadValidation}.
 *
 * <p>A range is scanned key by key. If it contains many keys and was read recently, it is compared with the keys
 * changed since instead, taken from {@link RecentChanges} as far back as they reach and otherwise from history.
 *
 * <p>All methods find the same conflict, but they spend different numbers of visits, and whether the budget suffices is
 * part of the commit's outcome. A member that has the changes in memory therefore skips scans only where no method
 * could exceed the budget, either here or in the rest of the command.
 */
final class ReadValidation {
    /**
     * A range with up to this many keys is always scanned. It determines how many visits a commit spends, so another
     * value needs a new log format.
     */
    static final int FEW_KEYS = 512;

    /** Revisions up to which comparing the changes since is worth it. Another value needs a new log format, too. */
    static final long RECENT_REVISIONS = 10_000;

    /**
     * The maximum number of in-memory changes that are compared without a scan. It equals the number of keys that a
     * scan may read.
     */
    static final int FEW_CHANGES = FEW_KEYS;

    private final MvccStore mvcc;
    private final RocksStore store;
    private final Overlay overlay;

    /** Changes of this entry, which neither the store nor {@link #recent} holds yet. */
    private final ChangedKeys entryChanges;

    private final RecentChanges recent;

    /** Keys changed since the running commit's read revision, if they had to be looked up. */
    private @Nullable KeySet changedKeys;

    private long steps;

    ReadValidation(MvccStore mvcc, Overlay overlay, ChangedKeys entryChanges) {
        this.mvcc = mvcc;
        this.store = mvcc.store();
        this.overlay = overlay;
        this.entryChanges = entryChanges;
        this.recent = mvcc.recent();
    }

    /**
     * The first conflict in order of the reads, and within a range in order of the keys.
     *
     * @param visitsAfter most visits that the command may spend after this
     */
    @Nullable
    Conflict check(List<KeyInterval> reads, long readRevision, Counters now, WorkBudget budget, long visitsAfter) {
        boolean young = now.revision() - readRevision <= RECENT_REVISIONS;
        boolean inMemory =
                readRevision >= recent.since() && mostVisits(reads, young, now) + visitsAfter <= WriteTxn.VISITS_MAX;
        boolean fewChanges = inMemory && recent.countSince(readRevision) + entryChanges.size() <= FEW_CHANGES;
        changedKeys = null;
        steps = 0;
        for (KeyInterval read : reads) {
            byte[] key;
            if (read.isSingle()) {
                key = modRevision(read.from()) > readRevision ? read.from() : null;
            } else if (fewChanges || (inMemory && isSorted(changedKeys))) {
                key = changedSince(readRevision).smallestIn(read);
            } else {
                key = firstChangedIn(read, readRevision, young || inMemory, budget);
            }
            if (key != null) {
                return new Conflict(key, modRevision(key));
            }
        }
        return null;
    }

    /** Keys that the last check has scanned or taken from the changes. */
    long steps() {
        return steps;
    }

    private static boolean isSorted(@Nullable KeySet keys) {
        return keys != null && keys.isSorted();
    }

    /** The most visits that any method could spend on the reads. */
    private long mostVisits(List<KeyInterval> reads, boolean young, Counters now) {
        long ofRange = young ? Math.min(FEW_KEYS + 1, now.keys()) : now.keys();
        long ranges = 0;
        for (KeyInterval read : reads) {
            ranges += read.isSingle() ? 0 : 1;
        }
        return ranges * ofRange + RecentChanges.CHANGES_MAX + entryChanges.size();
    }

    private KeySet changedSince(long revision) {
        KeySet keys = changedKeys;
        if (keys == null) {
            keys = new KeySet();
            recent.addSince(revision, keys);
            for (int i = entryChanges.size() - 1; i >= 0 && entryChanges.revision(i) > revision; i--) {
                keys.add(entryChanges.key(i));
            }
            steps += keys.size();
            changedKeys = keys;
        }
        return keys;
    }

    private long modRevision(byte[] key) {
        KeyVersion newest = overlay.lookUp(key).current();
        return newest == null ? 0 : newest.modRevision();
    }

    private KeySet readSince(long readRevision, WorkBudget budget) {
        KeySet known = changedKeys;
        if (known != null) {
            return known;
        }
        KeySet keys = changedSince(Math.max(readRevision, recent.since()));
        for (int i = 0; i < keys.size(); i++) {
            budget.visit();
        }
        ChangeHead change = new ChangeHead();
        try (StoreCursor changes = ChangeCursor.rowsBetween(store, readRevision, recent.since())) {
            for (boolean valid = changes.seekToFirst(); valid; valid = changes.next()) {
                budget.visit();
                change.read(changes);
                keys.add(change.key());
            }
        }
        return keys;
    }

    private byte @Nullable [] firstChangedIn(
            KeyInterval read, long readRevision, boolean compareChanges, WorkBudget budget) {
        int alive = 0;
        try (VersionScanner scanner = new VersionScanner(mvcc, read, readRevision, overlay, true).chargedTo(budget)) {
            while (scanner.next()) {
                steps++;
                KeyVersion newest = scanner.withoutValue();
                if (newest.modRevision() > readRevision) {
                    return scanner.key();
                }
                // Older tombstones are not counted: how many there still are differs between members.
                if (!newest.isTombstone()) {
                    budget.visit();
                    alive++;
                }
                if (compareChanges && alive > FEW_KEYS) {
                    return readSince(readRevision, budget).smallestIn(read);
                }
            }
        }
        return null;
    }
}
