package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.Message;
import io.ratiskv.client.Op;
import io.ratiskv.client.Origin;
import io.ratiskv.client.Put;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Txn;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.set.capture.SetCaptureWorker;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.testing.database.DatabaseMeter;
import io.ratiskv.testing.database.DatabaseMeter.Cost;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Counts what a message costs its database. The cost must not depend on deleted rows, on the backlog, or on the plans
 * and statistics of the time when the tables were small. Each test prints its counts.
 */
final class CostIT {
    private static final int DELETED = 30_000;
    private static final int BACKLOG = 10_000;
    private static final int BATCH = 500;

    /** More than the executions after which PostgreSQL and its driver keep a plan. */
    private static final int SINGLE_MESSAGES = 13;

    private static final String ITEMS = "CREATE TABLE items (id INT PRIMARY KEY, n INT)";

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    private TestDatabase shop;
    private DatabaseMeter meter;
    private DataSource pool;
    private DataSource application;
    private int sent;

    /** Inserts this many rows that a job must relay, with ids from {@code first} on. */
    private interface Writer {
        String insert(int first, int count);
    }

    private void prepare(Engine engine) throws Exception {
        prepare(fixture.database(engine));
    }

    private void prepare(TestDatabase database) throws Exception {
        shop = database;
        if (!shop.engine().isPostgres()) {
            shop.executeAsAdministrator(List.of("GRANT SUPER, PROCESS ON *.* TO " + shop.name()));
        }
        meter = fixture.closeLater(new DatabaseMeter(shop.administratorUrl()));
        pool = meter.publishing(shop.newPool(config -> config.setJdbcUrl(meter.metered(config.getJdbcUrl()))));
        application = meter.publishing(shop.newPool(config -> {}));
        fixture.db().queues().declare(QueueSpec.of(shop.name()));
    }

    private void execute(String... statements) throws SQLException {
        try (Connection connection = application.getConnection()) {
            TestDatabase.execute(connection, statements);
        }
    }

    private static String numbers(int first, int count) {
        String digit = "(SELECT 0 d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3 UNION SELECT 4 UNION SELECT 5"
                + " UNION SELECT 6 UNION SELECT 7 UNION SELECT 8 UNION SELECT 9)";
        return count == 1
                ? "(SELECT " + first + " AS n) numbers"
                : "(SELECT " + first + " + a.d + 10 * b.d + 100 * c.d + 1000 * e.d + 10000 * f.d AS n FROM " + digit
                        + " a, " + digit + " b, " + digit + " c, " + digit + " e, " + digit + " f) numbers WHERE n < "
                        + (first + count);
    }

    private void analyze(String... tables) throws SQLException {
        for (String table : tables) {
            execute((shop.engine().isPostgres() ? "ANALYZE " : "ANALYZE TABLE ") + table);
        }
    }

    private Cost report(String what, Cost cost) {
        System.out.println(shop.engine() + ", " + what + ": " + cost);
        return cost;
    }

    /** Returns the median of the runs, because a periodic task can fall into any of them. */
    private Cost median(DatabaseMeter.Work before, DatabaseMeter.Work work) throws Exception {
        List<Cost> costs = new ArrayList<>();
        for (int i = 0; i < SINGLE_MESSAGES; i++) {
            before.run();
            costs.add(meter.measure(1, work));
        }
        costs.sort(Comparator.comparingDouble(Cost::pages));
        return costs.get(costs.size() / 2);
    }

    private void write(Writer writer, int count) throws SQLException {
        execute(writer.insert(sent, count));
        sent += count;
    }

    private static void stepUntilIdle(SteppedJob job) throws Exception {
        for (var pause = job.step(); pause.maxMillis() == pause.minMillis(); pause = job.step()) {
            assertThat(job.condition().problem()).isEmpty();
        }
    }

