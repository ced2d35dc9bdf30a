package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.set.ColumnHistory;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.CaptureSetSettings;
import io.ratiskv.sync.internal.settings.TableSelection;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Constraints;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.SetTrigger;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One table of a captured set.
 *
 * @param info its key is that of the rows in the store, which need not be the primary key
 * @param notes name the columns that are withheld, and why
 */
record CapturedTable(
        String tag,
        SchemaCatalog.Table definition,
        TableInfo info,
        KeyedTable rows,
        ColumnHistory history,
        List<String> notes) {
    private static final int STAMP_DIGITS = 32;

    /**
     * @param published the table's description in the store, if it has one
     * @throws JobBlockedException with all reasons why the table cannot be captured
     */
    static CapturedTable of(
            Dialect dialect, CaptureSetSettings settings, SchemaCatalog.Table table, @Nullable SourceTable published) {
        TableInfo found = table.info();
        String name = found.name().name();
        List<String> problems = new ArrayList<>(found.defects());
        List<Column> key = key(table, TableSelection.setting(settings.keys(), name), problems);
        TableInfo info = new TableInfo(found.name(), found.columns(), key, List.of(), List.of());
        if (!key.isEmpty()) {
            problems.addAll(RowKeys.defects(dialect, info));
        }
        List<String> all = found.columns().stream().map(Column::name).toList();
        List<String> keyNames = key.stream().map(Column::name).toList();
        ColumnHistory history =
                published == null ? ColumnHistory.NONE : published.history().after(published.columnNames(), all);
        List<String> notes = new ArrayList<>();
        Set<String> excluded = history.resolve(settings.tables(), name, all, keyNames, problems, notes);
        List<String> listed = TableSelection.setting(settings.columns(), name)
                .map(names -> Stream.concat(
                        keyNames.stream(), names.stream().filter(column -> !isDropped(column, all, history))))
                .orElse(all.stream())
                .filter(column ->
                        !excluded.contains(TableSelection.find(all, column).orElse(column)))
                .toList();
        RowValues values = RowValues.select(dialect, info, listed, false, problems);
        JobBlockedException.throwIfAny(problems);
        values.columns().stream()
                .filter(Column::hasObjectIds)
                .forEach(column -> notes.add("column " + column.name() + " of table " + name
                        + " has object ids, which are captured as numbers, without their large objects"));
        List<String> omitted = found.columns().stream()
                .filter(column -> !values.columns().contains(column))
                .map(Column::name)
                .toList();
        RowKeys keys = new RowKeys(new SetKeys(settings.prefix()).folder(name), key);
        return new CapturedTable(
                SetChanges.tagOf(name),
                table,
                info,
                new KeyedTable(info.name(), keys, values),
                new ColumnHistory(omitted, history.former()),
                notes);
    }

    /** A listed column that may have been renamed is not left out, because its followers would miss the new name. */
    private static boolean isDropped(String column, List<String> existing, ColumnHistory history) {
        List<ColumnHistory.Former> namesakes = history.former().stream()
                .filter(former -> former.name().equalsIgnoreCase(column))
                .toList();
        return TableSelection.find(existing, column).isEmpty()
                && !namesakes.isEmpty()
                && namesakes.stream().allMatch(former -> former.successors().isEmpty());
    }

    private static List<Column> key(SchemaCatalog.Table table, Optional<List<String>> wanted, List<String> problems) {
        TableInfo info = table.info();
        Optional<Set<Column>> columns = wanted.map(names -> Set.copyOf(columns(info, names)));
        for (UniqueIndex index : table.constraints().uniques()) {
            List<Column> key = columns(info, index.columns());
            if ((index.isPlain() || index.isPrimary())
                    && key.size() == index.columns().size()
                    && key.stream().noneMatch(Column::nullable)
                    && wanted.map(List::size).orElse(key.size()) == key.size()
                    && columns.map(Set.copyOf(key)::equals).orElse(true)) {
                return key;
            }
        }
        problems.add(
                wanted.isPresent()
                        ? "the job's key " + wanted.get() + " is not a unique index of table " + info.name()
                                + " whose columns are NOT NULL; correct it, or add such an index"
                        : "table " + info.name() + " has neither a primary key nor a unique index whose columns are"
                                + " NOT NULL; add one, or exclude the table");
        return List.of();
    }

    private static List<Column> columns(TableInfo info, List<String> names) {
        return names.stream().flatMap(name -> info.column(name).stream()).toList();
    }

    String name() {
        return info.name().name();
    }

    /** Returns the columns that the job has captured, and still would if the table had them. */
    List<String> lostSince(SourceTable published, CaptureSetSettings settings) {
        Optional<List<String>> listed = TableSelection.setting(settings.columns(), name());
        return Stream.concat(published.lost().stream(), published.columnNames().stream())
                .filter(column ->
                        info.columns().stream().noneMatch(found -> found.name().equals(column)))
                .filter(column -> listed.isEmpty()
                        || TableSelection.find(listed.get(), column).isPresent())
                .toList();
    }

    /** Returns whether this may be another table under a new name, whose columns have not been published under it. */
    boolean mayBeRenamed(@Nullable SourceTable published) {
        return published == null
                || (!published.created().equals(definition.incarnation().created())
                        && !rows.values().columns().stream()
                                .map(Column::name)
                                .allMatch(published.columnNames()::contains));
    }

    SetTrigger.Subject subject() {
        return new SetTrigger.Subject(tag, info, definition.constraints().foreignKeys());
    }

    /** Returns whether a row that a snapshot lacks is really absent, and not hidden by a change of the table. */
    boolean isIntactIn(Session snapshot) throws SQLException {
        return !snapshot.dialect().isRewritten(snapshot, info.name())
                && snapshot.dialect().incarnation(snapshot, info.name()).equals(definition.incarnation());
    }

    /**
     * @param set the tables of the set, by name
     * @param triggerStamp see {@link SetTrigger.Found#stamp}
     * @param storage see {@link SourceTable#storage}
     */
    SourceTable describe(Map<String, CapturedTable> set, String triggerStamp, String storage) {
        List<ForeignKey> foreignKeys = new ArrayList<>();
        for (ForeignKey key : definition.constraints().foreignKeys()) {
            CapturedTable parent = set.get(key.parent().name());
            if (parent != null
                    && key.isValid()
                    && parent.info().name().equals(key.parent())
                    && captures(key.columns())
                    && parent.captures(key.parentColumns())) {
                foreignKeys.add(new ForeignKey(
                        key.name(),
                        new TableName("", name()),
                        key.columns(),
                        new TableName("", parent.name()),
                        key.parentColumns(),
                        key.onDelete(),
                        key.onUpdate()));
            }
        }
        return new SourceTable(
                name(),
                SetDialect.of(rows.dialect()).product(),
                rows.values().columns().stream().map(SourceTable::published).toList(),
                info.key().stream().map(Column::name).toList(),
                new Constraints(
                        definition.constraints().uniques().stream()
                                .filter(index -> captures(index.columns()))
                                .toList(),
                        foreignKeys),
                definition.incarnation().created(),
                Digests.of(
                        rows.keys().names()
                                + rows.values().definition()
                                + definition.layout()
                                + definition.incarnation()
                                + triggerStamp,
                        STAMP_DIGITS),
                history,
                List.of(),
                storage);
    }

    private boolean captures(List<String> names) {
        List<Column> found = columns(info, names);
        return found.size() == names.size() && rows.values().columns().containsAll(found);
    }
}
