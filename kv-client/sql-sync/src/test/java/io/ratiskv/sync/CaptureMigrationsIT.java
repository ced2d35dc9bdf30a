package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.capture.CapturePlan;
import io.ratiskv.sync.internal.capture.CaptureVerification;
import io.ratiskv.sync.internal.capture.CaptureWorker;
import io.ratiskv.sync.internal.job.JobMonitor;
import io.ratiskv.sync.internal.row.KeyedTable;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Dialect;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.state.Bookmark;
import io.ratiskv.sync.internal.state.CreationPolicy;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.sync.internal.verify.TableComparison;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The application does not notice a capture, and the capture notices the application's migrations. */
final class CaptureMigrationsIT {
    private static final String[] ITEMS = {
        "CREATE TABLE items (id INT PRIMARY KEY, n INT)", "INSERT INTO items VALUES (1, 0), (2, 0)"
    };

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private final AtomicLong nanos = new AtomicLong();

    @OnEachServer
    void generated_ids_and_update_counts_are_those_of_the_applications_table(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE items (id SERIAL PRIMARY KEY, n INT)",
                "INSERT INTO items (n) VALUES (0), (0)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.execute("UPDATE items SET n = 1");
        String lastId = engine.isPostgres() ? "SELECT lastval()" : "SELECT LAST_INSERT_ID()";

        try (Connection sql = tables.database().begin();
                Statement statement = sql.createStatement()) {
            Session session = new Session(sql, Dialect.of(sql));
            assertThat(statement.executeUpdate("INSERT INTO items (n) VALUES (0)", Statement.RETURN_GENERATED_KEYS))
                    .isOne();
            try (ResultSet keys = statement.getGeneratedKeys()) {
                assertThat(keys.next()).isTrue();
                assertThat(keys.getLong(1)).isEqualTo(3);
            }
            assertThat(session.update("UPDATE items SET n = 2")).isEqualTo(3);
            assertThat(session.number(lastId)).isEqualTo(3);
            tables.sync().changed(sql, tables.capture(), 3);
            assertThat(session.number(lastId)).isEqualTo(3);
            sql.commit();
        }

        capture.drain();
        assertEqual(tables.verify(tables.capture()), 3);
    }

    @OnEachDialect
    void an_open_connection_keeps_writing_after_the_type_of_the_key_has_changed(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        String retype = "ALTER TABLE items " + (engine.isPostgres() ? "ALTER id TYPE " : "MODIFY id ");

        try (Connection open = tables.database().pool().getConnection()) {
            TestDatabase.execute(open, "UPDATE items SET n = 1");
            tables.execute(retype + "BIGINT");
            capture.inspect().drain();
            TestDatabase.execute(open, "UPDATE items SET id = 5000000000 WHERE id = 2");
            assertThat(records(tables)).containsExactly("[\"2\"]|[\"5000000000\"]");
            capture.drain();

            tables.execute(retype + "VARCHAR(20)");
            TestDatabase.execute(open, "INSERT INTO items VALUES ('a-1', 0)");
            assertThat(records(tables)).containsExactly("null|[\"a-1\"]");
        }

        capture.inspect().drain();
        assertThat(tables.stored()).containsOnlyKeys("1", "5000000000", "a-1");
    }

