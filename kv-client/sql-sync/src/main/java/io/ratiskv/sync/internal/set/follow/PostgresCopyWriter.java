package io.ratiskv.sync.internal.set.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.set.copy.CopyPlan;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Writes all edits with one statement, which has a data-modifying CTE for each table and type. PostgreSQL checks
 * foreign keys and fires their cascades at the end of a statement, so they see only the final state, whatever their
 * cycles. Edits that do not fit into memory are collected in a temporary table.
 *
 * <p>A unique index that is not deferrable is checked for each row. If that fails, the conflicting updates are tried
 * one by one, and those that exchange values become a deletion and an insertion.
 */
final class PostgresCopyWriter extends CopyWriter {
    private static final String STAGE = "pg_temp.kv_stage";
    private static final Set<String> UNIQUE_VIOLATIONS = Set.of("23505", "23P01");
    private static final String FOREIGN_KEY_VIOLATION = "23503";

    /**
     * The edits of one table and type.
     *
     * @param query has a row for each, whose column {@code v} is a JSON array of its values
     */
    private record Part(CopiedTable table, RowEdit.Type type, String query, List<Object> parameters) {}

    private final List<Part> staged = new ArrayList<>();
    private final Map<List<Object>, Integer> stageNumbers = new HashMap<>();
    private final Map<Bytes, RowEdit> uniqueUpdates = new LinkedHashMap<>();
    private long uniqueUpdateBytes;
    private boolean hasStage;

    PostgresCopyWriter(Session session, CopyPlan plan) {
        super(session, plan);
    }

    /** The transaction can write further parts of its step, each with a writer of its own. */
    @Override
    void write(RowsToWrite rows) throws SQLException {
        super.write(rows);
        if (hasStage) {
            session.execute("DROP TABLE " + STAGE);
        }
    }

    @Override
    void spill(List<RowEdit> some) throws SQLException {
        if (!hasStage) {
            hasStage = true;
            session.execute("CREATE TEMPORARY TABLE kv_stage (part int, key text, v jsonb, PRIMARY KEY (part, key))"
                    + " ON COMMIT DROP");
        }
        for (List<RowEdit> group : RowEdit.grouped(withoutUniqueUpdates(some))) {
            RowEdit first = group.get(0);
            int number = stageNumbers.computeIfAbsent(List.of(first.table(), first.type()), any -> {
                staged.add(new Part(
                        first.table(),
                        first.type(),
                        "SELECT v FROM " + STAGE + " WHERE part = " + staged.size(),
                        List.of()));
                return staged.size() - 1;
            });
            // A key can be too long for an index.
            session.update(
                    "INSERT INTO " + STAGE + " SELECT " + number
                            + ", encode(sha256(convert_to(e ->> 0, 'UTF8')), 'hex'),"
                            + " e -> 1 FROM jsonb_array_elements(CAST(? AS jsonb)) e ON CONFLICT DO NOTHING",
                    Json.write(group.stream()
                                    .map(edit -> List.of(edit.key().utf8(), texts(edit)))
                                    .toList())
                            .utf8());
        }
    }

    /** Sets aside as many of the updates that can conflict as fit into memory, and returns the other edits. */
    private List<RowEdit> withoutUniqueUpdates(List<RowEdit> edits) {
        List<RowEdit> others = new ArrayList<>();
        for (RowEdit edit : edits) {
            if (uniqueUpdates.containsKey(edit.key())) {
                continue;
            }
            if (edit.type() == RowEdit.Type.UNIQUE_UPDATE && uniqueUpdateBytes < MEMORY_BYTES_MAX) {
                uniqueUpdates.put(edit.key(), edit);
                uniqueUpdateBytes += edit.bytes();
            } else {
                others.add(edit);
            }
        }
        return others;
    }

