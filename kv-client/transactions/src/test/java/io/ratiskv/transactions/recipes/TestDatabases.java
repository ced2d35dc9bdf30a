package io.ratiskv.transactions.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.MysqlServer.Driver;
import io.ratiskv.testing.database.MysqlServer.Product;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.DatabaseTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Runs the servers, and sets up tables and privileges with the SQL that the manual shows. */
final class TestDatabases {
    private static final Path MANUAL = Path.of("..", "..", "docs", "develop");
    private static final String USER = "shop";

    private final Set<MysqlServer> mysqlServers = new HashSet<>();
    private @Nullable PostgresServer postgres;

    /** Returns a database with empty tables, or skips the test if the server's program is missing. */
    Database open(DatabaseTarget target) throws IOException, InterruptedException, SQLException {
        Database database = switch (target) {
            case POSTGRESQL -> postgres();
            case MARIADB -> mysql(Product.MARIADB, Driver.MARIADB);
            case MARIADB_WITH_MYSQL_DRIVER -> mysql(Product.MARIADB, Driver.MYSQL);
            case MYSQL -> mysql(Product.MYSQL, Driver.MYSQL);
            case MYSQL_WITH_MARIADB_DRIVER -> mysql(Product.MYSQL, Driver.MARIADB);
        };
        database.execute(
                "DROP TABLE IF EXISTS inbox, fences",
                "CREATE TABLE IF NOT EXISTS effects (done INT, confirmed INT, undone INT)",
                "DELETE FROM effects",
                "INSERT INTO effects VALUES (0, 0, 0)",
                "GRANT SELECT, UPDATE ON effects TO " + USER);
        database.runManual("CREATE TABLE");
        database.grant();
        return database;
    }

    private Database postgres() throws IOException, InterruptedException, SQLException {
        if (postgres == null) {
            postgres = PostgresServer.start(0);
            postgres.execute("CREATE USER " + USER);
        }
        return new Database(
                "PostgreSQL",
                "public",
                postgres.url(),
                postgres.url().replace("user=postgres", "user=" + USER),
                "SELECT COUNT(*) FROM pg_locks WHERE NOT granted");
    }

    private Database mysql(Product product, Driver driver) throws IOException, InterruptedException, SQLException {
        DatabaseTarget.require(product);
        MysqlServer server = MysqlServer.shared(product);
        if (mysqlServers.add(server)) {
            server.execute("CREATE DATABASE shop", "CREATE USER " + USER);
        }
        return new Database(
                "MySQL and MariaDB",
                "shop",
                server.url(driver, "shop", "root"),
                server.url(driver, "shop", USER),
                "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_state = 'LOCK WAIT'");
    }

    void close() throws IOException, InterruptedException, SQLException {
        for (MysqlServer server : mysqlServers) {
            server.execute(
                    "SET lock_wait_timeout = 60",
                    "DROP USER " + USER,
                    "DROP DATABASE shop",
                    "DROP DATABASE IF EXISTS tenant");
        }
        if (postgres != null) {
            postgres.close();
        }
    }

    /** @param manualLabel the comment that starts this database's SQL examples in the manual */
    record Database(String manualLabel, String schema, String ownerUrl, String userUrl, String lockWaitsQuery) {
        /** Starts a transaction of the unprivileged user. */
        Connection begin() throws SQLException {
            return begin("");
        }

        Connection begin(String urlOptions) throws SQLException {
            Connection connection = DriverManager.getConnection(userUrl + urlOptions);
            connection.setAutoCommit(false);
            return connection;
        }

        Connection connectAsOwner() throws SQLException {
            return DriverManager.getConnection(ownerUrl);
        }

        void execute(String... statements) throws SQLException {
            try (Connection owner = connectAsOwner()) {
                for (String sql : statements) {
                    TestDatabases.execute(owner, sql);
                }
            }
        }

        String value(String query) throws SQLException {
            try (Connection owner = connectAsOwner()) {
                return TestDatabases.value(owner, query);
            }
        }

        int lockWaits() throws SQLException {
            return Integer.parseInt(value(lockWaitsQuery));
        }

        void grant() throws IOException, SQLException {
            runManual("GRANT");
        }

        private void runManual(String command) throws IOException, SQLException {
            Pattern examples = Pattern.compile("(?s)```sql\n-- " + manualLabel + "\n(.*?)```");
            List<String> statements = new ArrayList<>();
            for (String page : List.of("inbox.md", "leases.md")) {
                Matcher example = examples.matcher(Files.readString(MANUAL.resolve(page)));
                assertThat(example.find())
                        .as("%s has SQL for %s", page, manualLabel)
                        .isTrue();
                for (String sql : example.group(1).split(";")) {
                    if (sql.strip().startsWith(command)) {
                        statements.add(sql);
                    }
                }
            }
            execute(statements.toArray(String[]::new));
        }
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    static String value(Connection connection, String query) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            assertThat(row.next()).as("'%s' returns a row", query).isTrue();
            return row.getString(1);
        }
    }
}
