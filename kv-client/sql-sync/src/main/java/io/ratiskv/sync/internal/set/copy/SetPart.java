package io.ratiskv.sync.internal.set.copy;

import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.settings.TableSelection;
import java.util.List;
import java.util.Map;

/**
 * A table of a set, or one of its columns, named as in the source.
 *
 * @param column empty for the whole table
 */
public record SetPart(String table, String column) {
    public static SetPart whole(String table) {
        return new SetPart(table, "");
    }

    /** Returns whether the set has this, although it may not be current. */
    public boolean isIn(Map<String, SourceTable> sources, List<Omission> omissions) {
        SourceTable source = sources.get(table);
        return source != null
                && (column.isEmpty()
                        ? omissions.stream()
                                .noneMatch(omission -> omission.isTableGone()
                                        && omission.table().equals(table))
                        : source.columnNames().contains(column));
    }

    public boolean isExcludedBy(TableSelection tables, Map<String, List<String>> listedColumns) {
        return column.isEmpty()
                ? !tables.wouldSelect(table)
                : TableSelection.matchesAny(tables.excludedColumnsOf(table), column)
                        || TableSelection.setting(listedColumns, table)
                                .filter(listed ->
                                        TableSelection.find(listed, column).isEmpty())
                                .isPresent();
    }
}
