package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.SyncChecks.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.sync.SyncDatabase.Engine;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.Outbox;
import io.ratiskv.sync.TableSync;
import io.ratiskv.sync.TableSync.RowsInDoubt;
import io.ratiskv.testing.database.PostgresServer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * The database or the store returns to an earlier state while an outbox, a capture and a follower are running. Their pool
 * is suspended while the database is replaced, so no error tells them of it.
 */
class SyncRestoreIT {
    /** The name whose prefix the test writes and the follower copies. */
    private static final String PRICES = "prices";

    /** After a crash, a sequence of PostgreSQL skips up to 32 values. With more rows than that, ids repeat. */
    private static final int ROUND_MESSAGES = 20;

    private static final List<String> EARLY = bodies("early", 5);
    private static final List<String> LATE = bodies("late", 3 * ROUND_MESSAGES);
    private static final List<String> FRESH = bodies("fresh", 3 * ROUND_MESSAGES);

    /** MySQL and MariaDB take long to initialize, so the tests share them. */
    private static final Map<Engine, SyncDatabase> SHARED = new EnumMap<>(Engine.class);

    private interface Operation {
        void run() throws Exception;
    }

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private LocalCluster cluster;
    private KvClient db;
    private SyncDatabase database;
    private HikariDataSource pool;
    private Jobs jobs;
    private TableSync sync;
    private Outbox outbox;

