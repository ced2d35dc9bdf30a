package io.ratiskv.sync.internal.follow.prefix;

import static java.util.Objects.requireNonNull;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.capture.SourceLookup;
import io.ratiskv.sync.internal.follow.ExactValues;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.follow.SourceFit;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.ValueComparison;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes the keys of a prefix to a follower's table, and verifies that the table holds exactly what was written. */
public record TargetTable(
        TableInfo info,
        KeyedTable rows,
        FieldMapping mapping,
        ExactValues exact,
        SourceLookup.Source source,
        FilledColumns filled) {
    private static final int PREFIX_DIGITS = 16;
    private static final int COLUMNS_DIGITS = 32;

    /** The texts that {@linkplain #undecided fields} have in their columns; see {@link ExactValues#storedTexts}. */
    record Notations(Map<Session.Value, String> stored) {
        static final Notations NONE = new Notations(Map.of());
    }

    /** The database has rejected one of these changes, and the transaction must be rolled back. */
    private static final class Rejection extends SQLException {
        final transient Map<Bytes, Optional<Bytes>> changes;

        Rejection(Map<Bytes, Optional<Bytes>> changes, SQLException cause) {
            super(Dialect.message(cause), cause.getSQLState(), cause.getErrorCode(), cause);
            this.changes = changes;
        }
    }

    /** @throws JobBlockedException with all reasons why the table cannot follow a prefix */
    public static TargetTable read(
            Session session, FieldMapping.Rules rules, SourceLookup.Source source, FilledColumns filled)
            throws SQLException {
        FollowSettings settings = rules.settings();
        Dialect dialect = session.dialect();
        TableInfo info = settings.table().describe(session);
        List<String> problems = new ArrayList<>(info.defects());
        problems.addAll(RowKeys.defects(dialect, info));
        for (Column column : info.key()) {
            if (column.folds()) {
                problems.add("the collation of column " + column.name() + " of table " + info.name()
                        + " treats different keys as equal; " + dialect.exactCollationRemedy(info.name(), column));
            }
        }
        for (String constraint : dialect.orderDependentConstraints(session, info.name())) {
            problems.add("table " + info.name() + " has " + constraint
                    + ", which can reject a follower's writes; give it a plain"
                    + " primary key, and no other unique index or foreign key");
        }
        List<Column> key = settings.key().isEmpty()
                ? info.key()
                : settings.key().stream()
                        .flatMap(name -> info.column(name).stream())
                        .toList();
        if (!settings.key().isEmpty() && !(settings.key().size() == info.key().size() && key.containsAll(info.key()))) {
            problems.add("the job's key " + settings.key()
                    + " must list exactly the columns of the primary key of table " + info.name());
        }
        Set<Column> columns = new LinkedHashSet<>(key);
        columns.addAll(RowValues.select(dialect, info, settings.columns(), true, problems)
                .columns());
        problems.addAll(dialect.overwriteDefects(
                session,
                info.name(),
                columns.stream().filter(column -> !key.contains(column)).toList()));
        JobBlockedException.throwIfAny(problems);
        RowValues values = new RowValues(dialect, List.copyOf(columns));
        FieldMapping mapping = FieldMapping.of(rules, info, values.columns(), key, problems);
        source.schema().ifPresent(schema -> problems.addAll(SourceFit.reinterpretations(mapping, schema)));
        JobBlockedException.throwIfAny(problems);
        return new TargetTable(
                info,
                new KeyedTable(info.name(), new RowKeys(settings.prefix(), key), values),
                mapping,
                new ExactValues(
                        dialect.shapes(
                                session,
                                info.name(),
                                values.columns().stream()
                                        .filter(column -> !key.contains(column))
                                        .toList()),
                        false),
                source,
                filled);
    }

    /**
     * Changes whenever the table must be loaded again. It starts with {@link #prefixDigest}, and includes the columns
     * that have no field. Bookmarks store it, so another formula would make every follower load its table.
     */
    public String definition() {
        List<String> ignored = mapping.rules().settings().ignored();
        return prefixDigest()
                + Digests.of(rows.values().definition() + (ignored.isEmpty() ? "" : ignored), COLUMNS_DIGITS);
    }

    String prefixDigest() {
        return Digests.of(rows.keys().prefix(), PREFIX_DIGITS);
    }

    boolean isEmpty(Session session) throws SQLException {
        return !session.any("SELECT 1 FROM " + session.name(info.name()) + " LIMIT 1");
    }

    /** Returns whether a column passes to the follower when the source gains its field; see {@link FilledColumns}. */
    boolean takesColumns() {
        return mapping.rules().settings().columns().isEmpty();
    }

    /** Returns whether only the values tell which columns the follower writes; see {@link FilledColumns}. */
    boolean learnsColumns() {
        return source.schema().isEmpty() && takesColumns();
    }

    /**
     * Returns whether a column gets its default if a value has no field for it. A capture's values have all its fields,
     * so any other column is the application's unless the job lists it.
     */
    private boolean resets(Column column) {
        return learnsColumns() ? filled.contains(column) : !takesColumns();
    }

    /** Returns how a row differs from the value of its key; empty if it does not. */
    Optional<String> difference(KeyedTable.Row row, Bytes value, Notations notations) {
        return compare(row, value, fields -> differing(row, fields, notations));
    }

    /**
     * Like {@link #difference}, for the checks that no operator has asked for. They do not reset a column that the job
     * does not list, and only note a number that a follower up to release 0.8 has rounded.
     */
    Optional<String> damage(KeyedTable.Row row, Bytes value, Notations notations) {
        return compare(
                row,
                value,
                fields -> differing(row, fields, notations)
                        .filter(column -> fields.containsKey(column)
                                ? !notesRounding(column, row.columns().get(column), fields.get(column))
                                : !learnsColumns()));
    }

    private Optional<String> compare(
            KeyedTable.Row row, Bytes value, Function<Map<Column, Object>, Stream<Column>> comparison) {
        try {
            return row.isOversized()
                    ? Optional.of("the row is larger than any value")
                    : comparison
                            .apply(mapping.read(value))
                            .findFirst()
                            .map(column -> "column " + column.name() + " differs");
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Returns whether the row holds the value's field for the column. If there is none, a field that the capture has
     * lost counts, because the column may have been renamed in both tables.
     */
    boolean isCopyOf(Database database, KeyedTable.Row row, Column column, Bytes value) throws SQLException {
        Object own = mapping.fieldsOf(value).get(column);
        for (Object field : own == null ? mapping.lostFieldsOf(value) : List.of(own)) {
            if (holdsAll(database, row, Map.of(column, field))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a row does not hold some field of a value. */
    boolean isOutdated(Database database, KeyedTable.Row row, Bytes value) throws SQLException {
        return !row.isOversized() && !holdsAll(database, row, mapping.fieldsOf(value));
    }

    private boolean holdsAll(Database database, KeyedTable.Row row, Map<Column, Object> fields) throws SQLException {
        Notations notations = notations(database, undecided(row, fields));
        return fields.entrySet().stream().allMatch(field -> holds(row, field.getKey(), field.getValue(), notations));
    }

    /** Returns the fields that differ from the text of their column, and whose type only the database knows. */
    List<Session.Value> undecided(KeyedTable.Row row, Bytes value) {
        return row.columns().keySet().stream().anyMatch(this::hasUnknownNotations)
                ? undecided(row, mapping.fieldsOf(value))
                : List.of();
    }

    private List<Session.Value> undecided(KeyedTable.Row row, Map<Column, Object> fields) {
        return fields.entrySet().stream()
                .filter(field -> hasUnknownNotations(field.getKey())
                        && field.getValue() != Json.Null.NULL
                        && row.columns().containsKey(field.getKey())
                        && !holds(row, field.getKey(), field.getValue(), Notations.NONE))
                .map(field -> given(field.getKey(), field.getValue()))
                .toList();
    }

    private boolean hasUnknownNotations(Column column) {
        return column.kind() == Kind.OTHER
                && !column.isEnum()
                && SetDialect.of(rows.dialect()).isPostgres();
    }

    private static Session.Value given(Column column, Object field) {
        return new Session.Value(column, Kind.OTHER.fromJson(field));
    }

    Notations notations(Session session, List<Session.Value> undecided) throws SQLException {
        return new Notations(exact.storedTexts(session, undecided));
    }

    Notations notations(Database database, List<Session.Value> undecided) throws SQLException {
        return undecided.isEmpty() ? Notations.NONE : database.transaction(session -> notations(session, undecided));
    }

    private static boolean holds(KeyedTable.Row row, Column column, Object field, Notations notations) {
        String stored = row.columns().get(column);
        return field == Json.Null.NULL
                ? stored == null
                : stored != null
                        && (ValueComparison.holds(column.kind(), stored, field)
                                || stored.equals(notations.stored().get(given(column, field))));
    }

    private Stream<Column> differing(KeyedTable.Row row, Map<Column, Object> fields, Notations notations) {
        return mapping.columns().stream().filter(column -> {
            Object field = fields.get(column);
            return field == null ? hasValue(row, column) && resets(column) : !holds(row, column, field, notations);
        });
    }

    /** Returns whether a column has a value that is known to be neither its default nor a part of the key. */
    private boolean hasValue(KeyedTable.Row row, Column column) {
        return row.columns().containsKey(column)
                && !column.hasDefault()
                && !mapping.key().contains(column);
    }

    private boolean notesRounding(Column column, @Nullable String stored, Object field) {
        Kind kind = column.kind();
        boolean isRounded = stored != null
                && field != Json.Null.NULL
                && (ValueComparison.holdsRounded(kind, stored, field)
                        || kind.approximation(field)
                                .filter(near -> ValueComparison.holds(kind, stored, near))
                                .isPresent());
        if (isRounded) {
            mapping.rules().notes().add(FieldNotes.Topic.ROUNDED, column.name());
        }
        return isRounded;
    }

    /**
     * Applies the changes in one transaction, if the guard returns true in it. An empty value deletes the row.
     *
     * @throws JobBlockedException if a value does not fit, or would overwrite data of the application; nothing was changed
     */
    boolean apply(Database database, Map<Bytes, Optional<Bytes>> changes, Database.Work<Boolean> guard)
            throws SQLException {
        filled.propose(database, this, changes.values());
        try {
            return database.transaction(session -> {
                if (!guard.run(session)) {
                    return false;
                }
                // Deletes come first, so that a collation that pads with spaces finds no obsolete row.
                List<Map.Entry<Bytes, Optional<Bytes>>> ordered = new ArrayList<>(changes.entrySet());
                ordered.sort(Comparator.comparing(change -> change.getValue().isPresent()));
                for (int from = 0; from < ordered.size(); from += KeyedTable.KEYS_MAX) {
                    Map<Bytes, Optional<Bytes>> part = new LinkedHashMap<>();
                    ordered.subList(from, Math.min(ordered.size(), from + KeyedTable.KEYS_MAX))
                            .forEach(change -> part.put(change.getKey(), change.getValue()));
                    try {
                        write(session, part);
                    } catch (SQLException e) {
                        throw Dialect.isDataError(e) ? new Rejection(part, e) : e;
                    }
                }
                filled.confirm();
                return true;
            });
        } catch (Rejection rejection) {
            throw explain(database, rejection);
        } finally {
            filled.withdraw();
        }
    }

    /** Records the columns of changes that another process has applied, which release 0.8 does not do. */
    void learn(Database database, Map<Bytes, Optional<Bytes>> changes) throws SQLException {
        try {
            filled.propose(database, this, changes.values());
            filled.confirm();
        } finally {
            filled.withdraw();
        }
    }

    private void write(Session session, Map<Bytes, Optional<Bytes>> changes) throws SQLException {
        List<Bytes> deleted = new ArrayList<>();
        Map<Bytes, Map<Column, Object>> fields = new LinkedHashMap<>();
        Map<Bytes, Map<Column, Session.Value>> written = new LinkedHashMap<>();
        changes.forEach((key, value) -> {
            try {
                value.map(mapping::read)
                        .ifPresentOrElse(
                                read -> {
                                    fields.put(key, read);
                                    written.put(key, wanted(key, read));
                                },
                                () -> deleted.add(key));
            } catch (IllegalArgumentException e) {
                throw blocked(key, String.valueOf(e.getMessage()));
            }
        });
        Set<Bytes> existing = rows.existing(session, deleted);
        if (!existing.isEmpty()) {
            List<Object> parameters = new ArrayList<>();
            String sql = "DELETE FROM " + session.name(info.name()) + " WHERE " + rows.matching(existing, parameters);
            if (session.update(sql, parameters.toArray()) < existing.size()) {
                for (Bytes key : rows.existing(session, List.copyOf(existing))) {
                    throw blocked(key, "a trigger or rule prevents the deletion of its row");
                }
            }
        }
        Map<List<Column>, List<List<Object>>> byColumns = new LinkedHashMap<>();
        ExactValues.Checked checked = exact.check(
                session,
                written.values().stream().flatMap(row -> row.values().stream()).toList());
        written.forEach((key, row) -> {
            try {
                byColumns
                        .computeIfAbsent(List.copyOf(row.keySet()), columns -> new ArrayList<>())
                        .add(row.values().stream()
                                .<Object>map(checked::parameter)
                                .toList());
            } catch (IllegalArgumentException e) {
                throw blocked(key, String.valueOf(e.getMessage()));
            }
        });
        Dialect dialect = session.dialect();
        for (Map.Entry<List<Column>, List<List<Object>>> group : byColumns.entrySet()) {
            List<Column> overwritten = mapping.columns().stream()
                    .filter(column -> !info.key().contains(column))
                    .filter(column -> group.getKey().contains(column) || resets(column))
                    .toList();
            session.insert(info.name(), group.getKey(), group.getValue(), dialect.onConflict(info.key(), overwritten));
        }
        readBack(session, fields);
    }

    /** Even in strict mode, databases round numbers and times, and drop or add trailing spaces, without an error. */
    private void readBack(Session session, Map<Bytes, Map<Column, Object>> written) throws SQLException {
        List<Bytes> keys = List.copyOf(written.keySet());
        while (!keys.isEmpty()) {
            KeyedTable.Rows stored = rows.read(session, keys);
            Notations notations = notations(
                    session,
                    stored.rows().entrySet().stream()
                            .flatMap(row ->
                                    undecided(row.getValue(), requireNonNull(written.get(row.getKey()))).stream())
                            .toList());
            for (Bytes key : stored.keys()) {
                KeyedTable.Row row = stored.rows().get(key);
                if (row == null) {
                    requireDistinctKeys(session, keys);
                    throw blocked(key, "the primary key " + rows.keys().names() + " cannot hold it exactly");
                }
                Optional<Column> changed = differing(row, requireNonNull(written.get(key)), notations)
                        .findFirst();
                if (changed.isPresent()) {
                    requireDistinctKeys(session, keys);
                    throw blocked(
                            key,
                            String.valueOf(RowValues.misfit(
                                            changed.get(),
                                            "the database stores another value, by rounding, padding or a trigger"
                                                    + (changed.get().kind() == Kind.JSON
                                                            ? "; a text column keeps a document exactly"
                                                            : ""))
                                    .getMessage()));
                }
            }
            keys = keys.subList(stored.keys().size(), keys.size());
        }
    }

    /** Of two keys that the table takes for the same, one has no row, and has overwritten the row of the other. */
    private void requireDistinctKeys(Session session, List<Bytes> written) throws SQLException {
        Set<Bytes> existing = rows.existing(session, written);
        for (Bytes key : written) {
            Optional<Bytes> twin = existing.contains(key) ? Optional.empty() : rows.paddedTwin(session, key);
            if (twin.isPresent()) {
                throw blocked(
                        key,
                        "the primary key " + rows.keys().names() + " cannot hold it exactly, because it ignores"
                                + " trailing spaces, and so takes '" + key.utf8() + "' for '"
                                + twin.get().utf8()
                                + "'; use VARCHAR, on MySQL with the collation utf8mb4_0900_bin, and on MariaDB with"
                                + " utf8mb4_nopad_bin");
            }
        }
    }

    /** Returns the columns to write. The primary key comes from the key, because the value need not contain it. */
    private Map<Column, Session.Value> wanted(Bytes key, Map<Column, Object> json) {
        requireKnownKeyOrder(json);
        Map<Column, Session.Value> fields = rows.values().decode(json);
        Map<Column, Session.Value> row = new LinkedHashMap<>();
        for (Session.Value part : rows.keys().decode(rows.dialect(), key)) {
            Column column = part.column();
            Session.Value field = fields.remove(column);
            if (field != null
                    && (field.canonical() == null
                            || !column.kind().keyText(field.canonical()).equals(part.canonical()))) {
                throw new IllegalArgumentException(
                        "field " + column.name() + " of the value differs from its part of the"
                                + " key; the table needs the primary key of the source, or the job needs the source's order as its key");
            }
            row.put(column, part);
        }
        row.putAll(fields);
        return row;
    }

    /** Without the capture's schema, only the fields of a value can show that the parts of its key would be swapped. */
    private void requireKnownKeyOrder(Map<Column, Object> fields) {
        if (source.schema().isEmpty()
                && source.writer() != SourceLookup.Writer.NO_CAPTURE
                && mapping.rules().settings().key().isEmpty()
                && mapping.key().stream()
                                .filter(part -> !fields.containsKey(part))
                                .count()
                        > 1) {
            throw new IllegalArgumentException("the value lacks the columns of the primary key, and the capture's"
                    + " schema is not readable; set the job's key to "
                    + rows.keys().names()
                    + " in the source's order");
        }
    }

    /** Finds the rejected change by repeating the changes one by one. */
    private SQLException explain(Database database, Rejection rejection) throws SQLException {
        for (Map.Entry<Bytes, Optional<Bytes>> change : rejection.changes.entrySet()) {
            rehearse(database, change.getKey(), change.getValue());
        }
        return rejection;
    }

    /**
     * Applies a change in a transaction that rolls back.
     *
     * @throws JobBlockedException if the value does not fit
     */
    void rehearse(Database database, Bytes key, Optional<Bytes> value) throws SQLException {
        Optional<String> reason = database.rejection(session -> write(session, Map.of(key, value)));
        if (reason.isPresent()) {
            Collection<Session.Value> values =
                    value.map(json -> wanted(key, mapping.read(json)).values()).orElse(List.of());
            throw blocked(key, exact.explain(database, values).orElse(reason.get()));
        }
    }

    /**
     * Writes values that fit one by one in a single transaction, which rolls back.
     *
     * @throws JobBlockedException if they do not fit together
     */
    void rehearseTogether(Database database, Map<Bytes, Bytes> values) throws SQLException {
        Map<Bytes, Optional<Bytes>> changes = new LinkedHashMap<>();
        values.forEach((key, value) -> changes.put(key, Optional.of(value)));
        Optional<String> reason = database.rejection(session -> write(session, changes));
        if (reason.isPresent()) {
            throw new JobBlockedException("table " + info.name() + " rejects the first rows together: " + reason.get()
                    + ". Change the table or the values");
        }
    }

    /**
     * Converts a value without writing it.
     *
     * @throws JobBlockedException if the value does not fit
     */
    void requireConvertible(Bytes key, Bytes value) {
        try {
            wanted(key, mapping.read(value));
        } catch (IllegalArgumentException e) {
            throw blocked(key, String.valueOf(e.getMessage()));
        }
    }

    private JobBlockedException blocked(Bytes key, String reason) {
        return new JobBlockedException("key " + key.utf8() + " cannot be written to table " + info.name() + ": "
                + reason + ". Change the table or the value; the follower then continues");
    }
}
