package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.testing.database.MysqlServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A capture's settings, and the changes of its table that fire no trigger. */
final class CaptureIT {
    private static final String[] ITEMS = {
        "CREATE TABLE items (id INT PRIMARY KEY, n INT)", "INSERT INTO items VALUES (1, 0), (2, 0)"
    };

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private static List<String> triggers(SyncedTables tables) throws SQLException {
        return tables.database()
                .rows("SELECT DISTINCT trigger_name FROM information_schema.triggers WHERE trigger_schema = '"
                        + tables.database().name() + "' ORDER BY 1");
    }

    private static void dropTriggers(SyncedTables tables) throws SQLException {
        for (String trigger : triggers(tables)) {
            tables.execute(
                    "DROP TRIGGER " + trigger + (tables.database().engine().isPostgres() ? " ON items" : ""));
        }
    }

    @OnEachDialect
    void added_and_retyped_columns_reach_the_store(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        for (Map.Entry<String, String> change : List.of(
                Map.entry("ADD m INT DEFAULT 5", "{'id':1,'n':0,'m':5}"),
                Map.entry(
                        engine.isPostgres() ? "ALTER m TYPE DECIMAL(3, 1)" : "MODIFY m DECIMAL(3, 1)",
                        "{'id':1,'n':0,'m':'5.0'}"))) {
            tables.execute("ALTER TABLE items " + change.getKey(), "UPDATE items SET id = id + 1 WHERE id > 1");
            capture.inspect().drain();
            assertThat(tables.stored()).hasSize(2).containsEntry("1", change.getValue());
        }
    }

    @Test
    void a_running_capture_notices_a_new_column_by_itself() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.sync().run(tables.capture());
        eventually(() -> assertThat(tables.stored()).hasSize(2));

        tables.execute("ALTER TABLE items ADD m INT DEFAULT 5");

