package io.ratiskv.jepsen.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.sync.Position;
import io.ratiskv.sync.PositionNotReachedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.sql.DataSource;

/**
 * Runs the writers of a {@link Shop} and the readers of its copy until closed, and collects what the readers must not
 * have seen. Transactions stay open for a random time, so they commit out of order, and some roll back. One thread
 * calls the methods.
 */
final class ShopClients implements AutoCloseable {
    /** Counts the snapshots that showed a later state than their reader's previous one. */
    static final String STATES = "states seen";

    private static final int READERS = 2;
    private static final int READ_PAUSE_MILLIS = 80;
    private static final int WRITE_PAUSE_MILLIS = 200;
    private static final int OPEN_MILLIS_MAX = 50;
    private static final int ROLLBACK_ONE_IN = 10;
    private static final int BULK_WRITER = Shop.WRITERS - 1;
    private static final int VIOLATIONS_MAX = 20;

    /** A wait that times out is repeated, because the faults delay the copy. */
    private static final Duration WAIT = Duration.ofSeconds(2);

    private interface Action {
        void run() throws SQLException, InterruptedException;
    }

    private final DataSource source;
    private final DataSource target;
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final BlockingQueue<String> violations = new LinkedBlockingQueue<>(VIOLATIONS_MAX);
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();

    /**
     * Starts the clients. The copy must have been loaded.
     *
     * @param protocols each gets a writer that waits for its commits and then reads them; the other writers never wait
     */
    ShopClients(DataSource source, DataSource target, List<PositionProtocol> protocols, Random seeds) {
        this.source = source;
        this.target = target;
        for (int i = 0; i < BULK_WRITER; i++) {
            int writer = i;
            Random random = new Random(seeds.nextLong());
            repeat(WRITE_PAUSE_MILLIS, () -> {
                OptionalLong commits = trade(writer, random);
                if (commits.isPresent() && writer < protocols.size()) {
                    readOwnWrite(protocols.get(writer), writer, commits.getAsLong());
                }
            });
        }
        for (int i = 0; i < READERS; i++) {
            long[] seen = new long[Shop.WRITERS];
            repeat(READ_PAUSE_MILLIS, () -> checkSnapshot(seen));
        }
    }

    /** Returns the name of the count of the writes that were read after a wait. */
    static String ownReads(PositionProtocol protocol) {
        return "writes read after a wait in " + protocol.name();
    }

    private void repeat(int pauseMillis, Action action) {
        running.add(threads.submit(() -> {
            while (!closing.await(pauseMillis, TimeUnit.MILLISECONDS)) {
                attempt(action);
            }
            return null;
        }));
    }

    private boolean attempt(Action action) throws InterruptedException {
        try {
            action.run();
            return true;
        } catch (SQLException e) {
            increment("SQLSTATE " + e.getSQLState());
        } catch (PositionNotReachedException e) {
            increment("waits " + e.reason());
            if (e.reason() != PositionNotReachedException.Reason.TIMED_OUT) {
                report("a wait has failed: " + e.getMessage());
            }
        }
        return false;
    }

    /** Returns the number of the writer's commits, or empty after a rollback. */
    private OptionalLong trade(int writer, Random random) throws SQLException, InterruptedException {
        try (Connection transaction = source.getConnection()) {
            transaction.setAutoCommit(false);
            Shop.trade(transaction, writer, random);
            long commits = Shop.commits(transaction, writer);
            TimeUnit.MILLISECONDS.sleep(random.nextInt(OPEN_MILLIS_MAX));
            if (random.nextInt(ROLLBACK_ONE_IN) == 0) {
                transaction.rollback();
                return OptionalLong.empty();
            }
            transaction.commit();
            increment("commits");
            return OptionalLong.of(commits);
        }
    }

    /** Commits a bulk update in the caller's thread. */
    void restock() {
        SyncChecks.eventually("a bulk update to commit", () -> {
            try (Connection transaction = source.getConnection()) {
                transaction.setAutoCommit(false);
                Shop.restock(transaction, BULK_WRITER);
                transaction.commit();
            } catch (SQLException e) {
                // The pool can still have connections from before a crash.
                throw new AssertionError(e);
            }
        });
        increment("bulk updates");
    }

    private void readOwnWrite(PositionProtocol protocol, int writer, long commits)
            throws SQLException, InterruptedException {
        Position position = protocol.take();
        Action waitAndRead = () -> {
            protocol.await(position, WAIT);
            try (Connection connection = target.getConnection()) {
                long seen = Shop.commits(connection, writer);
                if (seen < commits) {
                    report("after a wait in " + protocol.name() + " for " + position + ", the copy has " + seen
                            + " of the " + commits + " commits of writer " + writer);
                }
            }
            increment(ownReads(protocol));
        };
        while (!attempt(waitAndRead)) {
            if (closing.await(READ_PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
    }

    /** @param seen the commits of each writer in the reader's previous snapshot */
    private void checkSnapshot(long[] seen) throws SQLException {
        try (Connection snapshot = target.getConnection()) {
            snapshot.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            snapshot.setAutoCommit(false);
            Shop.violations(snapshot).forEach(this::report);
            boolean isLater = false;
            for (int writer = 0; writer < seen.length; writer++) {
                long commits = Shop.commits(snapshot, writer);
                if (commits < seen[writer]) {
                    report("the copy went back from commit " + seen[writer] + " to " + commits + " of writer "
                            + writer);
                }
                isLater |= commits > seen[writer];
                seen[writer] = commits;
            }
            snapshot.commit();
            increment("snapshots");
            if (isLater) {
                increment(STATES);
            }
        }
    }

    private void report(String violation) {
        if (!violations.offer(Instant.now() + " " + violation)) {
            increment("further violations");
        }
    }

    private void increment(String name) {
        counts.merge(name, 1L, Long::sum);
    }

    long count(String name) {
        return counts.getOrDefault(name, 0L);
    }

    /** Returns the first violations, and throws if a client has failed with an unexpected exception. */
    List<String> violations() throws ExecutionException, InterruptedException {
        for (Future<?> client : running) {
            if (client.isDone()) {
                client.get();
            }
        }
        return List.copyOf(violations);
    }

    String summary() {
        return counts.toString();
    }

    /** Waits for the open transactions. */
    @Override
    public void close() throws ExecutionException, InterruptedException, TimeoutException {
        closing.countDown();
        threads.shutdown();
        for (Future<?> client : running) {
            client.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
