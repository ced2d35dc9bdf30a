package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.sync.Conversion;
import io.ratiskv.sync.internal.follow.SourceFit;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.ForeignKey;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.UniqueIndex;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Compares the tables of a set's target with those of its source, before any row is written. What must fail is a
 * problem, and what fails only for some values is a note.
 */
public final class CopyFit {
    /** No value in the store is this long, so LONGTEXT and LONGBLOB hold all. */
    private static final long UNREACHABLE_SIZE = 1L << 30;

    private CopyFit() {}

    public static void check(Session session, CopyPlan plan, SetupChecks checks) throws SQLException {
        for (CopiedTable table : plan.tables().values()) {
            session.dialect()
                    .overwriteDefects(session, table.name(), table.otherColumns())
                    .forEach(checks::add);
            table.notes().forEach(checks::note);
            table.mappings().forEach(mapping -> checkColumn(table, mapping, checks));
            checkUnwrittenColumns(table, checks);
            checkUniques(table, checks);
            for (String trigger : session.strings(
                    "SELECT DISTINCT trigger_name FROM information_schema.triggers WHERE event_object_schema = ?"
                            + " AND event_object_table = ? AND action_timing = 'BEFORE'"
                            + " AND event_manipulation <> 'DELETE' ORDER BY 1",
                    table.name().schema(),
                    table.name().name())) {
                checks.note("trigger " + trigger + " of table " + table.name() + " blocks the follower if it changes a"
                        + " copied column; drop it then, or list the table's columns without that one");
            }
        }
        plan.foreignKeys().forEach(key -> checkForeignKey(session, plan, key, checks));
        noteConstraints(plan, checks);
    }

    /** One note covers all tables, because a target that repeats the source's schema has hundreds of constraints. */
    private static void noteConstraints(CopyPlan plan, SetupChecks checks) {
        List<String> names = plan.tables().values().stream()
                .filter(table -> table.otherColumns().stream().anyMatch(column -> !column.nullable())
                        || table.target().constraints().uniques().size() > 1
                        || !table.target().constraints().foreignKeys().isEmpty())
                .map(table -> table.name().name())
                .toList();
        if (!names.isEmpty()) {
            checks.note(
                    "the tables " + FieldNotes.shortened(String.join(", ", names)) + " have NOT NULL columns, unique"
                            + " indexes or foreign keys besides their keys, which block the follower once the source relaxes"
                            + " or drops its own; remove them, or apply such migrations to the target first");
        }
    }

    private static void checkColumn(CopiedTable table, ColumnMapping mapping, SetupChecks checks) {
        Column source = mapping.source();
        Column target = mapping.target();
        String subject =
                CopiedTable.describe(table.source(), source, table.target().info(), target);
        Optional<String> sample = SourceFit.sample(source.kind());
        try {
            sample.ifPresent(text ->
                    mapping.convert(table.rows().dialect(), source.kind().toJson(text)));
        } catch (IllegalArgumentException e) {
            checks.add(subject + " cannot be copied (" + e.getMessage()
                    + "); use a type like the source's, or name the column in the job's setting exclude-columns");
            return;
        }
        if (hasLabels(target) && ColumnMapping.isArray(source)) {
            checks.add(subject
                    + " cannot hold an array; use a JSON column, or name it in the job's setting exclude-columns");
        } else if (hasLabels(target) && !target.type().equals(source.type())) {
            checks.note(subject + " blocks the follower if a value is not among its labels");
        }
        boolean isKey = table.key().contains(target);
        if (isKey && sample.filter(text -> !keepsKey(mapping, text)).isPresent()) {
            checks.add(subject + " would have another key; use a type like the source's");
        }
        int digits = ColumnMapping.digitsOf(source, table.source().product().equals("PostgreSQL"));
        if (ColumnMapping.concerns(Conversion.ROUND_TIMES, source, target)
                && digits > mapping.digits()
                && !mapping.conversions().contains(Conversion.ROUND_TIMES)) {
            checks.add(subject + " loses fractions of seconds; give the column the precision (" + digits + ")"
                    + (isKey ? "" : ", or add the conversion round-times"));
        }
        if (source.kind() == target.kind()
                && (isNarrower(source.size(), target.size()) || isNarrower(source.scale(), target.scale()))
                && source.kind() != Kind.INTEGER
                && source.kind() != Kind.UUID) {
            checks.note(subject + " blocks the follower if a value is too long or too precise");
        }
        if (!target.nullable()
                && (source.nullable() || mapping.conversions().contains(Conversion.ZERO_DATES_TO_NULL))) {
            checks.note(subject + " is NOT NULL, and blocks the follower if a value is or becomes NULL");
        }
        if (isKey && target.folds() && !source.folds()) {
            checks.note(subject + " blocks the follower if two keys differ only in case or accents; "
                    + table.rows().dialect().exactCollationRemedy(table.name(), target));
        }
    }

