package io.ratiskv.sync.internal.sql;

import java.util.List;
import java.util.function.BiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Locates the scalars in a value of a PostgreSQL type that the database can silently change when it stores them.
 * A domain has the shape of its base type. A shape does not validate a literal, because the database does.
 */
public sealed interface TypeShape {
    /** Returns the literal with each scalar replaced. It keeps the notation of all that is not replaced. */
    String map(String literal, BiFunction<Scalar, String, String> replacement);

    /** A type without such scalars. */
    record Exact() implements TypeShape {
        @Override
        public String map(String literal, BiFunction<Scalar, String, String> replacement) {
            return literal;
        }
    }

    /**
     * @param type the type with its modifier, as the catalog quotes it
     * @param wideType a type that holds both the given and the stored value without a loss
     * @param kind how the texts of the wide type are compared
     */
    record Scalar(String type, String wideType, Kind kind, boolean isTime) implements TypeShape {
        @Override
        public String map(String literal, BiFunction<Scalar, String, String> replacement) {
            return replacement.apply(this, literal);
        }
    }

    /** An array with any number of dimensions. */
    record ArrayOf(TypeShape element) implements TypeShape {
        private static final String PIECE = "(?:" + Literals.QUOTED + "|[^\\s\"\\\\{},])";
        private static final Pattern ELEMENT = Pattern.compile(PIECE + "(?:\\s*+" + PIECE + ")*+", Pattern.DOTALL);

        @Override
        public String map(String literal, BiFunction<Scalar, String, String> replacement) {
            // The bounds of the dimensions can precede the first brace.
            int start = literal.indexOf('{');
            return start < 0
                    ? literal
                    : literal.substring(0, start)
                            + ELEMENT.matcher(literal.substring(start))
                                    .replaceAll(found -> Matcher.quoteReplacement(
                                            found.group().equalsIgnoreCase("NULL")
                                                    ? found.group()
                                                    : Literals.map(found.group(), false, element, replacement)));
        }
    }

    /** A composite type. */
    record RowOf(List<TypeShape> fields) implements TypeShape {
        private static final Pattern FIELD =
                Pattern.compile("[(,]((?:" + Literals.QUOTED + "|[^\"\\\\,)])*+)", Pattern.DOTALL);

        @Override
        public String map(String literal, BiFunction<Scalar, String, String> replacement) {
            StringBuilder result = new StringBuilder();
            Matcher found = FIELD.matcher(literal);
            int end = 0;
            for (int i = 0; i < fields.size() && found.find(); i++) {
                result.append(literal, end, found.start(1))
                        .append(Literals.map(found.group(1), true, fields.get(i), replacement));
                end = found.end();
            }
            return result.append(literal, end, literal.length()).toString();
        }
    }

    /** A range or a multirange. */
    record RangeOf(TypeShape bound) implements TypeShape {
        private static final String BOUND = "((?:" + Literals.QUOTED + "|[^\"\\\\,)\\]])*+)";
        private static final Pattern RANGE =
                Pattern.compile("([\\[(])" + BOUND + "(?:," + BOUND + ")?", Pattern.DOTALL);

        @Override
        public String map(String literal, BiFunction<Scalar, String, String> replacement) {
            return RANGE.matcher(literal)
                    .replaceAll(found -> Matcher.quoteReplacement(
                            found.group(3) == null
                                    ? found.group()
                                    : found.group(1) + Literals.map(found.group(2), true, bound, replacement) + ","
                                            + Literals.map(found.group(3), true, bound, replacement)));
        }
    }
}
