package io.ratiskv.sync.internal.set.follow;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A statement that makes a row of a set's target equal to its key.
 *
 * @param value that of the key; empty if the key is deleted
 * @param values those of the table's columns; for a deletion, only those of its key
 * @param before the canonical text of each column that is not NULL; empty for an insertion
 */
record RowEdit(
        CopiedTable table,
        Bytes key,
        Type type,
        Optional<Bytes> value,
        List<Session.Value> values,
        Map<Column, String> before) {
    /** The memory of an edit besides its texts. */
    private static final int OVERHEAD_BYTES = 256;

    /** In the order in which they cannot conflict with each other in a unique index. */
    enum Type {
        DELETE,
        UPDATE,
        /** An update that can conflict with a row that is yet to be updated. */
        UNIQUE_UPDATE,
        INSERT
    }

    /** Receives at least one edit. */
    @FunctionalInterface
    interface Receiver {
        void accept(List<RowEdit> edits) throws SQLException;
    }

    /**
     * Compares keys with their rows, and passes on the edits for those that differ, as many at a time as one read
     * fetches.
     *
     * @throws JobBlockedException if a value does not fit
     */
    static void find(Session session, CopiedTable table, Map<Bytes, Optional<Bytes>> changes, Receiver receiver)
            throws SQLException {
        List<Bytes> keys = List.copyOf(changes.keySet());
        for (int from = 0; from < keys.size(); ) {
            List<RowEdit> edits = new ArrayList<>();
            KeyedTable.Rows part = table.rows().read(session, keys.subList(from, keys.size()));
            for (Bytes key : part.keys()) {
                try {
                    needed(
                                    table,
                                    key,
                                    requireNonNull(changes.get(key)),
                                    part.rows().get(key))
                            .ifPresent(edits::add);
                } catch (IllegalArgumentException e) {
                    throw table.blocked(key, String.valueOf(e.getMessage()));
                }
            }
            if (!edits.isEmpty()) {
                receiver.accept(edits);
            }
            from += part.keys().size();
        }
    }

    private static Optional<RowEdit> needed(
            CopiedTable table, Bytes key, Optional<Bytes> value, KeyedTable.@Nullable Row row) {
        if (value.isEmpty()) {
            return Optional.ofNullable(row)
                    .map(found -> new RowEdit(
                            table,
                            key,
                            Type.DELETE,
                            value,
                            table.rows().keys().decode(table.rows().dialect(), key),
                            found.columns()));
        }
        List<Object> fields = table.fields(value.get());
        if (row == null) {
            return Optional.of(new RowEdit(table, key, Type.INSERT, value, table.values(key, fields), Map.of()));
        }
        List<Column> changed =
                table.different(row, fields).stream().map(ColumnMapping::target).toList();
        if (changed.isEmpty()) {
            return Optional.empty();
        }
        if (table.otherColumns().isEmpty()) {
            throw new IllegalArgumentException("the fields of its value differ from the key; repair the capture");
        }
        Type type = table.isUniqueAffected(changed) ? Type.UNIQUE_UPDATE : Type.UPDATE;
        return Optional.of(new RowEdit(table, key, type, value, table.values(key, fields), row.columns()));
    }

    /** Returns the deletion or the insertion that together have the effect of this update. */
    RowEdit as(Type other) {
        return new RowEdit(
                table,
                key,
                other,
                value,
                other == Type.DELETE ? values.subList(0, table.key().size()) : values,
                before);
    }

    /** The value is held as JSON, as the columns' new texts and as their old ones. */
    long bytes() {
        return OVERHEAD_BYTES
                + 4L * (key.length() + value.map(Bytes::length).orElse(0))
                + before.values().stream().mapToLong(String::length).sum();
    }

    /** Runs edits of one table and type. */
    static void run(Session session, List<RowEdit> edits) throws SQLException {
        CopiedTable table = edits.get(0).table();
        try {
            switch (edits.get(0).type()) {
                case DELETE -> {
                    List<Object> keys = new ArrayList<>();
                    String where = table.rows()
                            .matching(edits.stream().map(RowEdit::key).toList(), keys);
                    session.update("DELETE FROM " + session.name(table.name()) + " WHERE " + where, keys.toArray());
                }
                case UPDATE, UNIQUE_UPDATE -> update(session, table, edits);
                case INSERT ->
                    session.insert(
                            table.name(),
                            table.columns(),
                            edits.stream()
                                    .map(edit -> List.<Object>copyOf(edit.values()))
                                    .toList(),
                            "");
            }
        } catch (SQLException e) {
            // MySQL's messages name only the column.
            throw Dialect.isDataError(e)
                    ? new SQLException(
                            "table " + table.name() + ": " + Dialect.message(e), e.getSQLState(), e.getErrorCode(), e)
                    : e;
        }
    }

    /** On MySQL and MariaDB, one statement updates many rows, and selects each value by the row's key. */
    private static void update(Session session, CopiedTable table, List<RowEdit> edits) throws SQLException {
        Dialect dialect = session.dialect();
        String update = "UPDATE " + session.name(table.name()) + " SET ";
        String isRow = assignments(dialect, table.key(), " AND ");
        int keys = table.key().size();
        List<List<Object>> rows = new ArrayList<>();
        if (SetDialect.of(dialect).isPostgres()) {
            edits.forEach(edit -> rows.add(new ArrayList<>(edit.values())));
            rows.forEach(row -> Collections.rotate(row, -keys));
            session.batch(update + assignments(dialect, table.otherColumns(), ", ") + " WHERE " + isRow, rows);
            return;
        }
        for (RowEdit edit : edits) {
            // The key and the value for each column.
            List<Object> row = new ArrayList<>();
            for (Session.Value value : edit.values().subList(keys, edit.values().size())) {
                row.addAll(edit.values().subList(0, keys));
                row.add(value);
            }
            rows.add(row);
        }
        for (List<List<Object>> part : Session.statements(rows)) {
            List<String> cases = new ArrayList<>();
            List<Object> parameters = new ArrayList<>();
            for (Column column : table.otherColumns()) {
                int first = cases.size() * (keys + 1);
                part.forEach(row -> parameters.addAll(row.subList(first, first + keys + 1)));
                cases.add(dialect.quote(column.name()) + " = CASE" + (" WHEN " + isRow + " THEN ?").repeat(part.size())
                        + " END");
            }
            part.forEach(row -> parameters.addAll(row.subList(0, keys)));
            session.update(
                    update + String.join(", ", cases) + " WHERE "
                            + String.join(" OR ", Collections.nCopies(part.size(), isRow)),
                    parameters.toArray());
        }
    }

    private static String assignments(Dialect dialect, List<Column> columns, String separator) {
        return columns.stream()
                .map(column -> dialect.quote(column.name()) + " = ?")
                .collect(Collectors.joining(separator));
    }

    /** Groups edits by their table and type. */
    static List<List<RowEdit>> grouped(Collection<RowEdit> edits) {
        Map<List<Object>, List<RowEdit>> groups = new LinkedHashMap<>();
        edits.forEach(edit -> groups.computeIfAbsent(List.of(edit.table(), edit.type()), any -> new ArrayList<>())
                .add(edit));
        return List.copyOf(groups.values());
    }
}
