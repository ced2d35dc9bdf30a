package io.ratiskv.sync.internal.sql;

import java.util.function.BiFunction;

/** The quoting of the items in PostgreSQL's literals of arrays, composite types and ranges. */
final class Literals {
    /** A regular expression for text in quotes, or for one escaped character. An unclosed quote takes the rest. */
    static final String QUOTED = "\"(?:[^\"\\\\]++|\\\\.)*+\"?|\\\\.";

    private Literals() {}

    /**
     * Applies {@link TypeShape#map} to an item. An empty one stands for NULL or a missing bound.
     *
     * @param doublesQuotes whether two quotes within quotes stand for one, which they do not in an array
     */
    static String map(
            String item,
            boolean doublesQuotes,
            TypeShape shape,
            BiFunction<TypeShape.Scalar, String, String> replacement) {
        if (item.isEmpty()) {
            return item;
        }
        String text = unquote(item, doublesQuotes);
        String mapped = shape.map(text, replacement);
        return mapped.equals(text) ? item : quote(mapped);
    }

    static String quote(String text) {
        return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    private static String unquote(String item, boolean doublesQuotes) {
        StringBuilder text = new StringBuilder();
        boolean isQuoted = false;
        int next = 0;
        while (next < item.length()) {
            char c = item.charAt(next++);
            if (next < item.length()
                    && (c == '\\' || (c == '"' && isQuoted && doublesQuotes && item.charAt(next) == '"'))) {
                text.append(item.charAt(next++));
            } else if (c == '"') {
                isQuoted = !isQuoted;
            } else {
                text.append(c);
            }
        }
        return text.toString();
    }
}
