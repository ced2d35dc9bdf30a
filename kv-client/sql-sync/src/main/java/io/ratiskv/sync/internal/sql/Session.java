package io.ratiskv.sync.internal.sql;

import io.ratiskv.client.Bytes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs statements on one connection. Parameters are {@link String}, {@link Bytes}, {@link Long}, {@link Boolean} or
 * {@link Value}.
 */
public record Session(Connection connection, Dialect dialect) {
    private static final int STATEMENT_CHARACTERS_MAX = 256 * 1024;
    private static final int PARAMETER_CHARACTERS = 16;

    /** Converts the current row of a result. */
    @FunctionalInterface
    public interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** A parameter for a column: its canonical text, or null for NULL. */
    public record Value(Column column, @Nullable String canonical) {}

    /** Returns the quoted, qualified name. */
    public String name(TableName table) {
        return dialect.quote(table);
    }

    /** Returns the statement that grants the privileges, which are separated by commas, to the connection's user. */
    public String grantStatement(String privileges, TableName table) throws SQLException {
        return "GRANT " + privileges + " ON " + name(table) + " TO " + dialect.grantee(this);
    }

    /** Runs a statement without parameters, and returns the number of changed rows. */
    public int execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.setEscapeProcessing(false);
            limit(statement);
            statement.execute(sql);
            return statement.getUpdateCount();
        }
    }

    /** Returns the number of changed rows. */
    public int update(String sql, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, List.of(parameters))) {
            setUp(statement, sql, parameters);
            return statement.executeUpdate();
        }
    }

    /**
     * Inserts rows in their order, with few round trips. PostgreSQL's driver sends a batch at once, but MySQL's sends
     * each of its statements alone.
     *
     * @param suffix a clause about conflicts, or empty
     */
    public void insert(TableName table, List<Column> columns, List<List<Object>> rows, String suffix)
            throws SQLException {
        String first = dialect.insert(table, columns);
        if (dialect instanceof PostgresDialect) {
            batch(first + suffix, rows);
            return;
        }
        String further = ", (?" + ", ?".repeat(columns.size() - 1) + ")";
        for (List<List<Object>> part : statements(rows)) {
            update(
                    first + further.repeat(part.size() - 1) + suffix,
                    part.stream().flatMap(List::stream).toArray());
        }
    }

    /** Divides rows of {@link Value}s among statements that stay far below the limits on packets and parameters. */
    public static List<List<List<Object>>> statements(List<List<Object>> rows) {
        List<List<List<Object>>> parts = new ArrayList<>();
        long size = STATEMENT_CHARACTERS_MAX;
        for (List<Object> row : rows) {
            long characters = row.stream()
                    .map(value -> ((Value) value).canonical())
                    .mapToLong(text -> PARAMETER_CHARACTERS + (text == null ? 0 : text.length()))
                    .sum();
            size += characters;
            if (size > STATEMENT_CHARACTERS_MAX) {
                parts.add(new ArrayList<>());
                size = characters;
            }
            parts.get(parts.size() - 1).add(row);
        }
        return parts;
    }

    /**
     * Returns the argument of LIMIT or OFFSET after an ORDER BY that an index provides. If PostgreSQL expects fewer rows
     * than a limit that it knows, it reads and sorts all of them.
     */
    public String rows(int count) {
        return dialect instanceof PostgresDialect ? "(SELECT " + count + ")" : Integer.toString(count);
    }

    /** Runs the statement once for each list of parameters. */
    public void batch(String sql, List<List<Object>> rows) throws SQLException {
        try (PreparedStatement statement = prepare(sql, rows.isEmpty() ? List.of() : rows.get(0))) {
            for (List<Object> parameters : rows) {
                bind(statement, parameters);
                statement.addBatch();
            }
            statement.executeBatch();
        }
    }

    /** Returns all rows of a query. */
    public <T> List<T> list(String sql, Reader<T> reader, Object... parameters) throws SQLException {
        try (PreparedStatement statement = prepare(sql, List.of(parameters))) {
            setUp(statement, sql, parameters);
            List<T> results = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    results.add(reader.read(rows));
                }
            }
            return results;
        }
    }

    /** Returns the first row of a query. */
    public <T> Optional<T> first(String sql, Reader<T> reader, Object... parameters) throws SQLException {
        return list(sql, reader, parameters).stream().findFirst();
    }

    /** Returns the first column of a query's rows. */
    public List<String> strings(String sql, Object... parameters) throws SQLException {
        return list(sql, row -> row.getString(1), parameters);
    }

    /** Returns the first column of the first row; 0 if it is NULL or there is no row. */
    public long number(String sql, Object... parameters) throws SQLException {
        return first(sql, row -> row.getLong(1), parameters).orElse(0L);
    }

    /** Returns whether the query has a row. */
    public boolean any(String sql, Object... parameters) throws SQLException {
        return first(sql, row -> true, parameters).isPresent();
    }

    /**
     * PostgreSQL infers the type of a {@link Value} once for each statement that the driver caches by its text. That text
     * must therefore change when a migration changes the type of a column, also to another of the same name.
     */
    private PreparedStatement prepare(String sql, List<Object> parameters) throws SQLException {
        if (!(dialect instanceof PostgresDialect)) {
            return connection.prepareStatement(sql);
        }
        List<String> types = parameters.stream()
                .filter(Value.class::isInstance)
                .map(parameter -> ((Value) parameter).column())
                .map(column -> column.type() + column.typeId())
                .toList();
        return connection.prepareStatement(types.isEmpty() ? sql : sql + " /* " + types.hashCode() + " */");
    }

    /**
     * A transaction has its own timeouts. Outside of one, PostgreSQL would keep waiting for a lock after the network
     * timeout has closed the connection, and such sessions would pile up.
     */
    private void limit(Statement statement) throws SQLException {
        if (dialect instanceof PostgresDialect && connection.getAutoCommit()) {
            statement.setQueryTimeout(Dialect.STATEMENT_TIMEOUT_SECONDS);
        }
    }

    /** Queries of the catalog keep their plans, which are expensive to make. */
    private void setUp(PreparedStatement statement, String sql, Object... parameters) throws SQLException {
        if (dialect instanceof PostgresDialect && !sql.contains("FROM pg_")) {
            PostgresPlans.planEachTime(statement);
        }
        limit(statement);
        bind(statement, List.of(parameters));
    }

    private void bind(PreparedStatement statement, List<Object> parameters) throws SQLException {
        for (int i = 0; i < parameters.size(); i++) {
            Object parameter = parameters.get(i);
            if (parameter instanceof Value value) {
                dialect.bind(statement, i + 1, value.column(), value.canonical());
            } else if (parameter instanceof Bytes bytes) {
                statement.setBytes(i + 1, bytes.toArray());
            } else {
                statement.setObject(i + 1, parameter);
            }
        }
    }
}
