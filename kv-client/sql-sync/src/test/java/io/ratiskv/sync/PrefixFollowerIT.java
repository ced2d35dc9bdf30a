package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.sync.internal.capture.SourceLookup;
import io.ratiskv.sync.internal.follow.FieldMapping;
import io.ratiskv.sync.internal.follow.prefix.FilledColumns;
import io.ratiskv.sync.internal.follow.prefix.TargetTable;
import io.ratiskv.sync.internal.job.SetupChecks;
import io.ratiskv.sync.internal.row.FieldNotes;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.state.JobKeys;
import io.ratiskv.sync.internal.state.StoreCalls;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower of a prefix that an application writes. */
final class PrefixFollowerIT {
    private static final String COPIES = "CREATE TABLE copies (id INT PRIMARY KEY, n INT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @OnEachDialect
    void fields_go_to_the_columns_of_their_name_and_other_columns_get_their_default(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (id INT PRIMARY KEY, n INT DEFAULT 7, m INT,"
                        + " twice INT GENERATED ALWAYS AS (2 * n) STORED)");
        tables.put("1", "{'N':1,'m':2,'unknown':3}");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        assertThat(tables.copies()).containsExactly("1|1|2|2");

        tables.put("1", "{}");

        follower.until(() -> assertThat(tables.copies()).containsExactly("1|7|null|14"));
    }

