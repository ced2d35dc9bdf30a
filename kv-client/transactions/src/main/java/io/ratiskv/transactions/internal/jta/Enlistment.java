package io.ratiskv.transactions.internal.jta;

import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.database.Sessions;
import io.ratiskv.transactions.internal.database.SharedSession;
import io.ratiskv.transactions.internal.jdbc.BranchDataSource;
import io.ratiskv.transactions.internal.jdbc.IdGenerators;
import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.sql.Statement;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The one physical connection that a JTA transaction has to a database. The application gets {@link Handle}s to it, and
 * only the transaction manager ends its transaction. Used by one thread at a time.
 */
public abstract sealed class Enlistment implements BranchDataSource.Source permits GlobalEnlistment, LocalEnlistment {
    private static final String INVALID_TERMINATION = "2D000";
    private static final String QUERY_CANCELED = "57014";

    /** What a transaction asks of each of its databases. */
    public interface Terms {
        /** {@link Connection#TRANSACTION_NONE} for the pool's level. */
        int isolation();

        /** Whether {@link #isolation} must not be weaker than the level of the pool. */
        boolean keepsPoolIsolation();

        boolean isReadOnly();

        /** {@link Long#MAX_VALUE} for none. */
        long deadlineMillis();

        void markForRollback(String reason);
    }

    final Database database;
    final Terms terms;

    /** Whether an error, or work through the driver's own API, may have aborted the server's transaction. */
    boolean mayBeAborted;

    /**
     * Whether a statement of the application was kept from the server. It may have been meant to reset a setting or to
     * release a lock of the session, which must then not return to the pool.
     */
    volatile boolean hasWithheldStatement;

    private volatile @Nullable String refusal;
    private volatile boolean hasEnded;

    Enlistment(Database database, Terms terms) {
        this.database = database;
        this.terms = terms;
    }

    /** Borrows the physical connection and begins its transaction, unless that has happened. */
    abstract Connection physical() throws SQLException;

    abstract List<SqlCommand> commands(String sql);

    abstract @Nullable Object execute(
            @Nullable Statement statement, Supplier<List<SqlCommand>> commands, JdbcProxy.Call call) throws Throwable;

    /** Returns whether the transaction runs at this isolation level, or has not begun. */
    public abstract boolean runsAt(int isolation) throws SQLException;

    /** The application may work through the driver's own API. */
    void exposed() {
        mayBeAborted = true;
    }

    @Override
    public final Connection connect() throws SQLException {
        checkUsable();
        return IdGenerators.isCaller() ? database.pool().getConnection() : handle();
    }

    /** Returns a connection that takes part, regardless of the caller. It need not be closed. */
    public final Connection handle() throws SQLException {
        checkUsable();
        return new Handle(this, physical()).proxy();
    }

    @Override
    public final SQLException refuse(String reason) {
        if (refusal == null) {
            refusal = reason;
        }
        terms.markForRollback(reason);
        return new SQLException(reason, INVALID_TERMINATION);
    }

    /** What the application must change before the transaction can commit; null if nothing. */
    public final @Nullable String refusal() {
        return refusal;
    }

    /** Call this before the transaction of a borrowed connection begins. */
    final void checkIsolation(Connection borrowed) throws SQLException {
        if (terms.keepsPoolIsolation() && terms.isolation() < borrowed.getTransactionIsolation()) {
            throw refuse("isolation level " + SharedSession.isolationName(terms.isolation()) + " was requested inside a"
                    + " transaction that relies on the stricter level of database '" + database + "': ask for it where"
                    + " the transaction begins");
        }
    }

    final void checkUsable() throws SQLException {
        if (hasEnded) {
            throw new SQLException("the transaction of this connection has ended", Handle.CONNECTION_CLOSED);
        }
        if (System.currentTimeMillis() >= terms.deadlineMillis()) {
            hasWithheldStatement = true;
            throw timedOut();
        }
    }

    static SQLException timedOut() {
        return new SQLTimeoutException("the transaction has timed out", QUERY_CANCELED);
    }

    /** Makes the statement end with the transaction's timeout. */
    final Sessions.Restore limit(@Nullable Statement statement) throws SQLException {
        if (statement == null || terms.deadlineMillis() == Long.MAX_VALUE) {
            return () -> {};
        }
        int own = statement.getQueryTimeout();
        int left = (int) Math.max(1, (terms.deadlineMillis() - System.currentTimeMillis()) / 1000 + 1);
        statement.setQueryTimeout(own == 0 ? left : Math.min(own, left));
        return () -> statement.setQueryTimeout(own);
    }

    /** A handle that the application still holds must not reach the connection's next user. */
    final void closeHandles() {
        hasEnded = true;
    }

    final boolean hasEnded() {
        return hasEnded;
    }
}
