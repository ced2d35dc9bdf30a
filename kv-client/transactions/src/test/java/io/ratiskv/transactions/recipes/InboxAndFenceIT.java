package io.ratiskv.transactions.recipes;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.recipes.ContradictionException;
import io.ratiskv.client.recipes.JdbcFence;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.client.recipes.StaleFenceException;
import io.ratiskv.client.recipes.TooLateException;
import io.ratiskv.testing.TestSeed;
import io.ratiskv.transactions.DatabaseTarget;
import io.ratiskv.transactions.recipes.TestDatabases.Database;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract of {@link JdbcInbox} and {@link JdbcFence} on PostgreSQL, MariaDB and MySQL. Unless a test replaces
 * them, the tables and the user's privileges are those of the manual.
 */
final class InboxAndFenceIT {
    private static final Duration WEEK = Duration.ofDays(7);
    private static final int RACING_CALLS = 8;

    /** A default collation treats some of these as equal. */
    private static final List<String> SIMILAR_KEYS = List.of(
            "buy/aB3", "buy/Ab3", "cafe", "café", "cafe\u0301", "cafe ", "straße", "strasse", "😀", "😁", "?", "語");

    /** Much more than the 64 KiB of MySQL's TEXT. */
    private static final String LARGE_RESULT = "é語😀'\\".repeat(30_000);

    private static final TestDatabases DATABASES = new TestDatabases();

    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");
    private final JdbcFence fences = JdbcFence.inTable("fences");
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("io.ratiskv.transactions.DatabaseTarget#all")
    @Tag("shortened")
    private @interface OnAllDatabases {}

    @Retention(RetentionPolicy.RUNTIME)
    @ParameterizedTest
    @MethodSource("io.ratiskv.transactions.DatabaseTarget#mysqlAndMariadb")
    @Tag("shortened")
    private @interface OnMysqlAndMariadb {}

    @AfterEach
    void stop_threads() {
        threads.shutdownNow();
    }

    @AfterAll
    static void close_databases() throws Exception {
        DATABASES.close();
    }

    @OnAllDatabases
    void keys_that_differ_in_case_accents_or_trailing_spaces_are_distinct(DatabaseTarget target) throws Exception {
        assertKeysAreDistinct(DATABASES.open(target));
    }

    @OnAllDatabases
    void the_tables_that_the_library_creates_keep_exact_keys_and_large_results(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        database.execute("DROP TABLE inbox", "DROP TABLE fences");
        try (Connection owner = database.connectAsOwner()) {
            for (int i = 0; i < 2; i++) {
                inbox.createTable(owner);
                fences.createTable(owner);
            }
        }
        database.grant();

        assertKeysAreDistinct(database);
        assertLargeResultIsKept(database);
    }

    @OnAllDatabases
    void a_repeated_step_returns_its_large_result(DatabaseTarget target) throws Exception {
        assertLargeResultIsKept(DATABASES.open(target));
    }

    @OnAllDatabases
    void a_message_is_new_until_a_transaction_that_received_it_commits(DatabaseTarget target) throws Exception {
        try (Connection tx = DATABASES.open(target).begin()) {
            assertThat(inbox.receive(tx, message(1))).isTrue();
            tx.rollback();
            assertThat(inbox.receive(tx, message(1))).isTrue();
            tx.commit();
            assertThat(inbox.receive(tx, message(1))).isFalse();
        }
    }

    @OnAllDatabases
    void a_batch_has_the_result_of_receiving_its_messages_one_by_one(DatabaseTarget target) throws Exception {
        Random random = new Random(TestSeed.get());
        List<ReceivedMessage> messages = new ArrayList<>();
        for (int i = 0; i < 900; i++) {
            Optional<Origin> origin = Optional.of(Origin.named("row " + random.nextInt(600), Instant.now()))
                    .filter(any -> random.nextBoolean());
            messages.add(new ReceivedMessage(
                    Message.to("orders"), random.nextInt(1_500) - 100, 1, 1, 0, "", 1, origin, Optional.empty()));
        }
        Set<Object> seen = new HashSet<>();
        List<ReceivedMessage> expected = new ArrayList<>();
        for (ReceivedMessage message : messages) {
            List<Object> keys = List.of(
                    message.id(), message.origin().<Object>map(Origin::id).orElse(message.id()));
            if (Collections.disjoint(seen, keys)) {
                seen.addAll(keys);
                expected.add(message);
            }
        }
        try (Connection tx = DATABASES.open(target).begin()) {
            assertThat(inbox.receiveAll(tx, messages)).isEqualTo(expected);
            assertThat(inbox.receiveAll(tx, messages)).isEmpty();
            assertThat(inbox.receiveAll(tx, List.of())).isEmpty();
        }
    }