    @Test
    void a_value_of_a_columns_new_type_makes_the_capture_retry_instead_of_blocking_it() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.MARIADB, ITEMS);
        tables.stepped(tables.capture()).drain();
        Database database = new Database(tables.database().pool());
        KeyedTable before =
                CapturePlan.read(database, tables.capture().settings()).source();

        tables.execute("ALTER TABLE items MODIFY n DECIMAL(3, 1)", "UPDATE items SET n = 0.5");

        assertThatThrownBy(() ->
                        database.transaction(session -> before.read(session, List.of(Bytes.of(tables.prefix() + 1)))))
                .extracting(failure -> JobMonitor.conditionOf(failure).state())
                .isEqualTo(JobStatus.State.RETRYING);
    }

    @Test
    void postgresql_records_the_same_keys_after_their_columns_were_renamed() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (n INT, b BYTEA, t TIMESTAMPTZ, d DATE, id INT, PRIMARY KEY (id, d, t, b))");
        tables.stepped(tables.capture()).drain();

        try (Connection sql = tables.database().begin()) {
            TestDatabase.execute(
                    sql,
                    "SET LOCAL TimeZone = 'Asia/Tokyo'",
                    "INSERT INTO items VALUES (0, 'john', '2026-01-02 03:04:05.5', '2026-01-02', 7)",
                    "ALTER TABLE items RENAME id TO \"100% code\"",
                    "UPDATE items SET n = 1",
                    "ALTER TABLE items DROP \"100% code\"",
                    "DELETE FROM items");
            sql.commit();
        }

        String key = "[\"7\", \"2026-01-02\", \"2026-01-01T18:04:05.5\", \"6a6f686e\"]";
        assertThat(records(tables)).containsExactlyInAnyOrder("null|" + key, key + "|" + key, "null|null");
    }

    private static List<String> records(SyncedTables tables) throws SQLException {
        return tables.database()
                .rows("SELECT old_key, new_key FROM kv_changes_"
                        + tables.capture().name());
    }

    @OnEachDialect
    void after_the_pre_migration_ddl_a_key_column_can_be_renamed_without_failing_writes(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        Capture job = tables.capture().columns("n");
        SteppedJob capture = tables.stepped(job).drain();
        List<String> statements = TableSync.ddlBeforeMigration(job);
        assertThat(statements.isEmpty()).isEqualTo(engine.isPostgres());

        tables.execute(statements.toArray(String[]::new));
        capture.inspect().drain();
        tables.execute("UPDATE items SET n = 1");
        capture.drain();
        assertThat(tables.stored()).containsEntry("1", "{'n':1}");
        tables.execute("ALTER TABLE items RENAME COLUMN id TO code", "DELETE FROM items WHERE code = 2");

        capture.inspect().drain();
        assertThat(tables.stored()).containsOnlyKeys("1");
        tables.execute("INSERT INTO items VALUES (3, 0)");
        assertThat(records(tables)).containsExactly("null|[\"3\"]");
    }

    @Test
    void rows_that_row_level_security_hides_are_not_deleted() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.execute(
                "UPDATE items SET n = 1", "ALTER TABLE items ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");

        assertThatThrownBy(capture::step).hasMessageContaining("row-level security");
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @OnAnyServer
    void a_column_that_replaces_another_reaches_the_store(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE items (id INT PRIMARY KEY, n INT, n_new INT)",
                "INSERT INTO items VALUES (1, 10, 1000)");
        SteppedJob capture = tables.stepped(tables.capture().columns("n")).drain();

        tables.execute("ALTER TABLE items DROP n", "ALTER TABLE items RENAME COLUMN n_new TO n");

        capture.inspect().drain();
        assertThat(tables.stored()).containsOnly(entry("1", "{'n':1000}"));
    }

    @Test
    void a_renamed_value_of_an_enum_in_an_array_reaches_the_store() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TYPE stage AS ENUM ('new')",
                "CREATE TABLE items (id INT PRIMARY KEY, stages stage[])",
                "INSERT INTO items VALUES (1, '{new}')");
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        tables.execute("ALTER TYPE stage RENAME VALUE 'new' TO 'open'");

        capture.inspect().drain();
        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'stages':'{open}'}"));
    }

    private SteppedJob compared(Capture capture) {
        ContinuousComparison continuous = new ContinuousComparison(fixture.db(), capture.name(), nanos::get);
        return SteppedJob.of(fixture, new CaptureWorker(fixture.db(), capture.settings(), continuous));
    }

    /** Takes enough steps for a pass over a small table, each after this time. */
    private void stepEvery(Duration time, SteppedJob capture) {
        for (int i = 0; i < 4; i++) {
            nanos.addAndGet(time.toNanos());
            capture.drain();
        }
        capture.drain();
    }

    @OnMysqlDialect
    void the_continuous_comparison_removes_truncated_rows(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SteppedJob capture = compared(tables.capture()).drain();

        tables.execute("TRUNCATE items", "INSERT INTO items VALUES (1, 1)");

        stepEvery(ContinuousComparison.PASS_PAUSE, capture);
        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':1}"));
    }

    @Test
    void the_continuous_comparison_is_rate_limited_and_counts_real_differences_until_they_expire() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        Capture job = tables.capture();
        SteppedJob capture = compared(job).drain();
        tables.put("1", "wrong");
        tables.put("9", "extra");
        tables.put("no row can have this key", "");

        stepEvery(Duration.ofSeconds(1), capture);
        stepEvery(ContinuousComparison.PASS_PAUSE, compared(job.continuousComparison(false)));
        assertThat(tables.stored()).containsEntry("1", "wrong");

        stepEvery(Duration.ZERO, capture);
        assertThat(tables.stored()).containsEntry("1", "{'id':1,'n':0}").containsKey("9");

        stepEvery(ContinuousComparison.PASS_PAUSE, capture);
        stepEvery(ContinuousComparison.PASS_PAUSE, capture);
        assertThat(tables.stored()).doesNotContainKey("9");
        assertThat(tables.sync().status(job).differences()).hasValue(2);

        stepEvery(ContinuousComparison.RETENTION, capture);
        assertThat(tables.sync().status(job).differences()).hasValue(0);
    }

    @Test
    void a_change_in_flight_is_not_corrected() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.stepped(tables.capture()).drain();
        tables.execute("UPDATE items SET n = 1");
        Database database = new Database(tables.database().pool());
        CapturePlan plan = CapturePlan.read(database, tables.capture().settings());
        TableComparison comparison = CaptureVerification.comparison(fixture.db(), database, plan);
        Bookmark bookmark = Bookmark.open(
                database, tables.capture().name(), plan.changes().table().name(), CreationPolicy.of(false));
        List<Bytes> suspects = comparison.scan(0).next();

        assertThat(suspects).hasSize(2);
        assertThat(CaptureVerification.correct(comparison, plan, bookmark, suspects))
                .isZero();
    }

    @Test
    void the_continuous_comparison_continues_where_an_earlier_process_has_stopped() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.stepped(tables.capture()).drain();
        tables.put("9", "extra");

        // Each process compares two of the three chunks.
        for (int process = 0; process < 3; process++) {
            SteppedJob capture = compared(tables.capture()).drain();
            for (int chunk = 0; chunk < 2; chunk++) {
                nanos.addAndGet(ContinuousComparison.SAVE_INTERVAL.toNanos());
                capture.drain();
            }
            capture.drain().close();
        }

        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void an_open_connection_keeps_writing_after_the_previous_type_of_the_key_was_dropped() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture, Engine.POSTGRESQL, "CREATE DOMAIN code AS INT", "CREATE TABLE items (id code PRIMARY KEY)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        try (Connection open = tables.database().pool().getConnection()) {
            TestDatabase.execute(open, "INSERT INTO items VALUES (1)");
            tables.execute("ALTER TABLE items ALTER id TYPE bigint", "DROP DOMAIN code");
            TestDatabase.execute(open, "INSERT INTO items VALUES (2)");
        }

        capture.inspect().drain();
        assertThat(tables.stored()).containsOnlyKeys("1", "2");
    }

    @Test
    void keys_of_a_previous_key_type_are_deleted_even_if_the_capture_was_stopped_during_the_migration()
            throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.POSTGRESQL,
                "CREATE TABLE items (id TEXT PRIMARY KEY, n INT)",
                "CREATE TABLE copies (id TEXT PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES ('007', 0), ('008', 0)");
        Capture job = tables.capture().columns("n");
        tables.stepped(job).drain().close();
        SteppedJob follower = tables.stepped(tables.follow()).load();

        tables.execute("ALTER TABLE items ALTER id TYPE int USING id::int", "DELETE FROM items WHERE id = 8");
        tables.stepped(job).drain();

        assertThat(tables.stored()).containsOnlyKeys("7");
        follower.until(() -> assertThat(tables.copies()).containsExactly("7|0"));
    }

    @OnEachDialect
    void extending_the_primary_key_replaces_only_the_keys_that_the_capture_wrote(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        tables.execute("CREATE TABLE copies (id INT PRIMARY KEY, n INT)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        tables.stepped(tables.follow()).load().close();
        tables.put("lines/1", "{}");

        for (String table : List.of("items", "copies")) {
            tables.execute("ALTER TABLE " + table + " DROP "
                    + (engine.isPostgres() ? "CONSTRAINT " + table + "_pkey" : "PRIMARY KEY")
                    + ", ADD PRIMARY KEY (n, id)");
        }
        SteppedJob follower = tables.stepped(tables.follow());
        follower.blocked();
        capture.inspect().drain();

        assertThat(tables.stored()).containsOnlyKeys("0/1", "0/2", "lines/1");
        assertThat(capture.notes()).singleElement().asString().contains("lines/1", "kvctl del");
        tables.delete("lines/1");
        assertThat(capture.inspect().drain().notes()).isEmpty();
        follower.load();
        assertEqual(tables.verify(tables.follow()), 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keys_from_an_unrecorded_earlier_primary_key_block_the_capture_until_an_operator_decides(boolean areOwn)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        tables.execute("CREATE TABLE lines (id INT PRIMARY KEY)", "INSERT INTO lines VALUES (1)");
        tables.stepped(tables.capture()).drain().close();
        tables.stepped(Capture.of(
                                tables.database().name() + "-lines",
                                tables.database().pool())
                        .table("lines")
                        .toPrefix(tables.prefix() + "00/lines/"))
                .drain();
        // Release 0.3 records no primary keys.
        String forms = JobKeys.keyFormsPrefix(tables.capture().name());
        fixture.db().txn(Txn.of(Delete.of(KeyRange.prefix(forms))));
        tables.execute("ALTER TABLE items DROP CONSTRAINT items_pkey, ADD PRIMARY KEY (n, id)");

        String problem = tables.stepped(tables.capture()).blocked();

        assertThat(problem).contains(tables.prefix() + "1 do not fit");
        SteppedJob restarted = tables.stepped(tables.capture());
        assertThat(restarted.blocked()).isEqualTo(problem);
        if (areOwn) {
            fixture.db().put(problem.replaceFirst(".*'kvctl put (\\S+) own'.*", "$1"), "own");
        } else {
            fixture.db().delete(problem.replaceFirst(".*'kvctl del (\\S+)'", "$1"));
        }
        // This stands for the time after which the first process's claim on the repair expires.
        tables.execute("UPDATE kv_bookmarks SET repaired_us = 0");
        restarted.inspect().drain();
        assertThat(tables.stored().keySet())
                .containsExactlyElementsOf(
                        areOwn ? List.of("0/1", "0/2", "00/lines/1") : List.of("0/1", "0/2", "00/lines/1", "1", "2"));
    }

    @Test
    void a_statement_for_a_column_that_was_just_renamed_is_retried() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, ITEMS);
        Database database = new Database(tables.database().pool());
        KeyedTable.Lookup lookup =
                () -> CapturePlan.read(database, tables.capture().settings()).source();
        KeyedTable before = lookup.read();
        SQLException failure = new SQLException("no such column", "42703");
        assertThat((Throwable) before.explain(failure, lookup)).isSameAs(failure);

        tables.execute("ALTER TABLE items RENAME id TO code");

        assertThat(JobMonitor.conditionOf(before.explain(failure, lookup)).state())
                .isEqualTo(JobStatus.State.RETRYING);
    }

    @OnEachDialect
    void the_remedy_after_a_swap_of_tables_works_for_a_user_who_may_not_create_triggers(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        TestDatabase database = tables.database();
        Capture job = Capture.of(database.name(), database.newLimitedPool())
                .table("items")
                .createTables(false);
        String grant = "GRANT SELECT ON items TO " + database.limitedUser();
        database.executeAsAdministrator(List.of(grant));
        database.executeAsAdministrator(TableSync.ddl(job));
        SteppedJob capture = tables.stepped(job).drain();

        tables.execute(
                "CREATE TABLE ghost (id INT PRIMARY KEY, n INT)",
                "INSERT INTO ghost VALUES (1, 5)",
                "ALTER TABLE items RENAME TO retired",
                "ALTER TABLE ghost RENAME TO items");
        database.executeAsAdministrator(List.of(grant));

        assertThat(capture.inspect().blocked()).contains("kvctl sync ddl").doesNotContain("resume");
        database.executeAsAdministrator(TableSync.ddl(job));
        capture.inspect().drain();
        tables.execute("INSERT INTO items VALUES (3, 0)");
        capture.drain();
        assertThat(tables.stored()).containsOnly(entry("1", "{'id':1,'n':5}"), entry("3", "{'id':3,'n':0}"));
    }

    @OnAnyServer
    void the_copy_is_correct_after_a_restore_of_data_only_under_a_running_capture(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, ITEMS);
        SyncedTables target = SyncedTables.on(fixture, engine, "CREATE TABLE copies (id INT PRIMARY KEY, n INT)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        SteppedJob follower =
                target.stepped(target.follow().prefix(tables.prefix())).load();
        tables.execute(
                "CREATE TABLE dumped_items AS SELECT * FROM items",
                "CREATE TABLE dumped_bookmarks AS SELECT * FROM kv_bookmarks");
        String loadItems = "INSERT INTO items SELECT * FROM dumped_items";
        String loadBookmarks = "INSERT INTO kv_bookmarks SELECT * FROM dumped_bookmarks";

        for (List<String> order : List.of(List.of(loadItems, loadBookmarks), List.of(loadBookmarks, loadItems))) {
            tables.execute("UPDATE items SET n = 1", "INSERT INTO items VALUES (3, 1)");
            capture.drain();
            follower.until(() -> assertThat(target.copies()).hasSize(3));
            tables.execute("TRUNCATE items");
            capture.inspect().drain();
            tables.execute(
                    "TRUNCATE kv_bookmarks",
                    "TRUNCATE kv_changes_" + tables.capture().name());
            capture.inspect().blocked();
            tables.execute(order.get(0));
            if (order.get(0).equals(loadBookmarks)) {
                capture.inspect().drain();
                follower.until(() -> assertThat(target.copies()).isEmpty());
            }
            tables.execute(order.get(1));

            capture.inspect().drain();
            follower.until(() -> assertThat(target.copies()).containsExactly("1|0", "2|0"));
        }
    }
}
