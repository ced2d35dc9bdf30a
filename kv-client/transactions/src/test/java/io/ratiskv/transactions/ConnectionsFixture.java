package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;

/** Two databases on HikariCP, for tests of what the application can do with the connections of a transaction. */
abstract class ConnectionsFixture extends DatabaseFixture {
    static final String TAKE = "UPDATE account SET amount = amount - 10";

    /** Usually expires after a few statements. A test must also pass if it expires before them. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    List<HikariDataSource> pools;
    Transactions tx;
    DataSource orders;
    /** Its pool has auto-commit off. */
    DataSource stock;

    interface Route {
        Connection from(Connection connection) throws SQLException;
    }

    void open(Databases ordersAndStock) throws SQLException {
        use(ordersAndStock);
        pools = List.of(pool("orders", true), pool("stock", false));
        tx = closeLater(Transactions.of(db, "shop"));
        orders = jta(tx).database("orders", pools.get(0));
        stock = jta(tx).database("stock", pools.get(1));
        tx.run(t -> {
            Databases.one(orders, "SELECT 1");
            Databases.one(stock, "SELECT 1");
        });
    }

    private HikariDataSource pool(String database, boolean autoCommit) {
        HikariDataSource pool = closeLater(hikari(databases.pool(database), 4));
        pool.setAutoCommit(autoCommit);
        return pool;
    }

    @BeforeEach
    void fill() throws SQLException {
        databases.fill();
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    void assertRefused(String remedy, TransactionBlock<Exception> block) throws SQLException {
        assertThatThrownBy(() -> tx.run(block))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining(remedy);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    void assertCannotCommit(List<Route> routes) throws SQLException {
        for (Route route : routes) {
            assertThatThrownBy(() -> tx.run(t -> {
                        try (Connection connection = stock.getConnection()) {
                            execute(connection, TAKE);
                            route.from(connection).commit();
                        }
                    }))
                    .as("route " + routes.indexOf(route))
                    .hasMessageContaining("only its manager can end");
            assertThat(databases.amounts()).as("route " + routes.indexOf(route)).isEqualTo("100 100");
        }
    }

    /** Takes 10 outside the transaction, as soon as the account is not locked. */
    void takeWhenUnlocked(String database) throws SQLException {
        try (Connection connection = databases.pool(database).getConnection();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(60);
            statement.execute(TAKE);
        }
    }
}
