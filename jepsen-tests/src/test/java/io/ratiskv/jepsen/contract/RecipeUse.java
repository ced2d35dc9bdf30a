package io.ratiskv.jepsen.contract;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Range;
import io.ratiskv.client.WatchHandle;
import io.ratiskv.client.recipes.Leader;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.ServiceInstance;
import io.ratiskv.client.recipes.ServiceRegistry;
import io.ratiskv.jepsen.contract.Recipe.Hold;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Two clients that use one resource through a {@link Recipe}, and check its contract. No lease expires meanwhile. */
final class RecipeUse implements AutoCloseable {
    static final Duration TTL = BEYOND_TIMEOUT;

    static final int THREADS = 8;

    private static final int HOLDS = 40;

    private final Recipe recipe;
    private final String name;
    private final KvClient operator;
    private final KvClient first;
    private final KvClient second;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private volatile boolean interruptsReleases;

    RecipeUse(Recipe recipe, String name, KvClient operator, KvClient first, KvClient second) {
        this.recipe = recipe;
        this.name = name;
        this.operator = operator;
        this.first = first;
        this.second = second;
        recipe.create(operator, name);
    }

    /** Returns the first of the two clients. */
    KvClient db() {
        return first;
    }

    private KvClient client(int number) {
        return number % 2 == 0 ? first : second;
    }

    /** From now on, each holder is interrupted just before it releases. */
    void interruptReleases() {
        interruptsReleases = true;
    }

    void checkContract() throws Exception {
        contend(() -> {});
        if (recipe == Recipe.REGISTRATION) {
            checkListing();
        } else {
            checkCapacityAndTimeouts();
            checkArrivalOrder();
        }
        awaitParticipants(0);
    }

    /**
     * Checks exclusion and tokens while threads of both clients compete.
     *
     * @param halfway runs once, while the other threads continue; as many holds follow as have preceded it
     */
    void contend(Runnable halfway) throws Exception {
        Holders holders = new Holders();
        AtomicInteger started = new AtomicInteger();
        AtomicInteger end = new AtomicInteger(Integer.MAX_VALUE);
        inParallel(THREADS, thread -> {
            for (int i; (i = started.getAndIncrement()) < end.get(); ) {
                if (i == HOLDS / 2) {
                    halfway.run();
                    end.set(started.get() + HOLDS / 2);
                }
                Recipe way = i % 5 == 4 ? recipe.rival() : recipe;
                Hold hold = way.acquire(client(thread), name, TTL);
                holders.enter(way, hold.token());
                // The round trip gives other holders the time to overlap.
                assertThat(participants()).isNotEmpty();
                assertThat(hold.isHeld().getAsBoolean()).isTrue();
                holders.leave(way);
                release(hold);
            }
        });
        awaitParticipants(0);
    }

    private static final class Holders {
        private final List<Recipe> present = new ArrayList<>();
        private long lastToken;
        private long lastExclusiveToken;

        synchronized void enter(Recipe way, long token) {
            present.add(way);
            assertThat(present).as("holders").containsOnly(way).hasSizeLessThanOrEqualTo(way.holdersMax());
            boolean exclusive = way.holdersMax() == 1;
            if (way != Recipe.REGISTRATION) {
                assertThat(token).as("token").isGreaterThan(exclusive ? lastToken : lastExclusiveToken);
            }
            lastToken = Math.max(lastToken, token);
            lastExclusiveToken = exclusive ? token : lastExclusiveToken;
        }

        synchronized void leave(Recipe way) {
            present.remove(way);
        }
    }

