package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Fence;
import io.ratiskv.client.FenceException;
import io.ratiskv.client.KeyRange;
import io.ratiskv.client.KeyValue;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Range;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FencedLockTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final MemoryKv bob = db.client("bob");
    private final FencedLock alices = FencedLock.of(alice, "locks/a", TTL);
    private final FencedLock bobs = FencedLock.of(bob, "locks/a", TTL);

    private void awaitWaiters(int count) {
        await().until(() -> !db.openWatches().isEmpty()
                && db.client("operator")
                                .range(Range.prefix("locks/a/"))
                                .entries()
                                .size()
                        == count + 1);
    }

    @Test
    void the_lock_is_exclusive_and_fencing_tokens_increase() throws Exception {
        long first = alices.lockAndGetFence();
        assertThat(alices.isHeld()).isTrue();
        assertThat(bobs.tryLock()).isEmpty();
        CompletableFuture<Long> second = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(1);
        assertThat(second).isNotDone();
        alices.unlock();
        assertThat(second.join()).isGreaterThan(first);
        assertThat(alices.isHeld()).isFalse();
    }

    @Test
    void nested_lock_and_election_names_are_independent() throws Exception {
        FencedLock.of(alice, "dir/q", TTL).lockAndGetFence();
        FencedLock.of(alice, "dir/q/0", TTL).lockAndGetFence();
        assertThat(FencedLock.of(bob, "dir", TTL).tryLock()).isPresent();
        assertThat(FencedLock.of(alice, "dir", TTL).tryLock()).isEmpty();

        LeaderElection.of(alice, "shop/c", TTL).campaign("leads shop/c");
        LeaderElection shop = LeaderElection.of(bob, "shop", TTL);
        assertThat(shop.leader()).isEmpty();
        shop.campaign("leads shop");
        assertThat(shop.leader().orElseThrow().proposalText()).isEqualTo("leads shop");
    }

    @Test
    void the_lock_key_records_the_fencing_token_and_the_holder() throws Exception {
        long fence = alices.lockAndGetFence();
        KeyValue key = bob.range(Range.prefix("locks/a/q/")).entries().get(0);
        assertThat(key.createRevision()).isEqualTo(fence);
        assertThat(key.keyText()).isEqualTo(String.format("locks/a/q/%016x", key.lease()));
        assertThat(key.valueText()).startsWith("alice ");
        alices.unlock();
        assertThat(bob.range(Range.all()).entries()).isEmpty();
        assertThat(db.leases()).isEmpty();
    }

    @Test
    void the_lock_is_reentrant_and_needs_one_unlock_per_lock() throws Exception {
        long fence = alices.lockAndGetFence();
        assertThat(alices.lockAndGetFence()).isEqualTo(fence);
        assertThat(alices.tryLock()).hasValue(fence);
        alices.unlock();
        alices.unlock();
        assertThat(alices.isHeld()).isTrue();
        assertThat(Elsewhere.run(alices::isHeld).join()).isFalse();
        assertThat(Elsewhere.run(alices::tryLock).join()).isEmpty();
        alices.unlock();
        assertThat(bobs.tryLock()).isPresent();
    }

    @Test
    void unlocking_without_holding_the_lock_and_an_invalid_name_throw_with_the_lock_name() {
        assertThatThrownBy(alices::unlock)
                .isInstanceOf(IllegalMonitorStateException.class)
                .hasMessageContaining("'locks/a' is not held by thread");
        assertThatThrownBy(alices::fence).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(() -> FencedLock.of(alice, "locks/", TTL)).hasMessageContaining("'locks/'");
    }

    @Test
    void a_try_lock_that_times_out_leaves_no_lease_or_watch() throws Exception {
        alices.lockAndGetFence();
        long revision = db.revision();
        assertThat(bobs.tryLock()).isEmpty();
        assertThat(db.revision()).as("who sees it held does not even join").isEqualTo(revision);
        assertThat(bobs.tryLock(Duration.ofMillis(30))).isEmpty();
        assertThat(db.leases()).hasSize(1);
        assertThat(db.openWatches()).isEmpty();
    }

    @Test
    void an_interrupted_waiter_leaves_no_lease_or_watch() throws Exception {
        alices.lockAndGetFence();
        CompletableFuture<Thread> waiter = new CompletableFuture<>();
        CompletableFuture<Long> waiting = Elsewhere.run(() -> {
            waiter.complete(Thread.currentThread());
            return bobs.lockAndGetFence();
        });
        awaitWaiters(1);
        waiter.join().interrupt();
        assertThatThrownBy(waiting::join).hasCauseInstanceOf(InterruptedException.class);
        assertThat(db.leases()).hasSize(1);
        assertThat(db.openWatches()).isEmpty();
    }

    @Test
    void waiters_acquire_the_lock_in_arrival_order() throws Exception {
        alices.lockAndGetFence();
        List<Integer> order = new CopyOnWriteArrayList<>();
        List<CompletableFuture<Void>> waiting = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            int who = i;
            waiting.add(Elsewhere.run(() -> {
                bobs.lockAndGetFence();
                order.add(who);
                bobs.unlock();
                return null;
            }));
            awaitWaiters(i + 1);
        }
        alices.unlock();
        waiting.forEach(CompletableFuture::join);
        assertThat(order).containsExactly(0, 1, 2, 3, 4, 5);
    }

    @Test
    void waiting_and_handovers_need_no_read() throws Exception {
        MemoryKv carol = db.client("carol");
        alices.lockAndGetFence();
        CompletableFuture<Integer> second =
                Elsewhere.run(() -> bobs.whileHeld(fence -> bob.reads().size()));
        awaitWaiters(1);
        CompletableFuture<Long> third = Elsewhere.run(FencedLock.of(carol, "locks/a", TTL)::lockAndGetFence);
        awaitWaiters(2);
        alices.unlock();

        assertThat(second.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isZero();
        assertThat(third.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isPositive();
        assertThat(carol.reads()).isEmpty();
    }

    @Test
    void the_waiters_of_a_client_share_one_watch_and_make_few_reads() throws Exception {
        alices.lockAndGetFence();
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            waiting.add(Elsewhere.run(() -> FencedLock.of(bob, "locks/a", TTL).whileHeld(Fence::token)));
            if (i == 0) {
                awaitWaiters(1);
            }
        }
        awaitWaiters(200);
        assertThat(db.openWatches()).hasSize(1);

        alices.unlock();

        assertThat(waiting.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
        assertThat(bob.reads()).hasSizeLessThan(20);
        assertThat(db.openWatches()).isEmpty();
    }

    @Test
    void clients_far_from_the_front_watch_one_key_each() throws Exception {
        alices.lockAndGetFence();
        List<CompletableFuture<Long>> waiting = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            FencedLock lock = FencedLock.of(db.client("client " + i), "locks/a", TTL);
            waiting.add(Elsewhere.run(() -> lock.whileHeld(Fence::token)));
        }
        await().until(() -> db.openWatches().size() == 60);
        assertThat(db.watched()).filteredOn(KeyRange::isSingleKey).hasSize(44).doesNotHaveDuplicates();

        alices.unlock();

        assertThat(waiting.stream().map(CompletableFuture::join)).doesNotHaveDuplicates();
    }

    @Test
    void a_waiter_that_gives_up_lets_no_other_waiter_past_the_holder() throws Exception {
        alices.lockAndGetFence();
        CompletableFuture<Thread> waiter = new CompletableFuture<>();
        CompletableFuture<Long> shortDeadline = Elsewhere.run(() -> {
            waiter.complete(Thread.currentThread());
            return bobs.lockAndGetFence();
        });
        awaitWaiters(1);
        CompletableFuture<Long> longDeadline = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(2);
        waiter.join().interrupt();
        assertThatThrownBy(shortDeadline::join).hasCauseInstanceOf(InterruptedException.class);
        awaitWaiters(1);
        assertThat(longDeadline).isNotDone();
        alices.unlock();
        assertThat(longDeadline.join()).isPositive();
    }

    @Test
    void a_crashed_holder_keeps_others_out_for_its_time_to_live_and_no_longer() throws Exception {
        alices.lockAndGetFence();
        CompletableFuture<Long> next = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(1);
        alice.pause();
        db.pass(TTL.minusMillis(1));
        assertThat(next).isNotDone();
        db.pass(Duration.ofMillis(1));
        assertThat(next.join()).isPositive();
    }

    @Test
    void a_live_holder_keeps_the_lock_beyond_its_ttl() throws Exception {
        alices.lockAndGetFence();
        db.pass(Duration.ofHours(1));
        assertThat(alices.isHeld()).isTrue();
        assertThat(alices.remaining()).isGreaterThan(TTL.dividedBy(2));
        assertThat(bobs.tryLock()).isEmpty();
    }

    @Test
    void a_paused_holder_detects_the_lost_lock_and_its_fence_is_rejected() throws Exception {
        alice.admin().protect(KeyRange.prefix("data/"));
        alices.lockAndGetFence();
        alice.withFences(alices.fence()).put("data/x", "alice");
        alice.pause();
        db.pass(TTL.multipliedBy(2));
        bobs.lockAndGetFence();
        bob.withFences(bobs.fence("data/")).put("data/x", "bob");

        // It has not looked at anything yet: what it writes now was decided before the pause.
        assertThatThrownBy(() -> alice.withFences(alices.fence()).put("data/x", "alice"))
                .isInstanceOf(FenceException.class);
        assertThat(alices.isHeld()).isFalse();
        assertThatThrownBy(alices::lockAndGetFence)
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("'locks/a'");
        alice.resume();
        alices.unlock();
        assertThat(bob.get("data/x").orElseThrow().valueText()).isEqualTo("bob");
        assertThat(bobs.isHeld()).isTrue();
    }

    @Test
    void a_partitioned_holder_loses_the_lock_before_the_next_waiter_acquires_it() throws Exception {
        alices.lockAndGetFence();
        alice.cut(true);
        CompletableFuture<Long> next = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(1);
        // The store's time and the client's run alike; the client's has begun earlier.
        for (int i = 0; i < 100 && alices.isHeld(); i++) {
            assertThat(next).isNotDone();
            db.pass(Duration.ofMillis(100));
        }
        assertThat(alices.isHeld()).isFalse();
        assertThat(next.join()).isPositive();
    }

    @Test
    void a_waiter_whose_lease_expires_rejoins_at_the_end_of_the_queue() throws Exception {
        alices.lockAndGetFence();
        MemoryKv carol = db.client("carol");
        CompletableFuture<Long> paused = Elsewhere.run(FencedLock.of(carol, "locks/a", TTL)::lockAndGetFence);
        awaitWaiters(1);
        CompletableFuture<Long> longDeadline = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(2);
        carol.pause();
        db.pass(TTL);
        alices.unlock();
        long second = longDeadline.join();
        carol.resume();
        await().until(() -> alice.range(Range.prefix("locks/a/q/")).entries().size() == 2);
        assertThat(paused).isNotDone();
        db.endLease(alice.range(Range.prefix("locks/a/q/")).entries().get(0).lease());
        assertThat(paused.join()).isGreaterThan(second);
    }

    @Test
    void compaction_does_not_keep_a_waiter_waiting() throws Exception {
        alices.lockAndGetFence();
        CompletableFuture<Long> next = Elsewhere.run(bobs::lockAndGetFence);
        awaitWaiters(1);
        alice.put("other", "x");
        db.compact();
        assertThat(next).isNotDone();
        alices.unlock();
        db.compact();
        assertThat(next.join()).isPositive();
    }

    @Test
    void listeners_are_notified_of_risk_and_loss() throws Exception {
        List<Lease.State> states = new ArrayList<>();
        alices.lockAndGetFence();
        alices.onState(states::add);
        alice.cut(true);
        db.pass(TTL);
        assertThat(states).containsExactly(Lease.State.ALIVE, Lease.State.AT_RISK, Lease.State.LOST);
    }

    @Test
    void locking_fails_with_unavailable_and_leaves_no_lease_when_the_store_is_unreachable() {
        alice.cut(true);
        assertThatThrownBy(alices::lockAndGetFence).isInstanceOf(UnavailableException.class);
        assertThat(db.leases()).isEmpty();
    }

    @Test
    void the_lock_is_mutually_exclusive_across_threads_and_clients() {
        AtomicInteger inside = new AtomicInteger();
        AtomicLong newest = new AtomicLong();
        List<CompletableFuture<Integer>> workers = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            FencedLock lock = i % 2 == 0 ? alices : bobs;
            workers.add(Elsewhere.run(() -> {
                int met = 0;
                for (int round = 0; round < 25; round++) {
                    long fence = lock.lockAndGetFence();
                    met += inside.incrementAndGet() - 1;
                    met += newest.getAndSet(fence) >= fence ? 1 : 0;
                    Thread.onSpinWait();
                    inside.decrementAndGet();
                    lock.unlock();
                }
                return met;
            }));
        }
        assertThat(workers.stream().mapToInt(CompletableFuture::join).sum()).isZero();
        assertThat(db.leases()).isEmpty();
    }
}
