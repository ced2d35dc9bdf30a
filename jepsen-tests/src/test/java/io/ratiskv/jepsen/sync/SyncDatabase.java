package io.ratiskv.jepsen.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.DatabaseServer;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A database server with default durability, and the tables of an outbox, a capture and a follower. Writers and jobs
 * connect as a user who may only read and write these tables.
 */
final class SyncDatabase implements AutoCloseable {
    static final String SOURCE = "items";
    static final String TARGET = "copies";

    enum Engine {
        POSTGRESQL,
        MYSQL,
        MARIADB
    }

    private final Engine engine;
    private final DatabaseServer server;
    private final List<HikariDataSource> pools = new ArrayList<>();
    private @Nullable PostgresServer replica;

    private SyncDatabase(Engine engine, DatabaseServer server) {
        this.engine = engine;
        this.server = server;
    }

    static SyncDatabase start(Engine engine) throws IOException, InterruptedException {
        return new SyncDatabase(
                engine,
                switch (engine) {
                    case POSTGRESQL -> PostgresServer.start(0);
                    case MYSQL -> start(MysqlServer.Product.MYSQL);
                    case MARIADB -> start(MysqlServer.Product.MARIADB);
                });
    }

    private static MysqlServer start(MysqlServer.Product product) throws IOException, InterruptedException {
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
        return MysqlServer.startDurable(product);
    }

    /** Creates the user, the tables, the triggers and the outbox's queue, in place of any earlier ones. */
    void install(KvClient db) throws SQLException {
        createEmpty();
        for (String table : List.of(SOURCE, TARGET, Writers.COUNTERS)) {
            administer(List.of(
                    "CREATE TABLE " + table + " (id BIGINT PRIMARY KEY, amount BIGINT NOT NULL)",
                    "GRANT SELECT, INSERT, UPDATE, DELETE ON " + table + " TO app"));
        }
        try (HikariDataSource pool = pool(url())) {
            for (Job job : new Jobs(name(), name(), pool).all()) {
                administer(TableSync.ddl(job));
            }
        }
        if (engine != Engine.POSTGRESQL) {
            // Without it, a relay skips no ids.
            administer(List.of("GRANT PROCESS ON *.* TO app"));
        }
        db.queues().declare(QueueSpec.of(name()));
    }

    /** Creates the user and a database without tables, in place of any earlier ones. */
    void createEmpty() throws SQLException {
        server.execute(
                "DROP DATABASE IF EXISTS shop", "DROP USER IF EXISTS app", "CREATE DATABASE shop", "CREATE USER app");
    }

    void administer(List<String> statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection(administratorUrl());
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Starts a streaming replica of PostgreSQL. From now on, {@link #url} leads to whichever server is the primary. */
    PostgresServer startReplica() throws IOException, InterruptedException, SQLException {
        replica = ((PostgresServer) server).startReplica();
        return replica;
    }

    /** Returns the name of the queue, which is also part of the jobs' names and the captured prefix. */
    String name() {
        return engine.name().toLowerCase(Locale.ROOT);
    }

    Engine engine() {
        return engine;
    }

    DatabaseServer server() {
        return server;
    }

    String url() {
        return url("app");
    }

    String administratorUrl() {
        return url(engine == Engine.POSTGRESQL ? "postgres" : "root");
    }

    private String url(String user) {
        if (engine != Engine.POSTGRESQL) {
            return "jdbc:mariadb://127.0.0.1:" + server.port() + "/shop?sslMode=disable&user=" + user;
        }
        return "jdbc:postgresql://127.0.0.1:" + server.port() + (replica == null ? "" : ",127.0.0.1:" + replica.port())
                + "/shop?targetServerType=primary&user=" + user;
    }

    /** Returns a pool that is closed with this database. */
    HikariDataSource newPool() {
        HikariDataSource pool = pool(url());
        pools.add(pool);
        return pool;
    }

    static HikariDataSource pool(String url) {
        HikariConfig config = new HikariConfig();
        config.setJdbcUrl(url);
        config.setMinimumIdle(0);
        config.setConnectionTimeout(5_000);
        config.setInitializationFailTimeout(-1);
        config.setAllowPoolSuspension(true);
        return new HikariDataSource(config);
    }

    Connection connect() throws SQLException {
        return DriverManager.getConnection(url());
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the amount of each row by its id, read without the library. */
    Map<Long, Long> amounts(String table) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT id, amount FROM " + table)) {
            Map<Long, Long> amounts = new TreeMap<>();
            while (rows.next()) {
                amounts.put(rows.getLong(1), rows.getLong(2));
            }
            return amounts;
        }
    }

    /** Returns the rows of a query as text, read without the library. */
    List<String> rows(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(administratorUrl());
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> texts = new ArrayList<>();
            while (rows.next()) {
                StringJoiner text = new StringJoiner(" | ");
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    text.add(rows.getString(i));
                }
                texts.add(text.toString());
            }
            return texts;
        }
    }

    long outboxRows() throws SQLException {
        try (Connection connection = connect()) {
            return number(connection, "SELECT COUNT(*) FROM kv_outbox");
        }
    }

    static long number(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            assertThat(rows.next()).as("a result of %s", query).isTrue();
            return rows.getLong(1);
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        pools.forEach(HikariDataSource::close);
        try (server) {
            if (replica != null) {
                replica.close();
            }
        }
    }
}
