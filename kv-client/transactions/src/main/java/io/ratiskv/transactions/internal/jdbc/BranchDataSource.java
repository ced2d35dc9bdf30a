package io.ratiskv.transactions.internal.jdbc;

import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** A pool whose connections take part in the thread's transaction. Outside one, they behave like the pool's own. */
public final class BranchDataSource implements DataSource {
    private final DataSource pool;
    private final Current current;

    /** The database's part of a transaction, as the application's connections see it. */
    public interface Source {
        /** Returns a connection whose work is part of the transaction. */
        Connection connect() throws SQLException;

        /** Fails the whole transaction, even if the application catches the exception that this returns. */
        SQLException refuse(String reason);

        /** False for an ordinary transaction in this database alone. */
        default boolean isGlobal() {
            return true;
        }
    }

    /** Finds the database's part of the thread's transaction. */
    @FunctionalInterface
    public interface Current {
        /** Null if there is no transaction. */
        @Nullable
        Source source() throws SQLException;
    }

    public BranchDataSource(DataSource pool, Current current) {
        this.pool = pool;
        this.current = current;
    }

    /**
     * A framework such as JPA may collect changes inside a block, and write them later on the connection that it
     * already holds.
     *
     * @throws IllegalStateException if this thread is in a local transaction of a database that takes part
     */
    public static void checkNoLocalTransaction() {
        if (OutsideConnection.isThreadInLocalTransaction()) {
            throw new IllegalStateException(
                    "a distributed transaction cannot start while this thread holds a connection with"
                            + " auto-commit off, whose work would commit on its own: open the connection inside the"
                            + " block, close it first, or make it read-only");
        }
    }

    /** Whether the connection belongs to a global transaction. */
    public static boolean takesPart(Connection connection) throws SQLException {
        return connection.isWrapperFor(Source.class);
    }

    @Override
    public Connection getConnection() throws SQLException {
        Source source = current.source();
        return source == null ? OutsideConnection.wrap(pool.getConnection(), current) : source.connect();
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        if (current.source() != null) {
            throw new SQLFeatureNotSupportedException(
                    "inside a transaction, connections can be opened only as the pool's user");
        }
        return OutsideConnection.wrap(pool.getConnection(username, password), current);
    }

    @Override
    public PrintWriter getLogWriter() throws SQLException {
        return pool.getLogWriter();
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        pool.setLogWriter(out);
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        pool.setLoginTimeout(seconds);
    }

    @Override
    public int getLoginTimeout() throws SQLException {
        return pool.getLoginTimeout();
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        return pool.getParentLogger();
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        return type.isInstance(this) ? type.cast(this) : type.isInstance(pool) ? type.cast(pool) : pool.unwrap(type);
    }

    @Override
    public boolean isWrapperFor(Class<?> type) throws SQLException {
        return type.isInstance(this) || type.isInstance(pool) || pool.isWrapperFor(type);
    }
}
