package io.ratiskv.cli;

import static io.ratiskv.cli.RunbookSite.NEW_DATA;
import static io.ratiskv.cli.RunbookSite.find;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.cli.RealKvctl.Run;
import io.ratiskv.cli.Runbook.Row;
import io.ratiskv.cli.RunbookSite.Cluster;
import io.ratiskv.cli.RunbookSite.Service;
import io.ratiskv.client.Codec;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.GlobalTransaction;
import io.ratiskv.transactions.JtaTransactions;
import io.ratiskv.transactions.Transactions;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import io.ratiskv.transactions.saga.StepRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;

/**
 * Follows the steps of docs/operate/disaster-recovery.md that connect databases and other clusters to a restored one.
 */
final class ReconnectServicesIT {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final JdbcInbox INBOX = JdbcInbox.inTable("inbox");
    private static final Saga<String> ORDER = Saga.named("order", 1, Codec.TEXT)
            .step("stock", step -> callService(step.key()))
            .undo(step -> undoInService(step.key()))
            .signal("approved", Duration.ofDays(1))
            .pivot("pay", step -> {
                if (step.key().startsWith("refused/")) {
                    throw new StepRefusedException("card expired");
                }
                callService(step.key());
            })
            .build();

    private static PostgresServer server;

    @TempDir
    Path directory;

    private RunbookSite site;

    @BeforeAll
    static void start_postgresql() throws Exception {
        server = PostgresServer.start(10);
        server.execute("CREATE ROLE shop LOGIN");
    }

    @AfterAll
    static void stop_postgresql() throws Exception {
        server.close();
    }

    @BeforeEach
    void open() throws IOException {
        site = new RunbookSite(directory);
    }

    @AfterEach
    void close() throws IOException, InterruptedException {
        site.close();
    }

    @Test
    @Row(
            when = "Transactions across databases",
            then = "their locks are released; you decide those whose decision may be lost")
    void recovery_finishes_branches_of_the_former_cluster_by_the_stored_decision_or_the_operators_choice()
            throws Exception {
        for (String database : List.of("orders", "stock")) {
            server.execute("CREATE DATABASE " + database + " OWNER shop");
            execute(source(database), "CREATE TABLE item (name text)");
        }
        String decided = decideBeforeAndAfterABackup();
        long now = System.currentTimeMillis();
        String abandoned = prepare(decided, "orders", now, "abandoned");
        prepare("1f-0000000001", "orders", now, "undecided");
        String undecided = prepare("1f-0000000001", "stock", now, "undecided");
        String running = prepare("1f-0000000002", "orders", now + 100 * LONG.toMillis(), "running");
        String ancient = prepare("1f-0000000003", "orders", 1000, "ancient");
        KvClient db = restore().db();
        String onlyOrders = "tx recover --database orders=" + url("orders");

        assertThat(site.run(onlyOrders + " --dry-run").expect(1).out()).contains("the store has no decision");
        assertThat(site.run(onlyOrders + " --former-cluster shop --roll-back-uncommitted --dry-run")
                        .expect(1)
                        .out())
                .containsPattern("1f-0000000001 +unknown .* add --database for stock");
        Run first = recover("--commit " + abandoned).expect(1);
        assertThat(first.err()).contains("the choice for " + abandoned + " was ignored");
        assertThat(first.out())
                .containsPattern(
                        "1f-0000000001 +unknown .* asked \\(orders, stock\\). The store cannot know a database");
        assertThat(column("orders", "SELECT name FROM item")).containsExactly("before");
        assertThat(site.run("tx list").expect(1).out()).containsPattern("1f-0000000001 +stock +in doubt");
        assertThat(site.run("tx show 1f-0000000001").expect(1).out()).contains("a restore may have lost");
        assertThat(site.run("doctor").out()).contains("database stock holds the locks of 1 branches in doubt");

        db.delete("tx/r/stock");
        Run unregistered = recover("--roll-back-uncommitted --dry-run").expect(1);
        assertThat(unregistered.err()).contains("no database is registered as 'stock'");
        assertThat(unregistered.out()).contains("has committed in database 'stock'");

        assertThat(recover("--roll-back-uncommitted --commit " + undecided + "0")
                        .expect(2)
                        .err())
                .contains("nothing was changed");
        assertThat(recover("--roll-back-uncommitted --dry-run --commit " + undecided)
                        .expect(1)
                        .out())
                .containsPattern("1f-0000000001 +unknown .* another branch of the transaction");

        String second = recover("--roll-back-uncommitted").expect(1).out();
        assertThat(second).containsPattern("1f-0000000001 +roll back +finished");
        String lost = find("(kv:\\S+) .* has committed in database 'stock'", second);
        assertThat(column("orders", "SELECT gid FROM pg_prepared_xacts")).containsOnly(lost, running, ancient);
        recover("--commit " + lost + " --roll-back " + running + " --roll-back " + ancient)
                .expect(0);

        assertThat(column("orders", "SELECT gid FROM pg_prepared_xacts")).isEmpty();
        assertThat(column("orders", "SELECT name FROM item")).containsExactlyInAnyOrder("before", "after");
        assertThat(column("stock", "SELECT name FROM item")).containsExactly("after");
        site.run("tx list").expect(0);
    }

