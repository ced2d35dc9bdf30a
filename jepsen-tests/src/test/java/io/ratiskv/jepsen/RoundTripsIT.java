package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Consume;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Message;
import io.ratiskv.client.QueueSpec;
import io.ratiskv.client.Watch;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.ReadWriteLock;
import io.ratiskv.server.ServerParts;
import io.ratiskv.server.command.CommandBatch;
import io.ratiskv.server.consensus.LogStatus;
import io.ratiskv.server.consensus.ReplicatedLog;
import io.ratiskv.server.raft.RaftParts;
import io.ratiskv.server.raft.RatisMember;
import io.ratiskv.server.raft.workaround.RequesteeGuard;
import io.ratiskv.server.testing.EmbeddedCluster;
import io.ratiskv.server.testing.EmbeddedMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the messages behind the round trips in docs/reference/performance.md. The members take each other for distant,
 * because heartbeats, with which they measure the network, are delayed.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RoundTripsIT {
    private static final Duration DISTANCE = Duration.ofMillis(300);
    private static final int TRIES = 5;

    private final Map<EmbeddedMember, ReplicatedLog> logs = new ConcurrentHashMap<>();
    private final AtomicLong entries = new AtomicLong();
    private final AtomicLong heartbeats = new AtomicLong();
    private final AtomicLong emptyAppends = new AtomicLong();
    private volatile CompletableFuture<Void> disks = CompletableFuture.completedFuture(null);
    private EmbeddedCluster cluster;
    private KvClient db;
    private KvClient nearFollower;

    /** Each entry with writes, and each round that confirms reads, is one round trip between members. */
    private record Trips(long toMember, long betweenMembers) {}

    @BeforeAll
    void start(@TempDir Path directory) throws Exception {
        cluster = EmbeddedCluster.of(directory, 3);
        cluster.members().forEach(member -> member.parts(new Counting(member)));
        cluster.start().members().forEach(EmbeddedMember::awaitReady);
        await().until(() -> logs.values().stream().anyMatch(log -> log.roundTripNanos() >= DISTANCE.toNanos()));
        String follower = cluster.members().stream()
                .filter(member -> !logs.get(member).status().isLeader())
                .findFirst()
                .orElseThrow()
                .endpoint();
        nearFollower = KvClient.builder()
                .endpoints(follower)
                .nearest(follower)
                .deadline(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
    }

    /** Each test has its own client, because one that has used locks makes writes in the background. */
    @BeforeEach
    void connect() {
        db = KvClient.builder()
                .endpoints(cluster.endpoints().split(",", -1))
                .deadline(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .build();
        db.put("key", "value");
    }

    @AfterEach
    void disconnect() {
        db.close();
    }

    @AfterAll
    void stop() throws Exception {
        nearFollower.close();
        cluster.close();
    }

    @Test
    void a_write_and_a_read_on_any_member_take_one_round_trip_of_each_kind() throws Exception {
        assertThat(usual(() -> count(() -> db.put("key", "value")))).isEqualTo(new Trips(1, 1));
        assertThat(usual(() -> count(() -> db.get("key")))).isEqualTo(new Trips(1, 1));
        assertThat(usual(() -> count(() -> nearFollower.get("key")))).isEqualTo(new Trips(1, 1));
    }

    @Test
    void a_watch_event_takes_no_further_round_trip() throws Exception {
        try (WatchStream events = db.watch(
                Watch.key("watched").from(db.put("key", "value").revision()).preferringLeader())) {
            assertThat(usual(() -> count(() -> writeAndAwait(events)))).isEqualTo(new Trips(1, 1));
        }
    }

    @Test
    void a_waiting_consumer_receives_a_message_without_a_further_round_trip() throws Exception {
        Semaphore arrived = new Semaphore(0);
        CompletableFuture<Void> counted = new CompletableFuture<>();
        db.queues().declare(QueueSpec.of("queue"));
        try (var ignored = db.queues().consume(Consume.from("queue").workers(TRIES), (message, tx) -> {
            arrived.release();
            counted.join();
        })) {
            try {
                assertThat(usual(() -> count(() -> {
                            db.queues().send(Message.to("queue"));
                            return acquire(arrived);
                        })))
                        .isEqualTo(new Trips(1, 1));
            } finally {
                counted.complete(null);
            }
        }
    }

    @Test
    void acquiring_what_is_free_and_releasing_it_take_one_round_trip_each() throws Exception {
        FencedLock lock = FencedLock.of(db, "free", TIMEOUT);
        ReadWriteLock shared = ReadWriteLock.of(db, "shared", TIMEOUT);
        var semaphore = io.ratiskv.client.recipes.Semaphore.of(db, "semaphore", TIMEOUT);
        semaphore.init(1);

        List<Callable<?>> uses = List.of(
                () -> lock.whileHeld(fence -> true),
                () -> shared.readLock().whileHeld(fence -> true),
                () -> shared.writeLock().whileHeld(fence -> true),
                () -> lock.tryLock().isPresent() && release(lock::unlock),
                () -> release(semaphore.acquire()),
                () -> release(LeaderElection.of(db, "election", TIMEOUT).campaign("me")));

        for (Callable<?> use : uses) {
            List<Trips> counted = new ArrayList<>();
            for (int i = 0; i < 2 * TRIES; i++) {
                counted.add(count(use));
            }
            // The others include leases that are granted in the background.
            assertThat(counted).contains(new Trips(2, 2));
        }
    }

    private static boolean release(AutoCloseable held) throws Exception {
        held.close();
        return true;
    }

    @Test
    void a_lock_passes_to_its_only_waiter_with_the_round_trips_of_the_unlock() throws Exception {
        assertThat(usual(this::handOver)).isEqualTo(new Trips(1, 1));
    }

    private Trips handOver() throws Exception {
        FencedLock lock = FencedLock.of(db, "contended", TIMEOUT);
        Semaphore acquired = new Semaphore(0);
        CompletableFuture<Void> counted = new CompletableFuture<>();
        lock.lockAndGetFence();
        await().until(() -> sum("ratiskv_watch_open_watches") == 0);
        FutureTask<Boolean> waiter = new FutureTask<>(() -> lock.whileHeld(fence -> {
            acquired.release();
            counted.join();
            return true;
        }));
        new Thread(waiter, "waiter").start();
        await().until(() -> sum("ratiskv_watch_open_watches") > 0);
        db.put("key", "follows the grants in the background");
        Trips trips = count(() -> {
            lock.unlock();
            return acquire(acquired);
        });
        counted.complete(null);
        assertThat(waiter).succeedsWithin(TIMEOUT);
        return trips;
    }

    @Test
    void a_distant_follower_is_told_of_each_commit_without_waiting_for_a_heartbeat() throws Exception {
        int writes = 50;
        try (WatchStream events = nearFollower.watch(
                Watch.key("watched").from(db.put("key", "value").revision()))) {
            long before = announcements();
            for (int i = 0; i < writes; i++) {
                writeAndAwait(events);
            }
            assertThat(announcements() - before).as("to two followers").isGreaterThanOrEqualTo(writes);
        }
    }

    /** The connection for entries also carries a copy of each heartbeat, and about as many probes. */
    private long announcements() {
        return emptyAppends.get() - 3 * heartbeats.get();
    }

    @Test
    void between_distant_members_sixteen_entries_are_in_flight() {
        for (int i = 0; i < 16; i++) {
            db.put("key", "measures the latency");
        }
        List<CompletableFuture<?>> writes = new ArrayList<>();
        disks = new CompletableFuture<>();
        try {
            long before = entries.get();
            while (writes.size() < 16) {
                writes.add(db.async().put("key", "value"));
                await().pollInterval(Duration.ofMillis(5)).until(() -> entries.get() - before >= writes.size());
            }
            assertThat(writes).noneMatch(CompletableFuture::isDone);
        } finally {
            disks.complete(null);
        }
        writes.forEach(write -> assertThat(write).succeedsWithin(TIMEOUT));
    }

    private long writeAndAwait(WatchStream events) throws InterruptedException {
        long revision = db.put("watched", "value").revision();
        long seen = 0;
        while (seen < revision) {
            seen = events.poll(TIMEOUT).orElseThrow().revision();
        }
        return seen;
    }

    private static Semaphore acquire(Semaphore signal) throws InterruptedException {
        assertThat(signal.tryAcquire(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return signal;
    }

    /** The most frequent result, because a first call connects, and renewals run in the background. */
    private static Trips usual(Callable<Trips> path) throws Exception {
        List<Trips> results = new ArrayList<>();
        for (int i = 0; i < TRIES; i++) {
            results.add(path.call());
        }

        return Collections.max(results, Comparator.comparingInt(trips -> Collections.frequency(results, trips)));
    }

    private Trips count(Callable<?> action) throws Exception {
        Trips before = total();
        action.call();
        Trips after = total();
        return new Trips(after.toMember() - before.toMember(), after.betweenMembers() - before.betweenMembers());
    }

    private Trips total() throws IOException {
        return new Trips(
                sum("ratiskv_transport_request_seconds_count\\{kind=\"(write|read|lease)\"}"),
                entries.get() + sum("ratiskv_read_confirmed_rounds_total"));
    }

    private long sum(String series) throws IOException {
        double sum = 0;
        for (EmbeddedMember member : cluster.members()) {
            sum += member.metric(series);
        }
        return Math.round(sum);
    }

    private final class Counting implements ServerParts, RaftParts {
        private final EmbeddedMember self;

        Counting(EmbeddedMember self) {
            this.self = self;
        }

        @Override
        public RaftParts raft() {
            return this;
        }

        @Override
        public void syncing(long index) {
            disks.join();
        }

        @Override
        public RequesteeGuard requesteeGuard(RaftPeerId id) {
            return new RequesteeGuard(id) {
                @Override
                public boolean isMeantHere(RaftRpcRequestProto request) {
                    String thread = Thread.currentThread().getName();
                    if (thread.equals("raft-heartbeats")) {
                        heartbeats.incrementAndGet();
                        LockSupport.parkNanos(DISTANCE.toNanos());
                    } else if (thread.equals("raft-entries") && request.getCallId() == 0) {
                        emptyAppends.incrementAndGet();
                    }
                    return super.isMeantHere(request);
                }
            };
        }

        @Override
        public ReplicatedLog log(RatisMember member) {
            logs.put(self, member.log());
            return new ReplicatedLog() {
                @Override
                public CompletableFuture<List<byte[]>> propose(CommandBatch batch) {
                    if (batch.getCommandsCount() > 0) {
                        entries.incrementAndGet();
                    }
                    return member.log().propose(batch);
                }

                @Override
                public long roundTripNanos() {
                    return member.log().roundTripNanos();
                }

                @Override
                public LogStatus status() {
                    return member.log().status();
                }
            };
        }
    }
}
