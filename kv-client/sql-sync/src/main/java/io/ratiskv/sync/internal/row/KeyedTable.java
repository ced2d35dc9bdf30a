package io.ratiskv.sync.internal.row;

import io.ratiskv.client.Bytes;
import io.ratiskv.sync.internal.sql.Column;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Kind;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.SetDialect;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the rows of a captured or followed table by their keys in the store. Keys are compared exactly, whatever the
 * table's collation. Memory is bounded, whatever the size of the rows.
 */
public record KeyedTable(TableName name, RowKeys keys, RowValues values) {
    /** Below 1,000 values, where MariaDB turns an IN list into a subquery. */
    public static final int KEYS_MAX = 500;

    /** The most that one read fetches. No larger row has a value that the store accepts. */
    private static final int BYTES_MAX = 4 * 1024 * 1024;

    /**
     * @param columns the canonical text of each column that is not NULL; empty if the row is oversized
     * @param isOversized whether the row was too large to be fetched
     */
    public record Row(Map<Column, String> columns, boolean isOversized) {}

    /**
     * @param keys the leading keys of the request that this result covers, at least one if there was any
     * @param rows the rows of those keys that exist
     */
    public record Rows(List<Bytes> keys, Map<Bytes, Row> rows) {}

    public Dialect dialect() {
        return values.dialect();
    }

    /** Returns the next keys in the order of the table's primary key. */
    public List<Bytes> keysAfter(Session session, @Nullable Bytes after, List<Column> primaryKey) throws SQLException {
        List<Object> parameters = new ArrayList<>();
        String condition = "TRUE";
        if (after != null) {
            List<Session.Value> last = new ArrayList<>(keys.decode(dialect(), after));
            last.sort(Comparator.comparingInt(value -> primaryKey.indexOf(value.column())));
            condition = dialect().keyAfter(last, parameters);
        }
        // Unqualified, a name in ORDER BY would refer to the text in the select list.
        String order = primaryKey.stream()
                .map(column -> "t." + dialect().quote(column.name()))
                .collect(Collectors.joining(", "));
        try {
            return session.list(
                    select(List.of()) + " WHERE " + condition + " ORDER BY " + order + " LIMIT " + KEYS_MAX,
                    this::key,
                    parameters.toArray());
        } catch (IllegalArgumentException e) {
            throw retyped(e);
        }
    }

    /** After any failure, a job reads the table's definition again. */
    private SQLException retyped(IllegalArgumentException cause) {
        return new SQLTransientException(
                "a value in table " + name + " is not of its column's type (" + cause.getMessage()
                        + "), so that type has just changed",
                "40001",
                cause);
    }

    /** Reads a table's definition from the catalog. */
    @FunctionalInterface
    public interface Lookup {
        KeyedTable read() throws SQLException;
    }

    /** Returns the failure, or a transient one if the statement was made for columns that have changed since. */
    public SQLException explain(SQLException failure, Lookup current) throws SQLException {
        return (Dialect.isSetupError(failure) || Dialect.isDataError(failure)) && !equals(current.read())
                ? new SQLTransientException("the columns of table " + name + " have just changed", "40001", failure)
                : failure;
    }

    /** Returns the key of the row that the database finds for this key, if the two differ only in trailing spaces. */
    public Optional<Bytes> paddedTwin(Session session, Bytes key) throws SQLException {
        List<Object> parameters = new ArrayList<>();
        String sql = select(List.of()) + " WHERE " + matching(List.of(key), parameters);
        return session.list(sql, this::key, parameters.toArray()).stream()
                .filter(found -> !found.equals(key) && unpadded(found).equals(unpadded(key)))
                .findFirst();
    }

    private List<String> unpadded(Bytes key) {
        return keys.texts(key).stream().map(String::stripTrailing).toList();
    }

    /** Returns those of the keys that have a row. */
    public Set<Bytes> existing(Session session, List<Bytes> wanted) throws SQLException {
        return find(session, wanted, List.of(), row -> true).keySet();
    }

    /** Reads the rows of as many leading keys as fit into memory. The session must be a snapshot, or lock the rows. */
    public Rows read(Session session, List<Bytes> wanted) throws SQLException {
        List<Bytes> covered = wanted.subList(0, Math.min(wanted.size(), KEYS_MAX));
        Map<Bytes, Row> rows = new HashMap<>();
        String size = values.columns().stream()
                .filter(Column::isLarge)
                .map(column -> "COALESCE(OCTET_LENGTH("
                        + (column.kind() == Kind.BINARY || column.kind() == Kind.TEXT
                                ? "t." + dialect().quote(column.name())
                                : dialect().text("t", column))
                        + "), 0)")
                .collect(Collectors.joining(" + "));
        int first = keys.columns().size() + 1;
        if (!size.isEmpty()) {
            Map<Bytes, Long> sizes = find(session, covered, List.of(size), row -> row.getLong(first));
            long total = 0;
            for (int i = 0; i < covered.size(); i++) {
                long bytes = sizes.getOrDefault(covered.get(i), 0L);
                if (bytes > BYTES_MAX) {
                    rows.put(covered.get(i), new Row(Map.of(), true));
                } else if (total + bytes > BYTES_MAX) {
                    covered = covered.subList(0, i);
                } else {
                    total += bytes;
                }
            }
        }
        List<Column> columns = values.columns();
        rows.putAll(find(
                session,
                covered.stream().filter(key -> !rows.containsKey(key)).toList(),
                columns.stream().map(column -> dialect().text("t", column)).toList(),
                row -> {
                    Map<Column, String> texts = new HashMap<>();
                    for (int i = 0; i < columns.size(); i++) {
                        String text = row.getString(first + i);
                        if (text != null) {
                            texts.put(columns.get(i), columns.get(i).kind().canonical(text));
                        }
                    }
                    return new Row(texts, false);
                }));
        return new Rows(covered, rows);
    }