    @Test
    @Row(
            when = "Sagas or TCC",
            then = "restored sagas continue or become stuck; you resolve forgotten and contradicted ones")
    void restored_sagas_continue_or_become_stuck_and_traces_finds_the_steps_to_resolve() throws Exception {
        server.execute("CREATE DATABASE services OWNER shop");
        execute(source("services"), "CREATE TABLE item (name text)");
        try (Connection sql = source("services").getConnection()) {
            INBOX.createTable(sql);
        }
        runSagasBeforeAndAfterABackup();
        // The effect of a run that continued from an older backup.
        callService("cancelled/pay");

        try (Sagas sagas = Sagas.of(restore().db())) {
            assertThat(site.run("saga list --restored").out())
                    .contains("paid", "refused")
                    .doesNotContain("later", "cancelled");
            assertThat(site.follow(
                                    "../reference/sagas.md#after-a-restore-of-the-store",
                                    "saga traces",
                                    "stock=jdbc:postgresql://db/stock?user=shop",
                                    "services=" + url("services"))
                            .expect(1)
                            .out())
                    .containsPattern("later +stock +done .* forgotten")
                    .containsPattern("cancelled +pay +done .* contradicts")
                    .doesNotContain("paid", "refused");

            sagas.start(ORDER, "later", "");
            undoInService("cancelled/pay");
            for (String id : List.of("paid", "refused", "later")) {
                site.run("saga signal " + id + " approved yes").expect(0);
            }
            site.run("restore accept").expect(0);
            sagas.run(ORDER);

            assertThat(sagas.await("paid", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(sagas.await("later", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            assertThat(sagas.await("refused", TIMEOUT).phase()).isEqualTo(Phase.STUCK);
            assertThat(site.run("saga list --restored --phase stuck").expect(1).out())
                    .contains("refused", "card expired");
            site.run("saga compensate refused").expect(0);
            assertThat(sagas.await("refused", TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
        }

        assertThat(site.run("saga list --restored").expect(0).out()).doesNotContain("paid", "refused", "later");
        // A slow restore leaves the finding "restarted", so the exit code varies.
        Run resolved = site.run("saga traces --database services=" + url("services"));
        assertThat(resolved.err()).contains("steps have changed since");
        assertThat(resolved.out()).doesNotContainPattern("(?m) (forgotten|contradicts) *$");
        assertThat(column("services", "SELECT name FROM item"))
                .containsExactlyInAnyOrder("paid/stock", "paid/pay", "later/stock", "later/pay");
    }

    @Test
    @Tag("soak")
    @Row(when = "An outbox", then = "it sends the lost messages again, unless its `keep-relayed` is 0")
    void only_an_outbox_that_keeps_its_rows_sends_them_to_the_restored_cluster() throws Exception {
        server.execute("CREATE DATABASE relayed OWNER shop");
        Files.writeString(directory.resolve("sync.yaml"), """
                databases:
                  shop: {url: "jdbc:postgresql://127.0.0.1:%d/relayed", user: shop}
                outboxes:
                  kept: {database: shop, table: kept, keep-relayed: 2d}
                  plain: {database: shop, table: plain, keep-relayed: 0}
                """.formatted(server.port()));
        Cluster shop = site.cluster("shop", 1).start();
        List.of("kept", "plain").forEach(queue -> shop.db().queues().define(QueueSpec.of(queue)));
        Service relay = relay();
        relayToBoth(shop, "before");
        site.run("snapshot save shop.backup").expect(0);
        relayToBoth(shop, "after");
        await().until(() -> column("relayed", "SELECT id FROM kept UNION SELECT id FROM plain")
                .isEmpty());
        relay.stop();
        shop.stop();

        Cluster restored = restore();
        relay();
        site.run("restore accept").expect(0);
        relayToBoth(restored, "new");

        assertThat(restored.messages("kept")).containsExactly("before", "after", "new");
        assertThat(restored.messages("plain")).containsExactly("before", "new");
    }

    @Test
    @Tag("soak")
    @Row(when = "A link", then = "a restored source repeats messages, and a restored target loses them")
    void a_link_resumes_after_a_restore_of_its_source_or_target_with_the_options_that_it_prints() throws Exception {
        Cluster depot = site.cluster("depot", 1).start();
        depot.db().queues().define(QueueSpec.of("incoming"));
        Cluster shop = site.cluster("shop", 1).start();
        shop.db().queues().define(QueueSpec.of("orders"));
        shop.db().queues().send(Message.to("orders").body("order"));
        site.run("snapshot save shop.backup").expect(0);
        carry(shop, depot, "");
        site.run("snapshot save depot.backup --endpoints " + depot.endpoint("n1"))
                .expect(0);
        shop.stop();

        Cluster source = restore();
        source.db().admin().acceptRestore();
        carry(source, depot, printedOptions(source, depot));
        assertThat(depot.messages("incoming")).containsExactly("order", "order");

        depot.stop();
        site.run("snapshot restore depot.backup --member n1 --new-cluster-id depot-2 --data-dir depot-2/n1")
                .expect(0);
        Cluster target = site.cluster("depot-2", 1).start();
        target.db().admin().acceptRestore();
        source.db().queues().send(Message.to("orders").body("new"));
        carry(source, target, printedOptions(source, target));
        assertThat(target.messages("incoming")).containsExactly("order", "new");
    }

    /** In the backup, two sagas wait for their signal and one is undone. Then one of the two ends, and one starts. */
    private void runSagasBeforeAndAfterABackup() throws Exception {
        Cluster shop = site.cluster("shop", 1).start();
        try (Sagas sagas = Sagas.of(shop.db())) {
            sagas.run(ORDER);
            List.of("paid", "refused", "cancelled").forEach(id -> startAndAwaitTheFirstStep(sagas, id));
            sagas.compensate("cancelled");
            assertThat(sagas.await("cancelled", TIMEOUT).phase()).isEqualTo(Phase.UNDONE);
            site.run("snapshot save shop.backup").expect(0);
            sagas.signal("paid", "approved", "yes");
            assertThat(sagas.await("paid", TIMEOUT).phase()).isEqualTo(Phase.DONE);
            startAndAwaitTheFirstStep(sagas, "later");
        }
        shop.stop();
    }

    private static void startAndAwaitTheFirstStep(Sagas sagas, String id) {
        sagas.start(ORDER, id, "");
        await().until(() -> sagas.status(id).steps().stream()
                .anyMatch(step -> step.current() && step.name().equals("approved")));
    }

    private static void callService(String key) throws SQLException {
        try (Connection sql = source("services").getConnection();
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            INBOX.once(sql, key, () -> {
                statement.execute("INSERT INTO item VALUES ('" + key + "')");
            });
            sql.commit();
        }
    }

    private static void undoInService(String key) throws SQLException {
        try (Connection sql = source("services").getConnection();
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            INBOX.undo(sql, key, () -> statement.execute("DELETE FROM item WHERE name = '" + key + "'"));
            sql.commit();
        }
    }

    private Service relay() throws IOException {
        return site.serve("sync-operations.md#operating-outboxes-and-table-sync", "sync run");
    }

    private static void relayToBoth(Cluster cluster, String body) {
        for (String name : List.of("kept", "plain")) {
            String insert = "INSERT INTO " + name + " (destination, body) VALUES ('" + name + "', '" + body + "')";
            await("the relay to create its table")
                    .ignoreExceptions()
                    .untilAsserted(() -> execute(source("relayed"), insert));
            await().until(() -> cluster.messages(name).contains(body));
        }
    }

    private void carry(Cluster source, Cluster target, String options) throws IOException {
        Service link = link(source, target, options);
        await().until(() ->
                !link.process().isAlive() || source.messages("orders").isEmpty());
        link.stop();
    }

    /** Returns the options that a link names when it refuses to start. */
    private String printedOptions(Cluster source, Cluster target) throws IOException {
        Service refused = link(source, target, "");
        assertThat(refused.exitCode()).as(refused.output()).isOne();
        return Pattern.compile("--accept-[a-z]+ [a-z0-9@-]+")
                .matcher(refused.output())
                .results()
                .map(MatchResult::group)
                .distinct()
                .collect(Collectors.joining(" "));
    }

    private Service link(Cluster source, Cluster target, String options) throws IOException {
        return site.serve(
                "../develop/links.md#links-between-clusters",
                "link run",
                "shop1:7100,shop2:7100",
                source.endpoint("n1"),
                "depot1:7100,depot2:7100",
                target.endpoint("n1"),
                "returns",
                options,
                "--metrics",
                "",
                "9420",
                "");
    }

    /** Both transactions stay prepared in orders. Returns the id of the one whose decision the backup has. */
    private String decideBeforeAndAfterABackup() throws Exception {
        Cluster shop = site.cluster("shop", 1).start();
        KvClient db = shop.db();
        List<String> decided = new ArrayList<>();
        try (Transactions root = Transactions.of(withoutWaiting(db), "shop");
                Transactions other = Transactions.of(withoutWaiting(db), "shop")) {
            root.run(LONG, after -> {
                prepareAndStop(db, after, "orders", "after");
                prepareAndStop(db, after, "stock", "after");
                other.run(LONG, before -> {
                    prepareAndStop(db, before, "orders", "before");
                    decided.add(before.id());
                });
                site.run("snapshot save shop.backup").expect(0);
            });
        }
        site.run("tx recover --database stock=" + url("stock")).expect(0);
        shop.stop();
        return decided.get(0);
    }

    private Run recover(String options) throws IOException, InterruptedException {
        return site.follow(
                "transaction-recovery.md#after-a-restore-of-the-store",
                "tx recover",
                "orders=jdbc:postgresql://db/orders?user=shop",
                "orders=" + url("orders"),
                "stock=jdbc:postgresql://db/stock?user=shop",
                "stock=" + url("stock") + " " + options);
    }

    private Cluster restore() throws IOException, InterruptedException {
        site.run("snapshot restore shop.backup --member n1 --new-cluster-id shop-2 --data-dir " + NEW_DATA)
                .expect(0);
        return site.successor();
    }

    private static void prepareAndStop(KvClient db, GlobalTransaction t, String database, String item)
            throws SQLException {
        try (Transactions service = Transactions.of(db, "shop")) {
            DataSource source = JtaTransactions.of(service).database(database, source(database));
            t.vote(service.join(t.header(), joined -> execute(source, "INSERT INTO item VALUES ('" + item + "')"))
                    .vote());
        }
    }

    /** Prepares a branch of the former cluster that no decision names, and returns its name. */
    private static String prepare(String transaction, String database, long deadline, String item) throws SQLException {
        String name = "kv:shop/shop:" + transaction + ":" + database + ":20-0000000001:" + deadline;
        execute(
                source(database),
                "BEGIN; INSERT INTO item VALUES ('" + item + "'); PREPARE TRANSACTION '" + name + "'");
        return name;
    }

    private static String url(String database) {
        return "jdbc:postgresql://127.0.0.1:" + server.port() + "/" + database + "?user=shop";
    }

    private static DataSource source(String database) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl(url(database));
        return source;
    }

    private static boolean execute(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection();
                Statement statement = connection.createStatement()) {
            return statement.execute(sql);
        }
    }

    private static List<String> column(String database, String query) throws SQLException {
        try (Connection connection = source(database).getConnection();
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
