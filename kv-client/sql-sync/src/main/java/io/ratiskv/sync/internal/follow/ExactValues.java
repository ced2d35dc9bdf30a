package io.ratiskv.sync.internal.follow;

import static java.util.Objects.requireNonNull;

import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.sql.ArrayText;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TypeShape;
import io.ratiskv.sync.internal.sql.ValueComparison;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Decides for both kinds of follower whether a column holds a value exactly, where only PostgreSQL knows the column's
 * type. There is one rule: the database converts each scalar of the value to its declared type, and to a wider type
 * that loses nothing, and both results must be equal. The notation does not matter, nor how the scalar is nested in
 * domains, arrays, composite types and ranges.
 *
 * <p>A batch of rows takes one query for each type of scalar, and none if the table has no {@link TypeShape}.
 *
 * @param roundsTimes whether times and intervals may be rounded to the precision of their type
 */
public record ExactValues(Map<Column, TypeShape> shapes, boolean roundsTimes) {
    public static final String ROUNDED = "the database would round a number";

    private static final Pattern NUMBER = Pattern.compile("\\s*+[+-]?(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?\\s*+");

    /** The texts of one parameter, which is an array, in the column {@code given}, with their {@code place}s. */
    private static final String GIVEN = "unnest(CAST(CAST(? AS text) AS text[])) WITH ORDINALITY u (given, place)";

    /**
     * How the database reads a scalar. The input of {@code money} depends on {@code lc_monetary}, and skips what it
     * does not expect, so it takes 12.34 for 1234 in some locales, and 1,5 for 15 in others.
     */
    private enum Reading {
        DIRECT,
        /** A number, which is cast to money and written in the notation of the locale. */
        NUMBER_AS_MONEY,
        /** An amount of money, which must be exactly the text that the database writes for it. */
        AMOUNT
    }

    private record Conversion(TypeShape.Scalar scalar, Reading reading) {
        static Conversion of(TypeShape.Scalar scalar, String text) {
            if (!scalar.type().equals("money")) {
                return new Conversion(scalar, Reading.DIRECT);
            }
            return new Conversion(scalar, NUMBER.matcher(text).matches() ? Reading.NUMBER_AS_MONEY : Reading.AMOUNT);
        }

        /** Selects the given and the stored text, and unless they are the same, both as the wide type. */
        String query() {
            String wide = reading == Reading.AMOUNT ? "text" : scalar.wideType();
            String input = reading == Reading.NUMBER_AS_MONEY ? "CAST(given AS numeric)" : "given";
            // The types come from the catalog, which quotes them.
            return "SELECT given, shown, CASE WHEN shown <> given THEN format('%s', CAST(given AS " + wide + ")) END,"
                    + " CASE WHEN shown <> given THEN format('%s', CAST(stored AS " + wide + ")) END, place FROM "
                    + GIVEN
                    + ", LATERAL (SELECT CAST(" + input + " AS " + scalar.type() + ") AS stored) s,"
                    + " LATERAL (SELECT format('%s', stored) AS shown) t";
        }

        Outcome outcome(String given, String shown, String wideGiven, String wideStored) {
            Kind kind = scalar.kind();
            boolean isFloat = kind == Kind.FLOAT || kind == Kind.DOUBLE;
            if (reading == Reading.AMOUNT) {
                return new Refused("the text is neither a plain number, such as 1234.5, nor an amount exactly as the"
                        + " database writes it; the database would read it as " + shown);
            }
            if (isFloat
                    ? ValueComparison.holds(kind, kind.canonical(wideStored), wideGiven.strip())
                    : ValueComparison.holds(kind, wideStored, wideGiven)) {
                return new Accepted(reading == Reading.NUMBER_AS_MONEY ? shown : given);
            }
            return new Refused(
                    isFloat || kind == Kind.DECIMAL
                            ? ROUNDED
                            : "the database would store another value as " + scalar.type());
        }
    }

    private sealed interface Outcome {}

    /** @param input the text from which the database reads the same value */
    private record Accepted(String input) implements Outcome {}

    private record Refused(String reason) implements Outcome {}

    /** The database's decisions about a batch of values. */
    public final class Checked {
        private final Map<Conversion, Map<String, Outcome>> outcomes = new HashMap<>();

        private Checked() {}

        /**
         * Returns the parameter that writes a value of the batch.
         *
         * @throws IllegalArgumentException if the column cannot hold the value exactly
         */
        public Session.Value parameter(Session.Value value) {
            String text = value.canonical();
            if (text == null || shapes.isEmpty()) {
                return value;
            }
            return switch (outcome(value.column(), text)) {
                case Accepted(String input) -> new Session.Value(value.column(), input);
                case Refused(String reason) -> throw RowValues.misfit(value.column(), reason);
            };
        }

