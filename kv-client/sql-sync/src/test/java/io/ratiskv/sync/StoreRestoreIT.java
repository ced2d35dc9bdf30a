package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.CompactedException;
import io.ratiskv.client.Consume;
import io.ratiskv.client.Deliveries;
import io.ratiskv.client.Delivery;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Origin;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.ReceivedMessage;
import io.ratiskv.client.TooLargeException;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.follow.prefix.PrefixFollower;
import io.ratiskv.sync.internal.follow.queue.QueueFollower;
import io.ratiskv.sync.internal.job.PublishedStatus;
import io.ratiskv.sync.internal.job.RestorePause;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.outbox.RetentionCap;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Outboxes and followers while the store goes back in time. */
final class StoreRestoreIT {
    private static final String QUEUE = "orders";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @TempDir
    Path directory;

    private RestorableStore store;
    private TestDatabase shop;
    private OutboxTable table;

    private void prepare(Engine engine) throws Exception {
        store = fixture.closeLater(new RestorableStore(directory));
        shop = fixture.database(engine);
        table = OutboxTable.of("orders", shop.pool());
        declare();
    }

    private KvClient db() {
        return store.db();
    }

    private void declare() {
        db().queues().declare(QueueSpec.of(QUEUE));
    }

    private void replaceStore() throws Exception {
        store.replaceWithEmpty();
        declare();
    }

    private void send(String... bodies) throws SQLException {
        commit(Stream.of(bodies).map(Message.to(QUEUE)::body).toList());
    }

    private void commit(List<Message> messages) throws SQLException {
        try (Outbox outbox = Outbox.withoutRelay(table);
                Connection sql = table.pool().getConnection()) {
            sql.setAutoCommit(false);
            for (Message message : messages) {
                outbox.send(sql, message);
            }
            sql.commit();
        }
    }

    private SteppedJob relay(OutboxTable definition) {
        return SteppedJob.of(fixture, new OutboxWorker(db(), definition.settings()));
    }

    private void relay(String... bodies) throws SQLException {
        send(bodies);
        relay(table).drain();
    }

    private void pruneAll() {
        SteppedJob relay = relay(table.keepRelayed(Duration.ofSeconds(1)));
        relay.until(() -> {
            relay.inspect();
            assertThat(shop.count("kv_relayed_orders")).isZero();
        });
    }

    private List<String> queued() {
        List<String> bodies = new ArrayList<>();
        List<QueuedMessage> page = db().queues().peek(QUEUE, 0, 1_000);
        while (!page.isEmpty()) {
            page.forEach(message -> bodies.add(message.sent().bodyText()));
            page = db().queues().peek(QUEUE, page.get(page.size() - 1).id(), 1_000);
        }
        return bodies;
    }

    private List<String> notes() throws SQLException {
        return TableSync.of(db()).status(table).notes();
    }

    private ReceivedMessage take(String queue, boolean fails) throws InterruptedException {
        try (Deliveries deliveries = db().queues().take(Consume.from(queue).prefetch(1))) {
            Delivery delivery = deliveries.poll(TIMEOUT).orElseThrow();
            if (fails) {
                delivery.dead("for the test");
            } else {
                delivery.done();
            }
            return delivery.message();
        }
    }

    private String takeOrigin(String queue) throws InterruptedException {
        return take(queue, false).origin().orElseThrow().id();
    }

