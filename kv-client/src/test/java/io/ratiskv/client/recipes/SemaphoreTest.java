package io.ratiskv.client.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.InvalidArgumentException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Range;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

class SemaphoreTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration SOON = Duration.ofMillis(30);

    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final Semaphore alices = Semaphore.of(alice, "limits/a", TTL);
    private final Semaphore bobs = Semaphore.of(db.client("bob"), "limits/a", TTL);

    @Test
    void the_first_init_sets_the_permits_and_set_changes_them() {
        assertThat(alices.permits()).isZero();
        assertThat(alices.init(3)).isEqualTo(3);
        assertThat(bobs.init(5)).isEqualTo(3);
        bobs.set(4);
        assertThat(alices.permits()).isEqualTo(4);
    }

    @Test
    void no_more_permits_are_acquired_than_exist() throws Exception {
        alices.init(3);
        Permit two = alices.acquire(2);
        Permit one = bobs.acquire();
        assertThat(bobs.tryAcquire(1, SOON)).isEmpty();
        assertThat(two.isHeld()).isTrue();
        two.close();
        assertThat(two.isHeld()).isFalse();
        assertThat(bobs.tryAcquire(2, SOON)).isPresent();
        one.close();
        assertThat(one.fence().token()).isPositive();
    }

    @Test
    void a_request_for_many_permits_is_not_overtaken_by_a_smaller_request() throws Exception {
        alices.init(2);
        Permit held = alices.acquire();
        CompletableFuture<Permit> many = Elsewhere.run(() -> bobs.acquire(2));
        await().until(() -> db.openWatches().size() == 1);
        CompletableFuture<Permit> few = Elsewhere.run(() -> bobs.acquire(1));
        await().until(() -> alice.range(Range.prefix("limits/a/q/")).entries().size() == 3);
        assertThat(few).isNotDone();
        held.close();
        many.join().close();
        assertThat(few.join().isHeld()).isTrue();
    }

    @Test
    void adding_permits_wakes_a_waiter() throws Exception {
        CompletableFuture<Permit> waiting = Elsewhere.run(alices::acquire);
        await().until(() -> db.openWatches().size() == 1);
        bobs.set(1);
        assertThat(waiting.join().isHeld()).isTrue();
    }

    /** The waiters may be the only ones that could set the number. */
    @Test
    void waiting_for_more_than_are_available_logs_one_warning() throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger(Semaphore.class.getPackageName());
        log.setFilter(line -> warnings.add(line.getMessage()));
        try {
            assertThat(alices.tryAcquire(1, SOON)).isEmpty();
            assertThat(alices.tryAcquire(1, SOON)).isEmpty();
            assertThat(warnings).singleElement().asString().contains("limits/a", "has 0 permits", "1 are wanted");

            bobs.init(1);
            Permit only = bobs.acquire();
            assertThat(bobs.tryAcquire(1, SOON)).isEmpty();
            only.close();
            assertThat(warnings).hasSize(1);
        } finally {
            log.setFilter(null);
        }
    }

    @Test
    void the_permit_of_a_crashed_holder_is_released_when_its_lease_expires() throws Exception {
        alices.init(1);
        Permit lost = alices.acquire();
        List<Lease.State> states = new ArrayList<>();
        lost.onState(states::add);
        CompletableFuture<Permit> waiting = Elsewhere.run(bobs::acquire);
        await().until(() -> db.openWatches().size() == 1);
        alice.pause();
        db.pass(TTL);
        assertThat(waiting.join().isHeld()).isTrue();
        assertThat(lost.isHeld()).isFalse();
        assertThat(states).containsExactly(Lease.State.ALIVE, Lease.State.LOST);
    }

    @Test
    void invalid_permit_counts_are_rejected() {
        assertThatThrownBy(() -> alices.acquire(0)).isInstanceOf(InvalidArgumentException.class);
        assertThatThrownBy(() -> alices.init(-1))
                .isInstanceOf(InvalidArgumentException.class)
                .hasMessageContaining("permits");
    }

    @Test
    void concurrent_threads_never_hold_more_permits_than_exist() {
        alices.init(3);
        AtomicInteger out = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        List<CompletableFuture<Boolean>> workers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            int permits = 1 + i % 2;
            Semaphore semaphore = i < 3 ? alices : bobs;
            workers.add(Elsewhere.run(() -> {
                for (int round = 0; round < 10; round++) {
                    try (Permit permit = semaphore.acquire(permits)) {
                        most.accumulateAndGet(out.addAndGet(permit.permits()), Math::max);
                        out.addAndGet(-permit.permits());
                    }
                }
                return true;
            }));
        }
        workers.forEach(CompletableFuture::join);
        assertThat(most.get()).isBetween(1, 3);
        assertThat(db.leases()).isEmpty();
    }
}