    @AfterAll
    static void closeShared() throws Exception {
        for (SyncDatabase shared : SHARED.values()) {
            shared.close();
        }
        SHARED.clear();
    }

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    @Tag("soak")
    void after_the_promotion_of_a_lagging_replica_nothing_is_sent_twice_and_the_copies_are_repaired() throws Exception {
        install(Engine.POSTGRESQL, "promotion");
        PostgresServer primary = (PostgresServer) database.server();
        PostgresServer replica = database.startReplica();
        assertRewindIsHandled(
                () -> {
                    primary.awaitReplayOn(replica);
                    replica.kill();
                },
                () -> {
                    primary.kill();
                    replica.restart();
                    replica.promote();
                });
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void after_a_restore_within_the_history_nothing_is_sent_twice_and_the_copies_are_repaired(Engine engine)
            throws Exception {
        install(engine, "rewind-" + engine);
        assertRewindIsHandled(database.server()::backUp, database.server()::restore);
    }

    private void assertRewindIsHandled(Operation save, Operation goBack) throws Exception {
        loseCommits(save, goBack);

        assertQueueEndsAs(List.of(EARLY, LATE, FRESH));
        assertCopiesAreRepaired();
        assertThat(sync.status(jobs.outbox()).rewinds()).isEqualTo(1);
        assertThat(sync.status(jobs.capture()).rewinds()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({
        "POSTGRESQL, SEND",
        "POSTGRESQL, DISCARD",
        "MYSQL, SEND",
        "MYSQL, DISCARD",
        "MARIADB, SEND",
        "MARIADB, DISCARD"
    })
    @Tag("soak")
    void after_a_restore_beyond_the_history_the_outbox_waits_for_a_decision(Engine engine, RowsInDoubt decision)
            throws Exception {
        install(engine, "compacted-" + engine + "-" + decision);
        loseCommits(database.server()::backUp, () -> {
            db.admin().compact(db.put("unrelated", "").revision());
            database.server().restore();
        });

        eventually("the outbox to be blocked", () -> {
            JobStatus status = sync.status(jobs.outbox().name());
            assertThat(status.state()).isEqualTo(JobStatus.State.BLOCKED);
            assertThat(status.problem()).contains("may already have been sent", "kvctl sync resume");
        });
        assertCopiesAreRepaired();
        assertThat(SyncChecks.queued(db, database.name())).isEqualTo(joined(List.of(EARLY, LATE)));

        long discarded = sync.resume(jobs.outbox(), decision);

        boolean sends = decision == RowsInDoubt.SEND;
        assertThat(discarded).isEqualTo(sends ? 0 : EARLY.size());
        assertQueueEndsAs(sends ? List.of(EARLY, LATE, EARLY, FRESH) : List.of(EARLY, LATE, FRESH));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("soak")
    void after_a_restore_of_the_store_the_outbox_continues_and_the_copies_are_repaired(Engine engine) throws Exception {
        install(engine, "backup-" + engine);
        startJobs();
        send(EARLY);
        assertQueueEndsAs(List.of(EARLY));
        Path backup = cluster.directory().resolve("store.backup");
        db.admin().backup(backup, progress -> {});
        writeLate();

        cluster.close();
        send(FRESH);
        closeLater(LocalCluster.start(SyncChecks.spec("restored-" + engine, 1)
                .clusterId(cluster.clusterId())
                .inPlaceOf(cluster)
                .restoredFrom(backup)));
        db = closeLater(Clients.open(cluster.endpoints(), "restored"));
        db.admin().acceptRestore();

        assertQueueEndsAs(List.of(EARLY, FRESH));
        assertCopiesEndAs(Map.of(1L, 11L, 3L, 30L), Map.of(1L, 100L, 2L, 200L));
        assertThat(sync.status(jobs.outbox()).rewinds()).isEqualTo(1);
    }

    private void install(Engine engine, String name) throws Exception {
        if (engine != Engine.POSTGRESQL && !SHARED.containsKey(engine)) {
            SHARED.put(engine, SyncDatabase.start(engine));
        }
        database = SHARED.containsKey(engine) ? SHARED.get(engine) : closeLater(SyncDatabase.start(engine));
        cluster = closeLater(LocalCluster.start(SyncChecks.spec(name, 1)));
        db = closeLater(Clients.open(cluster.endpoints(), "test"));
        database.install(db);
    }

    private void startJobs() throws SQLException {
        database.execute("INSERT INTO items VALUES (1, 10), (2, 20)");
        putPrice(1, 100);
        putPrice(2, 200);
        pool = closeLater(database.newPool());
        jobs = new Jobs(database.name(), PRICES, pool);
        outbox = Outbox.withoutRelay(jobs.outbox());
        sync = closeLater(TableSync.of(db));
        jobs.all().forEach(sync::run);
        assertCopiesEndAs(Map.of(1L, 10L, 2L, 20L), Map.of(1L, 100L, 2L, 200L));
    }

    /**
     * Saves the database while the early messages are in its outbox, relays them and the late ones, and returns to the
     * saved state. The fresh messages then get ids of late ones before the relay can read the table.
     */
    private void loseCommits(Operation save, Operation goBack) throws Exception {
        startJobs();
        whileSuspended(() -> {
            send(EARLY);
            save.run();
        });
        long lastLateId = writeLate();
        whileSuspended(() -> {
            goBack.run();
            assertThat(database.outboxRows()).isEqualTo(EARLY.size());
            assertThat(database.amounts(SyncDatabase.TARGET)).isEqualTo(Map.of(1L, 100L, 2L, 200L));
            assertThat(send(FRESH) - FRESH.size())
                    .as("the last id before the fresh ones")
                    .isLessThan(lastLateId);
        });
    }

    /** Sends the late messages in several rounds, changes both copies, and returns the id of the last message. */
    private long writeLate() throws SQLException {
        long lastId = 0;
        for (int sent = 0; sent < LATE.size(); sent += ROUND_MESSAGES) {
            lastId = send(LATE.subList(sent, sent + ROUND_MESSAGES));
            assertQueueEndsAs(List.of(EARLY, LATE.subList(0, sent + ROUND_MESSAGES)));
        }
        database.execute(
                "UPDATE items SET amount = 11 WHERE id = 1",
                "DELETE FROM items WHERE id = 2",
                "INSERT INTO items VALUES (3, 30)");
        putPrice(1, 101);
        db.delete(Jobs.prefix(PRICES) + 2);
        putPrice(3, 300);
        assertCopiesEndAs(Map.of(1L, 11L, 3L, 30L), Map.of(1L, 101L, 3L, 300L));
        return lastId;
    }

    private void whileSuspended(Operation operation) throws Exception {
        HikariPoolMXBean control = pool.getHikariPoolMXBean();
        control.suspendPool();
        try {
            eventually(
                    "the jobs to return their connections",
                    () -> assertThat(control.getActiveConnections()).isZero());
            control.softEvictConnections();
            operation.run();
        } finally {
            control.resumePool();
        }
    }

    /** Commits the messages together, and returns the id of the last row. */
    private long send(List<String> bodies) throws SQLException {
        try (Connection sql = database.connect()) {
            sql.setAutoCommit(false);
            for (String body : bodies) {
                outbox.send(sql, Message.to(database.name()).group("all").body(body));
            }
            long lastId = SyncDatabase.number(sql, "SELECT MAX(id) FROM kv_outbox");
            sql.commit();
            return lastId;
        }
    }

    private void putPrice(long id, long amount) {
        db.put(Jobs.prefix(PRICES) + id, json(id, amount));
    }

    private void assertQueueEndsAs(List<List<String>> parts) {
        eventually("an empty outbox", () -> assertThat(database.outboxRows()).isZero());
        assertThat(SyncChecks.queued(db, database.name())).containsExactlyElementsOf(joined(parts));
    }

    /** The captured keys return to the restored table, and the restored target catches up with the store. */
    private void assertCopiesAreRepaired() {
        assertCopiesEndAs(Map.of(1L, 10L, 2L, 20L), Map.of(1L, 101L, 3L, 300L));
    }

    private void assertCopiesEndAs(Map<Long, Long> items, Map<Long, Long> prices) {
        String prefix = Jobs.prefix(database.name());
        Map<String, String> keys = new HashMap<>();
        items.forEach((id, amount) -> keys.put(prefix + id, json(id, amount)));
        eventually(
                "the captured keys",
                () -> assertThat(db.range(Range.prefix(prefix)).entries().stream()
                                .collect(Collectors.toMap(KeyValue::keyText, KeyValue::valueText)))
                        .isEqualTo(keys));
        eventually(
                "the follower's table",
                () -> assertThat(database.amounts(SyncDatabase.TARGET)).isEqualTo(prices));
        eventually("both jobs to settle", () -> {
            for (Job job : List.of(jobs.capture(), jobs.follow())) {
                assertThat(sync.verify(job.name()))
                        .isEqualTo(new Differences(2, 0, 0, List.of(), Optional.empty(), List.of()));
            }
        });
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private static String json(long id, long amount) {
        return "{\"id\":" + id + ",\"amount\":" + amount + "}";
    }

    private static List<String> bodies(String name, int count) {
        return IntStream.range(0, count).mapToObj(i -> name + i).toList();
    }

    private static List<String> joined(List<List<String>> parts) {
        return parts.stream().flatMap(List::stream).toList();
    }
}
