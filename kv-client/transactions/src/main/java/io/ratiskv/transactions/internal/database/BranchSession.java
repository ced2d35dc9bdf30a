package io.ratiskv.transactions.internal.database;

import io.ratiskv.transactions.internal.DaemonThreads;
import io.ratiskv.transactions.internal.database.Sessions.Restore;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The connection that a branch borrows from the pool, and the time limits on it.
 *
 * <p>When the transaction times out before the branch is sealed, a background thread cancels the running statement and
 * closes the connection, so the server releases the locks whatever the block does. Afterwards {@link Database} limits
 * each command.
 *
 * <p>Used by one thread at a time, except for {@link #expire}.
 */
public final class BranchSession {
    /** Longest wait for a rollback. */
    private static final Duration ROLLBACK_WAIT_MAX = Duration.ofSeconds(15);

    /** The server ignores a cancel request that arrives before the command, so the request is repeated. */
    private static final Duration CANCEL_INTERVAL = Duration.ofMillis(200);

    /** How long a statement may ignore cancel requests before its connection is closed. */
    private static final Duration CANCEL_WAIT_MAX = Duration.ofSeconds(3);

    private static final System.Logger LOG = System.getLogger("io.ratiskv.transactions");

    private final Connection connection;
    private final SharedSession sql;
    private final boolean poolAutoCommit;
    private volatile @Nullable Statement running;

    /** The transaction's timeout no longer closes the connection. */
    private boolean isSealed;
    /** Closes the connection after the timeout. */
    private @Nullable Thread terminator;

    private boolean isReleased;

    /** Supplies the name under which a branch is prepared; always the same one. */
    @FunctionalInterface
    public interface Name {
        String get() throws SQLException;
    }

    private BranchSession(Connection connection, SharedSession sql) throws SQLException {
        this.connection = connection;
        this.sql = sql;
        this.poolAutoCommit = connection.getAutoCommit();
        if (poolAutoCommit) {
            connection.setAutoCommit(false);
        }
    }

    public static BranchSession borrow(Database database, Name name) throws SQLException {
        Connection connection = database.pool().getConnection();
        try {
            return new BranchSession(connection, database.dialect(connection).share(connection, name));
        } catch (SQLException | RuntimeException e) {
            Sessions.release(connection);
            throw e;
        }
    }

    public Connection connection() {
        return connection;
    }

    public SharedSession sql() {
        return sql;
    }

    /** @param statement null when it has ended */
    public void running(@Nullable Statement statement) {
        running = statement;
    }

    /** Enforces the transaction's timeout. Never waits. */
    public synchronized void expire() {
        if (!isSealed && terminator == null) {
            terminator = DaemonThreads.start("kv-transactions-timeout", this::terminate);
        }
    }

    /** A busy server does not notice a closed connection, so the statement is canceled first. */
    private void terminate() {
        long end = System.nanoTime() + CANCEL_WAIT_MAX.toNanos();
        do {
            cancel();
        } while (running != null && System.nanoTime() - end < 0 && pause());
        try (connection) {
            Sessions.abort(connection);
            // The failure makes the pool discard the connection. If abort is only a request, this releases the locks.
            connection.rollback();
        } catch (SQLException e) {
            LOG.log(Level.DEBUG, "closed the connection of a transaction that timed out", e);
        }
    }

    /** Returns false if the thread was interrupted. */
    private static boolean pause() {
        try {
            Thread.sleep(CANCEL_INTERVAL.toMillis());
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void cancel() {
        Statement statement = running;
        try {
            if (!sql.cancel() && statement != null) {
                statement.cancel();
            }
        } catch (SQLException | RuntimeException e) {
            // MySQL's driver throws NullPointerException if the statement is closed at this moment.
            LOG.log(Level.DEBUG, "could not cancel a statement of a transaction that timed out", e);
        }
    }

    /**
     * Keeps the connection open past the transaction's timeout: it is needed to finish the branch.
     *
     * @return false if the timeout came first
     */
    public synchronized boolean seal() {
        isSealed = true;
        return terminator == null;
    }

    /** Rolls back what is neither committed nor prepared, and returns the connection to the pool. Idempotent. */
    public void release() {
        release(true);
    }

    /** Like {@link #release()}, but ends the session unless it is reusable. */
    public void release(boolean isReusable) {
        Thread closing;
        synchronized (this) {
            if (isReleased) {
                return;
            }
            isReleased = true;
            isSealed = true;
            closing = terminator;
        }
        if (closing != null) {
            await(closing);
            return;
        }
        try (Restore network = Sessions.limit(connection, ROLLBACK_WAIT_MAX)) {
            sql.reset();
            Sessions.setAutoCommit(connection, poolAutoCommit);
        } catch (SQLException | RuntimeException e) {
            // The server rolls back when the session ends. Druid throws NullPointerException for one that it took back.
            LOG.log(Level.DEBUG, "the connection of a branch is broken", e);
            Sessions.discard(connection);
            return;
        }
        if (isReusable) {
            Sessions.release(connection);
        } else {
            Sessions.discard(connection);
        }
    }

    private static void await(Thread terminator) {
        try {
            terminator.join(ROLLBACK_WAIT_MAX.toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (terminator.isAlive()) {
            LOG.log(Level.WARNING, "the connection of a transaction that timed out is still open and may hold locks");
        }
    }
}
