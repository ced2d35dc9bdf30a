package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgConnection;
import org.springframework.jdbc.core.JdbcTemplate;

/** What the application can do with the connections of a transaction, on HikariCP and a real PostgreSQL. */
final class ConnectionsIT {
    private static final Keys KEYS = new Keys(Namespace.DEFAULT);
    private static final String TAKE = "UPDATE account SET amount = amount - 10";
    private static final String TAKE_IN_QUERY = "WITH taken AS (" + TAKE + " RETURNING id) SELECT * FROM taken";
    private static final String UNCOMMITTED = "call commit() or rollback() before closing it";

    /** Long enough for a few statements on a loaded machine. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    @TempDir
    static Path directory;

    private static final List<HikariDataSource> POOLS = new ArrayList<>();
    private static StoreMember member;
    private static Databases databases;
    private static KvClient db;
    private static Transactions tx;
    private static DataSource orders;
    /** Its pool has auto-commit off. */
    private static DataSource stock;

    private interface Route {
        Connection from(Connection connection) throws SQLException;
    }

    @BeforeAll
    static void start() throws Exception {
        member = new StoreMember(directory);
        databases = new Databases("orders", "stock");
        db = member.client();
        tx = Transactions.of(db, "shop");
        orders = tx.database("orders", pool("orders", true));
        stock = tx.database("stock", pool("stock", false));
        tx.run(t -> {
            Databases.one(orders, "SELECT 1");
            Databases.one(stock, "SELECT 1");
        });
    }

    private static DataSource pool(String database, boolean autoCommit) {
        HikariDataSource pool = new HikariDataSource();
        pool.setDataSource(databases.pool(database));
        pool.setMaximumPoolSize(4);
        pool.setAutoCommit(autoCommit);
        POOLS.add(pool);
        return pool;
    }

    @AfterAll
    static void stop() throws Exception {
        tx.close();
        POOLS.forEach(HikariDataSource::close);
        db.close();
        databases.close();
        member.close();
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static void commit(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            execute(connection, sql);
            connection.commit();
        }
    }