    @OnEachDialect
    void the_queue_has_each_row_once_and_in_order_after_restores_to_earlier_later_and_sibling_backups(Engine engine)
            throws Exception {
        prepare(engine);
        table = OutboxTable.of("orders", shop.newLimitedPool()).createTables(false);
        shop.executeAsAdministrator(TableSync.ddl(table));
        assertThat(TableSync.of(db()).check(table)).isEmpty();
        relay("a1");
        Path early = store.backUp();
        relay("a2", "a3");
        Path late = store.backUp();
        relay("a4");

        store.restore(early);
        relay("b1");
        assertThat(queued()).containsExactly("a1", "a2", "a3", "a4", "b1");
        Path sibling = store.backUp();
        relay("b2");

        store.restore(late);
        relay("c1");
        assertThat(queued()).containsExactly("a1", "a2", "a3", "a4", "b1", "b2", "c1");

        store.restore(sibling);
        relay();
        assertThat(queued()).containsExactly("a1", "a2", "a3", "a4", "b1", "b2", "c1");
        assertThat(notes()).isEmpty();
    }

    @OnAnyServer
    void concurrent_relays_resend_kept_rows_before_new_rows_and_then_prune_them(Engine engine) throws Exception {
        prepare(engine);
        List<String> bodies = IntStream.range(0, 1_300).mapToObj(i -> "m" + i).toList();
        relay(bodies.subList(0, 1_290).toArray(String[]::new));
        replaceStore();
        send(bodies.subList(1_290, 1_300).toArray(String[]::new));

        try (TableSync first = TableSync.of(db());
                TableSync second = TableSync.of(db())) {
            first.run(table);
            second.run(table);
            eventually(() -> assertThat(queued()).hasSizeGreaterThanOrEqualTo(bodies.size()));
        }
        relay();

        assertThat(queued()).isEqualTo(bodies);
        pruneAll();
        assertThat(notes()).isEmpty();
        replaceStore();
        relay();
        assertThat(notes()).singleElement().asString().contains("those relayed before");
    }

    @Test
    void rows_pending_a_resend_are_not_pruned_and_are_not_resent_if_a_restored_store_has_them() throws Exception {
        prepare(Engine.POSTGRESQL);
        relay("a1", "a2");
        Path end = store.backUp();
        relay("a3", "discarded");
        store.replaceWithEmpty();
        shop.execute("UPDATE kv_relayed_orders SET relayed_us = 1");
        SteppedJob holding = relay(table);
        holding.until(() -> assertThat(holding.condition().problem()).contains("kvctl queue define"));
        assertThat(shop.count("kv_outbox")).isEqualTo(4);
        long lastCopy =
                Long.parseLong(shop.rows("SELECT MAX(id) FROM kv_outbox").get(0));
        assertThat(TableSync.of(db()).discard(table, lastCopy)).isTrue();

        store.restore(end);
        relay();

        assertThat(queued()).containsExactly("a1", "a2", "a3");
    }

    @Test
    void a_round_that_the_relay_failed_to_record_is_not_resent_to_a_restored_store_that_has_it() throws Exception {
        prepare(Engine.POSTGRESQL);
        relay("a1");
        send("a2");
        shop.execute("ALTER TABLE kv_relayed_orders ADD CONSTRAINT fails CHECK (id < 0) NOT VALID");
        assertThat(relay(table).blocked()).contains("fails");
        assertThat(queued()).containsExactly("a1", "a2");
        Path end = store.backUp();
        shop.execute("ALTER TABLE kv_relayed_orders DROP CONSTRAINT fails");
        replaceStore();
        relay("b1");

        store.restore(end);
        relay();

        assertThat(queued()).containsExactly("a1", "a2", "b1");
    }

    @Test
    void a_restore_to_before_the_keep_relayed_period_reports_possible_loss_until_an_operator_accepts_it()
            throws Exception {
        prepare(Engine.POSTGRESQL);
        relay("a1");
        Path early = store.backUp();
        relay("pruned");
        pruneAll();
        relay("a3");
        // A failover of the database counts a rewind too, but loses no message.
        shop.execute("UPDATE kv_bookmarks SET rewinds = rewinds + 1, repairs_due = repairs_due + 1");
        relay();
        assertThat(notes()).isEmpty();

        store.restore(early);
        relay();

        assertThat(queued()).containsExactly("a1", "a3");
        assertThat(notes()).singleElement().asString().contains("may be lost", "resume FILE orders --discard");
        TableSync sync = TableSync.of(db());
        assertThat(sync.check(table, List.of()).notes()).isEqualTo(notes());
        sync.resume(table, TableSync.RowsInDoubt.DISCARD);
        assertThat(notes()).isEmpty();
    }

