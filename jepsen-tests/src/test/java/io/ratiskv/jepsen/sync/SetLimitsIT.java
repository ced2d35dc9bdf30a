package io.ratiskv.jepsen.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.sync.SetProcesses.Role;
import io.ratiskv.jepsen.sync.SyncDatabase.Engine;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.CaptureSet;
import io.ratiskv.sync.FollowSet;
import io.ratiskv.sync.JobStatus;
import io.ratiskv.sync.TableSync;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the limits of table sets in docs/reference/limits.md, and prints what they cost. It asserts no duration. */
@Tag("soak")
class SetLimitsIT {
    /** More than a capture relays from one snapshot, which lasts 30 s, at up to 10,000 rows a second. */
    private static final int ROWS = Integer.getInteger("sets.rows", 400_000);

    private static final int HEAP_MEBIBYTES = Integer.getInteger("sets.heap-mib", 100);
    private static final int TABLES = Integer.getInteger("sets.tables", 500);

    /** With the default number of rows, their notes alone exceed the heap. */
    private static final int NOTE_CHARACTERS = 288;

    /** More updates of unique values than a follower keeps in memory, in addition to its other edits. */
    private static final int UPDATED_ROWS = 30_000;

    private static final int CONNECTIONS_MAX = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(50);
    private static final int POLL_MILLIS = 100;

    /** Each job inspects the schema in this time. */
    private static final Duration OBSERVATION = Duration.ofSeconds(12);

    private static final Pattern FULL_COLLECTION = Pattern.compile("Pause Full .*->(\\d+)M");

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private SyncDatabase source;
    private SyncDatabase target;
    private LocalCluster cluster;

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void a_transaction_that_is_larger_than_the_heap_arrives_as_one() throws Exception {
        start(
                "large",
                Engine.POSTGRESQL,
                List.of(
                        "CREATE TABLE batches (id INT PRIMARY KEY)",
                        "CREATE TABLE items (id INT PRIMARY KEY, batch INT NOT NULL REFERENCES batches,"
                                + " code INT NOT NULL UNIQUE, note TEXT NOT NULL)"));
        source.administer(List.of("INSERT INTO batches VALUES (1)", insertItems(1, 1, UPDATED_ROWS)));
        String[] flags = {"-Xmx" + HEAP_MEBIBYTES + "m", "-Xlog:gc"};
        JobProcesses capture =
                closeLater(SetProcesses.start(cluster, Role.CAPTURE, source.administratorUrl(), 1, flags));
        JobProcesses follower =
                closeLater(SetProcesses.start(cluster, Role.FOLLOWER, target.administratorUrl(), 1, flags));
        List<JobProcesses> jobs = List.of(capture, follower);
        awaitRows("SELECT CASE WHEN COUNT(*) = " + UPDATED_ROWS + " THEN 0 ELSE -1 END FROM items", jobs);

        source.administer(List.of(
                "BEGIN",
                "INSERT INTO batches VALUES (2)",
                "UPDATE items SET batch = 2, code = -code",
                insertItems(2, UPDATED_ROWS + 1, ROWS),
                "DELETE FROM batches WHERE id = 1",
                "COMMIT"));
        long committed = System.nanoTime();

        // The rows need their batch, so it is visible with the first of them. The same statement then counts them all.
        String probe = "SELECT CASE WHEN EXISTS (SELECT 1 FROM batches WHERE id = 2)"
                + " THEN (SELECT COUNT(*) FROM items WHERE batch = 2) ELSE -1 END";
        assertThat(awaitRows(probe, jobs)).isEqualTo(ROWS);
        System.out.println(ROWS + " rows arrived " + since(committed).toSeconds() + " s after their commit, with "
                + HEAP_MEBIBYTES + " MiB of heap. Most MiB after a full collection: capture " + liveHeap(capture)
                + ", follower " + liveHeap(follower));
        String digest = "SELECT COUNT(*), SUM(hashtextextended(CAST(items AS text), 0)) FROM items";
        assertThat(target.rows(digest)).isEqualTo(source.rows(digest));
        assertThat(target.rows("SELECT id FROM batches")).containsExactly("2");
    }

