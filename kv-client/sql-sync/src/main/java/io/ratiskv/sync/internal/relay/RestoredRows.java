package io.ratiskv.sync.internal.relay;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.JobStatus.Remedy;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.StoreCalls;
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

    /** A younger row that the relay has passed is probably just a late commit, and is about to be sent. */
    private static final long HELD_MICROS = 60_000_000;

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

    static JobBlockedException inDoubt(String cause, RelayTable table) {
        return new JobBlockedException(cause + ", and the store no longer has the receipts since then, so rows of "
                        + table.name()
                        + " may already have been sent. Once the restore has finished, run 'kvctl sync resume'"
                        + " with --send, which can duplicate messages, or with --discard, which can lose messages. If there"
                        + " was no restore, or a copy of the database has used this cluster, stop any relay of that copy and"
                        + " use --send")
                .offering(Remedy.SEND);
    }

    /** Returns a watch for the table as it is now, which suspects no row. */
    RestoreWatch observe(long rewinds) throws SQLException {
        return database.autoCommit(session -> new RestoreWatch(
                session.dialect().serverId(session) + "/" + rewinds,
                Digests.of(session.dialect().incarnation(session, table.name()).toString(), TABLE_DIGITS),
                0,
                0,
                0,
                RestoreWatch.Held.NONE));
    }

    /** Returns the watch for the receipt after this one. Call this after reading the rows of that receipt. */
    RestoreWatch after(Receipt latest, long rewinds) throws SQLException {
        RestoreWatch before = latest.watch();
        long sentId = latest.rows().stream().mapToLong(RowId::id).reduce(before.sentId(), Math::max);
        RestoreWatch now = observe(rewinds).with(sentId, before.held());
        long sentUntil = Math.max(before.untilMicros(), latest.timeMicros());
        if (now.table().equals(before.table()) && now.timeline().equals(before.timeline())) {
            return before.with(sentId, before.held());
        }
        if (now.table().equals(before.table()) || !now.isOfSameServer(before)) {
            // After a failover, or a receipt of release 0.3, nothing suggests that the rows are older than the
            // bookmark.
            return now.until(sentUntil, Long.MAX_VALUE);
        }
        return now.until(sentUntil, isUnchanged(before.held()) ? before.held().lastId() : 0);
    }

    /** Returns whether the table has exactly these rows up to the last of them. */
    boolean isUnchanged(RestoreWatch.Held held) throws SQLException {
        return held.lastId() > 0 && held.equals(rowsUpTo(held.lastId()));
    }

    private RestoreWatch.Held rowsUpTo(long lastId) throws SQLException {
        return new RestoreWatch.Held(
                lastId,
                database.transaction(session -> session.strings("SELECT CONCAT_WS('/', COUNT(*), SUM(created_us)) FROM "
                                + session.name(table.name()) + " WHERE id <= " + lastId))
                        .get(0));
    }

    /**
     * Returns the watch with what is known now, and might not be once the history has been compacted: which rows are
     * held, and that they have not been sent. Call this when the relay has sent what it can.
     *
     * @param latest a receipt that has been completed
     * @param start no row has a lower id
     */
    RestoreWatch current(KeyValue latest, Bookmark.State state, long start) throws SQLException {
        RestoreWatch watch = after(Receipt.decode(latest), state.rewinds());
        List<RowId> unexamined = watch.untilMicros() == 0
                ? List.of()
                : ids(
                        "WHERE id >= ? AND id > ? AND created_us <= ? ORDER BY id LIMIT 1",
                        start,
                        watch.clearedId(),
                        watch.untilMicros());
        if (admit(watch, unexamined).isEmpty()) {
            clear(latest, watch, unexamined);
        }
        String held = "WHERE id >= " + start + " AND id <= " + watch.sentId() + " AND created_us <= "
                + (state.nowMicros() - HELD_MICROS) + " ORDER BY id";
        // If there is none, MariaDB would read downwards past the start.
        List<RowId> last = ids(held + " LIMIT 1").isEmpty() ? List.of() : ids(held + " DESC LIMIT 1");
        return admit(watch, unexamined)
                .orElse(watch)
                .with(
                        watch.sentId(),
                        last.isEmpty()
                                ? RestoreWatch.Held.NONE
                                : rowsUpTo(last.get(0).id()));
    }

    private List<RowId> ids(String whereAndOrder, Object... parameters) throws SQLException {
        return database.transaction(session -> table.ids(session, whereAndOrder, parameters));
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
        return watch.suspectsLike(clearedFor);
    }

    /**
     * Deletes the suspected rows that have been sent, and remembers the others, starting with these.
     *
     * @param latest a receipt that has been completed
     * @throws JobBlockedException if the history does not go back far enough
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
            Optional<KeyValue> earlier = isComplete ? Optional.empty() : StoreCalls.previous(db, entry);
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
