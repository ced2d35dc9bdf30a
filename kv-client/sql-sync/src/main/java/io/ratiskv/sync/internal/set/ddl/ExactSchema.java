package io.ratiskv.sync.internal.set.ddl;

import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.set.copy.ColumnMapping;
import io.ratiskv.sync.internal.set.copy.CopiedTable;
import io.ratiskv.sync.internal.settings.FollowSetSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Chooses the types and constraints of {@link ExactTable}s, which depend on each other through their foreign keys. Those
 * have no actions: the follower writes their effects anyway, and an action can only block it.
 */
final class ExactSchema {
    /** A foreign key of the source between followed columns. */
    private record Reference(
            ForeignKey key,
            ExactTable child,
            List<DdlColumn> columns,
            ExactTable parent,
            List<DdlColumn> parentColumns) {
        /** The source then accepts a child that differs from its parent in case or accents, and the target does not. */
        boolean folds() {
            return parentColumns.stream().anyMatch(column -> column.source.folds());
        }
    }

    private final Session session;
    private final Dialect dialect;
    private final SetDialect product;
    private final FollowSetSettings follow;
    private final SchemaCatalog catalog;
    private final Map<String, ExactTable> tables;
    private final Set<DdlTable> existing;
    final List<String> notes = new ArrayList<>();

    ExactSchema(
            Session session,
            FollowSetSettings follow,
            SchemaCatalog catalog,
            Map<String, ExactTable> tables,
            Set<DdlTable> existing) {
        this.session = session;
        this.dialect = session.dialect();
        this.product = SetDialect.of(dialect);
        this.follow = follow;
        this.catalog = catalog;
        this.tables = tables;
        this.existing = existing;
    }

    /** Completes the tables, and returns the statements that add their foreign keys. */
    List<String> plan() throws SQLException {
        List<Reference> references = references();
        chooseTypes(references);
        tables.values().forEach(ExactTable::addUniques);
        List<String> foreignKeys = new ArrayList<>();
        for (Reference reference : references) {
            foreignKey(reference).ifPresent(foreignKeys::add);
        }
        return foreignKeys;
    }

    private List<Reference> references() {
        List<Reference> references = new ArrayList<>();
        for (ExactTable child : tables.values()) {
            for (ForeignKey key : child.source.constraints().foreignKeys()) {
                ExactTable parent = tables.get(key.parent().name());
                Optional<List<DdlColumn>> columns = child.columns(key.columns());
                Optional<List<DdlColumn>> referenced =
                        parent == null ? Optional.empty() : parent.columns(key.parentColumns());
                if (parent != null && columns.isPresent() && referenced.isPresent()) {
                    references.add(new Reference(key, child, columns.get(), parent, referenced.get()));
                } else {
                    child.notes.add(leftOut(key, "the job does not follow its parent or all its columns"));
                }
            }
        }
        return references;
    }

    /** MySQL and MariaDB need the same type on both sides of a foreign key, and an index on each. */
    private void chooseTypes(List<Reference> references) {
        if (!product.isPostgres()) {
            propagate(references, ExactSchema::alignRequirements);
        }
        for (ExactTable table : tables.values()) {
            for (DdlColumn column : table.columns) {
                column.type = product.isPostgres()
                        ? ExactTypes.onPostgres(column)
                        : ExactTypes.onMysql(column, product.product());
            }
            table.fitKey();
        }
        if (!product.isPostgres()) {
            List<Reference> tooLong = references.stream()
                    .filter(reference -> !reference.folds() && !reference.child.fitsIndex(reference.columns))
                    .toList();
            propagate(tooLong, ExactSchema::shortenToParent);
        }
    }

    /** Applies a rule to each child and parent column until it changes none. Every rule changes them in one direction. */
    private static void propagate(List<Reference> references, BiPredicate<DdlColumn, DdlColumn> rule) {
        boolean hasChanged = true;
        while (hasChanged) {
            hasChanged = false;
            for (Reference reference : references) {
                for (int i = 0; i < reference.columns.size(); i++) {
                    hasChanged |= rule.test(reference.columns.get(i), reference.parentColumns.get(i));
                }
            }
        }
    }

    private static boolean alignRequirements(DdlColumn child, DdlColumn parent) {
        boolean becomesKeyLike = parent.isKeyLike && !child.isKeyLike;
        child.isKeyLike |= parent.isKeyLike;
        boolean widens = child.source.kind() == Kind.INTEGER
                && parent.source.kind() == Kind.INTEGER
                && child.bits != parent.bits;
        if (widens) {
            child.bits = Math.max(child.bits, parent.bits);
            parent.bits = child.bits;
        }
        return becomesKeyLike || widens;
    }

    /** A child has only values of its parent. */
    private static boolean shortenToParent(DdlColumn child, DdlColumn parent) {
        boolean shortens = child.type.isVariable()
                && child.type.storage() == parent.type.storage()
                && child.type.bytes() > parent.type.bytes();
        if (shortens) {
            child.type = parent.type;
        }
        return shortens;
    }

