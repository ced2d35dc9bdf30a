package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.transactions.Databases.add;
import static io.ratiskv.transactions.Databases.one;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Range;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** No part of a block is dropped, misdirected or still invisible while the rest commits. */
@OnEachServer
@SuppressWarnings("deprecation") // Tests the deprecated front end.
class WholeOutcomeIT extends DatabaseFixture {
    private static final String READ = "SELECT sum(amount) FROM account";
    private static final String LOCK = "SELECT amount FROM account FOR UPDATE";
    private static final String TAKE = "UPDATE account SET amount = amount - 10";

    /** No sweep finishes what the services should finish themselves. */
    private static final Transactions.Timing RARE_SWEEPS =
            new Transactions.Timing(Duration.ofHours(1), Duration.ofHours(1));

    private Transactions tx;
    private DataSource orders;
    private DataSource stock;
    private Service first;
    private Service second;
    private String route = "orders";

    private record Service(Transactions tx, DataSource stock) {
        String execute(String header, String sql) throws SQLException {
            return tx.join(header, joined -> {
                        Databases.execute(stock, sql);
                        return sql;
                    })
                    .vote();
        }
    }

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        tx = service();
        orders = tx.database("orders", databases.pool("orders"));
        stock = tx.database("stock", databases.pool("stock"));
        tx.run(t -> {
            add(orders, 0);
            add(stock, 0);
        });
        first = stockService();
        second = stockService();
    }

    private Transactions service() {
        return closeLater(new Transactions(db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, RARE_SWEEPS));
    }

    private Service stockService() {
        Transactions service = service();
        return new Service(service, service.database("stock", databases.pool("stock")));
    }

    @BeforeEach
    void fill() throws SQLException {
        await().until(() -> databases.prepared() == 0);
        databases.fill();
    }

    private void takeAndRollBack(GlobalTransaction t, boolean toSavepoint, TransactionBlock<SQLException> before)
            throws SQLException {
        try (Connection connection = orders.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            Savepoint savepoint = toSavepoint ? connection.setSavepoint() : null;
            before.run(t);
            statement.execute(TAKE);
            if (toSavepoint) {
                connection.rollback(savepoint);
                connection.commit();
            } else {
                connection.rollback();
            }
        }
    }

    @Test
    void a_local_rollback_fails_the_transaction_if_it_spans_writes_to_the_store_or_another_database()
            throws SQLException {
        Map<String, TransactionBlock<SQLException>> contents = Map.of(
                "a write to the store", t -> t.put("never", "1"),
                "a write to database 'stock'", t -> add(stock, 10),
                "the database of another service", t -> t.vote(first.execute(t.header(), TAKE)));

        contents.forEach((cause, content) -> List.of(true, false)
                .forEach(toSavepoint -> assertThatThrownBy(() -> tx.run(t -> takeAndRollBack(t, toSavepoint, content)))
                        .isInstanceOf(RolledBackException.class)
                        .hasMessageContaining(cause)));

        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(db.get("never")).isEmpty();
    }

    @Test
    void a_local_rollback_keeps_the_work_done_before_and_after_it() throws SQLException {
        tx.run(t -> {
            t.put("before", "1");
            takeAndRollBack(t, false, same -> one(stock, "SELECT amount FROM account"));
            add(stock, 10);
            takeAndRollBack(t, true, same -> t.get("before"));
            add(orders, -1);
        });

        assertThat(databases.amounts()).isEqualTo("99 110");
    }

    @Test
    void all_services_have_committed_when_the_block_returns() throws Exception {
        List<FutureTask<Boolean>> customers = new ArrayList<>();
        for (int customer = 1; customer <= 6; customer++) {
            int base = 100 * customer;
            customers.add(new FutureTask<>(() -> {
                for (int id = base; id < base + 15; id += 3) {
                    insertInThreeBranches(id, id % 2 == 0);
                }
                return true;
            }));
            new Thread(customers.get(customer - 1)).start();
        }

        for (FutureTask<Boolean> customer : customers) {
            customer.get(5, TimeUnit.MINUTES);
        }
    }

    /** Several processes have a branch in the same database, and whichever commits last must report that. */
    private void insertInThreeBranches(int id, boolean isLocalToo) throws SQLException {
        String insert = "INSERT INTO account VALUES (%d, 1)";
        String transaction = tx.call(BEYOND_TIMEOUT, t -> {
            t.vote(first.execute(t.header(), insert.formatted(id)));
            t.vote(second.execute(t.header(), insert.formatted(id + 1)));
            if (isLocalToo) {
                Databases.execute(stock, insert.formatted(id + 2));
            }
            return t.id();
        });

        assertThat(db.range(Range.key(KEYS.branches("stock", TransactionId.parse(transaction))))
                        .entries())
                .isEmpty();
        assertThat(one(databases.pool("stock"), "SELECT count(*) FROM account WHERE id - " + id + " IN (0, 1, 2)"))
                .isEqualTo(isLocalToo ? "3" : "2");
    }

    @Test
    void a_routing_pool_may_choose_another_pool_of_the_same_database_but_not_another_database() throws SQLException {
        Thread test = Thread.currentThread();
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                // Recovery has threads of its own.
                return Thread.currentThread().equals(test) ? route : "orders";
            }
        };
        router.setTargetDataSources(Map.of(
                "orders",
                databases.pool("orders"),
                "reader",
                databases.pool("orders"),
                "stock",
                databases.pool("stock")));
        router.afterPropertiesSet();

        for (DataSource pool : List.of(router, new LazyConnectionDataSourceProxy(router))) {
            databases.fill();
            route = "orders";
            try (Transactions routing = Transactions.of(db, "shop")) {
                DataSource routed = routing.database("orders", pool);
                routing.run(t -> {
                    add(routed, -10);
                    route = "reader";
                    assertThat(one(routed, "SELECT amount FROM account")).isEqualTo("90");
                });
                route = "orders";
                assertThatThrownBy(() -> routing.run(t -> {
                            add(routed, -30);
                            route = "stock";
                            assertThatThrownBy(() -> add(routed, 30)).hasMessageContaining("register each target");
                            route = "orders";
                        }))
                        .isInstanceOf(NotPreparableException.class);
            }
            assertThat(databases.amounts()).isEqualTo("90 100");
        }
    }

    @Test
    void later_work_that_asks_for_a_weaker_isolation_level_commits() throws SQLException {
        tx.run(t -> {
            workAt(Connection.TRANSACTION_SERIALIZABLE, READ, TAKE);
            try (Connection later = orders.getConnection()) {
                assertThat(later.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
            }
            workAt(Connection.TRANSACTION_READ_COMMITTED, READ, TAKE);
        });

        assertThat(databases.amounts()).isEqualTo("80 100");
    }

    @Test
    void work_at_read_committed_cannot_write_after_it_has_read_an_older_snapshot() throws SQLException {
        assertThatThrownBy(() -> tx.run(t -> {
                    add(stock, 10);
                    workAt(Connection.TRANSACTION_REPEATABLE_READ, READ);
                    workAt(Connection.TRANSACTION_READ_COMMITTED, LOCK, READ);
                    assertThatThrownBy(() -> workAt(Connection.TRANSACTION_READ_COMMITTED, TAKE))
                            .hasMessageContaining("older snapshot");
                }))
                .isInstanceOf(NotPreparableException.class);

        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void work_at_read_committed_commits_if_no_write_follows_a_read_of_an_older_snapshot() throws SQLException {
        tx.run(t -> {
            workAt(Connection.TRANSACTION_REPEATABLE_READ, TAKE);
            // On MySQL and MariaDB, a write has taken no snapshot.
            workAt(
                    Connection.TRANSACTION_READ_COMMITTED,
                    LOCK,
                    target == DatabaseTarget.POSTGRESQL ? LOCK : READ,
                    TAKE);
            workAt(Connection.TRANSACTION_READ_COMMITTED, LOCK, TAKE, READ);
            workAt(Connection.TRANSACTION_READ_COMMITTED, LOCK, READ);
        });

        assertThat(databases.amounts()).isEqualTo("70 100");
    }

    @Test
    void a_rollback_frees_a_branch_whose_vote_was_lost_or_came_after_it() throws SQLException {
        String[] late = new String[1];
        assertThatThrownBy(() -> tx.run(Transactions.TIMEOUT_MAX, t -> {
                    first.execute(t.header(), TAKE);
                    late[0] = t.header();
                }))
                .isInstanceOf(RolledBackException.class);
        await().until(() -> databases.prepared() == 0);

        second.execute(late[0], TAKE);

        await().until(() -> databases.prepared() == 0);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    /** Services of earlier releases learn of an abort only from their database's pending record. */
    @Test
    void the_root_tells_its_databases_of_an_abort_that_a_called_service_has_recorded() {
        String[] record = new String[1];
        assertThatThrownBy(() -> tx.run(t -> {
                    RemoteCalls.Context call = RemoteCalls.Context.parse(t.header());
                    record[0] = KEYS.branches("earlier", call.id());
                    t.vote(RemoteCalls.vote(
                            call,
                            List.of(new BranchName(
                                    call.group(), call.id(), "earlier", call.id(), call.deadlineMillis()))));
                    assertThatThrownBy(() -> second.tx().join(t.header(), middle -> {
                                middle.vote(first.execute(middle.header(), TAKE));
                                throw new IllegalStateException("declined");
                            }))
                            .hasMessage("declined");
                    await().until(() -> tx.outcome(t.id()) == TransactionOutcome.ROLLED_BACK);
                }))
                .isInstanceOf(RolledBackException.class);

        await().until(() -> db.get(record[0]).isPresent());
    }

    private void workAt(int level, String... statements) throws SQLException {
        try (Connection connection = orders.getConnection();
                Statement statement = connection.createStatement()) {
            connection.setTransactionIsolation(level);
            connection.setAutoCommit(false);
            for (String sql : statements) {
                statement.execute(sql);
            }
            connection.commit();
        }
    }
}
