package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.Databases.add;
import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.alibaba.druid.pool.DruidDataSource;
import com.alibaba.druid.wall.WallConfig;
import com.alibaba.druid.wall.WallFilter;
import com.alibaba.druid.wall.spi.MySqlWallProvider;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.transactions.JtaTransactions.Options;
import io.ratiskv.transactions.internal.database.Sessions;
import io.ratiskv.transactions.internal.database.WrongServerException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;

/** What only MySQL and MariaDB do to a branch, with both drivers. */
@ParameterizedClass(name = "{0}")
@MethodSource("io.ratiskv.transactions.DatabaseTarget#mysqlAndMariadb")
@Tag("shortened")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class MysqlBranchesIT extends DatabaseFixture {
    private Transactions tx;
    /** Recovery reserves one connection, so all work uses the other. */
    private HikariDataSource pool;

    private DataSource orders;
    private DataSource stock;
    private DataSource root;

    @BeforeParameterizedClassInvocation
    void open(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        root = databases.asSuperuser("orders");
        databases.createTable("orders", "log", "(id int) ENGINE=MyISAM");
        databases.createTable("orders", "item", "(id int PRIMARY KEY)");
        execute(
                root,
                "CREATE PROCEDURE commits() BEGIN UPDATE account SET amount = 1; COMMIT; END",
                "CREATE PROCEDURE ignores_errors() BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;"
                        + " UPDATE item SET id = id WHERE id = 1; END",
                "CREATE PROCEDURE hides_rollback() BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION BEGIN END;"
                        + " UPDATE account SET amount = 1; ROLLBACK; END",
                "CREATE TRIGGER logs AFTER DELETE ON item FOR EACH ROW INSERT INTO log SELECT 7 FROM DUAL WHERE OLD.id = 7",
                "GRANT EXECUTE, CREATE, DROP, CREATE TEMPORARY TABLES, LOCK TABLES ON orders.* TO shop");
        pool = closeLater(hikari(databases.pool("orders"), 2));
        HikariDataSource stockPool = closeLater(hikari(databases.pool("stock"), 2));
        tx = closeLater(Transactions.of(db, "shop"));
        orders = jta(tx).database("orders", pool);
        stock = jta(tx).database("stock", stockPool);
        tx.run(t -> {
            add(orders, 0);
            add(stock, 0);
        });
        await().until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 1);
    }

    @AfterParameterizedClassInvocation
    void close() throws Exception {
        closeResources();
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
        execute(root, "TRUNCATE item", "DELETE FROM log");
    }

    @AfterEach
    void nothingRemainsPreparedAndThePoolIsUsable() throws SQLException {
        await().until(() -> databases.prepared() == 0);
        execute(pool, "START TRANSACTION", "UPDATE account SET amount = 0", "ROLLBACK");
    }

    private boolean isMysql() {
        return target.name().startsWith("MYSQL");
    }

    private void transfer() throws SQLException {
        add(orders, -10);
        add(stock, 10);
    }

    @Test
    void a_procedure_that_hides_the_refusal_of_its_rollback_fails_the_transaction() throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    add(stock, 10);
                    execute(orders, "CALL hides_rollback()");
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("a stored procedure has tried");
        assertThat(databases.amounts()).isEqualTo("100 100");

        tx.run(t -> {
            execute(orders, "CALL ignores_errors()");
            transfer();
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    @Test
    void a_driver_that_replays_transactions_is_refused() {
        String url = ((DriverManagerDataSource) root).getUrl().replaceFirst("^jdbc:\\w+:", "jdbc:mariadb:sequential:");

        assertThatThrownBy(() -> jta(tx).database(
                                "replayed",
                                new DriverManagerDataSource(url + "&sslMode=disable&transactionReplay=true")))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("remove the option transactionReplay");
    }

    @Test
    void a_statement_that_would_commit_is_not_executed_and_fails_the_transaction_even_if_its_error_is_caught()
            throws SQLException {
        for (String sql : List.of(
                "CREATE TABLE other (id int)", "TRUNCATE account", "LOCK TABLES account WRITE", "CALL commits()")) {
            assertThatThrownBy(() -> tx.run(t -> {
                        transfer();
                        assertThatThrownBy(() -> execute(orders, sql)).hasMessageContaining("commits implicitly");
                    }))
                    .as(sql)
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("run it outside the distributed transaction");
            assertThat(databases.amounts()).isEqualTo("100 100");
        }
    }

    @Test
    void a_temporary_table_is_refused() throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    transfer();
                    assertThatThrownBy(() -> execute(orders, "CREATE TEMPORARY TABLE scratch (id int)"))
                            .isInstanceOf(SQLException.class);
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("temporary table was not executed");
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_change_of_a_myisam_table_is_reported_as_permanent_even_if_a_trigger_makes_it() throws SQLException {
        execute(root, "INSERT INTO item VALUES (7)");

        assertThatThrownBy(() -> tx.run(t -> {
                    execute(orders, "DELETE FROM item");
                    transfer();
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContainingAll("MyISAM", "permanent", "ENGINE=InnoDB");

        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(one(root, "SELECT id FROM log")).isEqualTo("7");
        tx.run(t -> {
            one(orders, "SELECT id FROM log");
            transfer();
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    /** The other transaction has changed more rows, so the server chooses the branch as the victim. */
    private void deadlock(Sql lockAccount, Sql lockItem) throws Exception {
        try (Connection other = root.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("INSERT INTO item VALUES "
                    + IntStream.rangeClosed(1, 50)
                            .mapToObj(id -> "(" + id + ")")
                            .collect(Collectors.joining(",")));
            lockAccount.run();
            FutureTask<Boolean> waiting = new FutureTask<>(() -> statement.execute("UPDATE account SET amount = 0"));
            new Thread(waiting).start();
            // InnoDB refreshes its list of transactions only after 100 ms without a reader.
            await().pollInterval(Duration.ofMillis(120)).until(admin::isAnySessionWaitingForLock);
            lockItem.run();
            waiting.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            other.rollback();
        }
    }

    private interface Sql {
        void run() throws SQLException;
    }

    @Test
    void a_deadlock_that_undoes_earlier_work_rolls_everything_back_even_if_the_application_retries()
            throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    add(stock, 10);
                    try (Connection connection = orders.getConnection();
                            Statement statement = connection.createStatement()) {
                        connection.setAutoCommit(false);
                        deadlock(
                                () -> add(orders, -10),
                                () -> assertThatThrownBy(() -> statement.execute("DELETE FROM item WHERE id = 1"))
                                        .hasMessageContaining("Deadlock"));
                        assertThatThrownBy(() -> statement.execute("INSERT INTO item VALUES (99)"))
                                .isInstanceOf(SQLTransactionRollbackException.class)
                                .hasMessageContaining("has rolled back all work");
                    }
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("Deadlock");
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_session_whose_setting_cannot_be_reset_after_a_deadlock_does_not_return_to_the_pool() throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    execute(orders, "SET foreign_key_checks = 0");
                    deadlock(
                            () -> add(orders, -10),
                            () -> assertThatThrownBy(() -> execute(orders, "DELETE FROM item WHERE id = 1"))
                                    .hasMessageContaining("Deadlock"));
                    execute(orders, "SET foreign_key_checks = 1");
                }))
                .hasMessageContaining("has rolled back all work");

        assertThat(one(pool, "SELECT @@foreign_key_checks")).isEqualTo("1");
    }

    @Test
    void a_session_whose_setting_cannot_be_reset_after_a_local_timeout_does_not_return_to_the_pool() throws Exception {
        JtaTransactions jta = jta(tx);
        jta.begin(new Options(false, Connection.TRANSACTION_NONE, false, Duration.ofSeconds(1)));
        // The timeout can refuse the first statement too, on a slow machine.
        assertThatThrownBy(() -> {
                    execute(orders, "SET foreign_key_checks = 0");
                    await().pollInSameThread().until(jta::getRollbackOnly);
                    execute(orders, "SET foreign_key_checks = 1");
                })
                .isInstanceOf(SQLException.class);
        jta.rollback();

        assertThat(one(pool, "SELECT @@foreign_key_checks")).isEqualTo("1");
    }

    @Test
    void a_deadlock_that_a_procedure_hides_rolls_everything_back() throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> deadlock(this::transfer, () -> execute(orders, "CALL ignores_errors()"))))
                .isInstanceOf(RolledBackException.class);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_branch_that_has_written_its_inbox_row_blocks_no_other_row_when_the_page_is_split() throws SQLException {
        DataSource source = databases.create("busy");
        // Ascending rows before the branch's own row make InnoDB split the page just after that row.
        String earlierRows = IntStream.range(1_000, 1_200)
                .mapToObj(number -> "('kv:a" + number + "x".repeat(200) + "', 'DONE', " + Long.MAX_VALUE + ")")
                .collect(Collectors.joining(", ", "INSERT INTO inbox (id, state, changed_ms) VALUES ", ""));
        String laterRow = "INSERT INTO inbox (id, state, changed_ms) VALUES ('kv:z', 'DONE', " + Long.MAX_VALUE + ")";
        String ownRows = "SELECT count(*) FROM inbox WHERE id LIKE 'kv:shop/%'";
        try (Transactions other = Transactions.of(db, "shop");
                Connection observer = source.getConnection()) {
            observer.setTransactionIsolation(Connection.TRANSACTION_READ_UNCOMMITTED);
            DataSource uncommitted = new SingleConnectionDataSource(observer, true);
            AtomicBoolean isArmed = new AtomicBoolean();
            DataSource busy = jta(other).database("busy", intercepted(DataSource.class, source, method -> {
                if (method.equals("executeUpdate")
                        && isArmed.get()
                        && one(uncommitted, ownRows).equals("1")
                        && isArmed.getAndSet(false)) {
                    execute(source, "SET innodb_lock_wait_timeout = 1", earlierRows, laterRow);
                }
            }));

            other.run(t -> {
                add(busy, 5);
                isArmed.set(true);
            });
        }
        assertThat(one(source, "SELECT count(*) FROM inbox WHERE id LIKE 'kv:%'"))
                .isEqualTo("202");
    }

    @Test
    void a_lock_wait_timeout_fails_only_its_statement() throws SQLException {
        try (Connection other = root.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("INSERT INTO item VALUES (1)");
            tx.run(t -> {
                transfer();
                assertThatThrownBy(() ->
                                execute(orders, "SET innodb_lock_wait_timeout = 1", "INSERT INTO item VALUES (1)"))
                        .hasMessageContaining("Lock wait timeout");
                execute(orders, "SET innodb_lock_wait_timeout = DEFAULT");
            });
        }
        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    @Test
    void the_catalog_and_the_isolation_level_of_a_transaction_do_not_reach_the_next_borrower() throws Exception {
        String state = "SELECT CONCAT_WS(' ', CONNECTION_ID(), DATABASE(), @@" + (isMysql() ? "transaction" : "tx")
                + "_isolation, @@autocommit)";
        String before = one(pool, state);
        JtaTransactions jta = jta(tx);

        for (boolean commits : List.of(false, true)) {
            jta.begin(new Options(true, Connection.TRANSACTION_SERIALIZABLE, false, Duration.ZERO));
            add(orders, -10);
            try (Connection changed = orders.getConnection()) {
                changed.setCatalog("stock");
                try (Statement statement = changed.createStatement();
                        ResultSet row = statement.executeQuery(state)) {
                    row.next();
                    assertThat(row.getString(1)).contains("stock SERIALIZABLE");
                }
            }
            if (commits) {
                add(stock, 10);
                jta.commit();
            } else {
                jta.rollback();
            }

            assertThat(one(pool, state)).isEqualTo(before);
        }
        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    @Test
    void a_write_to_an_aria_or_memory_table_fails_the_transaction_as_not_preparable() throws SQLException {
        databases.createTable("orders", "notes", "(id int) ENGINE=" + (isMysql() ? "MEMORY" : "Aria"));

        assertThatThrownBy(() -> tx.run(t -> {
                    transfer();
                    execute(orders, "INSERT INTO notes VALUES (1)");
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContainingAll("permanent", "ENGINE=InnoDB");
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void springs_generator_commits_independently_of_a_local_or_global_transaction() throws Exception {
        databases.createTable("orders", "jta_ids", "(last bigint)");
        execute(root, "INSERT INTO jta_ids VALUES (0)");
        try (Transactions service = Transactions.of(db, "shop")) {
            JtaTransactions jta = jta(service);
            DataSource source = jta.database("orders", databases.pool("orders"));
            MySQLMaxValueIncrementer generator = new MySQLMaxValueIncrementer(source, "jta_ids", "last");
            long id = 0;
            for (Options options : List.of(Options.LOCAL, Options.GLOBAL)) {
                jta.begin(options);
                add(source, -10);
                assertThat(generator.nextLongValue()).isEqualTo(++id);
                jta.rollback();
                assertThat(databases.amounts()).isEqualTo("100 100");
            }

            jta.begin(Options.LOCAL);
            add(source, -10);
            assertThat(generator.nextLongValue()).isEqualTo(3);
            jta.commit();

            generator.setUseNewConnection(false);
            jta.begin(Options.LOCAL);
            assertThat(generator.nextLongValue()).isEqualTo(4);
            jta.rollback();
        }
        assertThat(one(root, "SELECT last FROM jta_ids")).isEqualTo("3");
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    /** Auto-commit off and on, four XA statements, the update, a savepoint and its rollback, and two checks. */
    @Test
    void a_branch_with_one_update_sends_at_most_eleven_statements() throws SQLException {
        long before = statementsOfSession();
        long ofCounting = statementsOfSession() - before;
        tx.run(t -> {
            try (Connection connection = orders.getConnection();
                    Statement statement = connection.createStatement()) {
                statement.executeUpdate("UPDATE account SET amount = amount - 10");
            }
            t.put("counted", "yes");
        });
        assertThat(statementsOfSession() - before - 2 * ofCounting).isBetween(1L, 11L);
    }

    private long statementsOfSession() throws SQLException {
        try (Connection connection = pool.getConnection();
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SHOW SESSION STATUS LIKE 'Questions'")) {
            row.next();
            return row.getLong(2);
        }
    }

    @Test
    void a_primary_that_is_demoted_before_the_decision_does_not_finish_its_branch() throws SQLException {
        DataSource source = databases.create("demoted");
        try (Transactions other = Transactions.of(db, "shop")) {
            // Runs after the branch is prepared, because the session then leaves its transaction.
            DataSource demoted = jta(other).database("demoted", intercepted(DataSource.class, source, method -> {
                if (method.equals("setAutoCommit") && databases.prepared() > 0) {
                    execute(root, "SET GLOBAL read_only = ON");
                }
            }));
            other.run(t -> {
                add(demoted, 5);
                t.put("demoted", "yes");
            });
            assertThat(databases.prepared()).isEqualTo(1);
        } finally {
            execute(root, "SET GLOBAL read_only = OFF");
        }
        TransactionRecovery.of(db, "demoted", source).finish(branch -> {});
        assertThat(one(source, "SELECT amount FROM account")).isEqualTo("105");
    }

    @Test
    void a_timeout_releases_the_locks_even_if_the_driver_fails_to_cancel() throws SQLException {
        try (Transactions other = Transactions.of(db, "shop")) {
            DataSource source = jta(other)
                    .database("orders", intercepted(DataSource.class, databases.pool("orders"), method -> {
                        if (method.equals("cancel")) {
                            throw new IllegalStateException("the statement is closed");
                        }
                    }));
            assertThatThrownBy(() -> other.run(Duration.ofSeconds(2), t -> {
                        add(source, 1);
                        execute(source, "SELECT SLEEP(7)");
                    }))
                    .isInstanceOf(RolledBackException.class);

            execute(root, "SET innodb_lock_wait_timeout = 30", "UPDATE account SET amount = amount + 2");
        }
        assertThat(databases.amounts()).isEqualTo("102 100");
    }

    private interface Interceptor {
        void before(String method) throws SQLException;
    }

    /** Also intercepts the connections and plain statements that the target returns. */
    private static <T> T intercepted(Class<T> type, Object target, Interceptor interceptor) {
        return type.cast(Proxy.newProxyInstance(
                MysqlBranchesIT.class.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
                    interceptor.before(method.getName());
                    try {
                        Object result = method.invoke(target, args);
                        Class<?> returned = method.getReturnType();
                        return returned == Connection.class || returned == Statement.class
                                ? intercepted(returned, result, interceptor)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void prepared_branches_survive_a_crash_beside_those_of_other_transaction_managers() throws Exception {

        for (int i = 0; i < 12; i++) {
            // The formats of plain SQL, Seata and Narayana.
            String xid = "'" + "z".repeat(64 - 5 * i) + "','" + "z".repeat(60) + "',"
                    + List.of(1, 9752, 131077).get(i % 3);
            execute(
                    root,
                    "XA START " + xid,
                    "INSERT INTO item VALUES (" + -(i + 1) + ")",
                    "XA END " + xid,
                    "XA PREPARE " + xid,
                    "XA COMMIT " + xid);
        }
        DataSource source = databases.create("crashes");
        try (Transactions caller = Transactions.of(withoutWaiting(db), "shop")) {
            caller.run(t -> {
                try (Transactions called = Transactions.of(db, "shop")) {
                    DataSource database = jta(called).database("crashes", source);
                    for (int id = 2; id < 12; id++) {
                        String insert = "INSERT INTO account VALUES (" + id + ", 1)";
                        t.vote(called.join(t.header(), joined -> {
                                    execute(database, insert);
                                    return true;
                                })
                                .vote());
                    }
                }
            });
        }

        databases.server().restart();

        TransactionRecovery.of(db, "crashes", source).finish(branch -> {});
        assertThat(one(source, "SELECT SUM(amount) FROM account")).isEqualTo("110");
        await().ignoreExceptions().until(() -> one(pool, "SELECT 1").equals("1"));
    }

    private DruidDataSource druid(String database) {
        DruidDataSource druid = new DruidDataSource();
        druid.setUrl(((DriverManagerDataSource) databases.pool(database)).getUrl());
        druid.setTestWhileIdle(false);
        return druid;
    }

    @Test
    void recovery_continues_after_the_pool_has_taken_back_its_connection() throws SQLException {
        databases.create("reclaimed");
        try (DruidDataSource druid = druid("reclaimed");
                Transactions caller = Transactions.of(db, "shop");
                Transactions called = new Transactions(
                        db,
                        Namespace.DEFAULT,
                        "shop",
                        TransactionMetrics.NONE,
                        new Transactions.Timing(Duration.ofMillis(100), Duration.ofHours(1)))) {
            druid.setRemoveAbandoned(true);
            DataSource source = jta(called).database("reclaimed", druid);
            called.run(t -> add(source, 1));
            await().until(() -> druid.getActiveCount() == 1);
            druid.setRemoveAbandonedTimeoutMillis(0);
            await().until(() -> druid.removeAbandoned() > 0);
            druid.setRemoveAbandonedTimeout(300);

            caller.run(t -> t.vote(called.join(t.header(), joined -> {
                        add(source, 4);
                        return true;
                    })
                    .vote()));

            await().until(() -> one(databases.pool("reclaimed"), "SELECT amount FROM account")
                    .equals("105"));
        }
    }

    @Test
    void a_filter_that_rejects_xa_statements_is_named_with_settings_that_work() throws SQLException {
        WallFilter wall = new WallFilter();
        wall.setConfig(new WallConfig(MySqlWallProvider.DEFAULT_CONFIG_DIR));
        try (DruidDataSource druid = druid("orders");
                Transactions other = Transactions.of(db, "shop")) {
            druid.setProxyFilters(List.of(wall));
            assertThatThrownBy(() -> jta(other).database("orders", druid))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("noneBaseStatementAllow=true and strictSyntaxCheck=false");

            wall.getConfig().setNoneBaseStatementAllow(true);
            wall.getConfig().setStrictSyntaxCheck(false);
            wall.clearProviderCache();
            DataSource source = jta(other).database("orders", druid);
            other.run(t -> {
                add(source, 1);
                t.put("filtered", "yes");
            });
        }
        assertThat(databases.amounts()).isEqualTo("101 100");
    }

    @Test
    void the_timeout_ends_a_lock_wait_on_a_url_with_several_hosts() throws SQLException {
        String host = "127.0.0.1:" + databases.server().port();
        String url = Objects.requireNonNull(((DriverManagerDataSource) databases.pool("orders")).getUrl())
                .replace(host, host + "," + host);
        try (Transactions other = Transactions.of(db, "shop");
                Connection holder = root.getConnection();
                Statement statement = holder.createStatement()) {
            DataSource source = jta(other).database("orders", new DriverManagerDataSource(url));
            holder.setAutoCommit(false);
            statement.execute("INSERT INTO item VALUES (1)");

            assertThatThrownBy(
                            () -> other.run(Duration.ofSeconds(2), t -> execute(source, "INSERT INTO item VALUES (1)")))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageNotContaining("Lock wait timeout");
        }
    }

    @Test
    void a_discarded_session_is_not_handed_out_again() throws SQLException {
        Connection session = pool.getConnection();
        String discarded = one(new SingleConnectionDataSource(session, true), "SELECT CONNECTION_ID()");

        Sessions.discard(session);

        assertThat(one(pool, "SELECT CONNECTION_ID()")).isNotEqualTo(discarded);
    }

    @Test
    void the_read_only_mode_that_sql_requests_lasts_until_the_transaction_ends() throws SQLException {
        tx.run(t -> {
            execute(orders, "SET TRANSACTION READ ONLY");
            assertThatThrownBy(() -> execute(orders, "DELETE FROM account")).hasMessageContaining("read-only");
        });
        tx.run(t -> transfer());

        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    @Test
    void a_called_service_keeps_its_session_while_its_branch_is_prepared() throws Exception {
        String session = one(pool, "SELECT CONNECTION_ID()");
        try (Transactions caller = Transactions.of(db, "shop")) {
            caller.run(t -> {
                t.vote(tx.join(t.header(), joined -> {
                            transfer();
                            return true;
                        })
                        .vote());
                assertThat(databases.prepared()).isEqualTo(2);
                execute(pool, "INSERT INTO item VALUES (1)");
                assertThat(one(pool, "SELECT CONNECTION_ID()")).isEqualTo(session);
            });
        }
        assertThat(databases.amounts()).isEqualTo("90 110");
    }

    @Test
    void a_branch_with_the_longest_names_is_finished_by_another_process() throws Exception {
        String name = "d".repeat(40);
        DataSource source = databases.create("long_names");
        try (Transactions caller = Transactions.of(withoutWaiting(db), "g".repeat(40))) {
            caller.run(t -> {
                try (Transactions called = Transactions.of(db, "g".repeat(40))) {
                    DataSource database = jta(called).database(name, source);
                    t.vote(called.join(t.header(), joined -> {
                                add(database, 5);
                                return true;
                            })
                            .vote());
                }
            });
        }
        assertThat(admin.branches()).singleElement().asString().startsWith("K");

        List<RecoveredBranch> results = new ArrayList<>();
        TransactionRecovery.of(db, name, source).finish(results::add);

        assertThat(results)
                .singleElement()
                .extracting(RecoveredBranch::state)
                .isEqualTo(RecoveredBranch.State.FINISHED);
        assertThat(one(source, "SELECT amount FROM account")).isEqualTo("105");
    }

    @Test
    void a_server_that_stops_flushing_its_log_is_refused_at_once() throws SQLException {
        execute(root, "SET GLOBAL innodb_flush_log_at_trx_commit = 2");
        try (Transactions other = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> tx.run(t -> transfer()))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("innodb_flush_log_at_trx_commit is 2");
            assertThatThrownBy(() -> tx.run(t -> add(orders, 1))).isInstanceOf(NotPreparableException.class);
            assertThatThrownBy(() -> jta(other).database("orders", databases.pool("orders")))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("set it to 1");
        } finally {
            execute(root, "SET GLOBAL innodb_flush_log_at_trx_commit = 1");
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_replica_takes_no_branch_even_from_an_administrator_and_its_sessions_are_replaced() throws SQLException {
        String session = one(pool, "SELECT CONNECTION_ID()");
        try (Transactions other = Transactions.of(db, "shop")) {
            DataSource privileged = jta(other).database("orders", root);
            execute(root, "SET GLOBAL read_only = ON");

            assertThatThrownBy(() -> other.run(t -> add(privileged, 1)))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageContaining("connect to the primary")
                    .hasCauseInstanceOf(WrongServerException.class);
            assertThatThrownBy(() -> tx.run(t -> transfer())).hasMessageContaining("read-only");
        } finally {
            execute(root, "SET GLOBAL read_only = OFF");
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(one(pool, "SELECT CONNECTION_ID()")).isNotEqualTo(session);
        await().until(() -> pool.getHikariPoolMXBean().getActiveConnections() == 1);
    }

    @Test
    void a_user_that_cannot_list_branches_is_told_the_grant_that_it_needs() throws SQLException {

        execute(root, "CREATE USER reader", "GRANT SELECT, INSERT, DELETE ON orders.inbox TO reader");
        try (Transactions other = Transactions.of(db, "shop")) {
            DataSource source = admin.source("orders", "reader");
            // MariaDB requires no privilege.
            if (isMysql()) {
                String message = catchThrowableOfType(
                                NotPreparableException.class, () -> jta(other).database("orders", source))
                        .getMessage();
                execute(root, message.substring(message.indexOf("GRANT XA_RECOVER_ADMIN")));
            }

            assertThat(jta(other).database("orders", source)).isNotNull();
        } finally {
            execute(root, "DROP USER reader");
        }
    }

    @Test
    void an_inbox_table_without_transactions_is_refused() throws SQLException {
        databases.createTable(
                "orders",
                "outcomes",
                "(id varbinary(255) PRIMARY KEY, state text, answer text, changed_ms bigint) ENGINE=MyISAM");

        assertThatThrownBy(() -> jta(tx).database("outcomes", pool, "outcomes"))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("ALTER TABLE `orders`.`outcomes` ENGINE=InnoDB");
    }
}
