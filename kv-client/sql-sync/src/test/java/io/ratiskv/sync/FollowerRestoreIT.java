package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedTables.assertEqual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Range;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.follow.queue.InboxContinuity;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.state.JobKeys;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Followers whose tables are replaced one at a time, emptied, or changed by another program. */
final class FollowerRestoreIT {
    private static final String COPIES = "CREATE TABLE copies (id INT PRIMARY KEY, n INT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private final AtomicLong nanos = new AtomicLong();
    private SyncedTables tables;
    private SteppedJob follower;

    private void load(Engine engine) throws Exception {
        tables = SyncedTables.on(fixture, engine, COPIES);
        tables.put("1", "{'n':1}");
        tables.put("2", "{'n':2}");
        start(tables.follow()).load();
    }

    private SteppedJob start(Follow follow) {
        follower = SteppedJob.of(fixture, follow, QuietPeriod.DEFAULT, nanos::get);
        return follower;
    }

    private void pass(Duration time) {
        nanos.addAndGet(time.toNanos());
    }

    private void awaitWaiting() {
        follower.until(() -> assertThat(follower.condition()).isEqualTo(Worker.Condition.LOADING));
    }

    /** Lets the quiet period pass, but not the pause before a continuous comparison. */
    private void awaitCopies(String... rows) throws Exception {
        follower.step();
        pass(QuietPeriod.DEFAULT);
        follower.until(() -> assertThat(tables.copies()).containsExactly(rows)).load();
    }

    private void dump(String... names) throws SQLException {
        for (String table : names) {
            tables.execute("CREATE TABLE " + table + "_dump AS SELECT * FROM " + table);
        }
    }

    /** MySQL and MariaDB record when a table was created in whole seconds. */
    private void awaitNextSecond() throws SQLException {
        if (!tables.database().engine().isPostgres()) {
            String second = tables.database().rows("SELECT UNIX_TIMESTAMP()").get(0);
            SyncFixture.eventually(() -> assertThat(
                            tables.database().count("(SELECT 1) t WHERE UNIX_TIMESTAMP(NOW(3)) > " + second + " + 1.1"))
                    .isOne());
        }
    }

    private void createAgain(String table) throws SQLException {
        tables.execute(
                tables.database().engine().isPostgres()
                        ? "CREATE TABLE fresh (LIKE " + table + " INCLUDING ALL)"
                        : "CREATE TABLE fresh LIKE " + table,
                "DROP TABLE " + table,
                "ALTER TABLE fresh RENAME TO " + table);
    }

    private void fill(String table) throws SQLException {
        tables.execute("INSERT INTO " + table + " SELECT * FROM " + table + "_dump");
    }

    @OnEachDialect
    void a_table_that_is_restored_long_after_its_bookmark_gets_the_later_changes(Engine engine) throws Exception {
        load(engine);
        dump("kv_bookmarks", "copies");
        tables.put("1", "{'n':5}");
        follower.until(() -> assertThat(tables.copies()).contains("1|5"));
        awaitNextSecond();

        createAgain("kv_bookmarks");
        assertThat(follower.inspect().blocked()).contains("If a restore is in progress");
        fill("kv_bookmarks");
        awaitCopies("1|5", "2|2");

        // Another process takes over, which has no memory of all this.
        follower.close();
        createAgain("copies");
        tables.put("2", "{'n':6}");
        assertThat(start(tables.follow()).blocked()).contains("has been restored", "is empty");
        pass(QuietPeriod.DEFAULT);
        follower.blocked();
        fill("copies");

        awaitCopies("1|5", "2|6");
    }

    @OnAnyServer
    void a_table_that_is_swapped_for_an_older_one_is_loaded_by_a_process_that_starts_later(Engine engine)
            throws Exception {
        load(engine);
        dump("copies");
        tables.put("1", "{'n':5}");
        follower.until(() -> assertThat(tables.copies()).contains("1|5")).close();
        awaitNextSecond();

        createAgain("copies");
        fill("copies");

        start(tables.follow());
        awaitCopies("1|5", "2|2");
    }

