package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** One table of a set's target, and how its columns are filled. Instances are compared by identity. */
public final class CopiedTable {
    private static final int DEFINITION_DIGITS = 32;

    private final SourceTable source;
    private final SchemaCatalog.Table target;
    private final List<ColumnMapping> mappings;
    private final KeyedTable rows;
    private final List<Column> indexOrder;
    private final List<String> ignored;
    private final List<String> notes;

    private CopiedTable(
            SourceTable source,
            SchemaCatalog.Table target,
            List<ColumnMapping> mappings,
            KeyedTable rows,
            List<Column> indexOrder,
            List<String> ignored,
            List<String> notes) {
        this.source = source;
        this.target = target;
        this.mappings = mappings;
        this.rows = rows;
        this.indexOrder = indexOrder;
        this.ignored = ignored;
        this.notes = notes;
    }

    /** @throws JobBlockedException with all reasons why the table cannot be a copy of the source's */
    public static CopiedTable of(
            Dialect dialect, FollowSetSettings settings, SourceTable source, SchemaCatalog.Table target) {
        TableInfo info = target.info();
        List<String> problems = new ArrayList<>(info.defects());
        Map<String, Column> columnOfField = match(settings, source, info, problems);
        Map<String, Set<Conversion>> converted =
                TableSelection.setting(settings.converted(), source.name()).orElse(Map.of());
        requireColumns("convert", converted.keySet(), source, problems);
        List<ColumnMapping> mappings = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        List<String> notes = new ArrayList<>();
        for (String name : fields(settings, source, problems, notes)) {
            Column field = source.column(name).orElseThrow();
            Column column = columnOfField.get(name);
            boolean isKey = source.key().contains(name);
            if (column == null || column.generated()) {
                if (isKey
                        || TableSelection.setting(settings.columns(), source.name())
                                .isPresent()) {
                    problems.add(
                            "table " + info.name() + " has no column that can take " + source.name() + "." + name
                                    + "; if the source has renamed it, rename it here too. Otherwise add one, or give its name in the job's settings");
                } else if (column == null) {
                    ignored.add(name);
                }
                continue;
            }
            Set<Conversion> wanted = EnumSet.noneOf(Conversion.class);
            wanted.addAll(isKey ? Set.of() : settings.everywhere());
            for (Conversion conversion : TableSelection.setting(converted, name).orElse(Set.of())) {
                if (isKey || !ColumnMapping.concerns(conversion, field, column)) {
                    problems.add("the conversion " + conversion + " does not apply to "
                            + describe(source, field, info, column) + (isKey ? ", which is part of the key" : "")
                            + "; remove it");
                }
                wanted.add(conversion);
            }
            ColumnMapping mapping = ColumnMapping.of(
                    field, column, wanted, SetDialect.of(dialect).isPostgres());
            if (column.kind() == Kind.UNSUPPORTED
                    || (field.kind() == Kind.BINARY) != (mapping.target().kind() == Kind.BINARY)) {
                problems.add(describe(source, field, info, column)
                        + " cannot be copied; use a type like the source's"
                        + (isKey ? "" : ", or name the column in the job's setting exclude-columns"));
            } else if (column.hasObjectIds()) {
                notes.add(column.objectIdsNote(info.name()));
            }
            mappings.add(mapping);
        }
        JobBlockedException.throwIfAny(problems);
        List<Column> columns = mappings.stream().map(ColumnMapping::target).toList();
        List<Column> key = columns.subList(0, source.key().size());
        List<Column> indexOrder = indexOrder(target, key);
        JobBlockedException.throwIfAny(
                RowKeys.defects(dialect, new TableInfo(info.name(), columns, key, List.of(), List.of())));
        RowKeys keys = new RowKeys(new SetKeys(settings.prefix()).folder(source.name()), key);
        return new CopiedTable(
                source,
                target,
                mappings,
                new KeyedTable(info.name(), keys, new RowValues(dialect, columns)),
                indexOrder,
                ignored,
                notes);
    }

    /** Returns the source's columns that the job selects, those of the key first. */
    public static Set<String> fields(
            FollowSetSettings settings, SourceTable source, List<String> problems, List<String> notes) {
        List<String> listed =
                TableSelection.setting(settings.columns(), source.name()).orElse(source.columnNames());
        requireColumns("columns", listed, source, problems);
        Set<String> fields = new LinkedHashSet<>(source.key());
        listed.forEach(name -> source.column(name).ifPresent(column -> fields.add(column.name())));
        fields.removeAll(source.history()
                .resolve(settings.tables(), source.name(), source.columnNames(), source.key(), problems, notes));
        return fields;
    }

