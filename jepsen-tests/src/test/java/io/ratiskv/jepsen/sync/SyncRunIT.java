package io.ratiskv.jepsen.sync;

import static io.ratiskv.jepsen.sync.SyncChecks.eventually;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.Range;
import io.ratiskv.jepsen.cluster.LocalCluster;
import io.ratiskv.jepsen.cluster.Member;
import io.ratiskv.jepsen.sync.Breakpoints.Fault;
import io.ratiskv.jepsen.sync.Breakpoints.Step;
import io.ratiskv.jepsen.sync.JobProcesses.Meanwhile;
import io.ratiskv.jepsen.sync.MessageHistory.Outcome;
import io.ratiskv.jepsen.sync.SyncDatabase.Engine;
import io.ratiskv.jepsen.workload.Clients;
import io.ratiskv.sync.Differences;
import io.ratiskv.sync.Job;
import io.ratiskv.sync.SyncException;
import io.ratiskv.sync.TableSync;
import io.ratiskv.testing.TestSeed;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs an outbox, a capture and a follower on each of the three databases while job processes, databases and the store's
 * leader fail. Each database follows the table of another one. {@code -Dsync.seconds} sets the duration, and
 * {@code -Dsync.seed} the order of the faults.
 */
@Tag("soak")
class SyncRunIT {
    private static final Duration DURATION = Duration.ofSeconds(Long.getLong("sync.seconds", 120));

    /** So many new messages of each database must be consumed before the next fault. */
    private static final int PROGRESS_MESSAGES = 30;

    private static final int VERIFY_PAUSE_MILLIS = 500;

    private final Random random = new Random(Long.getLong("sync.seed", TestSeed.get()));
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<SyncDatabase> databases = new ArrayList<>();
    private final Map<SyncDatabase, Writers> writers = new LinkedHashMap<>();
    private final List<Jobs> jobs = new ArrayList<>();
    private final Map<String, Integer> faults = new TreeMap<>();
    private final Map<String, Integer> verifications = new ConcurrentSkipListMap<>();
    private final Set<String> verifiedJobs = ConcurrentHashMap.newKeySet();
    private final List<String> differences = new CopyOnWriteArrayList<>();
    private LocalCluster cluster;
    private KvClient db;
    private TableSync sync;
    private JobProcesses processes;

    @AfterEach
    void close() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @Test
    void no_message_is_lost_duplicated_or_reordered_and_the_copies_stay_equal() throws Exception {
        start();
        long begun = System.nanoTime();
        CountDownLatch done = new CountDownLatch(1);
        FutureTask<Void> verifier = new FutureTask<>(() -> {
            for (int i = 0; !done.await(VERIFY_PAUSE_MILLIS, TimeUnit.MILLISECONDS); i++) {
                verify(copies().get(i % copies().size()));
            }
            return null;
        });
        new Thread(verifier, "verifier").start();
        try {
            injectFaultsUntil(begun + DURATION.toNanos());
        } finally {
            done.countDown();
        }
        verifier.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        for (Writers running : writers.values()) {
            running.close();
        }
        System.out.println("ran for " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun) + " s; faults: "
                + faults + "; verifications: " + verifications);

