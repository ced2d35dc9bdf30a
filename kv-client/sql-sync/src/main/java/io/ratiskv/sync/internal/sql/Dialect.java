package io.ratiskv.sync.internal.sql;

import io.ratiskv.client.Bytes;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The SQL that differs between the supported databases. Instances are stateless. */
public sealed interface Dialect permits PostgresDialect, MysqlDialect {
    /** The server ends a session that is idle in a transaction for this long, which releases a hung process's locks. */
    int IDLE_TIMEOUT_SECONDS = 10;

    /** Shorter than the network timeout, which ends only the client's wait. */
    int STATEMENT_TIMEOUT_SECONDS = 25;

    /** The placeholders of {@link #createTable} for column types. */
    enum Type {
        /** A generated primary key whose values increase in the order in which they are requested. */
        SERIAL,
        /** Up to 255 bytes of UTF-8, compared exactly; see {@link Dialect#exactText}. */
        NAME,
        /** UTF-8 of any length, compared exactly; see {@link Dialect#exactText}. */
        DOCUMENT,
        BYTES
    }

    /** @throws SQLFeatureNotSupportedException for any other database */
    static Dialect of(Connection connection) throws SQLException {
        String product = connection.getMetaData().getDatabaseProductName();
        return switch (product) {
            case "PostgreSQL" -> PostgresDialect.INSTANCE;
            case "MySQL", "MariaDB" ->
                product.equals("MariaDB")
                                || connection
                                        .getMetaData()
                                        .getDatabaseProductVersion()
                                        .contains("MariaDB")
                        ? MysqlDialect.MARIADB
                        : MysqlDialect.MYSQL;
            default ->
                throw new SQLFeatureNotSupportedException(
                        "the database is " + product + "; only PostgreSQL, MySQL and MariaDB are supported", "0A000");
        };
    }

    /** Quotes an identifier. */
    String quote(String identifier);

    default String quote(TableName table) {
        return quote(table.schema()) + "." + quote(table.name());
    }

    /** Returns the quoted names, separated by commas. */
    default String names(List<Column> columns) {
        return columns.stream().map(column -> quote(column.name())).collect(Collectors.joining(", "));
    }

    /** Starts a transaction with timeouts, in UTC and strict mode. Closing the result restores the session. */
    Database.Cleanup begin(Session session, String isolation, int lockTimeoutSeconds) throws SQLException;

    /** An expression for the server's time, in microseconds since 1970. */
    String nowMicros();

    /** A condition that is true if the session's statements can see uncommitted rows. */
    String readsUncommitted();

    String type(Type type);

    /** Returns the statement that creates a table with these column definitions, unless it exists. */
    String createTable(String quotedName, String... columns);

    /** Returns the column definitions that {@code JdbcInbox} expects of its table. */
    String[] inboxColumns();

    /** Returns the parameter for a column of the type {@link Type#NAME} or {@link Type#DOCUMENT}. */
    Object exactText(Bytes utf8);

    /** Returns the start of a DELETE that finds rows by primary key only, and so never waits for other rows. */
    String deleteByKey(TableName table);

    /** Returns the clause after the columns of an INSERT that lets it set a column of the type {@link Type#SERIAL}. */
    String overridingSerial();

    /** Returns what tells apart the tables with the same qualified name on one server; empty if there are none. */
    String databaseName(Session session) throws SQLException;

    /** Qualifies a name as an unqualified statement would. The table need not exist. */
    default TableName resolve(Session session, String schemaOrEmpty, String name) throws SQLException {
        return qualify(session, schemaOrEmpty, name);
    }

    /** Qualifies a name as CREATE TABLE would, whatever tables the rest of the search path has. */
    TableName qualify(Session session, String schemaOrEmpty, String name) throws SQLException;

    /** Returns the table's definition; empty if it does not exist or the user cannot see it. */
    Optional<TableInfo> describe(Session session, TableName table) throws SQLException;

    /** Returns the shapes of the columns that can change a value although {@link Column#checkFits} accepts it. */
    default Map<Column, TypeShape> shapes(Session session, TableName table, List<Column> columns) throws SQLException {
        return Map.of();
    }

    /** Returns whether the table, which the transaction has read, was truncated or rewritten after its snapshot began. */
    boolean isRewritten(Session session, TableName table) throws SQLException;

    /** Returns the constraints that can reject the upserts of a follower, which skips intermediate states. */
    List<String> orderDependentConstraints(Session session, TableName table) throws SQLException;

    /** Returns the {@link #text} of a column's default; empty if that is computed, and possibly if there is no row. */
    Optional<String> constantDefault(Session session, TableName table, Column column) throws SQLException;

