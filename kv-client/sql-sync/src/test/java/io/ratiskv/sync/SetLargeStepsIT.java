package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.sync.SyncedSet.SHOP_TABLES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.sync.internal.job.Worker;
import java.sql.SQLException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The follower of a set writes the first commits of a pass before their marker has arrived. */
final class SetLargeStepsIT {
    private static final String ORDER = "INSERT INTO orders VALUES (11, 2, 4)";
    private static final String ITEM = "INSERT INTO items VALUES (110, 11, 1, 4)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void rows_are_written_before_their_marker_and_become_visible_with_it() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        relayWithoutMarker(set, ORDER, "orders/11", "{\"id\":11,\"customer\":2,\"total\":4}");
        FutureTask<SteppedJob> follower = new FutureTask<>(() ->
                set.follower().until(() -> assertThat(set.target.count("items")).isEqualTo(4)));
        new Thread(follower).start();

        eventually(() -> assertThat(insertedOrders(set)).isEqualTo(1));
        assertThat(set.target.rows("SELECT id FROM orders")).containsExactly("10");

        set.commit(ITEM);
        set.relay();
        follower.get(1, TimeUnit.MINUTES);
        set.assertEqual(SHOP_TABLES);
    }

    @Test
    void the_transaction_is_rolled_back_if_the_marker_is_late_and_its_rows_are_written_again() throws Exception {
        SyncedSet set = shopThatCountsInsertedOrders();
        relayWithoutMarker(set, ORDER, "orders/11", "{\"id\":11,\"customer\":2,\"total\":4}");

        set.follower().until(() -> assertThat(insertedOrders(set)).isEqualTo(1));

        assertThat(set.target.rows("SELECT id FROM orders")).containsExactly("10");
        set.copy().assertEqual(SHOP_TABLES);
        assertThat(insertedOrders(set)).isEqualTo(2);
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
    private void relayWithoutMarker(SyncedSet set, String insert, String key, String value) throws SQLException {
        String changes = "kv_changes_" + set.source.name();
        set.commit(insert);
        set.commit("DELETE FROM " + changes + " WHERE id = "
                + set.source.rows("SELECT MAX(id) FROM " + changes).get(0));
        fixture.db().put("tables/" + set.source.name() + "/" + key, value);
    }
}
