package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the application can do with the connections of a transaction, on HikariCP and a real server. */
@OnEachServer(distinct = 3) // Each server has its own driver.
class ConnectionsIT extends ConnectionsFixture {
    /** A query that writes, which its text need not show. */
    private String takeInQuery;

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        open(new Databases(server, "orders", "stock"));
        takeInQuery = admin.writingQuery("stock");
    }

    @Test
    void the_writes_of_closed_and_of_open_connections_commit_with_the_transaction() throws Exception {
        tx.run(t -> {
            Databases.add(orders, 10);
            new JdbcTemplate(stock).execute(TAKE);
            execute(stock.getConnection(), TAKE);
        });
        assertThat(databases.amounts()).isEqualTo("110 80");
    }

    @Test
    void the_schema_of_a_tenant_applies_to_no_other_connection() throws Exception {
        String tenant = "tenant";
        admin.createSchema("stock", tenant);
        databases.createTable("stock", tenant + ".account", "(amount int)");
        TransactionBlock<SQLException> sell = t -> {
            try (Connection connection = stock.getConnection()) {
                admin.useSchema(connection, tenant);
                execute(connection, "INSERT INTO account VALUES (7)");
            }
        };
        tx.run(t -> {
            Databases.execute(stock, TAKE);
            sell.run(t);
            sell.run(t);
            t.put(tenant, "");
        });
        TransactionBlock<SQLException> sellAndTake = t -> {
            sell.run(t);
            Databases.execute(stock, TAKE);
        };
        assertThatThrownBy(() -> tx.run(sellAndTake)).hasMessageContaining("has selected another schema");
        tx.run(t -> Databases.execute(stock, TAKE));
        assertThat(databases.amounts()).isEqualTo("100 80");
        assertThat(Databases.one(databases.pool("stock"), "SELECT sum(amount) FROM " + tenant + ".account"))
                .isEqualTo("14");
    }

    @Test
    void a_connection_obtained_through_metadata_statements_or_unwrap_cannot_commit() throws Exception {
        assertCannotCommit(List.of(
                c -> c.getMetaData().getConnection(),
                c -> c.prepareStatement("SELECT 1")
                        .executeQuery()
                        .getStatement()
                        .getConnection(),
                c -> c.createStatement().unwrap(Statement.class).getConnection(),
                c -> c.getMetaData().unwrap(DatabaseMetaData.class).getConnection(),
                c -> c.unwrap(Connection.class)));
    }

    @Test
    void transaction_control_as_sql_text_fails_the_transaction_even_if_its_error_is_caught() throws Exception {
        for (String control :
                List.of("BEGIN", "START TRANSACTION", "COMMIT", "ROLLBACK", "/* done */ commit", TAKE + "; COMMIT")) {
            assertRefused("SQL text cannot begin or end a transaction", t -> {
                Databases.add(orders, 10);
                try (Connection connection = stock.getConnection()) {
                    execute(connection, TAKE);
                    assertThatThrownBy(() -> execute(connection, control)).isInstanceOf(SQLException.class);
                }
            });
        }
    }

    @Test
    void the_class_of_the_driver_cannot_be_unwrapped() throws Exception {
        try (Connection plain = databases.pool("stock").getConnection()) {
            tx.run(t -> {
                try (Connection connection = stock.getConnection()) {
                    assertThatThrownBy(() -> connection.unwrap(plain.getClass()))
                            .hasMessageContaining("one of the driver's interfaces");
                }
            });
        }
    }

    @Test
    void a_change_through_a_result_set_is_a_write() throws Exception {
        tx.run(t -> {
            try (Connection connection = orders.getConnection();
                    Statement statement =
                            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = statement.executeQuery("SELECT * FROM account")) {
                rows.next();
                rows.updateInt("amount", 7);
                rows.updateRow();
            }
        });
        assertThat(databases.amounts()).isEqualTo("7 100");
    }

    @Test
    void using_a_connection_opened_before_the_block_fails_the_transaction_even_if_the_error_is_caught()
            throws Exception {
        try (Connection earlier = orders.getConnection();
                PreparedStatement take = earlier.prepareStatement(TAKE)) {
            assertRefused("get the connection inside the block", t -> {
                Databases.execute(stock, TAKE);
                assertThatThrownBy(take::execute).isInstanceOf(SQLException.class);
            });
            tx.run(t -> Databases.execute(stock, TAKE));
            take.execute();
        }
        assertThat(databases.amounts()).isEqualTo("90 90");
    }

    @Test
    void a_global_transaction_cannot_begin_inside_a_writable_local_transaction() throws Exception {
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
    void a_second_connection_joins_the_transaction_while_the_first_is_idle() throws Exception {
        TransactionBlock<Exception> take = t -> {
            try (Connection idle = stock.getConnection()) {
                Databases.execute(stock, TAKE);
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
        assertThatThrownBy(() -> execute(kept.get(0), TAKE)).hasMessage("the transaction of this connection has ended");
    }

    @Test
    void a_connection_accepts_only_the_isolation_level_of_its_transaction() throws Exception {
        assertRefused("ask for it when the transaction begins", t -> {
            try (Connection connection = orders.getConnection()) {
                connection.setTransactionIsolation(connection.getTransactionIsolation());
                execute(connection, TAKE);
                assertThatThrownBy(() -> connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE))
                        .isInstanceOf(SQLException.class);
            }
        });
    }

    @Test
    void a_block_that_hangs_loses_its_locks_and_its_connections_at_the_timeout() throws Exception {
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
    void a_database_that_was_only_read_needs_no_decision_on_postgresql() throws Exception {
        String id = tx.call(t -> {
            Databases.execute(stock, "SELECT * FROM account");
            Databases.add(orders, 10);
            return t.id();
        });
        assertThat(databases.amounts()).isEqualTo("110 100");
        assertThat(db.get(KEYS.decision(TransactionId.parse(id))).isEmpty())
                .isEqualTo(target == DatabaseTarget.POSTGRESQL);
    }

    @Test
    void a_query_that_writes_or_locks_is_prepared() throws Exception {
        for (String query : List.of(takeInQuery, "SELECT * FROM account FOR UPDATE")) {
            String id = tx.call(t -> {
                Databases.execute(stock, query);
                Databases.add(orders, 10);
                return t.id();
            });
            assertThat(tx.outcome(id)).as(query).isEqualTo(TransactionOutcome.COMMITTED);
        }
        assertThat(databases.amounts()).isEqualTo("120 90");
    }
}