    /** Returns why a follower cannot overwrite these columns of existing rows, each reason with its remedy. */
    List<String> overwriteDefects(Session session, TableName table, List<Column> columns) throws SQLException;

    /** The result holds until the transaction ends if that has already read or written the table. */
    Incarnation incarnation(Session session, TableName table) throws SQLException;

    /** Returns whether another transaction may have inserted rows into a table that appears to be empty. */
    boolean hasUncommittedRows(Session session, TableName table) throws SQLException;

    /** Returns how to make a column compare texts exactly. */
    String exactCollationRemedy(TableName table, Column column);

    /** Returns why the column cannot be part of a key on this database, although its kind can. */
    Optional<String> keyDefect(Column column);

    /** Returns the expression with one parameter that a query compares a column of a key with. */
    default String keyParameter(Column column) {
        return "?";
    }

    /** An expression for the server's text of a column, which {@link Kind#canonical} converts. */
    String text(String row, Column column);

    /** Sets a parameter to a canonical text. */
    void bind(PreparedStatement statement, int index, Column column, @Nullable String canonical) throws SQLException;

    /** Returns why no column of this database can hold the canonical text. */
    Optional<String> valueDefect(Column column, String canonical);

    /** Returns whether a query failed on a parameter that its column cannot hold, and the transaction can continue. */
    boolean isIncomparable(SQLException e);

    /** Runs a statement that fails if the column's type rejects the value, if errors do not name the column anyway. */
    void probe(Session session, Column column, String canonical) throws SQLException;

    /** Returns the condition that the key is after the given one, and appends its parameters. */
    String keyAfter(List<Session.Value> key, List<Object> parameters);

    /** Returns an INSERT with a parameter for each column. */
    String insert(TableName table, List<Column> columns);

    /** Returns the clause that makes {@link #insert} overwrite these columns of an existing row. */
    String onConflict(List<Column> key, List<Column> overwritten);

    /** Reads the state of the triggers that record the changed keys of {@code source} in {@code changes}. */
    Triggers triggers(Session session, String job, TableInfo source, TableName changes) throws SQLException;

    /** Inserts a change record in the application's session, without changing the id that this has last generated. */
    void recordUnnoticed(Session session, TableName changes, String key) throws SQLException;

    /**
     * Returns texts that change when a column takes the place of another, or a value of an enum is renamed. Each starts
     * with the number of its column and a space.
     */
    List<String> layout(Session session, TableName table) throws SQLException;

    /** Returns what tells apart the servers of a database whose tables have different {@link #incarnation}s. */
    long serverId(Session session) throws SQLException;

    /** Returns the session's user as a GRANT statement names it. */
    String grantee(Session session) throws SQLException;

    /** Returns the privileges that a capture needs on its table. */
    String capturePrivileges();

    /** Returns why the user cannot create tables next to this one. */
    Optional<String> cannotCreateTables(Session session, TableName table) throws SQLException;

    /** Returns why the user cannot create triggers on the table. */
    Optional<String> cannotCreateTriggers(Session session, TableName table) throws SQLException;

    /** Returns whether the database rejected the values of a row, as opposed to the statement or the connection. */
    static boolean isDataError(SQLException e) {
        String state = Objects.requireNonNullElse(e.getSQLState(), "");
        // MySQL reports some with a generic state: truncated data, no default, incorrect value, a CHECK constraint,
        // a character that the column lacks.
        return state.startsWith("22")
                || state.startsWith("23")
                || Set.of("P0001", "45000", "54000").contains(state)
                || Set.of(1265, 1364, 1366, 3819, 3988).contains(e.getErrorCode());
    }

    /** Returns whether retrying cannot help until an operator changes the schema, privileges or settings. */
    static boolean isSetupError(SQLException e) {
        String state = Objects.requireNonNullElse(e.getSQLState(), "");
        if (e.getErrorCode() == 1203 || e.getErrorCode() == 1226) {
            // MySQL's limits on a user's connections have the state of a syntax error.
            return false;
        }
        // 1419: creating a trigger needs SUPER.
        return state.startsWith("42") || state.startsWith("3F") || state.startsWith("0A") || e.getErrorCode() == 1419;
    }

    /** Returns the server's message on one line. A failed batch's own message would repeat the statement's values. */
    static String message(SQLException e) {
        SQLException specific =
                e instanceof BatchUpdateException && e.getNextException() != null ? e.getNextException() : e;
        String message =
                String.valueOf(specific.getMessage()).lines().findFirst().orElse("");
        return specific.getCause() instanceof SQLException cause && !message.contains(message(cause))
                ? message + ": " + message(cause)
                : message;
    }
}
