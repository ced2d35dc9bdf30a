package io.ratiskv.transactions.jdbc;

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

    /** Finds the database's branch of the thread's transaction. */
    @FunctionalInterface
    public interface Current {
        /** Null if there is no transaction. */
        @Nullable
        Branch branch() throws SQLException;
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

    /** Whether a commit on this connection takes effect only with a transaction across databases. */
    public static boolean takesPart(Connection connection) throws SQLException {
        return connection.isWrapperFor(BranchConnection.class);
    }

    @Override
    public Connection getConnection() throws SQLException {
        Branch branch = current.branch();
        return branch == null ? OutsideConnection.wrap(pool.getConnection(), current) : branch.connect();
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        if (current.branch() != null) {
            throw new SQLFeatureNotSupportedException(
                    "inside a distributed transaction, connections can be opened only as the pool's user");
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
