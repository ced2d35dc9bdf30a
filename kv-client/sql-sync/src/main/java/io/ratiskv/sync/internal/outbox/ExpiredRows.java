package io.ratiskv.sync.internal.outbox;

import io.ratiskv.sync.internal.job.Ticker;
import io.ratiskv.sync.internal.relay.RowId;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Prunes a {@link RelayedTable}, oldest rows first. A row expires one period after it was last sent, or when newer rows
 * fill the {@link RetentionCap}, but not while its copy waits in the outbox table. Either way it raises the horizon.
 * One thread uses an instance.
 */
final class ExpiredRows {
    /** A step of the relay deletes more rows than its round can add. */
    private static final int BATCHES_MAX = 6;

    /** A restored database can assign ids again that have already been examined. */
    private static final Duration RESCAN_INTERVAL = Duration.ofHours(1);

    private final Database database;
    private final Bookmark bookmark;
    private final RelayedTable relayed;
    private final RetentionRow row;
    private final Duration period;
    private final RetentionCap cap;
    private final Ticker rescan = new Ticker(RESCAN_INTERVAL);

    /** A row with an entry up to this id has not expired, and is examined again with its next entry. */
    private long examinedId;

    ExpiredRows(
            Database database,
            Bookmark bookmark,
            RelayedTable relayed,
            RetentionRow row,
            Duration period,
            RetentionCap cap) {
        this.database = database;
        this.bookmark = bookmark;
        this.relayed = relayed;
        this.row = row;
        this.period = period;
        this.cap = cap;
    }

    /** Returns whether there may be more. */
    boolean deleteSome() throws SQLException {
        if (rescan.isDue()) {
            examinedId = 0;
        }
        boolean hasUncounted = countSome();
        for (int batch = 0; batch < BATCHES_MAX; batch++) {
            List<RelayedTable.Entry> examined = database.transaction(this::deleteBatch);
            examined.forEach(entry -> examinedId = entry.id());
            if (examined.size() < RelayedTable.BATCH_ROWS_MAX) {
                return hasUncounted;
            }
        }
        return true;
    }

    /** Reports new entries to the cap, and returns whether there may be more. */
    private boolean countSome() throws SQLException {
        return database.autoCommit(session -> {
            if (cap.restartIfReplaced(bookmark.read(session).rewinds(), relayed.latestId(session))) {
                examinedId = 0;
            }
            for (int batch = 0; batch < BATCHES_MAX; batch++) {
                List<RelayedTable.Size> sizes = relayed.sizesAfter(session, cap.countedId());
                sizes.forEach(cap::count);
                if (sizes.size() < RelayedTable.BATCH_ROWS_MAX) {
                    return false;
                }
            }
            return true;
        });
    }

    /** Returns the entries that it has examined, in order. */
    private List<RelayedTable.Entry> deleteBatch(Session session) throws SQLException {
        // The lock keeps a repair from starting, which could otherwise miss both a row and its loss.
        Bookmark.State state = bookmark.lock(session);
        if (state.repairsDue() > 0) {
            return List.of();
        }
        long limitMicros = state.nowMicros() - period.toMillis() * 1000;
        Predicate<RelayedTable.Entry> isOld = entry -> entry.relayedMicros() < limitMicros || cap.excludes(entry);
        List<RelayedTable.Entry> old = relayed.oldestAfter(session, examinedId).stream()
                .takeWhile(isOld)
                .toList();
        Map<RowId, List<RelayedTable.Entry>> rows = relayed.entriesOf(
                session, old.stream().map(RelayedTable.Entry::row).toList());
        Set<RowId> waiting = relayed.waitingCopies(
                session, rows.values().stream().map(entries -> entries.get(0)).toList());
        List<RelayedTable.Entry> expired = new ArrayList<>();
        for (List<RelayedTable.Entry> entries : rows.values()) {
            if (!waiting.contains(entries.get(0).copy()) && entries.stream().allMatch(isOld)) {
                expired.addAll(entries);
            }
        }
        if (!expired.isEmpty()) {
            relayed.delete(session, expired);
            long horizonMicros = expired.stream()
                    .mapToLong(RelayedTable.Entry::relayedMicros)
                    .max()
                    .orElseThrow();
            row.raiseHorizon(session, horizonMicros);
            cap.setReached(horizonMicros >= limitMicros);
        }
        return old;
    }
}
