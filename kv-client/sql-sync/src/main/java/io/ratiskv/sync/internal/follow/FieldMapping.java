package io.ratiskv.sync.internal.follow;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.capture.SourceSchema;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.row.FieldNames;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.row.NumericText;
import io.ratiskv.sync.internal.settings.FollowSettings;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Json;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.TableInfo;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Assigns the fields of a follower's values to its columns, and rejects whatever would be lost or reinterpreted.
 *
 * @param columns the columns that the follower writes
 * @param key those of them that come from the key; empty for a queue
 * @param required the columns that need a field
 * @param base64 the columns that the job declares as Base64
 * @param sources the capture's field for each column that it is known to fill
 */
public record FieldMapping(
        Rules rules,
        TableInfo table,
        List<Column> columns,
        List<Column> key,
        Set<Column> required,
        Set<Column> base64,
        Map<Column, SourceSchema.Field> sources) {

    /** @param source the capture's schema, if it is known */
    public record Rules(FollowSettings settings, Optional<SourceSchema> source, FieldNotes notes) {}

    /** @param problems receives the reasons why the table does not fit the settings or the source */
    public static FieldMapping of(
            Rules rules, TableInfo table, List<Column> columns, List<Column> key, List<String> problems) {
        FollowSettings settings = rules.settings();
        Set<Column> required = new HashSet<>(settings.columns().isEmpty() ? List.of() : columns);
        key.forEach(required::remove);
        required.removeAll(named("optional", settings.optional(), table, columns, problems));
        FieldMapping mapping = new FieldMapping(
                rules,
                table,
                columns,
                key,
                required,
                named("base64", settings.base64(), table, columns, problems),
                rules.source().map(source -> sources(settings, source, table)).orElse(Map.of()));
        rules.notes().concern(List.of(table.columns(), rules.source()));
        settings.ignored().forEach(field -> rules.notes().add(FieldNotes.Topic.IGNORED, field));
        columns.stream()
                .filter(Column::hasObjectIds)
                .forEach(column -> rules.notes().addSentence(column.objectIdsNote(table.name())));
        rules.source().ifPresent(source -> {
            try {
                mapping.assign(namesOf(source.fields()));
            } catch (IllegalArgumentException e) {
                problems.add("the values of capture " + source.capture() + " do not fit table " + table.name() + ": "
                        + e.getMessage());
            }
        });
        return mapping;
    }

    private static Set<Column> named(
            String setting, List<String> names, TableInfo table, List<Column> columns, List<String> problems) {
        Set<Column> found = new HashSet<>();
        for (String name : names) {
            table.column(name)
                    .filter(columns::contains)
                    .ifPresentOrElse(
                            found::add,
                            () -> problems.add("the job's setting " + setting + " lists " + name
                                    + ", which is not one of the columns that it writes in table " + table.name()
                                    + "; correct the name, or remove it"));
        }
        return found;
    }

    private static Map<Column, SourceSchema.Field> sources(
            FollowSettings settings, SourceSchema source, TableInfo table) {
        Map<String, SourceSchema.Field> byName =
                source.fields().stream().collect(Collectors.toMap(SourceSchema.Field::name, field -> field));
        FieldNames names = match(settings, byName.keySet(), table);
        Map<Column, SourceSchema.Field> sources = new HashMap<>();
        for (Column column : table.columns()) {
            Optional.ofNullable(names.fieldOfColumn().get(column.name()))
                    .map(byName::get)
                    .ifPresent(field -> sources.put(column, field));
        }
        return sources;
    }

    static List<String> namesOf(List<SourceSchema.Field> fields) {
        return fields.stream().map(SourceSchema.Field::name).toList();
    }

    /** All columns take part, so that the field of a column that is not written does not go to a similar one. */
    private static FieldNames match(FollowSettings settings, Collection<String> fields, TableInfo table) {
        return FieldNames.match(
                fields.stream()
                        .filter(field -> !settings.ignored().contains(field))
                        .toList(),
                table.columns().stream().map(Column::name).toList());
    }

    /**
     * Returns the JSON value of each column that has a field, in the order of the columns.
     *
     * @throws IllegalArgumentException if the JSON is not an object, or its fields do not fit the columns
     */
    public Map<Column, Object> read(Bytes json) {
        Map<String, Object> fields = Json.parseObject(json);
        Map<Column, Object> values = new LinkedHashMap<>();
        assign(fields.keySet()).forEach((column, name) -> {
            Object value = fields.getOrDefault(name, Json.Null.NULL);
            if (value != Json.Null.NULL && isEncodingUnknown(column)) {
                throw new IllegalArgumentException(unknownEncoding(column));
            }
            if (value instanceof String text && losesNotation(column, text)) {
                throw new IllegalArgumentException("column " + column.name() + " of type " + column.type()
                        + " would turn a text into a number and lose its notation, such as leading zeros; use a text"
                        + " column");
            }
            values.put(column, value);
        });
        return values;
    }

    /** Returns the columns that have a field in a value, whether or not it fits; none if that is not an object. */
    public Set<Column> filledBy(Bytes json) {
        return fieldsOf(json).keySet();
    }

    /** Like {@link #read}, but does not check the value. */
    public Map<Column, Object> fieldsOf(Bytes json) {
        Map<String, Object> fields = fieldsByName(json);
        Map<String, String> names =
                match(rules.settings(), fields.keySet(), table).fieldOfColumn();
        Map<Column, Object> values = new LinkedHashMap<>();
        for (Column column : columns) {
            Optional.ofNullable(names.get(column.name()))
                    .map(fields::get)
                    .ifPresent(field -> values.put(column, field));
        }
        return values;
    }

    /** Returns the fields of a value that the capture no longer has; none if its schema is not known. */
    public List<Object> lostFieldsOf(Bytes json) {
        return rules.source()
                .map(source -> namesOf(source.fields()))
                .map(current -> fieldsByName(json).entrySet().stream()
                        .filter(field -> !current.contains(field.getKey()))
                        .map(Map.Entry::getValue)
                        .toList())
                .orElse(List.of());
    }

    private static Map<String, Object> fieldsByName(Bytes json) {
        try {
            return Json.parseObject(json);
        } catch (IllegalArgumentException e) {
            // Reading the value reports this, with its key.
            return Map.of();
        }
    }

    /** A string that no capture describes as text may be a decimal, for which JSON has no other exact form. */
    private boolean losesNotation(Column column, String text) {
        SourceSchema.Field source = sources.get(column);
        return NumericText.losesNotation(column.kind(), text, source != null && source.kind() == Kind.TEXT);
    }

    /** A binary part of the key is hexadecimal there, and its field must agree with it. */
    boolean isEncodingUnknown(Column column) {
        return column.kind() == Kind.BINARY
                && !base64.contains(column)
                && !key.contains(column)
                && !sources.containsKey(column);
    }

    static String unknownEncoding(Column column) {
        return "column " + column.name() + " is binary, and no capture describes its field; if that is Base64, list the"
                + " column in the job's setting base64, and otherwise use a text column";
    }

    private Map<Column, String> assign(Collection<String> fields) {
        FieldNames names = match(rules.settings(), fields, table);
        Map<Column, String> assigned = new LinkedHashMap<>();
        List<String> unfilled = new ArrayList<>();
        for (Column column : columns) {
            String field = names.fieldOfColumn().get(column.name());
            List<String> candidates = names.ambiguous().get(column.name());
            if (field != null) {
                assigned.put(column, field);
            } else if (candidates != null) {
                throw new IllegalArgumentException("it is ambiguous whether column " + column.name() + " is meant by "
                        + list(candidates) + "; name a column exactly like its field, or list a field in the job's"
                        + " setting ignore");
            } else if (required.contains(column)) {
                unfilled.add(column.name());
            }
        }
        for (Column column : table.columns()) {
            if (column.kind() == Kind.UNSUPPORTED
                    && !column.generated()
                    && rules.settings().columns().isEmpty()
                    && names.fieldOfColumn().containsKey(column.name())) {
                throw new IllegalArgumentException("column " + column.name() + " has the unsupported type "
                        + column.type() + "; list its field in the job's setting ignore");
            }
        }
        Set<String> used = new HashSet<>(assigned.values());
        List<String> unused = fields.stream()
                .filter(field ->
                        !used.contains(field) && !rules.settings().ignored().contains(field))
                .toList();
        boolean isQueue = !rules.settings().queue().isEmpty();
        if (isQueue && assigned.isEmpty()) {
            throw new IllegalArgumentException("none of its fields is named like a column");
        }
        if (!unfilled.isEmpty()) {
            throw new IllegalArgumentException("no field fills the listed " + plural("column", unfilled)
                    + (unused.isEmpty() ? "" : ", and no column takes the " + plural("field", unused))
                    + "; correct the names, or list the column in the job's setting optional");
        }
        if (isQueue && !unused.isEmpty()) {
            throw new IllegalArgumentException("no column takes the " + plural("field", unused)
                    + "; add a column, or list the field in the job's setting ignore");
        }
        unused.forEach(field -> rules.notes().add(FieldNotes.Topic.IGNORED, field));
        return assigned;
    }

    private static String plural(String noun, List<String> names) {
        return noun + (names.size() == 1 ? " " : "s ") + list(names);
    }

    private static String list(List<String> names) {
        return FieldNotes.shortened(String.join(", ", names));
    }

    /**
     * Checks the columns that no value can fill.
     *
     * @param predictsNulls whether to find the columns that reject their default, which writing a row shows better
     */
    public void check(SetupChecks checks, boolean predictsNulls) throws SQLException {
        boolean isDescribed = rules.source().isPresent();
        for (Column column : table.columns()) {
            boolean isWritten = columns.contains(column);
            if (isWritten && !isDescribed && isEncodingUnknown(column)) {
                // A column that is not listed may be the application's; only a value with its field shows otherwise.
                if (rules.settings().columns().isEmpty()) {
                    checks.note("unless only the application writes it, " + unknownEncoding(column));
                } else {
                    checks.add(unknownEncoding(column));
                }
            }
            boolean isFilled = key.contains(column) || (isWritten && (!isDescribed || sources.containsKey(column)));
            // The first value of MySQL's ENUM is its implicit default.
            boolean needsValue = !column.nullable()
                    && !column.hasDefault()
                    && !column.generated()
                    && !column.type().startsWith("enum(");
            if (predictsNulls && needsValue && !isFilled && !checks.hasTriggerBeforeInsert(table.name())) {
                checks.add("column " + column.name() + " of table " + table.name()
                        + " is NOT NULL and has no default, but "
                        + (isWritten ? "the capture has no field for it" : "is not one of the job's columns")
                        + "; give it a default, or allow NULL");
            }
        }
    }
}
