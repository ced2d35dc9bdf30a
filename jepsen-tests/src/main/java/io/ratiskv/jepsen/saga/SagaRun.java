package io.ratiskv.jepsen.saga;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.recipes.JdbcInbox;
import io.ratiskv.jepsen.cluster.ClusterSpec;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.cluster.Poll;
import io.ratiskv.jepsen.cluster.ServerCommand;
import io.ratiskv.jepsen.cluster.ServerProcess;
import io.ratiskv.jepsen.wire.Identity;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.testing.database.PostgresServer;
import io.ratiskv.transactions.saga.Saga;
import io.ratiskv.transactions.saga.SagaStatus;
import io.ratiskv.transactions.saga.SagaStatus.Phase;
import io.ratiskv.transactions.saga.Sagas;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs sagas of two versions, all in progress at the same time, in two processes. The processes are killed at random,
 * upgraded to a build that also knows the second version, rolled back, and upgraded again. Some additional sagas have a
 * compensation that always fails. Once, all processes and members are killed between the effect of a step and the
 * commit of its result, so that every run repeats a step.
 *
 * <p>Not thread-safe.
 */
public final class SagaRun implements AutoCloseable {
    /** For each stage of the run, whatever its size. */
    private static final Duration STAGE_MAX = Duration.ofMinutes(20);

    private static final int PROCESSES = 2;
    private static final int CALLERS = 64;
    private static final long TICK_MILLIS = 100;

    private final Plan plan;
    private final LocalCluster cluster;
    private final KvClient store;
    private final PostgresServer database;
    private final Sagas sagas;
    private final List<ServerProcess> processes = new ArrayList<>();
    private final List<Saga<String>> versions;
    private final Random random;
    private int newest = 1;
    private int kills;
    private long nextKillNanos;

    /**
     * The parameters of a run.
     *
     * @param sagas the number of sagas, half of each version
     * @param ill the number of additional sagas whose compensation always fails
     * @param killEvery the time between two kills
     */
    public record Plan(int sagas, int ill, Duration killEvery, long seed) {}

    /**
     * The result of a run.
     *
     * @param live the time until all sagas had started and were waiting
     * @param older the time from the first signal until the older build had finished its half
     * @param newer the time in which the newer build finished the rest
     * @param wrong the effects that are missing, repeated, or made by a process of another version
     * @param stuck the number of failing sagas that became stuck and were ended by an operator's command
     */
    public record Outcome(
            Duration live, Duration older, Duration newer, int kills, List<String> wrong, long unfinished, int stuck) {}

    private SagaRun(Plan plan, ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        this.plan = plan;
        random = new Random(plan.seed());
        cluster = LocalCluster.start(spec);
        store = Clients.open(cluster.endpoints(), "saga-run");
        sagas = Sagas.of(store);
        database = PostgresServer.start(0);
        database.execute("CREATE TABLE effect (saga text, step text, version int)");
        try (Connection sql = database.dataSource().getConnection()) {
            JdbcInbox.inTable("inbox").createTable(sql);
        }
        for (int i = 0; i < PROCESSES; i++) {
            processes.add(new ServerProcess("runner-" + i, cluster.directory().resolve("runner-" + i)));
        }
        // Only started from here, never run.
        versions = Stream.of(1, 2)
                .map(version -> SagaService.rolled(version, step -> {}, step -> {}))
                .toList();
    }

    public static Outcome run(Plan plan, ClusterSpec spec) throws IOException, InterruptedException, SQLException {
        try (SagaRun run = new SagaRun(plan, spec)) {
            return run.run();
        }
    }

    private Outcome run() throws InterruptedException, SQLException {
        int half = plan.sagas() / 2;
        long begun = System.nanoTime();
        nextKillNanos = begun + plan.killEvery().toNanos();
        replaceAll(1);
        inParallel(plan.ill(), i -> sagas.start(SagaService.ill(), "ill-" + i, ""));
        killAfterFirstEffect(() -> inParallel(half, i -> sagas.start(versions.get(0), id(1, i), "")));
        replaceAll(2);
        inParallel(half, i -> sagas.start(versions.get(1), id(2, i), ""));
        await("all sagas to wait", "SELECT count(*) FROM effect WHERE step LIKE '%take'", 2L * half);
        await("those of version 2 to wait", "SELECT count(*) FROM effect WHERE step LIKE '%note'", half);
        Duration live = since(begun);

        replaceAll(1);
        long signalled = System.nanoTime();
        inParallel(half, i -> sagas.signal(id(1, i), SagaService.SIGNAL, ""));
        inParallel(half, i -> sagas.signal(id(2, i), SagaService.SIGNAL, ""));
        await("version 1 to end", "SELECT count(*) FROM effect WHERE step LIKE '%ship'", half);
        Duration older = since(signalled);

        long forward = System.nanoTime();
        replaceAll(2);
        await("version 2 to end", "SELECT count(*) FROM effect WHERE step LIKE '%ship'", 2L * half);
        Duration newer = since(forward);

        int stuck = skipIll();
        return new Outcome(live, older, newer, kills, wrong(), awaitEnd(), stuck);
    }

