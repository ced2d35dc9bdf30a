package io.ratiskv.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.recipes.JdbcFence;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.sync.internal.state.JobKeys;
import java.io.ByteArrayOutputStream;
import java.sql.Connection;
import java.util.List;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which tables and columns of a target belong to the follower of a set, and which to the application. */
final class SetOwnershipIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void the_takeover_of_an_empty_table_after_the_first_load_is_logged_once() throws Exception {
        ByteArrayOutputStream log = new ByteArrayOutputStream();
        StreamHandler handler = new StreamHandler(log, new SimpleFormatter());
        Logger logger = Logger.getLogger("io.ratiskv.sync");
        logger.addHandler(handler);
        try {
            SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
            set.both("CREATE TABLE audit (id INT PRIMARY KEY)").copyAfterMigration();
            set.commit("INSERT INTO audit VALUES (1)");
            set.copyAfterMigration();
        } finally {
            logger.removeHandler(handler);
            handler.close();
        }

        assertThat(log.toString(UTF_8).lines().filter(line -> line.contains("takes over table")))
                .singleElement()
                .asString()
                .contains("audit", "exclude it");
    }

    @Test
    void an_own_table_is_not_taken_over_because_the_source_has_its_ids() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute(
                "CREATE TABLE settings (id INT PRIMARY KEY, payload TEXT)", "INSERT INTO settings VALUES (1, 'own')");
        set.commit("CREATE TABLE settings (id INT PRIMARY KEY)", "INSERT INTO settings VALUES (1), (2)");
        assertThat(set.rejection()).contains("settings has rows that follower");

        set.target.execute("ALTER TABLE settings DROP payload");
        set.commit("ALTER TABLE settings ADD v TEXT");
        assertThat(set.following(same -> same).rejection()).contains("settings has rows that follower");
        assertThat(set.target.count("settings")).isEqualTo(1);
    }

    @Test
    void an_own_table_is_not_taken_for_a_renamed_one_because_a_dropped_table_had_its_ids() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE flags (id INT PRIMARY KEY)", "INSERT INTO flags VALUES (100)");

        set.both("DROP TABLE items").commit("CREATE TABLE flags (id INT PRIMARY KEY)");

        assertThat(set.rejection()).contains("flags has rows that follower");
        assertThat(set.target.count("flags")).isEqualTo(1);
    }

    @Test
    void an_own_table_is_not_taken_for_a_renamed_one_that_still_exists() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE archive (LIKE items INCLUDING ALL)", "INSERT INTO archive TABLE items");

        set.following(follow -> follow.exclude("items")).commit("CREATE TABLE archive (LIKE items INCLUDING ALL)");

        assertThat(set.rejection()).contains("archive has rows that follower");
        assertThat(set.target.count("archive")).isEqualTo(3);
    }

    @Test
    void an_own_table_with_the_name_of_a_dropped_copy_is_not_overwritten() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        String create = "CREATE TABLE jobs (id INT PRIMARY KEY)";
        set.both(create).copy().both("DROP TABLE jobs").copy();
        assertThat(filledTables(set)).doesNotContain("jobs");

        set.resume();
        set.both(create).copy().source.execute("DROP TABLE jobs");
        set.resume();
        set.copyAfterMigration();
        set.target.execute("DROP TABLE jobs", create, "INSERT INTO jobs VALUES (1)");
        set.commit(create);

        assertThat(set.rejection()).contains("jobs has rows that follower");
        assertThat(set.target.count("jobs")).isEqualTo(1);
    }

    @Test
    void a_follower_whose_settings_name_a_dropped_table_is_told_to_remove_it() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        FollowSet whole = set.followSet();

        set.source.execute("DROP TABLE items");

        String remedy = "remove the table from the follower's settings";
        assertThat(set.rejection()).doesNotContain(remedy);
        assertThat(set.following(any -> whole.excludeColumns("items", "price")).rejection())
                .contains(remedy);
        assertThat(set.following(any -> whole.tables("customers", "items")).rejection())
                .contains(remedy);
        set.following(any -> whole.tables("customers")).copy().assertEqual(List.of("customers"));
    }

    @Test
    void a_dropped_column_does_not_block_a_follower_that_excludes_it() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.following(follow -> follow.excludeColumns("items", "pri*")).copy();
        set.target.execute("UPDATE items SET price = 77");

        set.commit("ALTER TABLE items DROP price", "DELETE FROM items WHERE id = 100");
        set.copy();

        assertThat(set.target.count("items WHERE price = 77")).isEqualTo(2);
    }

    @Test
    void columns_of_the_target_that_exchange_their_names_are_written_again() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.both("CREATE TABLE pairs (id INT PRIMARY KEY, a TEXT, b TEXT)", "INSERT INTO pairs VALUES (1, 'A', 'B')");
        String[] exchange = {
            "ALTER TABLE pairs RENAME a TO t", "ALTER TABLE pairs RENAME b TO a", "ALTER TABLE pairs RENAME t TO b"
        };
        set.copy().commit(exchange);

        set.copy().target.execute(exchange);

        assertThat(set.copy().target.rows("SELECT a, b FROM pairs")).containsExactly("B|A");
    }

    @Test
    void the_remedies_for_a_key_column_are_possible() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE codes (id INT PRIMARY KEY)");

        set.commit("CREATE TABLE codes (code BYTEA PRIMARY KEY)");
        assertThat(set.rejection()).contains("rename it here too");
        set.target.execute("ALTER TABLE codes RENAME id TO code");

        assertThat(set.following(same -> same).rejection())
                .contains("use a type like")
                .doesNotContain("exclude-columns");
    }

    @Test
    void a_repair_takes_over_a_later_table_only_if_it_is_named() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL).both("CREATE TABLE audit (id INT PRIMARY KEY)");
        set.target.execute("INSERT INTO audit VALUES (1)");
        set.relay();

        assertThatThrownBy(() -> set.sync.repair(set.followSet(), compared -> {}))
                .hasMessageContaining("--take-over audit");
        assertThatThrownBy(() -> set.sync.takeOver(set.followSet(), List.of("adit"), compared -> {}))
                .hasMessageContaining("does not follow a table adit");
        assertThat(set.target.count("audit")).isEqualTo(1);

        set.sync.takeOver(set.followSet(), List.of("audit"), compared -> {});
        assertThat(set.target.count("audit")).isZero();
    }

    @Test
    void an_own_table_that_was_empty_when_the_source_gained_its_name_keeps_later_rows() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE memos (id INT PRIMARY KEY, mine TEXT)");
        set.commit("CREATE TABLE memos (id INT PRIMARY KEY)", "INSERT INTO memos VALUES (1)");
        set.copy().commit("DELETE FROM memos");
        set.relay();
        set.sync.repair(set.followSet(), compared -> {});

        set.target.execute("INSERT INTO memos VALUES (2, 'mine')");
        assertThatThrownBy(() -> set.sync.repair(set.followSet(), compared -> {}))
                .hasMessageContaining("--take-over memos");
        assertThat(set.target.rows("SELECT id FROM memos")).containsExactly("2");

        set.sync.takeOver(set.followSet(), List.of("memos"), compared -> {});
        set.target.execute("INSERT INTO memos VALUES (3, 'stray')");
        set.sync.repair(set.followSet(), compared -> {});
        assertThat(set.target.count("memos")).isZero();
    }

    @Test
    void a_table_that_both_sides_have_created_again_keeps_its_own_rows() throws Exception {
        String create = "CREATE TABLE vouchers (id INT PRIMARY KEY)";
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL).both(create).copy();

        set.both("DROP TABLE vouchers", create).target.execute("INSERT INTO vouchers VALUES (88)");
        set.source.execute("INSERT INTO vouchers VALUES (2)");
        set.resume();

        assertThat(set.rejection()).contains("--take-over vouchers");
        assertThat(set.target.rows("SELECT id FROM vouchers")).containsExactly("88");
        set.sync.takeOver(set.followSet(), List.of("vouchers"), compared -> {});
        set.assertEqual(List.of("vouchers"));

        set.both("DROP TABLE vouchers", create).target.execute("ALTER TABLE vouchers ADD mine TEXT");
        set.resume();
        set.copyAfterMigration().target.execute("INSERT INTO vouchers VALUES (99, 'mine')");
        assertThatThrownBy(() -> set.sync.repair(set.followSet(), compared -> {}))
                .hasMessageContaining("--take-over vouchers");
    }

    @Test
    void inboxes_and_fences_are_skipped_unless_they_are_named_or_already_followed() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        FollowSet whole = set.followSet();
        for (TestDatabase database : List.of(set.source, set.target)) {
            try (Connection connection = database.begin()) {
                JdbcInbox.inTable("inbox").createTable(connection);
                JdbcFence.inTable("fences").createTable(connection);
                connection.commit();
            }
        }
        set.target.execute("INSERT INTO inbox VALUES ('own', 'done', NULL, 1)");
        set.commit("INSERT INTO fences VALUES ('stock', 1)");
        set.copy().sync.repair(whole, compared -> {});
        assertThat(set.target.count("inbox")).isEqualTo(1);
        assertThat(set.target.count("fences")).isZero();

        set.following(any -> whole.toTable("fences", "fences")).copy().commit("UPDATE fences SET newest = 2");
        set.following(any -> whole).copy().assertEqual(List.of("fences"));

        set.target.execute("DROP TABLE fences");
        assertThat(set.rejection()).contains("to-tables: {fences: fences}");
    }

    private String filledTables(SyncedSet set) {
        return fixture.db()
                .get(JobKeys.tablesKey(set.target.name()))
                .orElseThrow()
                .valueText();
    }
}
