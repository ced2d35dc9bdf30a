package io.ratiskv.cli.jdbc;

import io.ratiskv.cli.session.UsageException;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.Optional;
import java.util.Properties;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections without pooling them. Options in the URL override the defaults that are set here. Thread-safe.
 *
 * @param command the name under which PostgreSQL lists the sessions
 */
public record DriverSource(String command, DatabaseUrl url, Optional<String> user, Optional<Password> password)
        implements DataSource {
    private static final int CONNECT_TIMEOUT_SECONDS = 10;
    private static final String INVALID_AUTHORIZATION = "28000";

    /** Supplies the password for each new connection. */
    @FunctionalInterface
    public interface Password {
        /** @throws UsageException if it is not available */
        String read();
    }

    @Override
    public Connection getConnection() throws SQLException {
        Properties properties = new Properties();
        user.ifPresent(name -> properties.setProperty("user", name));
        try {
            password.ifPresent(source -> properties.setProperty("password", source.read()));
        } catch (UsageException e) {
            throw new SQLException(e.getMessage(), INVALID_AUTHORIZATION, e);
        }
        if (url.isPostgres()) {
            properties.setProperty("connectTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
            properties.setProperty("loginTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
            properties.setProperty("ApplicationName", command);
            return DriverManager.getConnection(url.text(), properties);
        }
        properties.setProperty("connectTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS * 1_000));
        properties.setProperty("allowLocalInfile", "false");
        if (url.prefersTls()) {
            Properties encrypted = (Properties) properties.clone();
            encrypted.setProperty("sslMode", "trust");
            try {
                return DriverManager.getConnection(url.text(), encrypted);
            } catch (SQLException e) {
                if (!String.valueOf(e.getMessage()).contains(ConnectionFailedException.NO_TLS)) {
                    throw e;
                }
            }
            properties.setProperty("sslMode", "disable");
        }
        return DriverManager.getConnection(url.text(), properties);
    }

    @Override
    public Connection getConnection(String otherUser, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException("the user is fixed");
    }

    @Override
    public int getLoginTimeout() {
        return CONNECT_TIMEOUT_SECONDS;
    }

    @Override
    public void setLoginTimeout(int seconds) {
        // The pool passes its own timeout, but a slower login can still serve its next borrower.
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(PrintWriter out) throws SQLException {
        throw new SQLFeatureNotSupportedException("there is no log");
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw new SQLFeatureNotSupportedException("there is no log");
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return false;
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        throw new SQLException("this is not a wrapper for " + type.getName());
    }
}