    private void assertRelayCost(String kind, SteppedJob job, SteppedJob other, String table, Writer writer)
            throws Exception {
        job.drain();
        other.drain();
        write(writer, 1);
        analyze(table, "kv_bookmarks", "items");
        Cost message = report(kind + ", new", median(() -> write(writer, 1), () -> stepUntilIdle(job)));
        Cost poll = report(kind + ", new, idle", median(() -> {}, job::step));

        try (Connection dump = shop.begin()) {
            dump.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
            TestDatabase.execute(dump, "SELECT * FROM kv_bookmarks");
            // This leaves what thousands of rounds would have left, in less time.
            write(writer, DELETED);
            execute("DELETE FROM " + table, "DELETE FROM items");
            if (shop.engine().isPostgres()) {
                execute(
                        "DO $$ BEGIN FOR i IN 1..2000 LOOP UPDATE kv_bookmarks SET rewinds = rewinds; END LOOP; END $$");
            }
            for (SteppedJob idle : List.of(job, other)) {
                eventually(
                        () -> assertThat(meter.measure(1, idle::step).pages()).isLessThan(2 * poll.pages() + 20));
            }
            Cost behind = median(() -> write(writer, 1), () -> stepUntilIdle(job));
            assertThat(report(kind + ", old snapshot", behind).pages()).isLessThan(1.5 * message.pages() + 100);
            assertThat(behind.roundTrips()).isLessThan(message.roundTrips() + 15);
            dump.rollback();
        }
    }

    private void assertBacklogCost(String kind, SteppedJob job, String table, Writer writer) throws Exception {
        job.drain();
        write(writer, 1);
        analyze(table, "items");
        median(() -> write(writer, 1), () -> stepUntilIdle(job));
        write(writer, BACKLOG);
        Cost cost = report(kind + ", backlog", meter.measure(BACKLOG, () -> stepUntilIdle(job)));
        assertThat(shop.count(table)).isZero();
        assertThat(cost.roundTrips()).isLessThan(0.2);
        // An outbox may count its kept rows for the cap during the measurement, which takes one more for each.
        assertThat(cost.rows()).isLessThan(kind.equals("outbox") ? 10 : 5.5);
    }

    private SteppedJob outbox() {
        OutboxTable table = OutboxTable.of(shop.name(), pool).keepRelayed(Duration.ofHours(1));
        return SteppedJob.of(fixture, new OutboxWorker(fixture.db(), table.settings()));
    }

    private SteppedJob capture() {
        return SteppedJob.of(fixture, Capture.of(shop.name(), pool).table("items"));
    }

    private SteppedJob set() {
        ContinuousComparison never = new ContinuousComparison(fixture.db(), shop.name(), () -> 0);
        return SteppedJob.of(
                fixture,
                new SetCaptureWorker(
                        fixture.db(), CaptureSet.of(shop.name(), pool).settings(), never));
    }

    private String messages(int first, int count) {
        return "INSERT INTO kv_outbox (destination, body) SELECT '" + shop.name() + "', '" + "x".repeat(100) + "' FROM "
                + numbers(first, count);
    }

    private static String items(int first, int count) {
        return "INSERT INTO items SELECT n, n FROM " + numbers(first, count);
    }

    @OnEachDriver
    void an_old_snapshot_does_not_raise_the_cost_of_an_outbox(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertRelayCost("outbox", outbox(), outbox(), "kv_outbox", this::messages);
    }

    @OnEachDriver
    void an_old_snapshot_does_not_raise_the_cost_of_a_capture(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertRelayCost("capture", capture(), capture(), "kv_changes_" + shop.name(), CostIT::items);
    }

    @OnEachDriver
    void an_old_snapshot_does_not_raise_the_cost_of_a_set(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertRelayCost("set", set(), set(), "kv_changes_" + shop.name(), CostIT::items);
    }

    @OnEachDriver
    void a_backlog_does_not_raise_the_cost_of_an_outbox(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertBacklogCost("outbox", outbox(), "kv_outbox", this::messages);
        Cost counting = report("outbox, restart", meter.measure(BACKLOG, () -> stepUntilIdle(outbox())));
        assertThat(counting.rows())
                .as("a new relay reads each kept row about once")
                .isLessThan(1.5);
        fixture.db().queues().deleteWithMessages(shop.name());
    }

    @OnEachDriver
    void a_backlog_does_not_raise_the_cost_of_a_capture(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertBacklogCost("capture", capture(), "kv_changes_" + shop.name(), CostIT::items);
    }

