package io.ratiskv.transactions;

import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.transactions.TransactionAdmin.State;
import io.ratiskv.transactions.TransactionAdmin.Unfinished;
import io.ratiskv.transactions.records.Damage;
import io.ratiskv.transactions.records.Decision;
import io.ratiskv.transactions.testing.PostgresServer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.ds.PGSimpleDataSource;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/**
 * Recovery with shared databases, replicas, copies, roles, locks and servers that hang. Each test has its own
 * databases.
 */
final class RecoveryIT {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final Duration SWEEP = Duration.ofMillis(100);
    private static final Duration LONG = Duration.ofMinutes(5);

    /** For the tests in which a timeout must expire. Recovery retries if it expires because the machine is slow. */
    private static final Duration SHORT = Duration.ofSeconds(3);

    private static final String ACCOUNT =
            "CREATE TABLE account (id int PRIMARY KEY, amount int); INSERT INTO account VALUES (1, 100)";
    private static final String DEPOSIT = "UPDATE account SET amount = amount + 10";
    private static final Logger LOG = Logger.getLogger(Transactions.LOG.getName());

    @TempDir
    static Path directory;

    private static StoreMember member;
    private static KvClient db;
    private static PostgresServer server;
    private static Transactions root;

    private final List<Transactions> instances = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<String> alerts = new CopyOnWriteArrayList<>();
    private final AtomicInteger sweeps = new AtomicInteger();

    @BeforeAll
    static void start() throws Exception {
        member = new StoreMember(directory);
        db = member.client();
        server = PostgresServer.start(20);
        server.execute("CREATE ROLE app LOGIN");
        root = Transactions.of(db, "shop");
    }

    @AfterAll
    static void stop() throws Exception {
        root.close();
        server.close();
        db.close();
        member.close();
    }

    @BeforeEach
    void recordLog() {
        LOG.setFilter(line -> log.add(line.getLevel() + " " + line.getMessage()));
    }

    @AfterEach
    void stopInstances() {
        instances.forEach(Transactions::close);
        LOG.setFilter(null);
    }

