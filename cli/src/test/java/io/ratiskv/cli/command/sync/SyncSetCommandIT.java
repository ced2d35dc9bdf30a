package io.ratiskv.cli.command.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.cli.session.ClientFactory;
import io.ratiskv.cli.session.ExitCode;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.testing.RequiredTools;
import io.ratiskv.testing.database.MysqlServer;
import io.ratiskv.testing.database.PostgresServer;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Operates a set from MariaDB to PostgreSQL, and one in the other direction. The real clients run the scripts. */
final class SyncSetCommandIT {

    /** It would end a comment, a statement or a quoted name that was not escaped. */
    private static final String ODD = "gr\u00fcn\n;; `\"' \\q $$";

    @TempDir
    Path directory;

    private String endpoint = "";
    private ProcessBuilder mariadb = new ProcessBuilder();
    private ProcessBuilder psql = new ProcessBuilder();

    @Test
    void an_operator_sets_up_sets_with_the_printed_scripts_and_a_script_reads_its_own_writes() throws Exception {
        MysqlServer.Product product = MysqlServer.Product.MARIADB;
        RequiredTools.require(product.isAvailable(), product.unavailableMessage());
        Path mariadbClient = program("mariadb");
        Path postgresClient = program("psql");
        try (MysqlServer mysql = MysqlServer.start(product);
                PostgresServer postgres = PostgresServer.start(0);
                EmbeddedMember member = EmbeddedMember.startAlone(directory.resolve("member"))) {
            endpoint = member.endpoint();
            mysql.execute("CREATE DATABASE shop", "CREATE USER sync", "GRANT SELECT ON shop.* TO sync");
            postgres.execute("CREATE USER sync");
            mariadb = new ProcessBuilder(
                    mariadbClient.toString(),
                    "--no-defaults",
                    "-h127.0.0.1",
                    "-P" + mysql.port(),
                    "-uroot",
                    "-N",
                    "shop");
            psql = new ProcessBuilder(
                    postgresClient.toString(),
                    "-XAtq",
                    "-vON_ERROR_STOP=1",
                    "postgresql://postgres@127.0.0.1:" + postgres.port() + "/postgres");
            Files.writeString(directory.resolve("sync.yaml"), """
                    databases:
                      shop: {url: "jdbc:mariadb://127.0.0.1:%d/shop?sslMode=disable", user: sync}
                      billing: {url: "jdbc:postgresql://127.0.0.1:%d/postgres", user: sync}
                    capture-sets:
                      shop: {database: shop, exclude: [invoices], columns: {customers: [mail, born, active]}}
                      billing: {database: billing, tables: [invoices]}
                    follow-sets:
                      billing-shop:
                        database: billing
                        source: shop
                        schema: copies
                        to-tables: {customers: buyers}
                        to-columns: {customers: {mail: email}}
                        convert: [zero-dates-to-null]
                        convert-columns: {customers: {active: [nonzero-to-true]}}
                      shop-billing: {database: shop, source: billing}
                    """.formatted(mysql.port(), postgres.port()));
            setUp();
            Thread run = new Thread(() -> online("sync run sync.yaml"));
            run.start();
            try {
                writesAreReadInTheCopies();
                aFollowerIsCheckedWithoutThePasswordOfItsCapture();
                aBlockedCaptureEndsTheWaitUntilItIsResumed();
                foreignRowsAreReplacedOnlyByName();
            } finally {
                run.interrupt();
                run.join(TIMEOUT.toMillis());
            }
            assertThat(offline("sync wait sync.yaml billing-shop --timeout 50ms -o json " + position("shop"))
                            .expect(ExitCode.UNAVAILABLE)
                            .out())
                    .contains("\"result\":\"timed_out\"", "last moved");
        }
    }