    /** Returns the condition that matches at least the rows of these keys, and appends its parameters. */
    public String matching(Collection<Bytes> wanted, List<Object> parameters) {
        int count = addParameters(wanted, parameters);
        if (count == 0) {
            return "FALSE";
        }
        if (keys.columns().size() == 1) {
            return dialect().names(keys.columns()) + " IN ("
                    + String.join(
                            ", ",
                            Collections.nCopies(
                                    count, dialect().keyParameter(keys.columns().get(0)))) + ")";
        }
        String one = keys.columns().stream()
                .map(column ->
                        dialect().quote(column.name()) + " = " + dialect().keyParameter(column))
                .collect(Collectors.joining(" AND ", "(", ")"));
        return String.join(" OR ", Collections.nCopies(count, one));
    }

    /** Appends the values of those keys that a row can have, and returns the number of such keys. */
    private int addParameters(Collection<Bytes> wanted, List<Object> parameters) {
        int before = parameters.size();
        wanted.forEach(key -> keys.decodeIfValid(dialect(), key).ifPresent(parameters::addAll));
        return (parameters.size() - before) / keys.columns().size();
    }

    /**
     * PostgreSQL plans an index scan for each composite key of {@link #matching}, which takes longer than the scans. This
     * query has one for all. Its first, empty row gives the parameters their types, and OFFSET rules out a hash join,
     * which a cached plan would keep while the table grows.
     */
    private String selectByJoin(List<String> further, List<Bytes> wanted, List<Object> parameters) {
        List<Column> key = keys.columns();
        String types = key.stream()
                .map(column -> "(SELECT " + dialect().quote(column.name()) + " FROM "
                        + dialect().quote(name) + " WHERE FALSE)")
                .collect(Collectors.joining(", ", "(", ")"));
        String row = key.stream().map(dialect()::keyParameter).collect(Collectors.joining(", ", ", (", ")"));
        String match = key.stream()
                .map(column -> dialect().quote(column.name()))
                .map(column -> "t." + column + " = k." + column)
                .collect(Collectors.joining(" AND "));
        return "SELECT r.* FROM (VALUES " + types + row.repeat(addParameters(wanted, parameters)) + ") k ("
                + dialect().names(key) + "), LATERAL (" + select(further) + " WHERE " + match + " OFFSET 0) r";
    }

    private <T> Map<Bytes, T> find(Session session, List<Bytes> wanted, List<String> further, Session.Reader<T> reader)
            throws SQLException {
        Map<Bytes, T> found = new HashMap<>();
        if (wanted.isEmpty()) {
            return found;
        }
        List<Object> parameters = new ArrayList<>();
        boolean joins = keys.columns().size() > 1 && SetDialect.of(dialect()).isPostgres();
        String sql = joins
                ? selectByJoin(further, wanted, parameters)
                : select(further) + " WHERE " + matching(wanted, parameters);
        try {
            if (joins) {
                // With the statistics of a nearly empty table, the planner would scan all of it for each key.
                session.execute("SET LOCAL enable_seqscan = off");
            }
            session.list(sql, row -> Map.entry(key(row), reader.read(row)), parameters.toArray())
                    .forEach(row -> found.put(row.getKey(), row.getValue()));
            if (joins) {
                session.execute("SET LOCAL enable_seqscan = DEFAULT");
            }
        } catch (IllegalArgumentException e) {
            throw retyped(e);
        } catch (SQLException e) {
            if (!dialect().isIncomparable(e)) {
                throw e;
            }
            // No row has the key that caused this. Halving finds it.
            if (wanted.size() > 1) {
                int half = wanted.size() / 2;
                found.putAll(find(session, wanted.subList(0, half), further, reader));
                found.putAll(find(session, wanted.subList(half, wanted.size()), further, reader));
            }
        }
        // A collation that ignores case also returns the row "ann" for the key "Ann".
        found.keySet().retainAll(new HashSet<>(wanted));
        return found;
    }

    private String select(List<String> further) {
        return Stream.concat(keys.columns().stream().map(column -> dialect().text("t", column)), further.stream())
                .collect(
                        Collectors.joining(", ", "SELECT ", " FROM " + dialect().quote(name) + " t"));
    }

    private Bytes key(ResultSet row) throws SQLException {
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < keys.columns().size(); i++) {
            texts.add(row.getString(i + 1));
        }
        return keys.encode(texts);
    }
}
