package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.Range;
import io.ratiskv.client.RangeResult;
import io.ratiskv.client.Txn;
import io.ratiskv.client.TxnResult;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

/** Waiters that are interrupted, or whose store is unreachable. */
class WaitingTest {
    private static final Duration TTL = Duration.ofSeconds(10);

    private final UnreachableKv bob = new UnreachableKv();
    private final MemoryStore db = bob.store();
    private final MemoryKv alice = db.client("alice");
    private final FencedLock alices = FencedLock.of(alice, "locks/a", TTL);
    private final FencedLock bobs = FencedLock.of(bob, "locks/a", TTL);

    /** A client that counts the reads that fail while it is cut off. */
    private static final class UnreachableKv extends MemoryKv {
        private final AtomicInteger failedReads = new AtomicInteger();
        /** A waiter joins its queue with a transaction. */
        private volatile boolean cutAfterTxn;

        @Override
        public TxnResult txn(Txn txn) {
            TxnResult result = super.txn(txn);
            if (cutAfterTxn) {
                cut(true);
            }
            return result;
        }

        @Override
        public RangeResult range(Range range) {
            try {
                return super.range(range);
            } catch (UnavailableException e) {
                failedReads.incrementAndGet();
                throw e;
            }
        }

        void awaitRetry() {
            await().until(() -> failedReads.get() >= 2);
        }
    }

    /** Compacts a change before watches see it, so that the waiters read again. */
    private void withoutEvents(Runnable change) {
        synchronized (db) {
            change.run();
            db.compact();
        }
    }

    @Test
    void a_campaign_that_has_joined_outlasts_an_outage_and_logs_it_but_a_lock_and_a_new_campaign_fail()
            throws Exception {
        List<String> warnings = new CopyOnWriteArrayList<>();
        Logger log = Logger.getLogger("io.ratiskv.client");
        LeaderElection election = LeaderElection.of(bob, "elections/a", TTL);
        Leadership first = LeaderElection.of(alice, "elections/a", TTL).campaign("alice");
        alices.lockAndGetFence();
        CompletableFuture<Leadership> standby = Elsewhere.run(() -> election.campaign("bob"));
        CompletableFuture<Long> locking = Elsewhere.run(bobs::lockAndGetFence);
        await().until(() -> db.openWatches().size() == 2);
        log.setFilter(line -> warnings.add(new SimpleFormatter().formatMessage(line)));
        try {
            bob.cut(true);
            db.pass(TTL.multipliedBy(5));
            await().until(() -> warnings.toString().contains("'elections/a/c/' starts again when the store"));
        } finally {
            log.setFilter(null);
        }
        assertThatThrownBy(locking::join).hasCauseInstanceOf(UnavailableException.class);
        assertThatThrownBy(() -> election.campaign("new")).isInstanceOf(UnavailableException.class);

        bob.cut(false);
        first.resign();

        assertThat(standby.join().isLeader()).isTrue();
    }

    @Test
    void every_recipe_throws_interrupted_exception_when_interrupted_during_a_store_call() {
        Map<String, Callable<?>> waits = Map.of(
                "lock", alices::lockAndGetFence,
                "try", alices::tryLock,
                "election", () -> LeaderElection.of(alice, "elections/a", TTL).campaign("me"),
                "semaphore", () -> Semaphore.of(alice, "limits/a", TTL).acquire(),
                "barrier", () -> DoubleBarrier.of(alice, "barriers/a", 2, TTL).enter(BEYOND_TIMEOUT),
                "latch", () -> CountDownLatch.of(alice, "latches/a").await(BEYOND_TIMEOUT));
        waits.forEach((name, waiting) -> {
            CompletableFuture<?> done = Elsewhere.run(() -> {
                Thread.currentThread().interrupt();
                return waiting.call();
            });
            assertThatThrownBy(done::join).as(name).hasCauseInstanceOf(InterruptedException.class);
        });
        assertThat(db.leases()).isEmpty();
        assertThat(db.openWatches()).isEmpty();
    }

    @Test
    void a_waiter_keeps_its_position_during_an_outage_while_its_lease_is_valid() throws Exception {
        alices.lockAndGetFence();
        CompletableFuture<Long> waiting = Elsewhere.run(bobs::lockAndGetFence);
        await().until(() -> db.openWatches().size() == 1);
        long place = alice.range(Range.prefix("locks/a/q/")).entries().stream()
                .mapToLong(entry -> entry.createRevision())
                .max()
                .orElseThrow();
        bob.cut(true);
        withoutEvents(alices::unlock);
        await().until(() -> db.openWatches().isEmpty());
        bob.awaitRetry();
        assertThat(waiting).isNotDone();
        bob.cut(false);
        assertThat(waiting.join()).isEqualTo(place);
    }

    @Test
    void a_semaphore_waiter_checks_again_after_a_lost_connection() throws Exception {
        Semaphore.of(alice, "limits/a", TTL).init(1);
        Permit held = Semaphore.of(alice, "limits/a", TTL).acquire();
        CompletableFuture<Permit> waiting =
                Elsewhere.run(() -> Semaphore.of(bob, "limits/a", TTL).acquire());
        await().until(() -> db.openWatches().size() == 1);
        bob.cut(true);
        withoutEvents(held::close);
        await().until(() -> db.openWatches().isEmpty());
        bob.awaitRetry();
        assertThat(waiting).isNotDone();
        bob.cut(false);
        assertThat(waiting.join().isHeld()).isTrue();
        assertThat(bob.get(Bytes.of("limits/a/permits"))).isPresent();
    }

    @Test
    void a_timed_wait_reports_at_its_end_that_the_store_is_unavailable() throws Exception {
        alices.lockAndGetFence();
        bob.cutAfterTxn = true;
        CompletableFuture<OptionalLong> waiting = Elsewhere.run(() -> bobs.tryLock(Duration.ofMillis(700)));
        assertThat(waiting)
                .failsWithin(TIMEOUT)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(UnavailableException.class);
    }
}
