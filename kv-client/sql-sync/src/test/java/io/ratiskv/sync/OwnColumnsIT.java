package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.sync.internal.sql.Digests;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The follower of a prefix leaves a column alone unless its source has a field for it. */
final class OwnColumnsIT {
    private static final String COPIES =
            "CREATE TABLE copies (id INT PRIMARY KEY, n INT, own INT, credit INT NOT NULL DEFAULT 0)";

    /** What release 0.8 has recorded in the bookmark for these columns on PostgreSQL. */
    private static final String COPIES_DIGEST = "84b7b0a413e352fd5f91b65a54b94fe8";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private SyncedTables tables;

    @OnEachDialect
    void a_column_that_the_capture_lacks_survives_changes_loads_and_repairs(Engine engine) throws Exception {
        tables = SyncedTables.on(
                fixture,
                engine,
                COPIES,
                "CREATE TABLE items (id INT PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES (1, 1)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();

        assertOwnColumnsSurvive(() -> {
            tables.execute("UPDATE items SET n = 2");
            capture.drain();
        });
    }

    @OnEachDialect
    void a_column_that_no_value_has_had_survives_changes_loads_and_repairs(Engine engine) throws Exception {
        tables = SyncedTables.on(fixture, engine, COPIES);
        tables.put("1", "{'n':1}");

        assertOwnColumnsSurvive(() -> tables.put("1", "{'n':2}"));
    }

    private interface Change {
        void run() throws Exception;
    }

    private void assertOwnColumnsSurvive(Change change) throws Exception {
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.execute("UPDATE copies SET own = 5, credit = 5000");

        change.run();
        follower.until(
                () -> assertThat(tables.database().rows("SELECT n FROM copies")).containsExactly("2"));
        assertThat(tables.copies()).containsExactly("1|2|5|5000");
        assertEqual(tables.verify(tables.follow()), 1);
        assertThat(tables.sync().check(tables.follow(), List.of())).isEqualTo(new Readiness(List.of(), List.of()));

        tables.execute("UPDATE copies SET n = 9", "ALTER TABLE copies ADD later INT");
        follower.inspect().load();
        assertThat(tables.copies()).containsExactly("1|2|5|5000|null");

        tables.execute("UPDATE copies SET n = 9");
        assertEqual(tables.repair(tables.follow()), 1);
        assertThat(tables.copies()).containsExactly("1|2|5|5000|null");
    }

    @Test
    void a_field_that_only_another_process_has_seen_is_reset_when_it_is_removed() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{}");
        SteppedJob unaware = tables.stepped(tables.follow()).load();
        unaware.step();

        tables.put("1", "{'n':1}");
        tables.stepped(tables.follow())
                .until(() -> assertThat(tables.copies()).containsExactly("1|1|null|0"))
                .close();
        tables.put("1", "{}");

        unaware.until(() -> assertThat(tables.copies()).containsExactly("1|null|null|0"));
    }

    @Test
    void a_repair_resets_a_column_whose_last_field_was_removed_while_the_follower_was_stopped() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        tables.stepped(tables.follow()).load().close();
        tables.put("1", "{}");

