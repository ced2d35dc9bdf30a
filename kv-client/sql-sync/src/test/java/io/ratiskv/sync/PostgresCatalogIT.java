package io.ratiskv.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.row.RowKeys;
import io.ratiskv.sync.internal.set.SchemaCatalog;
import io.ratiskv.sync.internal.sql.Database;
import io.ratiskv.sync.internal.sql.Session;
import io.ratiskv.sync.internal.sql.TableInfo;
import io.ratiskv.sync.internal.sql.TableName;
import java.sql.SQLException;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the definition of a table on PostgreSQL takes from its types, its parents and the user. */
final class PostgresCatalogIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void a_cached_definition_follows_the_changes_of_other_objects() throws Exception {
        TestDatabase source = fixture.database(Engine.POSTGRESQL);
        String other = source.name() + "_other";
        source.executeAsAdministrator(List.of("CREATE SCHEMA " + other + " AUTHORIZATION " + source.name()));
        source.execute(
                "CREATE TYPE mood AS ENUM ('good')",
                "CREATE TABLE " + other + ".customers (id INT PRIMARY KEY)",
                "CREATE TABLE notes (id INT)",
                "CREATE VIEW totals AS SELECT 1 AS n",
                "CREATE TABLE orders (id INT PRIMARY KEY, customer INT REFERENCES " + other + ".customers,"
                        + " state mood, note notes, history totals[])",
                "ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
        Database database = new Database(source.pool());
        SchemaCatalog catalog = new SchemaCatalog("");
        String own = source.name() + ".";
        SoftAssertions softly = new SoftAssertions();

        for (String change : List.of(
                "ALTER TABLE " + other + ".customers RENAME TO clients",
                "ALTER TABLE " + other + ".clients RENAME id TO code",
                "ALTER TYPE " + own + "mood RENAME TO feeling",
                "ALTER TYPE " + own + "feeling SET SCHEMA " + other,
                "ALTER SCHEMA " + other + " RENAME TO " + other + "2",
                "ALTER TABLE " + own + "notes ADD body TEXT",
                "CREATE OR REPLACE VIEW " + own + "totals AS SELECT 1 AS n, 2 AS m",
                "ALTER ROLE " + source.name() + " BYPASSRLS")) {
            SchemaCatalog.Table before = orders(database, catalog);
            SchemaCatalog.Version version = catalog.version("orders"::equals);
            assertThat(database.transaction(version::isCurrent)).isTrue();

            source.executeAsAdministrator(List.of(change));

            softly.assertThat(database.transaction(version::isCurrent))
                    .as(change)
                    .isFalse();
            softly.assertThat(orders(database, catalog))
                    .as(change)
                    .isNotEqualTo(before)
                    .isEqualTo(orders(database, new SchemaCatalog("")));
        }
        source.execute("DROP SCHEMA " + other + "2 CASCADE");
        softly.assertAll();
    }

    private static SchemaCatalog.Table orders(Database database, SchemaCatalog catalog) throws SQLException {
        return database.transaction(session -> {
            catalog.refresh(session);
            return catalog.table(session, "orders");
        });
    }

    @Test
    void a_cached_statement_survives_a_type_that_is_replaced_under_its_name() throws Exception {
        TestDatabase target = fixture.database(Engine.POSTGRESQL);
        target.execute("CREATE TYPE mood AS ENUM ('good', 'bad')", "CREATE TABLE items (state mood)");
        Database database = new Database(target.newPool(config -> config.setMaximumPoolSize(1)));
        Database.Action insert = session -> session.update(
                "INSERT INTO items VALUES (?)",
                new Session.Value(items(session, target).columns().get(0), "good"));
        for (int i = 0; i < 10; i++) {
            database.update(insert);
        }

        target.execute(
                "ALTER TYPE mood RENAME TO former",
                "CREATE TYPE mood AS ENUM ('good')",
                "ALTER TABLE items ALTER state TYPE mood USING state::text::mood",
                "DROP TYPE former");
        database.update(insert);

        assertThat(target.count("items")).isEqualTo(11);
    }

    @Test
    void only_bit_strings_are_refused_in_a_key_and_not_types_with_a_similar_name() throws Exception {
        TestDatabase source = fixture.database(Engine.POSTGRESQL);
        source.execute(
                "CREATE TYPE bitrate AS ENUM ('low')",
                "CREATE DOMAIN bitcoin AS text",
                "CREATE TABLE items (rate bitrate, address bitcoin, flags bit(3), PRIMARY KEY (rate, address, flags))");

        List<String> defects = new Database(source.pool())
                .transaction(session -> RowKeys.defects(session.dialect(), items(session, source)));

        assertThat(defects).singleElement().asString().contains("column flags");
    }

    private static TableInfo items(Session session, TestDatabase database) throws SQLException {
        return session.dialect()
                .describe(session, new TableName(database.name(), "items"))
                .orElseThrow();
    }

    @Test
    void a_reference_to_a_large_object_is_refused_until_it_is_excluded() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE DOMAIN lo AS oid", "CREATE TABLE documents (id INT PRIMARY KEY, content oid, scan lo)");
        set.commit("INSERT INTO documents VALUES (1, lo_from_bytea(0, 'a'), NULL)");

        assertThat(String.join("\n", set.sync.check(set.captureSet())))
                .contains("unsupported type oid", "unsupported type lo", "exclude-columns");

        set.capturing(capture -> capture.excludeColumns("documents", "content", "scan"))
                .copy();
        assertThat(set.target.rows("SELECT id, content FROM documents")).containsExactly("1|null");
    }

    @Test
    void a_type_that_contains_object_ids_is_copied_with_a_note() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both(
                        "CREATE DOMAIN lo AS oid",
                        "CREATE DOMAIN scan AS lo",
                        "CREATE DOMAIN album AS oid[]",
                        "CREATE TYPE attachment AS (name TEXT, content oid)",
                        "CREATE TABLE documents (id INT PRIMARY KEY, pages oid[], photos album, scans lo[], cover scan,"
                                + " extra attachment, sizes INT[])");
        set.commit("INSERT INTO documents (id, pages, sizes) VALUES (1, ARRAY[lo_from_bytea(0, 'a')], '{1}')");
        String[] references = {"pages", "photos", "scans", "cover", "extra"};

        Readiness capture = set.sync.check(set.captureSet(), List.of());
        assertThat(capture.problems()).isEmpty();
        assertThat(String.join("\n", capture.notes())).contains(references).doesNotContain("sizes");
        set.copy().assertEqual(List.of("documents"));

        set.target.execute("CREATE TABLE plain (LIKE documents INCLUDING ALL)");
        fixture.db().put(set.target.name() + "/1", "{\"id\":1,\"pages\":\"{7,8}\"}");
        Follow follow = Follow.of(set.target.name() + "_plain", set.target.pool())
                .prefix(set.target.name() + "/")
                .toTable("plain");
        SteppedJob plain = SteppedJob.of(fixture, follow).load();
        assertThat(set.target.rows("SELECT CAST(pages AS text) FROM plain")).containsExactly("{7,8}");
        for (SteppedJob follower : List.of(plain, set.follower())) {
            assertThat(String.join("\n", follower.notes()))
                    .contains("object ids")
                    .contains(references)
                    .doesNotContain("sizes");
        }
    }
}
