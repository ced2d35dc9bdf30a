package io.ratiskv.jepsen.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;

import io.ratiskv.client.Message;
import io.ratiskv.jepsen.sync.MessageHistory.Outcome;
import io.ratiskv.jepsen.sync.MessageHistory.Send;
import io.ratiskv.sync.Outbox;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.sql.DataSource;

/**
 * Runs the application's transactions on one database until closed. Each one changes a row of the captured table and
 * sends one or two messages. Transactions stay open for a random time, so they commit out of id order, and some roll back.
 * A few stay open for seconds, while hundreds of ids pass, so that a relay could take theirs for gone.
 */
final class Writers implements AutoCloseable {
    /** Has a row for each message group. */
    static final String COUNTERS = "counters";

    private static final int THREADS = 3;
    private static final int GROUPS = 16;
    private static final int HOT_ROWS = 200;
    private static final int OPEN_MILLIS_MAX = 100;
    private static final int PAUSE_MILLIS = 100;
    private static final int ROLLBACK_ONE_IN = 8;

    private static final int LATE_ONE_IN = 12;
    private static final int LATE_IDS = 300;

    /** Longer than a relay needs to raise its floor. */
    private static final int LATE_MILLIS = 2_200;

    /** More than a relay moves in three rounds. */
    private static final int BACKLOG_ROWS = 3_500;

    private final String queue;
    private final DataSource pool;
    private final Outbox outbox;
    private final MessageHistory history = new MessageHistory();
    private final AtomicLong ids = new AtomicLong(HOT_ROWS);
    private final Map<String, Integer> errors = new ConcurrentSkipListMap<>();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final List<Future<?>> running = new ArrayList<>();
    private volatile boolean keepsBacklog;

    Writers(SyncDatabase database) throws SQLException {
        queue = database.name();
        pool = database.newPool();
        outbox = Outbox.withoutRelay(new Jobs(queue, queue, pool).outbox());
        database.execute(IntStream.range(0, GROUPS)
                .mapToObj(group -> "(" + group + ", 0)")
                .collect(Collectors.joining(", ", "INSERT INTO " + COUNTERS + " VALUES ", "")));
        for (int i = 0; i < THREADS; i++) {
            boolean isFirst = i == 0;
            running.add(threads.submit(() -> {
                while (!closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    Random random = ThreadLocalRandom.current();
                    transact(
                            random,
                            isFirst && keepsBacklog,
                            isFirst && !keepsBacklog && random.nextInt(LATE_ONE_IN) == 0);
                }
                return null;
            }));
        }
    }

    /** Sets whether one writer refills the outbox with thousands of messages whenever it is nearly empty. */
    void keepBacklog(boolean keeps) {
        keepsBacklog = keeps;
    }

    private void transact(Random random, boolean refills, boolean isLate) throws InterruptedException {
        List<Send> sends = new ArrayList<>();
        Outcome outcome = Outcome.ROLLED_BACK;
        try (Connection sql = pool.getConnection();
                Statement statement = sql.createStatement()) {
            sql.setAutoCommit(false);
            int group = random.nextInt(GROUPS);
            for (int left = 1 + random.nextInt(2); left > 0; left--) {
                statement.execute("UPDATE " + COUNTERS + " SET amount = amount + 1 WHERE id = " + group);
                long position = SyncDatabase.number(sql, "SELECT amount FROM " + COUNTERS + " WHERE id = " + group);
                Send send = new Send(group, position, ids.incrementAndGet());
                sends.add(send);
                outbox.send(sql, Message.to(queue).group("g" + group).body(send.body()));
            }
            if (refills && SyncDatabase.number(sql, "SELECT COUNT(*) FROM kv_outbox") < BACKLOG_ROWS / 10) {
                sendBacklog(statement, sends);
            }
            if (isLate) {
                passIds();
                TimeUnit.MILLISECONDS.sleep(LATE_MILLIS);
            }
            changeRow(statement, random);
            TimeUnit.MILLISECONDS.sleep(random.nextInt(OPEN_MILLIS_MAX));
            if (random.nextInt(ROLLBACK_ONE_IN) == 0) {
                sql.rollback();
            } else {
                outcome = Outcome.UNKNOWN;
                sql.commit();
                outcome = Outcome.COMMITTED;
            }
        } catch (SQLException e) {
            errors.merge(String.valueOf(e.getSQLState()), 1, Integer::sum);
        }
        for (Send send : sends) {
            history.record(send, outcome);
        }
    }

    private void passIds() throws SQLException {
        try (Connection other = pool.getConnection();
                Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute(
                    "INSERT INTO kv_outbox (destination, body) VALUES ('', '')" + ", ('', '')".repeat(LATE_IDS));
            other.rollback();
        }
    }

    /** Continues the group of these sends, and adds to them. */
    private void sendBacklog(Statement statement, List<Send> sends) throws SQLException {
        Send last = sends.get(sends.size() - 1);
        StringJoiner insert =
                new StringJoiner(", ", "INSERT INTO kv_outbox (destination, message_group, body) VALUES ", "");
        for (int i = 1; i <= BACKLOG_ROWS; i++) {
            Send send = new Send(last.group(), last.position() + i, ids.incrementAndGet());
            sends.add(send);
            insert.add("('" + queue + "', 'g" + send.group() + "', '" + send.body() + "')");
        }
        statement.execute(
                "UPDATE " + COUNTERS + " SET amount = amount + " + BACKLOG_ROWS + " WHERE id = " + last.group());
        statement.execute(insert.toString());
    }

    /** A row whose key has changed is never written again, so no later write can hide that this one was lost. */
    private void changeRow(Statement statement, Random random) throws SQLException {
        int id = random.nextInt(HOT_ROWS);
        long unique = ids.incrementAndGet();
        String change = switch (random.nextInt(4)) {
            case 0 -> "DELETE FROM " + SyncDatabase.SOURCE;
            case 1 -> "UPDATE " + SyncDatabase.SOURCE + " SET id = " + unique;
            default -> "UPDATE " + SyncDatabase.SOURCE + " SET amount = " + unique;
        };
        if (statement.executeUpdate(change + " WHERE id = " + id) == 0) {
            statement.execute("INSERT INTO " + SyncDatabase.SOURCE + " VALUES (" + id + ", " + unique + ")");
        }
    }

    MessageHistory history() {
        return history;
    }

    String summary() {
        return queue + ": " + history.summary() + "; failed transactions by SQLSTATE: " + errors;
    }

    /** Waits for the open transactions, and throws if a writer has failed with anything but an SQLException. */
    @Override
    public void close() throws ExecutionException, InterruptedException, TimeoutException {
        closing.countDown();
        threads.shutdown();
        for (Future<?> writer : running) {
            writer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }
}