    @OnEachDialect
    void an_emptied_table_is_detected_and_reloaded_even_if_a_change_follows_immediately(Engine engine)
            throws Exception {
        load(engine);

        tables.execute("TRUNCATE TABLE copies");
        tables.put("3", "{'n':3}");
        awaitWaiting();
        assertThat(tables.copies()).isEmpty();
        awaitCopies("1|1", "2|2", "3|3");

        tables.execute("DELETE FROM copies");
        tables.delete("1");
        tables.put("4", "{'n':4}");
        awaitWaiting();
        awaitCopies("2|2", "3|3", "4|4");
    }

    @OnAnyServer
    void nothing_is_written_while_another_program_loads_the_table(Engine engine) throws Exception {
        load(engine);
        tables.execute("TRUNCATE TABLE copies");

        try (Connection restore = tables.database().begin()) {
            TestDatabase.execute(restore, "INSERT INTO copies VALUES (0, 0)");
            for (int i = 0; i < 3; i++) {
                follower.inspect().step();
                pass(QuietPeriod.DEFAULT);
            }
            pass(Duration.ofMinutes(1));
            assertThat(follower.blocked()).contains("still writing");
            restore.commit();
        }
        for (int id = 1; id <= 2; id++) {
            assertThat(follower.blocked()).contains("still writing");
            pass(QuietPeriod.DEFAULT);
            tables.execute("INSERT INTO copies VALUES (" + id + ", 0)");
        }

        follower.blocked();
        pass(QuietPeriod.DEFAULT);
        follower.load();
        assertThat(tables.copies()).containsExactly("1|1", "2|2");
    }

    @Test
    void a_missing_bookmark_table_blocks_an_existing_follower_until_an_operator_repairs_it() throws Exception {
        load(Engine.POSTGRESQL);

        tables.execute("DROP TABLE kv_bookmarks");

        String problem = follower.inspect().blocked();
        assertThat(problem).contains("kv_bookmarks is missing", "kvctl sync repair");
        assertThat(tables.sync().check(tables.follow()))
                .singleElement()
                .asString()
                .contains("kvctl sync repair");
        assertThat(tables.database().rows("SELECT to_regclass('kv_bookmarks')")).containsExactly("null");
        assertEqual(tables.repair(tables.follow()), 2);
        awaitCopies("1|1", "2|2");
    }

    @OnAnyServer
    void the_continuous_comparison_corrects_and_counts_what_another_program_has_changed(Engine engine)
            throws Exception {
        load(engine);
        tables.put("3", "{'n':3}");
        follower.until(() -> assertThat(tables.copies()).hasSize(3));

        tables.execute(
                "UPDATE copies SET n = 0 WHERE id = 1",
                "DELETE FROM copies WHERE id = 2",
                "INSERT INTO copies VALUES (0, 0)");

        follower.until(() -> {
            pass(Duration.ofMinutes(1));
            // Each change wakes the follower up.
            tables.put("3", "{'n':3}");
            assertThat(tables.copies()).containsExactly("1|1", "2|2", "3|3");
        });
        assertThat(tables.sync().status(tables.follow()).differences()).hasValue(3);
    }

    @Test
    void the_continuous_comparison_can_be_turned_off() throws Exception {
        load(Engine.POSTGRESQL);
        start(tables.follow().continuousComparison(false)).load();
        tables.execute("UPDATE copies SET n = 0 WHERE id = 1");

        for (int n = 3; n < 8; n++) {
            pass(Duration.ofMinutes(1));
            tables.put("2", "{'n':" + n + "}");
            String changed = "2|" + n;
            follower.until(() -> assertThat(tables.copies()).contains(changed));
        }

        assertThat(tables.copies()).contains("1|0");
    }

