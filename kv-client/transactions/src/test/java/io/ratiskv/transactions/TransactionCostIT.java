package io.ratiskv.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.testing.database.DatabaseMeter;
import io.ratiskv.testing.database.DatabaseMeter.Cost;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;

/** Counts what a branch costs its database, which must not depend on the rows of earlier transactions. */
@OnEachServer
class TransactionCostIT extends DatabaseFixture {
    private static final int TRANSACTIONS = 13;

    private Transactions tx;
    private DatabaseMeter meter;
    private DataSource orders;
    private DataSource stock;
    private int entries;

    @BeforeParameterizedClassInvocation
    void start(DatabaseTarget server) throws Exception {
        use(new Databases(server, "orders", "stock"));
        databases.createTable("orders", "entry", "(id int PRIMARY KEY)");
        meter = closeLater(new DatabaseMeter(url(databases.asSuperuser("orders"))));
        HikariDataSource pool = closeLater(new HikariDataSource());
        pool.setJdbcUrl(meter.metered(url(databases.pool("orders"))));
        pool.setMinimumIdle(0);
        tx = closeLater(Transactions.of(db, "shop"));
        orders = jta(tx).database("orders", meter.publishing(pool));
        stock = jta(tx).database("stock", databases.pool("stock"));
    }

    private static String url(DataSource source) throws SQLException {
        try (Connection connection = source.getConnection()) {
            String url = connection.getMetaData().getURL();
            return url.contains("user=")
                    ? url
                    : url
                            + (url.contains("?") ? "&user=" : "?user=")
                            + connection.getMetaData().getUserName();
        }
    }

    /** Returns the median, because a sweep of the recovery can fall into any transaction. */
    private Cost cost(String condition) throws Exception {
        List<Cost> costs = new ArrayList<>();
        for (int i = 0; i < TRANSACTIONS; i++) {
            costs.add(meter.measure(
                    1,
                    () -> tx.run(t -> {
                        Databases.execute(orders, "INSERT INTO entry VALUES (" + entries++ + ")");
                        Databases.add(stock, 1);
                    })));
        }
        costs.sort(Comparator.comparingDouble(Cost::pages));
        System.out.println(target + ", branch, " + condition + ": " + costs.get(TRANSACTIONS / 2));
        return costs.get(TRANSACTIONS / 2);
    }

    @Test
    void a_large_inbox_and_an_old_snapshot_do_not_raise_the_cost_of_a_branch() throws Exception {
        DataSource superuser = databases.asSuperuser("orders");
        cost("first");
        Databases.execute(superuser, target == DatabaseTarget.POSTGRESQL ? "ANALYZE inbox" : "ANALYZE TABLE inbox");
        Cost fresh = cost("new");
        try (Connection dump = superuser.getConnection();
                Statement statement = dump.createStatement()) {
            dump.setAutoCommit(false);
            dump.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            statement.execute("SELECT * FROM inbox");
            Databases.execute(
                    superuser,
                    IntStream.range(0, 30_000)
                            .mapToObj(n -> "('message/" + n + "', 'DONE', " + n % 2 + ")")
                            .collect(Collectors.joining(", ", "INSERT INTO inbox (id, state, changed_ms) VALUES ", "")),
                    "DELETE FROM inbox WHERE changed_ms = 0");

            Cost old = cost("old snapshot");

            assertThat(old.pages()).isLessThan(2 * fresh.pages() + 20);
            assertThat(old.roundTrips()).isLessThan(20);
        }
    }
}
