package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Kv;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.Put;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Latches and barriers. */
class BarrierTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration SOON = Duration.ofMillis(30);

    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final MemoryKv bob = db.client("bob");

    private DoubleBarrier barrier(MemoryKv client) {
        return DoubleBarrier.of(client, "barriers/a", 2, TTL);
    }

    @Test
    void a_latch_opens_when_its_count_reaches_zero() throws Exception {
        CountDownLatch latch = CountDownLatch.of(alice, "latches/a");
        CompletableFuture<Boolean> early = Elsewhere.run(() -> {
            CountDownLatch.of(bob, "latches/a").await();
            return true;
        });
        await().until(() -> db.openWatches().size() == 1);
        assertThat(latch.count()).isEmpty();
        assertThat(latch.init(2)).isTrue();
        assertThat(latch.init(9)).isFalse();
        assertThat(latch.await(SOON)).isFalse();
        assertThat(latch.countDown()).isEqualTo(1);
        assertThat(latch.count()).hasValue(1);
        assertThat(early).isNotDone();
        assertThat(latch.countDown()).isZero();
        assertThat(early.join()).isTrue();
        assertThat(latch.countDown()).as("it does not go below").isZero();
        assertThat(latch.await(SOON)).isTrue();
        assertThat(latch.remove()).isTrue();
        assertThat(latch.remove()).isFalse();
    }

    @Test
    void counting_down_a_missing_latch_and_a_negative_count_are_rejected() {
        assertThatThrownBy(CountDownLatch.of(alice, "latches/a")::countDown)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("latches/a");
        assertThatThrownBy(() -> CountDownLatch.of(alice, "latches/a").init(-1)).hasMessageContaining("count");
    }

    @Test
    void no_participant_enters_before_all_have_arrived_or_exits_before_all_have_left() throws Exception {
        DoubleBarrier alices = barrier(alice);
        DoubleBarrier bobs = barrier(bob);
        CompletableFuture<Boolean> first = Elsewhere.run(() -> alices.enter(BEYOND_TIMEOUT));
        await().until(() -> db.openWatches().size() == 1);
        assertThat(first).isNotDone();
        bobs.enter();
        assertThat(first.join()).isTrue();
        assertThat(alices.isInside()).isTrue();
        assertThatThrownBy(alices::enter).isInstanceOf(IllegalStateException.class);

        CompletableFuture<Boolean> leaving = Elsewhere.run(() -> alices.leave(BEYOND_TIMEOUT));
        await().until(() -> db.openWatches().size() == 1);
        assertThat(leaving).isNotDone();
        bobs.leave();
        assertThat(leaving.join()).isTrue();
        assertThatThrownBy(alices::leave).hasMessageContaining("'barriers/a' is not inside");

        assertThat(alice.get("barriers/a/ready")).isEmpty();
        assertThat(alices.enter(SOON)).as("the name can be used again").isFalse();
        assertThat(db.leases()).isEmpty();
    }

    @Test
    void participants_meet_in_each_of_many_rounds() {
        AtomicInteger arrivals = new AtomicInteger();
        List<CompletableFuture<Boolean>> running = Stream.of(barrier(alice), barrier(bob))
                .map(own -> Elsewhere.run(() -> {
                    for (int round = 1; round <= 20; round++) {
                        arrivals.incrementAndGet();
                        own.enter();
                        assertThat(arrivals).hasValue(2 * round);
                        own.leave();
                    }
                    return true;
                }))
                .toList();
        running.forEach(rounds -> assertThat(rounds).succeedsWithin(TIMEOUT));
    }

    @Test
    void after_all_participants_have_crashed_the_next_round_needs_the_full_number() throws Exception {
        CompletableFuture<Boolean> first = Elsewhere.run(() -> barrier(alice).enter(BEYOND_TIMEOUT));
        barrier(bob).enter();
        first.join();
        alice.pause();
        bob.pause();

        DoubleBarrier restarted = barrier(db.client("carol"));
        assertThat(restarted.enter(SOON))
                .as("beside the keys of the crashed ones")
                .isFalse();
        db.pass(TTL);
        assertThat(restarted.enter(SOON)).isFalse();

        CompletableFuture<Boolean> second = Elsewhere.run(() -> restarted.enter(BEYOND_TIMEOUT));
        barrier(db.client("dave")).enter();
        assertThat(second.join()).isTrue();
    }

    @Test
    void one_participant_does_not_count_as_two() throws Exception {
        DoubleBarrier alices = barrier(alice);
        CompletableFuture<Boolean> first = Elsewhere.run(() -> alices.enter(BEYOND_TIMEOUT));
        await().until(() -> db.openWatches().size() == 1);
        assertThatThrownBy(() -> alices.enter(SOON)).isInstanceOf(IllegalStateException.class);
        assertThat(first).isNotDone();
        barrier(bob).enter();
        assertThat(first.join()).isTrue();
    }

    @Test
    void a_participant_that_crashes_inside_does_not_keep_others_from_leaving() throws Exception {
        DoubleBarrier alices = barrier(alice);
        CompletableFuture<Boolean> first = Elsewhere.run(() -> alices.enter(BEYOND_TIMEOUT));
        DoubleBarrier bobs = barrier(bob);
        bobs.enter();
        first.join();
        bob.pause();
        CompletableFuture<Boolean> leaving = Elsewhere.run(() -> alices.leave(BEYOND_TIMEOUT));
        await().until(() -> db.openWatches().size() == 1);
        db.pass(TTL);
        assertThat(leaving.join()).isTrue();
        assertThat(bobs.isInside()).isFalse();
    }

    @Test
    void a_participant_whose_lease_expired_during_a_pause_enters_the_barrier_again() throws Exception {
        DoubleBarrier alices = barrier(alice);
        CompletableFuture<Boolean> first = Elsewhere.run(() -> alices.enter(BEYOND_TIMEOUT));
        await().until(() -> db.openWatches().size() == 1);
        alice.pause();
        db.pass(TTL);
        alice.resume();
        await().until(() -> db.leases().size() == 1);
        barrier(bob).enter();
        assertThat(first.join()).isTrue();
    }

    @Test
    void a_counter_updates_atomically_and_rejects_overflow_and_non_numeric_values() {
        AtomicCounter counter = AtomicCounter.of(alice, "counters/a");
        assertThat(counter.get()).isZero();
        assertThat(counter.incrementAndGet()).isEqualTo(1);
        assertThat(AtomicCounter.of(bob, "counters/a").addAndGet(9)).isEqualTo(10);
        assertThat(counter.updateAndGet(value -> value * 2)).isEqualTo(20);
        assertThat(counter.compareAndSet(1, 2)).isFalse();
        assertThat(counter.compareAndSet(20, 2)).isTrue();
        List<CompletableFuture<Long>> adding = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            adding.add(Elsewhere.run(counter::incrementAndGet));
        }
        adding.forEach(CompletableFuture::join);
        assertThat(counter.get()).isEqualTo(22);
        counter.set(Long.MAX_VALUE);
        assertThatThrownBy(counter::incrementAndGet).isInstanceOf(ArithmeticException.class);
        alice.put("counters/a", "many");
        assertThatThrownBy(counter::get).isInstanceOf(NumberFormatException.class);
        assertThatThrownBy(counter::incrementAndGet).isInstanceOf(NumberFormatException.class);
    }

    @Test
    void an_addition_to_a_counter_reads_nothing_and_detaches_the_key_from_a_lease() {
        AtomicCounter counter = AtomicCounter.of(alice, "counters/a");
        assertThat(counter.addAndGet(-3)).isEqualTo(-3);
        assertThat(alice.reads()).isEmpty();
        assertThat(alice.get("counters/a").orElseThrow().valueText()).isEqualTo("-3");

        alice.put(Put.of("counters/a", "7").withLease(alice.leases().grantOnce(BEYOND_TIMEOUT)));
        assertThat(counter.incrementAndGet()).isEqualTo(8);
        assertThat(alice.get("counters/a").orElseThrow().lease()).isZero();
    }

    @Test
    void a_counter_can_be_set_without_the_permission_to_read_it() {
        Kv writer =
                (Kv) Proxy.newProxyInstance(Kv.class.getClassLoader(), new Class<?>[] {Kv.class}, (self, m, args) -> {
                    if (!m.getName().equals("put")) {
                        throw new PermissionDeniedException("may not read", null);
                    }
                    return m.invoke(alice, args);
                });
        AtomicCounter.of(writer, "counters/a").set(5);
        assertThat(AtomicCounter.of(bob, "counters/a").get()).isEqualTo(5);
    }
}