        eventually(() -> assertThat(tables.stored()).containsEntry("1", "{'id':1,'n':0,'m':5}"));
    }

    @Test
    void a_dropped_listed_column_blocks_the_capture_but_not_the_application() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.MARIADB, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture().columns("n")).drain();

        tables.execute("ALTER TABLE items DROP n", "INSERT INTO items VALUES (3)");

        assertThat(capture.inspect().blocked()).contains("has no column n");
        tables.execute("ALTER TABLE items ADD n INT");
        capture.drain();
        assertThat(tables.stored()).containsEntry("3", "{'n':null}");
    }

    @OnMysqlDialect
    void on_mysql_a_renamed_key_column_fails_writes_until_the_triggers_are_created_again(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.execute("ALTER TABLE items RENAME COLUMN id TO code");
        assertThatThrownBy(() -> tables.execute("DELETE FROM items")).isInstanceOf(SQLException.class);

        assertThat(capture.inspect().blocked()).contains("captured column id");
        tables.execute("DELETE FROM items WHERE code = 2");
        tables.sync().resume(tables.capture(), TableSync.RowsInDoubt.SEND);
        capture.until(() -> assertThat(tables.stored()).containsOnly(entry("1", "{'code':1,'n':0}")));
    }

    @Test
    void obsolete_triggers_are_dropped_after_an_interrupted_replacement() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.MARIADB, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("ALTER TABLE items RENAME COLUMN id TO code");
        tables.execute(TableSync.ddl(tables.capture()).stream()
                .filter(statement -> statement.startsWith("CREATE TRIGGER"))
                .toArray(String[]::new));

        capture.inspect().blocked();

        assertThat(triggers(tables)).hasSize(3);
    }

    @OnEachDialect
    void changes_made_while_the_triggers_were_missing_are_repaired(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        dropTriggers(tables);
        tables.execute("DELETE FROM items WHERE id = 2");
        assertThat(tables.verify(tables.capture()).incomplete().orElse("")).contains("missing or disabled");
        capture.inspect().drain();
        assertThat(tables.stored()).containsOnlyKeys("1");

        // This time, they are back before the capture looks.
        if (engine.isPostgres()) {
            String trigger = triggers(tables).get(0);
            tables.execute(
                    "ALTER TABLE items DISABLE TRIGGER " + trigger,
                    "UPDATE items SET n = 1",
                    "ALTER TABLE items ENABLE ALWAYS TRIGGER " + trigger);
        } else {
            dropTriggers(tables);
            tables.execute("UPDATE items SET n = 1");
            tables.database().executeAsAdministrator(TableSync.ddl(tables.capture()));
        }
        capture.inspect().drain();
        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':1}"));
    }

    @OnEachDialect
    void a_table_that_an_online_schema_change_has_swapped_in_gets_triggers(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.execute(
                "CREATE TABLE ghost (id INT PRIMARY KEY, n INT)",
                "INSERT INTO ghost VALUES (1, 1)",
                "ALTER TABLE items RENAME TO previous",
                "ALTER TABLE ghost RENAME TO items");
        capture.inspect().drain();
        tables.execute("DROP TABLE previous", "INSERT INTO items VALUES (3, 1)");
        capture.drain();

        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':1}"), entry("3", "{'id':3,'n':1}"));
    }

    @OnEachDialect
    void a_failed_attempt_to_create_a_trigger_leaves_the_others_working(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("DROP TRIGGER "
                + (engine.isPostgres()
                        ? "kv_" + tables.database().name() + "_truncate ON items"
                        : triggers(tables).get(0)));

        try (Connection open = tables.database().begin()) {
            TestDatabase.execute(open, "UPDATE items SET n = 1 WHERE id = 1");
            assertThat(capture.inspect().blocked()).contains("creating them failed");
            open.commit();
        }
        tables.execute("INSERT INTO items VALUES (3, 0)");

        capture.until(() -> assertThat(tables.stored()).containsKey("3").containsEntry("1", "{'id':1,'n':1}"));
        capture.inspect().drain();
    }

    @OnEachDialect
    void neither_an_old_snapshot_nor_an_open_writer_delays_other_changes(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        try (Connection reader = tables.database().begin();
                Connection writer = tables.database().begin()) {
            TestDatabase.execute(
                    reader,
                    "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ",
                    "SELECT * FROM items, kv_bookmarks, kv_changes_"
                            + tables.database().name());
            TestDatabase.execute(writer, "UPDATE items SET n = 1 WHERE id = 1");
            tables.execute("UPDATE items SET n = 2 WHERE id = 2");
            capture.inspect().drain();
            assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':0}"), entry("2", "{'id':2,'n':2}"));
            assertEqual(tables.repair(tables.capture()), 2);

            writer.commit();
            capture.drain();
            assertThat(tables.stored()).containsEntry("1", "{'id':1,'n':1}");
        }
    }

    @Test
    void postgresql_captures_cascades_truncation_and_replicated_changes() throws Exception {
        SyncedTables tables = withCascade(Engine.POSTGRESQL);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.execute("DELETE FROM owners WHERE id = 1");
        tables.database()
                .executeAsAdministrator(
                        List.of("SET session_replication_role = replica", "INSERT INTO items VALUES (3, 2)"));
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("2", "3");

        tables.execute("TRUNCATE owners CASCADE");
        capture.drain();
        assertThat(tables.stored()).isEmpty();
    }

    @OnMysqlDialect
    void mysql_needs_periodic_repairs_for_cascades_and_truncation(Engine engine) throws Exception {
        SyncedTables tables = withCascade(engine);
        assertThat(tables.stepped(tables.capture()).blocked()).contains("cascade of foreign key", "repair-every");
        SteppedJob capture = tables.stepped(tables.capture().repairEvery(Duration.ofSeconds(1)))
                .drain();

        tables.execute("DELETE FROM owners WHERE id = 1");
        capture.until(() -> assertThat(tables.stored()).containsOnlyKeys("2"));

        tables.execute("TRUNCATE items");
        capture.until(() -> assertThat(tables.stored()).isEmpty());
    }

    @Test
    void a_table_that_is_rewritten_while_the_relay_waits_for_it_loses_no_key() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture().columns("id")).drain();
        tables.execute("UPDATE items SET n = 1");
        FutureTask<Worker.Pause> round = new FutureTask<>(capture::step);

        try (Connection migration = tables.database().begin()) {
            TestDatabase.execute(migration, "ALTER TABLE items ALTER n TYPE BIGINT");
            new Thread(round).start();
            SyncFixture.eventually(() -> assertThat(tables.database().count("pg_locks WHERE NOT granted"))
                    .isPositive());
            migration.commit();
        }

        round.get();
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void a_truncation_with_an_old_snapshot_removes_the_keys_that_it_did_not_see() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        try (Connection old = tables.database().begin()) {
            TestDatabase.execute(old, "SET TRANSACTION ISOLATION LEVEL REPEATABLE READ", "SELECT 1");
            tables.execute("INSERT INTO items VALUES (3, 0)");
            capture.drain();
            TestDatabase.execute(old, "TRUNCATE items");
            old.commit();
        }

        capture.inspect().drain();
        assertThat(tables.stored()).isEmpty();
    }

    @Test
    void the_trigger_function_does_nothing_on_another_table() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.stepped(tables.capture()).drain();
        String changes = "\"kv_changes_" + tables.capture().name() + "\"";

        tables.execute(
                "CREATE TABLE other (id INT)",
                "CREATE TRIGGER borrowed AFTER INSERT ON other FOR EACH ROW EXECUTE FUNCTION " + changes + "()",
                "INSERT INTO other VALUES (1)");

        assertThat(tables.database().count(changes)).isZero();
    }

    @Test
    void a_recorded_key_that_the_database_has_rounded_is_refused() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE items (id TIMESTAMPTZ(3) PRIMARY KEY)");
        Capture manual = tables.capture().triggers(false);
        tables.stepped(manual).drain();

        try (Connection sql = tables.database().begin()) {
            tables.sync().changed(sql, manual, Instant.parse("2026-01-01T00:00:00.123Z"));
            assertThatThrownBy(() -> tables.sync().changed(sql, manual, Instant.parse("2026-01-01T00:00:00.123500Z")))
                    .hasMessageContaining("only 3 fractional digits");
        }
    }

    private SyncedTables withCascade(Engine engine) throws Exception {
        return SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE owners (id INT PRIMARY KEY)",
                "CREATE TABLE items (id INT PRIMARY KEY, n INT, FOREIGN KEY (n) REFERENCES owners (id) ON DELETE CASCADE)",
                "INSERT INTO owners VALUES (1), (2)",
                "INSERT INTO items VALUES (1, 1), (2, 2)");
    }

    @Test
    void a_partitioned_table_needs_periodic_repairs() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (id INT PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE low PARTITION OF items FOR VALUES FROM (0) TO (10)",
                "INSERT INTO items VALUES (1), (2)");
        assertThat(tables.stepped(tables.capture()).blocked()).contains("partition", "repair-every");
        Capture daily = tables.capture().repairEvery(Duration.ofDays(1));
        SteppedJob capture = tables.stepped(daily).drain();

        tables.execute(
                "CREATE TABLE high PARTITION OF items FOR VALUES FROM (10) TO (20)",
                "UPDATE items SET id = 11 WHERE id = 1");
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("2", "11");

        tables.execute("TRUNCATE low");
        assertEqual(tables.repair(daily), 1);
    }

    @OnEachServer
    void tables_without_a_usable_key_are_refused_by_name(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE keyless (n INT)",
                "CREATE TABLE odd (id " + (engine.isPostgres() ? "REAL" : "TIMESTAMP") + " PRIMARY KEY)",
                "CREATE TABLE items (id INT PRIMARY KEY, place POINT)",
                "CREATE VIEW shown AS SELECT id FROM items");

        Map.of(
                        "keyless", "has no primary key",
                        "odd", "column id of the primary key",
                        "shown", "is not a table",
                        "absent", "does not exist")
                .forEach((table, problem) -> assertThat(
                                tables.stepped(tables.capture().table(table)).blocked())
                        .contains(table, problem));
        assertThat(triggers(tables)).isEmpty();
        tables.stepped(tables.capture()).drain();
    }

    @ParameterizedTest
    @EnumSource
    void names_can_have_mixed_case_spaces_quotes_and_backslashes(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine);
        Dialect dialect = new Database(tables.database().pool()).autoCommit(Session::dialect);
        // MySQL's own driver takes a backslash at the end of a name for an escape of the closing quote.
        String odd = " It's \"a\" `b` \\c? $kv$ {d}" + (engine.driver == MysqlServer.Driver.MYSQL ? "" : "\\");
        String columns =
                " (" + dialect.quote("Key" + odd) + " INT PRIMARY KEY, " + dialect.quote("select") + " INT, t TEXT)";
        String source = dialect.quote("Items" + odd);
        String target = dialect.quote("Copies" + odd);
        Database database = new Database(tables.database().pool());
        database.define(List.of(
                "CREATE TABLE " + source + columns,
                "CREATE TABLE " + target + columns,
                "INSERT INTO " + source + " VALUES (1, 1, 'a'), (2, 2, 'b')"));
        Capture captured = tables.capture().table(tables.database().name() + ".Items" + odd);
        Follow followed = tables.follow().toTable("Copies" + odd);
        assertThat(tables.sync().check(captured)).isEmpty();
        assertThat(tables.sync().check(followed)).isEmpty();
        SteppedJob capture = tables.stepped(captured).drain();
        assertEqual(tables.repair(followed), 2);

        database.define(List.of(
                (engine.isPostgres() ? "TRUNCATE " : "DELETE FROM ") + source,
                "INSERT INTO " + source + " VALUES (1, 3, 'c')"));
        capture.drain();

        assertEqual(tables.verify(captured), 1);
        assertEqual(tables.repair(followed), 1);
    }

    @Test
    void existing_keys_under_the_prefix_block_the_capture_until_resume_replaces_them() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.put("9", "precious");
        SteppedJob capture = tables.stepped(tables.capture());

        assertThat(tables.sync().check(tables.capture()))
                .singleElement()
                .asString()
                .contains("already has keys");
        assertThat(capture.blocked()).contains("already has keys");
        assertThat(tables.stored()).containsOnlyKeys("9");
        assertThat(triggers(tables)).isEmpty();

        tables.sync().resume(tables.capture(), TableSync.RowsInDoubt.SEND);
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void a_changed_prefix_is_loaded_after_resume_and_blocks_a_process_with_the_old_prefix() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob old = tables.stepped(tables.capture()).drain();
        String prefix = "moved/" + tables.prefix();
        Capture moved = tables.capture().toPrefix(prefix);
        SteppedJob capture = tables.stepped(moved);
        assertThat(capture.blocked()).contains("has so far written to the prefix " + tables.prefix());
        assertThat(tables.sync().check(moved)).singleElement().asString().contains("has so far written");

        tables.sync().resume(moved, TableSync.RowsInDoubt.SEND);
        tables.execute("INSERT INTO items VALUES (3, 0)");

        assertThat(old.blocked()).contains("has so far written to the prefix " + prefix);
        capture.drain();
        assertThat(tables.stored(prefix)).containsOnlyKeys("1", "2", "3");
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void a_database_that_has_lost_commits_gets_its_keys_repaired() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("CREATE TABLE backup AS SELECT revision FROM kv_bookmarks", "DELETE FROM items WHERE id = 2");
        capture.drain();

        tables.execute(
                "INSERT INTO items VALUES (2, 0)",
                "DELETE FROM kv_changes_" + tables.database().name(),
                "UPDATE kv_bookmarks SET revision = (SELECT revision FROM backup), repaired_us = 0");

        capture.inspect().until(() -> assertThat(tables.stored()).containsOnlyKeys("1", "2"));
        assertThat(tables.sync().status(tables.capture()).rewinds()).isEqualTo(1);
    }

    @Test
    void loaded_written_and_deleted_keys_are_announced_and_a_full_queue_blocks() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        String name = tables.database().name();
        fixture.db().queues().declare(QueueSpec.of(name).messagesMax(4));
        fixture.db().queues().bind(name, name);
        SteppedJob capture = tables.stepped(tables.capture().announce(name)).drain();

        tables.execute("UPDATE items SET id = 3 WHERE id = 2");
        capture.drain();

        assertThat(fixture.db().queues().peek(name, 0, 10))
                .map(QueuedMessage::sent)
                .allMatch(message -> message.group().equals(message.headers().get("key")))
                .map(message -> message.headers().get("change") + " "
                        + message.group().substring(tables.prefix().length()) + " "
                        + message.body().utf8())
                .containsExactly(
                        "put 1 {\"id\":1,\"n\":0}",
                        "put 2 {\"id\":2,\"n\":0}",
                        "delete 2 ",
                        "put 3 {\"id\":3,\"n\":0}");
        tables.execute("DELETE FROM items WHERE id = 1");
        assertThat(capture.blocked()).contains("full");
        assertThat(tables.stored()).containsOnlyKeys("1", "3");
        fixture.db().queues().purge(name);
        capture.drain();
        assertThat(tables.stored()).containsOnlyKeys("3");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void without_triggers_only_the_changes_that_the_application_records_and_commits_arrive(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        Capture manual = tables.capture().triggers(false);
        SteppedJob capture = tables.stepped(manual).drain();

        try (Connection sql = tables.database().begin()) {
            tables.sync().changed(sql, manual, 2);
            sql.rollback();
            TestDatabase.execute(sql, "UPDATE items SET n = 1");
            tables.sync().changed(sql, manual, 1);
            assertThatThrownBy(() -> tables.sync().changed(sql, manual, 1, 2))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("the primary key is (id)");
            sql.commit();
            sql.setAutoCommit(true);
            assertThatThrownBy(() -> tables.sync().changed(sql, manual, 2)).isInstanceOf(IllegalStateException.class);
        }
        capture.drain();

        assertThat(triggers(tables)).isEmpty();
        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':1}"), entry("2", "{'id':2,'n':0}"));
        assertThat(tables.verify(manual).different()).isEqualTo(1);
    }

    @Test
    void an_announced_row_has_a_lower_size_limit() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (id INT PRIMARY KEY, body TEXT)",
                "INSERT INTO items VALUES (1, REPEAT('x', 700 * 1024)), (2, REPEAT('x', 700 * 1024 - 18))");
        String name = tables.database().name();
        fixture.db().queues().declare(QueueSpec.of(name));
        fixture.db().queues().bind(name, name);
        SteppedJob capture = tables.stepped(tables.capture().announce(name));

        capture.until(() -> assertThat(tables.stored().keySet()).containsExactly("2"));

        assertThat(capture.condition().problem()).contains("more than 716800 bytes");
    }

    @Test
    void a_store_that_is_older_than_the_database_gets_its_keys_repaired() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.delete("2");
        tables.execute("UPDATE kv_bookmarks SET revision = revision + 1, repaired_us = 0");

        capture.inspect().until(() -> assertThat(tables.stored()).containsOnlyKeys("1", "2"));
    }

    @Test
    void a_slow_repair_does_not_complete_a_request_that_came_after_its_start() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob slow = tables.stepped(tables.capture())
                .until(() -> assertThat(tables.stored()).hasSize(2));
        tables.repair(tables.capture());

        // What another process does when it finds that the database has lost commits.
        tables.put("1", "lost");
        tables.execute("UPDATE kv_bookmarks SET rewinds = rewinds + 1, repairs_due = repairs_due + 1");
        slow.drain();

        assertEqual(tables.verify(tables.capture()), 2);
    }
}
