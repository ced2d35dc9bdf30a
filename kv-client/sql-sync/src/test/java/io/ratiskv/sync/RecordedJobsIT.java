package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.QueuedMessage;
import io.ratiskv.client.Range;
import io.ratiskv.server.testing.EmbeddedMember;
import io.ratiskv.transactions.testing.Recording;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Continues an outbox, a capture and both kinds of follower from the tables, triggers and keys of each release; see
 * {@code src/test/resources/compat}. Each job has stopped between its commits to the store and to the database, or has
 * work waiting, or both.
 */
final class RecordedJobsIT {
    /** The DDL and the digests in the bookmarks contain the name of the database. */
    private static final String DATABASE = "recorded";

    private static final long RECORDED_PAYMENT_ID = 1;
    private static final String PREFIX = "tables/customers/";
    private static final List<String> QUEUES = List.of("payments", "orders", "changes", "expired");
    private static final Message WITH_OPTIONS = Message.to("orders")
            .body("waiting with options")
            .group("ann")
            .header("trace", "1")
            .priority(7)
            .messageId("order-4")
            .routingKey("order.paid");

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @TempDir
    Path directory;

    private KvClient db;
    private TestDatabase shop;
    private OutboxTable outbox;
    private Capture capture;
    private Follow copies;
    private Follow payments;

    @OnEachServer
    void jobs_continue_from_the_tables_triggers_and_receipts_of_a_release(Engine engine) throws Exception {
        String name = "jobs-" + engine.name().toLowerCase(Locale.ROOT) + ".txt";
        Optional<String> release = Recording.requestedRelease();
        if (release.isPresent()) {
            open(engine);
            record().write(release.get(), name);
        }
        for (Path file : Recording.files(name)) {
            open(engine);
            try (TableSync sync = TableSync.of(db)) {
                restore(Recording.read(file));
                assertOutboxContinues(sync);
                assertCaptureAndFollowerContinue(sync);
                assertQueueFollowerContinues(sync);
            } catch (AssertionError e) {
                throw new AssertionError("cannot continue from " + file, e);
            }
        }
    }

    /** Creates the application's tables, and an empty store, because bookmarks refer to its revisions. */
    private void open(Engine engine) throws Exception {
        EmbeddedMember member =
                fixture.closeLater(EmbeddedMember.startAlone(Files.createTempDirectory(directory, "store")));
        db = fixture.closeLater(KvClient.builder().endpoints(member.endpoint()).build());
        QUEUES.forEach(queue -> db.queues().define(QueueSpec.of(queue)));
        db.queues().bind("sales", "orders");
        db.queues().bind("customers", "changes");
        shop = fixture.database(engine, DATABASE);
        shop.execute(
                "CREATE TABLE customers (id INT PRIMARY KEY, name VARCHAR(50))",
                "CREATE TABLE copies (id INT PRIMARY KEY, name VARCHAR(50))",
                "CREATE TABLE payments (amount INT NOT NULL)");
        // The jobs may not replace the tables and triggers that an administrator has created.
        outbox = OutboxTable.of("orders", shop.pool()).table("kv_outbox").createTables(false);
        capture = Capture.of("customers", shop.pool())
                .table("customers")
                .toPrefix(PREFIX)
                .announce("customers")
                .createTables(false);
        copies = Follow.of("copies", shop.pool())
                .prefix(PREFIX)
                .toTable("copies")
                .createTables(false);
        payments = Follow.of("payments", shop.pool())
                .queue("payments")
                .toTable("payments")
                .createTables(false);
    }

    private void assertOutboxContinues(TableSync sync) throws SQLException {
        send(Message.to("orders").body("new"));
        // The upgrade step for an outbox that has kept no relayed rows, and may not create tables.
        shop.executeAsAdministrator(TableSync.ddl(outbox));
        sync.run(outbox);

        eventually(() -> assertThat(sync.status(outbox).waiting()).isZero());
        assertThat(messages("orders"))
                .contains(WITH_OPTIONS)
                .extracting(Message::bodyText)
                .containsExactlyInAnyOrder(
                        "completed", "in the receipt", "waiting", "waiting with options", "to a topic", "new");
        assertThat(sync.status(outbox).rewinds()).isZero();
    }