    @Override
    void finish(List<RowEdit> rest, RowsToWrite all) throws SQLException {
        List<Part> parts;
        if (isLarge()) {
            spill(rest);
            session.execute("ANALYZE " + STAGE);
            parts = staged;
        } else {
            parts = parts(withoutUniqueUpdates(rest));
        }
        List<RowEdit> updates = List.copyOf(uniqueUpdates.values());
        if (updates.isEmpty()) {
            run(parts);
            return;
        }
        Optional<SQLException> violation = attempt(same -> run(parts, updates));
        if (isUniqueViolation(violation)) {
            // Deleted rows free their values, unless children that are yet to be updated refer to them.
            attempt(same -> run(parts.stream()
                    .filter(part -> part.type() == RowEdit.Type.DELETE)
                    .toList()));
            // On its own, an update would fire its cascades before the children have their final state.
            Map<Boolean, List<RowEdit>> byCascade = updates.stream()
                    .collect(Collectors.partitioningBy(update -> plan.foreignKeys().stream()
                            .anyMatch(key -> key.parent().equals(update.table().name()) && actsOnUpdates(key))));
            List<RowEdit> unordered = new ArrayList<>(updateInAnyOrder(byCascade.getOrDefault(false, List.of())));
            unordered.addAll(byCascade.getOrDefault(true, List.of()));
            violation = attempt(same -> run(parts, unordered));
            if (isUniqueViolation(violation) && !unordered.isEmpty()) {
                replace(parts, unordered, violation.orElseThrow());
                return;
            }
        }
        if (violation.isPresent()) {
            throw violation.get();
        }
    }

    private static boolean isUniqueViolation(Optional<SQLException> violation) {
        return violation
                .filter(e -> UNIQUE_VIOLATIONS.contains(e.getSQLState()))
                .isPresent();
    }

    private void replace(List<Part> parts, List<RowEdit> updates, SQLException conflict) throws SQLException {
        List<RowEdit> edits = new ArrayList<>();
        Set<CopiedTable> kept = new LinkedHashSet<>();
        for (RowEdit update : updates) {
            if (isReplaceable(update.table())) {
                edits.add(update.as(RowEdit.Type.DELETE));
                edits.add(update.as(RowEdit.Type.INSERT));
            } else {
                edits.add(update);
                kept.add(update.table());
            }
        }
        Optional<SQLException> violation = attempt(same -> run(parts, edits));
        if (violation.isEmpty()) {
            return;
        }
        if (kept.isEmpty() && isUniqueViolation(violation)) {
            // The order is not the cause: the final state violates the index.
            throw violation.get();
        }
        throw new JobBlockedException(
                "the target has no order in which it accepts changes of unique values: " + Dialect.message(conflict)
                        + ". It keeps its last consistent state. If only the target has this index, drop it; otherwise "
                        + remedy(updates, conflict),
                conflict);
    }

    /** The cascade of another table's foreign key would delete or change rows that the follower cannot check. */
    private boolean isReplaceable(CopiedTable table) {
        return table.isWhollyWritten()
                && plan.foreignKeys().stream()
                        .noneMatch(key -> key.parent().equals(table.name())
                                && key.onDelete().changesChildren()
                                && plan.table(key.child()).isEmpty());
    }

    private String remedy(List<RowEdit> updates, SQLException conflict) {
        Dialect dialect = session.dialect();
        for (RowEdit update : updates) {
            for (UniqueIndex index : update.table().target().constraints().uniques()) {
                if (!Dialect.message(conflict).contains('"' + index.name() + '"')) {
                    continue;
                }
                List<ForeignKey> references = plan.foreignKeys().stream()
                        .filter(key -> key.parent().equals(update.table().name()))
                        .toList();
                // PostgreSQL can defer neither a partial or expression index, nor one that a foreign key uses.
                if (!index.isPlain()
                        || references.stream()
                                .anyMatch(key -> Set.copyOf(key.parentColumns()).equals(Set.copyOf(index.columns())))) {
                    return withoutActions(update.table(), references);
                }
                String table = session.name(update.table().name());
                String name = dialect.quote(index.name());
                return "run ALTER TABLE " + table + " DROP CONSTRAINT IF EXISTS " + name + "; DROP INDEX IF EXISTS "
                        + session.name(update.table().name().sibling(index.name())) + "; ALTER TABLE " + table
                        + " ADD CONSTRAINT " + name + " UNIQUE ("
                        + index.columns().stream().map(dialect::quote).collect(Collectors.joining(", "))
                        + ") DEFERRABLE";
            }
        }
        return "replace it with a DEFERRABLE constraint, or drop it, since the source enforces it";
    }

