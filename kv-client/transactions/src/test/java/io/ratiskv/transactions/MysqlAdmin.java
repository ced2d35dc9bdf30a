package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.MysqlServer.Driver;
import io.ratiskv.testing.database.MysqlServer.Product;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import javax.sql.DataSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Administers a MySQL or MariaDB server, which keeps running after {@link #close}. Users get privileges on single
 * tables only.
 */
final class MysqlAdmin implements ServerAdmin {
    private static final int UNKNOWN_THREAD = 1094;

    /** The data of an xid is the branch name, padded to this length, and a tag for its database. */
    private static final int NAME_BYTES = 126;

    private final MysqlServer server;
    private final Driver driver;
    private final List<String> databases = new ArrayList<>();
    private final List<String> users = new ArrayList<>();

    /** A row of {@code XA RECOVER}. The data has one character for each byte. */
    private record ListedXid(String data, int globalLength, long format) {
        String name() {
            return data.substring(0, Math.min(data.length(), NAME_BYTES)).strip();
        }

        ListedXid renamed(String name) {
            String padded = name + " ".repeat(NAME_BYTES - name.length());
            return new ListedXid(padded + data.substring(NAME_BYTES), globalLength, format);
        }

        String sql() {
            return hex(data.substring(0, globalLength)) + "," + hex(data.substring(globalLength)) + "," + format;
        }

        private static String hex(String part) {
            return "X'" + HexFormat.of().formatHex(part.getBytes(ISO_8859_1)) + "'";
        }
    }

    MysqlAdmin(MysqlServer server, Driver driver) {
        this.server = server;
        this.driver = driver;
    }

    @Override
    public MysqlServer server() {
        return server;
    }

    @Override
    public String superuser() {
        return "root";
    }

    @Override
    public DataSource source(int port, String database, String user) {
        return new DriverManagerDataSource(driver.url(port, database, user));
    }

    private DataSource root() {
        return new DriverManagerDataSource(server.url(Driver.MARIADB, "", superuser()));
    }

    @Override
    public void createUser(String user) throws SQLException {
        server.execute("CREATE USER " + user);
        users.add(user);
        if (server.product() == Product.MYSQL) {
            server.execute("GRANT XA_RECOVER_ADMIN ON *.* TO " + user);
        }
    }

    @Override
    public void createDatabase(String name) throws SQLException {
        createSchema(name, name);
        allowInbox(name, "inbox");
    }

    @Override
    public void copyDatabase(String original, String copy) throws SQLException {
        createDatabase(copy);
        for (String table : List.of(".account", ".inbox")) {
            server.execute(
                    "CREATE TABLE " + copy + table + " LIKE " + original + table,
                    "INSERT INTO " + copy + table + " SELECT * FROM " + original + table);
        }
        allowMigration(copy, "account");
    }

    /** On these servers, a schema is a database. */
    @Override
    public void createSchema(String database, String schema) throws SQLException {
        server.execute("CREATE DATABASE " + schema);
        databases.add(schema);
    }

    @Override
    public void useSchema(Connection connection, String schema) throws SQLException {
        connection.setCatalog(schema);
    }

    @Override
    public void allowInbox(String database, String table) throws SQLException {
        server.execute("USE " + database, "GRANT CREATE, SELECT, INSERT, DELETE ON " + table + " TO " + USER);
    }

    @Override
    public void allowMigration(String database, String table) throws SQLException {
        server.execute("USE " + database, "GRANT CREATE, SELECT, INSERT, UPDATE ON " + table + " TO " + USER);
    }

    @Override
    public List<String> branches() throws SQLException {
        return xids().stream().map(ListedXid::name).toList();
    }

    private List<ListedXid> xids() throws SQLException {
        try (Connection connection = root().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("XA RECOVER")) {
            List<ListedXid> xids = new ArrayList<>();
            while (rows.next()) {
                byte[] data = rows.getBytes("data");
                xids.add(new ListedXid(
                        new String(data, ISO_8859_1), rows.getInt("gtrid_length"), rows.getLong("formatID")));
            }
            return xids;
        }
    }

    private ListedXid xid(String branch) throws SQLException {
        return xids().stream()
                .filter(listed -> listed.name().equals(branch))
                .findAny()
                .orElseThrow();
    }

    @Override
    public void prepareBeside(String database, String existing, String branch, String sql) throws SQLException {
        String xid = xid(existing).renamed(branch).sql();
        server.execute("USE " + database, "XA START " + xid, sql, "XA END " + xid, "XA PREPARE " + xid);
    }

    @Override
    public void finish(String database, String branch, boolean commits) throws SQLException {
        server.execute((commits ? "XA COMMIT " : "XA ROLLBACK ") + xid(branch).sql());
    }

    @Override
    public void endSessions() throws SQLException {
        endSessions("user = '" + USER + "'");
    }

    private void endSessions(String condition) throws SQLException {
        for (String id : Databases.column(root(), "SELECT id FROM information_schema.processlist WHERE " + condition)) {
            try {
                server.execute("KILL " + id);
            } catch (SQLException e) {
                // A session may have ended by itself meanwhile.
                if (e.getErrorCode() != UNKNOWN_THREAD) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void allowLogins(boolean allowed) throws SQLException {
        server.execute("ALTER USER " + USER + " ACCOUNT " + (allowed ? "UNLOCK" : "LOCK"));
    }

    @Override
    public boolean isAnySessionWaitingForLock() throws SQLException {
        return !Databases.column(
                        root(),
                        "SELECT id FROM information_schema.processlist WHERE state LIKE 'Waiting for table%' UNION"
                                + " SELECT trx_mysql_thread_id FROM information_schema.innodb_trx"
                                + " WHERE trx_state = 'LOCK WAIT'")
                .isEmpty();
    }

    @Override
    public int tableCount(String database) throws SQLException {
        return Databases.column(root(), "SHOW TABLES FROM " + database).size();
    }

    @Override
    public String writingQuery(String database) throws SQLException {
        server.execute(
                "USE " + database,
                // With a binary log, the server accepts only functions that claim to be deterministic.
                "CREATE FUNCTION IF NOT EXISTS take() RETURNS int DETERMINISTIC"
                        + " BEGIN UPDATE account SET amount = amount - 10; RETURN 1; END",
                "GRANT EXECUTE ON FUNCTION take TO " + USER);
        return "SELECT take()";
    }

    @Override
    public String sleepSql() {
        return "SELECT SLEEP(" + BEYOND_TIMEOUT.toSeconds() + ")";
    }

    @Override
    public String lockSql(String table) {
        return "LOCK TABLES " + table + " WRITE";
    }

    @Override
    public String rebuildSql(String table) {
        return "ALTER TABLE " + table + " FORCE, LOCK = EXCLUSIVE";
    }

    @Override
    public String manualLabel() {
        return "MySQL and MariaDB";
    }

    @Override
    public void close() throws SQLException {
        for (String user : users) {
            server.execute("DROP USER " + user);
            endSessions("user = '" + user + "'");
        }
        for (ListedXid xid : xids()) {
            server.execute("XA ROLLBACK " + xid.sql());
        }
        for (String database : databases) {
            server.execute("SET lock_wait_timeout = 60", "DROP DATABASE " + database);
        }
    }
}
