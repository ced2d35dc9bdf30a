package io.ratiskv.server.mvcc;

import static java.util.Objects.requireNonNullElse;

import io.ratiskv.server.storage.Family;
import io.ratiskv.server.storage.KeyLayout;
import io.ratiskv.server.storage.RowRange;
import io.ratiskv.server.storage.StoreCursor;
import io.ratiskv.server.storage.StoreReader;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds the next changes of an interval from its keys and their histories, so that a scan of {@code changes} can skip
 * those of other keys. Which of the two methods is cheaper is not known in advance, so they run side by side: the search
 * may do half as much work as the scan has wasted. Reading history thus costs at most half as much again as the scan
 * alone, and at most about three passes over the interval's keys for every {@link #FOUND_MAX} of its changes.
 *
 * <p>History does not change, so a search can continue with the snapshot of a later page. Thread: one at a time.
 */
final class ChangeSearch {
    private static final int FOUND_MAX = 512;

    // Work is counted in bytes. These are the fixed costs of a step, a lookup and a new cursor.
    private static final int STEP = 1_024;
    private static final int LOOKUP = 4 * STEP;
    private static final int CURSOR = 16 * STEP;

    private final MvccStore mvcc;
    private final KeyInterval interval;

    // Invariant: the keys before nextKey have no change in [from, horizon) but those that were found.
    private final NavigableSet<HistoryPosition> found = new TreeSet<>();
    private HistoryPosition from = HistoryPosition.after(0);
    private HistoryPosition horizon = from;
    /** Null once all keys have been examined. */
    private byte @Nullable [] nextKey;

    private @Nullable LatestCursor keys;
    private long credit = -CURSOR;

    ChangeSearch(MvccStore mvcc, KeyInterval interval) {
        this.mvcc = mvcc;
        this.interval = interval;
    }

    /** The first position from this one on at which the interval may have a change. */
    HistoryPosition skip(HistoryPosition next) {
        return nextKey == null && covers(next) ? requireNonNullElse(found.ceiling(next), horizon) : next;
    }

    /**
     * Continues the search, because the scan has read a change of another key.
     *
     * @param last a revision that the snapshot contains
     */
    void wasted(StoreReader frozen, HistoryPosition at, int rowBytes, long last) {
        credit += (STEP + rowBytes) / 2;
        if (credit <= 0) {
            return;
        }
        if (!covers(at)) {
            pause();
            found.clear();
            horizon = HistoryPosition.after(last);
            nextKey = interval.from();
        }
        from = at;
        found.headSet(at).clear();
        while (nextKey != null && credit > 0) {
            if (keys == null) {
                keys = new LatestCursor(mvcc, frozen, interval.startingAt(nextKey), from.revisionBefore(), false);
                credit -= CURSOR;
            }
            if (keys.next()) {
                nextKey = RowRange.after(keys.key());
                credit -= STEP + keys.rowBytes();
                follow(
                        frozen,
                        keys.key(),
                        new HistoryPosition(keys.head().mod(), keys.head().event()));
            } else {
                nextKey = null;
            }
        }
    }

    /** Releases the snapshot. */
    void pause() {
        if (keys != null) {
            keys.close();
            keys = null;
        }
    }

    private boolean covers(HistoryPosition position) {
        return !position.isBefore(from) && position.isBefore(horizon);
    }

    /** Collects the changes of one key, from its newest one backward. */
    private void follow(StoreReader frozen, byte[] key, HistoryPosition newest) {
        HistoryPosition at = newest;
        long creditBefore = credit;
        for (int steps = 1; at.revision() >= from.revision(); steps++) {
            if (steps == HistoryIndex.EVERY / 2) {
                at = entryPoint(frozen, key, at, (creditBefore - credit) / steps);
            }
            byte[] row = frozen.get(Family.CHANGES, KeyLayout.change(at.revision(), at.event()));
            credit -= LOOKUP + (row == null ? 0 : row.length);
            // The older layout has no chain to follow, and a page must not take too long.
            if (row == null || !ChangeRow.holdsBefore(row[0]) || credit < -ChangeReader.SCANNED_BYTES_MAX) {
                shortenTo(from);
                return;
            }
            if (covers(at) && found.add(at) && found.size() > FOUND_MAX) {
                shortenTo(found.last());
            }
            KeyVersion before = ChangeRow.decode(row).before();
            if (before == null) {
                return;
            }
            at = new HistoryPosition(before.modRevision(), before.event());
        }
    }

    /** Skips the part of a long chain that lies beyond the horizon, or for which there is no room. */
    private HistoryPosition entryPoint(StoreReader frozen, byte[] key, HistoryPosition newer, long stepWork) {
        credit -= CURSOR;
        try (StoreCursor index = frozen.cursor(
                Family.VERSIONS, KeyLayout.version(key, newer.revision()), KeyLayout.version(key, from.revision()))) {
            long left = Math.min(FOUND_MAX, FOUND_MAX * LOOKUP / stepWork) / HistoryIndex.EVERY;
            for (boolean valid = index.seekToLast(); valid; valid = index.previous()) {
                HistoryPosition entry =
                        new HistoryPosition(KeyLayout.revisionOfVersion(index.key()), HistoryIndex.event(index.row()));
                if (entry.event() < 0 || --left <= 0 || !entry.isBefore(horizon)) {
                    shortenTo(entry);
                    return entry;
                }
            }
        }
        return newer;
    }

    private void shortenTo(HistoryPosition end) {
        horizon = end.isBefore(horizon) ? end : horizon;
        found.tailSet(horizon).clear();
    }
}