    /** Repeats a query in the target until its result is not negative, and fails if a process runs out of memory. */
    private long awaitRows(String query, List<JobProcesses> jobs) throws SQLException, InterruptedException {
        long start = System.nanoTime();
        try (Connection reader = openPool(target).getConnection()) {
            while (true) {
                long rows = SyncDatabase.number(reader, query);
                if (rows >= 0) {
                    return rows;
                }
                jobs.forEach(JobProcesses::awaitReady);
                assertThat(since(start)).as(query).isLessThan(TIMEOUT);
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }

    private static String insertItems(int batch, int firstId, int lastId) {
        return "INSERT INTO items SELECT i, " + batch + ", i, repeat(md5(CAST(i AS text)), " + NOTE_CHARACTERS / 32
                + ") FROM generate_series(" + firstId + ", " + lastId + ") i";
    }

    private static String liveHeap(JobProcesses job) {
        return FULL_COLLECTION
                .matcher(job.log())
                .results()
                .map(collection -> Integer.valueOf(collection.group(1)))
                .max(Integer::compare)
                .map(String::valueOf)
                .orElse("unknown");
    }

    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MYSQL"})
    void a_set_of_500_tables_needs_three_connections_for_each_job(Engine engine) throws Exception {
        start(
                "tables",
                engine,
                forEachTable(table -> "CREATE TABLE t" + table + " (id INT PRIMARY KEY, parent INT, amount BIGINT NOT"
                        + " NULL, FOREIGN KEY (parent) REFERENCES t" + table / 2 + " (id))"));
        source.administer(forEachTable(table -> "INSERT INTO t" + table + " VALUES (1, 1, 0), (2, 1, 0), (3, 2, 0)"));
        KvClient db = closeLater(Clients.open(cluster.endpoints(), "test"));
        MeteredPool capturePool = new MeteredPool(openPool(source));
        MeteredPool followerPool = new MeteredPool(openPool(target));
        HikariDataSource writerPool = openPool(source);
        TableSync sync = closeLater(TableSync.of(db));
        PositionProtocol positions = new PositionProtocol.InJava(sync, writerPool, openPool(target));
        CaptureSet capture = SetProcesses.capture(capturePool.pool());
        FollowSet follower = SetProcesses.follower(followerPool.pool());
        String prefix = TABLES + " tables on " + engine + ": ";

        long start = System.nanoTime();
        sync.run(capture);
        sync.run(follower);
        Poll.until(
                "the capture to create its triggers",
                TIMEOUT,
                () -> Optional.of(sync.status(capture.name()))
                        .map(JobStatus::state)
                        .filter(state -> state == JobStatus.State.LOADING || state == JobStatus.State.RUNNING));
        Duration installed = since(start);
        positions.await(positions.take(), TIMEOUT);
        System.out.println(prefix + "triggers after " + installed.toMillis() + " ms, loaded after "
                + since(start).toMillis() + " ms");
        assertTablesAreEqual();

        capturePool.takeUsage();
        followerPool.takeUsage();
        TimeUnit.SECONDS.sleep(OBSERVATION.toSeconds());
        System.out.println(prefix + "in " + OBSERVATION.toSeconds() + " idle seconds, the capture "
                + capturePool.takeUsage() + "; the follower " + followerPool.takeUsage());

        List<Long> millis = new ArrayList<>();
        for (long begun = System.nanoTime(); since(begun).compareTo(OBSERVATION) < 0; ) {
            String update = "UPDATE t" + millis.size() % TABLES + " SET amount = amount + 1 WHERE id = 1";
            millis.add(commitAndWait(writerPool, positions, List.of(update)).toMillis());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
        Collections.sort(millis);
        Duration ofAll = commitAndWait(
                writerPool, positions, forEachTable(table -> "UPDATE t" + table + " SET amount = amount + 1"));
        System.out.println(prefix + "from commit to reader, median " + millis.get(millis.size() / 2) + " ms, at most "
                + Collections.max(millis) + " ms; with changes of all tables " + ofAll.toMillis() + " ms; connections: "
                + capturePool.connectionsMax() + " and " + followerPool.connectionsMax());

        assertTablesAreEqual();
        assertThat(capturePool.connectionsMax()).isLessThanOrEqualTo(CONNECTIONS_MAX);
        assertThat(followerPool.connectionsMax()).isLessThanOrEqualTo(CONNECTIONS_MAX);
    }

    /** Returns the time from the commit to the end of the wait. */
    private static Duration commitAndWait(HikariDataSource pool, PositionProtocol positions, List<String> statements)
            throws SQLException, InterruptedException {
        try (Connection transaction = pool.getConnection();
                Statement sql = transaction.createStatement()) {
            transaction.setAutoCommit(false);
            for (String statement : statements) {
                sql.execute(statement);
            }
            transaction.commit();
        }
        long committed = System.nanoTime();
        positions.await(positions.take(), TIMEOUT);
        return since(committed);
    }

    private void assertTablesAreEqual() throws SQLException {
        String query = forEachTable(table -> "SELECT " + table + ", id, parent, amount FROM t" + table).stream()
                .collect(Collectors.joining(" UNION ALL ", "", " ORDER BY 1, 2"));
        assertThat(target.rows(query)).hasSize(3 * TABLES).isEqualTo(source.rows(query));
    }

    private static List<String> forEachTable(IntFunction<String> statement) {
        return IntStream.range(0, TABLES).mapToObj(statement).toList();
    }

    private void start(String name, Engine engine, List<String> tables) throws Exception {
        source = closeLater(SyncDatabase.start(engine));
        target = closeLater(SyncDatabase.start(engine));
        for (SyncDatabase database : List.of(source, target)) {
            database.createEmpty();
            database.administer(tables);
        }
        cluster = closeLater(LocalCluster.start(SyncChecks.spec("set-" + name + "-" + engine, 1)));
    }

    /** As an administrator, the capture creates its triggers itself. */
    private HikariDataSource openPool(SyncDatabase database) {
        return closeLater(SyncDatabase.pool(database.administratorUrl()));
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
