package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.PostgresCommands;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.lang.reflect.InvocationTargetException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Shares a PostgreSQL session. The server itself reports what a transaction has written. */
final class PostgresSession implements SharedSession {
    private static final String SEARCH_PATH = "search_path";

    private static final String OWN_LOCKS = "pg_catalog.pg_locks WHERE pid = pg_catalog.pg_backend_pid()";
    private static final String HAS_XID = "pg_catalog.txid_current_if_assigned() IS NOT NULL";

    private final Connection connection;
    private boolean hasChangedSchema;

    PostgresSession(Connection connection) {
        this.connection = connection;
    }

    @Override
    public boolean hasTransactionalSettings() {
        return true;
    }

    @Override
    public List<SqlCommand> commands(String sql) {
        return PostgresCommands.of(sql);
    }

    @Override
    public void begin(int isolation, boolean readOnly) throws SQLException {
        if (isolation != Connection.TRANSACTION_NONE) {
            // The driver may have begun a transaction for a query of its own.
            connection.rollback();
            execute("SET TRANSACTION ISOLATION LEVEL " + SharedSession.isolationName(isolation));
        }
        if (readOnly) {
            execute("SET TRANSACTION READ ONLY");
        }
    }

    @Override
    public @Nullable Object execute(List<SqlCommand> commands, JdbcProxy.Call call) throws Throwable {
        return call.call();
    }

    /** The driver's own method would set the search path for the session, beyond the transaction. */
    @Override
    public void selectSchema(boolean isCatalog, @Nullable String schema, JdbcProxy.Call call) throws Throwable {
        if (isCatalog) {
            call.call();
            return;
        }
        hasChangedSchema = true;
        String path = schema == null ? null : '"' + schema.replace("\"", "\"\"") + '"';
        try (PreparedStatement statement = connection.prepareStatement("SELECT pg_catalog.set_config('" + SEARCH_PATH
                + "', ?, true); " + searchPathNotice(Integer.toHexString(Objects.hashCode(path))))) {
            statement.setString(1, path);
            statement.execute();
        }
    }

    @Override
    public void commit() throws SQLException {
        connection.commit();
    }

    @Override
    public void checkNotAborted() throws SQLException {
        execute("SELECT 1");
    }

    @Override
    public boolean needsDecision() throws SQLException {
        return ask("SELECT " + HAS_XID + " OR EXISTS (SELECT 1 FROM " + OWN_LOCKS
                + " AND locktype <> 'virtualxid' AND mode NOT IN ('AccessShareLock', 'SIReadLock'))");
    }

    @Override
    public int effective(int isolation) {
        return Math.max(isolation, Connection.TRANSACTION_READ_COMMITTED);
    }

    /** Uses SHOW, which takes no snapshot, so that the level can still be changed. */
    @Override
    public int isolation() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW transaction_isolation")) {
            row.next();
            return switch (row.getString(1).toLowerCase(Locale.ROOT)) {
                case "serializable" -> Connection.TRANSACTION_SERIALIZABLE;
                case "repeatable read" -> Connection.TRANSACTION_REPEATABLE_READ;
                // PostgreSQL treats READ UNCOMMITTED as this level.
                default -> Connection.TRANSACTION_READ_COMMITTED;
            };
        }
    }

    @Override
    public void reset() throws SQLException {
        connection.rollback();
        if (hasChangedSchema) {
            // Notifies the driver that the end of the transaction has restored the search path.
            execute(searchPathNotice("restored"));
            connection.rollback();
        }
    }

    /**
     * Returns a command without effect on the server. The driver discards its prepared statements, whose result types
     * may differ between schemas, when it sends a SET of the search path whose text differs from the previous one.
     */
    private static String searchPathNotice(String tag) {
        return "SET LOCAL /* " + tag + " */ " + SEARCH_PATH + " FROM CURRENT";
    }

    /** Also cancels COPY and fetches, if the driver is pgJDBC, which this library does not depend on. */
    @Override
    public boolean cancel() throws SQLException {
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