    /** Returns the statement that adds the foreign key, or notes why there is none. */
    private Optional<String> foreignKey(Reference reference) throws SQLException {
        ExactTable child = reference.child;
        Optional<List<DdlColumn>> order = reference.parent.referable(reference.parentColumns);
        List<DdlColumn> referenced = order.orElse(reference.parentColumns);
        List<DdlColumn> columns = referenced.stream()
                .map(column -> reference.columns.get(reference.parentColumns.indexOf(column)))
                .toList();
        Map<DdlColumn, Column> actual = new HashMap<>();
        String obstacle;
        try {
            actual.putAll(actualColumns(child, columns));
            actual.putAll(actualColumns(reference.parent, referenced));
            obstacle = order.isEmpty() || !hasIndex(reference.parent, referenced, actual)
                    ? "its parent has no unique index on exactly these whole columns"
                    : obstacle(child, columns, referenced, actual);
        } catch (JobBlockedException e) {
            obstacle = "an existing table does not fit: " + e.getMessage();
        }
        if (existing.contains(child) && hasForeignKey(reference, namesOf(columns, actual))) {
            return Optional.empty();
        }
        if (!obstacle.isEmpty()) {
            notes.add(leftOut(reference.key, obstacle));
            return Optional.empty();
        }
        child.index(columns);
        String statement = "ALTER TABLE " + dialect.quote(child.name) + " ADD CONSTRAINT "
                + dialect.quote(child.constraintName(columns, "foreign " + reference.key.name())) + " FOREIGN KEY ("
                + quoted(namesOf(columns, actual)) + ") REFERENCES " + dialect.quote(reference.parent.name) + " ("
                + quoted(namesOf(referenced, actual)) + ")";
        if (reference.folds()) {
            notes.add(leftOut(
                    reference.key,
                    "the source ignores case or accents in it; if children always equal their parents exactly, run "
                            + statement));
        } else if (existing.contains(child)) {
            notes.add(leftOut(
                    reference.key, "the table exists; once the follower has loaded the parent, run " + statement));
        } else {
            return Optional.of(statement);
        }
        return Optional.empty();
    }

    /** Returns why the target would reject a foreign key, or a state of the source under it; empty if it would not. */
    private String obstacle(
            ExactTable child, List<DdlColumn> columns, List<DdlColumn> referenced, Map<DdlColumn, Column> actual) {
        if (IntStream.range(0, columns.size())
                .anyMatch(i -> !family(columns.get(i), actual).equals(family(referenced.get(i), actual)))) {
            return "its columns have other types or collations than those of its parent";
        }
        if (IntStream.range(0, columns.size())
                .anyMatch(i -> columns.get(i).mergesValues()
                        || (referenced.get(i).losesZeroDates()
                                && !columns.get(i).losesZeroDates()))) {
            return "a conversion changes its values";
        }
        return product.isPostgres() || child.fitsIndex(columns) ? "" : "its values can be too long for an index";
    }

    private String family(DdlColumn column, Map<DdlColumn, Column> actual) {
        Column found = actual.get(column);
        String type = found == null ? column.type.sql() : found.type();
        return product.isPostgres()
                ? ExactTypes.postgresFamily(type)
                : ExactTypes.mysqlFamily(type) + (found != null && found.folds() ? " folding" : "");
    }

    /** Returns the columns as an existing table has them, and none for a new table. */
    private Map<DdlColumn, Column> actualColumns(ExactTable table, List<DdlColumn> columns) throws SQLException {
        Map<DdlColumn, Column> actual = new HashMap<>();
        if (existing.contains(table)) {
            CopiedTable copied =
                    CopiedTable.of(dialect, follow, table.source, catalog.table(session, table.name.name()));
            for (DdlColumn column : columns) {
                actual.put(
                        column,
                        copied.mappings().stream()
                                .filter(mapping -> mapping.source().equals(column.source))
                                .map(ColumnMapping::target)
                                .findFirst()
                                .orElseThrow(() -> new JobBlockedException("no column takes " + column)));
            }
        }
        return actual;
    }

    private boolean hasIndex(ExactTable parent, List<DdlColumn> columns, Map<DdlColumn, Column> actual)
            throws SQLException {
        return !existing.contains(parent)
                || catalog.table(session, parent.name.name()).constraints().uniques().stream()
                        .anyMatch(index -> index.isPlain() && index.columns().equals(namesOf(columns, actual)));
    }

    private boolean hasForeignKey(Reference reference, List<String> columns) throws SQLException {
        return catalog.table(session, reference.child.name.name()).constraints().foreignKeys().stream()
                .anyMatch(key -> key.parent().equals(reference.parent.name)
                        && Set.copyOf(key.columns()).equals(Set.copyOf(columns)));
    }

    private static List<String> namesOf(List<DdlColumn> columns, Map<DdlColumn, Column> actual) {
        return columns.stream()
                .map(column -> Optional.ofNullable(actual.get(column))
                        .map(Column::name)
                        .orElse(column.name))
                .toList();
    }

    private String quoted(List<String> names) {
        return names.stream().map(dialect::quote).collect(Collectors.joining(", "));
    }

    private static String leftOut(ForeignKey key, String reason) {
        return "the foreign key " + key.name() + " of table " + key.child().name() + " is left out, because " + reason;
    }
}
