package io.ratiskv.sync;

import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.set.follow.SetFollower;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole transactions and positions. */
final class SetConsistencyIT {
    private static final Duration FOREVER = Duration.ofHours(1);

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void a_wait_for_a_position_that_is_reached_borrows_one_connection_for_two_statements() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        Position position = set.relay();
        set.copy();
        List<String> calls = new CopyOnWriteArrayList<>();
        DataSource pool = Proxies.observed(set.target.pool(), calls::add);

        TableSync.await(FollowSet.of(set.target.name(), pool, set.source.name()), position, Duration.ZERO);

        assertThat(calls).containsOnlyOnce(Proxies.BORROW).hasSize(3);
    }

    @ParameterizedTest
    @EnumSource(
            value = Engine.class,
            names = {"POSTGRESQL", "MARIADB"})
    void a_transaction_that_does_not_fit_into_memory_is_applied_atomically(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        set.both("CREATE TABLE notes (id INT PRIMARY KEY, order_id INT NOT NULL, body TEXT,"
                + " FOREIGN KEY (order_id) REFERENCES orders (id))");
        set.copyAfterMigration();
        String numbers = engine.isPostgres() ? "generate_series(1, 2500) seq" : "seq_1_to_2500";

        set.commit(
                "INSERT INTO orders VALUES (11, 2, 0)",
                "INSERT INTO notes SELECT seq, 11, REPEAT('x', 3000) FROM " + numbers,
                "UPDATE items SET place = -place",
                "UPDATE items SET place = 4 + place");
        Position position = set.relay();

        set.follower().until(() -> {
            long notes = set.target.count("notes");
            if (notes != 0 && notes != 2500) {
                throw new IllegalStateException("the target shows " + notes + " rows of the transaction");
            }
            assertThat(set.hasReached(position)).isTrue();
        });
        set.assertEqual(SHOP_TABLES);
        assertThat(set.target.count("notes")).isEqualTo(2500);
    }

    @Test
    void the_target_is_not_updated_while_the_store_has_only_part_of_a_transaction() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.both("CREATE TABLE files (id INT PRIMARY KEY, body TEXT)").copyAfterMigration();
        set.commit(
                "UPDATE orders SET total = 7",
                "INSERT INTO files VALUES (1, REPEAT('x', 700000)), (2, REPEAT('x', 700000))",
                "INSERT INTO files VALUES (3, REPEAT('x', 2000000))");
        Position position = set.sync.position(set.captureSet());

        assertThat(set.rejection()).contains("files/3", "is held");
        assertThat(fixture.db()
                        .get("tables/" + set.source.name() + "/orders/10")
                        .orElseThrow()
                        .valueText())
                .contains("\"total\":7");
        assertThat(set.target.rows("SELECT total FROM orders")).containsExactly("6");
        assertThatThrownBy(() -> TableSync.await(set.followSet(), position, FOREVER))
                .isInstanceOfSatisfying(
                        PositionNotReachedException.class,
                        e -> assertThat(e.reason()).isEqualTo(PositionNotReachedException.Reason.BLOCKED))
                .hasMessageContaining("files/3");

        set.commit("DELETE FROM files WHERE id = 3");
        set.capture().until(() -> assertThat(set.captureNotes()).isEmpty());
        set.copy().assertEqual(List.of("orders", "files"));
        assertThat(set.follower().notes()).isEmpty();
    }

    @OnAnyServer
    void a_reader_that_has_waited_for_a_position_sees_the_write(Engine engine) throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, engine);
        for (TableSync instance : List.of(set.sync, fixture.newSync())) {
            instance.run(set.captureSet());
            instance.run(set.followSet());
        }

        for (int total = 1; total <= 20; total++) {
            set.commit("UPDATE orders SET total = " + total);
            Position position =
                    Position.parse(set.sync.position(set.captureSet()).toString());
            TableSync.await(set.followSet(), position, TIMEOUT);

            assertThat(set.target.rows("SELECT total FROM orders")).containsExactly(Integer.toString(total));
        }
        assertThat(set.sync.status(set.followSet()).consistentAt()).isPresent();
    }

    @Test
    void a_new_position_is_ahead_of_the_copy_even_if_the_clock_has_gone_back() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.source.execute("UPDATE kv_positions SET number = number + 3600000000");
        set.copy();

        set.commit("UPDATE orders SET total = 7");

        assertThat(set.hasReached(set.sync.position(set.captureSet()))).isFalse();

        set.source.execute("UPDATE kv_positions SET number = number - 3600000000");
        set.capture().inspect();
        assertThat(set.hasReached(set.relay())).isFalse();
    }

    @Test
    void await_fails_with_the_cause_on_a_timeout_or_a_foreign_position() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        Position position = set.sync.position(set.captureSet());

        assertThatThrownBy(() -> TableSync.await(set.followSet(), position, Duration.ofMillis(50)))
                .hasMessageContaining("has not reached position " + position + " within 50 ms");
        assertThatThrownBy(() -> TableSync.await(set.followSet(), new Position("other.00000000", 1), FOREVER))
                .hasMessageContaining("belongs to the set other");
        assertThatThrownBy(
                        () -> TableSync.await(set.followSet(), new Position(position.set() + ".00000000", 1), FOREVER))
                .hasMessageContaining("another cluster or database");
        try (Connection open = set.source.begin()) {
            assertThatThrownBy(() -> set.sync.position(open, set.captureSet()))
                    .hasMessageContaining("after the commit");
        }
        assertThatThrownBy(() -> set.sync.position(CaptureSet.of("unknown", set.target.pool())))
                .hasMessageContaining("has never run");
    }

    @Test
    void a_wait_ends_although_the_pool_has_no_free_connection() throws Exception {
        DataSource exhausted = (DataSource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, (self, method, arguments) -> {
                    new CountDownLatch(1).await();
                    return null;
                });

        assertThatThrownBy(() -> TableSync.await(
                        FollowSet.of("copy", exhausted, "shop"), Position.parse("shop.00000000.1"), Duration.ZERO))
                .isInstanceOf(SQLTimeoutException.class)
                .hasMessageContaining("no free connection");
    }

    @Test
    void a_new_process_clears_the_previously_recorded_problem_before_it_writes_rows() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL);
        set.source.execute(
                "CREATE TABLE items (id INT PRIMARY KEY, name TEXT)", "INSERT INTO items VALUES (1, 'long')");
        set.target.execute("CREATE TABLE items (id INT PRIMARY KEY, name VARCHAR(1))");
        assertThat(set.rejection()).contains("name");

        // The default records the problem that readers see during the load.
        set.target.execute(
                "CREATE FUNCTION problem() RETURNS TEXT LANGUAGE sql AS 'SELECT problem FROM kv_copies'",
                "ALTER TABLE items ALTER name TYPE TEXT, ADD seen TEXT DEFAULT problem()");
        set.following(same -> same).copy();

        assertThat(set.target.rows("SELECT seen FROM items")).containsExactly("");
    }

    @Test
    void a_follower_that_is_behind_the_history_compares_its_tables() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        set.follower().inspect();
        set.commit("DELETE FROM orders", "INSERT INTO orders VALUES (11, 2, 0)");
        set.relay();
        fixture.db().admin().compact(fixture.db().put("other", "").revision());

        set.copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void a_source_that_has_lost_commits_is_repaired_before_the_next_marker() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        String bookmark = set.source.rows("SELECT revision FROM kv_bookmarks").get(0);
        set.commit("UPDATE orders SET total = 7", "DELETE FROM items");
        set.copy();

        set.commit(
                "UPDATE orders SET total = 6",
                "INSERT INTO items VALUES (100, 10, 1, 6)",
                "DELETE FROM kv_changes_" + set.source.name(),
                "UPDATE kv_bookmarks SET revision = " + bookmark);
        set.commit("UPDATE customers SET email = 'cy' WHERE id = 2");

        set.copy().assertEqual(SHOP_TABLES);
    }

    @Test
    void both_continuous_comparisons_correct_what_another_program_has_written() throws Exception {
        SyncedSet set = SyncedSet.shop(fixture, Engine.POSTGRESQL);
        AtomicLong clock = new AtomicLong();
        LongSupplier fast = () -> clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        String key = "tables/" + set.source.name() + "/orders/10";
        fixture.db().delete(key);
        assertThat(set.sync.verify(set.captureSet(), compared -> {}).different())
                .isEqualTo(1);
        SteppedJob.of(
                        fixture,
                        new SetCaptureWorker(
                                fixture.db(),
                                set.captureSet().settings(),
                                new ContinuousComparison(fixture.db(), set.source.name(), fast)))
                .until(() -> assertThat(fixture.db().get(key)).isPresent())
                .drain();
        set.copyAfterMigration();

        set.target.execute("UPDATE orders SET total = 99");
        assertThat(set.sync.verify(set.followSet(), compared -> {}).different()).isEqualTo(1);
        SteppedJob.of(fixture, new SetFollower(fixture.db(), set.followSet().settings(), Duration.ZERO, fast))
                .until(() -> set.assertEqual(SHOP_TABLES));
    }
}
