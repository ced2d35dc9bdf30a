package io.ratiskv.transactions;

import static io.ratiskv.transactions.Databases.execute;
import static io.ratiskv.transactions.Databases.one;
import static io.ratiskv.transactions.testing.Callers.withoutWaiting;

import io.ratiskv.transactions.TransactionAdmin.State;
import io.ratiskv.transactions.TransactionAdmin.Unfinished;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Instances of a service that recover quickly, and what they report. Each test creates its own databases. */
abstract class RecoveryFixture extends DatabaseFixture {
    static final Duration SWEEP = Duration.ofMillis(100);
    static final Duration LONG = Duration.ofMinutes(5);

    /** For the tests in which a timeout must expire. Recovery retries if it expires because the machine is slow. */
    static final Duration SHORT = Duration.ofSeconds(3);

    static final String DEPOSIT = "UPDATE account SET amount = amount + 10";
    private static final Logger LOG = Logger.getLogger(Transactions.LOG.getName());

    /** The service that starts transactions. It has no database, and does not wait for called services. */
    Transactions root;

    /** The databases for which an instance has reported damage. */
    final List<String> alerts = new CopyOnWriteArrayList<>();

    final AtomicInteger sweeps = new AtomicInteger();
    private final List<Transactions> instances = new ArrayList<>();
    private final List<String> log = new CopyOnWriteArrayList<>();

    void open(Databases none) {
        use(none);
        root = closeLater(Transactions.of(withoutWaiting(db), "shop"));
    }

    @BeforeEach
    void recordLog() {
        LOG.setFilter(line -> log.add(line.getLevel() + " " + line.getMessage()));
    }

    @AfterEach
    void stopInstances() {
        instances.forEach(Transactions::close);
        LOG.setFilter(null);
        instances.clear();
        log.clear();
        alerts.clear();
        sweeps.set(0);
    }

    /** Chooses the target for each connection. */
    static DataSource routed(Callable<DataSource> target) {
        return new DelegatingDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                try {
                    return target.call().getConnection();
                } catch (SQLException e) {
                    throw e;
                } catch (Exception e) {
                    throw new IllegalStateException(e);
                }
            }
        };
    }

    Transactions instance() {
        return instance(Transactions.Timing.DATABASE_TIMEOUT);
    }

    Transactions instance(Duration databaseTimeout) {
        TransactionMetrics metrics = new TransactionMetrics() {
            @Override
            public void prepared(String database, int branches, Duration oldest) {
                sweeps.incrementAndGet();
            }

            @Override
            public void damaged(String database, String transaction) {
                alerts.add(database);
            }
        };
        Transactions instance = new Transactions(
                db, Namespace.DEFAULT, "shop", metrics, new Transactions.Timing(SWEEP, LONG, databaseTimeout));
        instances.add(instance);
        return instance;
    }

    /** A called service prepares a branch and stops before the decision. It finishes no earlier branch either. */
    void prepareAndStop(GlobalTransaction t, String name, DataSource pool, String sql) throws SQLException {
        try (Transactions service = new Transactions(
                db, Namespace.DEFAULT, "shop", TransactionMetrics.NONE, new Transactions.Timing(LONG, LONG))) {
            DataSource source = jta(service).database(name, pool);
            t.vote(service.join(t.header(), joined -> update(source, sql)).vote());
        }
    }

    static boolean update(DataSource source, String sql) throws SQLException {
        execute(source, sql);
        return true;
    }

    static int amount(DataSource source) throws SQLException {
        return Integer.parseInt(one(source, "SELECT amount FROM account WHERE id = 1"));
    }

    List<State> unfinished(String database) {
        return TransactionAdmin.of(db).unfinished().stream()
                .filter(entry -> entry.database().equals(database))
                .map(Unfinished::state)
                .toList();
    }

    /** Waits until recovery has had the opportunity to act on the current state. */
    void awaitSweeps() {
        int before = sweeps.get();
        await().until(() -> sweeps.get() > before + 2);
    }

    boolean isLogged(String level, String text) {
        return log.stream().anyMatch(line -> line.startsWith(level) && line.contains(text));
    }
}