    private static void assertRefused(String remedy, TransactionBlock<Exception> block) throws SQLException {
        assertThatThrownBy(() -> tx.run(block))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining(remedy);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void writes_that_are_neither_committed_nor_rolled_back_fail_the_whole_transaction() throws Exception {
        for (String write : List.of(TAKE, TAKE_IN_QUERY)) {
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
    void uncommitted_writes_of_a_second_connection_and_of_copy_fail_it_too() throws Exception {
        assertRefused(UNCOMMITTED, t -> {
            try (Connection first = stock.getConnection()) {
                new JdbcTemplate(stock).execute(TAKE);
                first.commit();
            }
        });
        assertRefused(UNCOMMITTED, t -> {
            try (Connection connection = stock.getConnection()) {
                new CopyManager((BaseConnection) connection.unwrap(PGConnection.class))
                        .copyIn("COPY account FROM STDIN", new StringReader("2\t1\n"));
            }
        });
    }

    @Test
    void reads_sequences_and_failed_statements_need_no_commit() throws Exception {
        Databases.execute(databases.pool("stock"), "CREATE SEQUENCE ticket");
        tx.run(t -> {
            Databases.one(stock, "SELECT nextval('ticket')");
            commit(stock, TAKE);
            assertThat(Databases.one(stock, "SELECT amount FROM account")).isEqualTo("90");
            assertThatThrownBy(() -> Databases.add(stock, -1000)).hasMessageContaining("account_amount_check");
            Databases.add(orders, 10);
        });
        assertThat(databases.amounts()).isEqualTo("110 90");
    }

    @Test
    void every_route_back_to_the_connection_commits_only_with_the_whole() throws Exception {
        List<Route> routes = List.of(
                c -> c.getMetaData().getConnection(),
                c -> c.getMetaData().getSchemas().getStatement().getConnection(),
                c -> c.prepareStatement("SELECT 1")
                        .executeQuery()
                        .getStatement()
                        .getConnection(),
                c -> c.prepareCall("SELECT 1").unwrap(Statement.class).getConnection(),
                c -> ((Statement) c.createStatement().unwrap(PGStatement.class)).getConnection(),
                c -> c.createArrayOf("int4", new Integer[] {1})
                        .getResultSet()
                        .getStatement()
                        .getConnection(),
                c -> (Connection) c.unwrap(PGConnection.class));
        for (Route route : routes) {
            assertThatThrownBy(() -> tx.run(t -> {
                        try (Connection connection = stock.getConnection()) {
                            execute(connection, TAKE);
                            route.from(connection).commit();
                        }
                        t.rollBack("on purpose");
                    }))
                    .hasMessageContaining("on purpose");
            assertThat(databases.amounts()).as("route " + routes.indexOf(route)).isEqualTo("100 100");
        }
    }

    @Test
    void transaction_control_as_sql_text_fails_the_transaction_even_if_its_error_is_caught() throws Exception {
        for (String control : List.of("ROLLBACK", TAKE + "; COMMIT", "RESET ALL; ROLLBACK")) {
            assertRefused("SQL text cannot begin or end a transaction", t -> {
                Databases.add(orders, 10);
                try (Connection connection = stock.getConnection()) {
                    execute(connection, TAKE);
                    assertThatThrownBy(() -> execute(connection, control)).isInstanceOf(SQLException.class);
                    connection.setAutoCommit(true);
                }
            });
        }
    }

    @Test
    void the_class_of_the_driver_cannot_be_unwrapped() throws Exception {
        tx.run(t -> {
            try (Connection connection = stock.getConnection()) {
                assertThatThrownBy(() -> connection.unwrap(PgConnection.class))
                        .hasMessageContaining("one of the driver's interfaces");
            }
        });
    }

    @Test
    void a_rollback_undoes_a_copy_after_a_failed_commit_and_after_auto_commit_was_on() throws Exception {
        tx.run(t -> {
            commit(stock, TAKE);
            try (Connection connection = stock.getConnection()) {
                CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
                assertThatThrownBy(() -> execute(connection, "SELECT 1 / 0")).isInstanceOf(SQLException.class);
                assertThatThrownBy(connection::commit).isInstanceOf(SQLException.class);
                copy.copyIn("COPY account FROM STDIN", new StringReader("2\t1\n"));
                connection.rollback();

                connection.setAutoCommit(true);
                connection.setAutoCommit(false);
                copy.copyIn("COPY account FROM STDIN", new StringReader("3\t1\n"));
                connection.rollback();
            }
        });
        assertThat(Databases.one(stock, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM account"))
                .isEqualTo("1");
    }

    @Test
    void a_large_object_that_is_bound_as_a_stream_commits_with_its_row() throws Exception {
        Databases.execute(databases.pool("stock"), "CREATE TABLE picture (content oid)");
        tx.run(t -> {
            try (Connection connection = stock.getConnection();
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO picture VALUES (?)")) {
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                insert.setObject(1, new ByteArrayInputStream(new byte[3]), Types.BLOB);
                insert.executeUpdate();
                connection.commit();
            }
        });
        assertThat(Databases.one(stock, "SELECT length(lo_get(content)) FROM picture"))
                .isEqualTo("3");
    }

    @Test
    void a_change_through_a_result_set_is_a_write() throws Exception {
        tx.run(t -> {
            try (Connection connection = orders.getConnection();
                    Statement statement =
                            connection.createStatement(ResultSet.TYPE_FORWARD_ONLY, ResultSet.CONCUR_UPDATABLE);
                    ResultSet rows = statement.executeQuery("SELECT * FROM account")) {
                rows.next();
                rows.updateInt("amount", -1);
                assertThatThrownBy(rows::updateRow).hasMessageContaining("account_amount_check");
                rows.updateInt("amount", 7);
                rows.updateRow();
            }
        });
        assertThat(databases.amounts()).isEqualTo("7 100");
    }

    @Test
    void a_connection_from_before_the_block_fails_the_transaction_even_if_its_error_is_caught() throws Exception {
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

    @Test
    void a_transaction_does_not_begin_inside_a_local_one_that_may_write() throws Exception {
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
        for (String write : List.of(TAKE, TAKE_IN_QUERY)) {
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
        for (String write : List.of(TAKE, TAKE_IN_QUERY)) {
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

    @Test
    void a_second_connection_takes_part_while_the_first_is_idle() throws Exception {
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
            commit(stock, "SET TRANSACTION READ ONLY; SELECT 1");
            try (Connection connection = stock.getConnection()) {
                connection.setReadOnly(true);
                assertThatThrownBy(() -> execute(connection, TAKE)).hasMessageContaining("read-only transaction");
                connection.rollback();
                execute(connection, "SELECT 1");
                connection.commit();
            }
            commit(stock, TAKE);
            Databases.add(orders, 10);
        });
        assertThat(databases.amounts()).isEqualTo("110 90");
    }

    @Test
    void an_isolation_level_applies_after_a_change_of_the_schema_and_ends_with_the_transaction() throws Exception {
        String show = "SHOW transaction_isolation";
        tx.run(t -> {
            try (Connection connection = orders.getConnection()) {
                connection.setSchema("public");
                assertThat(connection.getSchema()).isEqualTo("public");
                connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
                execute(connection, TAKE);
            }
            assertThat(Databases.one(orders, show)).isEqualTo("serializable");
        });
        assertThat(Databases.one(orders, show)).isEqualTo("read committed");
    }

    @Test
    void a_statement_that_the_driver_has_cached_works_in_schemas_with_different_column_types() throws Exception {
        Databases.execute(
                databases.pool("orders"),
                "CREATE SCHEMA wide; CREATE TABLE wide.account AS SELECT 7::bigint AS amount");
        tx.run(t -> {
            for (String schema : List.of("wide", "public", "wide")) {
                try (Connection connection = orders.getConnection()) {
                    connection.setSchema(schema);
                    assertThat(readAmountRepeatedly(connection)).isEqualTo(schema.equals("wide") ? 7 : 100);
                }
            }
        });
        int afterwards = tx.call(t -> {
            try (Connection connection = orders.getConnection()) {
                return readAmountRepeatedly(connection);
            }
        });
        assertThat(afterwards).isEqualTo(100);
    }

    /** Often enough for the driver to prepare the statement on the server. */
    private static int readAmountRepeatedly(Connection connection) throws SQLException {
        int amount = 0;
        for (int i = 0; i < 8; i++) {
            try (PreparedStatement select = connection.prepareStatement("SELECT amount FROM account");
                    ResultSet row = select.executeQuery()) {
                row.next();
                amount = row.getInt(1);
            }
        }
        return amount;
    }

    @Test
    void a_block_that_hangs_loses_its_locks_and_its_connections_at_the_timeout() throws Exception {
        assertThatThrownBy(() -> tx.run(SHORT_TIMEOUT, t -> {
                    Databases.add(orders, 10);
                    execute(stock.getConnection(), "SELECT 1");
                    execute(stock.getConnection(), TAKE);
                    for (String name : List.of("orders", "stock")) {
                        Databases.execute(databases.pool(name), "SET lock_timeout = '60s'; " + TAKE);
                    }
                    // The one that remains is recovery's.
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> POOLS.stream()
                                    .allMatch(pool -> pool.getHikariPoolMXBean().getActiveConnections() <= 1));
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageEndingWith("it has timed out");
        assertThat(databases.amounts()).isEqualTo("90 90");
    }

    @Test
    void a_copy_that_waits_for_a_lock_is_canceled_at_the_timeout() throws Exception {
        try (Connection other = databases.pool("stock").getConnection()) {
            other.setAutoCommit(false);
            execute(other, "INSERT INTO account VALUES (2, 1)");
            assertThatThrownBy(() -> tx.run(SHORT_TIMEOUT, t -> {
                        try (Connection connection = stock.getConnection()) {
                            execute(connection, TAKE);
                            connection
                                    .unwrap(PGConnection.class)
                                    .getCopyAPI()
                                    .copyIn("COPY account FROM STDIN", new StringReader("2\t1\n"));
                        }
                    }))
                    .isInstanceOf(RolledBackException.class);
            Databases.execute(databases.pool("stock"), "SET lock_timeout = '60s'; " + TAKE);
        }
        assertThat(databases.amounts()).isEqualTo("100 90");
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

    @Test
    void a_query_that_writes_or_locks_is_prepared() throws Exception {
        for (String query :
                List.of(TAKE_IN_QUERY, "SELECT * FROM account FOR UPDATE", "SELECT pg_advisory_xact_lock(1)")) {
            String id = tx.call(t -> {
                commit(stock, query);
                Databases.add(orders, 10);
                return t.id();
            });
            assertThat(tx.outcome(id)).as(query).isEqualTo(TransactionOutcome.COMMITTED);
        }
        assertThat(databases.amounts()).isEqualTo("130 90");
    }
}
