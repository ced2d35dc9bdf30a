package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.transactions.testing.PostgresServer;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.ds.PGSimpleDataSource;

/** Plain JDBC in databases of a real PostgreSQL, and the real store. */
final class TransactionsIT {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);

    @TempDir
    static Path directory;

    private static StoreMember member;
    private static Databases databases;
    private static KvClient db;
    private static Transactions tx;
    private static DataSource orders;
    private static DataSource stock;

    @BeforeAll
    static void start() throws Exception {
        member = new StoreMember(directory);
        databases = new Databases("orders", "stock");
        db = member.client();
        tx = Transactions.of(db, "shop");
        orders = tx.database("orders", databases.pool("orders"));
        stock = tx.database("stock", databases.pool("stock"));
        tx.run(t -> {
            Databases.add(orders, 0);
            Databases.add(stock, 0);
        });
    }

    @AfterAll
    static void stop() throws Exception {
        tx.close();
        db.close();
        databases.close();
        member.close();
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
    }

    private static void nothingHasHappened() throws SQLException {
        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(databases.prepared()).isZero();
        assertThat(db.get("never")).isEmpty();
    }

    @Test
    void two_databases_and_the_store_change_together() throws Exception {
        db.queues().define(QueueSpec.of("mail"));
        String id = tx.call(t -> {
            Databases.add(orders, -10);
            Databases.add(stock, 10);
            t.put("last", "7");
            t.send(Message.to("mail").body("7"));
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(db.get("last").orElseThrow().valueText()).isEqualTo("7");
        assertThat(db.queues().peek("mail", 0, 10)).hasSize(1);
        assertThat(databases.prepared()).isZero();
        assertThat(tx.outcome(id)).isEqualTo(TransactionOutcome.COMMITTED);
        await().untilAsserted(() ->
                assertThat(db.range(Range.prefix("tx/b/")).entries()).isEmpty());
    }

    @Test
    void what_is_over_is_deleted_now_and_then_and_not_by_a_write_for_each_database() throws Exception {
        long begun = System.nanoTime();
        long before = db.range(Range.prefix("tx/b/")).revision();
        for (int i = 0; i < 20; i++) {
            tx.run(t -> {
                Databases.add(orders, -1);
                Databases.add(stock, 1);
            });
        }
        await().until(() -> db.range(Range.prefix("tx/b/")).entries().isEmpty());
        long writes = db.range(Range.prefix("tx/b/")).revision() - before;
        long deletions = 1 + Duration.ofNanos(System.nanoTime() - begun).dividedBy(PendingRecordDeleter.INTERVAL);
        assertThat(writes).isBetween(21L, 20 + deletions);
    }

    @Test
    void a_received_message_is_settled_with_the_databases_or_comes_again() throws Exception {
        db.queues().define(QueueSpec.of("orders"));
        db.queues().send(Message.to("orders").body("apple"));
        try (Deliveries deliveries = db.queues().take(Consume.from("orders"))) {
            ReceivedMessage first = deliveries.next().message();
            assertThatThrownBy(() -> tx.run(t -> {
                        Databases.add(orders, -10);
                        t.settle(Settlement.done(first));
                        throw new IllegalStateException("no");
                    }))
                    .hasMessage("no");
            db.txn(io.ratiskv.client.Txn.of(Settlement.release(first)));
            ReceivedMessage again = deliveries.next().message();
            tx.run(t -> {
                Databases.add(orders, -10);
                t.settle(Settlement.done(again));
            });
            // The first delivery was taken back: who still has it commits nothing.
            assertThatThrownBy(() -> tx.run(t -> {
                        Databases.add(orders, -10);
                        t.settle(Settlement.done(first));
                    }))
                    .isInstanceOf(RolledBackException.class);
        }
        assertThat(db.queues().peek("orders", 0, 10)).isEmpty();
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    @Test
    void what_the_block_throws_comes_out_and_nothing_has_happened() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    t.put("never", "7");
                    Databases.add(stock, -1000);
                }))
                .isInstanceOf(SQLException.class)
                .hasMessageContaining("account_amount_check");
        nothingHasHappened();
    }

    @Test
    void a_key_that_was_read_must_not_have_changed() throws Exception {
        db.put("price", "5");
        assertThatThrownBy(() -> tx.run(t -> {
                    assertThat(t.get("price").orElseThrow().valueText()).isEqualTo("5");
                    Databases.add(orders, -5);
                    t.put("never", "7");
                    db.put("price", "6");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("key price, which it had read, has changed");
        nothingHasHappened();
    }

    @Test
    void the_outcome_of_a_commit_whose_row_was_deleted_is_not_guessed() {
        long weekAgo = System.currentTimeMillis() - Duration.ofDays(7).toMillis();
        TransactionId id = new TransactionId(7, 1);
        assertThat(tx.outcome(new BranchName("shop/test", id, "stock", id, weekAgo).toString()))
                .isEqualTo(TransactionOutcome.UNDECIDED);
        assertThat(tx.outcome(new BranchName("shop/test", id, "stock", id, System.currentTimeMillis()).toString()))
                .isEqualTo(TransactionOutcome.ROLLED_BACK);
    }

    @Test
    void one_database_alone_needs_no_decision() throws Exception {
        String id = tx.call(t -> {
            Databases.add(orders, -10);
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("90 100");
        assertThat(db.get(KEYS.decision(TransactionId.parse(id)))).isEmpty();
    }

    @Test
    void a_block_within_a_transaction_is_part_of_it() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    tx.run(inner -> Databases.add(orders, -10));
                    try {
                        tx.run(inner -> {
                            throw new IllegalStateException("no");
                        });
                    } catch (IllegalStateException e) {
                        Databases.add(stock, 10);
                    }
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("a nested block has thrown");
        nothingHasHappened();
    }

    @Test
    void another_service_takes_part_by_two_strings() throws Exception {
        tx.run(t -> {
            Databases.add(orders, -10);
            t.vote(addInOtherService(t.header(), 10));
            t.awaitAll();
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(databases.prepared()).isZero();
    }

    @Test
    void a_call_without_a_vote_rolls_everything_back() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    addInOtherService(t.header(), 10);
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("returned no vote");
        assertThat(databases.amounts()).isEqualTo("100 100");
        // Its branch waits for the deadline. The same again, so that this test need not:
        Databases.execute(
                databases.pool("stock"),
                "ROLLBACK PREPARED '" + Databases.one(databases.pool("stock"), "SELECT gid FROM pg_prepared_xacts")
                        + "'");
    }

    @Test
    void branches_of_another_cluster_are_left_to_an_operator() throws Exception {
        DataSource pool = databases.pool("stock");
        String before = "kv:shop/before-the-restore:1-0000000001:stock:1-0000000002:1000";
        Databases.execute(pool, "BEGIN; INSERT INTO account VALUES (2, 1); PREPARE TRANSACTION '" + before + "'");
        List<String> reported = new CopyOnWriteArrayList<>();
        TransactionMetrics metrics = new TransactionMetrics() {
            @Override
            public void damaged(String database, String transaction) {
                reported.add(database + " " + transaction);
            }
        };
        Transactions.Timing fast = new Transactions.Timing(Duration.ofMillis(50), Duration.ofMinutes(1));
        try (Transactions other = new Transactions(db, Namespace.DEFAULT, "shop", metrics, fast)) {
            other.database("stock", pool);
            await().until(() -> reported.equals(List.of("stock 1-0000000001")));
        }
        assertThat(databases.prepared()).isEqualTo(1);
        Databases.execute(pool, "ROLLBACK PREPARED '" + before + "'");
    }

    @Test
    void rows_of_old_transactions_are_deleted_and_those_of_sagas_are_not() throws Exception {
        DataSource pool = databases.pool("stock");
        Databases.execute(
                pool,
                "INSERT INTO inbox (id, state, changed_ms) VALUES ('kv:old', 'DONE', 5), ('step/old', 'DONE', 5), ('kv:new', 'DONE', "
                        + System.currentTimeMillis() + ")");
        try (Transactions other = Transactions.of(db, "shop")) {
            other.database("stock", pool);
            await().until(() -> Databases.one(pool, "SELECT count(*) FROM inbox WHERE id = 'kv:old'")
                    .equals("0"));
        }
        assertThat(Databases.one(pool, "SELECT count(*) FROM inbox WHERE id IN ('kv:new', 'step/old')"))
                .isEqualTo("2");
        assertThat(Databases.one(pool, "SELECT count(*) FROM pg_indexes WHERE indexname = 'inbox_of_transactions'"))
                .isEqualTo("1");
    }

    @Test
    void a_repeated_call_has_one_effect() throws Exception {
        tx.run(t -> {
            String header = t.header();
            // The first response is lost. The rows differ, because the second call would otherwise wait for the first
            // one's lock.
            inOtherService(header, "INSERT INTO account VALUES (2, 1)");
            t.vote(inOtherService(header, "INSERT INTO account VALUES (3, 1)"));
            t.awaitAll();
        });
        assertThat(Databases.one(stock, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM account"))
                .isEqualTo("1 3");
        await().until(() -> databases.prepared() == 0);
    }

    private static String addInOtherService(String header, int amount) {
        return inOtherService(header, "UPDATE account SET amount = amount + " + amount);
    }

    /** As if it were another process: on another thread, with nothing but the header. */
    private static String inOtherService(String header, String sql) {
        return CompletableFuture.supplyAsync(() -> {
                    try {
                        return tx.join(header, t -> {
                                    Databases.execute(stock, sql);
                                    return sql;
                                })
                                .vote();
                    } catch (SQLException e) {
                        throw new IllegalStateException(e);
                    }
                })
                .join();
    }

    @Test
    void an_application_can_switch_to_the_schema_of_a_tenant() throws Exception {
        Databases.execute(databases.pool("stock"), "CREATE SCHEMA tenant; CREATE TABLE tenant.account (amount int)");
        TransactionWork<String, SQLException> sell = t -> {
            try (Connection connection = stock.getConnection();
                    Statement statement = connection.createStatement()) {
                connection.setSchema("tenant");
                statement.execute("INSERT INTO account VALUES (7)");
            }
            return t.id();
        };
        tx.call(sell);
        tx.run(t -> {
            sell.call(t);
            Databases.add(orders, -10);
        });
        assertThat(Databases.one(databases.pool("stock"), "SELECT count(*) FROM tenant.account"))
                .isEqualTo("2");
    }

    @Test
    void what_is_copied_past_jdbc_commits_and_rolls_back_like_all_else() throws Exception {
        tx.run(t -> {
            try (Connection connection = stock.getConnection()) {
                assertThatThrownBy(() -> connection.unwrap(PGConnection.class))
                        .isInstanceOf(SQLException.class)
                        .hasMessageContaining("set auto-commit off");
                connection.setAutoCommit(false);
                CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
                copy.copyIn("COPY account FROM STDIN", new StringReader("2\t1\n"));
                connection.commit();
                copy.copyIn("COPY account FROM STDIN", new StringReader("3\t1\n"));
                connection.rollback();
                copy.copyIn("COPY account FROM STDIN", new StringReader("4\t1\n"));
                connection.commit();
            }
        });
        assertThat(Databases.one(stock, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM account"))
                .isEqualTo("1 2 4");
    }

    @Test
    void a_statement_does_not_outlast_the_time_of_its_transaction() throws Exception {
        long begun = System.nanoTime();
        assertThatThrownBy(() -> tx.run(Duration.ofMillis(500), t -> {
                    Databases.add(orders, -10);
                    Databases.execute(stock, "SELECT pg_sleep(60)");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("it has timed out");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(20));
        nothingHasHappened();
    }

    @Test
    void what_cannot_be_prepared_is_named_and_rolled_back() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    try (Connection connection = stock.getConnection();
                            Statement statement = connection.createStatement()) {
                        statement.execute("CREATE TEMPORARY TABLE note (id int) ON COMMIT DROP");
                    }
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("temporary");
        nothingHasHappened();
    }

    @Test
    void a_constraint_that_is_checked_at_the_end_rolls_everything_back() throws Exception {
        Databases.execute(
                databases.pool("stock"),
                "ALTER TABLE account ADD CONSTRAINT once UNIQUE (amount) DEFERRABLE INITIALLY DEFERRED");
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    Databases.execute(stock, "INSERT INTO account VALUES (2, 100)");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("once");
        nothingHasHappened();
    }

    @Test
    void too_many_operations_are_refused() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    for (int i = 0; i <= StoreWork.OPERATIONS_MAX; i++) {
                        t.put("never" + i, "");
                    }
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("100 keys and messages");
        nothingHasHappened();
    }

    @Test
    void a_database_without_the_privilege_or_under_another_ones_name_is_refused_immediately() throws Exception {
        databases.server().execute("CREATE USER guest", "CREATE DATABASE closed");
        PGSimpleDataSource guest = (PGSimpleDataSource) databases.pool("closed");
        guest.setUser("guest");
        assertThatThrownBy(() -> tx.database("closed", guest))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("may not create the table inbox");
        try (Transactions other = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> other.database("orders", databases.pool("stock")))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("another database takes part under the name 'orders'");
        }
    }

    @Test
    void a_database_is_empty_until_its_first_transaction_so_that_migrations_can_begin() throws Exception {
        databases.server().execute("CREATE DATABASE fresh");
        DataSource pool = databases.pool("fresh");
        String tables = "SELECT count(*) FROM pg_tables WHERE schemaname = 'public'";
        DataSource fresh = tx.database("fresh", pool);
        assertThat(Databases.one(pool, tables)).isEqualTo("0");

        Databases.execute(fresh, "CREATE TABLE note (id int)");
        tx.run(t -> Databases.execute(fresh, "INSERT INTO note VALUES (1)"));
        assertThat(Databases.one(pool, tables)).isEqualTo("2");
    }

    @Test
    void a_database_without_prepared_transactions_is_refused_immediately() throws Exception {
        try (PostgresServer plain = PostgresServer.start(0)) {
            assertThatThrownBy(() -> tx.database("plain", plain.dataSource()))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("set max_prepared_transactions");
        }
    }
}
