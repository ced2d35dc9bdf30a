package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Op;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.set.Marker;
import io.ratiskv.sync.internal.set.Omission;
import io.ratiskv.sync.internal.set.SetKeys;
import io.ratiskv.sync.internal.set.SourceTable;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the capture of a set publishes and reports when it cannot vouch for a table. */
final class SetOmissionsIT {
    private static final String FILES = "CREATE TABLE files (id INT PRIMARY KEY, body TEXT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void a_renamed_table_does_not_publish_the_columns_that_were_left_out() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        CaptureSet whole = set.captureSet();
        set.capturing(capture -> whole.excludeColumns("items", "price")).relay();

        set.both("ALTER TABLE items RENAME TO parts");
        assertThat(set.rejection()).contains("parts is not captured", "move or remove");
        set.capturing(capture -> whole.columns("items", "place")).relay();
        assertThat(values(set, "parts")).isEmpty();

        set.capturing(capture -> whole.excludeColumns("parts", "price")).relay();
        assertThat(values(set, "parts")).hasSize(3).noneMatch(value -> value.contains("price"));
    }

    @Test
    void the_rows_of_a_partition_leave_the_copy_when_its_detach_begins() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute("CREATE TABLE events (id INT PRIMARY KEY)");
        set.commit(
                "CREATE TABLE events (id INT PRIMARY KEY) PARTITION BY RANGE (id)",
                "CREATE TABLE events_1 PARTITION OF events FOR VALUES FROM (0) TO (10)",
                "CREATE TABLE events_2 PARTITION OF events FOR VALUES FROM (10) TO (20)",
                "INSERT INTO events VALUES (1), (11)");
        set.copy();

        try (Connection report = set.source.begin();
                Connection migration = set.source.begin()) {
            TestDatabase.execute(report, "SELECT * FROM events");
            migration.setAutoCommit(true);
            TestDatabase.execute(migration, "SET lock_timeout = '100ms'");
            assertThatThrownBy(() -> TestDatabase.execute(
                            migration, "ALTER TABLE events DETACH PARTITION events_1 CONCURRENTLY"))
                    .hasMessageContaining("lock timeout");
            TestDatabase.execute(migration, "RESET lock_timeout");
        }

        assertThat(set.source.count("events")).isEqualTo(1);
        set.copy().assertEqual(List.of("events"));
    }

    @ParameterizedTest
    @EnumSource(names = {"MARIADB", "MYSQL"})
    void truncated_and_exchanged_rows_leave_the_copy_of_a_capture_that_sees_the_storage(Engine engine)
            throws Exception {
        SyncedSet set = new SyncedSet(fixture, engine, engine);
        set.source.executeAsAdministrator(List.of("GRANT PROCESS ON *.* TO " + set.source.name()));
        set.both("CREATE TABLE `größe-1` (id INT PRIMARY KEY)", "CREATE TABLE staged (id INT PRIMARY KEY)");
        set.target.execute("CREATE TABLE events (id INT PRIMARY KEY)");
        set.source.execute(
                "CREATE TABLE events (id INT PRIMARY KEY) PARTITION BY RANGE (id)"
                        + " (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN (20))",
                "INSERT INTO events VALUES (1), (11)",
                "INSERT INTO staged VALUES (12)",
                "INSERT INTO `größe-1` VALUES (1)");
        set.copy();

        for (String change : List.of(
                "TRUNCATE `größe-1`",
                "ALTER TABLE events TRUNCATE PARTITION p0",
                "ALTER TABLE events EXCHANGE PARTITION p1 WITH TABLE staged")) {
            set.source.execute(change);
            set.copy().assertEqual(List.of("`größe-1`", "events", "staged"));
        }
    }

    @Test
    void a_session_that_does_not_see_the_storage_does_not_hide_a_truncation() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.MARIADB, Engine.MARIADB);
        String user = set.source.name();
        set.source.executeAsAdministrator(List.of("GRANT PROCESS ON *.* TO " + user));
        set.both("CREATE TABLE events (id INT PRIMARY KEY)").commit("INSERT INTO events VALUES (1)");
        set.copy().source.execute("TRUNCATE events");

        for (String change : List.of("REVOKE PROCESS ON *.* FROM ", "GRANT PROCESS ON *.* TO ")) {
            set.source.executeAsAdministrator(List.of(change + user));
            set.capturing(capture -> CaptureSet.of(user, set.source.newPool(config -> {})))
                    .copy();
            assertThat(set.capture().notes())
                    .filteredOn(note -> note.contains("without the privilege PROCESS"))
                    .hasSize(change.startsWith("REVOKE") ? 1 : 0);
        }

        assertThat(set.target.count("events")).isZero();
    }

    @Test
    void a_lost_column_stays_described_until_an_operator_accepts_it_despite_another_omission() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.source.execute(FILES);
        set.relay();

        set.source.execute("ALTER TABLE items DROP price", "ALTER TABLE files DROP CONSTRAINT files_pkey");
        assertThat(set.rejection()).contains("[price]");
        assertThat(description(set, "items")).contains("\"name\":\"price\",\"nullable\"");

        assertThatThrownBy(set::resume).hasMessageContaining("table files is not captured");
        assertThat(description(set, "items")).doesNotContain("\"name\":\"price\",\"nullable\"");
        set.copyAfterMigration();
    }

    @Test
    void an_operator_accepts_a_dropped_table_although_another_has_no_key() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.source.execute(FILES);
        set.relay();
        set.source.execute("DROP TABLE items", "ALTER TABLE files DROP CONSTRAINT files_pkey");

        assertThatThrownBy(set::resume).hasMessageContaining("table files is not captured");

        assertThat(values(set, "items")).isEmpty();
    }

    @Test
    void only_a_published_table_that_is_not_current_counts_as_held() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        SetCaptureWorker observer =
                new SetCaptureWorker(fixture.db(), set.captureSet().settings());

        set.source.execute("DROP TABLE items", "CREATE TABLE logs (line TEXT)", FILES);
        set.relay();
        assertThat(observer.measure().held()).isZero();
        assertThat(set.capture().condition().state()).isEqualTo(JobStatus.State.RUNNING);

        set.source.execute("ALTER TABLE files DROP CONSTRAINT files_pkey");
        set.relay();
        assertThat(observer.measure().held()).isEqualTo(1);
        assertThat(set.capture().condition().problem()).contains("table files is not captured");
    }

    @Test
    void a_repair_fails_if_it_leaves_out_a_row() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.commit(FILES, "INSERT INTO files VALUES (1, REPEAT('x', 2000000))");

        assertThatThrownBy(() -> set.sync.repair(set.captureSet(), compared -> {}))
                .hasMessageContaining("files/1");
    }

    @Test
    void an_oversized_row_keeps_one_mark_however_often_it_changes() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL).both(FILES).copy();

        set.commit("INSERT INTO files VALUES (1, REPEAT('x', 2000000))", "UPDATE files SET id = 1");
        set.relay();
        set.commit("UPDATE files SET id = 1", "UPDATE files SET id = 1");
        set.relay();
        SetCaptureWorker observer =
                new SetCaptureWorker(fixture.db(), set.captureSet().settings());
        assertThat(observer.measure().waiting()).isEqualTo(1);
        assertThat(observer.measure().held()).isEqualTo(1);

        set.commit("UPDATE files SET body = 'small'");
        set.capture().until(() -> assertThat(set.captureNotes()).isEmpty());
        set.copy().assertEqual(List.of("files"));
    }

    @Test
    @Tag("soak")
    void the_oldest_of_too_many_dropped_tables_are_forgotten() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        SetKeys keys = keys(set);
        set.commit(FILES, "INSERT INTO files VALUES (1, '')");
        set.relay();
        set.commit("DROP TABLE files");
        set.relay();
        String dropped = description(set, "files");
        for (int from = 0; from < 999; from += 111) {
            fixture.db()
                    .txn(Txn.of(IntStream.range(from, from + 111)
                            .mapToObj(i -> Put.of(
                                    keys.description("a" + i).utf8(), dropped.replace("\"files\"", "\"a" + i + "\"")))
                            .toArray(Op[]::new)));
        }

        set.both("DROP TABLE items").copy();

        assertThat(values(set, "files")).isEmpty();
        assertThat(values(set, "items")).hasSize(3);
        assertThat(SourceTable.readAll(fixture.db(), keys, 0)).hasSize(1_002);
    }

    @Test
    void a_listed_column_that_is_dropped_blocks_only_its_users() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.capturing(capture -> capture.columns("items", "order_id", "place", "price"))
                .copy();

        set.source.execute("ALTER TABLE items DROP price");
        assertThat(set.rejection()).contains("no longer has the captured columns [price]");
        set.target.execute("ALTER TABLE items DROP price");
        set.copy().assertEqual(SHOP_TABLES);

        set.both("ALTER TABLE items RENAME place TO line");
        assertThat(set.rejection()).contains("table items is not captured", "place");
    }

    @Test
    void a_new_child_table_on_mariadb_needs_no_scan_of_its_parents() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.MARIADB);

        set.source.execute("CREATE TABLE remarks (id INT PRIMARY KEY, order_id INT,"
                + " FOREIGN KEY (order_id) REFERENCES orders (id) ON DELETE CASCADE)");
        set.commit("INSERT INTO remarks VALUES (1, 10)");
        assertThat(omissionsOfNextMarker(set)).extracting(Omission::table).containsExactly("remarks");

        set.relay();
        set.commit("DELETE FROM orders");
        set.copy().assertEqual(SHOP_TABLES);
        assertThat(values(set, "remarks")).isEmpty();
    }

    @Test
    void a_key_can_change_its_type_after_the_driver_has_cached_the_statements() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL).both(FILES);
        set.commit("INSERT INTO files VALUES (1, '')");
        for (int version = 0; version < 12; version++) {
            set.commit("UPDATE files SET body = '" + version + "'");
            set.copy();
        }

        for (TestDatabase database : List.of(set.source, set.target)) {
            // The driver clears the cache of the connection that runs the migration.
            try (Connection migration = database.newPool(config -> {}).getConnection()) {
                migration.setAutoCommit(true);
                TestDatabase.execute(migration, "ALTER TABLE files ALTER id TYPE TEXT");
            }
        }
        set.commit("UPDATE files SET body = 'last'");

        set.copy().assertEqual(List.of("files"));
    }

    private List<Omission> omissionsOfNextMarker(SyncedSet set) throws SQLException {
        long before = marker(set).revision();
        set.sync.position(set.captureSet());
        set.capture().until(() -> assertThat(marker(set).revision()).isGreaterThan(before));
        return marker(set).omissions();
    }

    private Marker marker(SyncedSet set) {
        return Marker.latest(fixture.db(), keys(set)).orElseThrow();
    }

    private String description(SyncedSet set, String table) {
        return fixture.db()
                .get(keys(set).description(table).utf8())
                .orElseThrow()
                .valueText();
    }

    private List<String> values(SyncedSet set, String table) {
        return fixture.db().range(Range.prefix(keys(set).folder(table))).entries().stream()
                .map(KeyValue::valueText)
                .toList();
    }

    private static SetKeys keys(SyncedSet set) {
        return new SetKeys("tables/" + set.source.name() + "/");
    }
}