    private static String withoutActions(CopiedTable table, List<ForeignKey> references) {
        return table.isWhollyWritten() && !references.isEmpty()
                ? "define these foreign keys with NO ACTION for updates and deletions: "
                        + references.stream()
                                .map(key -> key.name() + " of table " + key.child())
                                .collect(Collectors.joining(", "))
                : "drop it too, since the source enforces it";
    }

    private static List<Part> parts(List<RowEdit> edits) {
        return RowEdit.grouped(edits).stream()
                .map(group -> new Part(
                        group.get(0).table(),
                        group.get(0).type(),
                        "SELECT v FROM jsonb_array_elements(CAST(? AS jsonb)) v",
                        List.of(Json.write(group.stream()
                                        .map(PostgresCopyWriter::texts)
                                        .toList())
                                .utf8())))
                .toList();
    }

    private static List<Object> texts(RowEdit edit) {
        List<Object> texts = new ArrayList<>();
        for (Session.Value value : edit.values()) {
            String canonical = value.canonical();
            texts.add(canonical == null ? Json.Null.NULL : value.column().postgresInput(canonical));
        }
        return texts;
    }

    private void run(List<Part> parts, List<RowEdit> further) throws SQLException {
        run(Stream.concat(parts.stream(), parts(further).stream()).toList());
    }