    @Test
    void columns_that_are_not_listed_keep_their_values() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY, n INT, own INT)");
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow().columns("n")).load();
        tables.execute("UPDATE copies SET own = 5");

        tables.put("1", "{'n':2,'own':0}");

        follower.until(() -> assertThat(tables.copies()).containsExactly("1|2|5"));
    }

    @Test
    void a_new_column_gets_its_values_whichever_side_has_it_first() throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                Engine.MARIADB,
                COPIES,
                "CREATE TABLE items (id INT PRIMARY KEY, n INT)",
                "INSERT INTO items VALUES (1, 0)");
        SteppedJob capture = tables.stepped(tables.capture()).drain();
        SteppedJob follower = tables.stepped(tables.follow()).load();

        tables.execute("ALTER TABLE items ADD a INT DEFAULT 1", "UPDATE items SET n = 1");
        capture.inspect().drain();
        follower.until(() -> assertThat(tables.copies()).containsExactly("1|1"));
        tables.execute("ALTER TABLE copies ADD a INT, ADD b INT");
        follower.inspect().load();
        assertThat(tables.copies()).containsExactly("1|1|1|null");

        tables.execute("ALTER TABLE items ADD b INT DEFAULT 2");
        capture.inspect().drain();
        follower.until(() -> assertThat(tables.copies()).containsExactly("1|1|1|2"));

        tables.execute("ALTER TABLE copies DROP n, RENAME COLUMN a TO c, MODIFY b DECIMAL(3, 1)");
        follower.inspect().load();
        assertThat(tables.copies()).containsExactly("1|1|2.0");
    }

    @Test
    void a_load_starts_again_if_another_process_finds_a_new_column_at_the_same_revision() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1,'m':2}");
        SteppedJob first = tables.stepped(tables.follow());
        first.until(() -> assertThat(tables.copies()).containsExactly("1|1"));

        tables.execute("ALTER TABLE copies ADD m INT");
        tables.execute("UPDATE kv_bookmarks SET definition = '" + definition(tables) + "'");
        first.inspect().load();

        assertThat(tables.copies()).containsExactly("1|1|2");
    }

    private String definition(SyncedTables tables) throws SQLException {
        FieldMapping.Rules rules =
                new FieldMapping.Rules(tables.follow().settings(), Optional.empty(), new FieldNotes());
        SourceLookup.Source source = new SourceLookup.Source(SourceLookup.Writer.NO_CAPTURE, Optional.empty());
        return new Database(tables.database().pool())
                .transaction(session ->
                        TargetTable.read(session, rules, source, new FilledColumns(fixture.db(), rules.settings())))
                .definition();
    }

    @Test
    void a_follower_reapplies_commits_that_its_database_loses_during_or_after_a_load() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        String restore = "UPDATE kv_bookmarks b SET revision = o.revision, moved_us = o.moved_us FROM backup o";
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow());
        follower.step();
        tables.execute("CREATE TABLE backup AS SELECT * FROM kv_bookmarks");
        follower.until(() -> assertThat(tables.copies()).hasSize(1));

        tables.execute("DELETE FROM copies", restore);
        follower.load();
        assertThat(tables.copies()).containsExactly("1|1");

        tables.execute("DROP TABLE backup", "CREATE TABLE backup AS SELECT * FROM kv_bookmarks");
        tables.put("2", "{'n':2}");
        follower.until(() -> assertThat(tables.copies()).hasSize(2));
        tables.execute("DELETE FROM copies WHERE id = 2", restore);
        tables.put("3", "{'n':3}");
        follower.until(() -> assertThat(tables.copies()).hasSize(3));
    }

    @Test
    void a_table_that_was_created_again_is_loaded() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow()).load();

        tables.execute("DROP TABLE copies", COPIES);
        follower.inspect().load();

        assertThat(tables.copies()).containsExactly("1|1");
    }

    @Test
    void a_follower_loads_again_if_the_history_since_its_position_or_its_load_is_compacted() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow());
        follower.step();
        tables.put("2", "{'n':2}");
        compact(tables);
        follower.load().close();
        assertThat(tables.copies()).containsExactly("1|1", "2|2");

        tables.delete("1");
        tables.put("3", "{'n':3}");
        compact(tables);

        assertThat(tables.verify(tables.follow()).incomplete().orElse("")).contains("behind the store's history");
        follower.until(() -> assertThat(tables.copies()).containsExactly("2|2", "3|3"));
    }

    private void compact(SyncedTables tables) {
        fixture.db().admin().compact(StoreCalls.revision(fixture.db(), tables.prefix()));
    }

    @OnEachServer
    void a_value_that_does_not_fit_its_column_blocks_the_follower_until_the_value_changes(Engine engine)
            throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (id INT PRIMARY KEY, small SMALLINT, price DECIMAL(4, 1), code CHAR(3), day DATE,"
                        + " seen TIME(0), ratio DOUBLE PRECISION, needed INT NOT NULL DEFAULT 0, doc "
                        + (engine.isPostgres() ? "JSONB" : "JSON") + ")");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        List<String> fields = new ArrayList<>(List.of(
                "small':40000",
                "small':1.5",
                "price':'1.25'",
                "price':1000",
                "code':'long'",
                "code':'a '",
                "day':'2026-02-30'",
                "seen':'10:00:00.5'",
                "ratio':9007199254740993",
                "needed':null",
                "doc':'{'"));
        fields.addAll(
                engine.isPostgres()
                        ? List.of("code':'\\u0000'", "day':'0000-00-00'", "doc':'{\\'a\\':1,\\'a\\':2}'")
                        : List.of("ratio':'NaN'", "day':'infinity'"));

        for (String field : fields) {
            tables.put("1", "{'" + field + "}");
            assertThatThrownBy(() -> tables.repair(tables.follow()), field)
                    .isInstanceOf(SyncException.class)
                    .hasMessageContaining("key " + tables.prefix() + "1")
                    .hasMessageContaining(field.substring(0, field.indexOf('\'')));
        }

        assertThat(tables.copies()).isEmpty();
        assertThat(follower.inspect().blocked()).contains("key " + tables.prefix() + "1");
        tables.put("1", "{'small':1}");
        follower.load();
        assertThat(tables.database().rows("SELECT small FROM copies")).containsExactly("1");
    }

    @Test
    void a_blocked_follower_applies_nothing_until_the_value_or_the_column_changes() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        SteppedJob follower = tables.stepped(tables.follow()).load();

        tables.put("1", "{'n':'many'}");
        tables.put("2", "{'n':2}");
        assertThat(follower.blocked()).contains("column n");
        assertThat(follower.blocked()).contains("column n");
        assertThat(tables.copies()).isEmpty();
        tables.put("1", "{'n':1}");
        follower.load();
        assertThat(tables.copies()).containsExactly("1|1", "2|2");

        tables.put("1", "{'n':5000000000}");
        assertThat(follower.blocked()).contains("out of range");
        tables.execute("ALTER TABLE copies ALTER n TYPE BIGINT");
        follower.load();
        assertThat(tables.copies()).containsExactly("1|5000000000", "2|2");
    }

    @OnEachDialect
    void a_key_that_the_table_cannot_hold_blocks_until_it_is_deleted(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (day DATE, name VARCHAR(5)"
                        + (engine.isPostgres() ? "" : " CHARACTER SET latin1 COLLATE latin1_bin")
                        + ", PRIMARY KEY (day, name))");
        tables.put("2026-01-01/a", "{}");
        SteppedJob follower = tables.stepped(tables.follow()).load();
        List<String> keys =
                List.of("2026-02-30/a", "2026-01-01", engine.isPostgres() ? "0000-00-00/a" : "2026-01-01/😀");

        keys.forEach(key -> tables.put(key, "{}"));
        assertThat(follower.blocked()).contains("key " + tables.prefix(), "cannot be written");
        keys.forEach(tables::delete);
        tables.delete("2026-01-01/a");
        tables.put("2026-01-02/b", "{}");
        follower.load();
        assertThat(tables.copies()).containsExactly("2026-01-02|b");

        for (String key : keys) {
            tables.put(key, "{}");
            assertThatThrownBy(() -> tables.repair(tables.follow()))
                    .hasMessageContaining("key " + tables.prefix() + key + " cannot be written");
            tables.delete(key);
        }
    }

    @OnEachServer
    void tables_whose_constraints_depend_on_the_order_of_changes_are_refused(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE indexed (id INT PRIMARY KEY, n INT, CONSTRAINT by_n UNIQUE (n))",
                "CREATE TABLE parent (id INT PRIMARY KEY)",
                "CREATE TABLE child (id INT PRIMARY KEY, CONSTRAINT link FOREIGN KEY (id) REFERENCES parent (id))",
                "CREATE TABLE keyless (id INT)");

        Map.of("indexed", "unique index by_n", "parent", "link", "child", "link", "keyless", "no primary key")
                .forEach((table, problem) -> assertThat(
                                tables.stepped(tables.follow().toTable(table)).blocked())
                        .contains(table, problem));
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void a_folding_collation_is_refused_with_a_remedy_that_works(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, engine, "CREATE TABLE copies (id VARCHAR(9) PRIMARY KEY)");
        List.of("e", "E", "é", "e ").forEach(key -> tables.put(key, "{}"));
        SteppedJob follower = tables.stepped(tables.follow());

        String problem = follower.blocked();
        tables.execute(problem.substring(problem.indexOf("ALTER TABLE")));
        follower.load();

        assertThat(tables.copies()).containsExactlyInAnyOrder("e", "E", "é", "e ");
    }

    @Test
    void rows_that_do_not_come_from_the_prefix_are_replaced_only_by_a_repair() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES, "INSERT INTO copies VALUES (9, 9)");
        tables.put("1", "{'n':1}");
        SteppedJob follower = tables.stepped(tables.follow());
        assertThat(tables.sync().check(tables.follow()))
                .singleElement()
                .asString()
                .contains("kvctl sync repair");
        assertThat(follower.blocked()).contains("has rows that do not come from the prefix");
        assertThat(tables.copies()).containsExactly("9|9");
        assertEqual(tables.repair(tables.follow()), 1);
        follower.load().close();

        Follow moved = tables.follow().prefix("other/" + tables.prefix());
        assertThat(tables.stepped(moved).blocked()).contains("has rows that do not come from the prefix");

        fixture.db().delete(JobKeys.followerKey(moved.name()));
        assertThat(follower.blocked()).contains("this cluster does not know follower");
        assertThat(tables.copies()).containsExactly("1|1");
    }

    @Test
    void a_repair_that_refuses_foreign_rows_corrects_only_a_table_that_the_follower_has_filled() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES, "INSERT INTO copies VALUES (9, 9)");
        tables.put("1", "{'n':1}");
        assertThatThrownBy(() -> repairOwn(tables, tables.follow()))
                .hasMessageContaining(
                        "'kvctl sync repair FILE " + tables.follow().name() + "'");
        assertThat(tables.copies()).containsExactly("9|9");

        tables.execute("DELETE FROM copies");
        assertEqual(repairOwn(tables, tables.follow()), 1);
        tables.execute("INSERT INTO copies VALUES (9, 9)");
        assertEqual(repairOwn(tables, tables.follow()), 1);

        assertThatThrownBy(() -> repairOwn(tables, tables.follow().prefix("other/" + tables.prefix())))
                .hasMessageContaining("do not come from the prefix");
        fixture.db().delete(JobKeys.followerKey(tables.follow().name()));
        assertThatThrownBy(() -> repairOwn(tables, tables.follow())).hasMessageContaining("does not know follower");
        assertThat(tables.copies()).containsExactly("1|1");
    }

    private static Differences repairOwn(SyncedTables tables, Follow follow) throws Exception {
        return tables.sync().repair(follow, TableSync.ForeignRows.REFUSE, compared -> {});
    }

    @Test
    void check_names_the_value_that_blocks_a_running_follower() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        // A check tries the first keys itself.
        for (int id = 1; id <= SetupChecks.SAMPLES_MAX; id++) {
            tables.put(String.valueOf(-id), "{}");
        }
        tables.put("1", "{'n':'many'}");
        tables.sync().run(tables.follow());

        SyncFixture.eventually(() -> assertThat(tables.sync().check(tables.follow()))
                .singleElement()
                .asString()
                .contains("was blocked", "key " + tables.prefix() + "1", "column n"));

        tables.put("1", "{'n':1}");
        SyncFixture.eventually(
                () -> assertThat(tables.sync().check(tables.follow())).isEmpty());
    }

    @Test
    void an_incomplete_verification_does_not_clear_the_differences_of_an_earlier_one() throws Exception {
        SyncedTables tables = SyncedTables.on(fixture, Engine.POSTGRESQL, COPIES);
        tables.put("1", "{'n':1}");
        tables.repair(tables.follow());
        tables.execute("UPDATE copies SET n = 2");
        assertThat(tables.verify(tables.follow()).different()).isEqualTo(1);

        tables.execute("ALTER TABLE copies ADD m INT");
        assertThat(tables.verify(tables.follow()).incomplete()).isPresent();
        assertThat(tables.sync().status(tables.follow()).differences()).hasValue(1);

        tables.repair(tables.follow());
        assertThat(tables.sync().status(tables.follow()).differences()).hasValue(0);
    }

    @Test
    void a_key_in_another_order_than_the_sources_blocks_instead_of_swapping_values() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE copies (a INT, b INT, PRIMARY KEY (b, a))");
        tables.put("1/2", "{'a':1,'b':2}");

        assertThat(tables.stepped(tables.follow()).blocked()).contains("the source's order");

        assertEqual(tables.repair(tables.follow().key("a", "b")), 1);
        assertThat(tables.copies()).containsExactly("1|2");
    }

    @Test
    void a_deferrable_primary_key_is_refused() throws Exception {
        SyncedTables tables =
                SyncedTables.on(fixture, Engine.POSTGRESQL, "CREATE TABLE copies (id INT PRIMARY KEY DEFERRABLE)");

        assertThat(tables.sync().check(tables.follow()))
                .singleElement()
                .asString()
                .contains("deferrable primary key");
    }

    @OnEachDialect
    void a_primary_key_that_the_database_would_generate_gets_the_value_of_the_key(Engine engine) throws Exception {
        SyncedTables tables = SyncedTables.on(
                fixture,
                engine,
                "CREATE TABLE copies (id INT "
                        + (engine.isPostgres() ? "GENERATED ALWAYS AS IDENTITY" : "AUTO_INCREMENT")
                        + " PRIMARY KEY, n INT)");
        tables.put("0", "{'n':1}");

        assertThat(tables.sync().check(tables.follow())).isEmpty();
        assertEqual(tables.repair(tables.follow()), 1);
        assertThat(tables.copies()).containsExactly("0|1");
    }
}
