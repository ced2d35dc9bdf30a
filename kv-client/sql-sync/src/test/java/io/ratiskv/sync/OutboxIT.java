package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Unrouted;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.testing.Jvms;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OutboxIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private TestDatabase shop;
    private OutboxTable table;
    private Outbox outbox;
    private String queue;

    /** Creates the database, the tables and the queue, but no relay. */
    private void prepare(Engine engine) throws Exception {
        shop = fixture.database(engine);
        table = OutboxTable.of(shop.name(), shop.pool());
        outbox = Outbox.withoutRelay(table);
        queue = shop.name();
        fixture.db().queues().declare(QueueSpec.of(queue));
    }

    private RunningJob startRelay() {
        return fixture.newSync().run(table);
    }

    private void commit(Message... messages) throws SQLException {
        try (Connection sql = shop.begin()) {
            for (Message message : messages) {
                outbox.send(sql, message);
            }
            sql.commit();
        }
    }

    private Message message(String body) {
        return Message.to(queue).body(body);
    }

    private List<Message> messagesOf(String name) {
        List<Message> messages = new ArrayList<>();
        List<QueuedMessage> page = fixture.db().queues().peek(name, 0, 1_000);
        while (!page.isEmpty()) {
            page.forEach(queued -> messages.add(queued.sent()));
            page = fixture.db().queues().peek(name, page.get(page.size() - 1).id(), 1_000);
        }
        return messages;
    }

    private List<String> bodiesOf(String name) {
        return messagesOf(name).stream().map(Message::bodyText).toList();
    }

    private void awaitEmptyTable() {
        eventually(() -> assertThat(shop.count("kv_outbox")).isZero());
    }

    @OnEachDialect
    void an_open_transaction_delays_no_other_message_and_its_own_arrives_when_it_commits(Engine engine)
            throws Exception {
        prepare(engine);
        startRelay();
        try (Connection slow = shop.begin();
                Connection abandoned = shop.begin()) {
            outbox.send(slow, message("slow"));
            outbox.send(abandoned, message("abandoned"));
            for (String body : List.of("a", "b", "c")) {
                commit(message(body + 1), message(body + 2), message(body + 3));
                awaitEmptyTable();
            }
            abandoned.rollback();
            slow.commit();
        }

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("a1", "a2", "a3", "b1", "b2", "b3", "c1", "c2", "c3", "slow");
    }

    @OnEachDialect
    void three_relays_send_the_messages_of_racing_writers_once_and_in_commit_order(Engine engine) throws Exception {
        prepare(engine);
        shop.execute(
                "CREATE TABLE accounts (id INT PRIMARY KEY, version INT NOT NULL)",
                "INSERT INTO accounts VALUES (0, 0), (1, 0), (2, 0)");
        for (int relay = 0; relay < 3; relay++) {
            startRelay();
        }
        Callable<Void> writer = () -> {
            for (int i = 0; i < 60; i++) {
                increment(i % 3, i % 10 != 0);
            }
            return null;
        };
        ExecutorService writers = Executors.newFixedThreadPool(5);
        fixture.closeLater(writers::shutdownNow);

        for (Future<Void> done : writers.invokeAll(Collections.nCopies(5, writer))) {
            done.get();
        }

        awaitEmptyTable();
        Map<String, List<Integer>> versions = messagesOf(queue).stream()
                .collect(Collectors.groupingBy(
                        Message::group,
                        Collectors.mapping(sent -> Integer.valueOf(sent.bodyText()), Collectors.toList())));
        List<Integer> all = IntStream.rangeClosed(1, 90).boxed().toList();
        assertThat(versions).isEqualTo(Map.of("0", all, "1", all, "2", all));
        assertThat(fixture.newSync().status(table).rewinds()).isZero();
    }

    private void increment(int account, boolean commits) throws SQLException {
        try (Connection sql = shop.begin();
                Statement statement = sql.createStatement()) {
            statement.execute("UPDATE accounts SET version = version + 1 WHERE id = " + account);
            try (ResultSet row = statement.executeQuery("SELECT version FROM accounts WHERE id = " + account)) {
                row.next();
                outbox.send(sql, message(row.getString(1)).group(Integer.toString(account)));
            }
            if (commits) {
                sql.commit();
            } else {
                sql.rollback();
            }
        }
    }

    @OnAnyServer
    void a_backlog_is_relayed_in_order_with_100_rows_in_the_first_commit_and_1000_in_each_later_one(Engine engine)
            throws Exception {
        prepare(engine);
        List<String> numbers = numbers(2_100);
        commit(numbers.stream().map(this::message).toArray(Message[]::new));
        OutboxWorker worker = fixture.closeLater(new OutboxWorker(fixture.db(), table.settings()));

        for (int relayed : List.of(100, 1_100, 2_100)) {
            worker.step();

            assertThat(bodiesOf(queue)).isEqualTo(numbers.subList(0, relayed));
            assertThat(shop.count("kv_outbox")).isEqualTo(numbers.size() - relayed);
        }
        assertThat(fixture.db()
                        .get(JobKeys.receiptKey(shop.name()))
                        .orElseThrow()
                        .version())
                .isEqualTo(3);
        assertThat(worker.measure().rewinds()).isZero();
    }

    @Test
    void a_rejection_in_the_last_nested_transaction_of_a_commit_duplicates_no_earlier_message() throws Exception {
        prepare(Engine.POSTGRESQL);
        List<String> numbers = numbers(550);
        commit(numbers.stream().map(n -> message(n).messageId(n)).toArray(Message[]::new));
        commit(message("again").messageId("150"));

        RunningJob relay = startRelay();

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).isEqualTo(numbers);
        eventually(() -> assertThat(relay.status().duplicates()).isEqualTo(1));
    }

    @OnEachDialect
    void a_restore_that_undoes_several_large_rounds_sends_nothing_again_and_waits_for_no_open_sender(Engine engine)
            throws Exception {
        prepare(engine);
        List<String> numbers = numbers(1_399);
        commit(numbers.stream().map(this::message).toArray(Message[]::new));
        shop.execute("CREATE TABLE backup AS SELECT * FROM kv_outbox");
        try (RunningJob before = startRelay()) {
            awaitEmptyTable();
        }
        shop.execute(
                "INSERT INTO kv_outbox" + (engine.isPostgres() ? " OVERRIDING SYSTEM VALUE" : "")
                        + " SELECT * FROM backup",
                "UPDATE kv_bookmarks SET revision = 0");

        try (Connection open = shop.begin()) {
            outbox.send(open, message("uncommitted"));
            fixture.closeLater(new OutboxWorker(fixture.db(), table.settings())).step();
            open.rollback();
        }

        assertThat(shop.count("kv_outbox")).isZero();
        assertThat(bodiesOf(queue)).isEqualTo(numbers);
    }

    private static List<String> numbers(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    @ParameterizedTest
    @EnumSource
    void every_field_of_a_message_arrives_unchanged(Engine engine) throws Exception {
        prepare(engine);
        fixture.db().queues().bind(queue + "-topic", queue, "eu.*");
        byte[] body = new byte[20_000];
        new Random(1).nextBytes(body);
        Message large = Message.toTopic(queue + "-topic")
                .routingKey("eu.de")
                .group("Änn 😀 '\\ ")
                .header("quote\"", "😀\0\\")
                .priority(7)
                .messageId("order-7")
                .body(body);
        Message empty = Message.to(queue);
        startRelay();

        commit(large, empty);

        awaitEmptyTable();
        assertThat(messagesOf(queue).stream().map(sent -> sent.passedTo(queue)))
                .containsExactly(large.passedTo(queue), empty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rows_that_a_topic_must_not_discard_are_held_until_it_has_a_binding(boolean topicRefuses) throws Exception {
        prepare(Engine.POSTGRESQL);
        String topic = queue + "-topic";
        if (topicRefuses) {
            fixture.db().queues().defineTopic(topic, Unrouted.REFUSE);
            assertThat(fixture.db().queues().topicDefinitions()).containsEntry(topic, Unrouted.REFUSE);
        }
        Message event = Message.toTopic(topic).body("event");
        commit(event, message("other"));

        RunningJob relay = startRelay();

        eventually(() -> assertThat(bodiesOf(queue)).containsExactly("other"));
        eventually(() -> assertThat(relay.status().toString()).contains("has no binding", "kvctl topic bind"));
        assertThat(shop.count("kv_outbox")).isEqualTo(1);
        fixture.db().queues().bind(topic, queue);
        awaitEmptyTable();
        assertThat(messagesOf(queue).get(1).passedTo(queue)).isEqualTo(event.passedTo(queue));
    }

    @Test
    void rows_for_a_topic_that_discards_on_purpose_are_not_held() throws Exception {
        prepare(Engine.POSTGRESQL);
        String topic = queue + "-topic";
        fixture.db().queues().defineTopic(topic, Unrouted.DISCARD);
        commit(Message.toTopic(topic), message("other"));

        startRelay();

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("other");
    }

    @Test
    void the_delay_and_the_time_to_live_count_from_the_send() throws Exception {
        prepare(Engine.POSTGRESQL);
        commit(
                message("expired").timeToLive(Duration.ofMinutes(59)),
                message("valid").timeToLive(Duration.ofHours(2)),
                message("delayed").delay(Duration.ofHours(3)));
        shop.execute("UPDATE kv_outbox SET created_us = created_us - 3600000000");
        List<String> handled = new CopyOnWriteArrayList<>();
        fixture.closeLater(
                fixture.db().queues().consume(Consume.from(queue), (message, tx) -> handled.add(message.bodyText())));
        eventually(
                () -> assertThat(fixture.db().queues().find(queue).orElseThrow().consumers())
                        .isEqualTo(1));

        startRelay();

        awaitEmptyTable();
        eventually(() -> assertThat(bodiesOf(queue)).containsExactly("delayed"));
        assertThat(handled).containsExactly("valid");
        assertThat(fixture.db().queues().peek(queue, 0, 1).get(0).due().orElseThrow())
                .isBetween(Duration.ofMinutes(110), Duration.ofHours(2));
    }

    @Test
    void a_relay_at_the_limit_of_held_rows_continues_once_those_rows_are_deleted() throws Exception {
        prepare(Engine.POSTGRESQL);
        shop.execute("INSERT INTO kv_outbox (destination, body, options) SELECT 'queue' || n / 100, '', '{'"
                + " FROM generate_series(0, 1000) n ORDER BY n");
        commit(message("behind them"));
        OutboxWorker worker = fixture.closeLater(new OutboxWorker(fixture.db(), table.settings()));
        assertThatThrownBy(() -> {
                    for (int step = 0; step < 1_001; step++) {
                        worker.step();
                    }
                })
                .hasMessageContaining("1000 other rows");

        shop.execute("DELETE FROM kv_outbox WHERE id <= 1000");

        eventually(() -> {
            assertThatCode(worker::step).doesNotThrowAnyException();
            assertThat(bodiesOf(queue)).containsExactly("behind them");
        });
    }

    @Test
    void an_outbox_that_starts_without_its_database_finds_its_tables_before_the_first_send() throws Exception {
        shop = fixture.database(Engine.MARIADB);
        shop.executeAsAdministrator(List.of("ALTER USER " + shop.name() + " ACCOUNT LOCK"));
        DataSource single = shop.newPool(config -> {
            config.setMaximumPoolSize(1);
            config.setConnectionTimeout(250);
        });
        outbox = fixture.closeLater(Outbox.withoutRelay(OutboxTable.of(shop.name(), single)));

        shop.executeAsAdministrator(List.of("ALTER USER " + shop.name() + " ACCOUNT UNLOCK"));

        eventually(() -> assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().equals("sync-" + shop.name() + "-open")));
        try (Connection sql = single.getConnection()) {
            sql.setAutoCommit(false);
            outbox.send(sql, Message.to("points"));
            sql.commit();
        }
        assertThat(shop.count("kv_outbox")).isEqualTo(1);
    }

    /** A transaction-aware pool would return the connection of the caller's transaction on the caller's thread. */
    @Test
    void commands_never_use_the_pool_on_the_callers_thread() throws Exception {
        prepare(Engine.POSTGRESQL);
        shop.execute("CREATE TABLE customers (id INT PRIMARY KEY)");
        Set<Thread> borrowers = ConcurrentHashMap.newKeySet();
        HikariDataSource recording = fixture.closeLater(new HikariDataSource() {
            @Override
            public Connection getConnection() throws SQLException {
                borrowers.add(Thread.currentThread());
                return shop.pool().getConnection();
            }
        });
        OutboxTable recorded = OutboxTable.of(shop.name(), recording);
        Capture capture = Capture.of(shop.name() + "-capture", recording).table("customers");
        TableSync sync = fixture.newSync();

        Outbox.withoutRelay(recorded);
        TableSync.ddl(recorded);
        sync.check(recorded);
        sync.status(recorded);
        sync.discard(recorded, 1);
        sync.resume(recorded, TableSync.RowsInDoubt.SEND);
        sync.resume(capture, TableSync.RowsInDoubt.SEND);
        sync.repair(capture, compared -> {});
        sync.verify(capture, compared -> {});

        assertThat(borrowers).isNotEmpty().doesNotContain(Thread.currentThread());
    }

    @Test
    void rows_that_an_operator_has_discarded_stay_discarded_after_a_second_restore() throws Exception {
        prepare(Engine.POSTGRESQL);
        commit(message("in the backup"));
        shop.execute("CREATE TABLE backup AS SELECT * FROM kv_outbox");
        String[] restore = {
            "INSERT INTO kv_outbox OVERRIDING SYSTEM VALUE SELECT * FROM backup", "UPDATE kv_bookmarks SET revision = 0"
        };
        try (RunningJob before = startRelay()) {
            awaitEmptyTable();
            commit(message("later"));
            awaitEmptyTable();
        }
        fixture.db().admin().compact(fixture.db().put(queue, "").revision());
        shop.execute(restore);
        assertThat(fixture.newSync().resume(table, TableSync.RowsInDoubt.DISCARD))
                .isEqualTo(1);

        shop.execute(restore);
        startRelay();

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("in the backup", "later");
    }

    @OnAnyServer
    void a_full_and_a_missing_queue_hold_only_their_own_rows_and_catch_up_in_order(Engine engine) throws Exception {
        prepare(engine);
        String full = queue + "-full";
        String missing = queue + "-missing";
        fixture.db().queues().declare(QueueSpec.of(full).messagesMax(2));
        List<String> numbers = numbers(150);
        commit(numbers.stream()
                .flatMap(n ->
                        Stream.of(Message.to(full).body(n), Message.to(missing).body(n), message(n)))
                .toArray(Message[]::new));

        RunningJob relay = startRelay();

        eventually(() -> assertThat(bodiesOf(queue)).isEqualTo(numbers));
        eventually(() -> assertThat(relay.status()).satisfies(status -> {
            assertThat(status.state()).isEqualTo(JobStatus.State.HOLDING);
            assertThat(status.problem())
                    .contains(full + " is full", "raise its limit", missing + " does not exist; create it");
            assertThat(status.held()).isEqualTo(298);
        }));
        eventually(() -> assertThat(fixture.newSync().check(table))
                .singleElement()
                .asString()
                .contains("was holding", full, missing));
        fixture.db().queues().define(QueueSpec.of(full).messagesMax(1_000));
        fixture.db().queues().declare(QueueSpec.of(missing));
        awaitEmptyTable();
        assertThat(bodiesOf(full)).isEqualTo(numbers);
        assertThat(bodiesOf(missing)).isEqualTo(numbers);
        eventually(() -> assertThat(relay.status().state()).isEqualTo(JobStatus.State.RUNNING));
    }

    @OnAnyServer
    void a_malformed_row_holds_its_group_until_it_is_corrected_or_discarded(Engine engine) throws Exception {
        prepare(engine);
        String insert = "INSERT INTO kv_outbox (destination, message_group, body, options) VALUES ('" + queue + "', ";
        shop.execute(
                insert + "'ann', 'ann 1', '{\"priorty\": 1}')",
                insert + "'ann', 'ann 2', NULL)",
                insert + "'Ann', 'other group', NULL)",
                insert + "'', 'bad', '{')",
                insert + "'', 'no group', NULL)");

        RunningJob relay = startRelay();

        eventually(() -> assertThat(bodiesOf(queue)).containsExactly("other group", "no group"));
        eventually(() -> assertThat(relay.status().problem()).contains("row 1 of", "options", "priorty", "discard"));
        assertThat(fixture.newSync().discard(table, 4)).isTrue();
        assertThat(fixture.newSync().discard(table, 4)).isFalse();
        shop.execute("UPDATE kv_outbox SET options = NULL WHERE id = 1");
        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("other group", "no group", "ann 1", "ann 2");
    }

    @Test
    void an_oversized_row_is_held_and_named() throws Exception {
        prepare(Engine.POSTGRESQL);
        shop.execute(
                "ALTER TABLE kv_outbox DROP CONSTRAINT kv_outbox_body_check",
                "INSERT INTO kv_outbox (destination, body) VALUES ('" + queue
                        + "', convert_to(repeat('x', 5000000), 'UTF8'))");
        commit(message("small"));

        RunningJob relay = startRelay();

        eventually(() -> assertThat(bodiesOf(queue)).containsExactly("small"));
        eventually(() -> assertThat(relay.status().problem()).contains("row 1 of", "5000000 bytes"));
    }

    @Test
    void a_repeated_message_id_is_dropped_and_counted() throws Exception {
        prepare(Engine.POSTGRESQL);
        commit(
                message("first").messageId("7"),
                message("between"),
                message("again").messageId("7"),
                message("last"));

        RunningJob relay = startRelay();

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("first", "between", "last");
        eventually(() -> assertThat(relay.status().duplicates()).isEqualTo(1));
    }

    @Test
    void a_backlog_of_large_bodies_is_relayed_with_a_smaller_heap() throws Exception {
        prepare(Engine.POSTGRESQL);
        fixture.db().queues().define(QueueSpec.of(queue).bytesMax(200_000_000));
        String insert = "INSERT INTO kv_outbox (destination, body) SELECT '" + queue
                + "', convert_to(repeat('x', %d), 'UTF8') FROM generate_series(1, %d)";
        // After the small rows, the relay reads as many as it can of the largest rows that it does not fetch singly.
        shop.execute(insert.formatted(1, 100), insert.formatted(8_192, 1_000), insert.formatted(1_048_576, 80));

        Process relay = Jvms.process(
                        SmallHeapRelay.class,
                        List.of("-Xmx48m", "-XX:+ExitOnOutOfMemoryError"),
                        fixture.member().endpoint(),
                        ((HikariDataSource) shop.pool()).getJdbcUrl(),
                        shop.name())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        fixture.closeLater(() -> relay.destroyForcibly().waitFor());

        awaitEmptyTable();
        assertThat(fixture.db().queues().deleteWithMessages(queue)).isEqualTo(1_180);
    }

    @Test
    void the_service_starts_and_sends_while_the_store_is_down() throws Exception {
        prepare(Engine.POSTGRESQL);
        KvClient impatient = fixture.closeLater(KvClient.builder()
                .endpoints(fixture.member().endpoint())
                .deadline(Duration.ofSeconds(1))
                .build());
        fixture.member().stop();
        try {
            outbox = fixture.closeLater(Outbox.of(impatient, table));
            commit(message("while down"));
            eventually(() -> assertThat(outbox.relay().orElseThrow().status()).satisfies(status -> {
                assertThat(status.state()).isEqualTo(JobStatus.State.RETRYING);
                assertThat(status.problem()).startsWith("store: ");
                assertThat(status.waiting()).isEqualTo(1);
            }));
        } finally {
            fixture.member().restart();
        }

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("while down");
    }

    @OnEachServer
    void a_connection_in_auto_commit_mode_or_to_another_database_is_refused(Engine engine) throws Exception {
        prepare(engine);
        TestDatabase other = fixture.database(engine.isPostgres() ? Engine.MARIADB : engine);
        Outbox.withoutRelay(OutboxTable.of(shop.name(), other.pool()));

        try (Connection automatic = shop.pool().getConnection();
                Connection foreign = other.begin()) {
            assertThatThrownBy(() -> outbox.send(automatic, message("x"))).hasMessageContaining("auto-commit");
            assertThatThrownBy(() -> outbox.send(foreign, message("x"))).hasMessageContaining("another database");
            foreign.commit();
        }

        assertThat(shop.count("kv_outbox") + other.count("kv_outbox")).isZero();
    }

    @Test
    void a_connection_to_a_tenants_clone_of_the_database_is_refused() throws Exception {
        prepare(Engine.POSTGRESQL);
        String clone = shop.name() + "_clone";
        shop.executeAsAdministrator(List.of("CREATE DATABASE " + clone + " OWNER " + shop.name()));
        DataSource tenant =
                shop.newPool(config -> config.setJdbcUrl(config.getJdbcUrl().replace("/postgres?", "/" + clone + "?")));
        String identity = shop.rows("SELECT identity FROM kv_bookmarks").get(0);

        try (Connection sql = tenant.getConnection()) {
            TestDatabase.execute(sql, "CREATE SCHEMA " + shop.name());
            Outbox.withoutRelay(OutboxTable.of(shop.name(), tenant));
            TestDatabase.execute(sql, "UPDATE kv_bookmarks SET identity = '" + identity + "'");
            sql.setAutoCommit(false);

            assertThatThrownBy(() -> outbox.send(sql, message("x"))).hasMessageContaining("another database");
        }
    }

    @Test
    void a_connection_that_has_switched_to_a_tenants_schema_still_writes_to_the_relayed_table() throws Exception {
        prepare(Engine.POSTGRESQL);
        String tenant = shop.name() + "_tenant";
        shop.executeAsAdministrator(List.of("CREATE SCHEMA " + tenant + " AUTHORIZATION " + shop.name()));
        shop.execute("CREATE TABLE " + tenant + ".kv_outbox (LIKE kv_outbox INCLUDING ALL)");
        startRelay();

        try (Connection sql = shop.begin()) {
            TestDatabase.execute(sql, "SET LOCAL search_path = " + tenant);
            outbox.send(sql, message("from the tenant"));
            sql.commit();
        }

        eventually(() -> assertThat(bodiesOf(queue)).containsExactly("from the tenant"));
    }

    @ParameterizedTest
    @EnumSource(
            value = Engine.class,
            names = {"MARIADB", "MYSQL"})
    void a_pool_that_reads_uncommitted_rows_relays_only_committed_ones(Engine engine) throws Exception {
        prepare(engine);
        table = OutboxTable.of(
                shop.name(), shop.newPool(config -> config.setTransactionIsolation("TRANSACTION_READ_UNCOMMITTED")));
        try (Connection open = shop.begin()) {
            outbox.send(open, message("uncommitted"));
            commit(message("committed"));

            startRelay();

            eventually(() -> assertThat(bodiesOf(queue)).contains("committed"));
            open.rollback();
        }
        assertThat(bodiesOf(queue)).containsExactly("committed");
    }

    @OnEachServer
    void a_pool_of_one_connection_suffices_and_the_connection_settings_are_restored(Engine engine) throws Exception {
        prepare(engine);
        DataSource single = shop.newPool(config -> {
            config.setMaximumPoolSize(1);
            config.setAutoCommit(false);
            config.setTransactionIsolation("TRANSACTION_SERIALIZABLE");
        });
        String before = settingsOf(single);
        outbox = fixture.closeLater(Outbox.of(fixture.db(), shop.name(), single));

        try (Connection sql = single.getConnection()) {
            outbox.send(sql, message("one"));
            sql.commit();
        }

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("one");
        assertThat(settingsOf(single)).isEqualTo(before);
    }

    @Test
    void the_isolation_level_of_a_command_does_not_pass_to_the_next_borrower() throws Exception {
        prepare(Engine.MARIADB);
        DataSource single = shop.newPool(config -> {
            config.setMaximumPoolSize(1);
            config.setAutoCommit(false);
        });

        new Database(single).transaction(session -> true);

        try (Connection sql = single.getConnection()) {
            Session repeatableRead = new Session(sql, Dialect.of(sql));
            assertThat(repeatableRead.number("SELECT COUNT(*) FROM kv_outbox")).isZero();
            commit(message("after the snapshot"));
            assertThat(repeatableRead.number("SELECT COUNT(*) FROM kv_outbox")).isZero();
        }
    }

    private String settingsOf(DataSource pool) throws SQLException {
        String query = shop.engine().isPostgres()
                ? "SELECT string_agg(name || setting, ',' ORDER BY name) FROM pg_settings"
                : "SELECT CONCAT_WS(',', @@wait_timeout, @@innodb_lock_wait_timeout, @@lock_wait_timeout, @@time_zone,"
                        + " @@sql_mode, @@autocommit)";
        try (Connection sql = pool.getConnection();
                Statement statement = sql.createStatement();
                ResultSet row = statement.executeQuery(query)) {
            row.next();
            return row.getString(1) + sql.getTransactionIsolation() + "," + sql.getNetworkTimeout();
        }
    }

    @OnEachDialect
    void an_old_snapshot_of_the_table_does_not_delay_the_relay(Engine engine) throws Exception {
        prepare(engine);
        commit(message("before"));
        try (Connection report = shop.begin()) {
            report.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            TestDatabase.execute(report, "SELECT * FROM kv_outbox", "SELECT * FROM kv_bookmarks");
            startRelay();

            commit(message("after"));

            awaitEmptyTable();
            report.rollback();
        }
        assertThat(bodiesOf(queue)).containsExactly("before", "after");
    }

    @OnEachDialect
    void a_user_who_cannot_create_tables_is_told_to_have_the_ddl_run(Engine engine) throws Exception {
        shop = fixture.database(engine);
        OutboxTable limited = OutboxTable.of(shop.name(), shop.newLimitedPool());
        TableSync sync = fixture.newSync();

        assertThatThrownBy(() -> Outbox.of(fixture.db(), limited))
                .isInstanceOf(SyncException.class)
                .hasMessageContainingAll("kv_outbox", "kvctl sync ddl");
        assertThat(sync.check(limited)).hasSize(4).allMatch(problem -> problem.contains("CREATE"));

        shop.executeAsAdministrator(TableSync.ddl(limited));
        shop.executeAsAdministrator(List.of("REVOKE DELETE ON kv_outbox FROM " + shop.limitedUser()));
        List<String> problems = sync.check(limited);
        assertThat(problems).singleElement().asString().startsWith("DELETE on table");
        shop.executeAsAdministrator(List.of(problems.get(0).replaceFirst(".*; run ", "")));
        assertThat(sync.check(limited)).isEmpty();
    }

    @Test
    void a_second_name_for_the_same_table_is_refused_because_it_would_duplicate_messages() throws Exception {
        prepare(Engine.MARIADB);

        assertThatThrownBy(() -> Outbox.of(fixture.db(), "renamed", shop.pool()))
                .isInstanceOf(SyncException.class)
                .hasMessageContainingAll("renamed", shop.name(), "kv_bookmarks");
    }

    @Test
    void another_database_with_the_same_name_is_blocked_until_it_is_declared_the_replacement() throws Exception {
        prepare(Engine.POSTGRESQL);
        try (RunningJob first = startRelay()) {
            commit(message("old database"));
            awaitEmptyTable();
        }
        shop = fixture.database(Engine.POSTGRESQL);
        table = OutboxTable.of(queue, shop.pool());
        outbox = Outbox.withoutRelay(table);
        commit(message("new database"));

        RunningJob second = startRelay();

        eventually(() -> assertThat(second.status().problem()).contains("another database"));
        TableSync sync = fixture.newSync();
        assertThat(sync.check(table)).singleElement().asString().contains("another database");
        assertThatThrownBy(() -> sync.resume(table, TableSync.RowsInDoubt.DISCARD))
                .isInstanceOf(SyncException.class);
        assertThat(bodiesOf(queue)).containsExactly("old database");
        sync.resume(table, TableSync.RowsInDoubt.SEND);
        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("old database", "new database");
    }

    @OnEachDialect
    void restored_rows_are_not_sent_again_but_new_rows_with_their_ids_are(Engine engine) throws Exception {
        prepare(engine);
        commit(message("in the backup"));
        shop.execute("CREATE TABLE backup AS SELECT * FROM kv_outbox");
        try (RunningJob before = startRelay()) {
            awaitEmptyTable();
            commit(message("lost by the database"));
            awaitEmptyTable();
        }
        String overriding = engine.isPostgres() ? " OVERRIDING SYSTEM VALUE" : "";
        shop.execute(
                "INSERT INTO kv_outbox" + overriding + " SELECT * FROM backup",
                "UPDATE kv_bookmarks SET revision = 0",
                "INSERT INTO kv_outbox (id, destination, body)" + overriding + " VALUES (2, '" + queue + "', 'new')");

        startRelay();

        awaitEmptyTable();
        assertThat(bodiesOf(queue)).containsExactly("in the backup", "lost by the database", "new");
        assertThat(fixture.newSync().status(table).rewinds()).isEqualTo(1);
    }

    @Test
    void a_running_relay_reports_its_status_to_the_store() throws Exception {
        prepare(Engine.POSTGRESQL);
        fixture.db().put("sync/" + shop.name() + "-of-an-application/status", "not JSON");
        commit(Message.to(queue + "-missing"));

        startRelay();

        eventually(() -> assertThat(TableSync.reported(fixture.db()))
                .filteredOn(status -> status.name().startsWith(shop.name() + "-")
                        || status.name().equals(shop.name()))
                .singleElement()
                .satisfies(status -> {
                    assertThat(status.state()).isEqualTo(JobStatus.State.HOLDING);
                    assertThat(status.waiting()).isEqualTo(1);
                    assertThat(status.lag()).isPositive();
                }));
    }
}
