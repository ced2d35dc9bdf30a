package io.ratiskv.jepsen;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Committed;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.KvClientBuilder;
import io.ratiskv.client.Range;
import io.ratiskv.client.Transaction;
import io.ratiskv.client.TransactionBody;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.server.testing.EmbeddedMember;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that competing transactions take turns, on a real member. */
class ContentionIT {
    @TempDir
    static Path directory;

    private static EmbeddedMember member;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final KvClient db = client().build();

    @BeforeAll
    static void start() throws Exception {
        member = EmbeddedMember.startAlone(directory.resolve("n1"));
    }

    @AfterEach
    void close() {
        released.complete(true);
        threads.shutdownNow();
        db.close();
    }

    @AfterAll
    static void stop() throws Exception {
        member.close();
    }

    @Test
    void those_who_take_the_first_key_of_a_prefix_take_turns_and_are_reported() throws Exception {
        db.transact(tx -> {
            IntStream.range(100, 200).forEach(i -> tx.put("free/" + i, ""));
            return true;
        });
        AtomicInteger attempts = new AtomicInteger();
        TransactionBody<Bytes> take = tx -> {
            attempts.incrementAndGet();
            Bytes first =
                    tx.range(Range.prefix("free/").limit(1)).entries().get(0).key();
            tx.delete(first);
            return first;
        };

        List<List<Bytes>> taken = results(
                run(10, () -> Stream.generate(() -> db.transact(take)).limit(10).toList()));

        assertThat(taken.stream().flatMap(List::stream)).hasSize(100).doesNotHaveDuplicates();
        assertThat(attempts).hasValueLessThan(160);
        assertThat(db.admin().figures(member.endpoint()).hotKeys()).anySatisfy(hot -> {
            assertThat(hot.key()).contains(Bytes.of("free/"));
            assertThat(hot.waits()).isPositive();
        });
        assertThat(member.metric("ratiskv_transport_turn_wait_seconds_count")).isPositive();
    }

    @Test
    void far_more_waiters_than_calls_in_flight_need_about_two_attempts_each() {
        try (KvClient narrow = client().inFlightMax(8).build()) {
            List<Committed<Integer>> all = results(collide(narrow, "burst", 100, tx -> increment(tx, "burst")));

            assertThat(all).extracting(Committed::value).doesNotHaveDuplicates();
            assertThat(all.stream().mapToInt(Committed::attempts).sum()).isLessThan(250);
        }
    }

    @Test
    void retries_that_no_longer_write_release_their_turns_and_then_run_together() {
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();

        results(collide(db, "sold-out", 200, tx -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            // Its duration is the subject of the test.
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            return running.decrementAndGet();
        }));