    @Test
    void rows_relayed_without_keep_relayed_are_reported_as_lost_only_if_the_restored_store_lacks_them()
            throws Exception {
        prepare(Engine.POSTGRESQL);
        OutboxTable plain = table.keepRelayed(Duration.ZERO);
        send("a1");
        relay(plain).drain();
        assertThat(take(QUEUE, false).origin()).isEmpty();
        relay();
        Path begun = store.backUp();
        relay("a2");
        store.restore(begun);
        relay();
        assertThat(queued()).containsExactly("a2");
        assertThat(notes()).isEmpty();

        send("not kept");
        assertThat(relay(plain).drain().notes()).singleElement().asString().contains("keep-relayed is 0");
        store.restore(begun);
        relay();

        assertThat(queued()).containsExactly("a2");
        assertThat(notes()).singleElement().asString().contains("may be lost");
    }

    @Test
    void exactly_the_rows_that_were_accepted_are_resent_although_their_message_ids_now_collide() throws Exception {
        prepare(Engine.POSTGRESQL);
        Message first = Message.to(QUEUE).messageId("daily").body("monday");
        commit(List.of(first, first.body("duplicate")));
        relay();
        assertThat(queued()).containsExactly("monday");
        // Like the end of the deduplication time, this makes the queue forget the id.
        db().queues().purge(QUEUE);
        db().queues().delete(QUEUE);
        declare();
        commit(List.of(first.body("tuesday")));
        relay();
        assertThat(queued()).containsExactly("tuesday");

        replaceStore();
        commit(List.of(first.body("new duplicate")));
        relay();

        assertThat(queued()).containsExactly("monday", "tuesday");
        assertThat(db().queues().peek(QUEUE, 0, 2).get(1).sent().headers())
                .containsEntry("ratis-kv.message-id", "daily");
    }

    @Test
    void resent_rows_are_held_only_while_their_topic_has_no_binding_at_all() throws Exception {
        prepare(Engine.POSTGRESQL);
        Message sale = Message.toTopic("sales").routingKey("paid");
        db().queues().bind("sales", QUEUE, "paid");
        commit(List.of(sale.routingKey("viewed").body("unmatched"), sale.body("a1")));
        relay();

        replaceStore();
        commit(List.of(sale.body("b1")));
        send("other");
        SteppedJob relay = relay(table);
        relay.until(() -> assertThat(queued()).containsExactly("other"));
        assertThat(relay.condition().state()).isEqualTo(JobStatus.State.HOLDING);
        assertThat(relay.condition().problem()).contains("topic 'sales'", "has no binding");
        assertThat(shop.count("kv_outbox")).isEqualTo(3);

        db().queues().bind("sales", QUEUE, "paid");
        relay.until(() -> assertThat(queued()).containsExactly("other", "a1", "b1"));
    }

    @OnAnyServer
    void an_outbox_that_keeps_no_rows_reports_a_loss_until_it_is_accepted(Engine engine) throws Exception {
        prepare(engine);
        table = table.keepRelayed(Duration.ZERO);
        relay("a1");
        db().delete("sync/orders/receipt");
        relay("a2");
        assertThat(notes()).isEmpty();
        JobStatus withoutLoss = TableSync.of(db()).status(table);

        replaceStore();
        relay("b1");

        assertThat(relay(table).drain().notes()).singleElement().asString().contains("may be lost", "kept no rows");
        assertThat(TableSync.keepsRelayed(db(), "orders")).isFalse();
        PublishedStatus.write(db(), withoutLoss);
        JobStatus reported = TableSync.reported(db()).get(0);
        assertThat(reported.loss()).hasValue(notes().get(0));
        PublishedStatus.write(db(), reported);

        TableSync.of(db()).resume(table, TableSync.RowsInDoubt.DISCARD);
        assertThat(TableSync.reported(db()).get(0).loss()).isEmpty();
        assertThat(relay(table).drain().notes()).isEmpty();
    }

