package io.ratiskv.cli.sync;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.cli.jdbc.ConnectionFailedException;
import io.ratiskv.cli.jdbc.DriverSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransientConnectionException;

/** The connection pool of a database in the file. It has no connections or threads until it is used. Thread-safe. */
public final class DatabasePool extends HikariDataSource {
    /** One to move data, one to measure the backlog, and one for a step that overlaps with those. */
    private static final int CONNECTIONS_PER_JOB = 3;

    private static final long BORROW_TIMEOUT_MILLIS = 5_000;
    private static final long VALIDATION_TIMEOUT_MILLIS = 3_000;

    private final String name;
    private final DriverSource source;

    DatabasePool(String name, DriverSource source) {
        this.name = name;
        this.source = source;
    }

    /**
     * Configures the pool before its first use, without connecting.
     *
     * @param failsFast whether the first borrower fails as soon as the first connection does. Otherwise the pool keeps
     *     connecting in the background, and each borrower waits for a few seconds
     * @throws io.ratiskv.cli.session.UsageException if the password file cannot be used
     */
    public void prepare(int jobs, boolean failsFast) {
        source.password().ifPresent(DriverSource.Password::read);
        setDataSource(source);
        setPoolName(name);
        setMinimumIdle(1);
        setMaximumPoolSize(CONNECTIONS_PER_JOB * jobs);
        setConnectionTimeout(BORROW_TIMEOUT_MILLIS);
        setValidationTimeout(VALIDATION_TIMEOUT_MILLIS);
        setInitializationFailTimeout(failsFast ? 1 : -1);
    }

    /** Returns the name in the file, which consists of letters, digits, dots, hyphens and underscores. */
    public String name() {
        return name;
    }

    public boolean isPostgres() {
        return source.url().isPostgres();
    }

    DriverSource source() {
        return source;
    }

    @Override
    public Connection getConnection() throws ConnectionFailedException {
        try {
            return super.getConnection();
        } catch (SQLException e) {
            // The pool's timeout has the latest failure of the driver as its cause.
            throw ConnectionFailedException.of(
                    name,
                    e instanceof SQLTransientConnectionException && e.getCause() instanceof SQLException latest
                            ? latest
                            : e);
        }
    }
}
