package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The SQL for the session that the connections of a branch share while the transaction runs. The SQL that prepares and
 * finishes a branch is in {@link Dialect}. Used by one thread at a time, except for {@link #cancel}.
 */
public interface SharedSession {
    /** Returns the name of one of JDBC's isolation levels in SQL. */
    static String isolationName(int level) throws SQLException {
        return switch (level) {
            case Connection.TRANSACTION_READ_UNCOMMITTED -> "READ UNCOMMITTED";
            case Connection.TRANSACTION_READ_COMMITTED -> "READ COMMITTED";
            case Connection.TRANSACTION_REPEATABLE_READ -> "REPEATABLE READ";
            case Connection.TRANSACTION_SERIALIZABLE -> "SERIALIZABLE";
            default -> throw new SQLException("isolation level " + level + " is not supported", "0A000");
        };
    }

    /** Whether a rollback undoes changes of settings. */
    boolean hasTransactionalSettings();

    List<SqlCommand> commands(String sql);

    /**
     * Called before the first work of the server's transaction.
     *
     * @param isolation {@link Connection#TRANSACTION_NONE} for the pool's level
     * @param readOnly whether the server rejects all writes
     */
    void begin(int isolation, boolean readOnly) throws SQLException;

    /**
     * Makes the application's call that executes these commands.
     *
     * @return null if the call was not needed
     * @throws UnpreparableException if the whole transaction must fail
     */
    @Nullable
    Object execute(List<SqlCommand> commands, JdbcProxy.Call call) throws Throwable;

    /** The application may work through the driver's own API. */
    default void exposed() {}

    /**
     * Called after the last work.
     *
     * @return what the application must change before the transaction can commit; null if nothing
     */
    default @Nullable String endWork() throws SQLException {
        return null;
    }

    /** From now on, it is the {@link Dialect} that ends the server's transaction. */
    default void handOver() {}

    /** Commits the server's transaction in one phase, without an inbox row. */
    void commit() throws SQLException;

    /** Fails if an error has aborted the transaction. */
    void checkNotAborted() throws SQLException;

    /** False only if the server confirms that the transaction has not written, and holds no lock that must last. */
    boolean needsDecision() throws SQLException;

    int isolation() throws SQLException;

    /** Returns the level that the server uses if it is asked for this one. */
    default int effective(int isolation) {
        return isolation;
    }

    /**
     * Selects a schema until {@link #reset}, in place of the application's call.
     *
     * @param isCatalog whether that call is {@link Connection#setCatalog} instead of {@link Connection#setSchema}
     */
    void selectSchema(boolean isCatalog, @Nullable String schema, JdbcProxy.Call call) throws Throwable;

    /** Rolls back what is neither committed nor prepared, and leaves the session as the pool has handed it out. */
    void reset() throws SQLException;

    /** False if only a statement's own timeout can interrupt it. */
    default boolean isCancelable() {
        return true;
    }

    /**
     * Cancels whatever the server is executing. May be called by any thread.
     *
     * @return false if only {@link java.sql.Statement#cancel} can do that
     */
    boolean cancel() throws SQLException;
}