    /** A table lock holds the first steps until the members are dead, and cannot record their results. */
    private void killAfterFirstEffect(Runnable startSagas) throws SQLException {
        try (Connection connection = database.dataSource().getConnection();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.execute("LOCK TABLE effect");
            startSagas.run();
            awaitAny("a step to begin", "pg_locks WHERE NOT granted");
            cluster.members().forEach(Member::kill);
            connection.commit();
        }
        awaitAny("a step to take effect", "effect");
        processes.forEach(ServerProcess::kill);
        kills += PROCESSES;
        cluster.members().forEach(Member::start);
        cluster.awaitServing(LocalCluster.START_TIMEOUT);
    }

    private void awaitAny(String what, String rows) {
        Poll.until(what, LocalCluster.START_TIMEOUT, () -> {
            try {
                return Optional.of(number("SELECT count(*) FROM " + rows)).filter(count -> count > 0);
            } catch (SQLException e) {
                throw new IllegalStateException("the database failed while the run waited for " + what, e);
            }
        });
    }

    private static String id(int version, int number) {
        return "v" + version + "-" + number;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }

    /** Replaces the processes one at a time, like a rollout but without a graceful shutdown. */
    private void replaceAll(int version) {
        newest = version;
        processes.forEach(this::replace);
    }

    private void replace(ServerProcess process) {
        process.kill();
        int known = process.log().length();
        List<String> flags =
                new ArrayList<>(List.of("-Xmx192m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xshare:auto"));
        flags.addAll(Identity.jvmFlags());
        process.start(new ServerCommand(
                SagaService.class.getName(),
                flags,
                List.of(cluster.endpoints(), database.url(), Integer.toString(newest)),
                ServerCommand.ownClassPath()));
        Poll.until(
                "a process to run sagas",
                LocalCluster.START_TIMEOUT,
                () -> process.log().substring(known).contains(SagaService.READY)
                        ? Optional.of(true)
                        : Optional.empty());
    }

    /** Until the number is reached; meanwhile processes are killed. */
    private void await(String what, String query, long wanted) throws SQLException, InterruptedException {
        long end = System.nanoTime() + STAGE_MAX.toNanos();
        while (number(query) < wanted) {
            if (System.nanoTime() > end) {
                throw new IllegalStateException(
                        "timed out waiting for " + what + ": " + number(query) + " of " + wanted);
            }
            if (System.nanoTime() > nextKillNanos) {
                replace(processes.get(random.nextInt(PROCESSES)));
                kills++;
                nextKillNanos = System.nanoTime() + plan.killEvery().toNanos();
            }
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
        }
    }

    private long number(String query) throws SQLException {
        try (Connection connection = database.dataSource().getConnection();
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery(query)) {
            found.next();
            return found.getLong(1);
        }
    }

    /** Each is skipped once it is stuck; returns how many were. */
    private int skipIll() throws InterruptedException {
        int stuck = 0;
        for (int i = 0; i < plan.ill(); i++) {
            if (sagas.await("ill-" + i, STAGE_MAX).phase() == Phase.STUCK) {
                sagas.skip("ill-" + i);
                stuck++;
            }
        }
        return stuck;
    }

    private List<String> wrong() throws SQLException {
        List<String> wrong = new ArrayList<>();
        try (Connection connection = database.dataSource().getConnection();
                Statement statement = connection.createStatement();
                ResultSet found = statement.executeQuery("SELECT saga, string_agg(version::text, ' ') FROM effect"
                        + " GROUP BY saga HAVING count(*) <> CASE WHEN saga LIKE 'v1-%' THEN 3 ELSE 4 END"
                        + " OR count(DISTINCT step) <> count(*)"
                        + " OR bool_or('v' || version <> split_part(saga, '-', 1))")) {
            while (found.next()) {
                wrong.add("saga " + found.getString(1) + " has effects of versions " + found.getString(2));
            }
        }
        return wrong;
    }

    /** Waits for the last results to be recorded. Returns the number of sagas that do not finish. */
    private long awaitEnd() throws InterruptedException {
        long end = System.nanoTime() + Duration.ofMinutes(1).toNanos();
        long open;
        do {
            TimeUnit.MILLISECONDS.sleep(TICK_MILLIS);
            try (Stream<SagaStatus> all = sagas.list()) {
                open = all.filter(saga -> !saga.phase().isFinished()).count();
            }
        } while (open > 0 && System.nanoTime() < end);
        return open;
    }

    private static void inParallel(int count, IntConsumer action) {
        ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
        try {
            CompletableFuture<?>[] all = IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> action.accept(i), threads))
                    .toArray(CompletableFuture[]::new);
            CompletableFuture.allOf(all).join();
        } finally {
            threads.shutdown();
        }
    }

    @Override
    public void close() throws IOException, InterruptedException {
        processes.forEach(ServerProcess::close);
        sagas.close();
        database.close();
        store.close();
        cluster.close();
    }
}