    private void checkCapacityAndTimeouts() throws Exception {
        int count = Math.min(recipe.holdersMax(), Recipe.PERMITS);
        List<Hold> holds = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            holds.add(recipe.tryAcquire(client(i), name, TTL, Duration.ZERO).orElseThrow());
        }
        if (recipe == Recipe.ELECTION) {
            assertThat(LeaderElection.of(second, name, TTL).leader().map(Leader::token))
                    .contains(holds.get(0).token());
        }
        Recipe excess = count == recipe.holdersMax() ? recipe : recipe.rival();
        for (Duration timeout : List.of(Duration.ZERO, Duration.ofMillis(20))) {
            for (KvClient db : List.of(first, second)) {
                long start = System.nanoTime();
                assertThat(excess.tryAcquire(db, name, TTL, timeout)).isEmpty();
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThanOrEqualTo(timeout);
            }
        }
        awaitParticipants(count);
        holds.forEach(this::release);
        awaitParticipants(0);
        release(excess.tryAcquire(first, name, TTL, TIMEOUT).orElseThrow());
        awaitParticipants(0);
    }

    /** Rivals alternate, so a caller that could share with the holder still has to wait for the one between them. */
    private void checkArrivalOrder() throws Exception {
        List<Caller> queue = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            queue.add(new Caller(i % 2 == 0 ? recipe.rival() : recipe, client(i / 2)));
            awaitParticipants(queue.size());
        }
        long lastToken = 0;
        while (!queue.isEmpty()) {
            Caller next = queue.remove(0);
            long token = next.token();
            assertThat(token).isGreaterThan(lastToken);
            lastToken = token;
            awaitParticipants(queue.size() + 1);
            assertThat(queue).noneMatch(later -> later.acquired.isDone());
            next.finish();
        }
    }

    private void checkListing() throws Exception {
        ServiceRegistry registry = ServiceRegistry.of(second, name, TTL);
        AtomicReference<List<ServiceInstance>> seen = new AtomicReference<>();
        try (WatchHandle subscription = registry.subscribe(Recipe.SERVICE, seen::set)) {
            Hold older = recipe.acquire(first, name, TTL);
            List<ServiceInstance> one = registry.lookup(Recipe.SERVICE);
            assertThat(one).hasSize(1);
            Hold newer = recipe.acquire(second, name, TTL);
            List<ServiceInstance> both = registry.lookup(Recipe.SERVICE);
            assertThat(both).hasSize(2).containsAll(one);
            await().until(() -> both.equals(seen.get()));

            release(newer);
            await().until(() -> one.equals(seen.get()));
            release(older);
            await().until(() -> List.of().equals(seen.get()));
        }
    }

    void checkInterruptedWaiter() throws Exception {
        Caller holder = new Caller(recipe.rival(), second);
        holder.token();
        Caller interrupted = new Caller(recipe, first);
        awaitParticipants(2);
        Caller next = new Caller(recipe, first);
        awaitParticipants(3);

        interrupted.task.cancel(true);

        assertThatThrownBy(interrupted::token).hasCauseInstanceOf(InterruptedException.class);
        awaitParticipants(2);
        assertThat(next.acquired).isNotDone();
        holder.finish();
        next.token();
        next.finish();
        awaitParticipants(0);
    }

    /** A thread that acquires the resource, and holds it until it is told to finish. */
    private final class Caller {
        final CompletableFuture<Long> acquired = new CompletableFuture<>();
        final Future<?> task;
        private final CountDownLatch finishing = new CountDownLatch(1);

        Caller(Recipe way, KvClient db) {
            task = threads.submit(() -> {
                try {
                    Hold hold = way.acquire(db, name, TTL);
                    acquired.complete(hold.token());
                    finishing.await();
                    release(hold);
                    return true;
                } catch (InterruptedException | RuntimeException failure) {
                    acquired.completeExceptionally(failure);
                    throw failure;
                }
            });
        }

        long token() throws Exception {
            return acquired.get(TIMEOUT.toSeconds(), SECONDS);
        }

        void finish() throws Exception {
            finishing.countDown();
            task.get(TIMEOUT.toSeconds(), SECONDS);
        }
    }

    private void release(Hold hold) {
        if (interruptsReleases) {
            Thread.currentThread().interrupt();
        }
        hold.release().run();
        assertThat(Thread.interrupted()).as("the interrupt status").isEqualTo(interruptsReleases);
        assertThat(hold.isHeld().getAsBoolean()).isFalse();
    }

    interface Task {
        void run(int thread) throws Exception;
    }

    /** Fails as soon as one thread does. */
    void inParallel(int count, Task task) throws Exception {
        CompletionService<Boolean> tasks = new ExecutorCompletionService<>(threads);
        for (int i = 0; i < count; i++) {
            int thread = i;
            tasks.submit(() -> {
                task.run(thread);
                return true;
            });
        }
        for (int i = 0; i < count; i++) {
            Future<Boolean> ended = tasks.poll(TIMEOUT.toSeconds(), SECONDS);
            requireNonNull(ended, "no thread has ended in time").get();
        }
    }

    private List<KeyValue> participants() {
        return operator.range(Range.of(recipe.participants(name))).entries();
    }

    private void awaitParticipants(int count) {
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(participants()).hasSize(count));
    }

    @Override
    public void close() throws InterruptedException {
        try (first;
                second) {
            threads.shutdownNow();
            assertThat(threads.awaitTermination(TIMEOUT.toSeconds(), SECONDS)).isTrue();
        }
    }
}
