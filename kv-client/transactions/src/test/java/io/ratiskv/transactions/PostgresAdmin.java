package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;

import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Administers a PostgreSQL server of its own. {@link #USER} owns the databases and schemas. */
final class PostgresAdmin implements ServerAdmin {
    private static final int PREPARED_MAX = 150;

    private final PostgresServer server;

    PostgresAdmin() throws IOException, InterruptedException {
        server = PostgresServer.start(PREPARED_MAX);
    }

    @Override
    public PostgresServer server() {
        return server;
    }

    @Override
    public String superuser() {
        return "postgres";
    }

    @Override
    public DataSource source(int port, String database, String user) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://127.0.0.1:" + port + "/" + database + "?user=" + user);
        return source;
    }

    @Override
    public void createUser(String user) throws SQLException {
        server.execute("CREATE USER " + user);
    }

    @Override
    public void createDatabase(String name) throws SQLException {
        server.execute("CREATE DATABASE " + name + " OWNER " + USER);
    }

    @Override
    public void copyDatabase(String original, String copy) throws SQLException {
        server.execute("CREATE DATABASE " + copy + " TEMPLATE " + original + " OWNER " + USER);
    }

    @Override
    public void createSchema(String database, String schema) throws SQLException {
        Databases.execute(source(database, USER), "CREATE SCHEMA " + schema);
    }

    @Override
    public void useSchema(Connection connection, String schema) throws SQLException {
        connection.setSchema(schema);
    }

    @Override
    public void allowInbox(String database, String table) {
        // The owner of the schema may create any table.
    }

    @Override
    public void allowMigration(String database, String table) {
        // The owner of the schema may create any table.
    }

    @Override
    public List<String> branches() throws SQLException {
        return Databases.column(server.dataSource(), "SELECT gid FROM pg_prepared_xacts");
    }

    @Override
    public void prepareBeside(String database, String existing, String branch, String sql) throws SQLException {
        Databases.execute(source(database, USER), "BEGIN; " + sql + "; PREPARE TRANSACTION '" + branch + "'");
    }

    @Override
    public void finish(String database, String branch, boolean commits) throws SQLException {
        Databases.execute(
                source(database, superuser()), (commits ? "COMMIT" : "ROLLBACK") + " PREPARED '" + branch + "'");
    }

    @Override
    public void endSessions() throws SQLException {
        server.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = '" + USER + "'");
    }

    @Override
    public void allowLogins(boolean allowed) throws SQLException {
        server.execute("ALTER USER " + USER + (allowed ? " LOGIN" : " NOLOGIN"));
    }

    @Override
    public boolean isAnySessionWaitingForLock() throws SQLException {
        return !Databases.column(server.dataSource(), "SELECT pid FROM pg_locks WHERE NOT granted")
                .isEmpty();
    }

    @Override
    public int tableCount(String database) throws SQLException {
        return Databases.column(
                        source(database, superuser()), "SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
                .size();
    }

    @Override
    public String writingQuery(String database) {
        return "WITH taken AS (UPDATE account SET amount = amount - 10 RETURNING id) SELECT * FROM taken";
    }

    @Override
    public String sleepSql() {
        return "SELECT pg_sleep(" + BEYOND_TIMEOUT.toSeconds() + ")";
    }

    @Override
    public String lockSql(String table) {
        return "LOCK " + table;
    }

    @Override
    public String rebuildSql(String table) {
        return "VACUUM FULL " + table;
    }

    @Override
    public String manualLabel() {
        return "PostgreSQL";
    }

    @Override
    public void close() throws IOException, InterruptedException {
        server.close();
    }
}
