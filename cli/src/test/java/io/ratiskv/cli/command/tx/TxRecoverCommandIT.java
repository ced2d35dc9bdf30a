package io.ratiskv.cli.command.tx;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.client.KvClient;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.MysqlServer.Driver;
import io.ratiskv.testing.database.MysqlServer.Product;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.Transactions;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.mariadb.jdbc.MariaDbDataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** {@code kvctl tx recover} with real databases and the real store. */
final class TxRecoverCommandIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String PASSWORD = "s3cret";
    private static final String OPERATOR = "operator@'127.0.0.1'";

    @TempDir
    static Path directory;

    private static EmbeddedMember member;
    private static PostgresServer server;
    private static KvClient db;
    private static Transactions root;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory.resolve("n1"));
        db = KvClient.builder().endpoints(member.endpoint()).deadline(TIMEOUT).build();
        root = Transactions.of(withoutWaiting(db), "shop");
        server = PostgresServer.start(10);
        server.execute("CREATE ROLE shop LOGIN PASSWORD '" + PASSWORD + "'");
        server.requirePassword("shop");
    }

    @AfterAll
    static void stop() throws Exception {
        root.close();
        server.close();
        db.close();
        member.close();
    }

    @Test
    void decided_and_abandoned_branches_are_finished_and_running_ones_are_only_listed() throws Exception {
        String orders = create("orders") + "&password=" + PASSWORD;
        String abandoned = "kv:shop/test:1f-0000000001:orders:20-0000000001:1000";
        String foreign = "kv:shop/restored:1f-0000000002:orders:20-0000000002:1000";
        execute(source("orders"), "BEGIN; INSERT INTO item VALUES (3); PREPARE TRANSACTION '" + foreign + "'");

        root.run(LONG, t -> {
            prepareAndStop(t, "orders", 4);
            try (Transactions other = Transactions.of(withoutWaiting(db), "shop")) {
                other.run(LONG, decided -> prepareAndStop(decided, "orders", 1));
            }
            execute(source("orders"), "BEGIN; INSERT INTO item VALUES (2); PREPARE TRANSACTION '" + abandoned + "'");
            assertThat(recover("--database", orders, "--dry-run"))
                    .containsPattern("commit +prepared")
                    .containsPattern("undecided +prepared .*" + abandoned + " +can be rolled back")
                    .endsWith("= 1");
            assertThat(one("orders", "SELECT count(*) FROM pg_prepared_xacts WHERE database = 'orders'"))
                    .isEqualTo("4");

            assertThat(recover("--database", orders))
                    .containsPattern("commit +finished")
                    .containsPattern("roll back +finished .*" + abandoned)
                    .containsPattern("unknown +other cluster .*" + foreign)
                    .containsPattern(t.id() + " +undecided +prepared")
                    .endsWith("= 1");
        });
        execute(source("orders"), "ROLLBACK PREPARED '" + foreign + "'");

        assertThat(recover("--database", orders, "-o", "json"))
                .contains("\"decision\":\"commit\",\"state\":\"finished\"")
                .endsWith("= 0");
        assertThat(one("orders", "SELECT string_agg(id::text, ' ' ORDER BY id) FROM item"))
                .isEqualTo("1 4");
        assertThat(recover("--database", orders))
                .contains("there are no unfinished branches")
                .endsWith("= 0");
    }

    @Test
    void the_password_comes_from_a_file_or_the_environment_and_a_failing_database_stops_no_other() throws Exception {
        String stock = create("stock");
        String bank = create("bank");
        root.run(LONG, t -> {
            prepareAndStop(t, "stock", 1);
            prepareAndStop(t, "bank", 1);
        });
        Files.writeString(directory.resolve("password"), PASSWORD + "\n");
        environment.put("PGPASSWORD", "wrong");

        assertThat(recover("--database", stock, "--database", bank, "--database-password-file", "bank=password"))
                .contains("cannot connect to database stock", "password authentication failed")
                .containsPattern("bank .* commit +finished")
                .endsWith("= 4");

        environment.put("PGPASSWORD", PASSWORD);
        assertThat(recover("--database", stock.replace("/stock", "/bank")))
                .contains("another database takes part under the name 'stock'")
                .endsWith("= 2");
        assertThat(recover("--database", stock.replace("stock=", "stok=")))
                .contains("no database is registered as 'stok'")
                .endsWith("= 2");
        assertThat(recover("--database", stock))
                .containsPattern("commit +finished")
                .endsWith("= 0");
    }

    @ParameterizedTest
    @EnumSource
    void a_limited_user_finishes_the_branches_of_mysql_and_mariadb(Product product) throws Exception {
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
        boolean isMysql = product == Product.MYSQL;
        String name = product.name().toLowerCase(Locale.ROOT);
        // As in a default installation, MySQL offers TLS and MariaDB does not.
        String tls = isMysql ? "--auto-generate-certs=ON" : "--skip-ssl";
        try (MysqlServer mysql = MysqlServer.start(product, "--innodb-flush-log-at-trx-commit=1", tls)) {
            mysql.execute(
                    "CREATE DATABASE shop",
                    "CREATE DATABASE other",
                    "CREATE TABLE shop.item (id int PRIMARY KEY)",
                    "CREATE USER " + OPERATOR + " IDENTIFIED BY '" + PASSWORD + "%+'",
                    "GRANT SELECT ON other.* TO " + OPERATOR);
            DataSource service = new MariaDbDataSource(mysql.url(Driver.MARIADB, "shop", "root"));
            String url = name + "=" + mysql.url(isMysql ? Driver.MYSQL : Driver.MARIADB, "shop", "operator");
            Files.writeString(directory.resolve("operator"), PASSWORD + "%+\n");
            String file = "--database-password-file=" + name + "=operator";
            root.run(LONG, t -> prepareAndStop(t, name, service, 1));
            mysql.execute("GRANT SELECT, INSERT, DELETE ON shop.inbox TO " + OPERATOR);

            if (isMysql) {
                // The server has not cached the password yet.
                assertThat(recover("--database", url + "&sslMode=DISABLED", file))
                        .contains("allowPublicKeyRetrieval=true")
                        .endsWith("= 2");
                assertThat(recover("--database", url, file))
                        .contains("GRANT XA_RECOVER_ADMIN ON *.*")
                        .endsWith("= 2");
                mysql.execute("GRANT XA_RECOVER_ADMIN ON *.* TO " + OPERATOR);
            }
            assertThat(recover("--dry-run", "--database", url.replace("/shop", "/other"), file))
                    .as("a branch belongs to the whole server")
                    .containsPattern("commit +prepared")
                    .endsWith("= 1");
            assertThat(recover("--database", create(name) + "&password=" + PASSWORD))
                    .as("the URL of another server")
                    .contains("this is not database '" + name + "'")
                    .endsWith("= 2");
            assertPasswordSources(url, file, isMysql ? "%25%2B" : "%+");

            mysql.execute("SET GLOBAL read_only = ON");
            assertThat(recover("--database", url, file))
                    .contains("connect to the primary")
                    .endsWith("= 3");
            mysql.execute("SET GLOBAL read_only = OFF");

            assertOnlyRunningBranchesRemain(name, service, url, file);

            // Like another server of the same product, it now lacks the database's identity.
            mysql.execute("DROP TABLE shop.inbox");
            assertThat(recover("--database", url, file))
                    .contains("this is not database '" + name + "'")
                    .endsWith("= 2");

            mysql.kill();
            assertThat(recover("--database", url, file))
                    .contains("cannot connect to database " + name, "that the server is running")
                    .endsWith("= 3");
        }
    }

    /** The database has one decided branch, which these commands only list. */
    private void assertPasswordSources(String url, String file, String passwordEndInUrl) {
        String listed = "(?s).*commit +prepared.*= 1";
        environment.put("PGPASSWORD", PASSWORD + "%+");
        assertThat(recover("--dry-run", "--database", url))
                .contains("Access denied")
                .endsWith("= 2");
        environment.put("MYSQL_PWD", PASSWORD + "%+");
        assertThat(recover("--dry-run", "--database", url)).matches(listed);

        environment.put("MYSQL_PWD", "wrong");
        String right = url.replace("?", "?password=" + PASSWORD + passwordEndInUrl + "&");
        assertThat(recover("--dry-run", "--database", right)).matches(listed);
        String wrong = url + "&password=" + PASSWORD;
        assertThat(recover("--dry-run", "--database", wrong, "--verbose"))
                .contains("Access denied")
                .endsWith("= 2");
        assertThat(recover("--dry-run", "--database", wrong, file)).matches(listed);
    }

    private void assertOnlyRunningBranchesRemain(String name, DataSource service, String url, String file)
            throws SQLException {
        assertThatThrownBy(() -> root.run(LONG, t -> {
                    prepareAndStop(t, name, service, 2);
                    throw new ArithmeticException();
                }))
                .isInstanceOf(ArithmeticException.class);
        root.run(LONG, t -> {
            prepareAndStop(t, name, service, 3);
            assertThat(recover("--database", url, file))
                    .containsPattern("commit +finished")
                    .containsPattern("roll back +finished")
                    .containsPattern(t.id() + " +undecided +prepared")
                    .endsWith("= 1");
            assertThat(column(service, "SELECT id FROM item")).containsExactly("1");
            String[] asFormer = {"--database", url, file, "--former-cluster", "test", "--roll-back-uncommitted"};
            assertThat(recover(asFormer)).contains("the store has no decision, and");
            execute(
                    service,
                    "INSERT INTO inbox (id, state, changed_ms) VALUES ('kv:shop/test:" + t.id() + ":other', 'DONE', "
                            + System.currentTimeMillis() + ")");
            assertThat(recover(asFormer)).contains("has committed in database '" + name + "'");
            assertThat(column(service, "XA RECOVER")).hasSize(1);
        });
        assertThat(recover("--database", url, file))
                .containsPattern("commit +finished")
                .endsWith("= 0");
        assertThat(column(service, "SELECT id FROM item ORDER BY id")).containsExactly("1", "3");
        assertThat(column(service, "XA RECOVER")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"postgresql", "mysql", "mariadb"})
    void no_mistake_on_the_command_line_prints_the_password(String scheme) {
        String host = "127.0.0.1:" + server.port();
        String url = "jdbc:" + scheme + "://" + host + "/orders?user=shop&password=" + PASSWORD;
        for (List<String> words : List.of(
                List.of("orders=" + url),
                List.of("--database", url),
                List.of("--databse=orders=" + url),
                List.of("--database", "orders=" + url, "--database", "orders=" + url),
                List.of("--database", "orders=" + url.replace(scheme, "postgres")),
                List.of("--database", "orders=" + url.replace(host, "127.0.0.1:port")),
                List.of("--database", "orders=" + url.replace("&", ";")),
                List.of("--database", "orders=" + url.replace("&password", ";PWD")),
                List.of("--database", "orders=" + url.replace("&", "?")),
                List.of("--database", "orders=" + url.replace("?", "&")),
                List.of("--database", "orders=jdbc:" + scheme + "://shop:" + PASSWORD + "@" + host + "/orders"))) {
            assertThat(recover(Stream.concat(words.stream(), Stream.of("--verbose"))
                            .toArray(String[]::new)))
                    .as(words.toString())
                    .containsAnyOf("--database", "jdbc:...", "write jdbc:postgresql://")
                    .endsWith("= 2");
        }
    }

    @Test
    void a_password_in_the_url_with_a_stray_percent_sign_is_rejected() {
        assertThat(recover("--database", "orders=" + url("orders") + "&password=%" + PASSWORD, "--verbose"))
                .contains("write %25 for %")
                .endsWith("= 2");
    }

    /** Returns standard output, standard error and the exit code, and checks that the password is not printed. */
    private String recover(String... words) {
        environment.put("KVCTL_ENDPOINTS", member.endpoint());
        environment.put("HOME", directory.toString());
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int exitCode = Kvctl.run(
                TestConsole.of(directory, environment, "", all, all),
                access -> KvClient.builder()
                        .endpoints(member.endpoint())
                        .deadline(TIMEOUT)
                        .build(),
                Stream.concat(Stream.of("tx", "recover"), Stream.of(words)).toArray(String[]::new));
        assertThat(all.toString(UTF_8)).doesNotContain(PASSWORD);
        return all.toString(UTF_8) + "= " + exitCode;
    }

    /** Creates a database, and returns the argument that names it, without the password. */
    private static String create(String name) throws SQLException {
        server.execute("CREATE DATABASE " + name + " OWNER shop");
        execute(source(name), "CREATE TABLE item (id int)");
        return name + "=" + url(name);
    }

    private static String url(String database) {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?user=shop";
    }

    private static DataSource source(String database) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(url(database));
        source.setPassword(PASSWORD);
        return source;
    }

    private static void prepareAndStop(GlobalTransaction t, String name, int item) throws SQLException {
        prepareAndStop(t, name, source(name), item);
    }

    /** A called service prepares a branch and stops. */
    private static void prepareAndStop(GlobalTransaction t, String name, DataSource pool, int item)
            throws SQLException {
        try (Transactions service = Transactions.of(db, "shop")) {
            DataSource source = JtaTransactions.of(service).database(name, pool);
            t.vote(service.join(t.header(), joined -> execute(source, "INSERT INTO item VALUES (" + item + ")"))
                    .vote());
        }
    }

    private static boolean execute(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }

    private static String one(String database, String query) throws SQLException {
        return column(source(database), query).get(0);
    }

    private static List<String> column(DataSource source, String query) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }
}