    @Test
    void a_paused_restore_stops_running_relays_and_followers_and_shows_only_a_real_loss() throws Exception {
        prepare(Engine.POSTGRESQL);
        table = table.keepRelayed(Duration.ZERO);
        shop.execute("CREATE TABLE copy (id INT PRIMARY KEY)");
        Follow follow = Follow.of("copy", shop.pool()).prefix("items/");
        Supplier<SteppedJob> follower = () -> SteppedJob.of(fixture, new PrefixFollower(db(), follow.settings()));
        follower.get().load().close();
        relay("a1");
        Path early = store.backUp();
        relay("a2");
        Path late = store.backUp();
        db().put("items/1", "{}");
        follower.get().until(() -> assertThat(shop.count("copy")).isOne()).close();
        SteppedJob running = SteppedJob.of(fixture, new OutboxWorker(store.unawareClient(), table.settings()))
                .drain();
        RestorePause pause = new RestorePause(db(), "orders");
        pause.requireRunning("nothing is sent");

        store.restorePaused(early);
        assertThatThrownBy(() -> db().txn(Txn.of(pause.fence(), Message.to(QUEUE))))
                .isInstanceOf(CompactedException.class);
        assertThat(relay(table).blocked()).contains("is paused");
        assertThat(notes()).singleElement().asString().contains("may be lost", "between");
        send("b1");
        assertThat(running.blocked()).contains("is paused");
        assertThat(queued()).containsExactly("a1");
        assertThat(follower.get().blocked()).contains("is paused");
        assertThat(shop.count("copy")).isOne();

        store.restorePaused(late);
        assertThat(running.blocked()).contains("is paused");
        assertThat(notes()).isEmpty();
        db().admin().acceptRestore();
        running.drain();
        assertThat(queued()).containsExactly("a1", "a2", "b1");
        follower.get().until(() -> assertThat(shop.count("copy")).isZero()).close();
    }

    @OnEachDialect
    void an_outbox_without_the_tables_for_kept_rows_waits_until_an_administrator_has_created_them(Engine engine)
            throws Exception {
        prepare(engine);
        table = OutboxTable.of("orders", shop.newLimitedPool());
        OutboxTable plain = table.keepRelayed(Duration.ZERO);
        shop.executeAsAdministrator(TableSync.ddl(plain));
        send("a1");
        relay(plain).drain();
        assertThat(TableSync.of(db()).check(table))
                .hasSize(2)
                .allMatch(problem -> problem.contains("kvctl sync ddl") && problem.contains("keep-relayed to 0"));

        send("a2");
        SteppedJob relay = relay(table);
        assertThat(relay.blocked()).contains("kv_relayed_orders", "kvctl sync ddl", "keep-relayed to 0");
        assertThat(queued()).containsExactly("a1");

        shop.executeAsAdministrator(TableSync.ddl(table));
        assertThat(relay.drain().notes()).isEmpty();
        assertThat(take(QUEUE, false).origin()).isEmpty();
        assertThat(take(QUEUE, false).origin()).isPresent();
        assertThat(TableSync.keepsRelayed(db(), "orders")).isTrue();
    }

    private SteppedJob relayWithin(RetentionCap cap, String... kept) {
        SteppedJob relay = SteppedJob.of(fixture, new OutboxWorker(db(), table.settings(), System::nanoTime, cap));
        return relay.until(() -> {
            relay.inspect();
            assertThat(shop.rows("SELECT message_group FROM kv_relayed_orders ORDER BY id"))
                    .containsExactly(kept);
        });
    }

