package io.ratiskv.sync;

import static io.ratiskv.sync.SyncFixture.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.QueueSpec;
import io.ratiskv.sync.internal.capture.CaptureWorker;
import io.ratiskv.sync.internal.follow.queue.QueueFollower;
import io.ratiskv.sync.internal.job.QuietPeriod;
import io.ratiskv.sync.internal.job.Worker;
import io.ratiskv.sync.internal.outbox.OutboxWorker;
import io.ratiskv.sync.internal.verify.ContinuousComparison;
import io.ratiskv.testing.TestSeed;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * What {@link RandomMigrationsIT} does to a capture and a prefix, for the other kinds of jobs. Each order is a row that a
 * capture without triggers copies, and a message that an outbox sends to the follower of a queue. Both databases are
 * dumped, restored and rebuilt at random. No order may reach the ledger twice, and one may be missing only if the follower
 * was blocked for it.
 */
final class RandomRestoresIT {
    private enum Event {
        DUMP,
        RESTORE_SOURCE,
        RESTORE_TARGET,
        REBUILD_SOURCE,
        REBUILD_TARGET,
        ALTER_TARGET,
        RESTART
    }

    @RegisterExtension
    final SyncFixture fixture = new SyncFixture();

    @OnEachDialect
    void no_order_is_duplicated_or_silently_lost_in_a_short_sequence_of_restores_and_rebuilds(Engine engine)
            throws Exception {
        new Run(engine, engine.name().length()).apply(1);
    }

    @OnEachServer
    @Tag("soak")
    void no_order_is_duplicated_or_silently_lost_in_long_random_sequences_of_restores_and_rebuilds(Engine engine)
            throws Exception {
        long first = TestSeed.get();
        for (int i = 0; i < Integer.getInteger("migrations.seeds", 4); i++) {
            new Run(engine, first + i).apply(3);
            fixture.closeOpened();
        }
    }

    private final class Run {
        private final long seed;
        private final Random random;
        private final SyncedTables shop;
        private final TestDatabase target;
        private final String queue;
        private final OutboxTable outbox;
        private final Capture capture;
        private final Follow follow;
        private final AtomicLong nanos = new AtomicLong();

        /** The orders that the ledger must have, in the end. */
        private final Set<String> owed = new HashSet<>();

        private List<Worker> jobs = List.of();
        private LogicalDump sourceDump;
        private LogicalDump targetDump;
        private boolean mayHaveLost;
        private boolean mayBeBlocked;
        private int orders;

        Run(Engine engine, long seed) throws Exception {
            this.seed = seed;
            // The first numbers of neighboring seeds are alike.
            random = new Random(new Random(seed).nextLong());
            shop = SyncedTables.on(fixture, engine, "CREATE TABLE items (id INT PRIMARY KEY)");
            target = fixture.database(engine);
            target.execute("CREATE TABLE ledger (id INT)");
            queue = target.name();
            fixture.db().queues().declare(QueueSpec.of(queue));
            outbox = OutboxTable.of(queue + "_orders", shop.database().pool());
            capture = shop.capture().triggers(false);
            follow = Follow.of(queue, target.pool()).queue(queue).toTable("ledger");
            restart();
            fixture.closeLater(() -> jobs.forEach(Worker::close));
        }

        void apply(int repetitions) throws Exception {
            List<Event> events = new ArrayList<>();
            Stream.of(Event.values()).forEach(event -> events.addAll(Collections.nCopies(repetitions, event)));
            Collections.shuffle(events, random);
            int done = 0;
            try {
                settle();
                order();
                apply(Event.DUMP);
                for (Event event : events) {
                    done++;
                    if (random.nextBoolean()) {
                        order();
                    }
                    apply(event);
                    order();
                    if (random.nextBoolean()) {
                        settle();
                    }
                }
                settle();
            } catch (Exception | AssertionError e) {
                throw new AssertionError("seed " + seed + " fails after " + events.subList(0, done) + ": " + e, e);
            }
        }

        private void apply(Event event) throws Exception {
            switch (event) {
                case DUMP -> {
                    sourceDump = LogicalDump.of(shop.database(), random);
                    // A dump is a snapshot, which this one is only while the follower does not write.
                    follower().close();
                    targetDump = LogicalDump.of(target, random);
                }
                case RESTORE_SOURCE -> {
                    // The restore takes away the messages that the relay has not sent.
                    settle();
                    restore(shop.database(), sourceDump);
                }
                case RESTORE_TARGET -> {
                    mayHaveLost = true;
                    mayBeBlocked = true;
                    restore(target, targetDump);
                }
                case REBUILD_SOURCE -> rebuild(shop.database(), "items", "kv_bookmarks", "kv_outbox");
                case REBUILD_TARGET -> {
                    // Without a recent heartbeat, MySQL and MariaDB leave the decision to an operator.
                    mayBeBlocked |= !target.engine().isPostgres();
                    rebuild(target, "kv_sync_inbox", "ledger");
                }
                case ALTER_TARGET -> target.execute("ALTER TABLE ledger ADD own_" + orders + " INT DEFAULT 0");
                case RESTART -> restart();
            }
        }

