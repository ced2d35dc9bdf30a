package io.ratiskv.jepsen.decision;

import io.ratiskv.client.Kv;
import io.ratiskv.client.Range;
import io.ratiskv.transactions.DamagedException;
import io.ratiskv.transactions.DecisionUnknownException;
import io.ratiskv.transactions.NotPreparableException;
import io.ratiskv.transactions.RolledBackException;
import io.ratiskv.transactions.Transactions;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import javax.sql.DataSource;

/**
 * Writes successive numbers from several threads, each number to two databases and the store in one transaction, and
 * records the reported outcomes.
 */
public final class NumberWriter {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final String KEYS = "number/";

    private final Transactions transactions;
    private final List<DataSource> databases;
    private final AtomicLong last = new AtomicLong();
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    private final AtomicLong done = new AtomicLong();
    private final List<Thread> threads = new ArrayList<>();
    private volatile CountDownLatch rest = new CountDownLatch(0);
    private volatile boolean stopped;

    /** The reported outcome. */
    private enum Report {
        DONE,
        NOT_DONE,
        UNKNOWN,
        DAMAGED
    }

    /** The number of transactions with each reported outcome. */
    public record Counts(long done, long notDone, long unknown) {}

    NumberWriter(Transactions transactions, List<DataSource> databases) {
        this.transactions = transactions;
        this.databases = databases;
    }

    void start(int count) {
        for (int i = 0; i < count; i++) {
            Thread thread = new Thread(this::work, "writer-" + i);
            threads.add(thread);
            thread.start();
        }
    }

    /** Lets the transactions in flight complete, and starts no others until {@link #goOn}. */
    void rest() {
        rest = new CountDownLatch(1);
    }

    void goOn() {
        rest.countDown();
    }

    /** Returns after the last response has arrived. */
    void stop() throws InterruptedException {
        stopped = true;
        goOn();
        for (Thread thread : threads) {
            thread.join();
        }
    }

    private void work() {
        while (isAwake()) {
            long number = last.incrementAndGet();
            reports.put(number, Report.UNKNOWN);
            Report report = write(number);
            reports.put(number, report);
            if (report == Report.DONE) {
                done.incrementAndGet();
            }
        }
    }

    /** Waits while the writers are paused. Returns false once they are stopped. */
    private boolean isAwake() {
        try {
            rest.await();
            return !stopped;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private Report write(long number) {
        try {
            transactions.run(TIMEOUT, t -> {
                for (DataSource database : databases) {
                    insert(database, number);
                }
                t.put(KEYS + number, "");
            });
            return Report.DONE;
        } catch (DecisionUnknownException e) {
            return Report.UNKNOWN;
        } catch (DamagedException e) {
            return Report.DAMAGED;
        } catch (RolledBackException | NotPreparableException | SQLException e) {
            return Report.NOT_DONE;
        }
    }

    private static void insert(DataSource database, long number) throws SQLException {
        try (Connection connection = database.getConnection();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO number VALUES (?)")) {
            insert.setLong(1, number);
            insert.executeUpdate();
        }
    }

    static List<Long> inStore(Kv store) {
        try (var keys = store.scan(Range.prefix(KEYS))) {
            return keys.map(entry -> Long.valueOf(entry.keyText().substring(KEYS.length())))
                    .toList();
        }
    }

    long done() {
        return done.get();
    }

    Counts counts() {
        return new Counts(done(), count(Report.NOT_DONE), count(Report.UNKNOWN));
    }

    private long count(Report wanted) {
        return reports.values().stream().filter(wanted::equals).count();
    }

    /** @param places the numbers that each place has, as often as they were written there */
    List<String> wrong(List<List<Long>> places) {
        List<String> wrong = new ArrayList<>();
        List<Set<Long>> sets = new ArrayList<>();
        for (List<Long> place : places) {
            Set<Long> numbers = new HashSet<>();
            place.stream()
                    .filter(number -> !numbers.add(number))
                    .forEach(number -> wrong.add(number + " is there twice"));
            sets.add(numbers);
        }
        reports.forEach((number, report) -> {
            long found = sets.stream().filter(place -> place.contains(number)).count();
            boolean isRight = switch (report) {
                case DONE -> found == places.size();
                case NOT_DONE -> found == 0;
                case UNKNOWN -> found == 0 || found == places.size();
                case DAMAGED -> false;
            };
            if (!isRight) {
                wrong.add(number + ", reported " + report + ", is at " + found + " of " + places.size() + " places");
            }
        });
        return wrong;
    }
}
