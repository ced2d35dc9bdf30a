package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.InvalidArgumentException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JdbcFenceTest {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String url = "jdbc:h2:mem:fences" + COUNT.incrementAndGet() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT="
            + BEYOND_TIMEOUT.toMillis();
    private final JdbcFence fences = JdbcFence.inTable("fences");
    private Connection keepsItOpen;

    @BeforeEach
    void make_tables() throws SQLException {
        keepsItOpen = DriverManager.getConnection(url);
        fences.createTable(keepsItOpen);
        fences.createTable(keepsItOpen);
        execute(keepsItOpen, "CREATE TABLE stock (item VARCHAR(10) PRIMARY KEY, left_over INT)");
        execute(keepsItOpen, "INSERT INTO stock VALUES ('apples', 10)");
    }

    @AfterEach
    void close() throws SQLException {
        execute(keepsItOpen, "SHUTDOWN");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private Connection transaction() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return connection;
    }

    private void sell(long token) throws SQLException {
        try (Connection tx = transaction()) {
            fences.check(tx, "stock", token);
            execute(tx, "UPDATE stock SET left_over = left_over - 1");
            tx.commit();
        }
    }

    private int apples() throws SQLException {
        try (Statement statement = keepsItOpen.createStatement();
                ResultSet found = statement.executeQuery("SELECT left_over FROM stock")) {
            found.next();
            return found.getInt(1);
        }
    }

    /** As MySQL's driver with useAffectedRows: a row that stays as it is does not count. */
    private Connection countingChangesOnly(Connection real) {
        return (Connection) Proxy.newProxyInstance(
                JdbcFenceTest.class.getClassLoader(), new Class<?>[] {Connection.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("prepareStatement")
                            && arguments[0].toString().startsWith("UPDATE")) {
                        PreparedStatement update = real.prepareStatement(arguments[0] + " AND newest <> ?");
                        return Proxy.newProxyInstance(
                                JdbcFenceTest.class.getClassLoader(),
                                new Class<?>[] {PreparedStatement.class},
                                (statement, call, values) -> {
                                    if (call.getName().equals("setLong") && values[0].equals(1)) {
                                        update.setLong(4, (Long) values[1]);
                                    }
                                    return call.invoke(update, values);
                                });
                    }
                    return method.invoke(real, arguments);
                });
    }

    @Test
    void the_same_token_passes_again_when_the_driver_counts_only_changed_rows() throws SQLException {
        for (int i = 0; i < 3; i++) {
            try (Connection tx = transaction()) {
                fences.check(countingChangesOnly(tx), "stock", 6);
                tx.commit();
            }
        }
        try (Connection tx = transaction()) {
            assertThatThrownBy(() -> fences.check(countingChangesOnly(tx), "stock", 5))
                    .isInstanceOf(StaleFenceException.class);
            tx.rollback();
        }
        assertThat(fences.newest(keepsItOpen, "stock")).hasValue(6);
    }

    @Test
    void a_stale_token_is_rejected_and_writes_nothing() throws SQLException {
        sell(5);
        sell(5);
        sell(9);
        assertThatThrownBy(() -> sell(5)).isInstanceOfSatisfying(StaleFenceException.class, e -> {
            assertThat(e).hasMessage("fence 5 of 'stock' is stale: 9 was seen");
            assertThat(e.resource()).isEqualTo("stock");
            assertThat(e.token()).isEqualTo(5);
            assertThat(e.newest()).isEqualTo(9);
        });
        assertThat(apples()).isEqualTo(7);
        assertThat(fences.newest(keepsItOpen, "stock")).hasValue(9);
        assertThat(fences.newest(keepsItOpen, "other")).isEmpty();
    }

    @Test
    void a_rolled_back_transaction_does_not_record_its_token() throws SQLException {
        sell(5);
        try (Connection tx = transaction()) {
            fences.check(tx, "stock", 9);
            tx.rollback();
        }
        sell(5);
        assertThat(apples()).isEqualTo(8);
    }

    @Test
    void an_older_token_is_rejected_after_a_concurrent_transaction_with_a_newer_token_commits() throws Exception {
        sell(5);
        try (Connection tx = transaction()) {
            fences.check(tx, "stock", 9);
            CompletableFuture<Boolean> old = Elsewhere.run(() -> {
                sell(5);
                return true;
            });
            execute(tx, "UPDATE stock SET left_over = left_over - 1");
            H2Sessions.awaitExecuting(keepsItOpen, "UPDATE fences");
            assertThat(old).isNotDone();
            tx.commit();
            assertThatThrownBy(old::join).hasCauseInstanceOf(StaleFenceException.class);
        }
        assertThat(apples()).isEqualTo(8);
    }

    @Test
    void an_older_token_fails_when_it_races_with_the_first_check_of_a_resource() throws Exception {
        try (Connection tx = transaction()) {
            fences.check(tx, "stock", 9);
            CompletableFuture<Boolean> other = Elsewhere.run(() -> {
                sell(5);
                return true;
            });
            H2Sessions.awaitExecuting(keepsItOpen, "INSERT INTO fences");
            tx.commit();
            assertThatThrownBy(other::join).hasCauseInstanceOf(SQLIntegrityConstraintViolationException.class);
        }
        sell(9);
        assertThat(apples()).isEqualTo(9);
    }

    @Test
    void a_check_in_auto_commit_mode_is_rejected() {
        assertThatThrownBy(() -> fences.check(keepsItOpen, "stock", 5))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("auto-commit");
    }

    @Test
    void invalid_table_and_resource_names_are_rejected() throws SQLException {
        assertThatThrownBy(() -> JdbcFence.inTable("fences; drop table stock"))
                .isInstanceOf(InvalidArgumentException.class);
        assertThat(JdbcFence.inTable("public.fences").newest(keepsItOpen, "stock"))
                .isEmpty();
        try (Connection tx = transaction()) {
            assertThatThrownBy(() -> fences.check(tx, "", 5)).hasMessageContaining("resource");
        }
    }
}
