package io.ratiskv.jepsen.money;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.checker.Verdict;
import io.ratiskv.sync.Capture;
import io.ratiskv.sync.TableSync;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Captures the movements of each place into the store during a run. The capture's triggers then write within every
 * branch, and its relay competes with prepared branches.
 */
final class MovementCapture implements AutoCloseable {
    private static final String PREFIX = "money/captured/";
    private static final int CONNECTIONS = 3;
    private static final long CONNECT_TIMEOUT_MILLIS = 4_000;
    private static final long POLL_MILLIS = 500;

    private final KvClient store;
    private final TableSync sync;
    private final Map<String, MoneyDatabase> captured = new TreeMap<>();
    private final List<HikariDataSource> pools = new ArrayList<>();

    MovementCapture(KvClient store) {
        this.store = store;
        this.sync = TableSync.of(store);
    }

    void start(String place, MoneyDatabase database) throws SQLException {
        HikariConfig config = new HikariConfig();
        config.setDataSource(new AddressFileDataSource(database.addressFile(), place));
        config.setMaximumPoolSize(CONNECTIONS);
        config.setConnectionTimeout(CONNECT_TIMEOUT_MILLIS);
        HikariDataSource pool = new HikariDataSource(config);
        pools.add(pool);
        Capture capture = Capture.of(place, pool)
                .table("movement")
                .toPrefix(PREFIX + place + "/")
                .createTables(false);
        try (Connection connection = database.connect(place);
                Statement statement = connection.createStatement()) {
            for (String sql : TableSync.ddl(capture)) {
                statement.execute(sql);
            }
        }
        sync.run(capture);
        captured.put(place, database);
    }

    /** Compares the tables with the store, which gets a minute to catch up. The transfers must have ended. */
    Verdict verdict() throws SQLException, InterruptedException {
        long begun = System.nanoTime();
        Verdict verdict = compare();
        while (!verdict.valid() && System.nanoTime() - begun < MoneyRun.FINISH_MAX.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            verdict = compare();
        }
        return verdict;
    }

    private Verdict compare() throws SQLException {
        Set<String> rows = new HashSet<>();
        for (Map.Entry<String, MoneyDatabase> place : captured.entrySet()) {
            try (Connection connection = place.getValue().connect(place.getKey())) {
                Accounts.movementIds(connection).forEach(id -> rows.add(PREFIX + place.getKey() + "/" + id));
            }
        }
        try (Stream<KeyValue> entries = store.scan(Range.prefix(PREFIX))) {
            return MoneyChecks.captured(rows, entries.map(KeyValue::keyText).collect(Collectors.toSet()));
        }
    }

    @Override
    public void close() {
        sync.close();
        pools.forEach(HikariDataSource::close);
    }
}