    @OnAllDatabases
    void forget_deletes_a_large_table_in_steps_that_each_commit(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        database.execute(IntStream.range(10_000, 50_000)
                .mapToObj(i -> "('message/" + i + "', 'DONE', " + (i % 2 == 0 ? Long.MAX_VALUE : 0) + ")")
                .collect(Collectors.joining(", ", "INSERT INTO inbox (id, state, changed_ms) VALUES ", "")));
        try (Connection last = database.begin();
                Connection cleaner = database.begin()) {
            TestDatabases.execute(last, "UPDATE inbox SET answer = '' WHERE id = 'message/49999'");
            cleaner.setAutoCommit(true);
            Future<Integer> forgotten = threads.submit(() -> inbox.forget(cleaner, WEEK));
            awaitLockWaits(database, 1);
            assertThat(Integer.valueOf(database.value("SELECT COUNT(*) FROM inbox")))
                    .isLessThan(30_000);
            last.commit();
            assertThat(forgotten).succeedsWithin(TIMEOUT).isEqualTo(20_000);
        }
    }

    @OnAllDatabases
    void forget_neither_waits_for_open_handlers_nor_blocks_receivers(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        // More than two batches, and nearly the whole table, so that the optimizer prefers a scan.
        int expired = 1_100;
        database.execute(
                IntStream.range(0, expired)
                        .mapToObj(i -> "('message/" + 10 * i + "', 'DONE', 0)")
                        .collect(Collectors.joining(", ", "INSERT INTO inbox (id, state, changed_ms) VALUES ", "")),
                "INSERT INTO inbox (id, state, changed_ms) VALUES ('step/old', 'DONE', 0)");
        JdbcInbox qualified = JdbcInbox.inTable(database.schema() + ".inbox");
        try (Connection handler = database.begin();
                Connection cleaner = database.begin();
                Connection receiver = database.begin()) {
            assertThat(inbox.receive(handler, message(55))).isTrue();
            inbox.begin(handler, "open");

            assertThat(threads.submit(() -> qualified.forget(cleaner, WEEK)))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(expired);
            assertThat(threads.submit(() -> qualified.forgetSteps(cleaner, WEEK)))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(1);

            // The cleaner has not committed, so it still holds all of its locks.
            assertThat(threads.submit(() -> {
                        inbox.begin(receiver, "new");
                        inbox.begin(receiver, "older");
                        return inbox.receive(receiver, message(11)) && inbox.receive(receiver, message(9_999));
                    }))
                    .succeedsWithin(TIMEOUT)
                    .isEqualTo(true);
            handler.commit();
            cleaner.commit();
            receiver.commit();
        }
        assertThat(database.value("SELECT COUNT(*) FROM inbox")).isEqualTo("6");
    }

    @OnAllDatabases
    void steps_are_listed_from_a_time_on_and_messages_are_not(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        database.execute("INSERT INTO inbox (id, state, changed_ms) VALUES ('step/old', 'DONE', 0)");
        try (Connection tx = database.begin()) {
            assertThat(inbox.receive(tx, message(1))).isTrue();
            assertThat(inbox.undo(tx, "Müller/pay", () -> {})).isFalse();

            assertThat(inbox.steps(tx, Instant.ofEpochMilli(1)))
                    .extracting(step -> step.key() + " " + step.state())
                    .containsExactly("Müller/pay UNDONE");
        }
    }

