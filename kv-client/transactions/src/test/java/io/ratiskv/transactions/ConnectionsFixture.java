package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.junit.jupiter.api.BeforeEach;

/**
 * Two databases on HikariCP, for tests of what the application can do with the connections of a transaction. A test that
 * {@linkplain #select selects} no front end is about the local transactions of the deprecated one.
 */
abstract class ConnectionsFixture extends DatabaseFixture {
    static final String TAKE = "UPDATE account SET amount = amount - 10";
    static final String UNCOMMITTED = "call commit() or rollback() before closing it";

    /** Usually expires after a few statements. A test must also pass if it expires before them. */
    static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    List<HikariDataSource> pools;
    Transactions tx;
    DataSource orders;
    /** Its pool has auto-commit off. */
    DataSource stock;

    private final Map<FrontEnd, Service> services = new EnumMap<>(FrontEnd.class);
    private boolean isJta;

    interface Route {
        Connection from(Connection connection) throws SQLException;
    }

    private record Service(List<HikariDataSource> pools, Transactions tx, DataSource orders, DataSource stock) {}

    void open(Databases ordersAndStock) throws SQLException {
        use(ordersAndStock);
        for (FrontEnd each : FrontEnd.values()) {
            pools = List.of(pool("orders", true), pool("stock", false));
            tx = closeLater(Transactions.of(db, "shop"));
            orders = each.database(tx, "orders", pools.get(0));
            stock = each.database(tx, "stock", pools.get(1));
            services.put(each, new Service(pools, tx, orders, stock));
            tx.run(t -> {
                Databases.one(orders, "SELECT 1");
                Databases.one(stock, "SELECT 1");
            });
        }
    }

    /** Sets the pools, the transactions and the databases for the current test. */
    void select(FrontEnd frontEnd) {
        Service service = Objects.requireNonNull(services.get(frontEnd));
        isJta = frontEnd == FrontEnd.JTA;
        pools = service.pools();
        tx = service.tx();
        orders = service.orders();
        stock = service.stock();
    }

    private HikariDataSource pool(String database, boolean autoCommit) {
        HikariDataSource pool = closeLater(hikari(databases.pool(database), 4));
        pool.setAutoCommit(autoCommit);
        return pool;
    }

    @BeforeEach
    void fill() throws SQLException {
        select(FrontEnd.DEPRECATED);
        databases.fill();
    }

    static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Ends a connection's work as the front end requires. */
    void commit(Connection connection) throws SQLException {
        if (!isJta) {
            connection.commit();
        }
    }

    void commit(DataSource source, String sql) throws SQLException {
        try (Connection connection = source.getConnection()) {
            connection.setAutoCommit(false);
            execute(connection, sql);
            commit(connection);
        }
    }

    void assertRefused(String remedy, TransactionBlock<Exception> block) throws SQLException {
        assertThatThrownBy(() -> tx.run(block))
                .isInstanceOf(NotPreparableException.class)
                .hasMessageContaining(remedy);
        assertThat(databases.amounts()).isEqualTo("100 100");
    }

    void assertCommitsOnlyWithTheWhole(List<Route> routes) throws SQLException {
        for (Route route : routes) {
            assertThatThrownBy(() -> tx.run(t -> {
                        try (Connection connection = stock.getConnection()) {
                            execute(connection, TAKE);
                            route.from(connection).commit();
                        }
                        t.rollBack("on purpose");
                    }))
                    .as("route " + routes.indexOf(route))
                    .hasMessageContaining(isJta ? "only its manager can end" : "on purpose");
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