    private void assertCaptureAndFollowerContinue(TableSync sync) throws SQLException {
        // A follower that loads its table again, instead of continuing at its bookmark, would undo this. So would
        // the continuous comparison.
        shop.execute("UPDATE copies SET name = 'not reloaded' WHERE id = 1");
        RunningJob capturing = sync.run(capture);
        sync.run(copies.continuousComparison(false));
        awaitCopies("1|not reloaded", "3|Cyrus", "4|Di", "6|Ed");
        // The restored triggers cause a repair, which must not be what finds the next changes.
        eventually(() -> assertThat(capturing.status().state()).isEqualTo(JobStatus.State.RUNNING));

        shop.execute(
                "INSERT INTO customers VALUES (7, 'Flo')",
                "UPDATE customers SET name = 'Anna' WHERE id = 1",
                "DELETE FROM customers WHERE id = 3");

        awaitCopies("1|Anna", "4|Di", "6|Ed", "7|Flo");
        eventually(() -> assertThat(sync.status(capture).waiting()).isZero());
        assertThat(messages("changes"))
                .as(
                        "one announcement for each key of the load, the receipt, the waiting change records and the new changes")
                .extracting(message -> Integer.valueOf(message.group().substring(PREFIX.length())))
                .containsExactlyInAnyOrder(1, 2, 3, 4, 5, 2, 3, 5, 6, 4, 7, 1, 3);
        assertThat(sync.status(capture).rewinds()).isZero();
        assertThat(sync.verify(capture.name()).isEqual()).isTrue();
    }

    private void assertQueueFollowerContinues(TableSync sync) throws SQLException {
        db.queues().send(Message.to("payments").body("{\"amount\":2}"));
        sync.run(payments);

        eventually(() -> assertThat(messages("payments")).isEmpty());
        assertThat(shop.rows("SELECT amount FROM payments ORDER BY amount")).containsExactly("1", "2");
    }

    private void restore(Recording recording) throws SQLException {
        shop.executeAsAdministrator(recording.get("sql"));
        // The follower deletes inbox rows after a week.
        shop.executeAsAdministrator(List.of("UPDATE kv_sync_inbox SET changed_ms = " + System.currentTimeMillis()));
        RecordedHistory.restore(db, recording);
        for (String entry : recording.get("message")) {
            String[] words = entry.split(" ", -1);
            db.queues().send(Message.to(words[0]).group(words[1]).body(Recording.decode(words[2])));
        }
        renumberPayment(
                RECORDED_PAYMENT_ID, db.queues().peek("payments", 0, 1).get(0).id());
    }

    /** An upgraded cluster keeps the ids of its messages, but the new one of this test assigns others. */
    private void renumberPayment(long from, long to) throws SQLException {
        long mask = Long.parseLong(db.get("sync/payments/inbox").orElseThrow().valueText());
        shop.executeAsAdministrator(List.of("UPDATE kv_sync_inbox SET id = 'message/" + (to ^ mask)
                + "' WHERE id = 'message/" + (from ^ mask) + "'"));
        // From release 0.4 on, the store names that row, to notice a restore of the database.
        String inserted = "sync/payments/inserted/";
        for (KeyValue witness : db.range(Range.prefix(inserted)).entries()) {
            db.delete(witness.keyText());
            db.put(inserted + "message/" + (to ^ mask), witness.valueText());
        }
    }

