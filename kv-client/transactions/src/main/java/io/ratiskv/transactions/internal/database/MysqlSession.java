package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.MysqlCommands;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Shares a MySQL or MariaDB session. All work runs in an XA transaction, in which the server refuses every statement
 * that would commit, also in stored procedures.
 *
 * <p>The server does not report what a transaction has written, so every branch needs a decision.
 */
final class MysqlSession implements SharedSession {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    private static final String SAVEPOINT = "SAVEPOINT ratis_kv_end";
    private static final String READ_ONLY_TRANSACTION = "25006";
    private static final String TRANSACTION_ROLLBACK = "40000";

    private static final String NOT_TRANSACTIONAL =
            "it has changed a table that cannot be rolled back, such as a MyISAM"
                    + " table or a procedure's temporary table. That change is permanent, and all others are undone: convert the"
                    + " table with ALTER TABLE ... ENGINE=InnoDB, or write to it through the pool directly";
    private static final String NO_SAVEPOINTS =
            "it has used a table without savepoints, such as an Aria table. Changes of"
                    + " that table are permanent, and all others are undone: convert the table with ALTER TABLE ..."
                    + " ENGINE=InnoDB, or use it through the pool directly";

    /** The server counts these statements also if it refuses them, and a handler hides that from the client. */
    private static final String TRANSACTION_CONTROL_COUNTS = "SHOW SESSION STATUS WHERE variable_name IN ('Com_begin',"
            + " 'Com_commit', 'Com_rollback', 'Com_truncate', 'Com_lock_tables', 'Com_create_table', 'Com_alter_table',"
            + " 'Com_drop_table', 'Com_rename_table', 'Com_create_index', 'Com_drop_index')";

    private static final String HIDDEN_REFUSAL =
            "a stored procedure has tried START TRANSACTION, COMMIT, ROLLBACK, LOCK"
                    + " TABLES or DDL, which cannot take effect here, and has continued: remove that from the procedure, or call it"
                    + " outside the distributed transaction";

    private final String database;
    private final Connection connection;
    private final String xid;
    private final boolean isCancelable;

    /** Whether the session is in the XA transaction, and this object must end it. */
    private boolean isActive;
    /** Why the server has rolled back the XA transaction. */
    private @Nullable SQLException loss;

    /** Inferred from the statements; true in doubt. */
    private boolean mayHaveWritten;
    /** The counts before the XA transaction's first stored program; null if it has run none. */
    private @Nullable Map<String, String> controlCounts;

    private boolean isReadOnly;
    /** The session's next transaction would be read-only. */
    private boolean isReadOnlyPending;

    private boolean hasReachedReplica;
    /** Null unless the application has selected another. */
    private @Nullable Schemas originalSchemas;

    /** {@link Connection#TRANSACTION_NONE} until it is needed. */
    private int poolIsolation = Connection.TRANSACTION_NONE;
    /** {@link Connection#TRANSACTION_NONE} while the session has the pool's level. */
    private int changedIsolation = Connection.TRANSACTION_NONE;

    /** @param ofDriver the driver's own record. MySQL's runs a statement in the schema that this named at its creation */
    private record Schemas(
            @Nullable String ofDriver, @Nullable String ofServer) {}

    MysqlSession(String database, Connection connection, String xid, boolean isCancelable) {
        this.isCancelable = isCancelable;
        this.database = database;
        this.connection = connection;
        this.xid = xid;
    }

    @Override
    public boolean hasTransactionalSettings() {
        return false;
    }

    @Override
    public List<SqlCommand> commands(String sql) {
        return MysqlCommands.of(sql);
    }

    @Override
    public void begin(int isolation, boolean readOnly) throws SQLException {
        setIsolation(isolation);
        if (readOnly) {
            // This applies to the next transaction only, so none may be open.
            connection.rollback();
            update("SET TRANSACTION READ ONLY");
            isReadOnlyPending = true;
        }
        try {
            update("XA START " + xid);
        } catch (SQLException e) {
            if (e.getErrorCode() != MysqlErrors.XA_OUTSIDE || readOnly) {
                throw e;
            }
            // The driver or the pool has begun a transaction for a query of its own.
            connection.rollback();
            update("XA START " + xid);
        }
        isActive = true;
        isReadOnlyPending = false;
    }