        assertThat(most).hasValueGreaterThan(4);
    }

    @Test
    void bodies_that_hang_or_throw_during_their_turn_do_not_stop_the_others() {
        AtomicInteger turns = new AtomicInteger();
        List<CompletableFuture<Committed<Integer>>> all = collide(db, "failing", 12, tx -> {
            int turn = turns.incrementAndGet();
            if (turn <= 4) {
                released.join();
            } else if (turn <= 8) {
                throw new IllegalStateException("the body has failed");
            }
            return increment(tx, "failing");
        });

        await().atMost(TIMEOUT)
                .until(() -> all.stream().filter(CompletableFuture::isDone).count() == 8);
        assertThat(db.get("failing").orElseThrow().valueText()).isEqualTo("4");
    }

    @Test
    void waiters_that_are_interrupted_or_whose_client_closes_fail_and_leave_the_line() {
        try (KvClient closing = client().build()) {
            endWaiters(closing, "closed", () -> closing.close(TIMEOUT));
        }
        endWaiters(db, "interrupted", threads::shutdownNow);
    }

    private void endWaiters(KvClient client, String key, Runnable failure) {
        CompletableFuture<Boolean> hasTurn = new CompletableFuture<>();
        CompletableFuture<Boolean> hasFailed = new CompletableFuture<>();
        List<CompletableFuture<Committed<Integer>>> all = collide(client, key, 20, tx -> {
            hasTurn.complete(true);
            hasFailed.join();
            throw new IllegalStateException("the body has failed");
        });
        assertThat(hasTurn).succeedsWithin(TIMEOUT);

        failure.run();
        hasFailed.complete(true);

        all.forEach(call -> assertThat(call).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class));
        assertThat(db.transactReporting(tx -> increment(tx, key)))
                .extracting(Committed::value, Committed::attempts)
                .containsExactly(1, 1);
    }

    @Test
    void only_an_explicit_deadline_includes_the_wait_for_a_thread() {
        Semaphore steps = new Semaphore(0);
        AtomicInteger begun = new AtomicInteger();
        try (KvClient hasty = client().deadline(Duration.ofMillis(10)).build()) {
            List<CompletableFuture<Boolean>> backlog = Stream.generate(
                            () -> hasty.async().transact(tx -> {
                                begun.incrementAndGet();
                                steps.acquireUninterruptibly();
                                return true;
                            }))
                    .limit(10_000)
                    .toList();
            try {
                await().atMost(TIMEOUT).until(() -> begun.get() == 256);
                CompletableFuture<Integer> late = hasty.async()
                        .withDeadline(Duration.ofMillis(50))
                        .withMinRevision(1)
                        .transact(tx -> begun.incrementAndGet());
                assertThat(late)
                        .failsWithin(TIMEOUT)
                        .withThrowableThat()
                        .withCauseInstanceOf(UnavailableException.class);

            } finally {
                steps.release(10_000);
            }
            assertThat(results(backlog)).containsOnly(true);
            assertThat(begun).hasValue(10_000);
        }
    }

    @Test
    void asynchronous_waiters_hold_no_thread_and_fail_when_their_client_closes() {
        db.put("hot", "0");
        db.put("cold", "0");
        ExecutorService pool = Executors.newFixedThreadPool(48);
        try (KvClient shared = client().executor(pool).build()) {
            Function<String, CompletableFuture<Integer>> call = key -> {
                AtomicInteger attempts = new AtomicInteger();
                return shared.async().transact(tx -> {
                    int next = increment(tx, key);
                    if (attempts.incrementAndGet() > 1) {
                        released.join();
                    } else if (key.equals("hot")) {
                        db.put(key, "0");
                    }
                    return next;
                });
            };
            List<CompletableFuture<Integer>> hot =
                    Stream.generate(() -> call.apply("hot")).limit(60).toList();

            assertThat(call.apply("cold")).succeedsWithin(TIMEOUT).isEqualTo(1);

            shared.close(Duration.ZERO);
            released.complete(true);
            hot.forEach(
                    waiter -> assertThat(waiter).failsWithin(TIMEOUT).withThrowableOfType(ExecutionException.class));
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void every_attempt_has_the_context_that_the_executor_takes_from_the_caller() {
        db.put("context", "0");
        Map<Thread, Thread> submitters = new ConcurrentHashMap<>();
        Executor propagating = task -> {
            Thread thread = new Thread(task);
            submitters.put(thread, Thread.currentThread());
            thread.start();
        };
        try (KvClient own = client().executor(propagating).build()) {
            assertThat(results(Stream.generate(() -> own.async().transact(tx -> {
                                increment(tx, "context");
                                return submitters.get(Thread.currentThread());
                            }))
                            .limit(20)
                            .toList()))
                    .containsOnly(Thread.currentThread());
        }
    }

    @Test
    void a_put_into_a_deleted_range_counts_as_one_operation() {
        List.of("table/0", "table/old").forEach(key -> db.put(key, "old"));

        db.transactWithoutResult(tx -> {
            tx.deleteRange(KeyRange.prefix("table/"));
            IntStream.range(0, 4_095).forEach(i -> tx.put("table/" + i, "new"));
        });

        assertThat(db.scan(Range.prefix("table/")))
                .hasSize(4_095)
                .allMatch(entry -> entry.valueText().equals("new"));
    }

    @Test
    void a_deadline_ends_a_transaction_that_the_executor_of_the_application_never_starts() {
        try (KvClient stuck = client().executor(task -> {}).build()) {
            assertThat(stuck.async().withDeadline(Duration.ofMillis(20)).transact(tx -> true))
                    .failsWithin(TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(UnavailableException.class);
        }
    }

    /** Starts transactions whose first attempts all conflict on the key, and whose later attempts run {@code retry}. */
    private List<CompletableFuture<Committed<Integer>>> collide(
            KvClient client, String key, int count, TransactionBody<Integer> retry) {
        db.put(key, "0");
        AtomicInteger readers = new AtomicInteger();
        CompletableFuture<Boolean> changed =
                new CompletableFuture<Boolean>().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        List<CompletableFuture<Committed<Integer>>> all = run(
                count,
                () -> client.transactReporting(tx -> {
                    if (changed.isDone()) {
                        return retry.run(tx);
                    }
                    increment(tx, key);
                    readers.incrementAndGet();
                    changed.join();
                    return 0;
                }));
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(5)).until(() -> readers.get() == count);
        db.put(key, "0");
        changed.complete(true);
        return all;
    }

    private static int increment(Transaction tx, String key) {
        int next = Integer.parseInt(tx.get(key).orElseThrow().valueText()) + 1;
        tx.put(key, Integer.toString(next));
        return next;
    }

    private <T> List<CompletableFuture<T>> run(int count, Supplier<T> call) {
        return Stream.generate(() -> CompletableFuture.supplyAsync(call, threads))
                .limit(count)
                .toList();
    }

    private static <T> List<T> results(List<CompletableFuture<T>> calls) {
        return calls.stream().map(CompletableFuture::join).toList();
    }

    private static KvClientBuilder client() {
        // A deadline must not end a wait that a test expects something else to end.
        return KvClient.builder().endpoints(member.endpoint()).deadline(BEYOND_TIMEOUT);
    }
}
