package io.ratiskv.sync;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.sql.DataSource;

/**
 * The database of one test; on PostgreSQL, a schema. Its owner has all privileges on it and none on the server. A second
 * user has only those that the test grants.
 */
final class TestDatabase implements AutoCloseable {
    private static final int POOL_SIZE = 10;

    private final Engine engine;
    private final String name;
    private final Function<String, String> urlOfUser;
    private final String administrator;
    private final List<HikariDataSource> pools = new CopyOnWriteArrayList<>();
    private final DataSource pool;

    TestDatabase(Engine engine, String name, String administrator, Function<String, String> urlOfUser) {
        this.engine = engine;
        this.name = name;
        this.administrator = administrator;
        this.urlOfUser = urlOfUser;
        this.pool = newPool(config -> {});
    }

    Engine engine() {
        return engine;
    }

    /** The name of the database or schema and of its owner. It is also a unique job name. */
    String name() {
        return name;
    }

    String administratorUrl() {
        return urlOfUser.apply(administrator);
    }

    String limitedUser() {
        return name + "_limited";
    }

    /** The owner's pool. */
    DataSource pool() {
        return pool;
    }

    /** Returns another pool of the owner. */
    HikariDataSource newPool(Consumer<HikariConfig> settings) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(urlOfUser.apply(name));
        config.setMaximumPoolSize(POOL_SIZE);
        config.setMinimumIdle(0);
        config.setInitializationFailTimeout(-1);
        settings.accept(config);
        HikariDataSource created = new HikariDataSource(config);
        pools.add(created);
        return created;
    }

    DataSource newLimitedPool() {
        return newPool(config -> config.setJdbcUrl(urlOfUser.apply(limitedUser())));
    }

    /** Starts a transaction of the owner. */
    Connection begin() throws SQLException {
        Connection connection = pool.getConnection();
        connection.setAutoCommit(false);
        return connection;
    }

    /** Runs each statement as the owner, with auto-commit. */
    void execute(String... statements) throws SQLException {
        try (Connection connection = pool.getConnection()) {
            execute(connection, statements);
        }
    }

    void executeAsAdministrator(List<String> statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(administratorUrl())) {
            execute(connection, statements.toArray(String[]::new));
        }
    }

    static void execute(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns each row as its columns, separated by a vertical bar. */
    List<String> rows(String query) throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            List<String> rows = new ArrayList<>();
            while (result.next()) {
                List<String> columns = new ArrayList<>();
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    columns.add(result.getString(i));
                }
                rows.add(String.join("|", columns));
            }
            return rows;
        }
    }

    long count(String table) throws SQLException {
        return Long.parseLong(rows("SELECT COUNT(*) FROM " + table).get(0));
    }

    @Override
    public void close() {
        pools.forEach(HikariDataSource::close);
    }
}
