package io.ratiskv.client.recipes;

import static io.ratiskv.client.TestClients.stepped;
import static io.ratiskv.client.TestClients.untimed;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.fake.FakeMember;
import io.ratiskv.client.fake.FakeStore;
import io.ratiskv.client.fake.SteppedTime;
import io.ratiskv.protocol.Request.BodyCase;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Closing a client releases what is not in use, and nothing under which a thread may still work. */
class ClosingClientTest {
    private static final Duration LONG = Duration.ofMinutes(5);

    private final FakeStore store = new FakeStore();
    private final FakeMember member = FakeMember.start(store);
    private final SteppedTime time = SteppedTime.running();
    private final KvClient db = stepped(untimed(member), time);
    private final FencedLock lock = FencedLock.of(db, "lock", LONG);
    private final CompletableFuture<Boolean> working = new CompletableFuture<>();
    private final CompletableFuture<Boolean> finish = new CompletableFuture<>();

    @AfterEach
    void close() {
        finish.complete(true);
        db.close(Duration.ZERO);
        member.close();
    }

    /** Ignores interrupts, like a call to a database. */
    private boolean work() {
        working.complete(true);
        return finish.join();
    }

    private CompletableFuture<Boolean> closeElsewhere() {
        return Elsewhere.run(() -> {
            db.close(LONG);
            return true;
        });
    }

    private void assertHeldUntilTheWorkEnds(Callable<?> holder) {
        CompletableFuture<?> held = Elsewhere.run(holder);
        assertThat(working).succeedsWithin(TIMEOUT);
        List<Long> inUse = List.copyOf(store.leases().ids());
        db.leases().grant(LONG);

        CompletableFuture<Boolean> closing = closeElsewhere();

        await().until(() -> inUse.containsAll(store.leases().ids()));
        assertThat(store.leases().ids()).hasSize(1);
        assertThat(closing).isNotDone();
        finish.complete(true);
        assertThat(closing).succeedsWithin(TIMEOUT);
        assertThat(store.leases().ids()).isEmpty();
        await().until(held::isDone);
    }

    @Test
    void a_lock_is_held_until_its_task_ends() {
        assertHeldUntilTheWorkEnds(() -> lock.whileHeld(fence -> work()));
    }

    @Test
    void a_lock_is_held_until_its_thread_ends() {
        assertHeldUntilTheWorkEnds(() -> lock.lockAndGetFence() > 0 && work());
    }

    @Test
    void a_leadership_is_held_until_its_task_ends() throws InterruptedException {
        Leadership leadership = LeaderElection.of(db, "election", LONG).campaign("me");
        assertHeldUntilTheWorkEnds(() -> leadership.whileLeading(fence -> work()));
        assertThatThrownBy(() -> leadership.whileLeading(fence -> "too late"))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("before the task had started");
    }

    @Test
    void a_task_that_ends_on_another_thread_is_never_taken_for_a_task_of_the_closing_thread() {
        Lease lease = db.leases().grant(LONG);
        Waiter waiter = new Waiter(Bytes.of("key"), lease, 1);
        CompletableFuture<Boolean> tasks = Elsewhere.run(() -> {
            for (int i = 0; i < 500_000; i++) {
                TaskGuard.run("lock", waiter, fence -> true);
            }
            return true;
        });

        Set<Lease.Use> seen = EnumSet.noneOf(Lease.Use.class);
        do {
            seen.add(waiter.use());
        } while (!tasks.isDone());

        assertThat(tasks).isCompletedWithValue(true);
        assertThat(seen).doesNotContain(Lease.Use.INDEFINITE);
    }

    @Test
    void a_permit_is_held_until_it_is_closed() {
        Semaphore semaphore = Semaphore.of(db, "semaphore", LONG);
        semaphore.init(1);
        assertHeldUntilTheWorkEnds(() -> {
            try (Permit permit = semaphore.acquire()) {
                return work();
            }
        });
    }

    @Test
    void a_lock_expires_if_its_task_outlasts_the_drain_time() {
        CompletableFuture<Boolean> task = Elsewhere.run(() -> lock.whileHeld(fence -> work()));
        assertThat(working).succeedsWithin(TIMEOUT);
        db.close(Duration.ofMillis(100));
        finish.complete(true);
        assertThatThrownBy(task::join).hasCauseInstanceOf(LockLostException.class);
        assertThat(store.leases().ids()).hasSize(1);
    }

    @Test
    void close_does_not_wait_for_what_its_own_thread_holds_and_releases_only_an_idle_lock() {
        CompletableFuture<Boolean> closing = Elsewhere.run(() -> {
            FencedLock.of(db, "idle", LONG).lockAndGetFence();
            LeaderElection.of(db, "election", LONG).campaign("me");
            assertThatThrownBy(() -> lock.whileHeld(fence -> {
                        db.close(LONG);
                        return true;
                    }))
                    .isInstanceOf(LockLostException.class);
            return true;
        });
        assertThat(closing).succeedsWithin(TIMEOUT);
        assertThat(store.leases().ids()).hasSize(2);
    }

    @Test
    void a_lease_in_use_is_reported_as_closed_and_renewed_while_close_waits() {
        Lease lease = db.leases().grant(LONG);
        List<Lease.State> states = new CopyOnWriteArrayList<>();
        lease.onStateAtOnce(states::add);
        lease.onClientClose(() -> finish.isDone() ? Lease.Use.NONE : Lease.Use.ENDING);

        CompletableFuture<Boolean> closing = closeElsewhere();

        await().until(() -> lease.state() == Lease.State.CLOSED);
        int renewals = member.seen(BodyCase.LEASE_KEEP_ALIVE).size();
        time.advance(LONG.dividedBy(3));
        await().until(() -> member.seen(BodyCase.LEASE_KEEP_ALIVE).size() > renewals);
        finish.complete(true);
        assertThat(closing).succeedsWithin(TIMEOUT);
        assertThat(states).endsWith(Lease.State.CLOSED).containsOnlyOnce(Lease.State.CLOSED);
    }
}
