package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.StoreReader;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates in key order over the keys of an interval that exist at a revision. Every key with a state at a readable
 * revision has a row in {@code latest}, so that column family drives the scan, and history is read only for keys whose
 * newest state is too new.
 */
final class VersionScanner implements AutoCloseable {
    /** As revision: newest, what the running command has done included. */
    static final long NEWEST = Long.MAX_VALUE;

    /**
     * What a tombstone counts towards a pause, though never towards a budget: the store may still hold the deleted
     * value, and reads past it unseen.
     */
    private static final int TOMBSTONE_PAUSE_BYTES = 4 * 1024;

    /** After this many deleted keys of the current entry in a row, their range is recorded, so that scans skip it. */
    private static final int RECORDED_RUN_MIN = 4;

    private final KeyInterval interval;
    private final long revision;
    private final @Nullable Overlay overlay;
    private final boolean tombstones;
    private final boolean descending;
    private final LatestCursor latest;
    private final History history;

    private byte @Nullable [] storeKey;
    private @Nullable PendingKey pending;
    private boolean started;
    private boolean storeTaken;
    private boolean pendingTaken;

    /** The current state if it is decoded; null if it is the row at {@link #latest}. */
    private @Nullable KeyVersion decoded;

    private byte[] key = RowCodec.NOTHING;
    /** Where the scan of the overlay continues, if not with the next key. */
    private byte @Nullable [] overlayFurther;

    /** The first of the overlay's deleted keys that the scan has passed since the last existing key. */
    private byte[] runFrom = RowCodec.NOTHING;

    private int runKeys;

    private long steps;
    private long stepsMax = Long.MAX_VALUE;
    private long readBytes;
    private long readBytesMax = Long.MAX_VALUE;
    private @Nullable WorkBudget budget;

    /** Scans a snapshot that contains the revision. */
    VersionScanner(MvccStore mvcc, StoreReader reader, KeyInterval interval, long revision, boolean descending) {
        this.interval = interval;
        this.revision = revision;
        this.overlay = null;
        this.tombstones = false;
        this.descending = descending;
        this.latest = new LatestCursor(mvcc, reader, interval, revision, descending);
        this.history = new History(reader, this::read);
    }

    /**
     * Scans the store together with the changes of the current entry.
     *
     * @param tombstones whether to return the newest states instead, including at least the tombstones after the revision
     */
    VersionScanner(MvccStore mvcc, KeyInterval interval, long revision, Overlay overlay, boolean tombstones) {
        this.interval = interval;
        this.revision = tombstones ? NEWEST : revision;
        this.overlay = overlay;
        this.tombstones = tombstones;
        this.descending = false;
        this.latest = new LatestCursor(mvcc, mvcc.store(), interval, Math.min(revision, mvcc.revision()), false);
        this.history = new History(mvcc.store(), this::readHistory);
    }

    /** Whether it returns the keys in the order that the query asks for, so that they need not be sorted. */
    boolean hasOrderOf(RangeQuery query) {
        return query.sortBy() == RangeQuery.SortBy.KEY && query.descending() == descending;
    }

    /** Makes {@link #next} pause after this many more keys, whether or not they exist. */
    void allow(long moreSteps) {
        stepsMax = moreSteps == Long.MAX_VALUE ? moreSteps : steps + moreSteps;
    }

    /** Makes {@link #next} also pause after this many more bytes of keys and values, whether or not it returns them. */
    void allowBytes(long moreBytes) {
        readBytesMax = moreBytes == Long.MAX_VALUE ? moreBytes : readBytes + moreBytes;
    }

    /** Charges all keys and values that the walk passes over, in history too. */
    VersionScanner chargedTo(WorkBudget newBudget) {
        budget = newBudget;
        return this;
    }

    /** Whether {@link #next} paused, so that there may be further keys. */
    boolean isPaused() {
        return steps >= stepsMax || readBytes >= readBytesMax;
    }

    /** The number of keys scanned so far. */
    long steps() {
        return steps;
    }

    /** Advances to the next existing key, and returns whether there is one; see {@link #isPaused}. */
    boolean next() {
        while (!isPaused() && advance()) {
            steps++;
            if (!skipsDeletedRange() && settle()) {
                endRun(key);
                return true;
            }
            if (pendingTaken && runKeys++ == 0) {
                runFrom = key;
            }
        }
        endRun(key);
        return false;
    }

