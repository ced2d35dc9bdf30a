package io.ratiskv.sync.internal.follow.queue;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.JobBlockedException;
import io.ratiskv.sync.internal.follow.ExactValues;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.row.RowValues;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.TableName;
import io.ratiskv.sync.internal.sql.ValueComparison;
import java.math.BigDecimal;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes messages to the table of a queue's follower. A row cannot be read back, because the table needs no key and the
 * user no privilege to read it, so the numbers that the database would round are found in advance.
 */
record MessageTargetTable(TableName name, RowValues values, FieldMapping mapping, ExactValues exact) {
    /** Rows are written when their messages reach this size, so that a batch is never in memory twice. */
    private static final int DECODED_BYTES_MAX = 1 << 20;

    /** A double keeps any number of up to 15 digits. */
    private static final Pattern LONG_NUMBER = Pattern.compile("[\\d.]{16}|\\d[eE][+-]?\\d");

    private static final Pattern FIXED_POINT = Pattern.compile("(?:float|double)\\(\\d+,(\\d+)\\).*");

    /** @throws JobBlockedException with all reasons why the table cannot follow a queue */
    static MessageTargetTable read(Session session, FieldMapping.Rules rules) throws SQLException {
        TableInfo info = rules.settings().table().describe(session);
        List<String> problems = new ArrayList<>(info.defects());
        RowValues values =
                RowValues.select(session.dialect(), info, rules.settings().columns(), true, problems);
        JobBlockedException.throwIfAny(problems);
        FieldMapping mapping = FieldMapping.of(rules, info, values.columns(), List.of(), problems);
        JobBlockedException.throwIfAny(problems);
        ExactValues exact = new ExactValues(session.dialect().shapes(session, info.name(), values.columns()), true);
        return new MessageTargetTable(info.name(), values, mapping, exact);
    }

    /** @throws IllegalArgumentException if the body does not fit the table */
    Map<Column, Session.Value> decode(Bytes body) {
        return values.decode(mapping.read(body));
    }

    /**
     * Inserts a row for each body, in their order.
     *
     * @throws IllegalArgumentException if a body does not fit the table, or the database would round a number
     */
    void insert(Session session, List<Bytes> bodies) throws SQLException {
        List<Map<Column, Session.Value>> rows = new ArrayList<>();
        long bytes = 0;
        for (Bytes body : bodies) {
            rows.add(decode(body));
            bytes += body.length();
            if (bytes >= DECODED_BYTES_MAX) {
                insertRows(session, rows);
                rows.clear();
                bytes = 0;
            }
        }
        insertRows(session, rows);
    }

    /**
     * Consecutive rows with the same columns take one statement, so a missing field becomes NULL where that is its
     * default.
     */
    private void insertRows(Session session, List<Map<Column, Session.Value>> rows) throws SQLException {
        Set<Column> used = rows.stream().flatMap(row -> row.keySet().stream()).collect(Collectors.toSet());
        ExactValues.Checked checked = exact.check(
                session, rows.stream().flatMap(row -> row.values().stream()).toList());
        List<Column> columns = List.of();
        List<List<Object>> run = new ArrayList<>();
        for (Map<Column, Session.Value> row : rows) {
            checkRounding(session, row);
            List<Column> own = values.columns().stream()
                    .filter(column -> row.containsKey(column)
                            || (used.contains(column) && column.nullable() && !column.hasDefault()))
                    .toList();
            if (!own.equals(columns) && !run.isEmpty()) {
                session.insert(name, columns, run, "");
                run.clear();
            }
            columns = own;
            run.add(own.stream()
                    .<Object>map(column -> checked.parameter(row.getOrDefault(column, new Session.Value(column, null))))
                    .toList());
        }
        if (!run.isEmpty()) {
            session.insert(name, columns, run, "");
        }
    }

    private static void checkRounding(Session session, Map<Column, Session.Value> row) throws SQLException {
        for (Session.Value value : row.values()) {
            Column column = value.column();
            String text = value.canonical();
            if (text != null && isRounded(session, column, text)) {
                throw RowValues.misfit(column, ExactValues.ROUNDED);
            }
        }
    }

    private static boolean isRounded(Session session, Column column, String text) throws SQLException {
        Kind kind = column.kind();
        if (kind == Kind.JSON && LONG_NUMBER.matcher(text).find()) {
            // The type comes from the catalog, which quotes it.
            String stored = session.strings(
                            "SELECT " + session.dialect().text("t", column) + " FROM (SELECT CAST(? AS " + column.type()
                                    + ") AS " + session.dialect().quote(column.name()) + ") t",
                            new Session.Value(column, text))
                    .get(0);
            return !ValueComparison.holds(kind, stored, text);
        }
        if (kind != Kind.FLOAT && kind != Kind.DOUBLE) {
            return false;
        }
        Matcher fixed = FIXED_POINT.matcher(column.type());
        return !ValueComparison.holds(kind, kind.canonical(text), text)
                || (fixed.matches()
                        && new BigDecimal(text).stripTrailingZeros().scale() > Integer.parseInt(fixed.group(1)));
    }
}
