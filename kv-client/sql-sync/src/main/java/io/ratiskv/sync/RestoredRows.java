package io.ratiskv.sync;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.sql.Database;
import io.ratiskv.sync.sql.Digests;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Keeps an outbox from sending a row again that a logical restore has brought back. Such a restore loads the bookmark
 * and the rows at different times, so the bookmark says nothing about the rows that appear before or after it. Once the
 * table was replaced or the bookmark has gone back, each row from before that time is therefore looked up in the history
 * of the receipts before it is sent. One thread calls the methods of an instance.
 */
final class RestoredRows {
    /** One pass through the history clears up to this many rows. */
    private static final int CLEARED_MAX = 50_000;

    private static final int DELETE_ROWS_MIN = 300;
    private static final int TABLE_DIGITS = 16;

    private final KvClient db;
    private final Database database;
    private final RelayTable table;

    /** Rows that were in the table before the latest pass, and are in none of the receipts. */
    private final Set<RowId> cleared = new HashSet<>();

    private RestoreWatch clearedFor = RestoreWatch.NONE;

    RestoredRows(KvClient db, Database database, RelayTable table) {
        this.db = db;
        this.database = database;
        this.table = table;
    }

    static SyncException inDoubt(String cause, RelayTable table) {
        return new SyncException(cause + ", and the store no longer has the receipts since then, so rows of "
                + table.name() + " may already have been sent. Once the restore has finished, run 'kvctl sync resume'"
                + " with --send, which can duplicate messages, or with --discard, which can lose messages. If there"
                + " was no restore, or a copy of the database has used this cluster, stop any relay of that copy and"
                + " use --send");
    }

    /** Returns a watch for the table as it is now, which suspects no row. */
    RestoreWatch observe(long rewinds) throws SQLException {
        return database.autoCommit(session -> new RestoreWatch(
                session.dialect().serverId(session) + "/" + rewinds,
                Digests.of(session.dialect().incarnation(session, table.name()).toString(), TABLE_DIGITS),
                0,
                0));
    }

    /** Returns the watch for the receipt after this one. Call this after reading the rows of that receipt. */
    RestoreWatch after(Receipt latest, long rewinds) throws SQLException {
        RestoreWatch before = latest.watch();
        RestoreWatch now = observe(rewinds);
        long sentUntil = Math.max(before.untilMicros(), latest.timeMicros());
        if (before.table().isEmpty() && rewinds == 0) {
            return now;
        }
        if (!now.timeline().equals(before.timeline())) {
            // The history has reached the restored bookmark, and the rows of the backup were unsent at that point.
            return now.until(sentUntil, Long.MAX_VALUE);
        }
        return now.table().equals(before.table()) ? before : now.until(sentUntil, 0);
    }

    /** Returns the watch to commit with the rows; empty if {@link #clear} must examine them first. */
    Optional<RestoreWatch> admit(RestoreWatch watch, List<RowId> rows) {
        List<RowId> suspects = suspects(watch, rows);
        if (suspects.isEmpty()) {
            return Optional.of(watch);
        }
        return isClearedFor(watch) && cleared.containsAll(suspects)
                ? Optional.of(watch.until(watch.untilMicros(), Math.max(watch.clearedId(), clearedFor.clearedId())))
                : Optional.empty();
    }

    private static List<RowId> suspects(RestoreWatch watch, List<RowId> rows) {
        return rows.stream()
                .filter(row -> watch.untilMicros() > 0 && row.createdMicros() <= watch.untilMicros())
                .toList();
    }

    private boolean isClearedFor(RestoreWatch watch) {
        return watch.until(watch.untilMicros(), clearedFor.clearedId()).equals(clearedFor);
    }

    /**
     * Deletes the suspected rows that have been sent, and remembers the others, starting with these.
     *
     * @param latest a receipt that has been completed
     * @throws SyncException if the history does not go back far enough
     */
    void clear(KeyValue latest, RestoreWatch watch, List<RowId> rows) throws SQLException {
        Set<RowId> present = new HashSet<>(suspects(watch, rows));
        long firstId = present.stream().mapToLong(RowId::id).min().orElse(Long.MIN_VALUE);
        present.addAll(database.transaction(session -> table.ids(
                session,
                "WHERE created_us <= ? AND id >= ? ORDER BY id LIMIT " + CLEARED_MAX,
                watch.untilMicros(),
                firstId)));
        if (present.isEmpty()) {
            return;
        }
        long unknownUntil = Math.min(watch.untilMicros(), deleteSent(latest, present, watch.untilMicros()));
        if (unknownUntil > 0
                && !database.transaction(session -> table.ids(
                                session, "WHERE created_us <= ? AND id > ? LIMIT 1", unknownUntil, watch.clearedId()))
                        .isEmpty()) {
            throw inDoubt("the outbox table has been restored or rebuilt with rows of an earlier time", table);
        }
        cleared.clear();
        cleared.addAll(present);
        clearedFor = watch.until(
                watch.untilMicros(), present.stream().mapToLong(RowId::id).max().orElse(0));
    }

    /**
     * Deletes the rows of the receipts that may contain the suspects, from the table and from the set.
     *
     * @return the time of the earliest receipt if the history ends too early; otherwise 0
     */
    private long deleteSent(KeyValue latest, Set<RowId> suspects, long untilMicros) throws SQLException {
        long oldestMicros =
                suspects.stream().mapToLong(RowId::createdMicros).min().orElseThrow();
        List<RowId> sent = new ArrayList<>();
        KeyValue entry = latest;
        while (true) {
            Receipt receipt = Receipt.decode(entry);
            receipt.rows().stream()
                    .filter(row -> row.createdMicros() <= untilMicros)
                    .forEach(sent::add);
            boolean isComplete = entry.version() == 1 || receipt.timeMicros() < oldestMicros;
            Optional<KeyValue> earlier = isComplete ? Optional.empty() : Store.previous(db, entry);
            if (earlier.isEmpty() || sent.size() >= DELETE_ROWS_MIN) {
                database.update(session -> table.delete(session, sent));
                sent.forEach(suspects::remove);
                sent.clear();
            }
            if (earlier.isEmpty()) {
                return isComplete ? 0 : receipt.timeMicros();
            }
            entry = earlier.get();
        }
    }
}