    @Test
    void a_service_leaves_the_branches_of_another_schema_in_its_database_alone() throws Exception {
        DataSource shared = database("shared");
        execute(shared, "CREATE SCHEMA a; CREATE SCHEMA b");
        DataSource a = source(server, "shared", "app&currentSchema=a");
        DataSource b = source(server, "shared", "app&currentSchema=b");
        execute(a, ACCOUNT);
        execute(b, ACCOUNT);
        root.run(LONG, t -> {
            prepareAndStop(t, "shared.a", a, DEPOSIT);
            prepareAndStop(t, "shared.b", b, DEPOSIT);
        });

        instance().database("shared.a", a);
        await().until(() -> unfinished("shared.a").isEmpty());
        assertThat(amount(a)).isEqualTo(110);
        assertThat(prepared(shared)).isEqualTo(1);

        instance().database("shared.b", b);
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
            DataSource source = service.database("replicated", routed(target::get));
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
    void a_copy_of_the_database_neither_takes_nor_judges_branches_until_the_name_is_registered_again()
            throws Exception {
        DataSource original = database("original");
        root.run(LONG, t -> prepareAndStop(t, "moved", original, DEPOSIT));
        TransactionRecovery.of(db, "moved", original).finish(branch -> {});
        server.execute("CREATE DATABASE duplicate TEMPLATE original OWNER app");
        DataSource copy = source(server, "duplicate", "app");
        root.run(LONG, t -> prepareAndStop(t, "moved", original, DEPOSIT));

        // Only the first connection, which verifies the name, reaches the original.
        AtomicBoolean isFirst = new AtomicBoolean(true);
        Transactions misled = instance();
        DataSource source = misled.database("moved", routed(() -> isFirst.getAndSet(false) ? original : copy));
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
        assertThatThrownBy(() -> instance().database("moved", copy))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("delete the key tx/r/moved");
        assertThat(amount(copy)).isEqualTo(110);
        assertThat(prepared(copy)).isZero();
        assertThat(unfinished("moved")).containsExactly(State.COMMITTING);

        TransactionRecovery.of(db, "moved", original).finish(branch -> {});
        db.delete("tx/r/moved");
        Transactions restarted = instance();
        DataSource moved = restarted.database("moved", copy);
        restarted.run(t -> update(moved, DEPOSIT));
        assertThat(amount(copy)).isEqualTo(120);
    }

    @Test
    void a_restored_dump_on_another_server_is_refused() throws Exception {
        Transactions service = instance();
        server.execute(ACCOUNT);
        DataSource source = service.database("dumped", server.dataSource());
        service.run(t -> update(source, DEPOSIT));
        // Test servers are copies of one data directory, so the registration stands for the other server.
        db.txn(Txn.of(Put.of(
                KEYS.location("dumped"),
                DatabaseName.location(db, KEYS, "dumped").orElseThrow().toBuilder()
                        .setServer("1")
                        .build()
                        .toByteArray())));

        assertThatThrownBy(() -> instance().database("dumped", server.dataSource()))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("on server 1, but this is");
    }

    @Test
    void work_under_another_role_is_prepared_by_the_pools_role() throws Exception {
        DataSource pool = database("tenants");
        server.execute("CREATE ROLE clerk", "GRANT clerk TO app");
        execute(pool, "GRANT ALL ON account TO clerk");
        Transactions service = instance();
        DataSource source = service.database("tenants", pool);
        root.run(LONG, t -> {
            t.vote(service.join(t.header(), joined -> {
                        try (Connection connection = source.getConnection();
                                Statement statement = connection.createStatement()) {
                            connection.setAutoCommit(false);
                            statement.execute("SET LOCAL ROLE clerk");
                            statement.execute(DEPOSIT);
                            connection.commit();
                        }
                        return true;
                    })
                    .vote());
            assertThat(one(pool, "SELECT owner FROM pg_prepared_xacts WHERE database = 'tenants'"))
                    .isEqualTo("app");
            t.awaitAll();
        });
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void a_login_that_may_not_finish_a_branch_reports_the_grant_and_finishes_it_once_that_is_run() throws Exception {
        DataSource pool = database("rotated");
        root.run(LONG, t -> prepareAndStop(t, "rotated", pool, DEPOSIT));
        server.execute("CREATE ROLE \"next's\" LOGIN");
        execute(pool, "GRANT ALL ON inbox TO \"next's\"");

        instance().database("rotated", source(server, "rotated", "next's"));
        await().until(() -> isLogged("SEVERE", "run GRANT app TO \"next's\""));
        int reportedAt = sweeps.get();
        await().until(() -> sweeps.get() > reportedAt + 2);
        assertThat(alerts).containsExactly("rotated");
        assertThat(unfinished("rotated")).containsExactly(State.COMMITTING);

        server.execute("GRANT app TO \"next's\"");
        await().until(() -> unfinished("rotated").isEmpty());
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void transactions_continue_after_the_pool_has_changed_its_login() throws Exception {
        DataSource first = database("relogin");
        AtomicReference<DataSource> login = new AtomicReference<>(first);
        Transactions service = instance();
        DataSource source = service.database("relogin", routed(login::get));
        service.run(t -> update(source, DEPOSIT));
        server.execute("CREATE ROLE successor LOGIN");
        execute(first, "GRANT ALL ON account, inbox TO successor");

        login.set(source(server, "relogin", "successor"));
        service.run(t -> {
            update(source, DEPOSIT);
            t.put("relogin", "");
        });

        assertThat(amount(first)).isEqualTo(120);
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
            DataSource source = service.database("unconfirmed", pool);
            String terminate =
                    "SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
            CompletableFuture<Void> lost = CompletableFuture.runAsync(
                    () -> await().until(() -> one(pool, terminate).equals("1")));

            assertThatThrownBy(() -> service.run(LONG, t -> {
                        update(source, "SET synchronous_commit = on; " + DEPOSIT);
                        t.put("unconfirmed", "");
                    }))
                    .isInstanceOf(RolledBackException.class);

            lost.get(1, TimeUnit.MINUTES);
            await().until(() -> prepared(pool) == 0);
            assertThat(amount(pool)).isEqualTo(100);
        }
    }

    @Test
    void a_failed_prepare_needs_no_second_connection_whether_its_session_survives_or_not() throws Exception {
        DataSource plain = database("deferred");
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
            DataSource source = service.database("deferred", pool);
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
    void branches_are_finished_while_the_inbox_is_locked_by_a_session_that_waits_for_them() throws Exception {
        DataSource pool = database("locked");
        // The first record's branch has committed, which only the inbox can tell.
        root.run(LONG, t -> prepareAndStop(t, "locked", pool, DEPOSIT));
        execute(
                pool,
                "COMMIT PREPARED '" + one(pool, "SELECT gid FROM pg_prepared_xacts WHERE database = 'locked'") + "'");
        root.run(LONG, t -> prepareAndStop(t, "locked", pool, DEPOSIT));
        CompletableFuture<Boolean> vacuum = CompletableFuture.supplyAsync(() -> {
            try {
                return update(pool, "VACUUM FULL inbox");
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        await().until(() ->
                !one(pool, "SELECT count(*) FROM pg_locks WHERE NOT granted").equals("0"));

        instance(SHORT).database("locked", pool);

        vacuum.get(2, TimeUnit.MINUTES);
        await().until(() -> unfinished("locked").isEmpty());
        assertThat(amount(pool)).isEqualTo(120);
    }

    @Test
    void a_prepare_waits_for_a_locked_inbox_only_until_the_deadline() throws Exception {
        DataSource pool = database("blocked");
        Transactions service = instance(SHORT);
        DataSource source = service.database("blocked", pool);
        await().ignoreExceptions().until(() -> service.call(t -> update(source, "UPDATE account SET amount = 100")));
        try (Connection other = pool.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("LOCK inbox");
            assertThatThrownBy(() -> service.run(Duration.ofSeconds(1), t -> {
                        update(source, DEPOSIT);
                        t.put("blocked", "");
                    }))
                    .isInstanceOf(RolledBackException.class);
        }
        assertThat(amount(pool)).isEqualTo(100);
    }

    @Test
    void recovery_gives_up_on_a_pool_and_on_a_session_that_hang_and_other_databases_continue() throws Exception {
        DataSource hung = database("hung");
        DataSource healthy = database("healthy");
        root.run(LONG, t -> {
            prepareAndStop(t, "hung", hung, DEPOSIT);
            prepareAndStop(t, "healthy", healthy, DEPOSIT);
        });
        AtomicBoolean hangs = new AtomicBoolean(true);
        Semaphore end = new Semaphore(0);
        Transactions service = instance(SHORT);
        service.database("hung", routed(() -> {
            if (hangs.get()) {
                end.acquireUninterruptibly();
            }
            return source(server, "hung", "app&ApplicationName=recovery");
        }));
        service.database("healthy", healthy);
        await().until(() -> unfinished("healthy").isEmpty());
        hangs.set(false);
        await().until(() -> unfinished("hung").isEmpty());

        String sessions = "FROM pg_stat_activity WHERE application_name = 'recovery'";
        await().until(() -> one(hung, "SELECT count(*) " + sessions).equals("1"));
        String backend = one(hung, "SELECT pid " + sessions);
        signal("STOP", backend);
        try {
            root.run(LONG, t -> prepareAndStop(t, "hung", hung, DEPOSIT));
            await().until(() -> unfinished("hung").isEmpty());
        } finally {
            signal("CONT", backend);
            end.release(100);
        }
        assertThat(amount(hung)).isEqualTo(120);
    }

    @Test
    void branches_records_and_inbox_of_release_0_2_are_recovered_and_stay_readable_for_it() throws Exception {
        DataSource pool = database("legacy");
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

        instance().database("legacy", pool);

        await().until(() -> prepared(pool) == 0 && unfinished("legacy").isEmpty());
        assertThat(one(pool, "SELECT string_agg(amount::text, ' ' ORDER BY id) FROM account WHERE id > 1"))
                .isEqualTo("1 2");
        assertThat(db.get("tx/r/legacy").orElseThrow().valueText()).isEqualTo("\n\u0001u");
        assertThat(one(pool, "SELECT count(*) FROM pg_indexes WHERE tablename = 'inbox'"))
                .isEqualTo("2");
    }

    @Test
    void a_branch_that_was_wrongly_recorded_as_damaged_commits_although_its_decision_is_deleted() throws Exception {
        DataSource pool = database("misjudged");
        root.run(LONG, t -> prepareAndStop(t, "misjudged", pool, DEPOSIT));
        String branch = prepareByHand(pool, "misjudged", 7);
        Damage damage = Damage.newBuilder()
                .setDatabase("misjudged")
                .addBranches(branch)
                .setDecided(Decision.Outcome.COMMIT)
                .build();
        db.txn(Txn.of(Put.of(KEYS.damage("misjudged", new TransactionId(0x1f, 7)), damage.toByteArray())));

        instance().database("misjudged", pool);

        await().until(() -> unfinished("misjudged").isEmpty());
        assertThat(one(pool, "SELECT count(*) FROM account WHERE amount = 7")).isEqualTo("1");
    }

    @Test
    void the_inbox_table_can_have_another_name_which_recovery_finds_in_the_store() throws Exception {
        DataSource pool = database("renamed");
        execute(pool, "CREATE TABLE inbox (subject text); CREATE SCHEMA kv");
        Transactions service = instance();
        assertThatThrownBy(() -> service.database("renamed", pool, "a; DROP TABLE account"))
                .isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> service.database("renamed", pool))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("is not JdbcInbox's");
        DataSource source = service.database("renamed", pool, "kv.outcomes");
        service.run(t -> update(source, DEPOSIT));
        await().until(() -> one(pool, "SELECT count(*) FROM pg_indexes WHERE indexname = 'outcomes_of_transactions'")
                .equals("1"));
        root.run(LONG, t -> {
            t.vote(service.join(t.header(), joined -> update(source, DEPOSIT)).vote());
            service.close();
        });

        TransactionRecovery.of(db, "renamed", pool).finish(branch -> {});

        assertThat(amount(pool)).isEqualTo(120);
        assertThat(one(pool, "SELECT count(*) FROM kv.outcomes WHERE id LIKE 'kv:%'"))
                .isEqualTo("2");
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }

    /** A new database with an account, owned by the login {@code app}. */
    private static DataSource database(String name) throws SQLException {
        server.execute("CREATE DATABASE " + name + " OWNER app");
        DataSource source = source(server, name, "app");
        execute(source, ACCOUNT);
        return source;
    }

    private static DataSource source(PostgresServer on, String database, String userAndOptions) {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setUrl("jdbc:postgresql://127.0.0.1:" + on.port() + "/" + database + "?user=" + userAndOptions);
        return source;
    }

    /** Chooses the target for each connection. */
    private static DataSource routed(Callable<DataSource> target) {
        return new DelegatingDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                try {
                    return target.call().getConnection();
                } catch (SQLException e) {
                    throw e;
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    private Transactions instance() {
        return instance(Transactions.Timing.DATABASE_TIMEOUT);
    }

    private Transactions instance(Duration databaseTimeout) {
        TransactionMetrics metrics = new TransactionMetrics() {
            @Override
            public void prepared(String database, int branches, Duration oldest) {
                sweeps.incrementAndGet();
            }

            @Override
            public void damaged(String database, String transaction) {
                alerts.add(database);
            }
        };
        Transactions instance = new Transactions(
                db, Namespace.DEFAULT, "shop", metrics, new Transactions.Timing(SWEEP, LONG, databaseTimeout));
        instances.add(instance);
        return instance;
    }

    /** A called service prepares a branch and stops before the decision. It finishes no earlier branch either. */
    private static void prepareAndStop(GlobalTransaction t, String name, DataSource pool, String sql)
            throws SQLException {
        try (Transactions service = new Transactions(
                db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, new Transactions.Timing(LONG, LONG))) {
            DataSource source = service.database(name, pool);
            t.vote(service.join(t.header(), joined -> update(source, sql)).vote());
        }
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

    private static void putBytes(String key, String bytes) {
        db.txn(Txn.of(Put.of(key, bytes.getBytes(StandardCharsets.ISO_8859_1))));
    }

    private static boolean update(DataSource source, String sql) throws SQLException {
        execute(source, sql);
        return true;
    }

    private static int amount(DataSource source) throws SQLException {
        return Integer.parseInt(one(source, "SELECT amount FROM account WHERE id = 1"));
    }

    private static int prepared(DataSource source) throws SQLException {
        return Integer.parseInt(
                one(source, "SELECT count(*) FROM pg_prepared_xacts WHERE database = current_database()"));
    }

    private static List<State> unfinished(String database) {
        return TransactionAdmin.of(db).unfinished().stream()
                .filter(entry -> entry.database().equals(database))
                .map(Unfinished::state)
                .toList();
    }

    private boolean isLogged(String level, String text) {
        return log.stream().anyMatch(line -> line.startsWith(level) && line.contains(text));
    }

    private static void signal(String name, String pid) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid)
                        .start()
                        .waitFor())
                .isZero();
    }
}
