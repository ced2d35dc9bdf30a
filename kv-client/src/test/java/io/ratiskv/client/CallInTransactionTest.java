package io.ratiskv.client;

import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.cache.NearCache;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.recipes.AtomicCounter;
import io.ratiskv.client.recipes.CountDownLatch;
import io.ratiskv.client.recipes.FencedLock;
import io.ratiskv.client.recipes.LeaderElection;
import io.ratiskv.client.recipes.Registration;
import io.ratiskv.client.recipes.Semaphore;
import io.ratiskv.client.recipes.ServiceRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The body of a transaction cannot bypass it through its client. */
class CallInTransactionTest {
    private static final Duration TTL = Duration.ofMinutes(1);

    private final FakeMember member = FakeMember.start(new FakeStore());
    private final KvClient db = untimed(member).build();

    @AfterEach
    void close() {
        db.close();
        member.close();
    }

    private void assertRefused(Consumer<Transaction> body) {
        assertThatIllegalStateException()
                .isThrownBy(() -> db.transactWithoutResult(body))
                .withMessageContainingAll("has changed nothing", "in(tx)");
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the calls are refused before they return a future
    void a_call_on_the_same_client_is_refused_before_it_has_an_effect() {
        List<Supplier<?>> calls = List.of(
                () -> db.put("a", "1"),
                () -> db.get("a"),
                () -> db.getAll(List.of("a", "b")),
                () -> db.scan(Range.all()),
                () -> db.withDeadline(TIMEOUT).add("a", 1),
                () -> db.view(Codec.TEXT, Codec.TEXT).update("a", "", value -> "1"),
                () -> db.queues().send(Message.to("q")),
                () -> db.leases().grant(TTL),
                () -> db.async().put("a", "1"),
                () -> db.async().transactWithoutResult(inner -> inner.put("a", "1")));

        calls.forEach(call -> assertRefused(tx -> assertThat(call.get()).isNotNull()));

        assertThat(db.range(Range.all()).entries()).isEmpty();
    }

    @Test
    @SuppressWarnings("FutureReturnValueIgnored") // the transaction waits for these stages
    void a_stage_of_a_read_is_refused_on_whichever_thread_the_client_runs_it() {
        assertRefused(tx -> tx.getAsync("a").thenRun(() -> db.put("a", "1")));
        assertRefused(tx -> tx.getAsync("a").thenRunAsync(() -> db.put("a", "1")));
        assertRefused(tx -> CompletableFuture.allOf(tx.getAsync("a").thenRun(() -> db.put("a", "1")))
                .exceptionally(failure -> null)
                .join());

        assertThat(db.get("a")).isEmpty();
    }

    @Test
    void another_client_may_be_called_but_not_to_reach_the_first_one() {
        try (KvClient other = untimed(member).build()) {
            db.transact(tx -> other.put("a", "1"));
            db.transact(tx -> other.transact(inner -> tx.get("a")));
            assertRefused(tx -> other.transact(inner -> db.put("a", "2")));
        }
        assertThat(db.get("a").orElseThrow().valueText()).isEqualTo("1");
    }

    @Test
    void the_recipes_and_the_near_cache_work_in_a_transaction() {
        try (NearCache cache = NearCache.of(db, KeyRange.prefix("c/")).build()) {
            db.transactWithoutResult(tx -> {
                assertThat(cache.get("c/miss").entry()).isEmpty();

                AtomicCounter counter = AtomicCounter.of(db, "counter");
                counter.set(1);
                assertThat(counter.incrementAndGet()).isEqualTo(2);
                assertThat(counter.updateAndGet(n -> n * 2)).isEqualTo(4);
                assertThat(counter.compareAndSet(4, 5)).isTrue();
                assertThat(counter.get()).isEqualTo(5);

                CountDownLatch latch = CountDownLatch.of(db, "latch");
                assertThat(latch.init(1)).isTrue();
                assertThat(latch.countDown()).isZero();
                assertThat(latch.count()).hasValue(0);
                assertThat(latch.remove()).isTrue();

                Semaphore semaphore = Semaphore.of(db, "semaphore", TTL);
                semaphore.set(semaphore.init(1) + 1);
                assertThat(semaphore.permits()).isEqualTo(2);

                FencedLock lock = FencedLock.of(db, "lock", TTL);
                assertThatCode(lock::lockAndGetFence).doesNotThrowAnyException();
                lock.unlock();
                assertThat(LeaderElection.of(db, "election", TTL).leader()).isEmpty();

                ServiceRegistry registry = ServiceRegistry.of(db, "services", TTL);
                try (Registration registration = registry.register("shop", "a", Bytes.EMPTY)) {
                    registration.update(Bytes.of("new"));
                    assertThat(registry.lookup("shop")).hasSize(1);
                    assertThat(registry.services()).containsExactly("shop");
                }
            });
        }
    }

    @Test
    void a_view_with_a_fencing_token_is_bound_only_to_a_transaction_that_has_it() {
        Kv fenced = db.withFences(Fence.of(7));
        TypedKv<String, String> jobs = fenced.view(Codec.TEXT, Codec.TEXT);

        assertThatThrownBy(() -> db.transactWithoutResult(tx -> jobs.in(tx).put("a", "1")))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("withFences");
        assertThat(db.get("a")).isEmpty();

        fenced.transactWithoutResult(tx -> jobs.in(tx).put("a", "1"));
        assertThat(db.get("a")).isPresent();
    }

    @Test
    void another_task_that_a_pool_runs_while_the_function_joins_a_future_is_not_refused() throws Exception {
        try (ForkJoinPool pool = new ForkJoinPool(
                1,
                ForkJoinPool.defaultForkJoinWorkerThreadFactory,
                null,
                false,
                0,
                1,
                0,
                _ -> true,
                1,
                TimeUnit.MINUTES)) {
            pool.submit(() -> {
                        CompletableFuture<?> sibling =
                                CompletableFuture.supplyAsync(() -> db.put("sibling", "1"), pool);
                        db.transactWithoutResult(tx -> tx.put("joined", String.valueOf(sibling.join() != null)));
                    })
                    .get(30, TimeUnit.SECONDS);
        }

        assertThat(db.get("sibling")).isPresent();
    }
}