    private static boolean hasLabels(Column column) {
        return column.type().startsWith("enum(") || column.type().startsWith("set(");
    }

    private static boolean keepsKey(ColumnMapping mapping, String sample) {
        try {
            String text = mapping.source().kind().keyText(sample);
            return mapping.target().kind().keyText(text).equals(text);
        } catch (IllegalArgumentException e) {
            // The key has the canonical text, which can differ from the field.
            return false;
        }
    }

    private static boolean isNarrower(long source, long target) {
        return target != Column.UNLIMITED
                && target < UNREACHABLE_SIZE
                && (source == Column.UNLIMITED || source > target);
    }

    private static void checkUnwrittenColumns(CopiedTable table, SetupChecks checks) {
        for (Column column : table.target().info().columns()) {
            // The first value of MySQL's ENUM is its implicit default.
            if (!column.nullable()
                    && !column.hasDefault()
                    && !column.generated()
                    && !column.type().startsWith("enum(")
                    && sourceNames(table, List.of(column.name())).isEmpty()) {
                checks.add("column " + column.name() + " of table " + table.name() + " is NOT NULL and has no default,"
                        + " but no column of the source fills it, so the next new row blocks the follower; give it a default, allow NULL, or name its source in"
                        + " the job's settings");
            }
        }
    }

    private static void checkUniques(CopiedTable table, SetupChecks checks) {
        for (UniqueIndex index : table.target().constraints().uniques()) {
            List<String> columns = sourceNames(table, index.columns());
            boolean isImplied = table.source().constraints().uniques().stream()
                    // An index that is partial or invalid in the source does not hold for all rows.
                    .filter(other -> other.isPlain() || other.isPrimary() || !index.isPlain())
                    .anyMatch(other -> index.columns().isEmpty()
                            ? other.columns().isEmpty()
                            : !other.columns().isEmpty() && columns.containsAll(other.columns()));
            if (!isImplied && (index.columns().isEmpty() || !columns.isEmpty())) {
                checks.note(onlyTarget("unique index " + index.name(), table.name()));
            }
        }
    }

    private static void checkForeignKey(Session session, CopyPlan plan, ForeignKey key, SetupChecks checks) {
        Optional<CopiedTable> child = plan.table(key.child());
        Optional<CopiedTable> parent = plan.table(key.parent());
        boolean isImplied = child.isPresent()
                && parent.isPresent()
                && child.get().source().constraints().foreignKeys().stream()
                        .anyMatch(other -> other.parent()
                                        .name()
                                        .equals(parent.get().source().name())
                                && other.columns().equals(sourceNames(child.get(), key.columns())));
        if (child.isEmpty()
                && key.onDelete().changesChildren()
                && SetDialect.of(session.dialect()).isPostgres()) {
            checks.note("the foreign key " + key.name() + " deletes or changes rows of your own table " + key.child()
                    + " when the follower deletes a row of " + key.parent()
                    + "; to keep them, use ON DELETE NO ACTION");
        } else if (!isImplied) {
            checks.note(onlyTarget("foreign key " + key.name(), key.child()));
        }
    }

    private static String onlyTarget(String constraint, TableName table) {
        return "only the target has the " + constraint + " of table " + table + ", which blocks the follower if a state"
                + " of the source violates it";
    }

    /** Returns the sources of those of the target's columns that are written. */
    private static List<String> sourceNames(CopiedTable table, List<String> columns) {
        return columns.stream()
                .flatMap(name -> table.mappings().stream()
                        .filter(mapping -> mapping.target().name().equalsIgnoreCase(name)))
                .map(mapping -> mapping.source().name())
                .toList();
    }
}