    @OnAllDatabases
    void forget_keeps_a_step_that_changes_while_it_runs(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        database.execute("INSERT INTO inbox (id, state, changed_ms) VALUES ('step/old', 'DONE', 0)");
        try (Connection undo = database.begin();
                Connection cleaner = database.begin()) {
            assertThat(inbox.undo(undo, "old", () -> {})).isTrue();
            cleaner.setAutoCommit(true);
            Future<Integer> forgotten = threads.submit(() -> inbox.forgetSteps(cleaner, WEEK));
            awaitLockWaits(database, 1);
            undo.commit();
            assertThat(forgotten).succeedsWithin(TIMEOUT).isEqualTo(0);
        }
    }

    @OnAllDatabases
    void calls_that_wait_for_a_step_see_its_effect_and_do_not_deadlock(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        List<Future<String>> undos = new ArrayList<>();
        try (Connection step = database.begin()) {
            inbox.once(step, "pay", () -> TestDatabases.execute(step, "UPDATE effects SET done = done + 1"));
            for (int i = 0; i < 3; i++) {
                String otherKey = "other-" + i;
                undos.add(threads.submit(() -> {
                    try (Connection tx = database.begin()) {
                        // A new instance verifies the table inside this transaction.
                        JdbcInbox fresh = JdbcInbox.inTable("inbox");
                        // After a write, InnoDB no longer releases locks at a rollback to a savepoint.
                        fresh.begin(tx, otherKey);
                        fresh.undo(tx, "pay", () -> {
                            String done = TestDatabases.value(tx, "SELECT done FROM effects");
                            TestDatabases.execute(tx, "UPDATE effects SET undone = undone + " + done);
                        });
                        tx.commit();
                        return "returned";
                    }
                }));
            }
            awaitLockWaits(database, undos.size());
            step.commit();
        }
        assertThat(undos).allSatisfy(undo -> assertThat(undo).succeedsWithin(TIMEOUT));
        assertThat(outcome(database, "pay")).isEqualTo("UNDONE 101");
    }

    @OnAllDatabases
    void racing_calls_of_one_step_leave_an_inbox_state_that_matches_their_effects(DatabaseTarget target)
            throws Exception {
        Database database = DATABASES.open(target);
        Random random = new Random(7);
        List<Connection> connections = new ArrayList<>();
        try {
            for (int i = 0; i < RACING_CALLS; i++) {
                connections.add(database.begin());
            }
            for (int round = 0; round < 15; round++) {
                database.execute("UPDATE effects SET done = 0, confirmed = 0, undone = 0");
                String key = "saga-" + round + "/stock";
                List<Future<?>> calls = new ArrayList<>();
                for (Connection tx : connections) {
                    int kind = random.nextInt(4);
                    calls.add(threads.submit(() -> {
                        callWithRetry(target, tx, kind, key);
                        return kind;
                    }));
                }
                assertThat(calls).allSatisfy(call -> assertThat(call).succeedsWithin(TIMEOUT));
                // "UNDONE 001" is a step that had only begun.
                assertThat(outcome(database, key))
                        .isIn("DONE 100", "CONFIRMED 110", "UNDONE 000", "UNDONE 001", "UNDONE 101", "BEGUN 000");
            }
        } finally {
            for (Connection connection : connections) {
                connection.close();
            }
        }
    }

    @OnAllDatabases
    void a_stale_token_waits_for_the_newer_holder_and_is_refused(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        try (Connection stale = database.begin();
                Connection newer = database.begin()) {
            for (int i = 0; i < 2; i++) {
                fences.check(stale, "report", 5);
                stale.commit();
            }
            // Starts a snapshot in which 5 is the newest token.
            assertThat(fences.newest(stale, "report")).hasValue(5);
            fences.check(newer, "report", 9);
            Future<?> refused = threads.submit(() ->
                    assertThatThrownBy(() -> fences.check(stale, "report", 5)).isInstanceOf(StaleFenceException.class));
            awaitLockWaits(database, 1);
            newer.commit();
            assertThat(refused).succeedsWithin(TIMEOUT);
            stale.commit();
            assertThat(fences.newest(newer, "report")).hasValue(9);
        }
    }

