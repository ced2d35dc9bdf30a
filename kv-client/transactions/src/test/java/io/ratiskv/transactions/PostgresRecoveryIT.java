package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.TransactionAdmin.State;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

/** Recovery with what only PostgreSQL has: schemas in a database, roles, standbys, and branches of release 0.2. */
final class PostgresRecoveryIT extends RecoveryFixture {
    private static final String ACCOUNT =
            "CREATE TABLE account (id int PRIMARY KEY, amount int); INSERT INTO account VALUES (1, 100)";

    private PostgresServer server;

    @BeforeAll
    void start() throws Exception {
        PostgresAdmin postgres = new PostgresAdmin();
        server = postgres.server();
        open(new Databases(postgres, ServerAdmin.USER));
    }

    @Test
    void a_service_leaves_the_branches_of_another_schema_in_its_database_alone() throws Exception {
        DataSource shared = databases.create("shared");
        execute(shared, "CREATE SCHEMA a; CREATE SCHEMA b");
        DataSource a = admin.source("shared", "shop&currentSchema=a");
        DataSource b = admin.source("shared", "shop&currentSchema=b");
        execute(a, ACCOUNT);
        execute(b, ACCOUNT);
        root.run(LONG, t -> {
            prepareAndStop(t, "shared.a", a, DEPOSIT);
            prepareAndStop(t, "shared.b", b, DEPOSIT);
        });

        jta(instance()).database("shared.a", a);
        await().until(() -> unfinished("shared.a").isEmpty());
        assertThat(amount(a)).isEqualTo(110);
        assertThat(prepared(shared)).isEqualTo(1);

        jta(instance()).database("shared.b", b);
        await().until(() -> unfinished("shared.b").isEmpty());
        assertThat(amount(b)).isEqualTo(110);
    }

    @Test
    void a_branch_waits_while_the_pool_reaches_a_standby_and_commits_on_the_promoted_replica() throws Exception {
        try (PostgresServer first = PostgresServer.start(20);
                PostgresServer second = first.startReplica()) {
            first.execute(ACCOUNT);
            AtomicReference<DataSource> target = new AtomicReference<>(first.dataSource());
            Transactions service = instance();
            DataSource source = jta(service).database("replicated", routed(target::get));
            root.run(LONG, t -> {
                t.vote(service.join(t.header(), joined -> update(source, DEPOSIT))
                        .vote());
                first.switchOverTo(second);
            });

            await().until(() -> isLogged("WARNING", "'replicated' reaches a standby"));
            assertThatThrownBy(() -> TransactionRecovery.of(db, "replicated", first.dataSource())
                            .finish(branch -> {}))
                    .hasMessageContaining("reaches a standby");
            assertThat(unfinished("replicated")).containsExactly(State.COMMITTING);

            target.set(second.dataSource());
            await().until(() -> unfinished("replicated").isEmpty());
            service.run(t -> {
                update(source, DEPOSIT);
                t.put("replicated", "");
            });
            assertThat(amount(second.dataSource())).isEqualTo(120);
        }
    }

    @Test
    void a_service_warns_of_an_asynchronous_replica_and_works_if_it_may_not_see_replicas() throws Exception {
        try (PostgresServer primary = PostgresServer.start(20)) {
            primary.execute("CREATE USER limited");
            useNewDatabase(primary, "single", "SELECT 1");
            try (PostgresServer replica = primary.startReplica()) {
                await().until(() -> one(primary.dataSource(), "SELECT count(*) FROM pg_stat_replication")
                        .equals("1"));
                useNewDatabase(primary, "lagging", "SELECT 1");
                useNewDatabase(primary, "hidden", "REVOKE ALL ON pg_stat_replication FROM PUBLIC");
                primary.execute("ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()");
                await().until(() -> one(primary.dataSource(), "SHOW synchronous_standby_names")
                        .equals("*"));
                useNewDatabase(primary, "mirrored", "SELECT 1");
            }
        }

        assertThat(List.of("single", "lagging", "hidden", "mirrored"))
                .filteredOn(name -> isLogged("WARNING", "'" + name + "' has an asynchronous replica"))
                .containsExactly("lagging");
    }