    private Recording record() throws SQLException {
        List<String> ddl = new ArrayList<>();
        for (Job job : List.of(outbox, capture, copies, payments)) {
            ddl.addAll(TableSync.ddl(job));
        }
        shop.executeAsAdministrator(ddl);
        Recording recording = new Recording();
        // The payment is recorded as inserted but not acknowledged.
        long paymentId = db.queues().send(Message.to("payments").body("{\"amount\":1}"));
        recordMessages(recording, "payments");
        runJobsUntilTheyCrash();
        renumberPayment(paymentId, RECORDED_PAYMENT_ID);
        recordMessages(recording, "orders");
        recordMessages(recording, "changes");
        RecordedHistory.record(db, recording);

        // The application's rows come before the triggers, which would capture them again.
        for (String table : List.of("customers", "copies", "payments")) {
            recording.addAll("sql", Recording.inserts(shop.pool(), table));
        }
        recording.addAll("sql", ddl.stream().distinct().toList());
        for (String table : List.of(
                "kv_bookmarks",
                "kv_sync_inbox",
                "kv_outbox",
                "kv_changes_customers",
                "kv_relayed_orders",
                "kv_retention")) {
            recording.addAll("sql", Recording.inserts(shop.pool(), table));
        }
        if (shop.engine().isPostgres()) {
            for (String table : List.of("kv_outbox", "kv_changes_customers", "kv_relayed_orders")) {
                recording.add(
                        "sql", "SELECT setval(pg_get_serial_sequence('" + table + "', 'id'), MAX(id)) FROM " + table);
            }
        }
        return recording;
    }

    private void runJobsUntilTheyCrash() throws SQLException {
        shop.execute("INSERT INTO customers VALUES (1, 'Ann'), (2, 'Bob'), (3, 'Cy'), (4, 'Di'), (5, 'Ed')");
        send(Message.to("orders").body("completed"));
        try (TableSync sync = TableSync.of(db)) {
            List.of(outbox, capture, copies, payments).forEach(sync::run);
            awaitCopies("1|Ann", "2|Bob", "3|Cy", "4|Di", "5|Ed");
            eventually(() -> {
                assertThat(sync.jobs()).allMatch(job -> job.status().state() == JobStatus.State.RUNNING);
                assertThat(shop.count("kv_outbox") + shop.count("kv_changes_customers"))
                        .isZero();
                assertThat(shop.count("payments")).isOne();
            });
        }

        // Each relay commits one more receipt, and then fails to move its bookmark. The follower does not run.
        shop.executeAsAdministrator(
                List.of("ALTER TABLE kv_bookmarks ADD CHECK (revision <= " + RecordedHistory.revision(db) + ")"));
        send(Message.to("orders").body("in the receipt"));
        shop.execute("DELETE FROM customers WHERE id = 2", "UPDATE customers SET name = 'Cyrus' WHERE id = 3");
        try (TableSync sync = TableSync.of(db)) {
            List.of(outbox, capture).forEach(sync::run);
            eventually(() -> {
                assertThat(messages("orders")).hasSize(2);
                assertThat(db.get(PREFIX + "2")).isEmpty();
            });
        }

        send(Message.to("orders").body("waiting").delay(Duration.ofMillis(1)));
        send(WITH_OPTIONS);
        send(Message.toTopic("sales").body("to a topic"));
        send(Message.to("expired").timeToLive(Duration.ofMillis(1)));
        // A repair would not find the second change, so only its change record can cause its announcement.
        shop.execute("UPDATE customers SET id = 6 WHERE id = 5", "UPDATE customers SET name = 'Di' WHERE id = 4");
    }

    private void recordMessages(Recording recording, String queue) {
        for (Message message : messages(queue)) {
            recording.add("message", queue + " " + message.group() + " " + Recording.encode(message.body()));
        }
    }

    private void send(Message message) throws SQLException {
        try (Outbox sender = Outbox.withoutRelay(outbox);
                Connection sql = shop.begin()) {
            sender.send(sql, message);
            sql.commit();
        }
    }

    private void awaitCopies(String... rows) {
        eventually(
                () -> assertThat(shop.rows("SELECT * FROM copies ORDER BY id")).containsExactly(rows));
    }

    private List<Message> messages(String queue) {
        return db.queues().peek(queue, 0, 100).stream().map(QueuedMessage::sent).toList();
    }
}
