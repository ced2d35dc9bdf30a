package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Delete;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The rules that all recipes with a wait queue share. */
class QueueRecipesTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final ScriptedKv db = new ScriptedKv();
    private final MemoryStore store = db.store();
    private final MemoryKv operator = store.client("operator");

    enum Recipe {
        LOCK,
        READER,
        WRITER,
        SEMAPHORE,
        ELECTION
    }

    private static final class ScriptedKv extends MemoryKv {
        private volatile boolean narrow;
        private volatile Runnable beforeRead = () -> {};

        @Override
        public Optional<Reader> readerOf(List<KeyRange> keys) {
            return narrow ? Optional.empty() : super.readerOf(keys);
        }

        @Override
        public TxnResult txn(Txn txn) {
            if (narrow
                    && txn.success().stream()
                            .anyMatch(op ->
                                    op instanceof Range range && range.keys().contains(Bytes.of("a/1")))) {
                throw new PermissionDeniedException("denied", null);
            }
            return super.txn(txn);
        }

        @Override
        public RangeResult range(Range range) {
            beforeRead.run();
            return super.range(range);
        }
    }

    private record Hold(long token, Consumer<Consumer<Lease.State>> onState) {}

    private static Optional<Hold> acquire(Recipe recipe, KvClient client, Duration timeout)
            throws InterruptedException {
        return switch (recipe) {
            case LOCK -> acquire(FencedLock.of(client, "a", TTL), timeout);
            case READER -> acquire(ReadWriteLock.of(client, "a", TTL).readLock(), timeout);
            case WRITER -> acquire(ReadWriteLock.of(client, "a", TTL).writeLock(), timeout);
            case SEMAPHORE -> {
                Semaphore semaphore = Semaphore.of(client, "a", TTL);
                semaphore.set(1);
                yield semaphore
                        .tryAcquire(1, timeout)
                        .map(held -> new Hold(held.fence().token(), held::onState));
            }
            case ELECTION ->
                LeaderElection.of(client, "a", TTL)
                        .campaign(Bytes.EMPTY, timeout)
                        .map(held -> new Hold(held.token(), held::onState));
        };
    }

    private static Optional<Hold> acquire(FencedLock lock, Duration timeout) throws InterruptedException {
        return lock.tryLock(timeout).stream()
                .mapToObj(token -> new Hold(token, lock::onState))
                .findFirst();
    }

    /** Adds an entry for which the recipe must wait, and returns its lease. */
    private long block(Recipe recipe) {
        String prefix = switch (recipe) {
            case LOCK, SEMAPHORE -> "a/q/";
            case READER, WRITER -> "a/rw/w/";
            case ELECTION -> "a/c/";
        };
        long lease = operator.leases().grantOnce(BEYOND_TIMEOUT);
        operator.put(Put.of(prefix + Participants.id(lease), "1").withLease(lease));
        return lease;
    }

    private KeyValue newest() {
        return operator.range(Range.all().order(Range.Order.descending(Range.SortBy.CREATE_REVISION)))
                .entries()
                .get(0);
    }

    static Stream<Arguments> withEitherPermissions() {
        return Stream.of(Recipe.values())
                .flatMap(recipe -> Stream.of(Arguments.of(recipe, false), Arguments.of(recipe, true)));
    }

    @ParameterizedTest
    @MethodSource("withEitherPermissions")
    void a_waiter_whose_key_is_deleted_acquires_only_with_a_new_key(Recipe recipe, boolean narrow) {
        db.narrow = narrow;
        long holder = block(recipe);
        CompletableFuture<Optional<Hold>> waiting = Elsewhere.run(() -> acquire(recipe, db, BEYOND_TIMEOUT));
        await().pollDelay(Duration.ZERO).until(() -> store.openWatches().size() == 1);

        long deleted;
        synchronized (store) {
            deleted = operator.delete(newest().key()).revision();
            store.endLease(holder);
        }

        assertThat(waiting.join().orElseThrow().token()).isGreaterThan(deleted);
    }

    @ParameterizedTest
    @EnumSource
    void a_holder_whose_key_is_deleted_loses_its_lease_within_the_time_to_live(Recipe recipe) throws Exception {
        List<Lease.State> states = new ArrayList<>();
        acquire(recipe, db, BEYOND_TIMEOUT).orElseThrow().onState().accept(states::add);
        store.pass(TTL);
        assertThat(states).containsExactly(Lease.State.ALIVE);

        operator.delete(newest().key());
        store.pass(TTL);

        assertThat(states).containsExactly(Lease.State.ALIVE, Lease.State.LOST);
    }

    @Test
    void a_deleted_key_is_detected_among_many_leases_of_other_clients() throws Exception {
        FencedLock kept = FencedLock.of(db, "kept", TTL);
        FencedLock deleted = FencedLock.of(db, "deleted", TTL);
        kept.lockAndGetFence();
        for (int i = 0; i < 200; i++) {
            operator.leases().grantOnce(BEYOND_TIMEOUT);
        }
        Lease withoutKeys = db.leases().grant(TTL);
        deleted.lockAndGetFence();

        operator.delete(newest().key());
        store.pass(TTL);

        assertThat(deleted.isHeld()).isFalse();
        assertThat(kept.isHeld()).isTrue();
        assertThat(withoutKeys.state()).isEqualTo(Lease.State.ALIVE);
    }

    @ParameterizedTest
    @MethodSource("withEitherPermissions")
    void a_zero_timeout_acquires_what_is_free(Recipe recipe, boolean narrow) throws Exception {
        db.narrow = narrow;

        assertThat(acquire(recipe, db, Duration.ZERO)).isPresent();
    }

    @Test
    void an_overdue_waiter_outlasts_entries_that_are_leaving_but_not_a_slow_queue() throws Exception {
        List<Long> ahead = new ArrayList<>();
        db.beforeRead = () -> store.endLease(ahead.remove(0));
        for (int i = 0; i < 5; i++) {
            ahead.add(block(Recipe.SEMAPHORE));
        }

        assertThat(acquire(Recipe.SEMAPHORE, db, Duration.ZERO)).isEmpty();
        assertThat(acquire(Recipe.SEMAPHORE, db, Duration.ZERO)).isEmpty();
        assertThat(ahead).hasSize(3);
        assertThat(acquire(Recipe.SEMAPHORE, db, Duration.ZERO)).isPresent();
    }

    @Test
    void beyond_a_limit_short_attempts_fail_without_joining_but_still_acquire_what_is_free() throws Exception {
        Semaphore semaphore = Semaphore.of(db, "a", TTL);
        semaphore.set(1);
        long holder = block(Recipe.SEMAPHORE);
        Thread test = Thread.currentThread();
        CompletableFuture<Boolean> resume = new CompletableFuture<>();
        AtomicInteger joining = new AtomicInteger();
        db.onGrant(() -> {
            if (!test.equals(Thread.currentThread())) {
                joining.incrementAndGet();
                resume.join();
            }
        });
        List<CompletableFuture<?>> others = new ArrayList<>();
        while (others.size() < QueuePlaces.MIN) {
            assertThat(semaphore.tryAcquire(1, Duration.ZERO)).isEmpty();
            others.add(Elsewhere.run(() -> semaphore.tryAcquire(1, Duration.ZERO)));
            await().pollInterval(Duration.ofMillis(1)).until(() -> joining.get() == others.size());
        }

        long revision = store.revision();
        assertThat(semaphore.tryAcquire(1, Duration.ZERO)).isEmpty();
        assertThat(store.revision()).isEqualTo(revision);
        store.endLease(holder);
        assertThat(semaphore.tryAcquire(1, Duration.ZERO)).isPresent();

        resume.complete(true);
        others.forEach(CompletableFuture::join);
    }

    @Test
    void a_deleted_participant_of_a_barrier_joins_again_if_it_waits_and_has_left_if_it_was_inside() throws Exception {
        DoubleBarrier first = DoubleBarrier.of(db, "a", 2, TTL);
        CompletableFuture<Boolean> waiting = Elsewhere.run(() -> first.enter(BEYOND_TIMEOUT));
        await().until(() -> store.openWatches().size() == 1);
        operator.delete(newest().key());

        assertThat(DoubleBarrier.of(operator, "a", 2, TTL).enter(BEYOND_TIMEOUT))
                .isTrue();
        assertThat(waiting.join()).isTrue();

        operator.delete(Delete.prefix("a/m/"));
        store.pass(TTL);
        assertThat(first.isInside()).isFalse();
    }

    @Test
    void a_deleted_instance_registers_again_and_a_replaced_one_reports_that_it_is_not_registered() {
        ServiceRegistry registry = ServiceRegistry.of(db, "a", TTL);
        try (Registration registration = registry.register("shop", "1", "host")) {
            operator.delete(newest().key());
            store.pass(TTL);

            assertThat(registry.lookup("shop")).hasSize(1);
            assertThat(registration.isRegistered()).isTrue();

            try (Registration successor = registry.register("shop", "1", "other")) {
                store.pass(TTL);
                assertThat(registration.isRegistered()).isFalse();
                assertThat(successor.isRegistered()).isTrue();
            }
        }
    }
}