    /** Runs the setup as the administrator, and then a global transaction as the user {@code limited}. */
    private void useNewDatabase(PostgresServer on, String name, String setup) throws Exception {
        on.execute("CREATE DATABASE " + name + " OWNER limited");
        PGSimpleDataSource pool = new PGSimpleDataSource();
        pool.setUrl(on.url());
        pool.setDatabaseName(name);
        execute(pool, setup);
        pool.setUser("limited");
        execute(pool, ACCOUNT);
        try (Transactions service = instance()) {
            DataSource source = jta(service).database(name, pool);
            service.run(t -> {
                update(source, DEPOSIT);
                t.put(name, "");
            });
        }
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void a_copy_of_the_database_is_rejected_for_transactions_and_recovery_until_it_is_registered_again()
            throws Exception {
        DataSource original = databases.create("original");
        root.run(LONG, t -> prepareAndStop(t, "moved", original, DEPOSIT));
        TransactionRecovery.of(db, "moved", original).finish(branch -> {});
        admin.copyDatabase("original", "duplicate");
        DataSource copy = databases.pool("duplicate");
        root.run(LONG, t -> prepareAndStop(t, "moved", original, DEPOSIT));

        // Only the first connection, which verifies the name, reaches the original.
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Transactions misled = instance();
        DataSource source = jta(misled).database("moved", routed(() -> isFirst.getAndSet(false) ? original : copy));
        await().until(() -> isLogged("WARNING", "reaches 'duplicate'"));
        assertThatThrownBy(() -> misled.run(t -> update(source, DEPOSIT)))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("instead of 'original'");
        assertThatThrownBy(() -> misled.run(t -> {
                    update(source, DEPOSIT);
                    t.put("moved", "");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("instead of 'original'");
        assertThatThrownBy(() -> jta(instance()).database("moved", copy))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("delete the key tx/r/moved");
        assertThat(amount(copy)).isEqualTo(110);
        assertThat(databases.branches("moved")).hasSize(1);
        assertThat(unfinished("moved")).containsExactly(State.COMMITTING);

        TransactionRecovery.of(db, "moved", original).finish(branch -> {});
        db.delete("tx/r/moved");
        Transactions restarted = instance();
        DataSource moved = jta(restarted).database("moved", copy);
        restarted.run(t -> update(moved, DEPOSIT));
        assertThat(amount(copy)).isEqualTo(120);
    }

    @Test
    void standalone_recovery_rejects_a_database_other_than_the_registered_database() throws Exception {
        DataSource pool = databases.create("intended");
        root.run(LONG, t -> prepareAndStop(t, "intended", pool, DEPOSIT));
        DataSource unrelated = databases.create("unrelated");

        assertThatThrownBy(
                        () -> TransactionRecovery.of(db, "intended", unrelated).finish(branch -> {}))
                .isInstanceOf(NotPreparableException.class);
        assertThat(amount(pool)).isEqualTo(100);
    }

    @Test
    void a_restored_dump_on_another_server_is_refused() throws Exception {
        Transactions service = instance();
        server.execute(ACCOUNT);
        DataSource source = jta(service).database("dumped", server.dataSource());
        service.run(t -> update(source, DEPOSIT));
        // Test servers are copies of one data directory, so the registration stands for the other server.
        db.txn(Txn.of(Put.of(
                KEYS.location("dumped"),
                DatabaseName.location(db, KEYS, "dumped").orElseThrow().toBuilder()
                        .setServer("1")
                        .build()
                        .toByteArray())));

        assertThatThrownBy(() -> jta(instance()).database("dumped", server.dataSource()))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("on server 1, but this is");
    }

    @Test
    void work_under_another_role_is_prepared_by_the_pools_role() throws Exception {
        String name = "tenants";
        String clerk = "clerk";
        DataSource pool = databases.create(name);
        server.execute("CREATE ROLE " + clerk, "GRANT " + clerk + " TO shop");
        execute(databases.asSuperuser(name), "GRANT ALL ON account TO " + clerk);
        Transactions service = instance();
        DataSource source = jta(service).database(name, pool);
        instance().run(LONG, t -> {
            t.vote(service.join(t.header(), joined -> {
                        try (Connection connection = source.getConnection();
                                Statement statement = connection.createStatement()) {
                            connection.setAutoCommit(false);
                            statement.execute("SET LOCAL ROLE " + clerk);
                            statement.execute(DEPOSIT);
                        }
                        return true;
                    })
                    .vote());
            assertThat(one(pool, "SELECT owner FROM pg_prepared_xacts WHERE database = '" + name + "'"))
                    .isEqualTo("shop");
        });
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void a_login_that_may_not_finish_a_branch_reports_the_grant_and_finishes_it_once_that_is_run() throws Exception {
        DataSource pool = databases.create("rotated");
        root.run(LONG, t -> prepareAndStop(t, "rotated", pool, DEPOSIT));
        server.execute("CREATE ROLE \"next's\" LOGIN");
        execute(pool, "GRANT ALL ON inbox TO \"next's\"");

        jta(instance()).database("rotated", admin.source("rotated", "next's"));
        await().until(() -> isLogged("SEVERE", "run GRANT shop TO \"next's\""));
        awaitSweeps();
        assertThat(alerts).containsExactly("rotated");
        assertThat(unfinished("rotated")).containsExactly(State.COMMITTING);

        server.execute("GRANT shop TO \"next's\"");
        await().until(() -> unfinished("rotated").isEmpty());
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void a_branch_whose_session_is_lost_before_its_replica_has_confirmed_it_is_rolled_back() throws Exception {
        try (PostgresServer primary = PostgresServer.start(20)) {
            primary.execute(
                    ACCOUNT,
                    "ALTER SYSTEM SET synchronous_commit = local",
                    "ALTER SYSTEM SET synchronous_standby_names = 'absent'");
            primary.kill();
            primary.restart();
            DataSource pool = primary.dataSource();
            Transactions service = instance();
            DataSource source = jta(service).database("unconfirmed", pool);
            String terminate =
                    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
            CompletableFuture<Void> lost = CompletableFuture.runAsync(
                    () -> await().until(() -> one(pool, terminate).equals("1")));

            assertThatThrownBy(() -> service.run(LONG, t -> {
                        update(source, "SET synchronous_commit = on; " + DEPOSIT);
                        t.put("unconfirmed", "");
                    }))
                    .isInstanceOf(RolledBackException.class);

            lost.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            await().until(() -> prepared(pool) == 0);
            assertThat(amount(pool)).isEqualTo(100);
        }
    }

    @Test
    void a_failed_prepare_needs_no_second_connection_whether_its_session_survives_or_not() throws Exception {
        DataSource plain = databases.create("deferred");
        execute(
                plain,
                "CREATE TABLE task (statement text); CREATE FUNCTION run() RETURNS trigger LANGUAGE plpgsql"
                        + " AS 'BEGIN EXECUTE NEW.statement; RETURN NULL; END';"
                        + " CREATE CONSTRAINT TRIGGER run AFTER INSERT ON task INITIALLY DEFERRED"
                        + " FOR EACH ROW EXECUTE FUNCTION run()");
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setDataSource(plain);
            pool.setMaximumPoolSize(2);
            Transactions service = instance();
            DataSource source = jta(service).database("deferred", pool);
            service.run(t -> update(source, DEPOSIT));
            await().until(() -> sweeps.get() > 0);

            for (String failure : List.of(
                    "SELECT 1 / 0",
                    "SELECT pg_cancel_backend(pg_backend_pid()), pg_sleep(60)",
                    "SELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(60)")) {
                assertThatThrownBy(() -> service.run(LONG, t -> {
                            update(source, "INSERT INTO task VALUES ('" + failure + "')");
                            t.put("deferred", "");
                        }))
                        .isInstanceOf(RolledBackException.class)
                        .satisfies(e -> assertThat(e.getCause().getSuppressed())
                                .noneMatch(also -> also.getMessage().matches("(?s).*(no connection|not available).*")));
            }
        }
    }

    @Test
    void branches_records_and_inbox_of_release_0_2_are_recovered_and_stay_readable_for_it() throws Exception {
        DataSource pool = databases.create("legacy");
        execute(
                pool,
                "CREATE TABLE inbox (id VARCHAR(255) PRIMARY KEY, state VARCHAR(16) NOT NULL, answer TEXT,"
                        + " changed_ms BIGINT NOT NULL); INSERT INTO inbox VALUES ('tx/database', 'DONE', 'u',"
                        + " 9223372036854775807); CREATE INDEX inbox_of_transactions ON inbox (changed_ms)"
                        + " WHERE id LIKE 'kv:%'");
        putBytes("tx/r/legacy", "\n\u0001u");
        String pending = prepareByHand(pool, "legacy", 1);
        String decided = prepareByHand(pool, "legacy", 2);
        prepareByHand(pool, "legacy", 3);
        putBytes("tx/b/legacy/1f-0000000001", "\n" + (char) pending.length() + pending + "\u0010\u0005");
        putBytes("tx/d/1f/0000000002", "\u0008\u0001\u0012" + (char) decided.length() + decided + "\u0018\u0005");

        jta(instance()).database("legacy", pool);

        await().until(() -> prepared(pool) == 0 && unfinished("legacy").isEmpty());
        assertThat(one(pool, "SELECT string_agg(amount::text, ' ' ORDER BY id) FROM account WHERE id > 1"))
                .isEqualTo("1 2");
        assertThat(db.get("tx/r/legacy").orElseThrow().valueText()).isEqualTo("\n\u0001u");
        assertThat(one(pool, "SELECT count(*) FROM pg_indexes WHERE tablename = 'inbox'"))
                .isEqualTo("2");
    }

    @Test
    void recovery_creates_an_index_that_is_named_after_the_inbox_table() throws Exception {
        DataSource pool = databases.create("indexed");
        execute(pool, "CREATE SCHEMA kv");
        Transactions service = instance();
        DataSource source = jta(service).database("indexed", pool, "kv.outcomes");
        service.run(t -> update(source, DEPOSIT));
        await().until(() -> one(pool, "SELECT count(*) FROM pg_indexes WHERE indexname = 'outcomes_of_transactions'")
                .equals("1"));
    }

    /**
     * Prepares, as release 0.2 does, an overdue branch that adds an account with the transaction's number as its
     * amount.
     */
    private static String prepareByHand(DataSource pool, String name, int number) throws SQLException {
        String branch = "kv:shop/test:1f-000000000" + number + ":" + name + ":20-000000000" + number + ":1000";
        execute(
                pool,
                "BEGIN; INSERT INTO account VALUES (" + (number + 1) + ", " + number
                        + "); INSERT INTO inbox (id, state,"
                        + " changed_ms) VALUES ('" + branch + "', 'DONE', " + System.currentTimeMillis()
                        + "); PREPARE TRANSACTION '" + branch + "'");
        return branch;
    }

    private void putBytes(String key, String bytes) {
        db.txn(Txn.of(Put.of(key, bytes.getBytes(StandardCharsets.ISO_8859_1))));
    }

    private static int prepared(DataSource source) throws SQLException {
        return Integer.parseInt(
                one(source, "SELECT count(*) FROM pg_prepared_xacts WHERE database = current_database()"));
    }
}
