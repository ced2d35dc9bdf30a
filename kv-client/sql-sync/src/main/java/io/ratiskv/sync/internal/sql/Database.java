package io.ratiskv.sync.internal.sql;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;

/**
 * Runs work on connections from the application's pool. A connection is borrowed for one piece of work only, so a job
 * occupies none while it waits for the store. The exceptions belong to sets: a pass that takes several commits, and a
 * follower that catches up or writes a large step. Every statement has a timeout. Thread-safe.
 */
public final class Database {
    /** Longer than the server-side timeouts, so that it expires only if the server is unreachable. */
    private static final int NETWORK_TIMEOUT_MILLIS = 30_000;

    /** Longer than {@link Dialect#IDLE_TIMEOUT_SECONDS}, after which a hung process loses its locks. */
    private static final int LOCK_TIMEOUT_SECONDS = 15;

    /** The application's statements queue behind a DDL statement that waits for a lock. */
    private static final int DDL_LOCK_TIMEOUT_SECONDS = 1;

    private static final int DROP_LOCK_TIMEOUT_MILLIS = 50;

    /** PostgreSQL waits for a lock in several short attempts, each of which ends with this state. */
    private static final String LOCK_NOT_AVAILABLE = "55P03";

    private static final int SNAPSHOT_ATTEMPTS_MAX = 3;

    /** Work on a borrowed connection. */
    @FunctionalInterface
    public interface Work<T> {
        T run(Session session) throws SQLException;
    }

    /** Work without a result. */
    @FunctionalInterface
    public interface Action {
        void run(Session session) throws SQLException;
    }

    private final DataSource pool;

    public Database(DataSource pool) {
        this.pool = pool;
    }

