package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the application can do with the connections of a transaction, on HikariCP and a real server. */
@OnEachServer(distinct = 3) // Each server has its own driver.
class ConnectionsIT extends ConnectionsFixture {
    private static final String AMOUNT = "SELECT amount FROM account";

    /** A query that writes, which its text need not show. */
    private String takeInQuery;

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        open(new Databases(server, "orders", "stock"));
        admin.writingQuery("orders");
        takeInQuery = admin.writingQuery("stock");
    }

    @Test
    void under_jta_the_writes_of_closed_and_of_open_connections_commit_with_the_transaction() throws Exception {
        select(FrontEnd.JTA);
        tx.run(t -> {
            Databases.add(orders, 10);
            new JdbcTemplate(stock).execute(TAKE);
            execute(stock.getConnection(), TAKE);
        });
        assertThat(databases.amounts()).isEqualTo("110 80");
    }

    @OnEachFrontEnd
    void the_schema_of_a_tenant_applies_to_no_other_connection(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        String tenant = "tenant" + frontEnd.suffix();
        admin.createSchema("stock", tenant);
        databases.createTable("stock", tenant + ".account", "(amount int)");
        TransactionBlock<SQLException> sell = t -> {
            try (Connection connection = stock.getConnection()) {
                admin.useSchema(connection, tenant);
                execute(connection, "INSERT INTO account VALUES (7)");
                commit(connection);
            }
        };
        tx.run(t -> {
            commit(stock, TAKE);
            sell.run(t);
            sell.run(t);
            t.put(tenant, "");
        });
        TransactionBlock<SQLException> sellAndTake = t -> {
            sell.run(t);
            commit(stock, TAKE);
        };
        if (frontEnd == FrontEnd.JTA) {
            assertThatThrownBy(() -> tx.run(sellAndTake)).hasMessageContaining("has selected another schema");
        } else {
            tx.run(sellAndTake);
        }
        tx.run(t -> commit(stock, TAKE));
        assertThat(databases.amounts()).isEqualTo(frontEnd == FrontEnd.JTA ? "100 80" : "100 70");
        assertThat(Databases.one(databases.pool("stock"), "SELECT sum(amount) FROM " + tenant + ".account"))
                .isEqualTo(frontEnd == FrontEnd.JTA ? "14" : "21");
    }

    @Test
    void writes_that_are_neither_committed_nor_rolled_back_fail_the_whole_transaction() throws Exception {
        for (String write : List.of(TAKE, takeInQuery)) {
            assertRefused(UNCOMMITTED, t -> {
                Databases.add(orders, 10);
                new JdbcTemplate(stock).execute(write);
            });
            assertRefused(UNCOMMITTED, t -> {
                commit(stock, TAKE);
                new JdbcTemplate(stock).execute(write);
            });
            assertRefused(UNCOMMITTED, t -> execute(stock.getConnection(), write));
        }
    }

    @Test
    void uncommitted_writes_of_a_second_connection_fail_the_whole_transaction() throws Exception {
        assertRefused(UNCOMMITTED, t -> {
            try (Connection first = stock.getConnection()) {
                new JdbcTemplate(stock).execute(TAKE);
                first.commit();
            }
        });
    }

    @Test
    void row_locks_that_are_neither_committed_nor_rolled_back_fail_the_whole_transaction() throws Exception {
        assertRefused(UNCOMMITTED, t -> {
            Databases.add(orders, 10);
            Databases.one(stock, AMOUNT + " FOR UPDATE");
        });
    }

    @Test
    void a_rollback_undoes_only_the_uncommitted_work_of_its_connection() throws Exception {
        tx.run(t -> {
            commit(stock, TAKE);
            try (Connection connection = stock.getConnection()) {
                execute(connection, TAKE);
                connection.rollback();
                execute(connection, TAKE);
                Savepoint savepoint = connection.setSavepoint();
                execute(connection, TAKE);
                connection.rollback(savepoint);
                connection.commit();
                execute(connection, TAKE);
                connection.rollback();
            }
            assertThat(databases.amounts()).isEqualTo("100 100");
        });
        assertThat(databases.amounts()).isEqualTo("100 80");
    }

    @Test
    void reads_and_failed_statements_need_no_commit() throws Exception {
        tx.run(t -> {
            Databases.one(stock, AMOUNT);
            commit(stock, TAKE);
            assertThat(Databases.one(stock, "SELECT amount FROM account")).isEqualTo("90");
            assertThatThrownBy(() -> Databases.add(stock, -1000)).hasMessageContaining("account_amount_check");
            Databases.add(orders, 10);
        });
        assertThat(databases.amounts()).isEqualTo("110 90");
    }

    @OnEachFrontEnd
    void a_connection_obtained_through_metadata_statements_or_unwrap_commits_only_with_the_transaction(
            FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        assertCommitsOnlyWithTheWhole(List.of(
                c -> c.getMetaData().getConnection(),
                c -> c.prepareStatement("SELECT 1")
                        .executeQuery()
                        .getStatement()
                        .getConnection(),
                c -> c.createStatement().unwrap(Statement.class).getConnection(),
                c -> c.getMetaData().unwrap(DatabaseMetaData.class).getConnection(),
                c -> c.unwrap(Connection.class)));
    }

    @OnEachFrontEnd
    void transaction_control_as_sql_text_fails_the_transaction_even_if_its_error_is_caught(FrontEnd frontEnd)
            throws Exception {
        select(frontEnd);
        for (String control :
                List.of("BEGIN", "START TRANSACTION", "COMMIT", "ROLLBACK", "/* done */ commit", TAKE + "; COMMIT")) {
            assertRefused("SQL text cannot begin or end a transaction", t -> {
                Databases.add(orders, 10);
                try (Connection connection = stock.getConnection()) {
                    execute(connection, TAKE);
                    assertThatThrownBy(() -> execute(connection, control)).isInstanceOf(SQLException.class);
                    if (frontEnd == FrontEnd.DEPRECATED) {
                        connection.setAutoCommit(true);
                    }
                }
            });
        }
    }

    @OnEachFrontEnd
    void the_class_of_the_driver_cannot_be_unwrapped(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        try (Connection plain = databases.pool("stock").getConnection()) {
            tx.run(t -> {
                try (Connection connection = stock.getConnection()) {
                    assertThatThrownBy(() -> connection.unwrap(plain.getClass()))
                            .hasMessageContaining("one of the driver's interfaces");
                }
            });
        }
    }

    @OnEachFrontEnd
    void a_change_through_a_result_set_is_a_write(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        tx.run(t -> {
            try (Connection connection = orders.getConnection();
                    Statement statement =
                            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = statement.executeQuery("SELECT * FROM account")) {
                rows.next();
                if (frontEnd == FrontEnd.DEPRECATED) {
                    rows.updateInt("amount", -1);
                    assertThatThrownBy(rows::updateRow).hasMessageContaining("account_amount_check");
                }
                rows.updateInt("amount", 7);
                rows.updateRow();
            }
        });
        assertThat(databases.amounts()).isEqualTo("7 100");
    }

    @OnEachFrontEnd
    void using_a_connection_opened_before_the_block_fails_the_transaction_even_if_the_error_is_caught(FrontEnd frontEnd)
            throws Exception {
        select(frontEnd);
        try (Connection earlier = orders.getConnection();
                PreparedStatement take = earlier.prepareStatement(TAKE)) {
            assertRefused("get the connection inside the block", t -> {
                commit(stock, TAKE);
                assertThatThrownBy(take::execute).isInstanceOf(SQLException.class);
            });
            tx.run(t -> commit(stock, TAKE));
            take.execute();
        }
        assertThat(databases.amounts()).isEqualTo("90 90");
    }

    @OnEachFrontEnd
    void a_global_transaction_cannot_begin_inside_a_writable_local_transaction(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        try (Connection earlier = stock.getConnection()) {
            assertThatThrownBy(() -> tx.run(t -> Databases.add(orders, 10)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("holds a connection with auto-commit off");
            earlier.setReadOnly(true);
            tx.run(t -> Databases.add(orders, 10));
        }
        assertThat(databases.amounts()).isEqualTo("110 100");
    }

    @Test
    void a_second_connection_reads_but_does_not_write_in_auto_commit_mode() throws Exception {
        for (String write : List.of(TAKE, takeInQuery)) {
            assertRefused("would commit on its own", t -> {
                try (Connection first = orders.getConnection()) {
                    first.setAutoCommit(false);
                    execute(first, "SELECT 1");
                    assertThat(Databases.one(orders, "SELECT amount FROM account"))
                            .isEqualTo("100");
                    assertThatThrownBy(() -> Databases.execute(orders, write)).isInstanceOf(SQLException.class);
                }
            });
        }
    }

    @Test
    void a_second_connection_cannot_commit_writes_while_the_first_is_in_a_transaction() throws Exception {
        for (String write : List.of(TAKE, takeInQuery)) {
            assertRefused("would commit on its own", t -> {
                Databases.add(orders, 10);
                try (Connection reading = stock.getConnection()) {
                    execute(reading, "SELECT 1");
                    commit(stock, "SELECT 1");
                    assertThatThrownBy(() -> commit(stock, write)).isInstanceOf(SQLException.class);
                }
            });
        }
    }

    @OnEachFrontEnd
    void a_second_connection_joins_the_transaction_while_the_first_is_idle(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        TransactionBlock<Exception> take = t -> {
            try (Connection idle = stock.getConnection()) {
                commit(stock, TAKE);
            }
        };
        assertThatThrownBy(() -> tx.run(t -> {
                    take.run(t);
                    throw new IllegalStateException("no more boxes");
                }))
                .hasMessage("no more boxes");
        assertThat(databases.amounts()).isEqualTo("100 100");

        tx.run(take);
        assertThat(databases.amounts()).isEqualTo("100 90");
    }

    @Test
    void a_connection_is_closed_once_its_transaction_has_failed() {
        List<Connection> kept = new ArrayList<>();
        assertThatThrownBy(() -> tx.run(t -> {
                    kept.add(orders.getConnection());
                    t.rollBack("on purpose");
                }))
                .isInstanceOf(RolledBackException.class);
        assertThatThrownBy(() -> execute(kept.get(0), TAKE)).hasMessage("the connection is closed");
    }

    @Test
    void the_read_only_mode_ends_with_its_local_transaction() throws Exception {
        tx.run(t -> {
            commit(stock, TAKE);
            try (Connection connection = stock.getConnection()) {
                connection.setReadOnly(true);
                assertThatThrownBy(() -> execute(connection, TAKE)).message().containsPattern("(?i)read.only");
                connection.rollback();
                execute(connection, "SELECT 1");
                connection.commit();
            }
            commit(stock, TAKE);
            Databases.add(orders, 10);
        });
        assertThat(databases.amounts()).isEqualTo("110 80");
    }

    @Test
    void the_isolation_level_set_on_first_use_applies_until_the_transaction_ends() throws Exception {
        boolean byDefault = seesConcurrentCommit(connection -> {});
        for (int level : List.of(Connection.TRANSACTION_READ_COMMITTED, Connection.TRANSACTION_REPEATABLE_READ)) {
            assertThat(seesConcurrentCommit(connection -> connection.setTransactionIsolation(level)))
                    .as("at level " + level)
                    .isEqualTo(level == Connection.TRANSACTION_READ_COMMITTED);
            assertThat(seesConcurrentCommit(connection -> {}))
                    .as("after level " + level)
                    .isEqualTo(byDefault);
        }
    }

    private boolean seesConcurrentCommit(ThrowingConsumer<Connection> configure) throws SQLException {
        return tx.call(t -> {
            try (Connection connection = orders.getConnection();
                    Statement statement = connection.createStatement()) {
                configure.accept(connection);
                String before = first(statement.executeQuery(AMOUNT));
                Databases.add(databases.pool("orders"), 1);
                return !first(statement.executeQuery(AMOUNT)).equals(before);
            }
        });
    }

    private static String first(ResultSet rows) throws SQLException {
        assertThat(rows.next()).isTrue();
        return rows.getString(1);
    }

    @OnEachFrontEnd
    void a_block_that_hangs_loses_its_locks_and_its_connections_at_the_timeout(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        assertThatThrownBy(() -> tx.run(SHORT_TIMEOUT, t -> {
                    try {
                        Databases.add(orders, 10);
                        execute(stock.getConnection(), "SELECT 1");
                        execute(stock.getConnection(), TAKE);
                    } catch (SQLException e) {
                        // On a slow machine, the timeout already ends one of these statements.
                        if (!((OpenTransaction) t).isExpired(System.currentTimeMillis())) {
                            throw e;
                        }
                    }
                    for (String name : List.of("orders", "stock")) {
                        takeWhenUnlocked(name);
                    }
                    // The one that remains is recovery's.
                    await().until(() -> pools.stream()
                            .allMatch(pool -> pool.getHikariPoolMXBean().getActiveConnections() <= 1));
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageEndingWith("it has timed out");
        assertThat(databases.amounts()).isEqualTo("90 90");
    }

    @Test
    void a_database_that_was_only_read_needs_no_decision() throws Exception {
        String id = tx.call(t -> {
            commit(stock, "SELECT * FROM account");
            Databases.add(orders, 10);
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("110 100");
        assertThat(db.get(KEYS.decision(TransactionId.parse(id)))).isEmpty();
    }

    @OnEachFrontEnd
    void a_query_that_writes_or_locks_is_prepared(FrontEnd frontEnd) throws Exception {
        select(frontEnd);
        for (String query : List.of(takeInQuery, "SELECT * FROM account FOR UPDATE")) {
            String id = tx.call(t -> {
                commit(stock, query);
                Databases.add(orders, 10);
                return t.id();
            });
            assertThat(tx.outcome(id)).as(query).isEqualTo(TransactionOutcome.COMMITTED);
        }
        assertThat(databases.amounts()).isEqualTo("120 90");
    }
}
