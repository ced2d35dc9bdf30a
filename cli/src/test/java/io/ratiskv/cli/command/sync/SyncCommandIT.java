package io.ratiskv.cli.command.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.Jvms;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.PostgresServer;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the manual's file from MySQL to PostgreSQL through a secured member. The users have passwords, the privileges that
 * {@code ddl} grants, and the manual's permissions.
 */
final class SyncCommandIT {
    private static final Path MANUAL = Path.of("../docs/operate/sync-operations.md");
    private static final String PASSWORD = "hunter2 &=";

    @TempDir
    Path directory;

    private EmbeddedMember member;
    private int metricsPort;
    private String shop = "";
    private String billing = "";

    @BeforeEach
    void choose_ports() throws IOException {
        member = EmbeddedMember.alone(directory.resolve("n1"));
        Files.writeString(directory.resolve("shop.password"), PASSWORD + "\n");
        Files.writeString(directory.resolve("billing.password"), "\ufeff" + PASSWORD + "\r\n");
    }

    @Test
    void an_operator_sets_up_runs_and_repairs_the_jobs_of_the_manual() throws Exception {
        // By default, MySQL generates a certificate.
        try (MysqlServer mysql = start(MysqlServer.Product.MYSQL, "--auto-generate-certs=ON");
                PostgresServer postgres = PostgresServer.start(0)) {
            postgres.execute(
                    "CREATE USER sync PASSWORD '" + PASSWORD + "'",
                    "CREATE TABLE customers (id INT PRIMARY KEY, name TEXT)",
                    "CREATE TABLE payments (amount INT)");
            postgres.requirePassword("sync");
            billing = postgres.url();
            String file = Files.readString(MANUAL)
                    .split("```yaml\n|```\n", -1)[1]
                    .replace("jdbc:mysql://db1/shop", mysqlUrl())
                    .replace("jdbc:postgresql://db2/billing", billing.replaceFirst("\\?.*", ""));
            Files.writeString(directory.resolve("sync.yaml"), file);
            for (String command :
                    List.of("init", "issue member n1 --host 127.0.0.1", "issue user admin", "issue user sync")) {
                offline("cert " + command).expect(0);
            }

            failedConnectionsNameTheDatabase(file);
            try (EmbeddedMember running = startMember()) {
                setUp();
            }
            Process process = startRun();
            try {
                await().until(() -> !process.isAlive() || printed("run.out").contains("orders\tretrying\tstore: "));
                assertThat(process.isAlive())
                        .as("sync run has exited: %s", printed("run.err"))
                        .isTrue();
                try (EmbeddedMember running = startMember()) {
                    rowsAndMessagesArrive();
                    aHeldRowIsDiscarded();
                    eventually(() -> as("sync", "sync verify sync.yaml").expect(0));
                    process.destroy();
                    assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                            .isTrue();
                    withoutPassword(new Run(process.exitValue(), printed("run.out"), printed("run.err")))
                            .expect(0);
                    assertThat(printed("run.out")).contains("orders\trunning", "orders\tholding", "orders\tstopped");
                    assertThat(printed("run.err")).contains("warning: job orders is holding");
                    // A running follower would correct the difference itself.
                    aDifferenceIsFoundAndRepaired();
                    aCaptureWithoutTriggersIsIncomplete();
                    aReplacedDatabaseIsResumed();
                }
            } finally {
                process.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void ddl_reaches_a_server_without_tls_by_a_mysql_url_and_continues_past_an_unsupported_job() throws Exception {
        try (MysqlServer mariadb = start(MysqlServer.Product.MARIADB)) {
            execute(shop, "CREATE TABLE keyless (a INT); GRANT SELECT ON keyless TO sync@'127.0.0.1'");
            Files.writeString(directory.resolve("sync.yaml"), """
                    databases:
                      shop: {url: "%s", user: sync, password-file: shop.password}
                    outboxes:
                      orders: {database: shop, table: "gr\u00fcn`; --"}
                    captures:
                      keyless: {database: shop}
                      customers: {database: shop}
                    """.formatted(mysqlUrl()));

            Run ddl = offline("sync ddl sync.yaml").expect(ExitCode.NO);

            assertThat(ddl.err()).contains("job keyless: ", "primary key");
            assertThat(ddl.out()).contains("-- INCOMPLETE: job keyless", "SET NAMES utf8mb4;");
            execute(shop, ddl.out());
            assertThat(offline("sync ddl sync.yaml customers --before-migration")
                            .expect(0)
                            .out())
                    .contains("VALUES (NULL)", "DROP TRIGGER")
                    .doesNotContain("CREATE TABLE");
            assertThat(column(shop, "SHOW TABLES")).contains("gr\u00fcn`; --", "kv_changes_customers");

            Path file = directory.resolve("sync.yaml");
            Files.writeString(file, Files.readString(file).replace("jdbc:mysql", "jdbc:mariadb"));
            assertThat(offline("sync ddl sync.yaml orders")
                            .expect(ExitCode.USAGE)
                            .err())
                    .contains("enable TLS on the server", "sslMode=disable");
        }
    }

    private void failedConnectionsNameTheDatabase(String file) throws IOException {
        Path other = directory.resolve("other.yaml");
        Files.writeString(other, file.replace("jdbc:mysql", "jdbc:mariadb"));
        assertThat(offline("sync ddl other.yaml orders").expect(ExitCode.USAGE).err())
                .contains("database shop", "serverSslCert=FILE", "sslMode=trust");

        // MySQL has not cached the password yet.
        Files.writeString(other, file.replace(mysqlUrl(), mysqlUrl() + "?useSSL=false"));
        assertThat(offline("sync ddl other.yaml orders").expect(ExitCode.USAGE).err())
                .contains("database shop", "allowPublicKeyRetrieval=true");

        // MySQL responds to each unknown user with a random one of its three authentication plugins.
        for (int i = 0; i < 15; i++) {
            Files.writeString(other, file.replaceFirst("user: sync", "user: misspelt" + i));
            assertThat(offline("sync ddl other.yaml orders")
                            .expect(ExitCode.USAGE)
                            .err())
                    .containsAnyOf("check its user", "check that its user exists");
        }

        Files.writeString(directory.resolve("wrong"), "hunter3");
        Files.writeString(other, file.replaceAll("[a-z]+\\.password", "wrong"));
        assertThat(offline("sync ddl other.yaml").expect(ExitCode.USAGE).err())
                .contains("database shop: Access denied", "database billing: FATAL: password", "its password-file");

        Files.writeString(other, file.replace(mysqlUrl(), "jdbc:mysql://127.0.0.1:" + FreePorts.free() + "/shop"));
        Run unreachable = offline("sync ddl other.yaml").expect(ExitCode.UNAVAILABLE);
        assertThat(unreachable.err()).contains("cannot connect to database shop", "server is running");
        assertThat(unreachable.out()).contains("-- Job billing-customers");
    }

    private void setUp() throws IOException, SQLException {
        as("admin", "role grant sync read unrelated").expect(0);
        as("admin", "user add sync --role sync").expect(0);
        as("admin", "queue define payments").expect(0);
        as("admin", "queue define audit").expect(0);
        as("admin", "topic bind customer-changes audit").expect(0);
        Run check = as("sync", "sync check sync.yaml -o simple");
        assertThat(check.exitCode()).isNotZero();
        assertThat(check.out()).contains("kv_outbox", "sync/customers/", "sync/billing-customers/", "billing-payments");

        execute(shop, offline("sync ddl sync.yaml --database shop").expect(0).out());
        execute(
                billing,
                offline("sync ddl sync.yaml --database billing").expect(0).out());
        Files.readAllLines(MANUAL).stream()
                .filter(line -> line.startsWith("kvctl role grant "))
                .forEach(line -> as("admin", line.substring("kvctl ".length()).replaceAll(" *#.*", ""))
                        .expect(0));

        as("sync", "sync check sync.yaml").expect(0);
        Files.writeString(
                directory.resolve("other.yaml"), printed("sync.yaml").replace("[id, name]", "[id, name, note]"));
        assertThat(as("sync", "sync check other.yaml -o json").expect(0).out())
                .contains("\"notes\":[\"ignored fields: note\"]");
        assertThat(as("sync", "sync status sync.yaml orders").expect(0).out()).contains("stopped");
        assertThat(as("sync", "sync verify sync.yaml billing-customers")
                        .expect(ExitCode.NO)
                        .err())
                .contains("job billing-customers: ");

        execute(billing, "INSERT INTO customers VALUES (9, 'precious')");
        Files.writeString(
                directory.resolve("follower.yaml"),
                printed("sync.yaml").replaceFirst("(?s)outboxes:.*follows:", "follows:"));
        assertThat(as("sync", "sync repair follower.yaml").expect(ExitCode.NO).err())
                .contains("'kvctl sync repair FILE billing-customers'");
        assertThat(column(billing, "SELECT name FROM customers")).containsExactly("precious");
        assertThat(as("sync", "sync repair follower.yaml billing-customers")
                        .expect(ExitCode.NO)
                        .out())
                .contains("incomplete", "no capture writes it");
        assertThat(column(billing, "SELECT name FROM customers")).isEmpty();

        as("admin", "put tables/customers/a\u009b\u202e\nb {}").expect(0);
        assertThat(as("sync", "sync repair follower.yaml").expect(ExitCode.NO).err())
                .contains("key tables/customers/a???b cannot be written");
        as("admin", "del tables/customers/a\u009b\u202e\nb").expect(0);
    }

    private void rowsAndMessagesArrive() throws SQLException {
        execute(shop, "INSERT INTO customers VALUES (2, 'Bob', 'private');" + payment(1, "NULL"));
        eventually(() -> assertThat(column(billing, "SELECT name FROM customers ORDER BY id"))
                .containsExactly("Ann", "Bob"));
        eventually(
                () -> assertThat(column(billing, "SELECT amount FROM payments")).containsExactly("1"));
        assertThat(as("admin", "queue peek audit -o json").expect(0).out())
                .contains("Ann")
                .doesNotContain("private");
    }

    private void aHeldRowIsDiscarded() throws IOException, SQLException {
        execute(shop, payment(2, "'not JSON'") + payment(3, "NULL"));
        eventually(
                () -> assertThat(as("sync", "sync status").expect(ExitCode.NO).out())
                        .contains("holding", "'kvctl sync discard' and its id 2", "billing-payments"));
        assertThat(as("sync", "sync check sync.yaml orders").expect(ExitCode.NO).out())
                .contains("was holding: row 2");
        eventually(() -> assertThat(printed("run.out")).contains("orders\tholding"));
        try (InputStream page = URI.create("http://127.0.0.1:" + metricsPort + "/metrics")
                .toURL()
                .openStream()) {
            assertThat(new String(page.readAllBytes(), UTF_8))
                    .contains("ratis_kv_sync_lag_seconds{name=\"orders\",type=\"outbox\"}");
        }

        as("sync", "sync discard sync.yaml customers 2").expect(ExitCode.USAGE);
        assertThat(as("sync", "sync discard sync.yaml orders 2 99 -o simple")
                        .expect(ExitCode.NO)
                        .out())
                .isEqualTo("2\tdiscarded\n99\tnot found\n");
        eventually(() -> assertThat(column(billing, "SELECT amount FROM payments ORDER BY 1"))
                .containsExactly("1", "3"));
    }

    private void aDifferenceIsFoundAndRepaired() throws SQLException {
        as("sync", "sync verify sync.yaml customers orders").expect(ExitCode.USAGE);
        execute(billing, "UPDATE customers SET name = 'Eve' WHERE id = 2");

        assertThat(as("sync", "sync verify sync.yaml -o json")
                        .expect(ExitCode.NO)
                        .out())
                .contains(
                        "\"job\":\"customers\",\"result\":\"equal\",\"equal\":2",
                        "\"result\":\"different\",\"equal\":1,\"inFlight\":0,\"different\":1",
                        "\"key\":\"tables/customers/2\"");
        as("sync", "sync repair sync.yaml billing-customers").expect(0);

        assertThat(column(billing, "SELECT name FROM customers ORDER BY id")).containsExactly("Ann", "Bob");
    }

    private void aCaptureWithoutTriggersIsIncomplete() throws IOException, SQLException {
        String query = Files.readString(MANUAL).replaceFirst("(?s).*(SELECT trigger_name[^;]*).*", "$1");
        List<String> triggers = column(shop, query);
        assertThat(triggers).hasSize(3);
        execute(shop, "DROP TRIGGER " + triggers.get(0));

        assertThat(as("sync", "sync verify sync.yaml customers -o simple")
                        .expect(ExitCode.NO)
                        .out())
                .startsWith("customers\tincomplete\t2\t0\t0\t")
                .contains("trigger");
    }

    private void aReplacedDatabaseIsResumed() throws SQLException {
        execute(shop, "DELETE FROM kv_bookmarks WHERE name = 'orders'");
        assertThat(as("sync", "sync check sync.yaml orders").expect(ExitCode.NO).out())
                .contains("another database");

        as("sync", "sync resume sync.yaml orders").expect(ExitCode.USAGE);
        as("sync", "sync resume sync.yaml customers --discard").expect(ExitCode.USAGE);
        as("sync", "sync resume sync.yaml orders --discard").expect(ExitCode.NO);
        as("sync", "sync resume sync.yaml orders --send").expect(0);

        as("sync", "sync check sync.yaml orders").expect(0);
    }

    private static String payment(int amount, String options) {
        return "INSERT INTO kv_outbox (destination, message_group, body, options) VALUES ('payments', 'ann',"
                + " '{\"amount\": " + amount + "}', " + options + ");";
    }

    private MysqlServer start(MysqlServer.Product product, String... options) throws Exception {
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
        MysqlServer server = MysqlServer.start(product, options);
        server.execute(
                "CREATE DATABASE shop",
                "CREATE TABLE shop.customers (id INT PRIMARY KEY, name TEXT, note TEXT)",
                "INSERT INTO shop.customers VALUES (1, 'Ann', 'private')",
                "CREATE USER sync@'127.0.0.1' IDENTIFIED BY '" + PASSWORD + "'",
                "GRANT SELECT ON shop.customers TO sync@'127.0.0.1'");
        shop = server.url(MysqlServer.Driver.MARIADB, "shop", "root") + "&allowMultiQueries=true";
        return server;
    }

    private String mysqlUrl() {
        return shop.replace("jdbc:mariadb", "jdbc:mysql").replaceFirst("\\?.*", "");
    }

    private EmbeddedMember startMember() throws Exception {
        member.start("--security.certificates=" + directory.resolve("certificates/members/n1"));
        eventually(() -> as("admin", "user show admin").expect(0));
        return member;
    }

    /** In a process of its own, which can receive a signal and has only the jars that users get. */
    private Process startRun() throws IOException, URISyntaxException {
        metricsPort = FreePorts.free();
        List<String> classPath = new ArrayList<>();
        classPath.add(Path.of(Kvctl.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI())
                .toString());
        for (String jar :
                Files.readString(Path.of("target/kvctl.classpath")).strip().split(":", -1)) {
            classPath.add("target/" + jar);
        }
        ProcessBuilder builder = Jvms.process(
                String.join(":", classPath),
                Kvctl.class.getName(),
                List.of(),
                "sync",
                "run",
                directory.resolve("sync.yaml").toString(),
                "--metrics=" + metricsPort,
                "--timeout=3s");
        builder.environment().putAll(environment("sync"));
        return builder.redirectOutput(directory.resolve("run.out").toFile())
                .redirectError(directory.resolve("run.err").toFile())
                .start();
    }

    private String printed(String file) throws IOException {
        return Files.readString(directory.resolve(file));
    }

    private Map<String, String> environment(String user) {
        return Map.of(
                "HOME",
                directory.toString(),
                "KVCTL_ENDPOINTS",
                member.endpoint(),
                "KVCTL_TIMEOUT",
                TIMEOUT.toSeconds() + "s",
                "KVCTL_CERTIFICATES",
                directory.resolve("certificates/users").resolve(user).toString());
    }

    private Run as(String user, String command) {
        return run(environment(user), ClientFactory.OVER_NETWORK, command);
    }

    private Run offline(String command) {
        ClientFactory none = access -> {
            throw new AssertionError("kvctl " + command + " must not need a cluster");
        };
        return run(Map.of("HOME", directory.toString()), none, command);
    }

    private Run run(Map<String, String> environment, ClientFactory clients, String command) {
        return withoutPassword(TestConsole.run(directory, environment, "", clients, command.split(" +")));
    }

    private static Run withoutPassword(Run run) {
        assertThat(run.out() + run.err()).doesNotContain("hunter");
        return run;
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(250)).untilAsserted(assertion);
    }

    private static void execute(String url, String script) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(script);
        }
    }

    private static List<String> column(String url, String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(url);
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