    private Follow ledger(Engine engine) throws Exception {
        tables = SyncedTables.on(fixture, engine, COPIES);
        String queue = tables.database().name();
        fixture.db().queues().declare(QueueSpec.of(queue));
        Follow follow = Follow.of(queue, tables.database().pool()).queue(queue).toTable("copies");
        send(1);
        start(follow);
        awaitEmptyQueue();
        dump("kv_sync_inbox", "copies");
        awaitNextSecond();
        return follow;
    }

    private void awaitEmptyQueue() {
        follower.until(() -> assertThat(fixture.db()
                        .queues()
                        .find(tables.database().name())
                        .orElseThrow()
                        .messages())
                .isZero());
    }

    private void send(int id) {
        fixture.db().queues().send(Message.to(tables.database().name()).body("{\"id\":" + id + "}"));
    }

    private void resume(Follow follow) throws SQLException {
        tables.sync().resume(follow, TableSync.RowsInDoubt.DISCARD);
    }

    @OnAnyServer
    void a_message_is_not_inserted_into_a_table_that_a_restore_has_yet_to_replace(Engine engine) throws Exception {
        ledger(engine);
        follower.inspect().step();

        createAgain("kv_sync_inbox");
        fill("kv_sync_inbox");
        send(2);
        assertThat(follower.blocked()).contains("has been replaced, but table");
        pass(Duration.ofHours(1));
        follower.blocked();
        createAgain("copies");
        awaitWaiting();
        fill("copies");

        awaitCopies("1|null", "2|null");
    }

    @OnEachDialect
    void a_database_that_has_lost_acknowledged_messages_blocks_the_follower_until_that_is_accepted(Engine engine)
            throws Exception {
        Follow follow = ledger(engine);
        send(2);
        awaitEmptyQueue();

        // As after a failover, the catalog shows nothing.
        for (String table : List.of("kv_sync_inbox", "copies")) {
            tables.execute("DELETE FROM " + table);
            fill(table);
        }
        send(3);

        assertThat(follower.blocked()).contains("has lost rows", "--discard");
        follower.close();
        assertThat(start(follow).blocked()).contains("has lost rows");
        assertThat(tables.sync().check(follow)).singleElement().asString().contains("has lost rows");
        assertThatIllegalArgumentException().isThrownBy(() -> tables.sync().resume(follow, TableSync.RowsInDoubt.SEND));
        assertThat(tables.copies()).containsExactly("1|null");
        resume(follow);
        awaitCopies("1|null", "3|null");
    }

    @OnEachDialect
    void the_inbox_cleanup_keeps_the_last_message_row_so_that_its_loss_is_detected_after_a_week(Engine engine)
            throws Exception {
        Follow follow = ledger(engine);
        follower.close();
        String witness = fixture.db()
                .range(Range.prefix(JobKeys.witnessesPrefix(follow.name())))
                .entries()
                .get(0)
                .keyText();
        Instant lastWeek = Instant.now().minus(Duration.ofDays(8));
        tables.execute("UPDATE kv_sync_inbox SET changed_ms = " + lastWeek.toEpochMilli());
        fixture.db().put(witness, lastWeek.toString());

        start(follow).load();
        follower.inspect().load();
        tables.execute("DELETE FROM kv_sync_inbox");
        assertThat(follower.inspect().blocked()).contains("has lost rows");

        fixture.db().put(witness, lastWeek.toString());
        assertThat(follower.blocked()).contains("has lost rows");
    }

    @Test
    void a_new_follower_is_not_blocked_by_the_lost_rows_of_another_one() throws Exception {
        ledger(Engine.POSTGRESQL);
        String name = tables.database().name() + "-new";
        fixture.db().queues().declare(QueueSpec.of(name));
        start(Follow.of(name, tables.database().pool()).queue(name).toTable("copies"))
                .load();
        follower.inspect().load();

        tables.execute("DELETE FROM kv_sync_inbox WHERE id LIKE 'message/%'");

        assertThat(follower.inspect().load().condition()).isEqualTo(Worker.Condition.RUNNING);
    }