    private static Map<String, Column> match(
            FollowSetSettings settings, SourceTable source, TableInfo info, List<String> problems) {
        Map<String, String> renamed =
                TableSelection.setting(settings.renamed(), source.name()).orElse(Map.of());
        requireColumns("to-columns", renamed.keySet(), source, problems);
        Map<String, Column> columnOfField = new HashMap<>();
        Set<String> free =
                new LinkedHashSet<>(info.columns().stream().map(Column::name).toList());
        List<String> unnamed = new ArrayList<>();
        for (String field : source.columnNames()) {
            Optional<String> name = TableSelection.setting(renamed, field);
            Optional<Column> column = name.flatMap(info::column).filter(found -> free.remove(found.name()));
            if (name.isEmpty()) {
                unnamed.add(field);
            } else if (column.isPresent()) {
                columnOfField.put(field, column.get());
            } else {
                problems.add("table " + info.name() + " has no column " + name.get() + " for " + source.name() + "."
                        + field + ", or another column is written to it; correct the job's settings");
            }
        }
        FieldNames names = FieldNames.match(unnamed, free);
        names.fieldOfColumn()
                .forEach((column, field) ->
                        columnOfField.put(field, info.column(column).orElseThrow()));
        names.ambiguous()
                .forEach((column, fields) -> problems.add("it is ambiguous whether column " + column + " of table "
                        + info.name() + " is meant by " + fields + "; give the names in the job's settings"));
        return columnOfField;
    }

    private static void requireColumns(
            String setting, Collection<String> names, SourceTable source, List<String> problems) {
        names.stream()
                .filter(name -> source.column(name).isEmpty())
                .forEach(name -> problems.add("the job's setting " + setting + " names " + source.name() + "." + name
                        + ", which the source does not capture; correct the name, or remove it"));
    }

    private static List<Column> indexOrder(SchemaCatalog.Table target, List<Column> key) {
        for (UniqueIndex index : target.constraints().uniques()) {
            List<Column> order = index.columns().stream()
                    .flatMap(name -> key.stream().filter(column -> column.name().equalsIgnoreCase(name)))
                    .toList();
            if ((index.isPlain() || index.isPrimary())
                    && order.size() == index.columns().size()
                    && order.size() == key.size()
                    && key.stream().noneMatch(Column::nullable)) {
                return order;
            }
        }
        throw new JobBlockedException("table " + target.info().name()
                + " has no primary key or unique index on the NOT NULL"
                + " columns " + key.stream().map(Column::name).toList() + ", which are the source's key. If a restore"
                + " is in progress, the follower continues after it; otherwise add one, and make its columns NOT NULL");
    }

    static String describe(SourceTable source, Column field, TableInfo info, Column column) {
        return source.name() + "." + field.name() + " of type " + field.type() + " in column " + column.name()
                + " of table " + info.name() + " of type " + column.type();
    }

    public SourceTable source() {
        return source;
    }

    public SchemaCatalog.Table target() {
        return target;
    }

    public TableName name() {
        return target.info().name();
    }

    /** Those of the key come first. */
    public List<ColumnMapping> mappings() {
        return mappings;
    }

    public KeyedTable rows() {
        return rows;
    }

    public String folder() {
        return rows.keys().prefix();
    }

    public List<Column> key() {
        return rows.keys().columns();
    }

    /** The written columns; those of the key come first. */
    public List<Column> columns() {
        return rows.values().columns();
    }

    public List<Column> otherColumns() {
        return columns().subList(key().size(), columns().size());
    }

    /** The source's columns that the table lacks. */
    List<String> ignored() {
        return ignored;
    }

    /** Name the columns that are withheld, and why. */
    public List<String> notes() {
        return notes;
    }

    public boolean hasRows(Session session) throws SQLException {
        return session.any("SELECT 1 FROM " + session.name(name()) + " LIMIT 1");
    }

    /** @throws SQLTransientException if the table that the transaction has read is another one, as during a restore */
    public void requireSameTable(Session session) throws SQLException {
        if (!session.dialect().incarnation(session, name()).equals(target.incarnation())) {
            throw new SQLTransientException("table " + name() + " has just been replaced or emptied", "40001");
        }
    }

