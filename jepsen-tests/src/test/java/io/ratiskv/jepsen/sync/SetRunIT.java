package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.SyncChecks.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.client.KvClient;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.sync.Breakpoints.Fault;
import io.ratiskv.jepsen.sync.Breakpoints.Step;
import io.ratiskv.jepsen.sync.JobProcesses.Meanwhile;
import io.ratiskv.jepsen.sync.SetProcesses.Role;
import io.ratiskv.jepsen.sync.SyncDatabase.Engine;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Capture;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.Follow;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.TestSeed;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Copies a {@link Shop} as a set while job processes, databases and the store fail, and checks every snapshot that its
 * {@link ShopClients} read. {@code -Dsets.seconds} sets the duration of the soak tests, and {@code -Dsets.seed} the
 * transactions and the order of the faults.
 */
class SetRunIT {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("sets.seconds", 60));
    private static final long SEED = Long.getLong("sets.seed", TestSeed.get());
    private static final int MEMBERS = 3;

    /** The readers must see so many new states and own writes during and after each fault. */
    private static final int PROGRESS = 3;

    /** This share of the faults directly follows a bulk update, so that they interrupt its commits. */
    private static final int BULK_ONE_IN = 4;

    /** A follower reaches these in the transactions that delete a row. */
    private static final List<Step> FOLLOWER_STEPS =
            List.of(Step.BEFORE_DELETE, Step.BEFORE_DATABASE_COMMIT, Step.AFTER_DATABASE_COMMIT);

    private final Random random = new Random(SEED);
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final Map<String, Integer> injected = new TreeMap<>();
    private String name;
    private SyncDatabase source;
    private SyncDatabase target;
    private DataSource sourcePool;
    private DataSource targetPool;
    private LocalCluster cluster;
    private KvClient db;
    private TableSync sync;
    private JobProcesses captures;
    private JobProcesses followers;
    private List<PositionProtocol> protocols;
    private ShopClients clients;

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void every_snapshot_is_a_committed_state_and_waiting_readers_see_their_writes() throws Exception {
        startSet(Engine.POSTGRESQL, Engine.POSTGRESQL, 1);
        awaitProgress();

        clients.restock();
        inject("kill a capture", () -> inject(captures, Fault.KILL, List.of(Step.AFTER_STORE_COMMIT)));
        inject("kill a follower", () -> inject(followers, Fault.KILL, List.of(Step.BEFORE_DATABASE_COMMIT)));
        inject("kill the leader", this::killLeader);

        clients.close();
        assertCopyIsComplete(0);
    }

    @ParameterizedTest
    @CsvSource({"POSTGRESQL, MYSQL", "MYSQL, POSTGRESQL"})
    @Tag("soak")
    void no_fault_at_any_step_shows_a_partial_or_earlier_state(Engine from, Engine to) throws Exception {
        startSet(from, to, MEMBERS);
        Map<String, Meanwhile> faults = serverFaults();
        for (Fault fault : Fault.values()) {
            String verb = fault.name().toLowerCase(Locale.ROOT);
            faults.put(verb + " a capture", () -> inject(captures, fault, Step.WITHOUT_BACKLOG));
            faults.put(verb + " a follower", () -> inject(followers, fault, FOLLOWER_STEPS));
        }
        faults.put("kill both captures", captures::killAll);
        faults.put("kill both followers", followers::killAll);

        run(faults, DURATION);
    }

    /** The negative control: the same rows take the same way, but without markers. */
    @Test
    @Tag("soak")
    void the_readers_find_partial_states_if_each_table_has_its_own_jobs() throws Exception {
        start("set-control", Engine.POSTGRESQL, Engine.POSTGRESQL, 1);
        for (String table : Shop.TABLES) {
            Job capture = Capture.of(table, sourcePool).table(table).toPrefix(Jobs.prefix(table));
            Job follower = Follow.of(table + "-copy", targetPool)
                    .prefix(Jobs.prefix(table))
                    .toTable(table);
            source.administer(TableSync.ddl(capture));
            target.administer(TableSync.ddl(follower));
            sync.run(capture);
            sync.run(follower);
        }
        eventually("the first load", this::assertTablesAreEqual);

        clients = closeLater(new ShopClients(sourcePool, targetPool, List.of(), random));

        eventually(
                "a reader to see a partial state",
                () -> assertThat(clients.violations()).anyMatch(violation -> violation.contains("not true")));
        clients.close();
        System.out.println(clients.violations() + "; " + clients.summary());
        eventually("the copy to converge nevertheless", this::assertTablesAreEqual);
    }

    private void start(String runName, Engine from, Engine to, int members) throws Exception {
        name = runName;
        source = closeLater(SyncDatabase.start(from));
        target = closeLater(SyncDatabase.start(to));
        Shop.create(source);
        Shop.addConstraints(source);
        Shop.fill(source);
        Shop.create(target);
        sourcePool = source.newPool();
        targetPool = target.newPool();
        cluster = closeLater(LocalCluster.start(SyncChecks.spec(name, members)));
        db = closeLater(Clients.open(cluster.endpoints(), "test"));
        sync = closeLater(TableSync.of(db));
    }

    private void startSet(Engine from, Engine to, int members) throws Exception {
        start("set-" + from + "-" + to, from, to, members);
        Shop.addConstraints(target);
        source.administer(TableSync.ddl(SetProcesses.capture(sourcePool)));
        target.administer(TableSync.ddl(SetProcesses.follower(targetPool)));
        captures = closeLater(SetProcesses.start(cluster, Role.CAPTURE, source.url(), 2, JobProcesses.HEAP));
        followers = closeLater(SetProcesses.start(cluster, Role.FOLLOWER, target.url(), 2, JobProcesses.HEAP));
        protocols = List.of(
                new PositionProtocol.InJava(sync, sourcePool, targetPool),
                new ManualProtocol(from, sourcePool, targetPool));
        captures.awaitReady();
        followers.awaitReady();
        eventually(
                "the first load",
                () -> assertThat(target.rows("SELECT source FROM kv_copies WHERE source <> ''"))
                        .isNotEmpty());
        clients = closeLater(new ShopClients(sourcePool, targetPool, protocols, random));
    }

    private Map<String, Meanwhile> serverFaults() {
        Map<String, Meanwhile> faults = new LinkedHashMap<>();
        faults.put("crash the source", source.server()::restart);
        faults.put("crash the target", target.server()::restart);
        faults.put("kill the leader", this::killLeader);
        return faults;
    }

    private void run(Map<String, Meanwhile> faults, Duration duration) throws Exception {
        long begun = System.nanoTime();
        awaitProgress();
        Path backup = cluster.directory().resolve("store.backup");
        db.admin().backup(backup, progress -> {});
        clients.restock();
        awaitProgress();

        injectUntil(begun + duration.toNanos() / 2, faults, faults.size());
        inject("restore the store", () -> restoreStore(backup));
        injectUntil(begun + duration.toNanos(), faults, 0);

        clients.close();
        System.out.println(name + " with seed " + SEED + " ran for "
                + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s; faults: " + injected + "; clients: "
                + clients.summary());
        assertCopyIsComplete(1);
    }

    /** Injects the faults in random order, again and again. */
    private void injectUntil(long endNanos, Map<String, Meanwhile> faults, int atLeast) throws Exception {
        List<String> order = new ArrayList<>(faults.keySet());
        for (int i = 0; i < atLeast || System.nanoTime() - endNanos < 0; i++) {
            if (i % order.size() == 0) {
                Collections.shuffle(order, random);
            }
            if (random.nextInt(BULK_ONE_IN) == 0) {
                clients.restock();
            }
            String kind = order.get(i % order.size());
            inject(kind, faults.get(kind));
        }
    }

    private void inject(String kind, Meanwhile fault) throws Exception {
        System.out.println(Instant.now() + " " + kind);
        fault.run();
        injected.merge(kind, 1, Integer::sum);
        captures.awaitReady();
        followers.awaitReady();
        awaitProgress();
    }

    private void inject(JobProcesses processes, Fault fault, List<Step> steps) throws Exception {
        processes.inject(fault, steps.get(random.nextInt(steps.size())), this::awaitProgress);
    }

    private void killLeader() {
        cluster.awaitServing(LocalCluster.START_TIMEOUT);
        Member leader = cluster.awaitLeader(LocalCluster.START_TIMEOUT);
        leader.kill();
        leader.start();
    }

    /** Positions have been reached since the backup, so the copy may not go back at all. */
    private void restoreStore(Path backup) {
        cluster.close();
        cluster = closeLater(LocalCluster.start(SyncChecks.spec(name + "-restored", MEMBERS)
                .clusterId(cluster.clusterId())
                .inPlaceOf(cluster)
                .restoredFrom(backup)));
        try (KvClient operator = Clients.open(cluster.endpoints(), "operator")) {
            operator.admin().acceptRestore();
        }
    }

    /** Ends early if a reader has found a violation. */
    private void awaitProgress() throws Exception {
        Map<String, Long> wanted = new LinkedHashMap<>();
        wanted.put(ShopClients.STATES, clients.count(ShopClients.STATES) + PROGRESS);
        protocols.stream()
                .map(ShopClients::ownReads)
                .forEach(reads -> wanted.put(reads, clients.count(reads) + PROGRESS));
        wanted.forEach((counted, count) -> eventually("more " + counted, () -> {
            if (clients.violations().isEmpty()) {
                assertThat(clients.count(counted)).as(clients.summary()).isGreaterThanOrEqualTo(count);
            }
        }));
        assertThat(clients.violations()).isEmpty();
    }

    private void assertCopyIsComplete(int restores) throws Exception {
        assertThat(clients.violations()).isEmpty();
        // These pools have no connections from before a crash.
        DataSource from = source.newPool();
        DataSource to = target.newPool();
        PositionProtocol protocol = new PositionProtocol.InJava(sync, from, to);
        protocol.await(protocol.take(), TIMEOUT);

        assertTablesAreEqual();
        try (Connection connection = source.connect()) {
            assertThat(Shop.violations(connection)).as("the source's state").isEmpty();
        }
        for (Job job : List.<Job>of(SetProcesses.capture(from), SetProcesses.follower(to))) {
            assertThat(sync.verify(job, compared -> {}))
                    .matches(Differences::isEqual, job.name() + " is equal at rest");
        }
        // The repair after a further rewind could hide a lost change.
        assertThat(sync.status(SetProcesses.capture(from)).rewinds())
                .as("the rewinds, of which each restore causes one")
                .isEqualTo(restores);
        captures.awaitReady();
        followers.awaitReady();
        cluster.requireAlive();
    }

    private void assertTablesAreEqual() throws SQLException {
        for (String table : Shop.TABLES) {
            String query = "SELECT * FROM " + table + " ORDER BY 1, 2";
            assertThat(target.rows(query)).as(table).isEqualTo(source.rows(query));
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