    @OnAllDatabases
    void the_first_checks_of_different_resources_do_not_block_each_other(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        try (Connection first = database.begin();
                Connection second = database.begin()) {
            fences.check(first, "a", 1);
            assertThat(threads.submit(() -> {
                        fences.check(second, "b", 1);
                        return true;
                    }))
                    .succeedsWithin(TIMEOUT);
        }
    }

    @OnMysqlAndMariadb
    void the_settings_of_a_connection_do_not_change_keys(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        try (Connection tx = database.begin("&useAffectedRows=true&useServerPrepStmts=true&characterEncoding=latin1")) {
            TestDatabases.execute(tx, "SET sql_mode = 'ANSI_QUOTES'");
            for (int attempt = 0; attempt < 2; attempt++) {
                for (int i = 0; i < SIMILAR_KEYS.size(); i++) {
                    String result = attempt + "/" + i;
                    assertThat(inbox.once(tx, SIMILAR_KEYS.get(i), () -> result))
                            .isEqualTo("0/" + i);
                    fences.check(tx, SIMILAR_KEYS.get(i), 100 - i);
                }
            }
            tx.commit();
        }
        try (Connection tx = database.begin()) {
            assertThat(inbox.once(tx, "café", () -> "repeated")).isEqualTo("0/" + SIMILAR_KEYS.indexOf("café"));
        }
    }

    @OnMysqlAndMariadb
    void tables_of_earlier_releases_are_refused_until_the_statements_in_the_message_repair_them(DatabaseTarget target)
            throws Exception {
        for (String options : List.of("CHARSET=utf8mb4", "CHARSET=latin1", "CHARSET=utf8mb3 ENGINE=MyISAM")) {
            Database database = DATABASES.open(target);
            database.execute(
                    "DROP TABLE inbox, fences",
                    "CREATE TABLE inbox (id VARCHAR(255) PRIMARY KEY, state VARCHAR(16) NOT NULL, answer TEXT,"
                            + " changed_ms BIGINT NOT NULL) " + options,
                    "CREATE TABLE fences (resource VARCHAR(255) PRIMARY KEY, newest BIGINT NOT NULL) " + options,
                    "INSERT INTO inbox VALUES ('step/Müller', 'DONE', 'reçu', 0)",
                    "INSERT INTO fences VALUES ('Müller', 9)");
            JdbcInbox oldInbox = JdbcInbox.inTable("inbox");
            JdbcFence oldFences = JdbcFence.inTable("fences");
            String repairs;
            try (Connection tx = database.begin();
                    Connection owner = database.connectAsOwner()) {
                String ofInbox = repairsIn(() -> oldInbox.once(tx, "new", () -> {}));
                assertThat(repairsIn(() -> oldInbox.receive(tx, message(1)))).isEqualTo(ofInbox);
                assertThat(repairsIn(() -> oldInbox.forgetSteps(tx, WEEK))).isEqualTo(ofInbox);
                assertThat(repairsIn(() -> oldInbox.createTable(owner))).isEqualTo(ofInbox);
                String ofFences = repairsIn(() -> oldFences.check(tx, "new", 1));
                assertThat(repairsIn(() -> oldFences.newest(tx, "new"))).isEqualTo(ofFences);
                repairs = ofInbox + ofFences;
                tx.commit();
            }

            database.execute(repairs.split(";"));

            try (Connection tx = database.begin()) {
                assertThat(oldInbox.once(tx, "Müller", () -> "repeated"))
                        .as(options)
                        .isEqualTo("reçu");
                assertThat(oldFences.newest(tx, "Müller")).as(options).hasValue(9);
                oldInbox.begin(tx, "rolled back");
                tx.rollback();
            }
            assertThat(database.value("SELECT COUNT(*) FROM inbox")).as(options).isEqualTo("1");
            assertKeysAreDistinct(database);
            assertLargeResultIsKept(database);
        }
    }

