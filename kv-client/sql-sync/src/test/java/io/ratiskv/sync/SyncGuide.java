package io.ratiskv.sync;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;

/** The examples of the outbox and table sync in the manual. */
final class SyncGuide {
    private SyncGuide() {}

    static void outbox(KvClient db, DataSource pool, long order) throws SQLException {
        db.queues().declare(QueueSpec.of("points"));
        Outbox outbox = Outbox.of(db, "orders", pool);

        try (Connection sql = pool.getConnection()) {
            sql.setAutoCommit(false);
            confirm(sql, order);
            outbox.send(sql, Message.to("points").group("ann").body("order 7"));
            sql.commit();
        }
    }

    static Differences tableSync(KvClient db, DataSource shop, DataSource billing) throws SQLException {
        TableSync sync = TableSync.of(db);
        sync.run(Capture.of("customers", shop)
                .table("customers")
                .columns("id", "name")
                .toPrefix("tables/customers/"));
        sync.run(Follow.of("billing", billing).prefix("tables/customers/").toTable("customers_copy"));

        Differences found = sync.verify("billing");
        sync.run(Follow.of("ledger", billing).queue("payments").toTable("payments"));
        sync.run(Follow.of("invoices", billing)
                .queue("orders")
                .columns("id", "customer_id", "coupon")
                .optional("coupon")
                .ignore("traceId"));
        return found;
    }

    static void tableSets(KvClient db, DataSource shop, DataSource billing) throws Exception {
        TableSync sync = TableSync.of(db);
        CaptureSet capture = CaptureSet.of("shop", shop).exclude("sessions", "tmp_*");
        FollowSet copy = FollowSet.of("billing-shop", billing, "shop");
        sync.run(capture);
        sync.run(copy);

        Position position = sync.position(capture);
        String header = position.toString();

        TableSync.await(copy, Position.parse(header), Duration.ofSeconds(5));
    }

    private static void confirm(Connection sql, long order) throws SQLException {
        try (PreparedStatement update = sql.prepareStatement("UPDATE orders SET confirmed = TRUE WHERE id = ?")) {
            update.setLong(1, order);
            update.executeUpdate();
        }
    }
}