    @OnAnyServer
    void lost_inbox_rows_are_detected_by_an_idle_follower_of_release_0_3_and_after_resume(Engine engine)
            throws Exception {
        Follow follow = ledger(engine);
        send(2);
        awaitEmptyQueue();
        follower.close();
        tables.execute("DELETE FROM kv_sync_inbox WHERE id LIKE 'follower/%'");
        fixture.db().txn(Txn.of(Delete.of(KeyRange.prefix(JobKeys.witnessesPrefix(follow.name())))));
        start(follow).load();

        tables.execute("DELETE FROM kv_sync_inbox");
        fill("kv_sync_inbox");
        assertThat(follower.inspect().blocked()).contains("has lost rows");
        resume(follow);
        follower.load();

        createAgain("kv_sync_inbox");
        assertThat(follower.inspect().blocked()).contains("has lost rows");
        fill("kv_sync_inbox");
        assertThat(follower.blocked()).contains("has been replaced, but table");
    }

    @Test
    void an_existing_follower_blocks_until_a_restore_has_recreated_its_inbox_and_the_primary_key() throws Exception {
        Follow follow = ledger(Engine.POSTGRESQL);

        tables.execute("DROP TABLE kv_sync_inbox");
        createAgain("copies");
        send(2);
        assertThat(follower.inspect().blocked()).contains("kv_sync_inbox is missing");
        assertThat(tables.sync().check(follow)).singleElement().asString().contains("kv_sync_inbox is missing");
        tables.execute("CREATE TABLE kv_sync_inbox AS SELECT * FROM kv_sync_inbox_dump");
        assertThat(follower.blocked()).contains("no primary key");
        fill("copies");
        tables.execute("ALTER TABLE kv_sync_inbox ADD PRIMARY KEY (id)");

        awaitCopies("1|null", "2|null");
    }

    @Test
    void an_inbox_that_was_replaced_alone_is_accepted_by_the_printed_remedy() throws Exception {
        Follow follow = ledger(Engine.POSTGRESQL);
        createAgain("kv_sync_inbox");
        fill("kv_sync_inbox");
        send(2);

        assertThat(follower.blocked()).contains("has been replaced", "--discard");
        resume(follow);

        awaitCopies("1|null", "2|null");
    }

    @OnEachServer
    void a_rebuild_of_the_inbox_does_not_block_its_follower(Engine engine) throws Exception {
        ledger(engine);

        tables.execute((engine.isPostgres() ? "VACUUM FULL" : "OPTIMIZE TABLE") + " kv_sync_inbox");
        send(2);

        follower.inspect().until(() -> {
            pass(InboxContinuity.REBUILD_WAIT);
            assertThat(tables.copies()).hasSize(2);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_column_that_an_application_fills_is_left_alone(boolean compares) throws Exception {
        load(Engine.POSTGRESQL);
        tables.execute("ALTER TABLE copies ADD processed INT");
        follower.close();
        start(tables.follow().continuousComparison(compares)).load();
        tables.put("3", "{'n':3}");
        follower.until(() -> assertThat(tables.copies()).hasSize(3));

        tables.execute("UPDATE copies SET processed = 7");
        for (int id = 4; id < 8; id++) {
            pass(Duration.ofMinutes(1));
            tables.put(String.valueOf(id), "{}");
            int rows = id;
            follower.until(() -> {
                pass(QuietPeriod.DEFAULT);
                assertThat(tables.copies()).hasSize(rows);
            });
        }
        assertThat(tables.database().count("copies WHERE processed = 7")).isEqualTo(3);

        // A rewrite of the table causes a load.
        tables.execute("VACUUM FULL copies");
        follower.inspect();
        awaitWaiting();
        pass(QuietPeriod.DEFAULT);
        follower.load();
        assertThat(tables.database().count("copies WHERE processed = 7")).isEqualTo(3);
        assertThat(follower.notes()).isEmpty();
    }
}