    /** Runs each statement in a transaction of its own, with the session settings of the pool. */
    public <T> T autoCommit(Work<T> work) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            int networkTimeout = connection.getNetworkTimeout();
            connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MILLIS);
            boolean autoCommit = connection.getAutoCommit();
            try (Cleanup restore = () -> restore(connection, autoCommit, networkTimeout)) {
                if (!autoCommit) {
                    connection.setAutoCommit(true);
                }
                return work.run(new Session(connection, Dialect.of(connection)));
            }
        }
    }

    /**
     * Runs the work in one READ COMMITTED transaction, in UTC and strict mode. The work can be rolled back and run again
     * while it waits for a lock.
     */
    public <T> T transaction(Work<T> work) throws SQLException {
        return transaction("READ COMMITTED", LOCK_TIMEOUT_SECONDS, work);
    }

    /** Like {@link #transaction(Work)}, but on MySQL and MariaDB, reads see the changes of open transactions. */
    <T> T uncommitted(Work<T> work) throws SQLException {
        return transaction("READ UNCOMMITTED", LOCK_TIMEOUT_SECONDS, work);
    }

    /** Like {@link #transaction(Work)}. */
    public void update(Action action) throws SQLException {
        transaction(session -> {
            action.run(session);
            return true;
        });
    }

    /**
     * Like {@link #transaction(Work)}, but all reads see the same snapshot. The work runs again if the table that it
     * reads was rewritten after the snapshot began, because the table then appears to be empty.
     */
    public <T> T snapshot(TableName table, Work<T> work) throws SQLException {
        for (int attempt = 0; attempt < SNAPSHOT_ATTEMPTS_MAX; attempt++) {
            Optional<T> result = transaction("REPEATABLE READ", LOCK_TIMEOUT_SECONDS, session -> {
                T read = work.run(session);
                return session.dialect().isRewritten(session, table) ? Optional.empty() : Optional.of(read);
            });
            if (result.isPresent()) {
                return result.get();
            }
        }
        throw new SQLTransientException(
                "table " + table + " keeps being truncated or rewritten while it is read", "40001");
    }

    /** Like {@link #snapshot(TableName, Work)}, for work that itself asks whether its tables were rewritten. */
    public <T> T snapshot(Work<T> work) throws SQLException {
        return transaction("REPEATABLE READ", LOCK_TIMEOUT_SECONDS, work);
    }

    /** Runs the action in a transaction that is rolled back, and returns the message if a value is rejected. */
    public Optional<String> rejection(Action action) throws SQLException {
        try {
            update(session -> {
                action.run(session);
                session.connection().rollback();
            });
            return Optional.empty();
        } catch (SQLException e) {
            if (!Dialect.isDataError(e)) {
                throw e;
            }
            return Optional.of(Dialect.message(e));
        }
    }

    /** Runs DDL statements, which are atomic only on PostgreSQL. */
    public void define(List<String> statements) throws SQLException {
        transaction("READ COMMITTED", DDL_LOCK_TIMEOUT_SECONDS, session -> {
            for (String statement : statements) {
                session.execute(statement);
            }
            return true;
        });
    }

    /**
     * Like {@link #define}, for statements that lock a table against its writers. On PostgreSQL, it first waits for the
     * current writers without requesting the lock, so no statement queues behind a long transaction. MySQL and MariaDB
     * do not show their locks to an ordinary user; there, an attempt that fails delays the table's users for a second.
     *
     * @param outlasting collects the long transactions, so that the calls for several tables wait for them only once
     */
    public void createTriggers(TableName table, List<String> statements, Set<String> outlasting) throws SQLException {
        boolean isBusy = autoCommit(session -> session.dialect() instanceof PostgresDialect
                && !PostgresTriggers.awaitWriters(
                        session, table, Duration.ofSeconds(DDL_LOCK_TIMEOUT_SECONDS), outlasting));
        if (isBusy) {
            throw new SQLTransientException("a long transaction has a lock on table " + table, LOCK_NOT_AVAILABLE);
        }
        define(statements);
    }

    /** Drops a trigger that is no longer needed. On PostgreSQL, that locks out readers too, so it hardly waits. */
    public void dropTrigger(String statement) throws SQLException {
        attempt("READ COMMITTED", DDL_LOCK_TIMEOUT_SECONDS, session -> {
            if (session.dialect() instanceof PostgresDialect) {
                session.execute("SET LOCAL lock_timeout = " + DROP_LOCK_TIMEOUT_MILLIS);
            }
            return session.execute(statement);
        });
    }

    private <T> T transaction(String isolation, int lockTimeoutSeconds, Work<T> work) throws SQLException {
        long start = System.nanoTime();
        while (true) {
            try {
                return attempt(isolation, lockTimeoutSeconds, work);
            } catch (SQLException e) {
                if (!LOCK_NOT_AVAILABLE.equals(e.getSQLState())
                        || System.nanoTime() - start > TimeUnit.SECONDS.toNanos(lockTimeoutSeconds)
                        || Thread.currentThread().isInterrupted()) {
                    throw e;
                }
            }
        }
    }

    private <T> T attempt(String isolation, int lockTimeoutSeconds, Work<T> work) throws SQLException {
        return autoCommit(session -> {
            Connection connection = session.connection();
            connection.setAutoCommit(false);
            try (Cleanup settings = session.dialect().begin(session, isolation, lockTimeoutSeconds)) {
                T result = work.run(session);
                connection.commit();
                return result;
            } catch (SQLException | RuntimeException | Error e) {
                rollBack(connection, e);
                throw e;
            }
        });
    }

    /** Restoring auto-commit would commit, so a connection that cannot roll back is closed. */
    private static void rollBack(Connection connection, Throwable cause) {
        try {
            connection.rollback();
        } catch (SQLException e) {
            cause.addSuppressed(e);
            abort(connection, cause);
        }
    }

    /** Closes a connection whose state is unknown, so that the pool does not hand it out again. */
    public static void abort(Connection connection, Throwable cause) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException e) {
            cause.addSuppressed(e);
        }
    }

    private static void restore(Connection connection, boolean autoCommit, int networkTimeout) throws SQLException {
        if (connection.getAutoCommit() != autoCommit) {
            connection.setAutoCommit(autoCommit);
        }
        connection.setNetworkTimeout(Runnable::run, networkTimeout);
    }

    /** Undoes a change to a connection. */
    @FunctionalInterface
    public interface Cleanup extends AutoCloseable {
        @Override
        void close() throws SQLException;
    }
}
