package io.ratiskv.sync.internal.row;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Converts between the columns of a row and a JSON object with a field for each of them. */
public record RowValues(Dialect dialect, List<Column> columns) {
    /**
     * Selects the listed columns of a table, or all if none is listed.
     *
     * @param isTarget whether the columns are written, which excludes generated ones, and unlisted ones of an unsupported type
     * @param problems receives the reasons why a column cannot be used
     */
    public static RowValues select(
            Dialect dialect, TableInfo table, List<String> listed, boolean isTarget, List<String> problems) {
        Set<Column> columns = new LinkedHashSet<>();
        if (listed.isEmpty()) {
            table.columns().stream()
                    .filter(column -> !(isTarget && (column.generated() || column.kind() == Kind.UNSUPPORTED)))
                    .forEach(columns::add);
        }
        for (String name : listed) {
            table.column(name)
                    .ifPresentOrElse(
                            columns::add,
                            () -> problems.add(
                                    "table " + table.name() + " has no column " + name
                                            + ", or the user has no privilege on it; add it, or remove it from the job's columns"));
        }
        for (Column column : columns) {
            String subject = "column " + column.name() + " of table " + table.name();
            if (column.kind() == Kind.UNSUPPORTED) {
                problems.add(subject + " has the unsupported type " + column.type()
                        + "; list the job's columns without it, or in a set, name it in the setting exclude-columns");
            } else if (isTarget && column.generated()) {
                problems.add(subject + " is generated; remove it from the job's columns");
            }
        }
        return new RowValues(dialect, List.copyOf(columns));
    }

    /** @param row the canonical text of each column that is not NULL */
    public Bytes encode(Map<Column, String> row) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Column column : columns) {
            String text = row.get(column);
            fields.put(
                    column.name(), text == null ? Json.Null.NULL : column.kind().toJson(text));
        }
        return Json.write(fields);
    }

    /**
     * Converts the result of {@code FieldMapping.read}.
     *
     * @throws IllegalArgumentException if a value does not fit its column
     */
    public Map<Column, Session.Value> decode(Map<Column, Object> fields) {
        Map<Column, Session.Value> values = new LinkedHashMap<>();
        for (Map.Entry<Column, Object> entry : fields.entrySet()) {
            Column column = entry.getKey();
            Object field = entry.getValue();
            if (field == Json.Null.NULL) {
                values.put(column, new Session.Value(column, null));
                continue;
            }
            String text;
            try {
                text = column.kind().fromJson(field);
            } catch (IllegalArgumentException e) {
                throw misfit(column, String.valueOf(e.getMessage()));
            }
            values.put(column, checked(dialect, column, text));
        }
        return values;
    }

    public static Session.Value checked(Dialect dialect, Column column, String canonical) {
        try {
            column.checkFits(canonical);
        } catch (IllegalArgumentException e) {
            throw misfit(column, String.valueOf(e.getMessage()));
        }
        Optional<String> defect = dialect.valueDefect(column, canonical);
        if (defect.isPresent()) {
            throw misfit(column, defect.get());
        }
        return new Session.Value(column, canonical);
    }

    public static IllegalArgumentException misfit(Column column, String reason) {
        return new IllegalArgumentException(
                "the value does not fit column " + column.name() + " of type " + column.type() + ": " + reason);
    }

    /** Changes whenever the columns or their types do. */
    public String definition() {
        return columns.stream()
                .map(column -> List.of(column.name(), column.type()))
                .toList()
                .toString();
    }
}
