package io.ratiskv.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ReceivedMessage;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the processing of messages and repeated calls idempotent in a relational database. The store cannot commit
 * atomically with such a database, so the inbox records each message or call in the database transaction that contains
 * its effect.
 *
 * <pre>{@code
 * queues.consume(Consume.from("orders"), (message, tx) -> {
 *     try (Connection sql = source.getConnection()) {
 *         sql.setAutoCommit(false);
 *         if (inbox.receive(sql, message)) {
 *             ... // what the message asks for
 *         }
 *         sql.commit();
 *     }
 * });
 * }</pre>
 *
 * <p><b>Guarantee.</b> Of all transactions that receive the same message, only one commits with the result true. The
 * message is acknowledged after that commit. If the process crashes in between, the message is redelivered and
 * recognized as a duplicate. So is a message with the {@link Origin} of an earlier one, which an outbox has sent again
 * after a restore of the store.
 *
 * <p><b>Saga steps and TCC.</b> The service that a step calls records the step's state under its key. {@link #once}
 * performs the step, {@link #undo} compensates it or prevents it from ever running, and {@link #confirm} makes it
 * final. Calls may be repeated and may arrive in any order:
 *
 * <table>
 * <caption>The effect of a call, by the step's previous state</caption>
 * <tr><th>call</th><th>no record</th><th>begun</th><th>done</th><th>confirmed</th><th>undone</th></tr>
 * <tr><td>{@link #begin}</td><td>begun</td><td>no effect</td><td>no effect</td><td>no effect</td><td>too late</td></tr>
 * <tr><td>{@link #once}</td><td>runs, done</td><td>runs, done</td><td>first result</td><td>first result</td><td>too
 * late</td></tr>
 * <tr><td>{@link #confirm}</td><td>contradiction</td><td>contradiction</td><td>runs, confirmed</td><td>no
 * effect</td><td>contradiction</td></tr>
 * <tr><td>{@link #undo}</td><td>undone</td><td>runs, undone</td><td>runs, undone</td><td>contradiction</td><td>no
 * effect</td></tr>
 * </table>
 *
 * <p>Concurrent calls for one key are serialized by its row lock. After any exception, roll the transaction back. On
 * MySQL and MariaDB, calls that wait for a transaction that then rolls back can fail with a deadlock (SQLSTATE 40001);
 * retry them.
 *
 * <p><b>If a handler pauses</b> until its message is redelivered, the row lock serializes the two handlers. The later
 * one gets an {@link SQLException} or the result false.
 *
 * <p><b>Table.</b> There is one row for each message or step; see {@link #createTable}. Keys are compared exactly,
 * including case, accents and trailing spaces. On MySQL and MariaDB, every method rejects a table that cannot guarantee
 * this, with a {@link java.sql.SQLNonTransientException} that contains the {@code ALTER TABLE} to run. The inbox works
 * at READ COMMITTED and above. A table serves one cluster only, because different clusters can use the same ids.
 *
 * <p>Thread-safe. Share one instance: it verifies the table once for each database. The caller owns the connections.
 */
public final class JdbcInbox {
    private static final int ID_MAX = SqlDialect.KEY_CHARACTERS_MAX;
    private static final int STATE_MAX = 16;
    private static final String MESSAGE = "message/";
    private static final String ORIGIN = MESSAGE + "origin-";
    private static final String STEP = "step/";

    /** Below 1,000 values, where MariaDB turns an IN list into a subquery. */
    private static final int DELETE_BATCH_MAX = 500;

    /** Each message has up to two keys. */
    private static final int RECEIVE_BATCH_MAX = 400;

    /** One statement of a cleanup reads this many pages on PostgreSQL, and this many rows on MySQL and MariaDB. */
    private static final int CLEANUP_PAGES_MAX = 128;

    private static final int CLEANUP_ROWS_MAX = 10_000;

    /** The first version of PostgreSQL that can read a range of pages. */
    private static final int PAGE_RANGES_VERSION = 14;

    /** The recorded state of a step. The names are stored in databases, and must not change. */
    private enum State {
        BEGUN,
        DONE,
        CONFIRMED,
        UNDONE
    }

    /** Work that uses the transaction's connection. */
    @FunctionalInterface
    public interface Work {
        void run() throws SQLException;
    }

    /** Work with a result, which the inbox stores and returns to repeated calls. */
    @FunctionalInterface
    public interface AnsweringWork {
        /** Does the work and returns its result, which must not be null. */
        String run() throws SQLException;
    }

    private final JdbcTable table;

    private JdbcInbox(JdbcTable table) {
        this.table = table;
    }

    /**
     * Returns an inbox that uses this table.
     *
     * @param table the table's name, optionally qualified with a schema: letters, digits and underscores
     */
    public static JdbcInbox inTable(String table) {
        return new JdbcInbox(new JdbcTable(table, "id", List.of("answer")));
    }

    /** Creates the table if it does not exist, and verifies it. */
    public void createTable(Connection connection) throws SQLException {
        SqlDialect dialect = SqlDialect.of(connection);
        try (Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE IF NOT EXISTS " + table.name() + " (id " + dialect.keyType()
                    + " PRIMARY KEY, state VARCHAR(" + STATE_MAX + ") NOT NULL, answer " + dialect.textType()
                    + ", changed_ms BIGINT NOT NULL)" + dialect.tableOptions());
        }
        table.verify(connection);
    }

    /**
     * Records a message. Call this in the transaction that contains the message's effect, before the effect.
     *
     * @return true if the message is new; false if it has already been processed and must be skipped
     * @throws SQLException on a database error, which includes another transaction receiving the message concurrently;
     *     roll back and let the message fail
     * @throws IllegalStateException if the connection is in auto-commit mode, where the effect could be lost
     */
    public boolean receive(Connection transaction, ReceivedMessage message) throws SQLException {
        return !receiveAll(transaction, List.of(message)).isEmpty();
    }

    /**
     * Like {@link #receive} for each of the messages, but with two statements for up to 400 of them. This is for batch
     * handlers.
     *
     * @return the messages that are new, in their order; the others must be skipped
     */
    public List<ReceivedMessage> receiveAll(Connection transaction, List<ReceivedMessage> messages)
            throws SQLException {
        checkTransaction(transaction);
        SqlDialect dialect = table.verify(transaction);
        List<ReceivedMessage> fresh = new ArrayList<>();
        Map<String, Long> repeatsUntil = new HashMap<>();
        messages.stream()
                .flatMap(message -> message.origin().stream())
                .forEach(origin ->
                        repeatsUntil.merge(keyOf(origin), origin.repeatsUntil().toEpochMilli(), Math::max));
        // The keys of messages consist of letters, digits, hyphens and a slash. As literals, they keep PostgreSQL from
        // reusing a plan that it has made for a small table.
        try (Statement statement = transaction.createStatement()) {
            for (int from = 0; from < messages.size(); from += RECEIVE_BATCH_MAX) {
                record(
                        statement,
                        dialect,
                        messages.subList(from, Math.min(messages.size(), from + RECEIVE_BATCH_MAX)),
                        repeatsUntil,
                        fresh);
            }
        }
        return List.copyOf(fresh);
    }

    private void record(
            Statement statement,
            SqlDialect dialect,
            List<ReceivedMessage> messages,
            Map<String, Long> repeatsUntil,
            List<ReceivedMessage> fresh)
            throws SQLException {
        Map<String, Long> known = changeTimes(statement, dialect == SqlDialect.MYSQL, messages);
        // In the order of the keys, so that two batches with the same messages do not deadlock.
        Set<String> rows = new TreeSet<>();
        Set<String> repeated = new TreeSet<>();
        long repeatedUntil = 0;
        long now = System.currentTimeMillis();
        for (ReceivedMessage message : messages) {
            String id = MESSAGE + message.id();
            String origin = message.origin().map(JdbcInbox::keyOf).orElse(id);
            long until = repeatsUntil.getOrDefault(origin, 0L);
            if (!known.containsKey(id) && !known.containsKey(origin)) {
                fresh.add(message);
                // The id distinguishes a redelivery from a repetition by the sender.
                known.put(id, now);
                known.put(origin, Math.max(now, until));
                Stream.of(id, origin)
                        .forEach(key -> rows.add("('" + key + "', '" + State.DONE + "', " + known.get(key) + ")"));
            } else if (!known.containsKey(id) && known.getOrDefault(origin, 0L) < until) {
                // An outbox keeps a row for another period each time that it sends it.
                repeated.add(origin);
                repeatedUntil = Math.max(repeatedUntil, until);
            }
        }
        // Not every database accepts several rows in one INSERT.
        for (String values :
                dialect == SqlDialect.STANDARD || rows.isEmpty() ? rows : Set.of(String.join(", ", rows))) {
            statement.executeUpdate("INSERT INTO " + table.name() + " (id, state, changed_ms) VALUES " + values);
        }
        if (!repeated.isEmpty()) {
            statement.executeUpdate("UPDATE " + table.name() + " SET changed_ms = " + repeatedUntil + " WHERE id IN ('"
                    + String.join("', '", repeated) + "') AND changed_ms < " + repeatedUntil);
        }
    }

    /** Returns those keys of the messages that have a row, each with the time of its change. */
    private Map<String, Long> changeTimes(Statement statement, boolean isBinary, List<ReceivedMessage> messages)
            throws SQLException {
        String keys = messages.stream()
                .flatMap(message -> Stream.concat(
                        Stream.of(MESSAGE + message.id()), message.origin().map(JdbcInbox::keyOf).stream()))
                .collect(Collectors.joining("', '", "('", "')"));
        Map<String, Long> times = new HashMap<>();
        try (ResultSet found =
                statement.executeQuery("SELECT id, changed_ms FROM " + table.name() + " WHERE id IN " + keys)) {
            while (found.next()) {
                times.put(isBinary ? new String(found.getBytes(1), UTF_8) : found.getString(1), found.getLong(2));
            }
        }
        return times;
    }

    private static String keyOf(Origin origin) {
        return ORIGIN + origin.id();
    }

    /**
     * Records that a step with an effect outside this database, such as a call to another system, is about to start.
     * {@link #undo} then runs its compensation however far the step got. Commit before starting the effect, and call
     * {@link #once} when it is done.
     *
     * @throws TooLateException if the step was undone, and so must not run
     */
    public void begin(Connection transaction, String key) throws SQLException {
        Optional<Row> before = enter(transaction, key, State.BEGUN);
        if (before.isPresent() && before.get().state == State.UNDONE) {
            throw new TooLateException(key);
        }
    }

    /**
     * Performs a step unless it is already done.
     *
     * @throws TooLateException if the step was undone, and so must not run
     */
    public void once(Connection transaction, String key, Work work) throws SQLException {
        String _ = once(transaction, key, () -> {
            work.run();
            return "";
        });
    }

    /**
     * Performs a step unless it is already done.
     *
     * @return the result of the work, from this call or the first one
     * @throws TooLateException if the step was undone, and so must not run
     */
    public String once(Connection transaction, String key, AnsweringWork work) throws SQLException {
        Optional<Row> before = enter(transaction, key, State.BEGUN);
        State state = before.map(Row::state).orElse(State.BEGUN);
        return switch (state) {
            case BEGUN -> {
                String answer = requireNonNull(work.run(), "the result of the work");
                change(transaction, key, State.DONE, answer);
                yield answer;
            }
            case DONE, CONFIRMED -> before.map(Row::answer).orElse("");
            case UNDONE -> throw new TooLateException(key);
        };
    }

    /**
     * Confirms a step that is done, unless it is already confirmed.
     *
     * @return whether the work ran
     * @throws ContradictionException if the step is not done
     */
    public boolean confirm(Connection transaction, String key, Work work) throws SQLException {
        Optional<Row> before = enter(transaction, key, State.BEGUN);
        if (before.isEmpty()) {
            // The caller may commit in spite of the exception.
            delete(transaction, key);
            throw new ContradictionException(
                    "step '" + key + "' cannot be confirmed, because there is no record of it");
        }
        return switch (before.get().state) {
            case DONE -> {
                work.run();
                change(transaction, key, State.CONFIRMED, before.get().answer);
                yield true;
            }
            case CONFIRMED -> false;
            case BEGUN, UNDONE ->
                throw new ContradictionException(
                        "step '" + key + "' cannot be confirmed, because it is " + before.get().state);
        };
    }

    /**
     * Compensates a step that is done or has begun. A step without a record is marked as undone, so that it is rejected
     * if it arrives later.
     *
     * @return whether the work ran
     * @throws ContradictionException if the step was confirmed
     */
    public boolean undo(Connection transaction, String key, Work work) throws SQLException {
        Optional<Row> before = enter(transaction, key, State.UNDONE);
        if (before.isEmpty()) {
            return false;
        }
        return switch (before.get().state) {
            case BEGUN, DONE -> {
                work.run();
                change(transaction, key, State.UNDONE, before.get().answer);
                yield true;
            }
            case UNDONE -> false;
            case CONFIRMED ->
                throw new ContradictionException("step '" + key + "' cannot be undone, because it is CONFIRMED");
        };
    }

    private record Row(State state, String answer) {}

    /**
     * Locks the row of a step until the transaction ends. It inserts first, because two transactions that find no row
     * would lock nothing and then wait for each other's insert.
     *
     * @return the existing row; empty if the row was inserted with the state {@code ifNew}
     */
    private Optional<Row> enter(Connection transaction, String key, State ifNew) throws SQLException {
        checkTransaction(transaction);
        if (key.isEmpty() || key.length() > ID_MAX - STEP.length()) {
            throw new InvalidArgumentException(
                    "key", "must have 1 to " + (ID_MAX - STEP.length()) + " characters, has " + key.length());
        }
        SqlDialect dialect = table.verify(transaction);
        while (!insertIfAbsent(transaction, dialect, STEP + key, ifNew)) {
            Optional<Row> found = find(transaction, STEP + key, " FOR UPDATE");
            if (found.isPresent()) {
                return found;
            }
            // A cleanup has deleted the row in the meantime.
        }
        return Optional.empty();
    }

    private boolean insertIfAbsent(Connection transaction, SqlDialect dialect, String id, State state)
            throws SQLException {
        return switch (dialect) {
            case POSTGRESQL -> insert(transaction, id, state, " ON CONFLICT (id) DO NOTHING") == 1;
            // A failed INSERT would keep a shared lock on the row, and two calls that upgrade theirs deadlock. The
            // update takes the exclusive lock immediately. It must change the row: only then is the count 2 with every
            // setting of the driver.
            case MYSQL -> insert(transaction, id, state, " ON DUPLICATE KEY UPDATE changed_ms = changed_ms + 1") == 1;
            case STANDARD -> insertWithSavepoint(transaction, id, state);
        };
    }

    private boolean insertWithSavepoint(Connection transaction, String id, State state) throws SQLException {
        Savepoint before = transaction.setSavepoint();
        try {
            insert(transaction, id, state, "");
            transaction.releaseSavepoint(before);
            return true;
        } catch (SQLException refusal) {
            transaction.rollback(before);
            // Class 23 of the standard: a constraint is violated, and the table has only one that can be.
            if (refusal.getSQLState() == null || !refusal.getSQLState().startsWith("23")) {
                throw refusal;
            }
            return false;
        }
    }

    private int insert(Connection transaction, String id, State state, String suffix) throws SQLException {
        try (PreparedStatement insert = transaction.prepareStatement(
                "INSERT INTO " + table.name() + " (id, state, changed_ms) VALUES (?, ?, ?)" + suffix)) {
            SqlDialect.of(transaction).setKey(insert, 1, id);
            insert.setString(2, state.name());
            insert.setLong(3, System.currentTimeMillis());
            return insert.executeUpdate();
        }
    }

    private Optional<Row> find(Connection transaction, String id, String suffix) throws SQLException {
        try (PreparedStatement select =
                transaction.prepareStatement("SELECT state, answer FROM " + table.name() + " WHERE id = ?" + suffix)) {
            SqlDialect.of(transaction).setKey(select, 1, id);
            try (ResultSet found = select.executeQuery()) {
                if (!found.next()) {
                    return Optional.empty();
                }
                @Nullable String answer = found.getString(2);
                return Optional.of(new Row(State.valueOf(found.getString(1)), answer == null ? "" : answer));
            }
        }
    }

    private void change(Connection transaction, String key, State state, String answer) throws SQLException {
        try (PreparedStatement update = transaction.prepareStatement(
                "UPDATE " + table.name() + " SET state = ?, answer = ?, changed_ms = ? WHERE id = ?")) {
            update.setString(1, state.name());
            update.setString(2, answer);
            update.setLong(3, System.currentTimeMillis());
            SqlDialect.of(transaction).setKey(update, 4, STEP + key);
            update.executeUpdate();
        }
    }

    private void delete(Connection transaction, String key) throws SQLException {
        try (PreparedStatement delete = transaction.prepareStatement("DELETE FROM " + table.name() + " WHERE id = ?")) {
            SqlDialect.of(transaction).setKey(delete, 1, STEP + key);
            delete.executeUpdate();
        }
    }

    private static void checkTransaction(Connection transaction) throws SQLException {
        if (transaction.getAutoCommit()) {
            throw new IllegalStateException(
                    "a message or step must be received in the transaction of its effect; auto-commit is on");
        }
    }

    /**
     * The row of a step.
     *
     * @param key the key of the step
     * @param state {@code BEGUN}, {@code DONE}, {@code CONFIRMED} or {@code UNDONE}
     * @param changed when it last changed, by the clock of the process that changed it
     */
    public record Step(String key, String state, Instant changed) {}

    /**
     * Returns the steps that have changed at or after the given time, in the order of their keys. This method reads the
     * whole table, and takes no locks.
     */
    public List<Step> steps(Connection connection, Instant since) throws SQLException {
        boolean isBinary = table.verify(connection) == SqlDialect.MYSQL;
        try (PreparedStatement select = connection.prepareStatement("SELECT id, state, changed_ms FROM " + table.name()
                + " WHERE changed_ms >= ? AND id LIKE ? ORDER BY id")) {
            select.setLong(1, since.toEpochMilli());
            select.setString(2, STEP + "%");
            List<Step> steps = new ArrayList<>();
            try (ResultSet found = select.executeQuery()) {
                while (found.next()) {
                    String id = isBinary ? new String(found.getBytes(1), UTF_8) : found.getString(1);
                    Instant changed = Instant.ofEpochMilli(found.getLong(3));
                    steps.add(new Step(id.substring(STEP.length()), found.getString(2), changed));
                }
            }
            return steps;
        }
    }

    /**
     * Deletes the rows of messages that were received more than {@code age} ago, by this machine's clock. A message
     * that is redelivered afterwards takes effect again. Keep rows for longer than retries take and dead letters are
     * kept, and for at least seven days. The age of an origin counts from its {@link Origin#repeatsUntil}.
     *
     * <p>This method works in short statements, and locks only the rows that it deletes. Call it with auto-commit
     * on, so that the locks are released after each statement.
     *
     * @return the number of deleted rows
     */
    public int forget(Connection connection, Duration age) throws SQLException {
        return forget(connection, MESSAGE, age);
    }

    /**
     * Deletes the rows of steps that were last changed more than {@code age} ago, by this machine's clock. A step
     * without a row counts as one that never arrived: <b>undoing it does nothing</b>, and repeating it takes effect
     * again. Keep rows for longer than your longest saga can take, including the time that it waits for signals or is
     * stuck.
     *
     * <p>This method takes the same locks as {@link #forget}.
     *
     * @return the number of deleted rows
     */
    public int forgetSteps(Connection connection, Duration age) throws SQLException {
        return forget(connection, STEP, age);
    }

    private int forget(Connection connection, String kind, Duration age) throws SQLException {
        long beforeMillis = System.currentTimeMillis() - age.toMillis();
        SqlDialect dialect = table.verify(connection);
        if (dialect == SqlDialect.MYSQL) {
            return forgetByKey(connection, kind, beforeMillis);
        }
        // The table has no index on the time, so each statement reads a range of pages. The last has no end.
        long pages = dialect == SqlDialect.POSTGRESQL ? pages(connection) : 0;
        int deleted = 0;
        try (Statement statement = connection.createStatement()) {
            for (long page = 0; page == 0 || page < pages; page += CLEANUP_PAGES_MAX) {
                long end = page + CLEANUP_PAGES_MAX;
                deleted += statement.executeUpdate("DELETE FROM " + table.name() + " WHERE changed_ms < " + beforeMillis
                        + " AND id LIKE '" + kind + "%'" + (page == 0 ? "" : " AND ctid >= '(" + page + ",0)'")
                        + (end < pages ? " AND ctid < '(" + end + ",0)'" : ""));
            }
        }
        return deleted;
    }

    private long pages(Connection connection) throws SQLException {
        if (connection.getMetaData().getDatabaseMajorVersion() < PAGE_RANGES_VERSION) {
            return 0;
        }
        try (Statement statement = connection.createStatement();
                ResultSet size = statement.executeQuery("SELECT pg_relation_size('" + table.name()
                        + "') / CAST(current_setting('block_size') AS bigint)")) {
            return size.next() ? size.getLong(1) : 0;
        }
    }

    /** InnoDB locks every row and gap that a DELETE scans, so the expired rows are found by a read without locks. */
    private int forgetByKey(Connection connection, String kind, long beforeMillis) throws SQLException {
        int deleted = 0;
        byte[] after = new byte[0];
        for (byte[] last = lastId(connection, kind, after); last != null; last = lastId(connection, kind, after)) {
            List<byte[]> ids = expiredIds(connection, beforeMillis, kind, after, last);
            for (int from = 0; from < ids.size(); from += DELETE_BATCH_MAX) {
                deleted += deleteIfExpired(
                        connection, ids.subList(from, Math.min(ids.size(), from + DELETE_BATCH_MAX)), beforeMillis);
            }
            after = last;
        }
        return deleted;
    }

    /** Returns the end of the next step; null if no row is left. */
    private byte @Nullable [] lastId(Connection connection, String kind, byte[] afterId) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement("SELECT MAX(id) FROM (SELECT id FROM "
                + table.name() + " WHERE id LIKE ? AND id > ? ORDER BY id LIMIT " + CLEANUP_ROWS_MAX + ") step")) {
            select.setString(1, kind + "%");
            select.setBytes(2, afterId);
            try (ResultSet found = select.executeQuery()) {
                return found.next() ? found.getBytes(1) : null;
            }
        }
    }

    private List<byte[]> expiredIds(
            Connection connection, long beforeMillis, String kind, byte[] afterId, byte[] lastId) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(
                "SELECT id FROM " + table.name() + " WHERE id LIKE ? AND id > ? AND changed_ms < ? AND id <= ?")) {
            select.setBytes(4, lastId);
            select.setString(1, kind + "%");
            select.setBytes(2, afterId);
            select.setLong(3, beforeMillis);
            List<byte[]> ids = new ArrayList<>();
            try (ResultSet found = select.executeQuery()) {
                while (found.next()) {
                    ids.add(found.getBytes(1));
                }
            }
            return ids;
        }
    }

    private int deleteIfExpired(Connection connection, List<byte[]> ids, long beforeMillis) throws SQLException {
        // Without the hint, the optimizer scans the table if the list covers much of it. Only this form of DELETE
        // accepts a hint.
        try (PreparedStatement delete = connection.prepareStatement("DELETE " + table.name() + " FROM " + table.name()
                + " FORCE INDEX (PRIMARY) WHERE changed_ms < ? AND id IN (?" + ", ?".repeat(ids.size() - 1) + ")")) {
            delete.setLong(1, beforeMillis);
            for (int i = 0; i < ids.size(); i++) {
                delete.setBytes(i + 2, ids.get(i));
            }
            return delete.executeUpdate();
        }
    }
}