    /** For the whole session: preparing a transaction does not reliably end a level that was set for it alone. */
    private void setIsolation(int level) throws SQLException {
        int wanted = level == Connection.TRANSACTION_NONE || level == defaultIsolation()
                ? Connection.TRANSACTION_NONE
                : level;
        if (wanted != changedIsolation) {
            connection.setTransactionIsolation(wanted == Connection.TRANSACTION_NONE ? poolIsolation : wanted);
            changedIsolation = wanted;
        }
    }

    @Override
    public @Nullable Object execute(List<SqlCommand> commands, JdbcProxy.Call call) throws Throwable {
        checkNotAborted();
        // The server cannot make a part of a transaction read-only.
        if (commands.equals(List.of(SqlCommand.READ_ONLY))) {
            isReadOnly = true;
            return null;
        }
        if (isReadOnly && commands.contains(SqlCommand.WRITE)) {
            throw new SQLException("cannot execute the statement in a read-only transaction", READ_ONLY_TRANSACTION);
        }
        if (controlCounts == null && commands.contains(SqlCommand.PROGRAM)) {
            controlCounts = readControlCounts();
        }
        // A statement that the driver reports as failed may have succeeded, for example just before its timeout.
        mayHaveWritten |= commands.stream().anyMatch(command -> switch (command.kind()) {
            case QUERY, PROGRAM, WRITE -> true;
            case NEUTRAL, READ_ONLY, REFUSED -> false;
        });
        try {
            return call.call();
        } catch (SQLException e) {
            throw explained(e);
        }
    }

