package io.ratiskv.sync.internal.set.capture;

import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Incarnation;
import io.ratiskv.sync.internal.sql.SchemaVersions;
import io.ratiskv.sync.internal.sql.SetDialect;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Determines what a migration can have changed in a table's keys without a change record. Rows and values count as
 * changed unless the catalog shows that they are not.
 *
 * @param triggersBefore see {@link SetPlan#triggerStamps}
 */
record TableChange(CapturedTable before, String triggersBefore, CapturedTable after, String triggersAfter) {
    private static final String PLAIN_TEXT = "text|character varying(\\(\\d+\\))?";

    /** Returns the captured columns that are new, gone or may have other values; empty if any row may differ. */
    Optional<Set<String>> columns(Database database) throws SQLException {
        Incarnation old = before.definition().incarnation();
        Incarnation now = after.definition().incarnation();
        if (!old.created().equals(now.created())
                || !before.rows().keys().names().equals(after.rows().keys().names())) {
            return Optional.empty();
        }
        // A truncation gives the table new storage too. It fires a trigger, but that of a partition does not.
        boolean isRewritten = !old.equals(now)
                && after.definition().versions().values().stream().anyMatch(column -> !column.isPartitioned());
        boolean keepsRows = (triggersAfter.equals(triggersBefore) && (old.equals(now) || isRewritten))
                || hasOnlyEmptyNewPartitions(database);
        Map<String, Column> earlier =
                before.rows().values().columns().stream().collect(Collectors.toMap(Column::name, column -> column));
        Set<String> changed = new TreeSet<>(earlier.keySet());
        for (Column column : after.rows().values().columns()) {
            Column namesake = earlier.get(column.name());
            if (namesake != null && keepsValues(namesake, column, isRewritten)) {
                changed.remove(column.name());
            } else {
                changed.add(column.name());
            }
        }
        return keepsRows && after.info().key().stream().map(Column::name).noneMatch(changed::contains)
                ? Optional.of(changed)
                : Optional.empty();
    }

    private boolean keepsValues(Column old, Column now, boolean isRewritten) {
        List<String> layout = after.definition().layout();
        if (!SetDialect.of(after.rows().dialect()).isPostgres()) {
            return old.equals(now) && layout.containsAll(before.definition().layout());
        }
        SchemaVersions.ColumnVersion was = before.definition().versions().get(old.name());
        SchemaVersions.ColumnVersion is = after.definition().versions().get(now.name());
        if (was == null
                || is == null
                || was.number() != is.number()
                || (isRewritten && (!was.equals(is) || now.generated()))) {
            return false;
        }
        // The stored bytes are the same, so only another type or label can give them another text.
        return (old.type().matches(PLAIN_TEXT) && now.type().matches(PLAIN_TEXT))
                || (old.typeId() == now.typeId()
                        && old.kind() == now.kind()
                        && before.definition().layout().stream()
                                .filter(part -> part.startsWith(was.number() + " "))
                                .allMatch(layout::contains));
    }

    /**
     * Returns whether the table has only gained partitions that are empty now. No pass has written their rows, because it
     * would have seen the change of the schema, and their triggers record all later ones.
     */
    private boolean hasOnlyEmptyNewPartitions(Database database) throws SQLException {
        if (!SetDialect.of(after.rows().dialect()).isPostgres()
                || !Set.copyOf(List.of(triggersAfter.split(","))).containsAll(List.of(triggersBefore.split(",")))) {
            return false;
        }
        return database.transaction(session -> {
            TableHolds.limitLockWaits(session);
            try {
                return SchemaVersions.hasOnlyEmptyNewPartitions(
                        session,
                        after.info().name(),
                        before.definition().incarnation(),
                        after.definition().incarnation());
            } catch (SQLException e) {
                if (!TableHolds.isContention(e)) {
                    throw e;
                }
                session.connection().rollback();
                return false;
            }
        });
    }
}
