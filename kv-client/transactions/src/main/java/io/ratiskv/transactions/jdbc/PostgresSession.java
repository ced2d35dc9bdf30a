package io.ratiskv.transactions.jdbc;

import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The SQL that lets several connections share one PostgreSQL session while the block of a transaction runs. The SQL
 * that prepares and finishes a branch is in {@link Database}.
 */
final class PostgresSession {
    static final String SEARCH_PATH = "search_path";

    /** The settings that determine the current user, in the order in which they must be set. */
    static final List<String> USER_SETTINGS = List.of("session_authorization", "role");

    private static final String IN_FAILED_TRANSACTION = "25P02";
    private static final String SAVEPOINT = "SAVEPOINT ratis_kv_local";
    private static final String OWN_LOCKS = "pg_catalog.pg_locks WHERE pid = pg_catalog.pg_backend_pid()";
    private static final String HAS_XID = "pg_catalog.txid_current_if_assigned() IS NOT NULL";

    private final Connection connection;
    /** The savepoint of a local transaction is released together with the next one, which saves a round trip. */
    private boolean hasSavepoint;

    /** @param value null for the default */
    record Assignment(String name, @Nullable String value, boolean isLocal) {}

    PostgresSession(Connection connection) {
        this.connection = connection;
    }

    /** Whether the error says that an earlier one has aborted the transaction. */
    static boolean isAborted(SQLException e) {
        return IN_FAILED_TRANSACTION.equals(e.getSQLState());
    }

    /** Returns the value of {@link #SEARCH_PATH} that {@link Connection#setSchema} means. */
    static @Nullable String searchPath(@Nullable String schema) {
        return schema == null ? null : '"' + schema.replace("\"", "\"\"") + '"';
    }

    /** Sets the savepoint of a local transaction. The server ends the read-only mode together with the savepoint. */
    void setSavepoint(boolean readOnly) throws SQLException {
        execute((hasSavepoint ? "RELEASE " + SAVEPOINT + "; " : "")
                + SAVEPOINT
                + (readOnly ? "; SET TRANSACTION READ ONLY" : ""));
        hasSavepoint = true;
    }

    void releaseSavepoint() throws SQLException {
        execute("RELEASE " + SAVEPOINT);
        hasSavepoint = false;
    }

    void rollBackToSavepoint() throws SQLException {
        execute("ROLLBACK TO " + SAVEPOINT);
    }

    /**
     * Fails, and aborts the local transaction, as the use of another transaction's savepoint does on any connection.
     */
    void useUnknownSavepoint() throws SQLException {
        execute("RELEASE SAVEPOINT \"(not set in this local transaction)\"");
    }

    void commit() throws SQLException {
        hasSavepoint = false;
        connection.commit();
    }

    void rollBack() throws SQLException {
        hasSavepoint = false;
        connection.rollback();
    }

    /** Fails if an error has aborted the transaction. */
    void checkNotAborted() throws SQLException {
        execute("SELECT 1");
    }

    /**
     * Whether the transaction has written or locked rows. Advancing a sequence does not count: no rollback undoes it.
     */
    boolean hasWritten() throws SQLException {
        return ask("SELECT CASE WHEN " + HAS_XID + " THEN (SELECT bool_and(relkind = 'S') IS NOT TRUE"
                + " FROM pg_catalog.pg_class WHERE oid IN (SELECT relation FROM " + OWN_LOCKS
                + " AND mode NOT IN ('AccessShareLock', 'SIReadLock'))) ELSE false END");
    }

    /**
     * Rolls back to the savepoint.
     *
     * @return whether that has undone writes or row locks: a subtransaction that writes gets an ID and locks it
     */
    boolean rollBackWritesToSavepoint() throws SQLException {
        String count = "SELECT CASE WHEN " + HAS_XID + " THEN (SELECT count(*) FROM " + OWN_LOCKS
                + " AND locktype = 'transactionid') ELSE 0 END";
        try (Statement statement = connection.createStatement()) {
            statement.execute(count + "; ROLLBACK TO " + SAVEPOINT + "; " + count);
            long before = number(statement);
            statement.getMoreResults();
            statement.getMoreResults();
            return number(statement) < before;
        }
    }

    private static long number(Statement statement) throws SQLException {
        try (ResultSet row = statement.getResultSet()) {
            row.next();
            return row.getLong(1);
        }
    }

