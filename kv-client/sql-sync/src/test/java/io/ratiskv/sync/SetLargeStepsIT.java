package io.ratiskv.sync;

import static io.ratiskv.sync.Proxies.observed;
import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Delete;
import io.ratiskv.client.Op;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.job.Worker;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The follower of a set writes the first commits of a pass before their marker has arrived. */
final class SetLargeStepsIT {
    private static final String ORDER = "INSERT INTO orders VALUES (11, 2, 4)";
    private static final String ORDER_VALUE = "{\"id\":11,\"customer\":2,\"total\":4}";
    private static final String ITEM = "INSERT INTO items VALUES (110, 11, 1, 4)";
    private static final int LINES = 8_000;

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void rows_are_written_before_their_marker_and_become_visible_with_it() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        relayWithoutMarker(set, ORDER, "orders/11", ORDER_VALUE);
        FutureTask<SteppedJob> follower = new FutureTask<>(() ->
                set.follower().until(() -> assertThat(set.target.count("items")).isEqualTo(4)));
        new Thread(follower).start();

        eventually(() -> assertThat(insertedOrders(set)).isEqualTo(1));
        assertThat(set.target.rows("SELECT id FROM orders")).containsExactly("10");

        set.commit(ITEM);
        set.relay();
        follower.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        set.assertEqual(SHOP_TABLES);
    }

    @Test
    void a_step_that_refills_an_emptied_table_does_not_scan_it_for_each_composite_key() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TABLE lines (a INT, b INT, PRIMARY KEY (a, b)) WITH (autovacuum_enabled = off)");
        set.commit(insertLines(1, LINES));
        set.copy();
        set.commit("DELETE FROM lines WHERE a NOT IN (1, " + LINES + ")");
        set.copy();
        set.target.execute("VACUUM ANALYZE lines");

        set.commit(insertLines(LINES + 1, 2 * LINES));
        set.copy();

        // A session reports its statistics up to ten seconds late.
        String scanned = "SELECT seq_tup_read FROM pg_stat_user_tables WHERE relid = 'lines'::regclass"
                + " AND n_tup_ins >= " + 2 * LINES;
        eventually(() -> assertThat(set.target.rows(scanned)).hasSize(1));
        assertThat(Long.parseLong(set.target.rows(scanned).get(0))).isLessThan(200L * LINES);
    }

    private static String insertLines(int first, int last) {
        return "INSERT INTO lines SELECT n, n FROM generate_series(" + first + ", " + last + ") n";
    }

    @Test
    void the_transaction_is_rolled_back_if_the_marker_is_late_and_its_rows_are_written_again() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        relayWithoutMarker(set, ORDER, "orders/11", ORDER_VALUE);

        set.follower().until(() -> assertThat(insertedOrders(set)).isEqualTo(1));

        assertThat(set.target.rows("SELECT id FROM orders")).containsExactly("10");
        set.copy().assertEqual(SHOP_TABLES);
        assertThat(insertedOrders(set)).isEqualTo(2);
    }

    @Test
    void the_transaction_is_rolled_back_if_changes_keep_arriving_slowly_without_a_marker() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        relayWithoutMarker(set, ORDER, "orders/11", ORDER_VALUE);
        FutureTask<SteppedJob> follower = new FutureTask<>(
                () -> set.follower().until(() -> assertThat(insertedOrders(set)).isEqualTo(1)));
        new Thread(follower).start();

        eventually(() -> assertThat(insertedOrders(set)).isPositive());
        AtomicInteger changes = new AtomicInteger();
        await().pollInterval(Duration.ofMillis(200)).until(() -> {
            fixture.db().put(key(set, "orders/11"), ORDER_VALUE);
            changes.incrementAndGet();
            return follower.isDone();
        });
        follower.get();
        // The limit on waiting allows about 25 changes, and the one on the whole transaction about 150.
        assertThat(changes).hasValueLessThan(100);
        set.copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void a_follower_whose_pool_has_no_connection_to_spare_waits_for_the_marker() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        List<String> calls = new CopyOnWriteArrayList<>();
        followThrough(set, observed(set.target.newPool(config -> config.setMaximumPoolSize(1)), calls::add));
        calls.clear();
        relayWithoutMarker(set, ORDER, "orders/11", ORDER_VALUE);

        set.follower().until(() -> assertThat(calls).anyMatch(call -> call.endsWith("FOR UPDATE")));
        calls.clear();
        set.follower().step();

        assertThat(insertedOrders(set)).isZero();
        assertThat(calls).as("the calls of the next step").noneMatch(call -> call.endsWith("FOR UPDATE"));
        set.copy().assertEqual(SHOP_TABLES);
        assertThat(insertedOrders(set)).isEqualTo(1);
    }

    /** The deleted rows count toward a part's memory. Each part causes the next, so they cannot arrive together. */
    @Test
    @Tag("real-time") // The follower waits 250 ms for a spare connection, and 1 s for the next part.
    void one_transaction_writes_several_parts_that_do_not_fit_into_memory() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL)
                .both("CREATE TABLE files (id INT PRIMARY KEY, body TEXT)");
        set.commit("INSERT INTO files SELECT generate_series(0, 40), 'small'");
        AtomicInteger stages = new AtomicInteger();
        followThrough(set, observed(set.target.pool(), call -> {
            if (!call.startsWith("CREATE TEMPORARY TABLE")) {
                return;
            }
            if (stages.incrementAndGet() == 1) {
                deleteFilesWithoutMarker(set, 20, 40);
            } else {
                set.commit("DELETE FROM files WHERE id < 40");
                set.relay();
            }
        }));
        set.target.execute("UPDATE files SET body = repeat('x', 900000) WHERE id < 40");

        deleteFilesWithoutMarker(set, 0, 20);
        set.follower().until(() -> assertThat(set.target.count("files")).isEqualTo(1));

        assertThat(stages).hasValue(2);
        set.copy().assertEqual(List.of("files"));
    }

    @ParameterizedTest
    @EnumSource(
            value = Engine.class,
            names = {"POSTGRESQL", "MARIADB"})
    void a_child_that_arrives_before_its_parent_does_not_block_the_follower(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.commit(ORDER);
        relayWithoutMarker(set, ITEM, "items/110", "{\"id\":110,\"order_id\":11,\"place\":1,\"price\":4}");

        // Only a follower that has stopped streaming pauses.
        eventually(() -> assertThat(set.follower().step()).isNotEqualTo(Worker.Pause.NONE));

        assertThat(set.follower().condition()).isEqualTo(Worker.Condition.RUNNING);
        set.copy().assertEqual(SHOP_TABLES);
    }

    private static void followThrough(SyncedSet set, DataSource pool) throws SQLException {
        set.following(follow -> FollowSet.of(follow.name(), pool, set.source.name()))
                .copy();
    }

    private void deleteFilesWithoutMarker(SyncedSet set, int from, int to) {
        fixture.db()
                .txn(Txn.of(IntStream.range(from, to)
                        .mapToObj(id -> Delete.key(key(set, "files/" + id)))
                        .toArray(Op[]::new)));
    }

    private static String key(SyncedSet set, String row) {
        return "tables/" + set.source.name() + "/" + row;
    }

    /** A rollback does not undo the count. */
    private SyncedSet shopThatCountsInsertedOrders() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.target.execute(
                "CREATE SEQUENCE inserted", "ALTER TABLE orders ADD CHECK (nextval('inserted') > 0) NOT VALID");
        return set.copyAfterMigration();
    }

    private static long insertedOrders(SyncedSet set) throws SQLException {
        return Long.parseLong(set.target
                .rows("SELECT CASE WHEN is_called THEN last_value ELSE 0 END FROM inserted")
                .get(0));
    }

    /** Does what an early commit of a pass does, so that no later pass writes the key again. */
    private void relayWithoutMarker(SyncedSet set, String insert, String row, String value) throws SQLException {
        String changes = "kv_changes_" + set.source.name();
        set.commit(insert);
        set.commit("DELETE FROM " + changes + " WHERE id = "
                + set.source.rows("SELECT MAX(id) FROM " + changes).get(0));
        fixture.db().put(key(set, row), value);
    }
}
