package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.transactions.testing.Callers.revokeLeases;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Kv;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.OutcomeUnknownException;
import io.ratiskv.client.RequestId;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

/**
 * Processes crash or pause in the middle of a transaction, databases and sessions fail, and responses are lost. Another
 * instance of the same service recovers the remaining branches.
 */
@OnEachServer
class FaultsIT extends DatabaseFixture {
    /** For the tests in which the timeout must expire, but only after the branches are prepared. */
    private static final Duration SHORT_TIMEOUT = Duration.ofMillis(1500);

    private static final Transactions.Timing FAST =
            new Transactions.Timing(Duration.ofMillis(100), Duration.ofMinutes(1));

    /** Another instance of the service, which lives. */
    private Transactions other;

    private DataSource otherOrders;
    private DataSource otherStock;
    private volatile boolean isStoreDown;

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        other = closeLater(new Transactions(db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, FAST));
        otherOrders = jta(other).database("orders", databases.pool("orders"));
        otherStock = jta(other).database("stock", databases.pool("stock"));
    }

    @Test
    void a_root_crash_at_any_step_leaves_no_prepared_branch_and_no_partial_commit() throws Exception {
        Set<String> ends = new HashSet<>();
        for (int step = 0; transferUntil(step); step++) {
            awaitNothingPrepared();
            assertThat(databases.amounts()).as("dead before step " + step).isIn("100 100", "90 110");
            ends.add(databases.amounts());
        }
        // The search has gone past the decision.
        assertThat(ends).containsExactlyInAnyOrder("100 100", "90 110");
    }

    /**
     * Steps of a transfer between two databases: two for each prepare, two for the decision, two for each commit. The
     * databases work at the same time, so that only the first and the last step of each phase are known.
     */
    private static final int BEFORE_DECISION = 4;

    private static final int AFTER_DECISION = 5;

    /** Returns whether the process has died. */
    private boolean transferUntil(int step) throws Exception {
        try {
            transfer(process -> process.dieBefore(step));
            return false;
        } catch (MortalProcess.Killed e) {
            // The store does this 10 s after the process was killed, or immediately if its client has closed the lease.
            revokeLeases(db);
            return true;
        }
    }

    private void transfer(Consumer<MortalProcess> fault) throws Exception {
        transfer(BEYOND_TIMEOUT, fault);
    }

    private void transfer(Duration timeout, Consumer<MortalProcess> fault) throws Exception {
        databases.fill();
        MortalProcess process = new MortalProcess();
        KvClient client = KvClient.builder().endpoints(member.endpoint()).build();
        Transactions tx = new Transactions(
                process.client(failingFastWhileStoreIsDown(client)),
                Namespace.DEFAULT,
                "shop",
                TransactionMetrics.NONE,
                Transactions.Timing.STANDARD);
        try {
            DataSource orders = jta(tx).database("orders", process.pool(databases.pool("orders")));
            DataSource stock = jta(tx).database("stock", process.pool(databases.pool("stock")));
            tx.run(t -> {}); // It has its name.
            tx.run(timeout, t -> {
                Databases.add(orders, -10);
                Databases.add(stock, 10);
                fault.accept(process);
            });
        } finally {
            process.closeSessions();
            stopThreads(tx);
            client.close(Duration.ofSeconds(1));
        }
    }

    /** Only the calls that cannot succeed get a short deadline. */
    private KvClient failingFastWhileStoreIsDown(KvClient client) {
        return (KvClient) Proxy.newProxyInstance(
                KvClient.class.getClassLoader(), new Class<?>[] {KvClient.class}, (self, method, args) -> {
                    boolean isHasty = isStoreDown && method.getDeclaringClass() == Kv.class;
                    try {
                        return method.invoke(isHasty ? client.withDeadline(Duration.ofMillis(200)) : client, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    /** Otherwise, the next sweep of a dead process would throw into a later test. */
    private static void stopThreads(Transactions tx) {
        try {
            tx.close();
        } catch (MortalProcess.Killed expected) {
            // A dead process cannot reach the store, which close() does after it has stopped the threads.
        }
    }

    private void awaitNothingPrepared() {
        // Threads of a dead process end with what killed it.
        await().dontCatchUncaughtExceptions().until(() -> databases.prepared() == 0);
    }

    @Test
    @Tag("real-time")
    void a_root_paused_past_the_transaction_deadline_cannot_commit() throws Exception {
        assertThatThrownBy(() ->
                        transfer(SHORT_TIMEOUT, process -> process.before(BEFORE_DECISION, this::awaitNothingPrepared)))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("found past its deadline");
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_root_paused_past_the_expiry_of_its_lease_cannot_commit() throws Exception {
        assertThatThrownBy(() -> transfer(process -> process.before(BEFORE_DECISION, () -> revokeLeases(db))))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("silent for longer than 10 s");
        assertThat(databases.amounts()).isEqualTo("100 100");
        awaitNothingPrepared();
    }

    @Test
    @Tag("smoke")
    void the_branches_of_a_crashed_root_are_rolled_back_when_its_lease_ends_before_the_deadline() throws Exception {
        assertThat(transferUntil(BEFORE_DECISION)).as("the root has crashed").isTrue();
        awaitNothingPrepared();
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_transaction_commits_although_its_sessions_are_terminated_between_prepare_and_commit() throws Exception {
        transfer(process -> process.before(AFTER_DECISION, admin::endSessions));
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(databases.prepared()).isZero();
    }

    @Test
    void a_prepare_that_the_driver_reports_as_failed_counts_if_the_database_lists_the_branch() throws Exception {
        transfer(process -> process.before(BEFORE_DECISION - 1, () -> {
            throw new SQLException("the connection was lost");
        }));
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(databases.prepared()).isZero();
    }

    @Test
    @Tag("smoke")
    void an_unknown_outcome_of_the_decision_write_is_resolved_to_commit_or_rollback() throws Exception {
        MortalProcess.Event lost = () -> {
            throw new OutcomeUnknownException("no answer", new RequestId("test", 1, 1, 1), List.of(), null);
        };
        transfer(process -> process.before(AFTER_DECISION, lost));
        assertThat(databases.amounts()).isEqualTo("90 110");

        assertThatThrownBy(() -> transfer(process -> process.before(BEFORE_DECISION, lost)))
                .isInstanceOf(RolledBackException.class);
        assertThat(databases.amounts()).isEqualTo("100 100");
        awaitNothingPrepared();
    }

    @Test
    @Tag("real-time")
    void a_second_call_that_updates_the_same_row_waits_until_the_timeout_and_the_first_is_rolled_back()
            throws Exception {
        databases.fill();
        String deposit = "UPDATE account SET amount = amount + 10";
        try (Transactions root = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> root.run(SHORT_TIMEOUT, t -> {
                        t.vote(prepareIn(otherStock, t.header(), deposit));
                        t.vote(prepareIn(otherStock, t.header(), deposit));
                    }))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageContaining("timed out");
        }
        awaitNothingPrepared();
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_called_service_whose_response_was_lost_rolls_back_by_itself() throws Exception {
        databases.fill();
        try (Transactions root = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> root.run(
                            BEYOND_TIMEOUT,
                            t -> prepareIn(otherStock, t.header(), "UPDATE account SET amount = amount + 10")))
                    .isInstanceOf(RolledBackException.class);
            awaitNothingPrepared();
        }
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void the_outcome_of_a_one_phase_commit_can_be_queried_after_the_connection_was_lost() throws Exception {
        databases.fill();
        MortalProcess process = new MortalProcess();
        try (Transactions tx = Transactions.of(db, "shop")) {
            DataSource stock = jta(tx).database("stock", process.pool(databases.pool("stock")));
            for (int step : new int[] {0, 1}) {
                process.before(step, () -> {
                    admin.allowLogins(false);
                    throw new SQLException("the connection was lost");
                });
                DecisionUnknownException unknown = catchThrowableOfType(
                        DecisionUnknownException.class, () -> tx.run(t -> Databases.add(stock, 10)));
                admin.allowLogins(true);
                assertThat(tx.outcome(unknown.id()))
                        .isEqualTo(step == 0 ? TransactionOutcome.ROLLED_BACK : TransactionOutcome.COMMITTED);
            }
        } finally {
            admin.allowLogins(true);
            process.closeSessions();
        }
        assertThat(databases.amounts()).isEqualTo("100 110");
    }

    @Test
    void a_manually_rolled_back_branch_of_a_committed_transaction_is_reported_as_damaged() throws Exception {
        assertThatThrownBy(() -> transfer(process -> process.before(
                        BEFORE_DECISION,
                        () -> admin.finish(
                                "orders", databases.branches("orders").get(0), false))))
                .isInstanceOf(DamagedException.class)
                .hasMessageContaining("[orders]");
        assertThat(databases.amounts()).isEqualTo("100 110");
        await().untilAsserted(() -> assertThat(TransactionAdmin.of(db).unfinished())
                .singleElement()
                .satisfies(found -> assertThat(found.state()).isEqualTo(TransactionAdmin.State.DAMAGED))
                .satisfies(found ->
                        assertThat(found.branches()).singleElement().asString().contains(":orders:")));
        assertThat(member.metric("ratiskv_transaction_damaged_keys")).isEqualTo(1);
        db.deleteRange(KeyRange.prefix("tx/x/"));
    }

    /** In two databases, because MySQL's crash recovery loses branches if their xids have different formats. */
    @Test
    void a_database_that_crashes_with_a_hundred_prepared_branches_commits_them_after_its_restart() throws Exception {
        databases.fill();
        ExecutorService threads = Executors.newCachedThreadPool();
        CyclicBarrier allPrepared = new CyclicBarrier(10, this::crash);
        try (Transactions root = Transactions.of(db, "shop")) {
            List<Future<?>> transactions = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                int first = 10 * i + 2;
                transactions.add(threads.submit(() -> {
                    root.run(BEYOND_TIMEOUT, t -> {
                        for (int id = first; id < first + 10; id++) {
                            String header = t.header();
                            String row = "INSERT INTO account VALUES (" + id + ", 1)";
                            DataSource source = id % 2 == 0 ? otherOrders : otherStock;
                            t.vote(threads.submit(() -> prepareIn(source, header, row))
                                    .get());
                        }
                        allPrepared.await();
                    });
                    return null;
                }));
            }
            for (Future<?> transaction : transactions) {
                transaction.get();
            }
        } finally {
            threads.shutdownNow();
        }
        awaitNothingPrepared();
        for (String name : List.of("orders", "stock")) {
            assertThat(Databases.one(databases.pool(name), "SELECT count(*) FROM account"))
                    .as(name)
                    .isEqualTo("51");
        }
    }

    private void crash() {
        try {
            assertThat(databases.prepared()).isEqualTo(100);
            databases.server().restart();
        } catch (IOException | InterruptedException | SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private String prepareIn(DataSource source, String header, String sql) {
        try {
            return other.join(header, t -> {
                        Databases.execute(source, sql);
                        return sql;
                    })
                    .vote();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void branches_stay_prepared_while_the_store_is_down_and_are_rolled_back_after_its_restart() throws Exception {
        try {
            assertThatThrownBy(() ->
                            transfer(process -> process.before(BEFORE_DECISION, this::failDecisionInStoppedStore)))
                    .isInstanceOfAny(RolledBackException.class, DecisionUnknownException.class);
            assertThat(databases.prepared()).isEqualTo(2);
        } finally {
            isStoreDown = false;
            member.restart();
        }
        revokeLeases(db);
        awaitNothingPrepared();
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    /** The decision would be retried until the transaction's deadline, so it gets another call's failure. */
    private void failDecisionInStoppedStore() throws Exception {
        member.stop();
        isStoreDown = true;
        db.withDeadline(Duration.ofMillis(200)).put("unreachable", "");
    }
}