    /** Whether the transaction has written, or holds a lock that must last until the decision. */
    boolean needsDecision() throws SQLException {
        return ask("SELECT " + HAS_XID + " OR EXISTS (SELECT 1 FROM " + OWN_LOCKS
                + " AND locktype <> 'virtualxid' AND mode NOT IN ('AccessShareLock', 'SIReadLock'))");
    }

    /** Must be the first command of the transaction. Does not outlast it. */
    void setIsolation(int level) throws SQLException {
        execute("SET TRANSACTION ISOLATION LEVEL " + isolationName(level));
    }

    static void checkIsolation(int level) throws SQLException {
        isolationName(level);
    }

    static String isolationName(int level) throws SQLException {
        return switch (level) {
            case Connection.TRANSACTION_READ_UNCOMMITTED -> "READ UNCOMMITTED";
            case Connection.TRANSACTION_READ_COMMITTED -> "READ COMMITTED";
            case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
            case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
            default -> throw new SQLException("isolation level " + level + " is not supported", "0A000");
        };
    }

    int isolation() throws SQLException {
        return showIsolation("transaction_isolation");
    }

    int defaultIsolation() throws SQLException {
        return showIsolation("default_transaction_isolation");
    }

    /** Uses SHOW, which takes no snapshot, so that the level can still be changed. */
    private int showIsolation(String setting) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW " + setting)) {
            row.next();
            return switch (row.getString(1).toLowerCase(Locale.ROOT)) {
                case "serializable" -> Connection.TRANSACTION_SERIALIZABLE;
                case "repeatable read" -> Connection.TRANSACTION_REPEATABLE_READ;
                // PostgreSQL treats READ UNCOMMITTED as this level.
                default -> Connection.TRANSACTION_READ_COMMITTED;
            };
        }
    }

    /** Returns the value of a setting, or null if it is not defined. */
    @Nullable
    String setting(String name) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT pg_catalog.current_setting(?, true)")) {
            select.setString(1, name);
            try (ResultSet row = select.executeQuery()) {
                row.next();
                return row.getString(1);
            }
        }
    }

    /** Makes the assignments in their order, in one round trip. */
    void assign(List<Assignment> assignments) throws SQLException {
        List<String> commands =
                new ArrayList<>(Collections.nCopies(assignments.size(), "SELECT pg_catalog.set_config(?, ?, ?)"));
        for (Assignment assignment : assignments) {
            if (assignment.name().equals(SEARCH_PATH)) {
                commands.add(searchPathNotice(Integer.toHexString(Objects.hashCode(assignment.value()))));
            }
        }
        try (PreparedStatement statement = connection.prepareStatement(String.join("; ", commands))) {
            int index = 0;
            for (Assignment assignment : assignments) {
                statement.setString(++index, assignment.name());
                statement.setString(++index, assignment.value());
                statement.setBoolean(++index, assignment.isLocal());
            }
            statement.execute();
        }
    }

    /** Notifies the driver that the end of the transaction has restored the search path. */
    void searchPathRestored() throws SQLException {
        execute(searchPathNotice("restored"));
        rollBack();
    }

    /**
     * Returns a command without effect on the server. The driver discards its prepared statements, whose result types
     * may differ between schemas, when it sends a SET of the search path whose text differs from the previous one.
     */
    private static String searchPathNotice(String tag) {
        return "SET LOCAL /* " + tag + " */ " + SEARCH_PATH + " FROM CURRENT";
    }

    /**
     * Cancels whatever the server is executing, including COPY and fetches. May be called by any thread.
     *
     * @return false if the driver is not pgJDBC, which this library does not depend on
     */
    boolean cancel() throws SQLException {
        try {
            Class<?> type = Class.forName(
                    "org.postgresql.PGConnection", false, connection.getClass().getClassLoader());
            Object driver = connection.isWrapperFor(type) ? connection.unwrap(type) : null;
            if (!type.isInstance(driver)) {
                return false;
            }
            type.getMethod("cancelQuery").invoke(driver);
            return true;
        } catch (InvocationTargetException e) {
            throw new SQLException("the driver could not send a cancel request", e);
        } catch (ReflectiveOperationException e) {
            return false;
        }
    }

    private boolean ask(String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getBoolean(1);
        }
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
