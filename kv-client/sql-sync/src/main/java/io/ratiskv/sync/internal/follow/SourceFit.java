package io.ratiskv.sync.internal.follow;

import io.ratiskv.sync.internal.capture.SourceSchema;
import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Compares a follower's table with the schema of its capture. */
public final class SourceFit {
    /** If a column rejects the sample of a kind, it rejects all values of that kind, or nearly all. */
    private static final Map<Kind, String> SAMPLES = Map.of(
            Kind.INTEGER, "0",
            Kind.DECIMAL, "0",
            Kind.FLOAT, "0.0",
            Kind.DOUBLE, "0.0",
            Kind.BOOLEAN, "true",
            Kind.UUID, "a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11",
            Kind.DATE, "2000-01-01",
            Kind.TIME, "10:00:00",
            Kind.TIMESTAMP, "2000-01-01T10:00:00",
            Kind.INSTANT, "2000-01-01T10:00:00Z");

    private SourceFit() {}

    /** Returns the canonical text of a typical value; empty if the kind has none. */
    public static Optional<String> sample(Kind kind) {
        return Optional.ofNullable(SAMPLES.get(kind));
    }

    /** Returns the ways in which the table would take the capture's data without an error, but with another meaning. */
    public static List<String> reinterpretations(FieldMapping mapping, SourceSchema source) {
        List<String> problems = new ArrayList<>();
        Optional<String> order = keyDefect(mapping, source);
        order.ifPresent(problems::add);
        for (Column column : mapping.columns()) {
            boolean isKey = mapping.key().contains(column);
            sourceOf(column, mapping, source)
                    .filter(field -> (field.kind() == Kind.BINARY) != (column.kind() == Kind.BINARY))
                    .filter(field -> isKey ? order.isEmpty() : !mapping.base64().contains(column))
                    .ifPresent(field -> problems.add(describe(column, mapping, field, source)
                            + (field.kind() == Kind.BINARY
                                    ? ", which is binary; use a binary type"
                                    : ", which is not binary; use a type like the source's"
                                            + (field.kind() == Kind.UUID ? ", or CHAR(36)" : ""))
                            + (isKey || field.kind() == Kind.UUID
                                    ? ""
                                    : ", or if the text is meant to be Base64, list the column in the job's setting"
                                            + " base64")));
        }
        return problems;
    }

    private static Optional<String> keyDefect(FieldMapping mapping, SourceSchema source) {
        FollowSettings settings = mapping.rules().settings();
        List<String> parts = FieldMapping.namesOf(source.keyAfter(settings.prefix()));
        List<String> columns = mapping.key().stream().map(Column::name).toList();
        String both = "capture " + source.capture() + " has the key " + parts + ", but the follower's key in table "
                + mapping.table().name() + " is " + columns;
        if (columns.isEmpty()) {
            return Optional.empty();
        }
        if (parts.size() != columns.size()) {
            return Optional.of(both + "; give the table the source's primary key");
        }
        Map<String, String> partOfColumn = FieldNames.match(parts, columns).fieldOfColumn();
        boolean isSwapped = partOfColumn.entrySet().stream()
                .anyMatch(pair -> columns.indexOf(pair.getKey()) != parts.indexOf(pair.getValue()));
        boolean isGuessed =
                columns.size() - partOfColumn.size() > 1 && settings.key().isEmpty();
        return isSwapped || isGuessed
                ? Optional.of(both + "; set the job's key to these columns in the source's order")
                : Optional.empty();
    }

    /** Returns the columns that reject every value of their fields, except NULL. */
    public static List<String> misfits(Dialect dialect, FieldMapping mapping, SourceSchema source) {
        List<String> problems = new ArrayList<>();
        for (Column column : mapping.columns()) {
            Optional<SourceSchema.Field> field = sourceOf(column, mapping, source);
            String sample = field.map(found -> SAMPLES.get(found.kind())).orElse("");
            if (field.isEmpty() || sample.isEmpty()) {
                continue;
            }
            Kind kind = field.get().kind();
            UnaryOperator<String> conversion = mapping.key().contains(column)
                    ? column.kind()::canonical
                    : text -> column.kind().fromJson(kind.toJson(text));
            try {
                RowValues.checked(dialect, column, conversion.apply(sample));
            } catch (IllegalArgumentException e) {
                problems.add(describe(column, mapping, field.get(), source) + ", whose values it cannot hold ("
                        + e.getMessage() + "); use a type like the source's");
            }
        }
        return problems;
    }

    private static Optional<SourceSchema.Field> sourceOf(Column column, FieldMapping mapping, SourceSchema source) {
        int part = mapping.key().indexOf(column);
        return part < 0
                ? Optional.ofNullable(mapping.sources().get(column))
                : source.keyAfter(mapping.rules().settings().prefix()).stream()
                        .skip(part)
                        .findFirst();
    }

    private static String describe(Column column, FieldMapping mapping, SourceSchema.Field field, SourceSchema source) {
        return "column " + column.name() + " of table " + mapping.table().name() + " has the type " + column.type()
                + ", but is filled from column " + field.name() + " of capture " + source.capture();
    }
}
