package io.ratiskv.sync.internal.sql;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Converts between PostgreSQL's notation of an array and a JSON array. */
public final class ArrayText {
    private static final Pattern NUMERIC_TYPE = Pattern.compile("(smallint|integer|bigint|numeric|real|double pre).*");
    private static final Pattern TOKEN = Pattern.compile("[{},]|\"(?:[^\"\\\\]++|\\\\.)*+\"|[^{},\"]+", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)", Pattern.DOTALL);

    private ArrayText() {}

    /**
     * @param type the type of the array, which determines whether its elements are numbers, booleans or strings
     * @throws IllegalArgumentException if the array does not start at index 1
     */
    public static Object toJson(String text, String type) {
        return typed(parse(text), type);
    }

    private static Object typed(Object element, String type) {
        if (element instanceof List<?> elements) {
            return elements.stream().map(inner -> typed(inner, type)).toList();
        }
        if (!(element instanceof String text)) {
            return element;
        }
        if (type.startsWith("boolean")) {
            return text.equals("t");
        }
        return NUMERIC_TYPE.matcher(type).matches() && Kind.isFinite(text) ? new Json.Numeral(text) : text;
    }

    /** @throws IllegalArgumentException if the value is not an array */
    public static String fromJson(Object json) {
        if (!(json instanceof List<?> elements)) {
            throw new IllegalArgumentException("the document is not an array");
        }
        return elements.stream().map(ArrayText::element).collect(Collectors.joining(",", "{", "}"));
    }

    private static String element(Object json) {
        if (json instanceof List<?>) {
            return fromJson(json);
        }
        String text = json instanceof String string ? string : Json.write(json).utf8();
        return json == Json.Null.NULL ? "NULL" : Literals.quote(text);
    }

    /** Returns whether an array and a JSON value have the same elements, without converting one into the other. */
    public static boolean hasElements(String text, Object json) {
        return isSame(parse(text), json);
    }

    private static boolean isSame(Object element, Object json) {
        if (element instanceof List<?> left) {
            return json instanceof List<?> right
                    && left.size() == right.size()
                    && IntStream.range(0, left.size()).allMatch(i -> isSame(left.get(i), right.get(i)));
        }
        if (!(element instanceof String text)) {
            return json == Json.Null.NULL;
        }
        if (json instanceof Boolean flag) {
            return text.equals(flag ? "t" : "f");
        }
        return json instanceof Json.Numeral ? ValueComparison.holds(Kind.DECIMAL, text, json) : text.equals(json);
    }

    /** Returns nested lists of strings and nulls. */
    private static Object parse(String text) {
        if (!text.startsWith("{")) {
            throw new IllegalArgumentException("the array does not start at index 1, which JSON cannot express");
        }
        Deque<List<Object>> open = new ArrayDeque<>();
        for (Matcher token = TOKEN.matcher(text); token.find(); ) {
            String found = token.group();
            if (found.equals("{")) {
                open.push(new ArrayList<>());
            } else if (found.equals("}")) {
                List<Object> closed = open.pop();
                if (open.isEmpty()) {
                    return closed;
                }
                open.element().add(closed);
            } else if (found.startsWith("\"")) {
                open.element()
                        .add(ESCAPE.matcher(found.substring(1, found.length() - 1))
                                .replaceAll("$1"));
            } else if (!found.equals(",")) {
                open.element().add(found.equals("NULL") ? Json.Null.NULL : found);
            }
        }
        throw new IllegalArgumentException("it is not an array");
    }
}