    private void run(List<Part> unordered) throws SQLException {
        if (unordered.isEmpty()) {
            return;
        }
        List<Part> parts =
                unordered.stream().sorted(Comparator.comparing(Part::type)).toList();
        List<ForeignKey> cascades = cascades(parts);
        List<String> expressions = new ArrayList<>();
        List<Object> parameters = new ArrayList<>();
        Map<CopiedTable, Integer> previous = new HashMap<>();
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            Integer earlier = previous.put(part.table(), i);
            // The order of CTEs is undefined unless one reads another.
            String condition = earlier == null ? "TRUE" : "(SELECT COUNT(*) FROM e" + earlier + ") >= 0";
            expressions.add("e" + i + " AS (" + statement(part, condition) + " RETURNING "
                    + returned(part.table(), cascades) + ")");
            parameters.addAll(part.parameters());
        }
        String harmful = IntStream.range(0, cascades.size())
                .mapToObj(i -> " WHEN " + hasSurvivors(cascades.get(i), parts) + " THEN " + (i + 1))
                .collect(Collectors.joining());
        long found = session.number(
                "WITH " + String.join(", ", expressions) + " SELECT CASE WHEN FALSE THEN 0" + harmful + " ELSE 0 END",
                parameters.toArray());
        if (found > 0) {
            ForeignKey key = cascades.get((int) found - 1);
            throw new SQLException(
                    "foreign key " + key.name() + " would delete or change rows of table " + key.child()
                            + " that the source has kept; remove the foreign key, or its actions",
                    FOREIGN_KEY_VIOLATION);
        }
    }

    private String statement(Part part, String condition) {
        Dialect dialect = session.dialect();
        CopiedTable table = part.table();
        String name = session.name(table.name());
        String rows = " (" + part.query() + ") s WHERE " + condition;
        String match = table.key().stream()
                .map(column -> " AND t." + dialect.quote(column.name()) + " = " + value(table, column))
                .collect(Collectors.joining());
        return switch (part.type()) {
            case DELETE -> "DELETE FROM " + name + " t USING" + rows + match;
            case UPDATE, UNIQUE_UPDATE ->
                "UPDATE " + name + " t SET "
                        + table.otherColumns().stream()
                                .map(column -> dialect.quote(column.name()) + " = " + value(table, column))
                                .collect(Collectors.joining(", "))
                        + " FROM" + rows + match;
            case INSERT ->
                "INSERT INTO " + name + " AS t (" + dialect.names(table.columns()) + ") OVERRIDING SYSTEM VALUE SELECT "
                        + table.columns().stream()
                                .map(column -> value(table, column))
                                .collect(Collectors.joining(", "))
                        + " FROM" + rows;
        };
    }

    /** The type comes from format_type, which quotes it. What the cast truncates is found when the row is read back. */
    private static String value(CopiedTable table, Column column) {
        return "CAST(s.v ->> " + table.columns().indexOf(column) + " AS " + column.type() + ")";
    }

    /** Returns the foreign keys between the copied tables that can act on the parts. */
    private List<ForeignKey> cascades(List<Part> parts) {
        Set<TableName> edited = parts.stream().map(part -> part.table().name()).collect(Collectors.toSet());
        return plan.foreignKeys().stream()
                .filter(key -> edited.contains(key.parent())
                        && !removedValues(key, parts).isEmpty()
                        && plan.table(key.child()).isPresent())
                .toList();
    }

    /** The follower never updates the columns of a row's key. */
    private boolean actsOnUpdates(ForeignKey key) {
        return key.onUpdate().changesChildren()
                && plan.table(key.parent())
                        .filter(parent -> !keyNames(parent).containsAll(key.parentColumns()))
                        .isPresent();
    }

    /**
     * Returns the query for the parent's values whose removal makes the foreign key act; empty if there can be none.
     */
    private String removedValues(ForeignKey key, List<Part> parts) {
        List<String> queries = new ArrayList<>();
        if (key.onDelete().changesChildren()) {
            queries.add(
                    select(parts, key.parent(), key.parentColumns(), EnumSet.of(RowEdit.Type.DELETE), " UNION ALL "));
        }
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            if (part.type() == RowEdit.Type.UNIQUE_UPDATE
                    && part.table().name().equals(key.parent())
                    && actsOnUpdates(key)) {
                String before = list("t.", key.parentColumns());
                queries.add("SELECT " + before + " FROM " + session.name(key.parent()) + " t JOIN e" + i + " e USING ("
                        + list("", keyNames(part.table())) + ") WHERE ROW(" + before + ") IS NOT NULL AND ROW(" + before
                        + ") IS DISTINCT FROM ROW(" + list("e.", key.parentColumns()) + ")");
            }
        }
        queries.removeIf(String::isEmpty);
        return String.join(" UNION ALL ", queries);
    }

    private String returned(CopiedTable table, List<ForeignKey> cascades) {
        Set<String> names = new LinkedHashSet<>(keyNames(table));
        for (ForeignKey key : cascades) {
            names.addAll(key.child().equals(table.name()) ? key.columns() : List.of());
            names.addAll(key.parent().equals(table.name()) ? key.parentColumns() : List.of());
        }
        return list("t.", names);
    }

    /**
     * Returns the condition that a child of a removed value remains after the statement. The statement itself sees the
     * tables as they were before it. Set operations take linear time whatever the planner estimates.
     */
    private String hasSurvivors(ForeignKey key, List<Part> parts) {
        String deleted = "(" + removedValues(key, parts) + ")";
        List<String> childKey = keyNames(plan.table(key.child()).orElseThrow());
        String edited =
                select(parts, key.child(), childKey, EnumSet.complementOf(EnumSet.of(RowEdit.Type.INSERT)), " EXCEPT ");
        String written = select(
                parts,
                key.child(),
                key.columns(),
                EnumSet.complementOf(EnumSet.of(RowEdit.Type.DELETE)),
                " UNION ALL ");
        String untouched = "EXISTS (SELECT " + list("", childKey) + " FROM " + session.name(key.child()) + " WHERE ("
                + list("", key.columns()) + ") IN " + deleted + (edited.isEmpty() ? "" : " EXCEPT " + edited) + ")";
        return written.isEmpty() ? untouched : untouched + " OR EXISTS ((" + written + ") INTERSECT " + deleted + ")";
    }

    private String select(
            List<Part> parts, TableName table, List<String> columns, Set<RowEdit.Type> types, String operator) {
        return IntStream.range(0, parts.size())
                .filter(i -> parts.get(i).table().name().equals(table)
                        && types.contains(parts.get(i).type()))
                .mapToObj(i -> "SELECT " + list("", columns) + " FROM e" + i + " WHERE ROW(" + list("", columns)
                        + ") IS NOT NULL")
                .collect(Collectors.joining(operator));
    }

    private static List<String> keyNames(CopiedTable table) {
        return table.key().stream().map(Column::name).toList();
    }

    private String list(String prefix, Collection<String> columns) {
        return columns.stream()
                .map(name -> prefix + session.dialect().quote(name))
                .collect(Collectors.joining(", "));
    }
}
