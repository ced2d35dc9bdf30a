package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.Databases.add;
import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.transactions.JtaTransactions.Options;
import jakarta.transaction.InvalidTransactionException;
import jakarta.transaction.NotSupportedException;
import jakarta.transaction.RollbackException;
import jakarta.transaction.Status;
import jakarta.transaction.Synchronization;
import jakarta.transaction.SystemException;
import jakarta.transaction.Transaction;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import javax.transaction.xa.XAResource;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.IsolationLevelDataSourceRouter;

/** The contract of Jakarta Transactions, for global and local transactions on real servers. */
@OnEachServer
class JtaTransactionsIT extends DatabaseFixture {
    private static final String TAKE = "UPDATE account SET amount = amount - 10";
    private static final String AMOUNT = "SELECT amount FROM account";

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private Transactions tx;
    private JtaTransactions jta;
    private HikariDataSource pool;
    private DataSource orders;
    private DataSource stock;

    private final class Recorder implements Synchronization {
        private final String name;
        private final Runnable before;

        Recorder(String name, Runnable before) {
            this.name = name;
            this.before = before;
        }

        @Override
        public void beforeCompletion() {
            calls.add("before " + name);
            before.run();
        }

        @Override
        public void afterCompletion(int status) {
            calls.add((status == Status.STATUS_COMMITTED ? "committed " : "not committed ") + name);
        }
    }

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        pool = closeLater(hikari(databases.pool("orders"), 3));
        tx = closeLater(Transactions.of(db, "shop"));
        jta = JtaTransactions.of(tx);
        orders = jta.database("orders", pool);
        stock = jta.database("stock", databases.pool("stock"));
        tx.run(t -> {
            add(orders, 0);
            add(stock, 0);
        });
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
        calls.clear();
    }

    @AfterEach
    void nothingIsLeftOpen() {
        boolean isOpen = jta.getStatus() != Status.STATUS_NO_TRANSACTION;
        if (isOpen) {
            jta.rollback();
        }
        assertThat(isOpen).isFalse();
        // Recovery reserves one connection.
        await().until(() ->
                databases.prepared() == 0 && pool.getHikariPoolMXBean().getActiveConnections() <= 1);
    }

    private void begin(boolean isGlobal) throws Exception {
        jta.begin(isGlobal ? Options.GLOBAL : Options.LOCAL);
    }

    @Test
    void databases_and_the_store_commit_or_roll_back_together() throws Exception {
        for (boolean commits : List.of(false, true)) {
            jta.begin();
            add(orders, -10);
            add(stock, 10);
            tx.current().orElseThrow().put("moved", "10");
            assertThat(one(orders, AMOUNT)).isEqualTo("90");
            assertThat(databases.amounts()).isEqualTo("100 100");
            if (commits) {
                jta.commit();
            } else {
                jta.rollback();
            }

            assertThat(databases.amounts()).isEqualTo(commits ? "90 110" : "100 100");
            assertThat(db.get("moved").isPresent()).isEqualTo(commits);
            assertThat(tx.current()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ending_the_transaction_through_a_connection_marks_it_rollback_only_even_if_the_error_is_caught(
            boolean isGlobal) throws Exception {
        List<ThrowingConsumer<Connection>> ends =
                List.of(Connection::commit, Connection::rollback, connection -> connection.setAutoCommit(true));
        for (ThrowingConsumer<Connection> end : ends) {
            begin(isGlobal);
            add(orders, -10);
            try (Connection connection = orders.getConnection()) {
                assertThatThrownBy(() -> end.acceptThrows(connection)).hasMessageContaining("only its manager");
            }

            assertThat(jta.getStatus()).isEqualTo(Status.STATUS_MARKED_ROLLBACK);
            assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
            assertThat(databases.amounts()).isEqualTo("100 100");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"COMMIT", "ROLLBACK", "SAVEPOINT a"})
    void transaction_control_in_sql_text_fails_a_global_transaction(String sql) throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    add(orders, -10);
                    assertThatThrownBy(() -> execute(orders, sql)).isInstanceOf(SQLException.class);
                    add(stock, 10);
                }))
                .isInstanceOf(NotPreparableException.class);

        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_caught_error_never_lets_a_commit_report_work_that_the_server_has_undone(boolean isGlobal) throws Exception {
        begin(isGlobal);
        add(orders, -10);
        assertThatThrownBy(() -> add(orders, -1000)).isInstanceOf(SQLException.class);

        if (target == DatabaseTarget.POSTGRESQL) {
            assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
            assertThat(databases.amounts()).isEqualTo("100 100");
        } else {
            jta.commit();
            assertThat(databases.amounts()).isEqualTo("90 100");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void interposed_synchronizations_run_inside_the_others_and_can_still_write(boolean isGlobal) throws Exception {
        begin(isGlobal);
        ThrowingConsumer<DataSource> take = source -> add(source, -10);
        jta.registerInterposedSynchronization(new Recorder("interposed", () -> take.accept(orders)));
        jta.getTransaction().registerSynchronization(new Recorder("ordinary", () -> {}));

        jta.commit();

        assertThat(calls)
                .containsExactly("before ordinary", "before interposed", "committed interposed", "committed ordinary");
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_synchronization_that_fails_or_marks_the_transaction_rolls_it_back(boolean isGlobal) throws Exception {
        Runnable failure = () -> {
            throw new IllegalArgumentException("no");
        };
        for (Runnable veto : List.of(failure, jta::setRollbackOnly)) {
            calls.clear();
            begin(isGlobal);
            add(orders, -10);
            jta.getTransaction().registerSynchronization(new Recorder("first", veto));
            jta.getTransaction().registerSynchronization(new Recorder("second", () -> {}));

            assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);

            assertThat(calls).containsExactly("before first", "not committed first", "not committed second");
            assertThat(databases.amounts()).isEqualTo("100 100");
        }
    }

    @Test
    void a_suspended_transaction_is_independent_and_can_end_on_another_thread() throws Exception {
        jta.begin();
        add(orders, -10);
        jta.putResource("key", "outer");
        assertThatThrownBy(jta::begin).isInstanceOf(NotSupportedException.class);
        Transaction outer = jta.suspend();

        begin(false);
        assertThat(tx.current()).isEmpty();
        assertThat(jta.getResource("key")).isNull();
        assertThat(one(orders, AMOUNT)).isEqualTo("100");
        assertThatIllegalStateException().isThrownBy(() -> jta.resume(outer));
        assertThatIllegalStateException().isThrownBy(() -> tx.run(t -> {}));
        jta.rollback();
        jta.resume(outer);
        assertThat(jta.getResource("key")).isEqualTo("outer");
        jta.suspend();
        FutureTask<Boolean> commit = new FutureTask<>(() -> {
            outer.commit();
            return true;
        });
        new Thread(commit).start();
        commit.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(tx.current()).isEmpty();
        assertThat(outer.getStatus()).isEqualTo(Status.STATUS_COMMITTED);
        assertThatThrownBy(() -> jta.resume(outer)).isInstanceOf(InvalidTransactionException.class);
        assertThatIllegalStateException().isThrownBy(jta::commit);
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    @Test
    void a_thread_cannot_continue_after_another_thread_has_rolled_back_its_transaction() throws Exception {
        jta.begin();
        add(orders, -10);
        Transaction own = jta.getTransaction();
        FutureTask<Boolean> rollback = new FutureTask<>(() -> {
            own.rollback();
            return true;
        });
        new Thread(rollback).start();
        rollback.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThatThrownBy(() -> add(stock, 10)).hasMessageContaining("another thread has ended");
        assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_local_transaction_uses_neither_the_store_nor_a_second_database() throws Exception {
        String rows = one(orders, "SELECT count(*) FROM inbox");
        try (Transactions closed = Transactions.of(closedClient(), "shop")) {
            JtaTransactions alone = JtaTransactions.of(closed);
            DataSource source = alone.database("orders", databases.pool("orders"));
            alone.begin(Options.LOCAL);
            add(source, -10);
            alone.commit();
            assertThatThrownBy(alone::begin).isInstanceOf(SystemException.class);
        }
        assertThat(one(orders, "SELECT count(*) FROM inbox")).isEqualTo(rows);

        begin(false);
        add(orders, -10);
        assertThatThrownBy(() -> add(stock, 10)).hasMessageContaining("@KvTransactional");
        assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    private KvClient closedClient() {
        KvClient client = KvClient.builder().endpoints(member.endpoint()).build();
        client.close();
        return client;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_isolation_level_is_fixed_on_first_use_and_reset_when_the_transaction_ends(boolean isGlobal)
            throws Exception {
        boolean byDefault = target == DatabaseTarget.POSTGRESQL;
        int other = byDefault ? Connection.TRANSACTION_REPEATABLE_READ : Connection.TRANSACTION_READ_COMMITTED;

        jta.begin(new Options(isGlobal, other, false, Duration.ZERO));
        assertThat(seesConcurrentCommit()).isEqualTo(!byDefault);
        assertThatThrownBy(() -> jta.requireIsolation(Connection.TRANSACTION_SERIALIZABLE, true))
                .isInstanceOf(NotPreparableException.class);
        jta.commit();

        begin(isGlobal);
        assertThat(seesConcurrentCommit()).isEqualTo(byDefault);
        assertThatThrownBy(() -> jta.requireIsolation(other, true)).isInstanceOf(NotPreparableException.class);
        jta.commit();

        begin(isGlobal);
        jta.requireIsolation(other, true);
        assertThat(seesConcurrentCommit()).isEqualTo(!byDefault);
        jta.commit();

        begin(isGlobal);
        jta.requireIsolation(Connection.TRANSACTION_READ_UNCOMMITTED, false);
        assertThatThrownBy(this::seesConcurrentCommit).hasMessageContaining("relies on the stricter level");
        jta.rollback();
    }

    private boolean seesConcurrentCommit() throws SQLException {
        String before = one(orders, AMOUNT);
        add(databases.pool("orders"), 1);
        return !one(orders, AMOUNT).equals(before);
    }

    @Test
    void the_server_enforces_a_read_only_global_transaction_and_only_that_one() throws Exception {
        Options readOnly = new Options(true, Connection.TRANSACTION_NONE, true, Duration.ZERO);
        jta.begin(readOnly);
        assertThatThrownBy(() -> add(orders, -10)).message().containsPattern("(?i)read.only");
        jta.rollback();
        jta.begin(readOnly);
        assertThat(one(orders, AMOUNT)).isEqualTo("100");
        jta.commit();

        tx.run(t -> add(orders, -10));

        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_timeout_ends_a_waiting_statement_and_the_transaction(boolean isGlobal) throws Exception {
        try (Connection other = databases.pool("orders").getConnection();
                Statement lock = other.createStatement()) {
            other.setAutoCommit(false);
            lock.execute(TAKE);
            jta.begin(new Options(isGlobal, Connection.TRANSACTION_NONE, false, Duration.ofSeconds(1)));

            assertThatThrownBy(() -> add(orders, -10)).isInstanceOf(SQLException.class);

            assertThat(jta.getStatus()).isEqualTo(Status.STATUS_MARKED_ROLLBACK);
            assertThatThrownBy(jta::commit)
                    .isInstanceOf(RollbackException.class)
                    .hasMessageContaining("timed out");
            other.rollback();
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_connection_is_unusable_after_its_transaction_ends_and_in_a_global_transaction_begun_later()
            throws Exception {
        begin(false);
        try (Connection kept = orders.getConnection();
                Statement statement = kept.createStatement()) {
            jta.commit();
            assertThatThrownBy(() -> statement.execute(TAKE)).hasMessageContaining("has ended");
        }
        try (Connection early = orders.getConnection();
                Statement statement = early.createStatement()) {
            jta.begin();
            assertThatThrownBy(() -> statement.execute(TAKE)).hasMessageContaining("opened before");
            assertThatThrownBy(jta::commit).hasCauseInstanceOf(NotPreparableException.class);
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void work_that_is_interrupted_is_neither_prepared_by_a_called_service_nor_committed() throws Exception {
        jta.begin();
        String header = tx.current().orElseThrow().header();
        Transaction suspended = jta.suspend();
        try {
            assertThatThrownBy(() -> tx.join(header, joined -> {
                        add(stock, 10);
                        Thread.currentThread().interrupt();
                        return true;
                    }))
                    .hasMessageContaining("was interrupted");
        } finally {
            Thread.interrupted();
            jta.resume(suspended);
            jta.rollback();
        }

        jta.begin();
        add(orders, -10);
        add(stock, 5);
        Thread.currentThread().interrupt();
        try {
            assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
        } finally {
            Thread.interrupted();
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void the_synchronizations_of_a_called_service_complete_after_the_decision(boolean commits) throws Exception {
        jta.begin();
        GlobalTransaction caller = tx.current().orElseThrow();
        String header = caller.header();
        Transaction suspended = jta.suspend();
        caller.vote(tx.join(header, joined -> {
                    add(stock, 10);
                    jta.registerInterposedSynchronization(new Recorder("called", () -> {}));
                    assertThatThrownBy(jta::commit).isInstanceOf(SecurityException.class);
                    return true;
                })
                .vote());
        jta.resume(suspended);
        assertThat(calls).containsExactly("before called");

        if (commits) {
            jta.commit();
            assertThat(databases.amounts()).isEqualTo("100 110");
        } else {
            jta.rollback();
        }

        await().untilAsserted(() -> assertThat(calls).endsWith((commits ? "" : "not ") + "committed called"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void after_an_unknown_outcome_interposed_synchronizations_complete_when_the_branch_has_ended(boolean commits)
            throws Exception {
        try (Transactions service = leaveUndecided()) {
            assertThat(service.current()).isEmpty();
            await().during(Duration.ofMillis(250)).until(() -> calls.equals(List.of("not committed ordinary")));

            finishManually(commits);

            await().untilAsserted(() -> assertThat(calls)
                    .containsExactly("not committed ordinary", (commits ? "" : "not ") + "committed interposed"));
        }
        assertThat(databases.amounts()).isEqualTo(commits ? "90 100" : "100 100");
    }

    @Test
    void a_shutdown_does_not_report_the_end_of_a_branch_that_is_still_prepared() throws Exception {
        leaveUndecided().close();
        finishManually(false);

        assertThat(calls).containsExactly("not committed ordinary");
    }

    /** Returns a service whose only branch is prepared, and whose request for a decision has had no response. */
    private Transactions leaveUndecided() throws SQLException {
        AtomicBoolean isDeciding = new AtomicBoolean();
        KvClient failing = (KvClient) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    if (method.getName().equals("withDeadline") && isDeciding.get()) {
                        throw new DecisionUnknownException("no response", "id", null);
                    }
                    try {
                        return method.invoke(db, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
        Transactions service = Transactions.of(failing, "shop");
        JtaTransactions manager = JtaTransactions.of(service);
        DataSource source = manager.database("orders", databases.pool("orders"));
        assertThatThrownBy(() -> service.run(Transactions.TIMEOUT_MAX, t -> {
                    add(source, -10);
                    t.put("paid", "10");
                    manager.getTransaction().registerSynchronization(new Recorder("ordinary", () -> {}));
                    manager.registerInterposedSynchronization(new Recorder("interposed", () -> {
                        calls.clear();
                        isDeciding.set(true);
                    }));
                }))
                .isInstanceOf(DecisionUnknownException.class);
        isDeciding.set(false);
        return service;
    }

    /** MariaDB refuses until it has noticed the end of the session that prepared the branch. */
    private void finishManually(boolean commits) {
        await().ignoreExceptions().until(() -> {
            for (String branch : databases.branches("orders")) {
                admin.finish("orders", branch, commits);
            }
            return databases.prepared() == 0;
        });
    }

    @Test
    void a_suspended_local_transaction_releases_its_locks_at_its_timeout() throws Exception {
        // A slow machine may need the whole timeout for the first statement.
        await().pollInSameThread().ignoreExceptions().until(() -> {
            if (jta.getTransaction() != null) {
                jta.rollback();
            }
            jta.begin(new Options(false, Connection.TRANSACTION_NONE, false, Duration.ofSeconds(1)));
            add(orders, -10);
            return true;
        });
        Transaction suspended = jta.suspend();

        try (Connection other = databases.pool("orders").getConnection();
                Statement statement = other.createStatement()) {
            statement.setQueryTimeout(30);
            statement.execute("UPDATE account SET amount = amount + 1");
        } finally {
            jta.resume(suspended);
        }

        assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class).hasMessageContaining("timed out");
        assertThat(databases.amounts()).isEqualTo("101 100");
    }

    @Test
    void a_foreign_xa_resource_and_a_routing_data_source_are_rejected_as_unrecoverable() throws Exception {
        XAResource foreign = (XAResource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {XAResource.class}, (self, method, arguments) -> null);
        jta.begin();
        add(orders, -10);
        assertThatThrownBy(() -> jta.getTransaction().enlistResource(foreign))
                .hasMessageContaining("nothing would recover it");
        assertThatThrownBy(jta::commit).isInstanceOf(RollbackException.class);
        assertThat(databases.amounts()).isEqualTo("100 100");

        IsolationLevelDataSourceRouter router = new IsolationLevelDataSourceRouter();
        router.setTargetDataSources(Map.of());
        router.setDefaultTargetDataSource(pool);
        router.afterPropertiesSet();
        for (DataSource routed : List.of(router, new LazyConnectionDataSourceProxy(router))) {
            assertThatThrownBy(() -> jta.database("routed", routed))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("Register each target");
        }
    }
}