    @OnEachDriver
    void a_backlog_does_not_raise_the_cost_of_a_set(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        assertBacklogCost("set", set(), "kv_changes_" + shop.name(), CostIT::items);
    }

    private void commit(int count, IntFunction<Op> operation) {
        List<Op> parts = new ArrayList<>();
        for (int first = sent; first < sent + count; first += 100) {
            parts.add(Txn.of(
                    List.of(),
                    IntStream.range(first, Math.min(first + 100, sent + count))
                            .mapToObj(operation)
                            .toList(),
                    List.of()));
        }
        fixture.db().txn(Txn.of(List.of(), parts, List.of()));
        sent += count;
    }

    private void sendAndAwait(int count) {
        // Every other message lacks a field.
        commit(
                count,
                n -> Origin.named(shop.name() + n, Instant.now())
                        .attachTo(Message.to(shop.name()).body("{\"id\":" + n + (n % 2 == 0 ? ",\"n\":1}" : "}"))));
        eventually(() -> assertThat(
                        fixture.db().queues().find(shop.name()).orElseThrow().messages())
                .isZero());
    }

    @OnEachDriver
    void the_follower_of_a_queue_writes_batches_whatever_the_size_of_its_inbox(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        SteppedJob.of(fixture, Follow.of(shop.name(), pool).queue(shop.name()).toTable("items"))
                .load();
        sendAndAwait(1);
        analyze("kv_sync_inbox");
        report("queue, new", median(() -> {}, () -> sendAndAwait(1)));
        execute("INSERT INTO kv_sync_inbox (id, state, changed_ms) SELECT CONCAT('message/-', n), 'DONE', 0 FROM "
                + numbers(0, DELETED));

        Cost cost = report("queue, backlog", meter.measure(BATCH, () -> sendAndAwait(BATCH)));

        assertThat(shop.count("items")).isEqualTo(sent);
        assertThat(cost.roundTrips()).isLessThan(1);
        assertThat(cost.rows()).isLessThan(30);
    }

    @OnEachDriver
    void the_follower_of_a_prefix_writes_batches(Engine engine) throws Exception {
        prepare(engine);
        execute(ITEMS);
        String prefix = shop.name() + "/";
        SteppedJob follower = SteppedJob.of(
                        fixture, Follow.of(shop.name(), pool).prefix(prefix).toTable("items"))
                .load();
        for (int value = 1; value <= 2; value++) {
            String json = "{\"n\":" + value + "}";
            String written = "items WHERE n = " + value;
            sent = 0;
            commit(BATCH, n -> Put.of(prefix + n, json));
            Cost cost = meter.measure(
                    BATCH,
                    () -> follower.until(() -> assertThat(shop.count(written)).isEqualTo(BATCH)));
            assertThat(report("prefix", cost).roundTrips()).isLessThan(0.2);
        }
    }

    @OnEachDriver
    void the_follower_of_a_set_inserts_updates_and_deletes_in_batches(Engine engine) throws Exception {
        SyncedSet set = new SyncedSet(fixture, Engine.POSTGRESQL, engine)
                .both("CREATE TABLE items (id INT, part INT, n INT, name VARCHAR(20), PRIMARY KEY (id, part))");
        prepare(set.target);
        set.following(none -> FollowSet.of(shop.name(), pool, set.source.name()))
                .copy();
        for (String change : List.of(
                "INSERT INTO items SELECT n / 2, n % 2, n, NULL FROM " + numbers(0, 2 * BATCH),
                "UPDATE items SET n = CASE WHEN n % 3 > 0 THEN -n END, name = CONCAT('it''s ', n)",
                "DELETE FROM items WHERE id > 0")) {
            set.commit(change);
            Cost cost = report("set, " + change.substring(0, 6), meter.measure(2 * BATCH, set::copy));
            assertThat(shop.rows("SELECT * FROM items ORDER BY 1, 2"))
                    .isEqualTo(set.source.rows("SELECT * FROM items ORDER BY 1, 2"));
            assertThat(cost.roundTrips()).isLessThan(0.3);
        }
    }
}
