package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;
import org.postgresql.PGStatement;
import org.postgresql.copy.CopyManager;
import org.postgresql.core.BaseConnection;

/** What only PostgreSQL and its driver offer on the connections of a transaction. */
final class PostgresConnectionsIT extends ConnectionsFixture {
    @BeforeAll
    void start() throws Exception {
        open(new Databases("orders", "stock"));
    }

    @Test
    void a_connection_obtained_through_driver_specific_objects_cannot_commit() throws Exception {
        assertCannotCommit(List.of(
                c -> c.getMetaData().getSchemas().getStatement().getConnection(),
                c -> c.prepareCall("SELECT 1").unwrap(Statement.class).getConnection(),
                c -> ((Statement) c.createStatement().unwrap(PGStatement.class)).getConnection(),
                c -> c.createArrayOf("int4", new Integer[] {1})
                        .getResultSet()
                        .getStatement()
                        .getConnection(),
                c -> (Connection) c.unwrap(PGConnection.class)));
    }

    @Test
    void a_statement_that_would_outlast_or_end_the_transaction_fails_it_even_if_its_error_is_caught() throws Exception {
        Map<String, String> remedies = Map.of(
                "RESET ALL; ROLLBACK", "reset each setting by name",
                "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY", "transaction characteristics",
                "PREPARE TRANSACTION 'own'", "SQL text cannot begin or end a transaction");
        for (Map.Entry<String, String> control : remedies.entrySet()) {
            assertRefused(control.getValue(), t -> {
                Databases.add(orders, 10);
                assertThatThrownBy(() -> Databases.execute(orders, control.getKey()))
                        .isInstanceOf(SQLException.class);
            });
        }
    }

    @Test
    void a_database_with_an_advisory_lock_is_prepared() throws Exception {
        String id = tx.call(t -> {
            Databases.execute(stock, "SELECT pg_advisory_xact_lock(1)");
            Databases.add(orders, 10);
            return t.id();
        });
        assertThat(tx.outcome(id)).isEqualTo(TransactionOutcome.COMMITTED);
    }

    @Test
    void a_failed_copy_fails_the_transaction_even_if_its_error_is_caught() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, 10);
                    Databases.execute(stock, TAKE);
                    assertThatThrownBy(() -> copyAccount(1)).hasMessageContaining("duplicate key");
                }))
                .isInstanceOf(RolledBackException.class);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    @Test
    void a_large_object_that_is_bound_as_a_stream_commits_with_its_row() throws Exception {
        Databases.execute(databases.pool("stock"), "CREATE TABLE picture (content oid)");
        tx.run(t -> {
            try (Connection connection = stock.getConnection();
                    PreparedStatement insert = connection.prepareStatement("INSERT INTO picture VALUES (?)")) {
                insert.setObject(1, new ByteArrayInputStream(new byte[3]), Types.BLOB);
                insert.executeUpdate();
            }
        });
        assertThat(Databases.one(stock, "SELECT length(lo_get(content)) FROM picture"))
                .isEqualTo("3");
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
            takeWhenUnlocked("stock");
        }
        assertThat(databases.amounts()).isEqualTo("100 90");
    }

    @Test
    void rows_written_with_the_copy_api_follow_the_outcome() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    copyAccount(2);
                    t.get("contended");
                    t.put("contended", "ours");
                    db.put("contended", "theirs");
                }))
                .isInstanceOf(RolledBackException.class);
        tx.run(t -> copyAccount(3));

        assertThat(Databases.one(stock, "SELECT string_agg(id::text, ' ' ORDER BY id) FROM account"))
                .isEqualTo("1 3");
    }

    private void copyAccount(int id) throws SQLException, IOException {
        try (Connection connection = stock.getConnection()) {
            new CopyManager((BaseConnection) connection.unwrap(PGConnection.class))
                    .copyIn("COPY account FROM STDIN", new StringReader(id + "\t1\n"));
        }
    }

    @Test
    void a_transaction_with_a_temporary_table_is_rolled_back_as_not_preparable() throws Exception {
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    try (Connection connection = stock.getConnection();
                            Statement statement = connection.createStatement()) {
                        statement.execute("CREATE TEMPORARY TABLE note (id int) ON COMMIT DROP");
                    }
                }))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining("temporary");
        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(databases.prepared()).isZero();
    }

    @Test
    void a_violated_deferred_constraint_rolls_everything_back() throws Exception {
        Databases.execute(
                databases.pool("stock"),
                "CREATE TABLE seat (id int CONSTRAINT once UNIQUE DEFERRABLE INITIALLY DEFERRED)");
        assertThatThrownBy(() -> tx.run(t -> {
                    Databases.add(orders, -10);
                    Databases.execute(stock, "INSERT INTO seat VALUES (1), (1)");
                }))
                .isInstanceOf(RolledBackException.class)
                .hasMessageContaining("once");
        assertThat(databases.amounts()).isEqualTo("100 100");
        assertThat(databases.prepared()).isZero();
    }
}