        assertEqual(tables.repair(tables.follow()), 1);
        assertThat(tables.copies()).containsExactly("1|null|null|0");
    }

    @OnEachDialect
    void a_new_field_for_a_column_with_data_blocks_until_it_is_ignored(Engine engine) throws Exception {
        tables = SyncedTables.on(fixture, engine, COPIES);
        tables.put("1", "{'n':1}");
        tables.put("2", "{'n':2}");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.execute("UPDATE copies SET own = 5, credit = 5000");

        tables.put("1", "{'n':3,'own':null,'credit':1}");

        assertThat(follower.blocked()).contains("column own ", "column credit ", "setting ignore");
        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column own ");
        tables.put("2", "{'n':2,'own':2}");
        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column own ");
        assertEqual(tables.repair(tables.follow().ignore("own", "credit")), 2);
        assertThat(tables.copies()).containsExactly("1|3|5|5000", "2|2|5|5000");
    }

    @OnEachServer
    void a_new_field_needs_no_operator_if_its_column_has_only_its_default(Engine engine) throws Exception {
        tables = SyncedTables.on(fixture, engine, "CREATE TABLE copies (id INT PRIMARY KEY, n INT)");
        tables.put("1", "{}");
        tables.put("2", "{}");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.execute("ALTER TABLE copies ADD a BIGINT NOT NULL DEFAULT -1, ADD b VARCHAR(9) DEFAULT 'it''s (?)',"
                + " ADD c DECIMAL(5,2) DEFAULT 1.5, ADD d BOOLEAN DEFAULT FALSE, ADD e DATE DEFAULT '2000-01-01'");
        follower.inspect().load();

        tables.put("1", "{'n':1,'a':2,'b':'x','c':3,'d':true,'e':'2001-02-03'}");

        follower.until(() -> assertThat(tables.database().rows("SELECT n, a FROM copies ORDER BY id"))
                .containsExactly("1|2", "null|-1"));
    }

    private SteppedJob captureTwoRows(Engine engine, String copies) throws Exception {
        tables = SyncedTables.on(
                fixture,
                engine,
                copies,
                "CREATE TABLE items (id INT PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES (1, 1), (2, 2)");
        return tables.stepped(tables.capture()).drain();
    }

    private void migrateSource(SteppedJob capture, String statement, String newField) throws Exception {
        tables.execute(statement);
        capture.inspect()
                .until(() -> assertThat(tables.stored().values()).allMatch(value -> value.contains(newField)))
                .drain();
    }

    @OnEachDialect
    void a_new_captured_column_for_a_column_with_data_blocks_until_it_is_ignored(Engine engine) throws Exception {
        SteppedJob capture = captureTwoRows(engine, COPIES);
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.execute("UPDATE copies SET own = 5 WHERE id = 2");

        migrateSource(capture, "ALTER TABLE items ADD own INT", "own");

        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column own ");
        assertThat(follower.blocked()).contains("column own ", "setting ignore");
        assertEqual(tables.repair(tables.follow().ignore("own")), 2);
        assertThat(tables.copies()).containsExactly("1|1|null|0", "2|2|5|0");
    }

    @Test
    void a_new_captured_column_blocks_a_follower_that_has_not_recorded_its_columns() throws Exception {
        SteppedJob capture = captureTwoRows(
                Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, n INT, seen TIMESTAMP DEFAULT now())");
        tables.stepped(tables.follow()).load().close();
        fixture.db().delete(JobKeys.filledKey(tables.follow().name()));
        tables.execute("UPDATE copies SET seen = '2000-01-01'");

        migrateSource(capture, "ALTER TABLE items ADD seen TIMESTAMP", "seen");

        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column seen ");
        assertThat(tables.stepped(tables.follow()).blocked()).contains("column seen ");
    }

    @OnEachDialect
    void adding_columns_to_the_target_and_then_to_the_source_needs_no_operator(Engine engine) throws Exception {
        SteppedJob capture = captureTwoRows(engine, "CREATE TABLE copies (id INT PRIMARY KEY, n INT)");
        tables.stepped(tables.follow()).load().close();
        String columns = " ADD a INT, ADD b INT NOT NULL DEFAULT 7, ADD c TIMESTAMP(6) DEFAULT CURRENT_TIMESTAMP(6)";
        tables.execute("ALTER TABLE copies" + columns, "INSERT INTO items VALUES (3, 3)");
        capture.drain();
        SteppedJob follower = tables.stepped(tables.follow()).load();

        migrateSource(capture, "ALTER TABLE items" + columns, "'c'");

        follower.until(
                () -> assertThat(tables.copies()).isEqualTo(tables.database().rows("SELECT * FROM items ORDER BY id")));
    }

    @Test
    void renaming_a_column_in_both_tables_does_not_block_the_follower() throws Exception {
        SteppedJob capture = captureTwoRows(Engine.POSTGRESQL, COPIES);
        tables.stepped(tables.follow()).load().close();
        tables.execute("ALTER TABLE copies RENAME n TO m", "ALTER TABLE items RENAME n TO m");
        tables.sync().resume(tables.capture(), TableSync.RowsInDoubt.SEND);

        migrateSource(capture, "UPDATE items SET m = 9 WHERE id = 2", "'m'");

        tables.stepped(tables.follow())
                .until(() -> assertThat(tables.copies()).containsExactly("1|1|null|0", "2|9|null|0"));
    }

    @Test
    void a_job_that_ignores_a_field_or_omits_its_column_releases_the_column() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1,'OWN':null}");
        tables.put("2", "{'n':2}");
        tables.stepped(tables.follow()).load().close();
        tables.execute("UPDATE copies SET own = 5");

        assertEqual(tables.repair(tables.follow().ignore("OWN")), 2);
        assertThat(tables.copies()).containsExactly("1|1|5|0", "2|2|5|0");
        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column own ");

        tables.put("1", "{}");
        tables.put("2", "{}");
        assertEqual(tables.repair(tables.follow().columns("credit").optional("credit")), 2);
        tables.execute("UPDATE copies SET n = 7");
        assertEqual(tables.repair(tables.follow().ignore("OWN")), 2);
        assertThat(tables.copies()).containsExactly("1|7|5|0", "2|7|5|0");
    }

    @Test
    void a_rejected_value_takes_no_column() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        tables.put("1", "{'own':1,'credit':null}");
        assertThat(follower.blocked()).contains("credit");
        tables.execute("UPDATE copies SET own = 5");

        tables.put("1", "{'n':2}");

        follower.until(() -> assertThat(tables.copies()).containsExactly("1|2|5|0"));
    }

    @Test
    void a_binary_or_unsupported_column_is_a_problem_only_if_a_value_fills_it() throws Exception {
        tables = SyncedTables.on(
                fixture, Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, n INT, photo BYTEA)");
        tables.put("1", "{'n':1}");
        assertThat(tables.sync().check(tables.follow())).isEmpty();
        tables.execute("ALTER TABLE copies ADD scan OID");
        assertThat(tables.sync().check(tables.follow())).isEmpty();
        tables.stepped(tables.follow()).load().close();

        tables.put("1", "{'photo':'john'}");
        assertThat(tables.sync().check(tables.follow()))
                .singleElement()
                .asString()
                .contains("photo", "base64");
        tables.put("1", "{'scan':1}");
        assertThatThrownBy(() -> tables.repair(tables.follow()))
                .hasMessageContainingAll("column scan", "unsupported type oid");
    }

    /** Creates what a follower of release 0.8 has stored once its table was up to date. */
    private void followedByRelease08(String columnsDigest, String rows) throws Exception {
        Follow follow = tables.follow();
        String identity = UUID.randomUUID().toString();
        tables.database().executeAsAdministrator(TableSync.ddl(follow));
        tables.execute(
                "INSERT INTO copies VALUES " + rows,
                "INSERT INTO kv_bookmarks (name, subject, identity, revision, definition) VALUES ('%s', 'copies', '%s', %d, '%s')"
                        .formatted(
                                follow.name(),
                                identity,
                                StoreCalls.revision(fixture.db(), tables.prefix()),
                                Digests.of(tables.prefix(), 16) + columnsDigest));
        fixture.db().put(JobKeys.followerKey(follow.name()), identity);
    }

    @Test
    void an_upgraded_follower_keeps_own_columns_and_the_definition_that_release_0_8_expects() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        tables.put("2", "{}");
        followedByRelease08(COPIES_DIGEST, "(1, 1, 5, 5000), (2, NULL, 6, 6000)");
        tables.put("1", "{}");

        tables.stepped(tables.follow())
                .until(() -> assertThat(tables.database().rows("SELECT n FROM copies"))
                        .containsOnly("null"));

        assertThat(tables.database().rows("SELECT definition FROM kv_bookmarks").getFirst())
                .endsWith(COPIES_DIGEST);
        assertEqual(tables.repair(tables.follow()), 2);
        assertThat(tables.copies()).containsExactly("1|null|5|5000", "2|null|6|6000");
    }

    @Test
    void an_upgraded_follower_blocks_on_a_column_that_both_values_and_the_application_fill() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1,'own':1}");
        tables.put("2", "{'n':2}");
        followedByRelease08(COPIES_DIGEST, "(1, 1, 1, 0), (2, 2, 6, 0)");

        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column own ");
        String problem = tables.stepped(tables.follow()).blocked();
        assertThat(problem).contains("column own ", "setting columns");
        assertThat(tables.sync().check(tables.follow())).containsExactly(problem);

        assertEqual(tables.repair(tables.follow().columns("n")), 2);
        assertThat(tables.copies()).containsExactly("1|1|1|0", "2|2|6|0");
    }

    @Test
    void an_upgrade_during_a_load_accepts_the_rows_that_the_load_has_not_reached() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1,'own':1}");
        tables.put("2", "{'n':2,'own':2}");
        tables.put("2", "{'n':2}");
        tables.put("3", "{'n':4}");
        followedByRelease08(COPIES_DIGEST, "(1, 1, 1, 0), (2, 2, 2, 0), (3, 3, 3, 0)");
        tables.execute("UPDATE kv_bookmarks SET revision = -revision");

        tables.stepped(tables.follow()).load();

        assertThat(tables.copies()).containsExactly("1|1|1|0", "2|2|null|0", "3|4|null|0");
    }

    @Test
    void an_upgrade_behind_the_history_accepts_a_changed_key_and_names_its_doubt_about_another() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'own':1}");
        tables.put("2", "{'own':2}");
        tables.put("3", "{}");
        followedByRelease08(COPIES_DIGEST, "(1, NULL, 1, 0), (2, NULL, 2, 0), (3, NULL, 3, 0)");
        tables.put("2", "{}");
        tables.put("1", "{'own':1}");
        fixture.db().admin().compact(StoreCalls.revision(fixture.db(), tables.prefix()));
        SteppedJob follower = tables.stepped(tables.follow());

        assertThat(follower.blocked()).contains("column own ", tables.prefix() + "3", "compacted or restored");

        tables.execute("UPDATE copies SET own = NULL WHERE id = 3");
        follower.until(
                () -> assertThat(tables.copies()).containsExactly("1|null|1|0", "2|null|null|0", "3|null|null|0"));
    }

    @Test
    void after_a_rollback_deleting_the_list_finds_the_columns_that_release_0_8_has_filled() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{}");
        tables.stepped(tables.follow()).load().close();
        tables.put("1", "{'n':1}");
        tables.execute(
                "UPDATE copies SET n = 1",
                "UPDATE kv_bookmarks SET revision = " + StoreCalls.revision(fixture.db(), tables.prefix()));
        tables.put("1", "{}");

        fixture.db().delete(JobKeys.filledKey(tables.follow().name()));

        tables.stepped(tables.follow()).until(() -> assertThat(tables.copies()).containsExactly("1|null|null|0"));
    }

    @Test
    void a_number_that_release_0_8_has_rounded_is_reported_but_blocks_only_a_load() throws Exception {
        tables = SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, ratio FLOAT8)");
        tables.put("1", "{'ratio':0.12345678901234567890123}");
        followedByRelease08("fbf689db7f9203d013822c3f1fdb3051", "(1, 0.12345678901234568)");
        AtomicLong nanos = new AtomicLong();
        SteppedJob follower = SteppedJob.of(fixture, tables.follow(), Duration.ZERO, nanos::get);

        follower.until(() -> {
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            assertThat(follower.notes()).singleElement().asString().contains("rounded", "ratio");
        });

        assertThat(tables.verify(tables.follow()).different()).isOne();
        assertThatThrownBy(() -> tables.repair(tables.follow())).hasMessageContaining("column ratio");
    }
}