    /** Returns whether deleting a row and inserting it again loses nothing. */
    public boolean isWhollyWritten() {
        return target.info().columns().stream()
                        .filter(column -> !column.generated())
                        .count()
                == mappings.size();
    }

    /** Returns whether the table has the columns that the job selects from the source, and no others. */
    public boolean hasSameColumns() {
        return isWhollyWritten() && ignored.isEmpty();
    }

    /** Returns whether a change of these columns can conflict with another row. */
    public boolean isUniqueAffected(List<Column> changed) {
        return target.constraints().uniques().stream()
                .anyMatch(index -> index.columns().isEmpty()
                        || index.columns().stream()
                                .anyMatch(name -> changed.stream()
                                                .anyMatch(
                                                        column -> column.name().equalsIgnoreCase(name))
                                        || target.info()
                                                .column(name)
                                                .filter(Column::generated)
                                                .isPresent()));
    }

    /** Changes whenever the table must be compared with its keys again. */
    public String definition() {
        return Digests.of(
                folder()
                        + name()
                        + target.incarnation()
                        + target.layout()
                        + mappings.stream()
                                .map(mapping -> List.of(
                                        mapping.source().name(),
                                        mapping.source().type(),
                                        mapping.target().name(),
                                        mapping.target().type(),
                                        mapping.conversions()))
                                .toList()
                        + key().size()
                        + columnOrder(),
                DEFINITION_DIGITS);
    }

    /**
     * On PostgreSQL, only their order shows that two columns have exchanged their names. The source's order yields no
     * text, so that such a table has the definition that release 0.4 computes.
     */
    private String columnOrder() {
        List<String> names = target.info().columns().stream().map(Column::name).toList();
        List<Integer> order =
                columns().stream().map(column -> names.indexOf(column.name())).toList();
        List<String> fields = source.columnNames();
        boolean isAsInSource = order.equals(mappings.stream()
                .map(mapping -> fields.indexOf(mapping.source().name()))
                .toList());
        return isAsInSource || !SetDialect.of(rows.dialect()).isPostgres() ? "" : order.toString();
    }

    public TableComparison comparison(KvClient db, Database database) {
        return new TableComparison(db, database, rows, indexOrder, (key, row, value) -> {
            try {
                return different(row, fields(value)).stream()
                        .findFirst()
                        .map(mapping -> "column " + mapping.target().name() + " differs");
            } catch (IllegalArgumentException e) {
                return Optional.of(String.valueOf(e.getMessage()));
            }
        });
    }

    /**
     * Returns the field for each of the {@link #mappings}.
     *
     * @throws IllegalArgumentException if the value was not written by the capture
     */
    public List<Object> fields(Bytes value) {
        Map<String, Object> json = Json.parseObject(value);
        List<Object> fields = new ArrayList<>(mappings.size());
        for (ColumnMapping mapping : mappings) {
            Object field = json.get(mapping.source().name());
            if (field == null) {
                throw new IllegalArgumentException(
                        "the value has no field " + mapping.source().name() + "; repair the capture");
            }
            fields.add(field);
        }
        return fields;
    }

    /** Returns the mappings whose columns do not hold their fields. */
    public List<ColumnMapping> different(KeyedTable.Row row, List<Object> fields) {
        return IntStream.range(0, mappings.size())
                .filter(i -> row.isOversized()
                        || !mappings.get(i)
                                .holds(row.columns().get(mappings.get(i).target()), fields.get(i)))
                .mapToObj(mappings::get)
                .toList();
    }

    /**
     * Returns a value for each of the {@link #columns}.
     *
     * @throws IllegalArgumentException if one does not fit
     */
    public List<Session.Value> values(Bytes key, List<Object> fields) {
        List<Session.Value> values = new ArrayList<>(rows.keys().decode(rows.dialect(), key));
        for (int i = values.size(); i < mappings.size(); i++) {
            values.add(mappings.get(i).convert(rows.dialect(), fields.get(i)));
        }
        return values;
    }

    public JobBlockedException blocked(Bytes key, String reason) {
        return new JobBlockedException(
                "key " + FieldNotes.shortened(key.utf8()) + " cannot be written to table " + name() + ": " + reason
                        + ". Change the table or the row; the follower then continues" + CopyPlan.regeneration("JOB"));
    }
}
