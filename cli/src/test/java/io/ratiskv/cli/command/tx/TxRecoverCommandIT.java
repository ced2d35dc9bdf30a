package io.ratiskv.cli.command.tx;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.cli.Kvctl;
import io.ratiskv.cli.TestConsole;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.StoreMember;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.testing.PostgresServer;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/** {@code kvctl tx recover} with a real PostgreSQL and the real store. */
final class TxRecoverCommandIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final String PASSWORD = "s3cret";

    @TempDir
    static Path directory;

    private static StoreMember member;
    private static PostgresServer server;
    private static KvClient db;
    private static Transactions root;

    private final Map<String, String> environment = new HashMap<>();

    @BeforeAll
    static void start() throws Exception {
        member = new StoreMember(directory.resolve("n1"));
        db = member.client();
        root = Transactions.of(db, "shop");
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
            try (Transactions other = Transactions.of(db, "shop")) {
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
                    .doesNotContain(PASSWORD)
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
                .contains("recovery of database 'stock' failed", "password authentication failed")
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

    @Test
    void no_mistake_on_the_command_line_prints_the_password() {
        String host = "127.0.0.1:" + server.port();
        String url = "jdbc:postgresql://" + host + "/orders?user=shop&password=" + PASSWORD;
        for (List<String> words : List.of(
                List.of("orders=" + url),
                List.of("--database", url),
                List.of("--databse=orders=" + url),
                List.of("--database", "orders=" + url, "--database", "orders=" + url),
                List.of("--database", "orders=" + url.replace("postgresql", "postgres")),
                List.of("--database", "orders=" + url.replace("&", ";")),
                List.of("--database", "orders=" + url.replace("&", "?")),
                List.of("--database", "orders=" + url.replace("?", "&")),
                List.of("--database", "orders=jdbc:postgresql://shop:" + PASSWORD + "@" + host + "/orders"))) {
            assertThat(recover(Stream.concat(words.stream(), Stream.of("--verbose"))
                            .toArray(String[]::new)))
                    .as(words.toString())
                    .containsAnyOf("--database", "jdbc:...", "must be jdbc:postgresql://")
                    .doesNotContain(PASSWORD)
                    .endsWith("= 2");
        }
    }

    /** Returns standard output, standard error and the exit code. */
    private String recover(String... words) {
        environment.put("KVCTL_ENDPOINTS", member.endpoint());
        environment.put("HOME", directory.toString());
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        int exitCode = Kvctl.run(
                TestConsole.of(directory, environment, "", all, all),
                access -> member.client(),
                Stream.concat(Stream.of("tx", "recover"), Stream.of(words)).toArray(String[]::new));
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

    /** A called service prepares a branch and stops. */
    private static void prepareAndStop(GlobalTransaction t, String name, int item) throws SQLException {
        try (Transactions service = Transactions.of(db, "shop")) {
            DataSource source = service.database(name, source(name));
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
        try (Connection connection = source(database).getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