    @OnMysqlAndMariadb
    void the_table_is_verified_in_each_database_that_a_connection_switches_to(DatabaseTarget target) throws Exception {
        Database database = DATABASES.open(target);
        database.execute(
                "DROP DATABASE IF EXISTS tenant",
                "CREATE DATABASE tenant",
                "CREATE TABLE tenant.fences (resource VARBINARY(255) PRIMARY KEY, newest BIGINT NOT NULL)");
        try (Connection owner = database.connectAsOwner()) {
            assertThat(fences.newest(owner, "report")).isEmpty();
            owner.setCatalog("tenant");
            assertThat(repairsIn(() -> fences.newest(owner, "report")))
                    .isEqualTo("ALTER TABLE fences MODIFY resource VARBINARY(1020) NOT NULL;");
        }
    }

    private void assertKeysAreDistinct(Database database) throws SQLException {
        List<String> keys = new ArrayList<>(SIMILAR_KEYS);
        keys.add("語".repeat(249) + "a");
        keys.add("語".repeat(249) + "A");
        try (Connection tx = database.begin()) {
            for (int i = 0; i < keys.size(); i++) {
                String key = keys.get(i);
                assertThat(inbox.once(tx, key, () -> "result of " + key)).isEqualTo("result of " + key);
                fences.check(tx, key, 100 - i);
            }
            tx.commit();
            for (int i = 0; i < keys.size(); i++) {
                assertThat(inbox.once(tx, keys.get(i), () -> "repeated")).isEqualTo("result of " + keys.get(i));
                assertThat(fences.newest(tx, keys.get(i))).hasValue(100 - i);
            }
        }
    }

    private void assertLargeResultIsKept(Database database) throws SQLException {
        try (Connection tx = database.begin()) {
            String first = inbox.once(tx, "large", () -> LARGE_RESULT);
            tx.commit();
            assertThat(inbox.confirm(tx, "large", () -> {})).isTrue();
            tx.commit();
            assertThat(inbox.once(tx, "large", () -> "repeated").equals(first))
                    .as("the stored result equals the first")
                    .isTrue();
        }
    }

    /**
     * InnoDB reports a deadlock among the calls that wait for a new row which is then rolled back. PostgreSQL must not.
     */
    private void callWithRetry(DatabaseTarget target, Connection tx, int kind, String key) throws SQLException {
        while (true) {
            try {
                switch (kind) {
                    case 0 -> inbox.begin(tx, key);
                    case 1 -> inbox.once(tx, key, () -> increment(tx, "done"));
                    case 2 -> inbox.confirm(tx, key, () -> increment(tx, "confirmed"));
                    default -> inbox.undo(tx, key, () -> increment(tx, "undone"));
                }
                tx.commit();
                return;
            } catch (TooLateException | ContradictionException refused) {
                tx.rollback();
                return;
            } catch (SQLException e) {
                tx.rollback();
                if (target == DatabaseTarget.POSTGRESQL || !"40001".equals(e.getSQLState())) {
                    throw e;
                }
            }
        }
    }

    private static void increment(Connection tx, String column) throws SQLException {
        TestDatabases.execute(tx, "UPDATE effects SET " + column + " = " + column + " + 1");
    }

    /** The step's state, followed by how often it was done, confirmed and undone. */
    private static String outcome(Database database, String key) throws SQLException {
        return database.value(
                "SELECT CONCAT(state, ' ', done, confirmed, undone) FROM inbox, effects WHERE id = 'step/" + key + "'");
    }

    private static String repairsIn(ThrowingCallable refused) {
        Throwable refusal = catchThrowableOfType(SQLException.class, refused);
        assertThat(refusal).hasMessageContaining("To repair it, run: ALTER TABLE");
        String message = String.valueOf(refusal.getMessage());
        return message.substring(message.indexOf("ALTER TABLE"));
    }

    private static void awaitLockWaits(Database database, int count) {
        // InnoDB refreshes its list of transactions only if the list was not read for 100 ms.
        await().pollInterval(Duration.ofMillis(120)).until(() -> database.lockWaits() == count);
    }

    private static ReceivedMessage message(long id) {
        return new ReceivedMessage(Message.to("orders"), id, 1, 1, 0, "", 1, Optional.empty(), Optional.empty());
    }
}