        private Outcome outcome(Column column, String text) {
            TypeShape shape = shapes.get(column);
            List<Refused> refusals = new ArrayList<>();
            String input = shape == null
                    ? text
                    : shape.map(text, (scalar, given) -> {
                        if (!isChecked(scalar)) {
                            return given;
                        }
                        Map<String, Outcome> ofType = requireNonNull(outcomes.get(Conversion.of(scalar, given)));
                        return switch (requireNonNull(ofType.get(given))) {
                            case Accepted accepted -> accepted.input();
                            case Refused refused -> {
                                refusals.add(refused);
                                yield given;
                            }
                        };
                    });
            return refusals.isEmpty() ? new Accepted(input) : refusals.getFirst();
        }
    }

    private boolean isChecked(TypeShape.Scalar scalar) {
        return !(roundsTimes && scalar.isTime());
    }

    /** @throws SQLException with a {@linkplain Dialect#isDataError data error} if a type rejects a scalar */
    public Checked check(Session session, Collection<Session.Value> values) throws SQLException {
        Map<Conversion, Set<String>> scalars = new HashMap<>();
        for (Session.Value value : shapes.isEmpty() ? List.<Session.Value>of() : values) {
            TypeShape shape = shapes.get(value.column());
            String text = value.canonical();
            if (shape != null && text != null) {
                shape.map(text, (scalar, given) -> {
                    if (isChecked(scalar)) {
                        scalars.computeIfAbsent(Conversion.of(scalar, given), _ -> new LinkedHashSet<>())
                                .add(given);
                    }
                    return given;
                });
            }
        }
        Checked checked = new Checked();
        for (Map.Entry<Conversion, Set<String>> group : scalars.entrySet()) {
            Conversion conversion = group.getKey();
            checked.outcomes.put(conversion, byGivenText(session, conversion.query(), group.getValue(), row -> {
                String given = row.getString(1);
                String wideGiven = row.getString(3);
                return wideGiven == null
                        ? new Accepted(given)
                        : conversion.outcome(given, row.getString(2), wideGiven, row.getString(4));
            }));
        }
        return checked;
    }

    /**
     * Returns the text that each value has once it is stored, and omits those that their columns cannot hold exactly.
     * The session must be in a transaction, which can continue afterwards.
     */
    public Map<Session.Value, String> storedTexts(Session session, List<Session.Value> values) throws SQLException {
        if (values.isEmpty()) {
            return Map.of();
        }
        Map<Session.Value, String> texts = new HashMap<>();
        Savepoint before = session.connection().setSavepoint();
        try {
            texts.putAll(convert(session, values));
        } catch (SQLException e) {
            // Some types, such as tsquery and regclass, reject a text with the states of a faulty statement.
            if (!Dialect.isDataError(e) && !Dialect.isSetupError(e)) {
                throw e;
            }
            // A type rejects one of the values, so no row holds that one. Halving finds it.
            session.connection().rollback(before);
            if (values.size() > 1) {
                int half = values.size() / 2;
                texts.putAll(storedTexts(session, values.subList(0, half)));
                texts.putAll(storedTexts(session, values.subList(half, values.size())));
            }
        }
        session.connection().releaseSavepoint(before);
        return texts;
    }

    private Map<Session.Value, String> convert(Session session, List<Session.Value> values) throws SQLException {
        Checked checked = check(session, values);
        Map<Column, Map<Session.Value, String>> inputs = new HashMap<>();
        for (Session.Value value : values) {
            if (checked.outcome(value.column(), requireNonNull(value.canonical())) instanceof Accepted(String input)) {
                inputs.computeIfAbsent(value.column(), _ -> new HashMap<>()).put(value, input);
            }
        }
        Map<Session.Value, String> texts = new HashMap<>();
        for (Map.Entry<Column, Map<Session.Value, String>> group : inputs.entrySet()) {
            Column column = group.getKey().named("stored");
            Map<String, String> stored = byGivenText(
                    session,
                    "SELECT " + session.dialect().text("s", column) + ", place FROM " + GIVEN
                            + ", LATERAL (SELECT CAST(given AS " + column.type() + ") AS stored) s",
                    Set.copyOf(group.getValue().values()),
                    row -> row.getString(1));
            group.getValue().forEach((value, input) -> texts.put(value, requireNonNull(stored.get(input))));
        }
        return texts;
    }

    private static <T> Map<String, T> byGivenText(
            Session session, String query, Set<String> texts, Session.Reader<T> reader) throws SQLException {
        List<String> given = List.copyOf(texts);
        return session
                .list(
                        query,
                        row -> Map.entry(given.get(row.getInt("place") - 1), reader.read(row)),
                        ArrayText.fromJson(given))
                .stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    /** Returns why the type of a column rejects its value, if one does. */
    public Optional<String> explain(Database database, Collection<Session.Value> values) throws SQLException {
        for (Session.Value value : values) {
            String text = value.canonical();
            Optional<String> reason = text == null
                    ? Optional.empty()
                    : database.rejection(session -> {
                        if (check(session, List.of(value)).outcome(value.column(), text)
                                instanceof Accepted(String input)) {
                            session.dialect().probe(session, value.column(), input);
                        }
                    });
            if (reason.isPresent()) {
                return Optional.ofNullable(
                        RowValues.misfit(value.column(), reason.get()).getMessage());
            }
        }
        return Optional.empty();
    }
}
