package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Range;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.follow.SetFollower;
import io.ratiskv.sync.internal.state.JobKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The tables of a set, and their migrations. */
final class SetSchemaIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @OnEachDialect
    void a_new_table_is_picked_up_or_reported_without_stopping_the_others(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        String create = "CREATE TABLE tags (name VARCHAR(9) NOT NULL UNIQUE, n INT)";
        set.source.execute(create, "INSERT INTO tags VALUES ('a', 1)", "CREATE TABLE logs (line TEXT)");
        set.commit("UPDATE orders SET total = 7");

        set.copyAfterMigration().assertEqual(SHOP_TABLES);
        assertThat(set.captureNotes()).singleElement().asString().contains("logs", "neither a primary key");
        assertThat(set.follower().notes()).singleElement().asString().contains("tags is not followed");

        set.target.execute(create);
        set.copyAfterMigration();
        set.commit("UPDATE tags SET name = 'b'");
        set.copy().assertEqual(List.of("tags"));
    }

    @OnEachDialect
    void a_migration_of_keys_and_children_does_not_fail_the_writes_of_the_application(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);

        set.both("ALTER TABLE items RENAME COLUMN id TO code");
        set.commit(
                "UPDATE items SET price = 5",
                "INSERT INTO orders VALUES (11, 1, 0)",
                "DELETE FROM orders WHERE id = 11");
        set.copy().assertEqual(SHOP_TABLES);

        set.both("DROP TABLE items");
        set.commit("DELETE FROM orders");
        set.copy().assertEqual(List.of("customers", "orders"));
        assertThat(set.captureNotes()).anyMatch(note -> note.contains("items no longer exists"));
        set.capturing(capture -> capture.exclude("it*s")).copyAfterMigration();
        set.assertEqual(List.of("customers", "orders"));
        assertThat(fixture.db()
                        .range(Range.prefix("tables/" + set.source.name() + "/items/"))
                        .entries())
                .isEmpty();
    }

    @Test
    void a_new_table_of_the_source_does_not_replace_one_that_the_target_uses() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL).both("CREATE TABLE audit (id INT PRIMARY KEY)");
        set.target.execute("INSERT INTO audit VALUES (1)");

        assertThat(set.rejection()).contains("audit has rows that follower", "exclude it");
        assertThat(set.sync.check(set.followSet())).anyMatch(problem -> problem.contains("audit has rows"));
        assertThat(set.sync.verify(set.followSet(), compared -> {}).isEqual()).isFalse();

        set.following(follow -> follow.exclude("audit")).copy();
        assertThat(set.target.count("audit")).isEqualTo(1);
    }

    @OnAnyServer
    void a_table_that_both_sides_rename_or_seed_is_followed_without_an_operator(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);

        set.both(
                "ALTER TABLE items RENAME TO parts",
                "CREATE TABLE units (id INT PRIMARY KEY, name VARCHAR(9))",
                "INSERT INTO units VALUES (1, 'kg')");
        set.commit("UPDATE parts SET price = 9", "INSERT INTO units VALUES (2, 'm')");

        set.copy().assertEqual(List.of("parts", "units"));
    }

    @OnEachServer
    void a_position_includes_the_migrations_of_both_sides_before_it(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);

        set.target.execute("ALTER TABLE orders ADD coupon INT");
        set.copy().source.execute("ALTER TABLE orders ADD coupon INT");
        set.commit("UPDATE orders SET coupon = 1");
        set.copy().assertEqual(SHOP_TABLES);

        set.source.execute("ALTER TABLE customers ADD age INT DEFAULT 7");
        set.copy().target.execute("ALTER TABLE customers ADD age INT");
        set.copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void what_the_capture_lacks_blocks_only_the_followers_that_use_it() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        Bystander other = new Bystander(set);
        String wholeMarker = "tables/" + set.source.name() + "/%state";

        set.both("CREATE TABLE logs (line TEXT)");
        assertThat(set.rejection()).contains("logs", "neither a primary key");
        assertThat(set.sync.check(set.followSet())).anyMatch(problem -> problem.contains("logs"));
        other.follows();
        set.target.execute("DROP TABLE logs");
        set.copy();

        set.source.execute("ALTER TABLE items DROP price");
        long seenByRelease04 = fixture.db().get(wholeMarker).orElseThrow().modRevision();
        assertThat(set.rejection()).contains("no longer has the captured columns [price]");
        other.follows();
        set.capturing(same -> same).relay();
        assertThat(set.following(same -> same).rejection()).contains("[price]");
        set.target.execute("ALTER TABLE items DROP price");
        set.copy().assertEqual(SHOP_TABLES);

        set.source.execute("DROP TABLE items");
        assertThat(set.following(same -> same).rejection()).contains("items no longer exists");
        other.follows();
        assertThat(fixture.db().get(wholeMarker).map(KeyValue::modRevision)).contains(seenByRelease04);

        set.resume();
        set.copyAfterMigration();
        assertThat(set.target.count("items")).isEqualTo(3);
        assertThat(fixture.db().get(wholeMarker).orElseThrow().modRevision()).isGreaterThan(seenByRelease04);
    }

    @Test
    void a_locked_table_and_an_oversized_row_delay_only_the_followers_of_their_table() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.both("CREATE TABLE files (id INT PRIMARY KEY, body TEXT)").copy();
        Bystander other = new Bystander(set);

        set.commit("INSERT INTO files VALUES (1, 'small')");
        Position position = set.sync.position(set.captureSet());
        try (Connection migration = set.source.begin()) {
            TestDatabase.execute(migration, "LOCK TABLE files");
            other.follows();
            set.follower()
                    .until(() -> assertThat(set.follower().notes()).anyMatch(note -> note.contains("files is locked")));
            assertThat(set.hasReached(position)).isFalse();
        }
        set.capture().until(() -> assertThat(set.captureNotes()).isEmpty());
        set.copy().assertEqual(List.of("files"));

        set.commit("INSERT INTO files VALUES (2, REPEAT('x', 2000000))");
        assertThat(set.rejection()).contains("files/2", "is held");
        assertThat(set.sync
                        .verify(set.captureSet(), compared -> {})
                        .incomplete()
                        .orElseThrow())
                .contains("files/2");
        other.follows();

        set.capturing(capture -> capture.excludeColumns("files", "body")).resume();
        set.copy();
        assertThat(set.target.count("files")).isEqualTo(2);
    }

    @OnEachDialect
    void a_table_that_cannot_be_given_triggers_now_stops_no_other(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.source.execute("CREATE TABLE imports (id INT PRIMARY KEY)");

        try (Connection load = set.source.begin()) {
            TestDatabase.execute(load, "INSERT INTO imports VALUES (1)");
            set.commit("UPDATE orders SET total = 7");
            set.copy().assertEqual(SHOP_TABLES);
            assertThat(set.captureNotes()).singleElement().asString().contains("imports", "no triggers yet");
            load.commit();
        }
        set.target.execute("CREATE TABLE imports (id INT PRIMARY KEY)");

        set.copyAfterMigration().assertEqual(List.of("imports"));
    }

    @Test
    void an_empty_partition_needs_no_scan_and_a_new_column_delays_only_its_users() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE events (id INT PRIMARY KEY)");
        set.commit(
                "CREATE TABLE events (id INT PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10)",
                "INSERT INTO events VALUES (1)");
        set.copy();

        set.commit("CREATE TABLE events_2 PARTITION OF events FOR VALUES FROM (10) TO (20)");
        assertThat(omissionsOfNextMarker(set)).isEmpty();

        set.commit(
                "CREATE TABLE events_3 (LIKE events)",
                "INSERT INTO events_3 VALUES (21)",
                "ALTER TABLE events ATTACH PARTITION events_3 FOR VALUES FROM (20) TO (30)");
        set.copy().assertEqual(List.of("events"));

        set.commit("ALTER TABLE events ADD remark TEXT", "INSERT INTO events VALUES (11)");
        assertThat(omissionsOfNextMarker(set)).extracting(Omission::columns).containsExactly(List.of("remark"));
        set.follower().until(() -> assertThat(set.target.count("events")).isEqualTo(3));

        set.target.execute("ALTER TABLE events ADD remark TEXT");
        set.follower()
                .inspect()
                .until(() -> assertThat(set.follower().notes())
                        .anyMatch(note -> note.contains("[remark] of table events are being loaded")));
        set.copy().assertEqual(List.of("events"));
    }

    @Test
    void a_migration_omits_only_the_columns_whose_values_it_can_have_changed() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL);
        set.commit(
                "CREATE TYPE stage AS ENUM ('new')",
                "CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(5), s stage, a INT, b INT, hidden INT)",
                "INSERT INTO t VALUES (1, 'x', 'new', 2, 3, 4)");
        set.capturing(capture -> capture.excludeColumns("t", "hidden")).relay();

        for (String line : List.of(
                "ALTER TABLE t ALTER name TYPE VARCHAR(9) -> []",
                "ALTER TABLE t ALTER name TYPE TEXT -> []",
                "ALTER TYPE stage ADD VALUE 'paid' -> []",
                "CLUSTER t USING t_pkey -> []",
                "ALTER TABLE t ALTER hidden TYPE BIGINT -> []",
                "ALTER TYPE stage RENAME VALUE 'new' TO 'open' -> [[s]]",
                "ALTER TABLE t ALTER a TYPE INT USING a + 7 -> [[a]]",
                "ALTER TABLE t DROP b, ADD b INT -> [[b]]",
                "ALTER TABLE t RENAME b TO c -> [[b, c]]",
                "ALTER TABLE t DROP c -> [[c]]",
                "ALTER TABLE t ALTER id TYPE INT USING id + 1 -> [[]]",
                "ALTER TABLE t ADD d INT; TRUNCATE t -> [[]]")) {
            String[] parts = line.split(" -> ", -1);
            set.commit(parts[0]);
            assertThat(pendingColumns(set)).as(line).hasToString(parts[1]);
            set.relay();
            assertThat(set.sync.verify(set.captureSet(), compared -> {}).isEqual())
                    .as(line)
                    .isTrue();
        }
    }

    @Test
    void the_repair_of_columns_stays_limited_through_another_migration_and_in_another_process() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit("INSERT INTO customers SELECT n, n FROM generate_series(3, 3000) n");
        set.relay();
        set.commit("ALTER TABLE customers ADD a INT");
        assertThat(pendingColumns(set)).containsExactly(List.of("a"));

        set.commit("ALTER TABLE customers ADD b INT");

        assertThat(pendingColumns(set)).containsExactly(List.of("a", "b"));
        assertThat(pendingColumns(set.capturing(same -> same))).containsExactly(List.of("a", "b"));
    }

    /** Returns those of each pending omission of the next marker; none stand for a whole table. */
    private List<List<String>> pendingColumns(SyncedSet set) throws SQLException {
        return omissionsOfNextMarker(set).stream()
                .filter(omission -> !omission.needsOperator())
                .map(Omission::columns)
                .toList();
    }

    @Test
    void a_locked_partition_does_not_keep_the_capture_from_starting() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(
                "CREATE TABLE events (id INT PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE events_1 PARTITION OF events DEFAULT");
        set.copy();

        try (Connection load = set.source.begin()) {
            TestDatabase.execute(load, "TRUNCATE events_1");
            set.commit("UPDATE orders SET total = 7");
            set.capturing(same -> same).copy().assertEqual(SHOP_TABLES);
        }
    }

    @Test
    void a_table_that_is_younger_than_the_followers_record_in_a_restored_store_stays_in_the_copy() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        String key = JobKeys.tablesKey(set.target.name());
        String backup = fixture.db().get(key).orElseThrow().valueText();
        set.both("CREATE TABLE units (id INT PRIMARY KEY)").commit("INSERT INTO units VALUES (1)");
        set.copy();

        fixture.db().put(key, backup);
        set.commit("UPDATE units SET id = 2");

        set.following(same -> same).copy().assertEqual(List.of("units"));
    }

    /** Steps the capture only until it has written a marker. */
    private List<Omission> omissionsOfNextMarker(SyncedSet set) throws SQLException {
        SetKeys keys = new SetKeys("tables/" + set.source.name() + "/");
        long before = Marker.latest(fixture.db(), keys).orElseThrow().revision();
        set.sync.position(set.captureSet());
        set.capture()
                .until(() -> assertThat(
                                Marker.latest(fixture.db(), keys).orElseThrow().revision())
                        .isGreaterThan(before));
        return Marker.latest(fixture.db(), keys).orElseThrow().omissions();
    }

    /** A second follower, whose target has only the customers. */
    private final class Bystander {
        private final SyncedSet set;
        private final TestDatabase target;
        private final SteppedJob job;
        private int changes;

        Bystander(SyncedSet set) throws Exception {
            this.set = set;
            this.target = fixture.database(set.source.engine());
            target.execute(SyncedSet.SHOP[0]);
            FollowSet follow = FollowSet.of(target.name(), target.pool(), set.source.name())
                    .tables("customers");
            this.job = SteppedJob.of(fixture, new SetFollower(fixture.db(), follow.settings(), Duration.ZERO, () -> 0));
        }

        void follows() throws SQLException {
            String email = "bob" + ++changes;
            set.commit("UPDATE customers SET email = '" + email + "' WHERE id = 2");
            set.capture().drain();
            job.until(() -> assertThat(target.rows("SELECT email FROM customers WHERE id = 2"))
                    .containsExactly(email));
        }
    }

    @Test
    void a_table_that_was_temporarily_renamed_or_excluded_is_copied_again() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        FollowSet whole = set.followSet();

        set.commit(
                "ALTER TABLE items RENAME TO aside", "UPDATE aside SET price = 7", "ALTER TABLE aside RENAME TO items");
        set.copyAfterMigration().assertEqual(SHOP_TABLES);

        set.following(follow -> follow.exclude("items")).commit("UPDATE items SET price = 8");
        set.copy().following(follow -> whole).copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void a_target_table_that_is_emptied_is_loaded_before_the_next_change() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);

        set.target.execute("TRUNCATE items");
        set.commit("UPDATE items SET price = 7 WHERE id = 100");

        set.copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void a_truncation_and_a_new_column_reach_the_target() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);

        set.commit("TRUNCATE items");
        set.copy().assertEqual(SHOP_TABLES);
        set.source.execute("ALTER TABLE orders ADD state TEXT DEFAULT 'new'");
        set.copyAfterMigration();
        assertThat(set.follower().notes()).singleElement().asString().contains("lacks the source's columns [state]");
        set.target.execute("ALTER TABLE orders ADD state TEXT");

        set.copyAfterMigration().assertEqual(SHOP_TABLES);
    }

    @Test
    void a_table_that_a_restore_has_replaced_is_neither_emptied_nor_given_triggers() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);

        set.source.execute("DROP TABLE items", SyncedSet.SHOP[2]);

        assertThat(set.rejection()).contains("has been replaced", "restore");
        assertThat(set.target.count("items")).isEqualTo(3);
        set.resume();
        set.copyAfterMigration().assertEqual(SHOP_TABLES);
    }

    @Test
    void rows_that_the_follower_has_not_written_are_replaced_only_by_a_repair() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL).both(SyncedSet.SHOP);
        set.commit("INSERT INTO customers VALUES (1, 'ann', NULL)");
        set.target.execute("INSERT INTO customers VALUES (2, 'ann', NULL)");

        assertThat(set.rejection()).contains("has rows that follower", "kvctl sync repair");
        assertThat(set.sync.repair(set.followSet(), compared -> {}).isEqual()).isTrue();

        set.copy().assertEqual(SHOP_TABLES);
        assertThat(set.sync.repair(set.captureSet(), compared -> {}).isEqual()).isTrue();
    }

    @OnEachServer
    void a_user_with_only_the_grants_of_the_ddl_can_run_both_jobs(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine).both(SyncedSet.SHOP);
        set.commit("INSERT INTO customers VALUES (1, 'ann', NULL)", "INSERT INTO orders VALUES (10, 1, 0)");
        DataSource source = set.source.newLimitedPool();
        HikariDataSource target = (HikariDataSource) set.target.newLimitedPool();
        set.capturing(capture -> CaptureSet.of(capture.name(), source).createTables(false))
                .following(follow -> FollowSet.of(follow.name(), target, follow.source())
                        .tables("customers", "orders", "items")
                        .createTables(false));
        set.source.executeAsAdministrator(SHOP_TABLES.stream()
                .map(table -> "GRANT SELECT ON " + table + " TO " + set.source.limitedUser())
                .toList());
        assertThat(set.sync.check(set.captureSet())).anyMatch(problem -> problem.contains("kvctl sync ddl"));

        set.source.executeAsAdministrator(TableSync.ddl(set.captureSet()));
        set.source.executeAsAdministrator(TableSync.ddl(set.captureSet()));
        set.target.executeAsAdministrator(TableSync.ddl(set.followSet()));
        // A session of MySQL keeps the privileges on its database that it had at first.
        target.getHikariPoolMXBean().softEvictConnections();

        assertThat(set.sync.check(set.captureSet())).isEmpty();
        assertThat(set.sync.check(set.followSet(), List.of(set.captureSet())).problems())
                .isEmpty();
        set.copy();
        set.commit("INSERT INTO items VALUES (100, 10, 1, 1)");
        set.copy();
        set.commit("DELETE FROM orders");
        set.copy().assertEqual(SHOP_TABLES);

        set.target.execute(
                "CREATE TABLE invoices (customer INT, CONSTRAINT billed FOREIGN KEY (customer) REFERENCES customers (id))",
                "INSERT INTO invoices VALUES (1)");
        set.copyAfterMigration().commit("DELETE FROM customers");
        assertThat(set.rejection()).contains("billed");
    }

    @Test
    void misspelled_settings_and_an_unobserved_cascade_are_refused() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MARIADB, Engine.MARIADB).both(SyncedSet.SHOP);

        assertThat(set.sync.check(set.captureSet().columns("custmers", "id")))
                .singleElement()
                .asString()
                .contains("settings for table custmers");
        assertThat(set.sync.check(set.captureSet().key("orders", "total")))
                .anyMatch(problem -> problem.contains("[total] is not a unique index"));
        assertThat(set.sync.check(set.captureSet().tables("items")))
                .singleElement()
                .asString()
                .contains("of_order", "without firing a trigger");
        assertThat(set.sync
                        .check(set.followSet().toColumn("orders", "totl", "sum"), List.of(set.captureSet()))
                        .problems())
                .singleElement()
                .asString()
                .contains("orders.totl");
    }
}