    private Map<String, String> readControlCounts() throws SQLException {
        Map<String, String> counts = new HashMap<>();
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(TRANSACTION_CONTROL_COUNTS)) {
            while (rows.next()) {
                counts.put(rows.getString(1), rows.getString(2));
            }
        }
        return counts;
    }

    private SQLException explained(SQLException e) {
        int code = e.getErrorCode();
        if (code == MysqlErrors.XA_WRONG_STATE && String.valueOf(e.getMessage()).contains("ACTIVE")) {
            return new UnpreparableException(
                    "a statement that commits implicitly, such as DDL, TRUNCATE, LOCK TABLES or a procedure with COMMIT, was"
                            + " not executed: run it outside the distributed transaction",
                    e);
        }
        if (code == MysqlErrors.XA_TEMPORARY_TABLE) {
            return new UnpreparableException(MysqlCommands.TEMPORARY_TABLE.refusal(), e);
        }
        hasReachedReplica |= MysqlErrors.isReadOnlyServer(e);
        if (rollsBackTransaction(e)) {
            loss = e;
        }
        return e;
    }

    /** If this misses an error, the transaction still cannot commit: the server then refuses {@code XA END}. */
    private boolean rollsBackTransaction(SQLException e) {
        return switch (e.getErrorCode()) {
            case MysqlErrors.DEADLOCK,
                    MysqlErrors.LOCK_TABLE_FULL,
                    MysqlErrors.RECORD_CHANGED,
                    MysqlErrors.XA_WRONG_STATE -> true;
            case MysqlErrors.LOCK_WAIT_TIMEOUT -> {
                try {
                    yield !"0".equals(value(connection, "SELECT @@global.innodb_rollback_on_timeout"));
                } catch (SQLException again) {
                    e.addSuppressed(again);
                    yield true;
                }
            }
            // A driver may reconnect on its own.
            default -> String.valueOf(e.getSQLState()).startsWith("08");
        };
    }

    @Override
    public void exposed() {
        mayHaveWritten = true;
    }

    @Override
    public void checkNotAborted() throws SQLException {
        SQLException cause = loss;
        if (cause != null) {
            throw new SQLTransactionRollbackException(
                    "the server has rolled back all work of this transaction in the database: " + cause.getMessage(),
                    Objects.requireNonNullElse(cause.getSQLState(), TRANSACTION_ROLLBACK),
                    cause.getErrorCode(),
                    cause);
        }
    }

    @Override
    public void commit() throws SQLException {
        checkNotAborted();
        update("XA END " + xid);
        update("XA COMMIT " + xid + " ONE PHASE");
        isActive = false;
    }

    private void rollBack() throws SQLException {
        if (isActive) {
            if (!rollBack(connection, xid)) {
                LOG.log(
                        Level.WARNING,
                        "a transaction in database '" + database + "' is rolled back, but " + NOT_TRANSACTIONAL);
            }
            isActive = false;
        }
    }

    /**
     * Rolls back an XA transaction that is not prepared, in any state.
     *
     * @return false if changes remain in tables without transactions
     */
    static boolean rollBack(Connection session, String xid) throws SQLException {
        try (Statement statement = session.createStatement()) {
            try {
                statement.executeUpdate("XA END " + xid);
            } catch (SQLException e) {
                if (e.getErrorCode() != MysqlErrors.XA_WRONG_STATE && !MysqlErrors.isXaRollback(e)) {
                    throw e;
                }
            }
            try {
                statement.executeUpdate("XA ROLLBACK " + xid);
                return isComplete(statement);
            } catch (SQLException e) {
                int code = e.getErrorCode();
                if (code != MysqlErrors.XA_UNKNOWN_XID
                        && code != MysqlErrors.XA_OUTSIDE
                        && !MysqlErrors.isXaRollback(e)) {
                    throw e;
                }
                // The XA transaction has ended, and later statements may have begun an ordinary one.
                session.rollback();
                return true;
            }
        }
    }

    private static boolean isComplete(Statement rollback) throws SQLException {
        for (SQLWarning warning = rollback.getWarnings(); warning != null; warning = warning.getNextWarning()) {
            if (warning.getErrorCode() == MysqlErrors.INCOMPLETE_ROLLBACK) {
                return false;
            }
        }
        return true;
    }

    /** Only a rollback reveals changes that cannot be rolled back, so this rolls back nothing. */
    @Override
    public @Nullable String endWork() throws SQLException {
        checkNotAborted();
        restoreSchemas();
        if (!mayHaveWritten) {
            return null;
        }
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(SAVEPOINT);
            statement.executeUpdate("ROLLBACK TO " + SAVEPOINT);
            if (!isComplete(statement)) {
                return NOT_TRANSACTIONAL;
            }
        } catch (SQLException e) {
            if (e.getErrorCode() != MysqlErrors.NOT_SUPPORTED_BY_ENGINE) {
                throw e;
            }
            return NO_SAVEPOINTS;
        }
        return controlCounts == null || controlCounts.equals(readControlCounts()) ? null : HIDDEN_REFUSAL;
    }

    @Override
    public void handOver() {
        isActive = false;
    }

    @Override
    public boolean needsDecision() {
        return true;
    }

    @Override
    public int isolation() throws SQLException {
        return changedIsolation == Connection.TRANSACTION_NONE ? defaultIsolation() : changedIsolation;
    }

    private int defaultIsolation() throws SQLException {
        if (poolIsolation == Connection.TRANSACTION_NONE) {
            poolIsolation = connection.getTransactionIsolation();
        }
        return poolIsolation;
    }

    @Override
    public void selectSchema(boolean isCatalog, @Nullable String schema, JdbcProxy.Call call) throws Throwable {
        if (originalSchemas == null) {
            String ofDriver = connection.getSchema();
            originalSchemas = new Schemas(
                    ofDriver == null ? connection.getCatalog() : ofDriver, value(connection, "SELECT DATABASE()"));
        }
        call.call();
    }

    /** A session cannot return to having no default database. */
    private void restoreSchemas() throws SQLException {
        Schemas original = originalSchemas;
        if (original == null) {
            return;
        }
        if (original.ofDriver() != null) {
            // The driver ignores one of these two calls.
            connection.setCatalog(original.ofDriver());
            connection.setSchema(original.ofDriver());
        }
        // The driver has also changed the server's database, which may have to differ from its own.
        if (original.ofServer() != null) {
            update("USE " + MysqlInbox.quote(original.ofServer()));
        }
        originalSchemas = null;
    }

    @Override
    public void reset() throws SQLException {
        if (hasReachedReplica) {
            // After a failover, a new connection may reach the new primary.
            throw new WrongServerException(
                    "a connection for database '" + database + "' reaches a read-only server", null);
        }
        if (isReadOnlyPending) {
            throw new SQLException("the session is left with the mode of a transaction that did not begin");
        }
        rollBack();
        restoreSchemas();
        setIsolation(Connection.TRANSACTION_NONE);
        if (!connection.getAutoCommit()) {
            // A query outside the XA transaction may have begun an ordinary one.
            connection.rollback();
        }
    }

    @Override
    public boolean isCancelable() {
        return isCancelable;
    }

    @Override
    public boolean cancel() {
        return false;
    }

    /** Returns the first value of the query's only row. */
    static @Nullable String value(Connection session, String query) throws SQLException {
        try (Statement statement = session.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1);
        }
    }

    /** MySQL's driver needs a second round trip for {@link Statement#execute}. */
    private void update(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.executeUpdate(sql);
        }
    }
}
