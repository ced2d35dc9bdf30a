package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static io.ratiskv.transactions.Databases.column;
import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Put;
import io.ratiskv.client.Txn;
import io.ratiskv.testing.FreePorts;
import io.ratiskv.testing.TcpProxy;
import io.ratiskv.transactions.TransactionAdmin.State;
import io.ratiskv.transactions.internal.records.Damage;
import io.ratiskv.transactions.internal.records.Decision;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

/** Recovery with shared databases, copies, locks and servers that hang, and recovery without the service. */
@OnEachServer
class RecoveryIT extends RecoveryFixture {
    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        open(new Databases(server));
    }

    @Test
    void services_that_share_a_database_finish_only_the_branches_of_their_own_name() throws Exception {
        DataSource pool = databases.create("shared");
        root.run(LONG, t -> {
            prepareAndStop(t, "shared.a", pool, "INSERT INTO account VALUES (2, 1)");
            prepareAndStop(t, "shared.b", pool, "INSERT INTO account VALUES (3, 1)");
        });

        jta(instance()).database("shared.a", pool);
        await().until(() -> unfinished("shared.a").isEmpty());
        awaitSweeps();
        assertThat(column(pool, "SELECT id FROM account ORDER BY id")).containsExactly("1", "2");
        assertThat(databases.branches("shared.b")).hasSize(1);

        jta(instance()).database("shared.b", pool);
        await().until(() -> unfinished("shared.b").isEmpty());
        assertThat(column(pool, "SELECT id FROM account ORDER BY id")).containsExactly("1", "2", "3");
    }

    @Test
    void a_copy_of_the_database_is_refused_until_the_name_is_registered_again() throws Exception {
        DataSource original = databases.create("original");
        root.run(LONG, t -> prepareAndStop(t, "moved", original, DEPOSIT));
        recover(TransactionRecovery.of(db, "moved", original));
        admin.copyDatabase("original", "duplicate");
        DataSource copy = databases.pool("duplicate");

        assertThatThrownBy(() -> jta(instance()).database("moved", copy))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("delete the key tx/r/moved");

        db.delete("tx/r/moved");
        Transactions restarted = instance();
        DataSource moved = jta(restarted).database("moved", copy);
        restarted.run(t -> {
            update(moved, DEPOSIT);
            t.put("moved", "");
        });
        assertThat(List.of(amount(original), amount(copy))).containsExactly(110, 120);
    }

    @Test
    void branches_of_another_cluster_are_left_to_an_operator() throws Exception {
        DataSource pool = databases.create("inherited");
        root.run(LONG, t -> prepareAndStop(t, "inherited", pool, DEPOSIT + " WHERE id = 1"));
        String foreign = "kv:shop/before-the-restore:1-0000000001:inherited:1-0000000002:1000";
        admin.prepareBeside(
                "inherited", databases.branches("inherited").get(0), foreign, "INSERT INTO account VALUES (2, 1)");

        jta(instance()).database("inherited", pool);

        await().until(() -> unfinished("inherited").isEmpty());
        awaitSweeps();
        assertThat(alerts).containsExactly("inherited");
        assertThat(isLogged("SEVERE", "holds locks for branch " + foreign)).isTrue();
        assertThat(recover(TransactionRecovery.of(db, "inherited", pool)))
                .extracting(RecoveredBranch::state)
                .containsExactly(RecoveredBranch.State.OTHER_CLUSTER);
        assertThat(databases.branches("inherited")).containsExactly(foreign);
    }

    @Test
    void a_database_of_the_same_name_in_another_namespace_is_not_confused_with_it() throws Exception {
        DataSource theirs = databases.create("theirs");
        DataSource ours = databases.create("ours");
        Namespace billing = Namespace.of("billing");
        prepareAndDie(billing, "shop", "twice", theirs);
        prepareAndDie(Namespace.DEFAULT, "shop", "twice", ours);

        assertThat(recover(TransactionRecovery.of(db, "twice", ours)))
                .extracting(RecoveredBranch::state)
                .containsExactly(RecoveredBranch.State.FINISHED);
        assertThat(List.of(amount(ours), amount(theirs))).containsExactly(110, 100);

        recover(TransactionRecovery.of(db, billing, "twice", theirs));
        assertThat(amount(theirs)).isEqualTo(110);
    }

    @Test
    void a_branch_with_the_longest_names_is_recovered() throws Exception {
        DataSource pool = databases.create("longest");
        Namespace namespace = Namespace.of("n".repeat(32));
        String name = "Data_base-0.".repeat(4).substring(0, 40);
        prepareAndDie(namespace, "G".repeat(40), name, pool);

        assertThat(recover(TransactionRecovery.of(db, namespace, name, pool)))
                .singleElement()
                .satisfies(branch -> assertThat(branch.name()).contains("G".repeat(40), name))
                .satisfies(branch -> assertThat(branch.state()).isEqualTo(RecoveredBranch.State.FINISHED));
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void standalone_recovery_finishes_only_decided_branches() throws Exception {
        DataSource pool = databases.create("orphaned");
        List<RecoveredBranch> listed = new ArrayList<>();
        root.run(LONG, t -> {
            prepareAndStop(t, "orphaned", pool, DEPOSIT);
            assertThat(recover(TransactionRecovery.of(db, "orphaned", pool)))
                    .extracting(RecoveredBranch::decision, RecoveredBranch::state)
                    .containsExactly(tuple(TransactionOutcome.UNDECIDED, RecoveredBranch.State.PREPARED));
        });

        TransactionRecovery.of(db, "orphaned", pool).list(listed::add);
        assertThat(listed)
                .extracting(RecoveredBranch::name, RecoveredBranch::decision, RecoveredBranch::state)
                .containsExactly(tuple(
                        databases.branches("orphaned").get(0),
                        TransactionOutcome.COMMITTED,
                        RecoveredBranch.State.PREPARED));
        assertThat(amount(pool)).isEqualTo(100);

        TransactionRecovery asSuperuser = TransactionRecovery.of(db, "orphaned", databases.asSuperuser("orphaned"));
        assertThat(recover(asSuperuser))
                .extracting(RecoveredBranch::state)
                .containsExactly(RecoveredBranch.State.FINISHED);
        assertThat(recover(asSuperuser)).isEmpty();
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void metrics_report_the_prepared_branches_and_the_growing_age_of_the_oldest() throws Exception {
        DataSource pool = databases.create("measured");
        AtomicInteger count = new AtomicInteger();
        AtomicReference<Duration> age = new AtomicReference<>(Duration.ZERO);
        TransactionMetrics metrics = new TransactionMetrics() {
            @Override
            public void prepared(String database, int branches, Duration oldest) {
                age.set(oldest);
                count.set(branches);
            }
        };
        try (Transactions service =
                new Transactions(db, Namespace.DEFAULT, "shop", metrics, new Transactions.Timing(SWEEP, LONG))) {
            root.run(LONG, t -> {
                prepareAndStop(t, "measured", pool, DEPOSIT);
                jta(service).database("measured", pool);
                await().until(() -> count.get() == 1 && age.get().compareTo(SWEEP.multipliedBy(3)) > 0);
                assertThat(age.get()).isLessThan(LONG);
            });
            await().until(() -> count.get() == 0);
        }
    }

    @Test
    void a_manually_finished_branch_is_reported_as_damaged_only_if_it_contradicts_the_decision() throws Exception {
        DataSource pool = databases.create("operated");
        for (boolean commits : List.of(true, false)) {
            root.run(LONG, t -> prepareAndStop(t, "operated", pool, DEPOSIT));
            admin.finish("operated", databases.branches("operated").get(0), commits);

            assertThat(recover(TransactionRecovery.of(db, "operated", pool)))
                    .extracting(RecoveredBranch::state)
                    .containsExactly(commits ? RecoveredBranch.State.FINISHED : RecoveredBranch.State.DAMAGED);
        }
        assertThat(unfinished("operated")).containsExactly(State.DAMAGED);
    }

    @Test
    void transactions_continue_after_the_pool_has_changed_its_login() throws Exception {
        DataSource first = databases.create("relogin");
        AtomicReference<DataSource> login = new AtomicReference<>(first);
        Transactions service = instance();
        DataSource source = jta(service).database("relogin", routed(login::get));
        service.run(t -> update(source, DEPOSIT));
        admin.createUser("successor");
        execute(
                databases.asSuperuser("relogin"),
                "GRANT SELECT, UPDATE ON account TO successor",
                "GRANT SELECT, INSERT, DELETE ON inbox TO successor");

        login.set(admin.source("relogin", "successor"));
        service.run(t -> {
            update(source, DEPOSIT);
            t.put("relogin", "");
        });

        assertThat(amount(first)).isEqualTo(120);
    }

    @Test
    void branches_are_finished_while_the_inbox_is_locked_by_a_session_that_waits_for_them() throws Exception {
        DataSource pool = databases.create("locked");
        // The first record's branch has committed, which only the inbox can tell.
        root.run(LONG, t -> prepareAndStop(t, "locked", pool, DEPOSIT));
        admin.finish("locked", databases.branches("locked").get(0), true);
        root.run(LONG, t -> prepareAndStop(t, "locked", pool, DEPOSIT));
        CompletableFuture<Boolean> rebuild = CompletableFuture.supplyAsync(() -> {
            try {
                return update(databases.asSuperuser("locked"), admin.rebuildSql("inbox"));
            } catch (SQLException e) {
                throw new IllegalStateException(e);
            }
        });
        // InnoDB refreshes its list of transactions only after 100 ms without a reader.
        await().pollInterval(Duration.ofMillis(200)).until(admin::isAnySessionWaitingForLock);

        jta(instance(SHORT)).database("locked", pool);

        rebuild.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        await().until(() -> unfinished("locked").isEmpty());
        assertThat(amount(pool)).isEqualTo(120);
    }

    @Test
    void a_prepare_waits_for_a_locked_inbox_only_until_the_deadline() throws Exception {
        DataSource pool = databases.create("blocked");
        Transactions service = instance(SHORT);
        DataSource source = jta(service).database("blocked", pool);
        await().ignoreExceptions().until(() -> service.call(t -> update(source, "UPDATE account SET amount = 100")));
        try (Connection other = databases.asSuperuser("blocked").getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute(admin.lockSql("inbox"));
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
        DataSource hung = databases.create("hung");
        DataSource healthy = databases.create("healthy");
        root.run(LONG, t -> {
            prepareAndStop(t, "hung", hung, DEPOSIT);
            prepareAndStop(t, "healthy", healthy, DEPOSIT);
        });
        AtomicBoolean hangs = new AtomicBoolean(true);
        Semaphore end = new Semaphore(0);
        int relayPort = FreePorts.free();
        try (TcpProxy relay = TcpProxy.between(relayPort, databases.server().port())) {
            Transactions service = instance(SHORT);
            jta(service).database("hung", routed(() -> {
                if (hangs.get()) {
                    end.acquireUninterruptibly();
                }
                return admin.source(relayPort, "hung", ServerAdmin.USER);
            }));
            jta(service).database("healthy", healthy);
            await().until(() -> unfinished("healthy").isEmpty());
            hangs.set(false);
            await().until(() -> unfinished("hung").isEmpty());

            relay.stall();
            root.run(LONG, t -> prepareAndStop(t, "hung", hung, DEPOSIT));
            await().until(() -> unfinished("hung").isEmpty());
            service.close();
        } finally {
            end.release(100);
        }
        assertThat(amount(hung)).isEqualTo(120);
    }

    @Test
    void decisions_that_queue_up_are_finished_while_the_commit_of_an_earlier_one_is_stalled() throws Exception {
        DataSource pool = databases.create("queued");
        MortalProcess process = new MortalProcess();
        Transactions service = instance();
        DataSource source = jta(service).database("queued", process.pool(pool));
        service.run(t -> update(source, DEPOSIT));
        awaitSweeps();
        CountDownLatch stalled = new CountDownLatch(1);
        CountDownLatch resumed = new CountDownLatch(1);
        AtomicInteger id = new AtomicInteger(1);
        TransactionBlock<SQLException> insert = t -> {
            String sql = "INSERT INTO account VALUES (" + id.incrementAndGet() + ", 1)";
            t.vote(service.join(t.header(), joined -> update(source, sql)).vote());
        };
        try {
            root.run(LONG, t -> {
                insert.run(t);
                process.before(0, () -> {
                    stalled.countDown();
                    resumed.await();
                });
            });
            assertThat(stalled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();

            await().pollInterval(Duration.ofMillis(200)).until(() -> {
                root.run(LONG, insert);
                return one(pool, "SELECT count(*) FROM account WHERE id = 3").equals("1");
            });
        } finally {
            resumed.countDown();
        }
        await().until(() -> unfinished("queued").isEmpty());
        assertThat(column(pool, "SELECT id FROM account")).hasSize(id.get());
    }

    @Test
    void work_in_the_common_pool_during_a_transaction_commits_independently_and_logs_a_warning() throws Exception {
        String name = "common_pool";
        DataSource pool = databases.create(name);
        Transactions service = instance();
        DataSource source = jta(service).database(name, pool);
        depositInCommonPool(source);
        assertThat(isLogged("WARNING", "does not take part")).isFalse();

        assertThatThrownBy(() -> service.run(t -> {
                    depositInCommonPool(source);
                    t.rollBack("on purpose");
                }))
                .hasMessageContaining("on purpose");

        assertThat(isLogged("WARNING", "does not take part")).isTrue();
        assertThat(amount(pool)).isEqualTo(120);
    }

    /** Unlike a task of the pool, a {@code FutureTask} is never run by the thread that waits for it. */
    private static void depositInCommonPool(DataSource source) throws Exception {
        FutureTask<Boolean> deposit = new FutureTask<>(() -> update(source, DEPOSIT));
        ForkJoinPool.commonPool().execute(deposit);
        deposit.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void a_branch_that_was_wrongly_recorded_as_damaged_commits_although_its_decision_is_deleted() throws Exception {
        DataSource pool = databases.create("misjudged");
        prepareAndDie(Namespace.DEFAULT, "shop", "misjudged", pool);
        String branch = databases.branches("misjudged").get(0);
        TransactionId id = BranchName.parse(branch).orElseThrow().transaction();
        Damage damage = Damage.newBuilder()
                .setDatabase("misjudged")
                .addBranches(branch)
                .setDecided(Decision.Outcome.COMMIT)
                .build();
        db.txn(Txn.of(Put.of(KEYS.damage("misjudged", id), damage.toByteArray())));
        db.deleteRange(KeyRange.prefix("tx/b/misjudged/"));
        db.delete(KEYS.decision(id));

        jta(instance()).database("misjudged", pool);

        await().until(() -> unfinished("misjudged").isEmpty());
        assertThat(amount(pool)).isEqualTo(110);
    }

    @Test
    void the_inbox_table_can_have_another_name_which_recovery_finds_in_the_store() throws Exception {
        DataSource pool = databases.create("renamed");
        databases.createTable("renamed", "inbox", "(subject text)");
        admin.createSchema("renamed", "kv");
        admin.allowInbox("renamed", "kv.outcomes");
        Transactions service = instance();
        assertThatThrownBy(() -> jta(service).database("renamed", pool, "a; DROP TABLE account"))
                .isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> jta(service).database("renamed", pool))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("is not JdbcInbox's");
        DataSource source = jta(service).database("renamed", pool, "kv.outcomes");
        service.run(t -> update(source, DEPOSIT));
        root.run(LONG, t -> {
            t.vote(service.join(t.header(), joined -> update(source, DEPOSIT)).vote());
            service.close();
        });

        TransactionRecovery.of(db, "renamed", pool).finish(branch -> {});

        assertThat(amount(pool)).isEqualTo(120);
        assertThat(one(pool, "SELECT count(*) FROM kv.outcomes WHERE id LIKE 'kv:%'"))
                .isEqualTo("2");
    }

    /** Leaves a deposit that is decided, but still prepared, by services that are all gone. */
    private void prepareAndDie(Namespace namespace, String group, String name, DataSource pool) throws SQLException {
        Transactions.Timing idle = new Transactions.Timing(LONG, LONG);
        try (Transactions caller = Transactions.of(withoutWaiting(db), namespace, group)) {
            caller.run(LONG, t -> {
                try (Transactions called = new Transactions(db, namespace, group, TransactionMetrics.NONE, idle)) {
                    DataSource source = jta(called).database(name, pool);
                    t.vote(called.join(t.header(), joined -> update(source, DEPOSIT))
                            .vote());
                }
            });
        }
    }

    private static List<RecoveredBranch> recover(TransactionRecovery recovery) throws SQLException {
        List<RecoveredBranch> results = new ArrayList<>();
        recovery.finish(results::add);
        return results;
    }
}
