package io.ratiskv.transactions.internal.jta;

import io.ratiskv.transactions.internal.DaemonThreads;
import io.ratiskv.transactions.internal.database.Database;
import io.ratiskv.transactions.internal.database.MysqlErrors;
import io.ratiskv.transactions.internal.database.Sessions;
import io.ratiskv.transactions.internal.database.Sessions.Restore;
import io.ratiskv.transactions.internal.jdbc.JdbcProxy;
import io.ratiskv.transactions.internal.sql.SqlCommand;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The database of a JTA transaction that is not global: an ordinary transaction, without the store or an inbox row.
 * At its timeout, a background thread rolls it back, so that it releases its locks even while it is suspended.
 */
public final class LocalEnlistment extends Enlistment {
    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    /** The classes of SQL states with which a server rejects a commit. */
    private static final List<String> REJECTIONS = List.of("22", "23", "25", "40", "P0");

    /** Undoes the changes to the connection, the latest first. */
    private final Deque<Restore> restores = new ArrayDeque<>();

    /** Keeps the rollback at the timeout apart from statements, which end at the timeout too, and from the end. */
    private final ReentrantLock lock = new ReentrantLock();

    /** Its completion cancels the timer. */
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    private final int isolationMin;
    private volatile boolean isExpired;
    private @Nullable Connection connection;
    private boolean isFinished;

    /** @param isolationMin applies if the terms have no level, and that of the pool is weaker */
    public LocalEnlistment(Database database, Terms terms, int isolationMin) {
        super(database, terms);
        this.isolationMin = isolationMin;
    }

    public Database database() {
        return database;
    }

    @Override
    public boolean isGlobal() {
        return false;
    }

    @Override
    Connection physical() throws SQLException {
        if (connection == null) {
            Connection borrowed = database.pool().getConnection();
            try {
                begin(borrowed);
            } catch (SQLException | RuntimeException e) {
                restores.clear();
                Sessions.discard(borrowed);
                throw e;
            }
            connection = borrowed;
            if (terms.deadlineMillis() != Long.MAX_VALUE) {
                expireAtDeadline(borrowed);
            }
            return borrowed;
        }
        return connection;
    }

    private void expireAtDeadline(Connection borrowed) {
        ended.orTimeout(terms.deadlineMillis() - System.currentTimeMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(timeout -> {
                    DaemonThreads.start("kv-transactions-timeout", () -> expire(borrowed));
                    return false;
                });
    }

    private void expire(Connection borrowed) {
        lock.lock();
        try {
            if (!hasEnded()) {
                isExpired = true;
                borrowed.rollback();
            }
        } catch (SQLException | RuntimeException e) {
            LOG.log(Level.DEBUG, "ending the session of a transaction that timed out", e);
            Sessions.discard(borrowed);
        } finally {
            lock.unlock();
        }
    }

    /** Afterwards, the timeout has no effect. */
    private void endWork() {
        lock.lock();
        try {
            closeHandles();
        } finally {
            lock.unlock();
        }
        ended.complete(true);
    }

    private void begin(Connection borrowed) throws SQLException {
        checkIsolation(borrowed);
        if (terms.isReadOnly() && !borrowed.isReadOnly()) {
            borrowed.setReadOnly(true);
            restores.push(() -> borrowed.setReadOnly(false));
        }
        boolean hasLevel = terms.isolation() != Connection.TRANSACTION_NONE;
        if (hasLevel || isolationMin != Connection.TRANSACTION_NONE) {
            int before = borrowed.getTransactionIsolation();
            int level = hasLevel ? terms.isolation() : Math.max(before, isolationMin);
            if (before != level) {
                borrowed.setTransactionIsolation(level);
                restores.push(() -> borrowed.setTransactionIsolation(before));
            }
        }
        if (borrowed.getAutoCommit()) {
            borrowed.setAutoCommit(false);
            restores.push(() -> borrowed.setAutoCommit(true));
        }
    }

    @Override
    public boolean runsAt(int isolation) throws SQLException {
        return connection == null
                || isolation == terms.isolation()
                || isolation == connection.getTransactionIsolation();
    }

    @Override
    List<SqlCommand> commands(String sql) {
        return List.of();
    }

    @Override
    @Nullable
    Object execute(@Nullable Statement statement, Supplier<List<SqlCommand>> commands, JdbcProxy.Call call)
            throws Throwable {
        lock.lock();
        try {
            checkUsable();
            if (isExpired) {
                throw timedOut();
            }
            try (Restore timeout = limit(statement)) {
                return call.call();
            }
        } catch (SQLException e) {
            if (e.getErrorCode() == MysqlErrors.DEADLOCK || e.getErrorCode() == MysqlErrors.RECORD_CHANGED) {
                // MySQL and MariaDB would run the later statements in a new transaction.
                terms.markForRollback("database '" + database + "' has rolled back: " + e.getMessage());
            }
            throw e;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Commits; {@link #release} must follow.
     *
     * @throws SQLTransactionRollbackException if it has not committed; after any other failure, that is unknown
     */
    public void commit() throws SQLException {
        endWork();
        Connection current = connection;
        if (current == null) {
            return;
        }
        if (isExpired) {
            throw rolledBack(timedOut());
        }
        if (mayBeAborted) {
            // PostgreSQL answers the commit of an aborted transaction with a rollback, and no error.
            try (Statement statement = current.createStatement()) {
                statement.execute("SELECT 1");
            } catch (SQLException e) {
                throw rolledBack(e);
            }
        }
        try {
            current.commit();
        } catch (SQLException e) {
            throw REJECTIONS.stream().anyMatch(String.valueOf(e.getSQLState())::startsWith) ? rolledBack(e) : e;
        }
        isFinished = true;
    }

    private static SQLException rolledBack(SQLException e) {
        return new SQLTransactionRollbackException(e.getMessage(), e.getSQLState(), e.getErrorCode(), e);
    }

    /** Rolls back unless it has committed, and returns the connection as it was borrowed, or not at all. Idempotent. */
    public void release() {
        endWork();
        Connection current = connection;
        connection = null;
        if (current == null) {
            return;
        }
        try {
            if (!isFinished) {
                current.rollback();
            }
            for (Restore restore : restores) {
                restore.close();
            }
        } catch (SQLException | RuntimeException e) {
            // The server rolls back when the session ends.
            LOG.log(Level.DEBUG, "the connection of a transaction is broken", e);
            Sessions.discard(current);
            return;
        }
        if (hasWithheldStatement) {
            Sessions.discard(current);
        } else {
            Sessions.release(current);
        }
    }
}
