package io.ratiskv.transactions.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;

final class PostgresServerTest {
    @Test
    void only_committed_and_prepared_transactions_survive_a_crash() throws Exception {
        try (PostgresServer server = PostgresServer.start(10);
                Connection lost = server.dataSource().getConnection()) {
            server.execute("CREATE TABLE account (id int PRIMARY KEY)", "INSERT INTO account VALUES (1)");
            server.execute("BEGIN", "INSERT INTO account VALUES (2)", "PREPARE TRANSACTION 'branch'");
            lost.setAutoCommit(false);
            lost.createStatement().execute("INSERT INTO account VALUES (3)");

            server.restart();

            assertThat(lost.isValid(1)).isFalse();
            assertThat(one(server, "SELECT string_agg(gid, ',') FROM pg_prepared_xacts"))
                    .isEqualTo("branch");
            server.execute("COMMIT PREPARED 'branch'");
            assertThat(one(server, "SELECT string_agg(id::text, ',' ORDER BY id) FROM account"))
                    .isEqualTo("1,2");
        }
    }

    @Test
    void a_prepared_transaction_survives_a_switchover_and_a_switchback() throws Exception {
        try (PostgresServer first = PostgresServer.start(10);
                PostgresServer second = first.startReplica()) {
            String state = "SELECT pg_is_in_recovery() || ' ' || count(*) FROM pg_prepared_xacts";
            first.execute("BEGIN", "CREATE TABLE account (id int)", "PREPARE TRANSACTION 'branch'");

            first.switchOverTo(second);
            assertThat(one(first, state)).isEqualTo("true 0");
            assertThat(one(second, state)).isEqualTo("false 1");

            second.switchOverTo(first);
            assertThat(one(first, state)).isEqualTo("false 1");
            assertThat(one(second, state)).isEqualTo("true 0");
        }
    }

    @Test
    void a_server_without_prepared_transactions_refuses_them() throws Exception {
        try (PostgresServer server = PostgresServer.start(0)) {
            assertThatThrownBy(() -> server.execute("BEGIN", "SELECT 1", "PREPARE TRANSACTION 'branch'"))
                    .isInstanceOf(SQLException.class)
                    .hasMessageContaining("prepared transactions are disabled");
        }
    }

    @Test
    void a_killed_server_does_not_respond() throws Exception {
        try (PostgresServer server = PostgresServer.start(0)) {
            server.kill();
            assertThatThrownBy(() -> server.execute("SELECT 1")).isInstanceOf(SQLException.class);
        }
    }

    private static String one(PostgresServer server, String query) throws SQLException {
        try (Connection connection = server.dataSource().getConnection();
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(query)) {
            rows.next();
            return rows.getString(1);
        }
    }
}
