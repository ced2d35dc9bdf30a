package io.ratiskv.sync.internal.follow.prefix;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.CompactedException;
import io.ratiskv.client.FutureRevisionException;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares a follower's table with its prefix to tell who has written the data in a column. Rows without a key do not
 * count, because the follower deletes them anyway.
 *
 * @param bookmark empty unless this follower has written the table from this prefix and cluster
 * @param isUnrecorded whether the follower has run without recording its columns, as release 0.8 does. It has then
 *     overwritten every field's column, and all columns of a changed row, so only other data can be the application's
 */
record ColumnSurvey(
        KvClient db, Database database, TargetTable target, Optional<Bookmark> bookmark, boolean isUnrecorded) {
    /** The search for the value that a row was written from ends after this many versions of its key. */
    private static final int VERSIONS_MAX = 100;

    private static final String LOADING = "the follower has not finished a load";
    private static final String NO_HISTORY =
            "the store has been compacted or restored since the follower last wrote the table";

    /** @param revision that of the bookmark, which is negative during a load */
    private record Chunk(long revision, KeyedTable.Rows rows) {}

    /** @param doubt why the row need not have been written from this value; empty if it was */
    private record Pair(Bytes key, KeyedTable.Row row, Bytes value, long revision, String doubt) {}

    private interface PairVisitor {
        void visit(Pair pair) throws SQLException;
    }

    static ColumnSurvey of(KvClient db, Database database, TargetTable target, boolean isUnrecorded)
            throws SQLException {
        String job = target.mapping().rules().settings().name();
        Optional<String> anchor = db.get(JobKeys.followerKey(job)).map(KeyValue::valueText);
        Optional<Bookmark> own = database.transaction(session -> {
            Optional<Bookmark> found =
                    Bookmark.findIfCreated(session, job, target.info().name());
            boolean isOwn = found.isPresent()
                    && anchor.equals(found.map(Bookmark::identity))
                    && found.get().read(session).definition().startsWith(target.prefixDigest());
            return isOwn ? found : Optional.<Bookmark>empty();
        });
        return new ColumnSurvey(db, database, target, own, isUnrecorded);
    }

    /** Returns the columns that the value of some row has a field for. */
    List<Column> filledColumns() throws SQLException {
        Set<Column> filled = new HashSet<>();
        scan(_ -> true, pair -> filled.addAll(target.mapping().filledBy(pair.value())), () -> false);
        return target.mapping().columns().stream().filter(filled::contains).toList();
    }

    /**
     * Returns the columns that the capture has a field for, except those that it has gained since the rows were
     * written. This usually reads one chunk.
     */
    List<Column> capturedColumns() throws SQLException {
        List<Column> captured = target.mapping().columns().stream()
                .filter(target.mapping().sources()::containsKey)
                .toList();
        Set<Column> unseen = new HashSet<>(captured);
        AtomicBoolean hasRows = new AtomicBoolean();
        scan(
                _ -> true,
                pair -> {
                    hasRows.set(true);
                    unseen.removeAll(target.mapping().filledBy(pair.value()));
                },
                unseen::isEmpty);
        return captured.stream()
                .filter(column -> !(hasRows.get() && unseen.contains(column)))
                .toList();
    }

    /**
     * Returns a problem for some of the columns with data that no value explains; empty if none has such data.
     *
     * @param isMigrated whether a column was probably added for its field, so that a computed default is not data
     */
    Map<Column, String> sharedColumns(List<Column> columns, Predicate<Column> isMigrated) throws SQLException {
        Map<Column, Predicate<KeyedTable.Row>> hasData = new HashMap<>();
        for (Column column : columns) {
            Optional<String> constant = column.hasDefault()
                    ? database.transaction(session -> session.dialect()
                            .constantDefault(session, target.info().name(), column))
                    : Optional.empty();
            // A computed default cannot be told from data, and a follower has stored it for each missing field.
            if (!((isUnrecorded || isMigrated.test(column)) && column.hasDefault() && constant.isEmpty())) {
                String unset = constant.map(column.kind()::canonical).orElse(null);
                hasData.put(column, row -> {
                    String stored = row.columns().get(column);
                    return stored == null ? row.isOversized() && column.isLarge() : !stored.equals(unset);
                });
            }
        }
        Map<Column, String> problems = new HashMap<>();
        scan(
                row -> hasData.values().stream().anyMatch(test -> test.test(row)),
                pair -> {
                    for (Map.Entry<Column, Predicate<KeyedTable.Row>> test : hasData.entrySet()) {
                        Column column = test.getKey();
                        if (!problems.containsKey(column)
                                && test.getValue().test(pair.row())
                                && !isExplained(pair, column)) {
                            problems.put(column, problem(pair, column));
                        }
                    }
                },
                () -> hasData.isEmpty() || !problems.isEmpty());
        return problems;
    }

    private boolean isExplained(Pair pair, Column column) throws SQLException {
        if (isUnrecorded
                ? target.mapping().filledBy(pair.value()).contains(column)
                : target.isCopyOf(database, pair.row(), column, pair.value())) {
            return true;
        }
        if (pair.doubt().isEmpty()) {
            return false;
        }
        if (isUnrecorded && target.isOutdated(database, pair.row(), pair.value())) {
            return true;
        }
        Optional<KeyValue> version = db.get(pair.key());
        if (isUnrecorded
                && pair.revision() > 0
                && version.filter(latest -> latest.modRevision() > pair.revision())
                        .isPresent()) {
            return true;
        }
        for (int i = 0; i < VERSIONS_MAX && version.isPresent(); i++) {
            if (target.isCopyOf(database, pair.row(), column, version.get().value())) {
                return true;
            }
            version = StoreCalls.previous(db, version.get());
        }
        return false;
    }

    private String problem(Pair pair, Column column) {
        return "column " + column.name() + " of table " + target.info().name() + " is filled by some values of the"
                + " prefix, but the row of key " + pair.key().utf8() + " has data in it that is not from its value,"
                + " and that the follower would erase. "
                + (pair.doubt().isEmpty()
                        ? ""
                        : "The data may also be from another value of that key, because " + pair.doubt() + ". ")
                + "If the application writes the column, list its field in the job's setting ignore, or the other"
                + " columns in the job's setting columns. To have it overwritten, list it in columns and in optional";
    }

    /** Visits the wanted rows with their values at the bookmark, or with their latest if those are not available. */
    private void scan(Predicate<KeyedTable.Row> isWanted, PairVisitor visitor, BooleanSupplier isDone)
            throws SQLException {
        Bytes last = null;
        while (!isDone.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new SQLTransientException(
                        "interrupted while reading table " + target.info().name());
            }
            Bytes after = last;
            Chunk chunk = database.snapshot(target.info().name(), session -> readAfter(session, after));
            if (chunk.rows().keys().isEmpty()) {
                return;
            }
            Map<Bytes, KeyedTable.Row> rows = chunk.rows().rows();
            List<Bytes> keys = chunk.rows().keys().stream()
                    .filter(key -> rows.containsKey(key) && isWanted.test(rows.get(key)))
                    .toList();
            try {
                StoreCalls.forEach(
                        db,
                        keys,
                        Math.abs(chunk.revision()),
                        pairing(chunk, chunk.revision() > 0 ? "" : LOADING, visitor));
            } catch (CompactedException | FutureRevisionException e) {
                StoreCalls.forEach(db, keys, 0, pairing(chunk, NO_HISTORY, visitor));
            }
            last = chunk.rows().keys().getLast();
        }
    }

    private static StoreCalls.Visitor pairing(Chunk chunk, String doubt, PairVisitor visitor) {
        return (key, value) -> {
            KeyedTable.Row row = chunk.rows().rows().get(key);
            if (row != null && value != null) {
                visitor.visit(new Pair(key, row, value, chunk.revision(), doubt));
            }
        };
    }

    private Chunk readAfter(Session session, @Nullable Bytes after) throws SQLException {
        long revision = bookmark.isPresent() ? bookmark.get().read(session).revision() : 0;
        List<Bytes> keys = target.rows().keysAfter(session, after, target.info().key());
        return new Chunk(
                revision,
                keys.isEmpty()
                        ? new KeyedTable.Rows(keys, Map.of())
                        : target.rows().read(session, keys));
    }
}