        private void restart() {
            jobs.forEach(Worker::close);
            jobs = List.of(
                    new OutboxWorker(fixture.db(), outbox.settings()),
                    new CaptureWorker(
                            fixture.db(),
                            capture.settings(),
                            new ContinuousComparison(fixture.db(), capture.name(), nanos::get)),
                    new QueueFollower(fixture.db(), follow.settings(), QuietPeriod.DEFAULT, nanos::get));
        }

        private Worker follower() {
            return jobs.get(2);
        }

        private void order() throws Exception {
            int id = ++orders;
            try (Connection transaction = shop.database().begin()) {
                TestDatabase.execute(
                        transaction,
                        "INSERT INTO items VALUES (" + id + ")",
                        "INSERT INTO kv_outbox (destination, body) VALUES ('" + queue + "', '{\"id\":" + id + "}')");
                shop.sync().changed(transaction, capture, id);
                transaction.commit();
            }
            owed.add(String.valueOf(id));
            stepRandomly();
        }

        private void stepRandomly() throws InterruptedException {
            for (Worker job : jobs) {
                if (random.nextInt(3) > 0) {
                    MigratedShop.step(job, random.nextInt(4) == 0);
                }
            }
        }

        private void rebuild(TestDatabase database, String... tables) throws Exception {
            MigratedShop.awaitNextSecond(database);
            for (String table : tables) {
                database.execute((database.engine().isPostgres() ? "VACUUM FULL " : "OPTIMIZE TABLE ") + table);
                order();
            }
        }

        /** A statement that fails shows that a job has obstructed the restore. */
        private void restore(TestDatabase database, LogicalDump dump) throws Exception {
            // A restore begins some time after its dump, and so lacks the heartbeat of a later examination.
            nanos.addAndGet(Duration.ofMinutes(1).toNanos());
            MigratedShop.awaitNextSecond(database);
            for (List<String> section : dump.sections()) {
                for (String statement : section) {
                    database.execute(statement);
                    stepRandomly();
                }
                if (database == target) {
                    order();
                }
                for (int i = random.nextInt(3); i > 0; i--) {
                    nanos.addAndGet(Duration.ofMinutes(1).toNanos());
                    stepRandomly();
                }
            }
        }

        private List<String> ledger() throws SQLException {
            return target.rows("SELECT id FROM ledger");
        }

        private void settle() {
            jobs.forEach(Worker::close);
            eventually(() -> {
                nanos.addAndGet(QuietPeriod.DEFAULT.toNanos());
                assertThat(MigratedShop.step(jobs.get(0), false)).isEqualTo(Worker.Condition.RUNNING);
                assertThat(shop.database().count("kv_outbox")).isZero();
                settleCapture();
                Worker.Condition following = MigratedShop.step(follower(), false);
                if (mayBeBlocked && following.problem().contains("'kvctl sync resume FILE " + queue + " --discard'")) {
                    acceptLoss();
                }
                assertThat(following).isEqualTo(Worker.Condition.RUNNING);
                assertThat(fixture.db().queues().find(queue).orElseThrow().messages())
                        .isZero();
                assertThat(ledger()).containsExactlyInAnyOrderElementsOf(owed);
            });
            mayHaveLost = false;
            mayBeBlocked = false;
        }

        private void settleCapture() throws Exception {
            Worker.Condition capturing = MigratedShop.step(jobs.get(1), false);
            if (capturing.problem().contains("has been replaced, and has fewer rows")) {
                shop.sync().resume(capture, TableSync.RowsInDoubt.SEND);
            } else if (capturing.state() == JobStatus.State.LOADING) {
                // This stands for the time after which the claim of a stopped process on a repair expires.
                shop.execute("UPDATE kv_bookmarks SET repaired_us = 0");
            }
            assertThat(capturing).isEqualTo(Worker.Condition.RUNNING);
            assertThat(shop.stored().keySet())
                    .containsExactlyInAnyOrderElementsOf(shop.database().rows("SELECT id FROM items"));
        }

        /** The outbox is empty, so an order that is neither in the queue nor in the ledger is gone. */
        private void acceptLoss() throws SQLException {
            follower().close();
            if (mayHaveLost) {
                Set<String> left = new HashSet<>(ledger());
                fixture.db()
                        .queues()
                        .peek(queue, 0, 100)
                        .forEach(message -> left.add(message.sent().bodyText().replaceAll("\\D", "")));
                owed.retainAll(left);
            }
            shop.sync().resume(follow, TableSync.RowsInDoubt.DISCARD);
        }
    }
}