        assertAll(
                () -> assertAll(databases.stream().map(database -> () -> assertEverythingArrives(database))),
                () -> assertThat(differences).as("differences during the run").isEmpty(),
                () -> assertThat(verifiedJobs)
                        .as("the jobs that were verified during the run")
                        .hasSameSizeAs(copies()),
                () -> assertAll(copies().stream()
                        .map(copy -> () -> assertThat(sync.verify(copy, compared -> {}))
                                .matches(Differences::isEqual, copy.name() + " is equal at rest"))),
                cluster::requireAlive);
    }

    private void start() throws Exception {
        for (Engine engine : Engine.values()) {
            databases.add(closeLater(SyncDatabase.start(engine)));
        }
        cluster = closeLater(LocalCluster.start(SyncChecks.spec("run", 3)));
        db = closeLater(Clients.open(cluster.endpoints(), "test"));
        sync = closeLater(TableSync.of(db));
        for (SyncDatabase database : databases) {
            database.install(db);
            jobs.add(new Jobs(
                    database.name(),
                    JobProcesses.followedBy(database, databases).name(),
                    database.newPool()));
            // A handler may run twice, but its record is committed once, with the acknowledgement.
            closeLater(db.queues()
                    .consumeBatches(
                            Consume.from(database.name()).batch(100, Duration.ofMillis(50)),
                            (messages, tx) -> messages.forEach(
                                    message -> tx.put(received(database) + message.id(), message.bodyText()))));
        }
        processes = closeLater(new JobProcesses(cluster, 2, EnumSet.allOf(Job.Type.class), databases));
        processes.awaitReady();
        for (SyncDatabase database : databases) {
            writers.put(database, closeLater(new Writers(database)));
        }
        awaitProgress();
    }

    /** Injects all kinds of faults in random order, again and again, and each at least once. */
    private void injectFaultsUntil(long endNanos) throws Exception {
        List<Step> steps = Step.WITHOUT_BACKLOG;
        Map<String, Meanwhile> kinds = new LinkedHashMap<>();
        for (Fault fault : Fault.values()) {
            kinds.put(
                    fault.name().toLowerCase(Locale.ROOT) + " at a step",
                    () -> processes.inject(fault, steps.get(random.nextInt(steps.size())), this::awaitProgress));
        }
        kinds.put("kill all job processes", processes::killAll);
        databases.forEach(database -> kinds.put("crash " + database.name(), database.server()::restart));
        kinds.put("kill the leader", this::killLeader);
        List<String> order = new ArrayList<>(kinds.keySet());
        for (int i = 0; i < order.size() || System.nanoTime() - endNanos < 0; i++) {
            if (i % order.size() == 0) {
                Collections.shuffle(order, random);
            }
            String kind = order.get(i % order.size());
            System.out.println(Instant.now() + " " + kind);
            kinds.get(kind).run();
            faults.merge(kind, 1, Integer::sum);
            awaitProgress();
        }
    }

    private void killLeader() {
        cluster.awaitServing(LocalCluster.START_TIMEOUT);
        Member leader = cluster.awaitLeader(LocalCluster.START_TIMEOUT);
        leader.kill();
        leader.start();
    }

    /** Waits until each group of writers has committed further messages, and these have been consumed. */
    private void awaitProgress() {
        Map<String, Long> wanted = new LinkedHashMap<>();
        writers.forEach((database, running) ->
                wanted.put(received(database), running.history().count(Outcome.COMMITTED) + PROGRESS_MESSAGES));
        wanted.forEach((prefix, count) -> eventually(
                "more records under " + prefix,
                () -> assertThat(countKeys(prefix)).isGreaterThan(count)));
    }

    private long countKeys(String prefix) {
        return db.range(Range.prefix(prefix).withCountOnly()).count().orElseThrow();
    }

    private List<Job> copies() {
        return jobs.stream()
                .flatMap(each -> Stream.<Job>of(each.capture(), each.follow()))
                .toList();
    }

    private void verify(Job job) {
        String result;
        try {
            Differences found = sync.verify(job, compared -> {});
            if (found.different() > 0) {
                differences.add(Instant.now() + " " + job.name() + ": " + found);
                result = "different";
            } else if (found.isEqual()) {
                verifiedJobs.add(job.name());
                result = "equal";
            } else {
                result = "incomplete";
            }
        } catch (SQLException | KvException e) {
            System.out.println(Instant.now() + " cannot verify " + job.name() + ": " + e);
            result = "unavailable";
        } catch (SyncException e) {
            differences.add(Instant.now() + " " + job.name() + ": " + e);
            result = "refused";
        }
        verifications.merge(result, 1, Integer::sum);
    }

    private void assertEverythingArrives(SyncDatabase database) throws SQLException {
        eventually("an empty outbox", () -> assertThat(database.outboxRows()).isZero());
        eventually(
                "an empty queue",
                () -> assertThat(db.queues().find(database.name()).orElseThrow().messages())
                        .isZero());
        // A batch has at most one message of each group, so revisions give the order of a group's deliveries.
        List<String> arrived = db.scan(Range.prefix(received(database)))
                .sorted(Comparator.comparingLong(KeyValue::modRevision))
                .map(KeyValue::valueText)
                .toList();
        Map<Long, Long> source = JobProcesses.followedBy(database, databases).amounts(SyncDatabase.SOURCE);
        Jobs own = jobs.get(databases.indexOf(database));
        long rewinds =
                sync.status(own.outbox()).rewinds() + sync.status(own.capture()).rewinds();
        System.out.println(writers.get(database).summary() + "; " + arrived.size() + " consumed; " + source.size()
                + " rows followed; " + rewinds + " rewinds");

        assertThat(writers.get(database).history().violations(arrived))
                .as(database.name())
                .isEmpty();
        assertThat(source).isNotEmpty();
        eventually(
                "the copy in " + database.name(),
                () -> assertThat(database.amounts(SyncDatabase.TARGET)).isEqualTo(source));
        // No commit was lost, and the repair after a rewind could hide a lost change.
        assertThat(rewinds).as("the rewinds of %s", database.name()).isZero();
    }

    private static String received(SyncDatabase database) {
        return "received/" + database.name() + "/";
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }
}
