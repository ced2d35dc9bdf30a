package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.relay.Receipt;
import io.ratiskv.sync.internal.relay.RestoreWatch;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.JobKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Restores that replace and load one table after the other, while an outbox or a capture runs between their steps. */
final class LogicalRestoreIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private TestDatabase shop;
    private OutboxTable outbox;
    private SteppedJob relay;

    /** Dumps an outbox with two rows, and relays them and a later one. */
    private void dumpAndRelay(Engine engine) throws Exception {
        shop = fixture.database(engine);
        outbox = OutboxTable.of(shop.name(), shop.pool());
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
        relay = SteppedJob.of(fixture, new OutboxWorker(fixture.db(), outbox.settings()))
                .drain();
        send("a");
        send("b");
        shop.execute(
                "CREATE TABLE dump_kv_outbox AS SELECT * FROM kv_outbox",
                "CREATE TABLE dump_kv_retention AS SELECT * FROM kv_retention",
                "CREATE TABLE dump_kv_bookmarks AS SELECT * FROM kv_bookmarks");
        relay.drain();
        send("later");
        relay.drain();
    }

    private void send(String body) throws SQLException {
        shop.execute("INSERT INTO kv_outbox (destination, body) VALUES ('" + shop.name() + "', '" + body + "')");
    }

    private List<String> sent() {
        return fixture.db().queues().peek(shop.name(), 0, 100).stream()
                .map(message -> message.sent().bodyText())
                .toList();
    }

    /** MySQL and MariaDB keep the creation time of a table in seconds. */
    private void awaitNextSecond() {
        if (!shop.engine().isPostgres()) {
            eventually(() -> assertThat(shop.count("information_schema.tables WHERE table_schema = DATABASE()"
                            + " AND create_time >= NOW() - INTERVAL 1 SECOND"))
                    .isZero());
        }
    }

    private void create(String table) throws SQLException {
        shop.execute(TableSync.ddl(outbox).stream()
                .filter(statement -> statement.startsWith("CREATE TABLE") && statement.contains(table))
                .toArray(String[]::new));
    }

    private void load(String table, String condition) throws SQLException {
        shop.execute("INSERT INTO " + table + (shop.engine().isPostgres() ? " OVERRIDING SYSTEM VALUE" : "")
                + " SELECT * FROM dump_" + table + " WHERE " + condition);
    }

    private void restoreBookmarks() throws SQLException {
        shop.execute("DROP TABLE kv_bookmarks");
        assertThat(relay.inspect().blocked()).contains("kv_bookmarks is missing", "restore", "duplicates");
        create("kv_bookmarks");
        assertThat(relay.blocked()).contains("the row of job");
        load("kv_bookmarks", "TRUE");
    }

    private void replaceOutbox() throws SQLException {
        shop.execute("DROP TABLE kv_outbox");
        assertThat(relay.inspect().blocked()).contains("kv_outbox is missing");
        create("kv_outbox");
    }

    private void restoreOutbox() throws SQLException {
        replaceOutbox();
        relay.drain();
        for (String condition : List.of("id = 2", "id = 1")) {
            load("kv_outbox", condition);
            relay.drain();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, true",
        "POSTGRESQL, false",
        "MARIADB, true",
        "MARIADB, false",
        "MYSQL, true",
        "MYSQL, false"
    })
    void no_message_is_sent_twice_whether_the_bookmark_or_the_outbox_table_is_restored_first(
            Engine engine, boolean isBookmarkFirst) throws Exception {
        dumpAndRelay(engine);
        shop.execute("INSERT INTO dump_kv_outbox SELECT 9, created_us, destination, is_topic, message_group,"
                + " 'unsent', options FROM dump_kv_outbox WHERE id = 1");
        awaitNextSecond();

        if (isBookmarkFirst) {
            restoreBookmarks();
            relay.drain();
        }
        restoreOutbox();
        load("kv_outbox", "id = 9");
        relay.drain();
        if (!isBookmarkFirst) {
            restoreBookmarks();
        }
        send("new");
        relay.drain();

        assertThat(sent()).containsExactly("a", "b", "later", "unsent", "new");
        assertThat(shop.count("kv_outbox")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"true, SEND", "true, DISCARD", "false, SEND", "false, DISCARD"})
    void restored_rows_older_than_the_compacted_history_block_the_relay_until_an_operator_decides(
            boolean isBookmarkFirst, TableSync.RowsInDoubt decision) throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        fixture.db().admin().compact(fixture.db().put(shop.name(), "").revision());
        if (isBookmarkFirst) {
            restoreBookmarks();
            relay.drain();
            send("between");
            relay.drain();
        } else {
            send("between");
            relay.drain();
            replaceOutbox();
        }

        load("kv_outbox", "TRUE");

        assertThat(relay.blocked()).contains("may already have been sent", "can duplicate");
        boolean sends = decision == TableSync.RowsInDoubt.SEND;
        assertThat(fixture.newSync().resume(outbox, decision)).isEqualTo(sends ? 0 : 2);
        relay.drain();
        assertThat(sent())
                .isEqualTo(
                        sends
                                ? List.of("a", "b", "later", "between", "a", "b")
                                : List.of("a", "b", "later", "between"));
    }

    @Test
    void a_service_that_starts_during_a_restore_creates_no_tables_and_sends_after_the_restore() throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        shop.execute("DROP TABLE kv_outbox, kv_bookmarks, kv_retention, kv_relayed_" + shop.name());

        Outbox service = fixture.closeLater(Outbox.of(fixture.db(), outbox));

        assertThat(shop.count("pg_tables WHERE schemaname = current_schema() AND tablename LIKE 'kv%'"))
                .isZero();
        create("kv_");
        load("kv_bookmarks", "TRUE");
        load("kv_retention", "TRUE");
        Awaitility.await().ignoreExceptions().untilAsserted(() -> {
            try (Connection sql = shop.begin()) {
                service.send(sql, Message.to(shop.name()).body("new"));
                sql.commit();
            }
        });
        eventually(() -> assertThat(sent()).containsExactly("a", "b", "later", "new"));
    }

    @Test
    void a_relay_that_starts_before_its_retention_row_is_loaded_does_not_create_it() throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        shop.execute("DELETE FROM kv_retention");

        relay = SteppedJob.of(fixture, new OutboxWorker(fixture.db(), outbox.settings()));

        assertThat(relay.inspect().blocked()).contains("kv_retention is missing");
        assertThat(shop.count("kv_retention")).isZero();
    }

    @Test
    void the_dropped_tables_of_an_unused_outbox_are_recreated_only_by_resume_with_send() throws Exception {
        shop = fixture.database(Engine.POSTGRESQL);
        outbox = OutboxTable.of(shop.name(), shop.pool());
        relay = SteppedJob.of(fixture, new OutboxWorker(fixture.db(), outbox.settings()))
                .drain();
        TableSync sync = fixture.newSync();

        shop.execute("DROP TABLE kv_outbox, kv_bookmarks");

        assertThat(relay.inspect().blocked()).contains("is missing", "--send");
        assertThat(sync.check(outbox)).singleElement().asString().contains("is missing");
        assertThatThrownBy(() -> sync.resume(outbox, TableSync.RowsInDoubt.DISCARD))
                .hasMessageContaining("is missing");
        sync.resume(outbox, TableSync.RowsInDoubt.SEND);
        relay.drain();
    }

    private SyncedTables replaceCapturedTable(Engine engine) throws Exception {
        String items = "CREATE TABLE items (id INT PRIMARY KEY, n INT)";
        SyncedTables tables = SyncedTables.on(fixture, engine, items, "INSERT INTO items VALUES (1, 0), (2, 0)");
        shop = tables.database();
        relay = tables.stepped(tables.capture()).drain();
        awaitNextSecond();
        tables.execute("UPDATE items SET n = 1", "DROP TABLE items", items);
        return tables;
    }

    @OnEachDialect
    void a_capture_neither_deletes_keys_nor_creates_triggers_while_its_table_is_loading(Engine engine)
            throws Exception {
        SyncedTables tables = replaceCapturedTable(engine);

        assertThat(relay.blocked()).contains("has been replaced");
        assertThat(tables.sync().check(tables.capture()))
                .singleElement()
                .asString()
                .contains("has been replaced");
        assertThat(tables.stored()).containsOnlyKeys("1", "2");

        tables.execute("INSERT INTO items VALUES (2, 5), (3, 5)");
        tables.execute(TableSync.ddl(tables.capture()).stream()
                .filter(statement -> statement.matches("(?s)(CREATE|ALTER).* TRIGGER .*"))
                .map(statement -> statement.replace(" IF NOT EXISTS", "").replace(" OR REPLACE", ""))
                .toArray(String[]::new));
        relay.drain();
        assertThat(tables.stored()).containsOnlyKeys("2", "3");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    void resume_accepts_a_table_that_was_replaced_without_a_restore(Engine engine) throws Exception {
        SyncedTables tables = replaceCapturedTable(engine);
        tables.execute("INSERT INTO items VALUES (3, 5)");

        tables.sync().resume(tables.capture(), TableSync.RowsInDoubt.SEND);

        relay.inspect().drain();
        assertThat(tables.stored()).containsOnlyKeys("3");
    }

    @Test
    void a_capture_blocks_until_its_change_table_exists_and_has_a_primary_key() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE items (id INT PRIMARY KEY)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        String changes = "kv_changes_" + tables.capture().name();

        tables.execute("ALTER TABLE " + changes + " RENAME TO aside", "INSERT INTO items VALUES (1)");
        assertThat(capture.inspect().blocked()).contains(changes + " is missing");
        tables.execute("CREATE TABLE " + changes + " (LIKE aside INCLUDING DEFAULTS INCLUDING IDENTITY)");
        assertThat(capture.blocked()).contains("has no primary key");
        tables.execute("ALTER TABLE " + changes + " ADD PRIMARY KEY (id)");

        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("1");
    }

    @Test
    void a_transaction_of_a_job_gives_up_its_locks_while_it_waits_for_a_restore() throws Exception {
        shop = fixture.database(Engine.POSTGRESQL);
        shop.execute("CREATE TABLE one (n INT)", "CREATE TABLE two (n INT)");
        AtomicInteger attempts = new AtomicInteger();
        FutureTask<Long> job = new FutureTask<>(() -> new Database(shop.pool()).transaction(session -> {
            attempts.incrementAndGet();
            return session.number("SELECT COUNT(*) FROM one") + session.number("SELECT COUNT(*) FROM two");
        }));

        try (Connection restore = shop.begin()) {
            TestDatabase.execute(restore, "LOCK TABLE two", "INSERT INTO two VALUES (1)");
            new Thread(job).start();
            eventually(() -> assertThat(attempts.get()).isGreaterThan(1));
            restore.commit();
        }

        assertThat(job.get()).isOne();
    }

    private void compact() {
        fixture.db().admin().compact(fixture.db().put(shop.name(), "").revision());
    }

    private void restartRelay() {
        relay = SteppedJob.of(fixture, new OutboxWorker(fixture.db(), outbox.settings()));
    }

    private void rebuild(String table) throws SQLException {
        awaitNextSecond();
        shop.execute((shop.engine().isPostgres() ? "VACUUM FULL " : "OPTIMIZE TABLE ") + table);
    }

    private void stepUntilIdle() {
        eventually(() -> {
            Worker.Pause pause = relay.step();
            assertThat(pause.maxMillis()).isGreaterThan(pause.minMillis());
        });
    }

    @OnAnyServer
    void rows_that_are_inserted_again_into_the_same_table_are_not_sent_twice(Engine engine) throws Exception {
        dumpAndRelay(engine);

        load("kv_outbox", "id = 1");
        relay.drain();
        restartRelay();
        load("kv_outbox", "TRUE");
        send("new");
        relay.drain();

        assertThat(sent()).containsExactly("a", "b", "later", "new");
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, true", "POSTGRESQL, false", "MARIADB, true", "MYSQL, true"})
    void a_rebuild_does_not_put_a_held_row_in_doubt(Engine engine, boolean isOld) throws Exception {
        dumpAndRelay(engine);
        shop.execute("INSERT INTO kv_outbox (destination, body) VALUES ('missing', 'held')");
        if (isOld) {
            shop.execute("UPDATE kv_outbox SET created_us = created_us - 7200000000");
        }
        send("before");
        stepUntilIdle();
        relay.inspect();
        stepUntilIdle();
        if (isOld) {
            compact();
        }

        rebuild("kv_outbox");
        relay.inspect();
        stepUntilIdle();
        send("after");
        stepUntilIdle();
        compact();
        restartRelay();
        send("last");

        relay.until(() -> assertThat(sent()).endsWith("before", "after", "last"));
        assertThat(shop.count("kv_outbox")).isOne();
    }

    @Test
    void old_rows_are_in_doubt_although_a_rewind_was_counted_during_their_restore() throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        compact();

        shop.execute("TRUNCATE kv_outbox", "UPDATE kv_bookmarks SET rewinds = rewinds + 1");
        load("kv_outbox", "TRUE");

        assertThat(relay.blocked()).contains("may already have been sent");
    }

    @Test
    void rows_that_are_restored_after_a_receipt_of_release_0_3_are_not_sent_twice() throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        long revision =
                Long.parseLong(shop.rows("SELECT revision FROM kv_bookmarks").get(0));
        Receipt latest =
                Receipt.decode(fixture.db().get(JobKeys.receiptKey(shop.name())).orElseThrow());
        Receipt old = new Receipt(
                latest.identity(),
                "",
                revision,
                latest.timeMicros(),
                List.of(),
                List.of(),
                false,
                0,
                RestoreWatch.NONE);
        fixture.db().put(JobKeys.receiptKey(shop.name()), old.encode().utf8());

        shop.execute("TRUNCATE kv_outbox");
        load("kv_outbox", "TRUE");
        restartRelay();
        relay.drain();

        assertThat(sent()).containsExactly("a", "b", "later");
    }

    @Test
    void a_new_database_whose_migrations_have_created_the_tables_collects_messages() throws Exception {
        dumpAndRelay(Engine.POSTGRESQL);
        shop.execute("DELETE FROM kv_bookmarks");
        Outbox service = fixture.closeLater(Outbox.withoutRelay(fixture.db(), outbox));

        try (Connection sql = shop.begin()) {
            service.send(sql, Message.to(shop.name()).body("new"));
            sql.commit();
        }

        assertThat(shop.count("kv_bookmarks")).isZero();
        fixture.newSync().resume(outbox, TableSync.RowsInDoubt.SEND);
        relay.inspect().drain();
        assertThat(sent()).containsExactly("a", "b", "later", "new");
    }

    @OnEachDialect
    void a_capture_without_triggers_waits_for_the_rows_of_a_replaced_table_but_not_after_a_rebuild(Engine engine)
            throws Exception {
        String items = "CREATE TABLE items (id INT PRIMARY KEY)";
        SyncedTables tables = SyncedTables.on(fixture, engine, items, "INSERT INTO items VALUES (1), (2)");
        shop = tables.database();
        Capture job = tables.capture().triggers(false);
        relay = tables.stepped(job).drain();
        rebuild("items");
        relay.inspect().drain();
        awaitNextSecond();

        tables.execute("DROP TABLE items", items, "INSERT INTO items VALUES (1)");

        assertThat(relay.inspect().blocked()).contains("fewer rows", "--send");
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
        tables.sync().resume(job, TableSync.RowsInDoubt.SEND);
        relay.drain();
        assertThat(tables.stored()).containsOnlyKeys("1");
    }
}