    private void setUp() throws Exception {
        pipe(mariadb, """
                CREATE TABLE customers (id INT PRIMARY KEY, mail TEXT, born DATE, active INT, secret INT);
                CREATE TABLE orders (id INT PRIMARY KEY, customer INT REFERENCES customers (id) ON DELETE CASCADE,
                    extra INT);
                SET NAMES utf8mb4;
                ALTER TABLE orders ADD `%s` TIME;
                """.formatted(ODD.replace("`", "``")));
        pipe(psql, """
                SET client_encoding = 'UTF8';
                CREATE TABLE invoices (id int PRIMARY KEY, "%s" numeric);
                """.formatted(ODD.replace("\"", "\"\"")));
        assertThat(online("sync check sync.yaml billing-shop")
                        .expect(ExitCode.NO)
                        .out())
                .contains("billing-shop --tables");
        offline("sync ddl sync.yaml shop --tables").expect(ExitCode.USAGE);

        pipe(mariadb, offline("sync ddl sync.yaml shop").expect(0).out());
        pipe(psql, offline("sync ddl sync.yaml billing").expect(0).out());
        pipe(psql, offline("sync ddl sync.yaml billing-shop --tables").expect(0).out());
        Run tables = offline("sync ddl sync.yaml --tables --database shop").expect(0);
        assertThat(tables.out()).contains("-- Note: in invoices.gr\u00fcn?;;");
        assertThat(tables.err()).contains("read the notes").doesNotContain("--style");
        assertThat(offline("sync ddl sync.yaml --tables --database shop --style exact")
                        .out())
                .contains("`id` INT NOT NULL");
        assertThat(offline("sync ddl sync.yaml --tables --database shop --style wide")
                        .out())
                .isEqualTo(tables.out());
        pipe(mariadb, tables.out());

        online("sync check sync.yaml").expect(0);
        assertThat(offline("sync position sync.yaml shop").expect(ExitCode.NO).err())
                .contains("has never run");
    }

    private void writesAreReadInTheCopies() throws Exception {
        eventually(() -> online("sync verify sync.yaml").expect(0));
        pipe(mariadb, """
                INSERT INTO customers VALUES (1, 'ann', '0000-00-00', 2, 42);
                INSERT INTO orders (id, customer) VALUES (10, 1);
                """);
        assertThat(waitFor("billing-shop", position("shop")).expect(0).out()).isEqualTo("reached\n");
        assertThat(pipe(psql, "SELECT b.*, o.id FROM copies.buyers b JOIN copies.orders o ON o.customer = b.id;"))
                .isEqualTo("1|ann||t|10\n");

        pipe(psql, "INSERT INTO invoices VALUES (1, 1.50);");
        waitFor("shop-billing", position("billing")).expect(0);
        assertThat(pipe(mariadb, "SELECT * FROM invoices;")).isEqualTo("1\t1.50\n");

        assertThat(waitFor("billing-shop", position("billing"))
                        .expect(ExitCode.REJECTED)
                        .out())
                .isEqualTo("other_source\n");
        waitFor("billing-shop", "shop").expect(ExitCode.USAGE);
        waitFor("shop", position("shop")).expect(ExitCode.USAGE);
        offline("sync position sync.yaml billing-shop").expect(ExitCode.USAGE);
        assertThat(online("sync status sync.yaml shop billing-shop -o json")
                        .expect(0)
                        .out())
                .containsPattern("(?s)(\"age\":[0-9.]+,\"consistentAt\":\"2.*){2}");
        eventually(() -> assertThat(online("sync status").expect(0).out()).containsPattern("LAG +AGE"));
    }

    private void aFollowerIsCheckedWithoutThePasswordOfItsCapture() throws IOException {
        Files.writeString(
                directory.resolve("other.yaml"),
                Files.readString(directory.resolve("sync.yaml"))
                        .replaceFirst("user: sync", "user: sync, password-file: missing"));

        assertThat(online("sync check other.yaml billing-shop").expect(0).err()).contains("read from the store");
    }

