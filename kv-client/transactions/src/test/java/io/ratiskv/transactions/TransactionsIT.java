package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Add;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.NoBindingException;
import io.ratiskv.client.OutOfBoundsException;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.Settlement;
import io.ratiskv.client.Unrouted;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.WatchListener;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

/** Plain JDBC in databases of a real server, and the real store. */
@OnEachServer
class TransactionsIT extends DatabaseFixture {
    private static final String IDS = "SELECT id FROM account ORDER BY id";

    private Transactions tx;
    private DataSource orders;
    private DataSource stock;

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        tx = closeLater(Transactions.of(db, "shop"));
        orders = jta(tx).database("orders", databases.pool("orders"));
        stock = jta(tx).database("stock", databases.pool("stock"));
        tx.run(t -> {
            Databases.add(orders, 0);
            Databases.add(stock, 0);
        });
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
    }

    private void nothingHasHappened() throws SQLException {
        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(databases.prepared()).isZero();
        assertThat(db.get("never")).isEmpty();
    }

    @Test
    void two_databases_and_the_store_commit_together() throws Exception {
        String mail = "mail-" + target;
        db.queues().define(QueueSpec.of(mail));
        String id = tx.call(t -> {
            Databases.add(orders, -10);
            Databases.add(stock, 10);
            t.put("last", "7");
            t.send(Message.to(mail).body("7"));
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(db.get("last").orElseThrow().valueText()).isEqualTo("7");
        assertThat(db.queues().peek(mail, 0, 10)).hasSize(1);
        assertThat(databases.prepared()).isZero();
        assertThat(tx.outcome(id)).isEqualTo(TransactionOutcome.COMMITTED);
        await().untilAsserted(() ->
                assertThat(db.range(Range.prefix("tx/b/")).entries()).isEmpty());
    }

    @Test
    void pending_records_are_deleted_in_periodic_batches_instead_of_one_write_per_database() throws Exception {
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
    void a_received_message_is_settled_atomically_with_the_database_writes_or_is_redelivered() throws Exception {
        String queue = "orders-" + target;
        db.queues().define(QueueSpec.of(queue));
        db.queues().send(Message.to(queue).body("apple"));
        try (Deliveries deliveries = db.queues().take(Consume.from(queue))) {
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
        assertThat(db.queues().peek(queue, 0, 10)).isEmpty();
        assertThat(databases.amounts()).isEqualTo("90 100");
    }

    @Test
    void an_exception_from_the_block_is_rethrown_and_everything_is_rolled_back() throws Exception {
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
    void a_concurrent_change_of_a_key_that_was_read_rolls_the_transaction_back() throws Exception {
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
    void the_outcome_of_a_one_phase_commit_is_undecided_once_its_inbox_row_may_have_expired() {
        long weekAgo = System.currentTimeMillis() - Duration.ofDays(7).toMillis();
        TransactionId id = new TransactionId(7, 1);
        assertThat(tx.outcome(new BranchName("shop/test", id, "stock", id, weekAgo).toString()))
                .isEqualTo(TransactionOutcome.UNDECIDED);
        assertThat(tx.outcome(new BranchName("shop/test", id, "stock", id, System.currentTimeMillis()).toString()))
                .isEqualTo(TransactionOutcome.ROLLED_BACK);
    }

    @Test
    void a_transaction_on_a_single_database_writes_no_decision() throws Exception {
        String id = tx.call(t -> {
            Databases.add(orders, -10);
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("90 100");
        assertThat(db.get(KEYS.decision(TransactionId.parse(id)))).isEmpty();
    }

    @Test
    void an_exception_in_a_nested_block_rolls_back_the_outer_transaction_even_if_it_is_caught() throws Exception {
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
    void another_service_joins_the_transaction_through_a_header_and_a_vote() throws Exception {
        tx.run(t -> {
            Databases.add(orders, -10);
            t.vote(addInOtherService(t.header(), 10));
        });
        assertThat(databases.amounts()).isEqualTo("90 110");
        assertThat(databases.prepared()).isZero();
    }

    @Test
    void a_service_watches_for_decisions_from_its_first_call_on_and_misses_none_while_the_watch_opens()
            throws Exception {
        List<Runnable> opening = new CopyOnWriteArrayList<>();
        CompletableFuture<WatchHandle> opened = new CompletableFuture<>();
        KvClient slow = intercepted(KvClient.class, (method, args) -> {
            if (!method.getName().equals("watch") || args.length != 2) {
                return method.invoke(db, args);
            }
            opening.add(() -> opened.complete(db.watch((Watch) args[0], (WatchListener) args[1])));
            return intercepted(
                    WatchHandle.class, (call, given) -> opened.isDone() ? call.invoke(opened.get(), given) : null);
        });
        DataSource pool = databases.create("called");
        Transactions.Timing noSweeps = new Transactions.Timing(Duration.ofHours(1), Duration.ofHours(1));
        try (Transactions called =
                new Transactions(slow, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, noSweeps)) {
            DataSource source = jta(called).database("called", pool);
            called.run(t -> {
                Databases.add(source, 1);
                t.put("own", "yes");
            });
            assertThat(opening).isEmpty();

            CompletableFuture<String> id = new CompletableFuture<>();
            FutureTask<Boolean> root = new FutureTask<>(() -> tx.call(t -> {
                id.complete(t.id());
                t.vote(called.join(t.header(), joined -> {
                            Databases.add(source, 10);
                            return true;
                        })
                        .vote());
                return true;
            }));
            new Thread(root).start();
            await().until(() -> root.isDone() || (id.isDone() && tx.outcome(id.get()) == TransactionOutcome.COMMITTED));
            assertThat(opening).hasSize(1);
            opening.get(0).run();
            root.get();
            assertThat(Databases.one(pool, "SELECT amount FROM account")).isEqualTo("111");
        }
    }

    @Test
    void the_next_call_opens_the_watch_for_decisions_again_if_it_has_ended() throws Exception {
        List<WatchListener> listeners = new CopyOnWriteArrayList<>();
        KvClient observed = intercepted(KvClient.class, (method, args) -> {
            if (method.getName().equals("watch") && args.length == 2) {
                listeners.add((WatchListener) args[1]);
            }
            return method.invoke(db, args);
        });
        try (Transactions called = new Transactions(
                observed,
                Namespace.DEFAULT,
                "shop",
                TransactionMetrics.NONE,
                new Transactions.Timing(Duration.ofHours(1), Duration.ofHours(1)))) {
            DataSource source = jta(called).database("called_again", databases.create("called_again"));
            Callable<Boolean> call = () -> tx.call(t -> {
                t.vote(called.join(t.header(), joined -> {
                            Databases.add(source, 1);
                            return true;
                        })
                        .vote());
                return true;
            });
            call.call();
            call.call();
            assertThat(listeners).hasSize(1);

            listeners.get(0).ended(Optional.of(new IllegalStateException("too many watches")));
            call.call();
            assertThat(listeners).hasSize(2);
        }
    }

    private interface Calls {
        Object call(Method method, Object[] args) throws Exception;
    }

    private static <T> T intercepted(Class<T> type, Calls calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            try {
                return calls.call(method, args);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }));
    }

    @Test
    void a_call_without_a_vote_rolls_everything_back() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    addInOtherService(t.header(), 10);
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContainingAll("returned no vote", "may have committed");
        assertThat(databases.amounts()).isEqualTo("100 100");
        await().until(() -> databases.prepared() == 0);
    }

    @Test
    void the_inbox_cleanup_deletes_old_transaction_rows_but_keeps_saga_step_rows() throws Exception {
        DataSource pool = databases.pool("stock");
        Databases.execute(
                pool,
                "INSERT INTO inbox (id, state, changed_ms) VALUES ('kv:old', 'DONE', 5), ('step/old', 'DONE', 5), ('kv:new', 'DONE', "
                        + System.currentTimeMillis() + ")");
        try (Transactions other = Transactions.of(db, "shop")) {
            jta(other).database("stock", pool);
            await().until(() -> Databases.one(pool, "SELECT count(*) FROM inbox WHERE id = 'kv:old'")
                    .equals("0"));
        }
        assertThat(Databases.one(pool, "SELECT count(*) FROM inbox WHERE id IN ('kv:new', 'step/old')"))
                .isEqualTo("2");
    }

    @Test
    void a_repeated_call_has_one_effect() throws Exception {
        tx.run(t -> {
            String header = t.header();
            // The first response is lost. The rows differ, because the second call would otherwise wait for the first
            // one's lock.
            inOtherService(header, "INSERT INTO account VALUES (2, 1)");
            t.vote(inOtherService(header, "INSERT INTO account VALUES (3, 1)"));
        });
        assertThat(Databases.column(stock, IDS)).containsExactly("1", "3");
        await().until(() -> databases.prepared() == 0);
    }

    @Test
    void two_calls_to_one_service_do_not_see_each_others_rows() throws Exception {
        tx.run(t -> {
            t.vote(addInOtherService(t.header(), 10));
            Joined<String> read =
                    joinOnOtherThread(t.header(), joined -> Databases.one(stock, "SELECT amount FROM account"));
            assertThat(read.value()).isEqualTo("100");
            t.vote(read.vote());
        });
        assertThat(databases.amounts()).isEqualTo("100 110");
    }

    @Test
    void a_called_service_returns_its_connection_to_the_pool_when_it_votes() throws Exception {
        // Recovery reserves one of the two connections.
        try (HikariDataSource pool = hikari(databases.pool("stock"), 2);
                Transactions service = Transactions.of(db, "shop")) {
            DataSource source = jta(service).database("stock", pool);
            tx.run(t -> {
                for (int id = 2; id <= 4; id++) {
                    String insert = "INSERT INTO account VALUES (" + id + ", 1)";
                    t.vote(service.join(t.header(), joined -> {
                                Databases.execute(source, insert);
                                return insert;
                            })
                            .vote());
                }
                assertThat(databases.prepared()).isEqualTo(3);
                // The next borrower's work is not part of a branch.
                Databases.execute(pool, "INSERT INTO account VALUES (5, 1)");
                assertThat(Databases.column(databases.pool("stock"), IDS)).containsExactly("1", "5");
            });
        }
        assertThat(Databases.column(stock, IDS)).containsExactly("1", "2", "3", "4", "5");
    }

    @Test
    void callbacks_of_both_services_see_the_committed_rows() throws Exception {
        CompletableFuture<String> inCaller = new CompletableFuture<>();
        CompletableFuture<String> inCalled = new CompletableFuture<>();
        tx.run(t -> {
            Databases.add(orders, -10);
            t.afterCommit(() -> readAmount(orders, inCaller));
            t.vote(joinOnOtherThread(t.header(), joined -> {
                        Databases.add(stock, 10);
                        joined.afterCommit(() -> readAmount(stock, inCalled));
                        return "";
                    })
                    .vote());
        });
        assertThat(inCaller).isCompletedWithValue("90");
        assertThat(inCalled).succeedsWithin(TIMEOUT).isEqualTo("110");
    }

    private static void readAmount(DataSource source, CompletableFuture<String> result) {
        try {
            result.complete(Databases.one(source, "SELECT amount FROM account"));
        } catch (SQLException e) {
            result.completeExceptionally(e);
        }
    }

    @Test
    void a_connection_that_another_thread_opens_commits_independently() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    onOtherThread(() -> {
                        Databases.add(stock, 10);
                        return null;
                    });
                    t.rollBack("on purpose");
                }))
                .hasMessageContaining("on purpose");
        assertThat(databases.amounts()).isEqualTo("100 110");
    }

    private String addInOtherService(String header, int amount) throws Exception {
        return inOtherService(header, "UPDATE account SET amount = amount + " + amount);
    }

    private String inOtherService(String header, String sql) throws Exception {
        return joinOnOtherThread(header, t -> {
                    Databases.execute(stock, sql);
                    return sql;
                })
                .vote();
    }

    /** As if it were another process, which has nothing but the header. */
    private Joined<String> joinOnOtherThread(String header, TransactionWork<String, SQLException> work)
            throws Exception {
        return onOtherThread(() -> tx.join(header, work));
    }

    private static <T> T onOtherThread(Callable<T> work) throws Exception {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    @Test
    void a_running_statement_is_canceled_at_the_transaction_timeout() throws Exception {
        long begun = System.nanoTime();
        assertThatThrownBy(() -> tx.run(Duration.ofMillis(500), t -> {
                    Databases.add(orders, -10);
                    Databases.execute(stock, admin.sleepSql());
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("it has timed out");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(TIMEOUT);
        nothingHasHappened();
    }

    @Test
    void a_message_that_its_topic_refuses_rolls_back_the_databases() throws Exception {
        db.queues().defineTopic("strict", Unrouted.REFUSE);

        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    Databases.add(stock, 10);
                    t.put("never", "7");
                    t.send(Message.toTopic("strict"));
                }))
                .isInstanceOf(RolledBackException.class)
                .hasCauseInstanceOf(NoBindingException.class);

        nothingHasHappened();
    }

    @Test
    void an_add_beyond_its_bound_rolls_back_the_databases() throws Exception {
        String key = "seats-" + target;
        tx.run(t -> {
            t.add(key, 3);
            t.add(Add.of(key, -2).atLeast(0));
        });
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    t.add(Add.of(key, -2).atLeast(0));
                }))
                .isInstanceOf(RolledBackException.class)
                .hasCauseInstanceOf(OutOfBoundsException.class);
        assertThat(db.get(key).orElseThrow().valueText()).isEqualTo("1");
        nothingHasHappened();
    }

    @Test
    void a_new_or_deleted_key_in_a_range_that_was_read_rolls_back_unless_it_was_peeked() throws Exception {
        String prefix = "rows-" + target + "/";
        Range rows = Range.prefix(prefix).descending();
        for (Runnable change : List.<Runnable>of(() -> db.put(prefix + 1, ""), () -> db.delete(prefix + 1))) {
            assertThatThrownBy(() -> tx.run(t -> {
                        Databases.add(orders, -10 - t.range(rows).entries().size());
                        change.run();
                    }))
                    .isInstanceOf(RolledBackException.class)
                    .hasMessageContaining("has changed");
        }
        nothingHasHappened();

        tx.run(t -> {
            t.put(prefix + 2, "" + t.peek(rows).entries().size());
            db.put(prefix + 1, "");
        });
        tx.run(t -> t.scan(rows).forEach(row -> t.delete(row.key())));
        assertThat(db.range(rows).entries()).isEmpty();
    }

    @Test
    void the_decision_includes_started_reads_and_range_deletes_and_a_later_write_is_refused() throws Exception {
        String prefix = "started-" + target + "/";
        db.put(prefix + 1, "");
        List<CompletableFuture<?>> started = new ArrayList<>();
        GlobalTransaction ended = tx.call(t -> {
            started.add(t.rangeAsync(Range.prefix(prefix))
                    .thenAccept(found -> t.put(prefix + 2, "" + found.entries().size())));
            t.deleteRange(KeyRange.between(prefix, prefix + 2));
            t.deleteRange(KeyRange.prefix(prefix + 3));
            t.put(prefix + 33, "new");
            return t;
        });
        assertThat(started.get(0)).isCompleted();
        assertThat(db.scan(Range.prefix(prefix)).map(KeyValue::valueText)).containsExactly("1", "new");
        assertThatThrownBy(() -> ended.put(prefix, "")).isInstanceOf(IllegalStateException.class);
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
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    for (int i = 0; i <= StoreWork.OPERATIONS_MAX; i++) {
                        t.getAsync("never" + i);
                    }
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("100 keys and messages");
        nothingHasHappened();
    }

    @Test
    void a_database_whose_user_cannot_create_the_inbox_table_is_rejected_at_registration() throws Exception {
        databases.create("closed");
        admin.createUser("guest");
        Databases.execute(databases.asSuperuser("closed"), "GRANT SELECT ON account TO guest");
        assertThatThrownBy(() -> jta(tx).database("closed", admin.source("closed", "guest")))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("may not create the table inbox");
    }

    @Test
    void a_database_is_rejected_at_registration_if_another_database_has_its_name() {
        try (Transactions other = Transactions.of(db, "shop")) {
            assertThatThrownBy(() -> jta(other).database("orders", databases.pool("stock")))
                    .isInstanceOf(NotPreparableException.class)
                    .hasMessageContaining("another database takes part under the name 'orders'");
        }
    }

    @Test
    void the_inbox_table_is_created_only_by_the_first_transaction_so_that_migrations_see_an_empty_schema()
            throws Exception {
        admin.createDatabase("fresh");
        admin.allowMigration("fresh", "note");
        DataSource fresh = jta(tx).database("fresh", databases.pool("fresh"));
        assertThat(admin.tableCount("fresh")).isZero();

        Databases.execute(fresh, "CREATE TABLE note (id int)");
        tx.run(t -> Databases.execute(fresh, "INSERT INTO note VALUES (1)"));
        assertThat(admin.tableCount("fresh")).isEqualTo(2);
    }

    @Test
    void a_user_that_may_not_create_tables_works_with_the_inbox_table_of_the_manual() throws Exception {
        databases.create("migrated");
        admin.createUser("clerk");
        Matcher example = Pattern.compile("(?s)```sql\n-- " + admin.manualLabel() + "\n(.*?);\n```")
                .matcher(Files.readString(Path.of("..", "..", "docs", "develop", "inbox.md")));
        assertThat(example.find()).isTrue();
        DataSource owner = databases.asSuperuser("migrated");
        Databases.execute(owner, example.group(1).replace("TO shop", "TO clerk").split(";"));
        Databases.execute(owner, "GRANT SELECT, UPDATE ON account TO clerk");

        DataSource migrated = jta(tx).database("migrated", admin.source("migrated", "clerk"));
        tx.run(t -> {
            Databases.add(orders, -10);
            Databases.add(migrated, 10);
        });

        assertThat(Databases.one(owner, "SELECT amount FROM account")).isEqualTo("110");
    }
}