    @OnEachDialect
    void rows_beyond_the_cap_are_pruned_and_only_a_restore_behind_them_reports_a_loss(Engine engine) throws Exception {
        prepare(engine);
        List<Path> backups = new ArrayList<>();
        for (String body : List.of("a1", "a2", "a3", "a4")) {
            commit(List.of(Message.to(QUEUE).group(body).body(body)));
            relay();
            if (backups.size() < 2) {
                backups.add(store.backUp());
            }
        }
        assertThat(relayWithin(new RetentionCap(4, 8), "a1", "a2", "a3", "a4").notes())
                .isEmpty();
        relayWithin(new RetentionCap(3, 8), "a2", "a3", "a4");
        assertThat(relayWithin(new RetentionCap(4, 5), "a3", "a4").notes())
                .singleElement()
                .asString()
                .contains("before their period ends");

        store.restore(backups.get(1));
        relay();
        assertThat(queued()).containsExactly("a1", "a2", "a3", "a4");
        assertThat(notes()).isEmpty();

        store.restore(backups.get(0));
        relay();
        assertThat(queued()).containsExactly("a1", "a3", "a4");
        assertThat(notes()).singleElement().asString().contains("may be lost", "before the oldest kept row");
    }

    @Test
    void a_row_has_a_unique_origin_id_in_each_queue_that_survives_a_redrive_and_a_resend() throws Exception {
        prepare(Engine.POSTGRESQL);
        Runnable bind = () -> List.of(QUEUE, "audit").forEach(queue -> {
            db().queues().declare(QueueSpec.of(queue));
            db().queues().bind("sales", queue);
        });
        bind.run();
        commit(List.of(Message.toTopic("sales").body("a1").header("trace", "1")));
        relay();
        ReceivedMessage first = take(QUEUE, true);
        String origin = first.origin().orElseThrow().id();
        assertThat(first.sent().headers()).containsOnlyKeys("trace");
        assertThat(takeOrigin("audit")).isNotEqualTo(origin);
        db().queues().redrive(QUEUE + ".dead");
        assertThat(takeOrigin(QUEUE)).isEqualTo(origin);
        db().queues().send(first.sent().passedTo(QUEUE));
        assertThat(take(QUEUE, false).origin()).isEmpty();

        store.replaceWithEmpty();
        bind.run();
        // The next row gets the id of the first.
        shop.execute("TRUNCATE kv_outbox RESTART IDENTITY");
        commit(List.of(Message.toTopic("sales").body("a1").header("trace", "1")));
        relay();

        assertThat(takeOrigin(QUEUE)).isEqualTo(origin);
        assertThat(takeOrigin(QUEUE)).isNotEqualTo(origin);
        Message full = Message.to(QUEUE).header("h", "x".repeat(Message.HEADERS_BYTES_MAX - Origin.HEADER.length()));
        assertThatThrownBy(() -> commit(List.of(full))).isInstanceOf(TooLargeException.class);
    }

    @Test
    void a_follower_inserts_nothing_twice_after_a_restore_to_before_its_first_start() throws Exception {
        prepare(Engine.POSTGRESQL);
        shop.execute("CREATE TABLE payments (n INT)");
        db().queues().send(Message.to(QUEUE).body("{\"n\":1}"));
        Path waiting = store.backUp();
        relay("{\"n\":2}");
        follow();

        store.restore(waiting);
        relay("{\"n\":3}");
        assertThat(queued()).hasSize(3);
        follow();

        assertThat(shop.rows("SELECT n FROM payments ORDER BY n")).containsExactly("1", "2", "3");
    }

    private void follow() {
        Follow follow = Follow.of("payments", shop.pool()).queue(QUEUE).toTable("payments");
        try (SteppedJob follower = SteppedJob.of(fixture, new QueueFollower(db(), follow.settings()))) {
            follower.until(() -> assertThat(queued()).isEmpty());
        }
    }
}