    private void aBlockedCaptureEndsTheWaitUntilItIsResumed() throws Exception {
        pipe(mariadb, "ALTER TABLE orders DROP extra;");
        eventually(() -> assertThat(waitFor("billing-shop", position("shop"))
                        .expect(ExitCode.NO)
                        .err())
                .contains("kvctl sync resume FILE shop --send"));

        online("sync resume sync.yaml billing-shop --send").expect(ExitCode.USAGE);
        eventually(() -> online("sync resume sync.yaml shop --send").expect(0));

        eventually(() -> waitFor("billing-shop", position("shop")).expect(0));
    }

    /** This file lacks the capture, so the tables come from the store. */
    private void foreignRowsAreReplacedOnlyByName() throws Exception {
        Files.writeString(
                directory.resolve("late.yaml"),
                Files.readString(directory.resolve("sync.yaml")).replaceFirst("(?s)capture-sets:.*", "")
                        + "follow-sets: {late: {database: billing, source: shop, schema: late, tables: [orders]}}");
        pipe(psql, online("sync ddl late.yaml --tables").expect(0).out() + "INSERT INTO late.orders (id) VALUES (9);");

        eventually(() -> assertThat(
                        online("sync repair late.yaml").expect(ExitCode.NO).err())
                .contains("kvctl sync repair FILE late"));
        assertThat(pipe(psql, "SELECT id FROM late.orders;")).isEqualTo("9\n");
        eventually(() -> online("sync repair late.yaml late").expect(0));
        assertThat(pipe(psql, "SELECT id FROM late.orders;")).isEqualTo("10\n");

        online("sync repair late.yaml --take-over orders").expect(ExitCode.USAGE);
        eventually(() -> assertThat(online("sync repair late.yaml late --take-over odrers")
                        .expect(ExitCode.NO)
                        .err())
                .contains("odrers"));
        eventually(() -> assertThat(
                        online("sync resume sync.yaml shop --send").expect(0).err())
                .contains("outside sync.yaml (late)"));
        online("sync resume late.yaml late --discard").expect(0);
    }

    private String position(String capture) {
        return offline("sync position sync.yaml " + capture).expect(0).out().strip();
    }

    private Run waitFor(String follower, String position) {
        return offline("sync wait sync.yaml " + follower + " " + position + " --timeout " + TIMEOUT.toSeconds() + "s");
    }

    /** Debian's MariaDB has its client in {@code bin}, and only its server's {@code sbin} need be on the path. */
    private static Path program(String name) {
        Optional<Path> found = Stream.of(
                        System.getenv().getOrDefault("PATH", "").split(File.pathSeparator, -1))
                .map(Path::of)
                .flatMap(path -> Stream.of(path, path.resolveSibling("bin")))
                .map(path -> path.resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
        RequiredTools.require(found.isPresent(), "there is no " + name + " on the PATH");
        return found.orElseThrow();
    }

    private String pipe(ProcessBuilder client, String script) throws IOException, InterruptedException {
        Path out = directory.resolve("client.out");
        Path err = directory.resolve("client.err");
        Process process = client.redirectInput(Files.writeString(directory.resolve("client.sql"), script)
                        .toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile())
                .start();
        try {
            assertThat(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            process.destroyForcibly();
        }
        return new Run(process.waitFor(), Files.readString(out), new String(Files.readAllBytes(err), UTF_8))
                .expect(0)
                .out();
    }

    private Run online(String command) {
        return run(
                Map.of(
                        "HOME",
                        directory.toString(),
                        "KVCTL_ENDPOINTS",
                        endpoint,
                        "KVCTL_TIMEOUT",
                        TIMEOUT.toSeconds() + "s"),
                ClientFactory.OVER_NETWORK,
                command);
    }

    private Run offline(String command) {
        ClientFactory none = access -> {
            throw new AssertionError("kvctl " + command + " must not need a cluster");
        };
        return run(Map.of("HOME", directory.toString()), none, command);
    }

    private Run run(Map<String, String> environment, ClientFactory clients, String command) {
        return TestConsole.run(directory, environment, "", clients, command.split(" +"));
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().pollInterval(Duration.ofMillis(500)).untilAsserted(assertion);
    }
}
