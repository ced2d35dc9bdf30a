package io.ratiskv.cli.bulk;

import io.ratiskv.cli.text.JsonValue;
import io.ratiskv.client.Bytes;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Maps a row of named fields to a key and a value.
 *
 * @param prefix added to every key
 * @param keyFields the fields that are joined to form the rest of the key; never empty
 * @param separator placed between the key fields
 * @param valueField the field to use as the value; if empty, the whole row is stored as JSON
 */
public record KeyMapping(String prefix, List<String> keyFields, String separator, Optional<String> valueField)
        implements RowMapper {
    /** Pseudo-field for the name of a row within an object of rows. */
    public static final String NAME_OF_ROW = "@name";

    /** The fields that each row must have. */
    Set<String> fields() {
        Set<String> fields = new LinkedHashSet<>(keyFields);
        fields.remove(NAME_OF_ROW);
        valueField.ifPresent(fields::add);
        return fields;
    }

    @Override
    public Optional<SourceRow> map(JsonValue row, Optional<String> name, long line) throws BadRowException {
        return map(row, name, line, UnaryOperator.identity());
    }

    /** Maps a row, and applies {@code keyText} to the text of each key field. */
    Optional<SourceRow> map(JsonValue row, Optional<String> name, long line, UnaryOperator<String> keyText)
            throws BadRowException {
        if (name.isPresent() && fields().isEmpty() && !(row instanceof JsonValue.Document)) {
            // A flat map of names to values.
            return Optional.of(new SourceRow(Bytes.of(prefix + name.get()), Bytes.of(text(row)), line));
        }
        if (!(row instanceof JsonValue.Document document)) {
            throw new BadRowException(
                    line,
                    name.map(field -> "'" + field + "' is " + shortened(row)
                                    + ", not a row with named fields; is the whole"
                                    + " object one row (--format jsonl), or are these settings (--format map)?")
                            .orElse("a row must be a JSON object with named fields, is " + shortened(row)));
        }
        StringBuilder key = new StringBuilder(prefix);
        String between = "";
        for (String field : keyFields) {
            key.append(between).append(keyPart(document, field, name, line, keyText));
            between = separator;
        }
        JsonValue value = document;
        if (valueField.isPresent()) {
            value = document.fields().get(valueField.get());
            if (value == null) {
                throw noField(document, valueField.get(), line);
            }
        }
        return Optional.of(new SourceRow(Bytes.of(key.toString()), Bytes.of(text(value)), line));
    }

    private static String text(JsonValue value) {
        return value instanceof JsonValue.Text string ? string.text() : value.compact();
    }

    private static String keyPart(
            JsonValue.Document row, String field, Optional<String> name, long line, UnaryOperator<String> keyText)
            throws BadRowException {
        JsonValue part = row.fields().get(field);
        if (part == null && field.equals(NAME_OF_ROW) && name.isPresent()) {
            return name.get();
        }
        if (part == null) {
            throw noField(row, field, line);
        }
        String text = part instanceof JsonValue.Text string
                ? keyText.apply(string.text())
                : part instanceof JsonValue.Numeral number ? number.digits() : "";
        if (text.isEmpty()) {
            throw new BadRowException(
                    line,
                    "field '" + field + "' must be a non-empty string or a number to be part of the key, but is "
                            + shortened(part));
        }
        return text;
    }

    private static BadRowException noField(JsonValue.Document row, String field, long line) {
        return new BadRowException(
                line,
                "there is no field '" + field + "'; the row has "
                        + String.join(", ", row.fields().keySet()));
    }

    private static String shortened(JsonValue value) {
        String text = value.compact();
        return text.length() <= 40 ? text : text.substring(0, 40) + "…";
    }
}
