package io.ratiskv.sync.internal.row;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Converts between the primary key of a row and its key in the store. The key is the prefix followed by the columns'
 * {@linkplain Kind#keyText texts}, separated by slashes. In these, {@code %}, {@code /} and control characters are
 * percent-encoded.
 */
public record RowKeys(String prefix, List<Column> columns) {
    private static final Pattern ESCAPE = Pattern.compile("%([0-7][0-9A-F])");

    /** Returns the reasons why these columns cannot be the key of a copied table. */
    public static List<String> defects(Dialect dialect, TableInfo table) {
        if (table.key().isEmpty()) {
            return List.of("table " + table.name() + " has no primary key; add one");
        }
        List<String> defects = new ArrayList<>();
        for (Column column : table.key()) {
            Optional<String> defect = (column.kind().isKeyKind() || column.isEnum())
                            && !column.type().startsWith("bit(")
                    ? dialect.keyDefect(column)
                    : Optional.of("use an integer, decimal, text, UUID, binary, enum, date or timestamp type");
            defect.ifPresent(reason -> defects.add("column " + column.name() + " of the primary key of table "
                    + table.name() + " has the unsupported type " + column.type() + ": " + reason));
        }
        return defects;
    }

    /** @throws IllegalArgumentException if the texts do not match the columns */
    public Bytes encode(List<String> texts) {
        if (texts.size() != columns.size()) {
            throw new IllegalArgumentException("it has " + texts.size() + " parts, but the primary key is " + names());
        }
        return encode(prefix, form(), texts);
    }

    public List<Kind> form() {
        return columns.stream().map(Column::kind).toList();
    }

    /** Returns whether a primary key with columns of these kinds can result in the key. */
    public static boolean hasForm(String prefix, List<Kind> form, Bytes key) {
        try {
            List<String> texts = split(prefix, key);
            return texts.size() == form.size() && encode(prefix, form, texts).equals(key);
        } catch (IllegalArgumentException e) {
            // A part is of another kind.
            return false;
        }
    }

    public static Bytes encode(String prefix, List<Kind> form, List<String> texts) {
        StringBuilder key = new StringBuilder(prefix);
        for (int i = 0; i < texts.size(); i++) {
            key.append(i == 0 ? "" : "/");
            form.get(i).keyText(texts.get(i)).chars().forEach(c -> {
                if (c == '%' || c == '/' || c < ' ' || c == 0x7f) {
                    key.append('%').append(HexFormat.of().withUpperCase().toHexDigits((byte) c));
                } else {
                    key.append((char) c);
                }
            });
        }
        return Bytes.of(key.toString());
    }

    /** @throws IllegalArgumentException if no row can have this key */
    public List<Session.Value> decode(Dialect dialect, Bytes key) {
        List<String> texts = texts(key);
        List<Session.Value> values = new ArrayList<>();
        for (int i = 0; i < texts.size(); i++) {
            values.add(RowValues.checked(dialect, columns.get(i), texts.get(i)));
        }
        return values;
    }

    /** @throws IllegalArgumentException if the key is not a result of {@link #encode} */
    List<String> texts(Bytes key) {
        List<String> texts = split(prefix, key);
        Bytes canonical = encode(texts);
        if (!canonical.equals(key)) {
            throw new IllegalArgumentException("a row with this primary key would have the key " + canonical.utf8());
        }
        return texts;
    }

    private static List<String> split(String prefix, Bytes key) {
        String[] parts = key.utf8().substring(prefix.length()).split("/", -1);
        for (int i = 0; i < parts.length; i++) {
            if (parts[i].indexOf('%') >= 0) {
                parts[i] = ESCAPE.matcher(parts[i])
                        .replaceAll(code ->
                                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 16))));
            }
        }
        return List.of(parts);
    }

    public boolean isValid(Dialect dialect, Bytes key) {
        return decodeIfValid(dialect, key).isPresent();
    }

    Optional<List<Session.Value>> decodeIfValid(Dialect dialect, Bytes key) {
        try {
            return Optional.of(decode(dialect, key));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public String names() {
        return columns.stream().map(Column::name).collect(Collectors.joining(", ", "(", ")"));
    }
}
