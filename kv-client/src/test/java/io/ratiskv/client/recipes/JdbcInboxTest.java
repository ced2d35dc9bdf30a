package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.ReceivedMessage;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JdbcInboxTest {
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String url = "jdbc:h2:mem:inbox" + COUNT.incrementAndGet() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT="
            + BEYOND_TIMEOUT.toMillis();
    private final JdbcInbox inbox = JdbcInbox.inTable("inbox");
    private Connection keepsItOpen;

    @BeforeEach
    void make_tables() throws SQLException {
        keepsItOpen = DriverManager.getConnection(url);
        inbox.createTable(keepsItOpen);
        inbox.createTable(keepsItOpen);
        execute(keepsItOpen, "CREATE TABLE stock (item VARCHAR(10) PRIMARY KEY, left_over INT)");
        execute(keepsItOpen, "INSERT INTO stock VALUES ('apples', 10)");
    }

    @AfterEach
    void close() throws SQLException {
        execute(keepsItOpen, "SHUTDOWN");
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private Connection transaction() throws SQLException {
        Connection connection = DriverManager.getConnection(url);
        connection.setAutoCommit(false);
        return connection;
    }

    /** As it comes the first time, or again with another token. */
    private static ReceivedMessage message(long id, long token) {
        return new ReceivedMessage(Message.to("orders"), id, 1, 1, 0, "", token, Optional.empty(), Optional.empty());
    }

    private boolean sell(ReceivedMessage message) throws SQLException {
        try (Connection tx = transaction()) {
            boolean isNew = inbox.receive(tx, message);
            if (isNew) {
                execute(tx, "UPDATE stock SET left_over = left_over - 1");
            }
            tx.commit();
            return isNew;
        }
    }

    private int apples() throws SQLException {
        try (Statement statement = keepsItOpen.createStatement();
                ResultSet found = statement.executeQuery("SELECT left_over FROM stock")) {
            found.next();
            return found.getInt(1);
        }
    }

    private static ReceivedMessage row(long id, String name) {
        Origin origin = Origin.named(name, Instant.now().plus(Duration.ofDays(30)));
        return new ReceivedMessage(Message.to("orders"), id, 1, 1, 0, "", 1, Optional.of(origin), Optional.empty());
    }

    @Test
    void a_row_that_is_sent_again_is_recognized_for_as_long_as_its_outbox_keeps_it() throws SQLException {
        assertThat(sell(row(1, "first"))).isTrue();
        assertThat(sell(row(2, "first"))).isFalse();
        assertThat(sell(row(3, "second"))).isTrue();

        assertThat(inbox.forget(keepsItOpen, Duration.ofDays(-29))).isEqualTo(2);
        assertThat(sell(row(4, "first"))).isFalse();
        assertThat(inbox.forget(keepsItOpen, Duration.ofDays(-31))).isEqualTo(2);
    }

    @Test
    void a_row_that_is_sent_again_is_remembered_for_another_period() throws SQLException {
        Origin later = Origin.named("first", Instant.now().plus(Duration.ofDays(50)));
        assertThat(sell(row(1, "first"))).isTrue();
        assertThat(sell(new ReceivedMessage(
                        Message.to("orders"), 2, 1, 1, 0, "", 1, Optional.of(later), Optional.empty())))
                .isFalse();

        inbox.forget(keepsItOpen, Duration.ofDays(-40));

        assertThat(sell(row(3, "first"))).isFalse();
    }

    @Test
    void messages_with_and_without_an_origin_are_deduplicated_against_each_other() throws SQLException {
        assertThat(sell(message(1, 1))).isTrue();
        assertThat(sell(row(1, "first"))).isFalse();

        assertThat(sell(row(2, "second"))).isTrue();
        assertThat(sell(message(2, 2))).isFalse();
    }

    @Test
    void a_redelivered_message_has_no_second_effect() throws SQLException {
        assertThat(sell(message(5, 1))).isTrue();
        assertThat(sell(message(5, 2))).isFalse();
        assertThat(sell(message(6, 3))).isTrue();
        assertThat(apples()).isEqualTo(8);
    }

    @Test
    void a_rolled_back_transaction_does_not_mark_the_message_as_received() throws SQLException {
        try (Connection tx = transaction()) {
            assertThat(inbox.receive(tx, message(5, 1))).isTrue();
            execute(tx, "UPDATE stock SET left_over = left_over - 1");
            tx.rollback();
        }
        assertThat(sell(message(5, 2))).isTrue();
        assertThat(apples()).isEqualTo(9);
    }

    @Test
    void only_one_of_two_concurrent_transactions_for_a_message_commits() throws Exception {
        try (Connection tx = transaction()) {
            inbox.receive(tx, message(5, 1));
            CompletableFuture<Boolean> other = Elsewhere.run(() -> sell(message(5, 2)));
            execute(tx, "UPDATE stock SET left_over = left_over - 1");
            H2Sessions.awaitExecuting(keepsItOpen, "INSERT INTO inbox");
            assertThat(other).isNotDone();
            tx.commit();
            assertThatThrownBy(other::join).hasCauseInstanceOf(SQLIntegrityConstraintViolationException.class);
        }
        assertThat(sell(message(5, 3))).isFalse();
        assertThat(apples()).isEqualTo(9);
    }

    @Test
    void forget_deletes_old_rows_and_keeps_recent_rows() throws SQLException {
        sell(message(5, 1));
        assertThat(inbox.forget(keepsItOpen, Duration.ofDays(7))).isZero();
        assertThat(sell(message(5, 2))).isFalse();
        execute(
                keepsItOpen,
                "UPDATE inbox SET changed_ms = changed_ms - "
                        + Duration.ofDays(8).toMillis());
        assertThat(inbox.forget(keepsItOpen, Duration.ofDays(7))).isEqualTo(1);
        assertThat(sell(message(5, 3))).isTrue();
    }

    @Test
    void a_saga_that_waits_for_weeks_can_still_undo_its_steps() throws SQLException {
        assertThat(call("once", "reserve")).isNotEmpty();
        execute(
                keepsItOpen,
                "UPDATE inbox SET changed_ms = changed_ms - "
                        + Duration.ofDays(30).toMillis());
        assertThat(inbox.forget(keepsItOpen, Duration.ofDays(7))).isZero();
        assertThat(call("undo", "reserve")).isEqualTo("ran");
        assertThat(apples()).isEqualTo(10);

        assertThat(inbox.forgetSteps(keepsItOpen, Duration.ofDays(7))).isZero();
        execute(
                keepsItOpen,
                "UPDATE inbox SET changed_ms = changed_ms - "
                        + Duration.ofDays(400).toMillis());
        assertThat(inbox.forgetSteps(keepsItOpen, Duration.ofDays(366))).isEqualTo(1);
    }

    /** Makes one call for a step in its own transaction, and returns its effect, result or rejection. */
    private String call(String kind, String key) throws SQLException {
        try (Connection tx = transaction()) {
            StringBuilder ran = new StringBuilder();
            JdbcInbox.Work work = () -> {
                execute(tx, "UPDATE stock SET left_over = left_over - " + (kind.equals("undo") ? -1 : 1));
                ran.append("ran");
            };
            try {
                switch (kind) {
                    case "begin" -> inbox.begin(tx, key);
                    case "once" -> {
                        String answer = inbox.once(tx, key, () -> {
                            work.run();
                            return "shelf 7";
                        });
                        assertThat(answer).isEqualTo("shelf 7");
                    }
                    case "confirm" -> inbox.confirm(tx, key, () -> ran.append("ran"));
                    default -> inbox.undo(tx, key, work);
                }
            } catch (TooLateException late) {
                ran.append("too late");
            } catch (ContradictionException contradiction) {
                ran.append("contradiction");
            }
            // Though it was refused: nothing may be left of that.
            tx.commit();
            return ran.toString();
        }
    }

    private void checkCalls(String before, String begin, String once, String confirm, String undo) throws SQLException {
        Map<String, String> expected = Map.of("begin", begin, "once", once, "confirm", confirm, "undo", undo);
        for (Map.Entry<String, String> each : expected.entrySet()) {
            String key = "saga-" + COUNT.incrementAndGet() + "/stock";
            for (String earlier : before.split(" ")) {
                if (!earlier.isEmpty()) {
                    call(earlier, key);
                }
            }
            String name = each.getKey() + " after '" + before + "'";
            assertThat(call(each.getKey(), key)).as(name).isEqualTo(each.getValue());
        }
    }

    @Test
    void the_result_of_a_saga_call_depends_on_the_earlier_calls_of_its_step() throws SQLException {
        checkCalls("", "", "ran", "contradiction", "");
        checkCalls("begin", "", "ran", "contradiction", "ran");
        checkCalls("once", "", "", "ran", "ran");
        checkCalls("once confirm", "", "", "", "contradiction");
        checkCalls("undo", "too late", "too late", "contradiction", "");
        checkCalls("once undo", "too late", "too late", "contradiction", "");
        checkCalls("confirm", "", "ran", "contradiction", "");
    }

    @Test
    void concurrent_run_and_undo_calls_of_one_step_leave_no_effect() throws Exception {
        for (int round = 0; round < 20; round++) {
            String key = "race-" + round;
            int before = apples();
            List<CompletableFuture<String>> calls = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                String kind = i % 2 == 0 ? "once" : "undo";
                calls.add(Elsewhere.run(() -> call(kind, key)));
            }
            for (CompletableFuture<String> call : calls) {
                assertThat(call.join()).isIn("", "ran", "too late");
            }
            assertThat(apples()).isEqualTo(before);
            assertThat(call("once", key)).isEqualTo("too late");
        }
    }

    @Test
    void auto_commit_mode_and_an_invalid_table_name_are_rejected() {
        assertThatThrownBy(() -> inbox.receive(keepsItOpen, message(5, 1)))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("auto-commit");
        assertThatThrownBy(() -> JdbcInbox.inTable("inbox; drop table stock"))
                .isInstanceOf(InvalidArgumentException.class);
    }
}
