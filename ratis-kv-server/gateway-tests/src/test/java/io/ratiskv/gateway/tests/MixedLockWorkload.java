package io.ratiskv.gateway.tests;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Fence;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvException;
import io.ratiskv.client.recipes.Leader;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.gateway.tests.Contender.Hold;
import io.ratiskv.gateway.tests.Contender.Target;
import io.ratiskv.gateway.tests.GatewayContenders.FailedRequestException;
import io.ratiskv.jepsen.history.Call;
import io.ratiskv.jepsen.history.Completion;
import io.ratiskv.jepsen.history.LockRequest;
import io.ratiskv.jepsen.history.LockResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Lets contenders acquire names, write with their tokens and release them, and records a history for
 * {@link io.ratiskv.jepsen.checker.LockChecks}. A hold is confirmed after its start and its end are given their
 * positions, so a slow thread never makes two holds appear to overlap.
 */
final class MixedLockWorkload implements AutoCloseable {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration STALL_TTL = Duration.ofSeconds(2);
    private static final int STALL_EVERY = 12;
    private static final int REST_MAX_MILLIS = 50;

    private final KvClient db;
    private final GatewayContenders gateways;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Future<?>> running = new ArrayList<>();
    private final Queue<Call<LockRequest, LockResponse>> calls = new ConcurrentLinkedQueue<>();
    private final Queue<String> wrongLeaders = new ConcurrentLinkedQueue<>();
    private final AtomicInteger positions = new AtomicInteger();
    private volatile boolean stopped;

    MixedLockWorkload(KvClient db, GatewayContenders gateways) {
        this.db = db;
        this.gateways = gateways;
    }

    /** Starts a thread for each contender. */
    void start(Target target, List<Contender> contenders) {
        db.admin().protect(KeyRange.key("data/" + target.name()));
        for (Contender contender : contenders) {
            Worker worker = new Worker(workers.size(), target, contender);
            workers.add(worker);
            running.add(threads.submit(worker));
        }
    }

    /** Waits until each contender has held its name this many more times, which a deadlock would prevent. */
    void awaitHolds(int count) {
        List<Integer> before = workers.stream().map(each -> each.holds.get()).toList();
        for (Worker worker : workers) {
            int wanted = before.get(worker.id) + count;
            await().atMost(TIMEOUT).untilAsserted(() -> worker.requireHolds(wanted));
        }
    }

    List<Call<LockRequest, LockResponse>> history() {
        return calls.stream().sorted(Comparator.comparingInt(Call::endedAt)).toList();
    }

    /** Returns the cases in which an API reported another leader than the confirmed one. */
    List<String> wrongLeaders() {
        return List.copyOf(wrongLeaders);
    }

    /** Lets each thread complete its round. */
    void finish() throws Exception {
        stopped = true;
        for (Future<?> thread : running) {
            thread.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        stopped = true;
        threads.shutdownNow();
    }

    private final class Worker implements Callable<Integer> {
        private final int id;
        private final Target target;
        private final String name;
        private final Contender contender;
        private final Random random;
        private final AtomicInteger holds = new AtomicInteger();
        private volatile String lastFailure = "none";

        Worker(int id, Target target, Contender contender) {
            this.id = id;
            this.target = target;
            this.name = target.name();
            this.contender = contender;
            this.random = new Random(id);
        }

        void requireHolds(int wanted) throws InterruptedException, ExecutionException {
            if (running.get(id).isDone()) {
                // Throws what has ended the thread.
                running.get(id).get();
            }
            String description = "holds of " + name + " by contender " + id + "; last failure: " + lastFailure;
            assertThat(holds.get()).as(description).isGreaterThanOrEqualTo(wanted);
        }

        @Override
        public Integer call() throws InterruptedException {
            while (!stopped) {
                try {
                    round(random.nextInt(STALL_EVERY) == 0);
                } catch (KvException | FailedRequestException failure) {
                    lastFailure = failure.toString();
                }
                TimeUnit.MILLISECONDS.sleep(random.nextInt(REST_MAX_MILLIS));
            }
            return holds.get();
        }

        /** @param stalls whether the holder writes only after the time to live, when it may have a successor */
        private void round(boolean stalls) throws InterruptedException {
            int invoked = positions.incrementAndGet();
            Optional<Hold> acquired = contender.acquire(target, stalls ? STALL_TTL : TTL);
            if (acquired.isEmpty()) {
                return;
            }
            Hold hold = acquired.get();
            try {
                int started = positions.incrementAndGet();
                if (hold.held().getAsBoolean()) {
                    LockResponse token = new LockResponse.Acquired(hold.token());
                    add("acquire", new LockRequest.Acquire(name), token, invoked, started);
                    long millis = random.nextInt(REST_MAX_MILLIS) + (stalls ? STALL_TTL.toMillis() + 500 : 0);
                    // The duration is the work, or the fault.
                    TimeUnit.MILLISECONDS.sleep(millis);
                    use(hold);
                }
            } finally {
                hold.release().run();
            }
        }

        private void use(Hold hold) {
            long token = hold.token();
            List<Long> leaders = List.of();
            try {
                int invoked = positions.incrementAndGet();
                String value = token + ":" + invoked;
                var put = db.withFences(Fence.of(token)).put("data/" + name, value);
                LockRequest write = new LockRequest.Write(name, token, value);
                add("write", write, new LockResponse.At(put.revision()), invoked, positions.incrementAndGet());
                if (target.isElection()) {
                    Optional<Leader> leader = LeaderElection.of(db, name, TTL).leader();
                    leaders = List.of(leader.map(Leader::token).orElse(0L), gateways.leader(name));
                }
            } finally {
                int ended = positions.incrementAndGet();
                boolean held = hold.held().getAsBoolean();
                add("release", new LockRequest.Release(name, token, held), new LockResponse.Done(), ended, ended);
                holds.addAndGet(held ? 1 : 0);
                if (held && leaders.stream().anyMatch(reported -> reported != token)) {
                    wrongLeaders.add(name + " was led by " + token + ", but Java and the gateway reported " + leaders);
                }
            }
        }

        private void add(String function, LockRequest request, LockResponse response, int invoked, int ended) {
            calls.add(new Call<>(id, function, request, response, Completion.OK, invoked, ended, 0, 0, ""));
        }
    }
}
