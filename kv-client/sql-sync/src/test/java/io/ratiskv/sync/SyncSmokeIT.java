package io.ratiskv.sync;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import java.sql.Connection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs an outbox and the jobs of a table set as an application does. */
@Tag("smoke")
final class SyncSmokeIT {
    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @Test
    void an_outbox_sends_the_messages_of_committed_transactions_only() throws Exception {
        TestDatabase shop = fixture.database(Engine.POSTGRESQL);
        OutboxTable table = OutboxTable.of(shop.name(), shop.pool());
        Outbox outbox = Outbox.withoutRelay(table);
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
        fixture.newSync().run(table);

        try (Connection sql = shop.begin()) {
            outbox.send(sql, Message.to(shop.name()).body("rolled back"));
            sql.rollback();
            outbox.send(sql, Message.to(shop.name()).body("committed"));
            sql.commit();
        }

        SyncFixture.eventually(() -> assertThat(shop.count("kv_outbox")).isZero());
        assertThat(fixture.db().queues().peek(shop.name(), 0, 10))
                .extracting(queued -> queued.sent().bodyText())
                .containsExactly("committed");
    }

    @Test
    void a_copy_includes_each_awaited_transaction_also_right_after_a_migration() throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, Engine.POSTGRESQL).both(SyncedSet.SHOP);
        set.commit("INSERT INTO customers VALUES (1, 'ann', NULL)");
        set.sync.run(set.captureSet());
        set.sync.run(set.followSet());
        SyncFixture.eventually(() -> assertThat(set.target.count("customers")).isEqualTo(1));

        // The target's foreign keys and unique indexes reject a part of either transaction.
        set.commit(
                "INSERT INTO orders VALUES (10, 1, 3)",
                "INSERT INTO items VALUES (100, 10, 1, 1), (101, 10, 2, 2)",
                "UPDATE customers SET last_order = 10");
        assertCopied(set);
        set.commit(
                "DELETE FROM orders", "INSERT INTO orders VALUES (11, 1, 0)", "UPDATE customers SET last_order = 11");
        assertCopied(set);

        set.both("ALTER TABLE orders ADD state TEXT");
        set.commit("UPDATE orders SET state = 'paid'");
        assertCopied(set);
    }

    private static void assertCopied(SyncedSet set) throws Exception {
        TableSync.await(set.followSet(), set.sync.position(set.captureSet()), TIMEOUT);
        set.assertEqual(SyncedSet.SHOP_TABLES);
    }
}