    /** Deleted keys cannot be charged, because members discard them at different times. */
    private void endRun(byte[] end) {
        if (runKeys >= RECORDED_RUN_MIN && overlay != null && revision == NEWEST) {
            overlay.deleted().add(KeyInterval.of(runFrom, end));
        }
        runKeys = 0;
    }

    byte[] key() {
        return key;
    }

    long deadlineMillis() {
        KeyVersion state = decoded;
        return state == null ? latest.head().deadlineMillis() : state.deadlineMillis();
    }

    /** The numbers of the state; its value may be missing. */
    KeyVersion withoutValue() {
        KeyVersion state = decoded;
        return state == null ? latest.head().withoutValue(key) : state.withoutValue();
    }

    KeyVersion get() {
        KeyVersion state = decoded;
        return state != null ? state : latest.head().of(key, latest.row());
    }

    /**
     * Frees what a scan of a snapshot can read again.
     *
     * @param repeats whether {@link #next} is to return the current key once more
     */
    void suspend(boolean repeats) {
        decoded = null;
        latest.suspend(repeats);
    }

    @Override
    public void close() {
        latest.close();
    }

    /** Moves store and overlay on, past what was taken last, and picks the smaller key of the two. */
    private boolean advance() {
        if (!started || storeTaken) {
            storeKey = latest.next() ? latest.key() : null;
        }
        if (overlay != null && (!started || pendingTaken)) {
            // Looked up again each time, because the caller may add cells for the keys that it passes.
            byte[] target = started ? overlayFurther : interval.from();
            PendingKey found = target == null ? overlay.after(key) : overlay.atOrAfter(target);
            overlayFurther = null;
            pending = found != null && interval.isBeforeEnd(found.key()) ? found : null;
        }
        started = true;
        byte[] inStore = storeKey;
        PendingKey inOverlay = pending;
        if (inStore == null && inOverlay == null) {
            return false;
        }
        int order = inStore == null ? 1 : inOverlay == null ? -1 : Arrays.compareUnsigned(inStore, inOverlay.key());
        storeTaken = order <= 0;
        pendingTaken = order >= 0;
        key = inOverlay != null && pendingTaken ? inOverlay.key() : inStore != null ? inStore : key;
        return true;
    }

    /** Continues behind the range if this entry has deleted one around the key: the store still holds its values. */
    private boolean skipsDeletedRange() {
        if (overlay == null || !pendingTaken || tombstones || revision != NEWEST) {
            return false;
        }
        byte[] end = overlay.deleted().endOfRangeAround(key);
        if (end == null) {
            return false;
        }
        latest.jumpTo(end);
        overlayFurther = end;
        storeTaken = true;
        return true;
    }

    private void readHistory(long bytes) {
        if (budget != null) {
            budget.lookUp();
        }
        read(bytes);
    }

    private void read(long bytes) {
        readBytes += bytes;
        if (budget != null) {
            budget.read(bytes);
        }
    }

    /** Finds the state of the picked key at the revision. Returns whether the key exists then. */
    private boolean settle() {
        PendingKey picked = pending;
        if (pendingTaken && picked != null) {
            read(KeyVersion.readBytes(picked.current()));
            boolean exists = found(stateOf(picked));
            if (!exists && picked.alive() != null && budget != null) {
                budget.lookUp(); // It is newer than the revision, so the caller does not see it.
            }
            return exists;
        }
        RowCodec.Head head = latest.head();
        if (head.isTombstone()) {
            readBytes += TOMBSTONE_PAUSE_BYTES;
        } else {
            read(key.length + latest.rowBytes() - head.valueOffset());
        }
        if (head.mod() > revision) {
            return found(history.find(key, revision, head.mod(), head.event()));
        }
        decoded = null;
        return tombstones || !head.isTombstone();
    }

    private @Nullable KeyVersion stateOf(PendingKey picked) {
        KeyVersion known = picked.at(revision);
        KeyVersion found = picked.found();
        return known != null || found == null ? known : history.find(key, revision, found.modRevision(), found.event());
    }

    private boolean found(@Nullable KeyVersion state) {
        decoded = state;
        return state != null && (tombstones || !state.isTombstone());
    }
}
