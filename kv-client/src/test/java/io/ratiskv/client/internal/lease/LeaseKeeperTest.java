package io.ratiskv.client.internal.lease;

import static io.ratiskv.client.Lease.State.ALIVE;
import static io.ratiskv.client.Lease.State.AT_RISK;
import static io.ratiskv.client.Lease.State.CLOSED;
import static io.ratiskv.client.Lease.State.LOST;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.ClientClosedException;
import io.ratiskv.client.Lease;
import io.ratiskv.client.LeaseInfo;
import io.ratiskv.client.UnavailableException;
import io.ratiskv.client.internal.cluster.LeaseRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** What the client knows of its leases, and when it renews them, with a manual clock. */
class LeaseKeeperTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    private final ManualWorld world = new ManualWorld();
    private final LeaseKeeper keeper = new LeaseKeeper(world, () -> world.nanos, new SplittableRandom(7));
    private final List<Lease.State> states = new ArrayList<>();

    /** A clock, timers, and requests that the test responds to. */
    private static final class ManualWorld implements LeaseKeeper.World {
        record Timer(long atNanos, Runnable task) {}

        record Asked(List<Long> ids, Duration deadline, CompletableFuture<List<Duration>> answer) {}

        private final PriorityQueue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::atNanos));
        private final List<Asked> asked = new ArrayList<>();
        private final List<LeaseRef> revoked = new ArrayList<>();
        private long nanos = Long.MAX_VALUE - Duration.ofSeconds(1).toNanos();

        @Override
        public CompletableFuture<List<Duration>> keepAlive(List<LeaseRef> leases, Duration deadline, Duration grace) {
            Asked request = new Asked(leases.stream().map(LeaseRef::id).toList(), deadline, new CompletableFuture<>());
            asked.add(request);
            return request.answer();
        }

        @Override
        public CompletableFuture<List<LeaseInfo>> list(List<Long> ids) {
            throw new AssertionError("no lease requires keys");
        }

        @Override
        public void revoke(KeptLease lease) {
            revoked.add(lease.ref());
        }

        @Override
        public void after(long delay, Runnable task) {
            timers.add(new Timer(nanos + delay - Long.MIN_VALUE, task));
        }

        @Override
        public Executor listeners() {
            return Runnable::run;
        }

        /** Lets time pass, and what is due in it happen. */
        void pass(Duration time) {
            long end = nanos + time.toNanos();
            while (!timers.isEmpty() && timers.element().atNanos() + Long.MIN_VALUE - end <= 0) {
                Timer timer = timers.remove();
                nanos = Math.max(0, timer.atNanos() + Long.MIN_VALUE - nanos) + nanos;
                timer.task().run();
            }
            nanos = end;
        }

        /** The machine sleeps: the clock counts it, timers do not. */
        void sleep(Duration time) {
            List<Timer> all = List.copyOf(timers);
            timers.clear();
            all.forEach(timer -> timers.add(new Timer(timer.atNanos() + time.toNanos(), timer.task())));
            nanos += time.toNanos();
        }

        /** Time passes, and nothing gets to run. */
        void stall(Duration time) {
            nanos += time.toNanos();
        }

        Asked last() {
            return asked.get(asked.size() - 1);
        }

        void answerLast() {
            last().answer().complete(last().ids().stream().map(id -> TTL).toList());
        }
    }

    private Lease granted(long id) {
        return keeper.keep(LeaseRef.any(id), TTL, world.nanos);
    }

    @Test
    void a_lease_is_renewed_every_third_of_its_ttl_and_stays_alive() {
        Lease lease = granted(1);
        world.pass(Duration.ofMillis(890));
        assertThat(world.asked).isEmpty();
        world.pass(Duration.ofMillis(110));
        assertThat(world.asked).hasSize(1);
        assertThat(world.last().ids()).containsExactly(1L);
        for (int i = 0; i < 20; i++) {
            world.answerLast();
            world.pass(Duration.ofSeconds(1));
        }
        assertThat(lease.state()).isEqualTo(ALIVE);
        assertThat(world.asked).hasSizeBetween(19, 24);
    }

    /** The store counts in whole milliseconds: its time to live of 3 s may end one before. */
    @Test
    void an_unrenewed_lease_is_at_risk_at_four_fifths_of_its_ttl_and_lost_a_millisecond_before_expiry() {
        Lease lease = granted(1);
        lease.onState(states::add);
        world.pass(Duration.ofMillis(2_398));
        assertThat(lease.state()).isEqualTo(ALIVE);
        assertThat(lease.remaining()).isEqualTo(Duration.ofMillis(601));
        world.pass(Duration.ofMillis(1));
        assertThat(states).containsExactly(ALIVE, AT_RISK);
        world.pass(Duration.ofMillis(600));
        assertThat(states).containsExactly(ALIVE, AT_RISK, LOST);
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void the_remaining_time_counts_from_when_the_keep_alive_was_sent() {
        Lease lease = granted(1);
        world.pass(Duration.ofSeconds(1));
        // Sent by now; the response takes 1.3 s.
        world.pass(Duration.ofMillis(1_300));

        world.asked.get(0).answer().complete(List.of(TTL));
        assertThat(lease.remaining()).isBetween(Duration.ofMillis(1_590), Duration.ofMillis(1_700));
        // The next renewal has not waited for it, and is not sent again.
        world.pass(Duration.ofMillis(2));
        assertThat(world.asked).hasSize(2);
    }

    @Test
    void a_keep_alive_response_before_expiry_makes_an_at_risk_lease_alive_again() {
        Lease lease = granted(1);
        lease.onState(states::add);
        world.pass(Duration.ofMillis(2_500));
        world.answerLast();
        assertThat(states).containsExactly(ALIVE, AT_RISK, ALIVE);
    }

    @Test
    void a_keep_alive_response_after_expiry_does_not_revive_the_lease() {
        Lease lease = granted(1);
        world.pass(Duration.ofSeconds(2));
        world.stall(Duration.ofSeconds(1));
        // Sent 2 s ago, and the response was read too late: by the store's clock the lease is valid for another second.
        world.asked.get(0).answer().complete(List.of(TTL));
        assertThat(lease.state()).isEqualTo(LOST);
        world.pass(Duration.ofMinutes(1));
        assertThat(lease.state()).isEqualTo(LOST);
        assertThat(world.asked).hasSize(2);
    }

    @Test
    void a_lease_reports_lost_after_a_process_pause_before_any_timer_runs() {
        Lease lease = granted(1);
        lease.onState(states::add);
        world.stall(Duration.ofSeconds(3));
        assertThat(lease.state()).isEqualTo(LOST);
        assertThat(states).containsExactly(ALIVE, LOST);
    }

    @Test
    void a_holder_that_slept_through_the_expiry_is_notified_within_a_second() {
        Lease lease = keeper.keep(LeaseRef.any(1), Duration.ofHours(1), world.nanos);
        lease.onStateAtOnce(states::add);
        world.pass(Duration.ofMinutes(1));
        world.sleep(Duration.ofHours(2));
        assertThat(states).containsExactly(ALIVE);
        world.pass(Duration.ofSeconds(1));
        assertThat(states).containsExactly(ALIVE, LOST);
    }

    @Test
    void a_lease_is_lost_immediately_when_the_store_no_longer_has_it() {
        Lease lease = granted(1);
        lease.onState(states::add);
        world.pass(Duration.ofSeconds(1));
        world.last().answer().complete(List.of(Duration.ZERO));
        assertThat(states).containsExactly(ALIVE, LOST);
        assertThat(lease.remaining()).isZero();
    }

    @Test
    void a_lease_is_lost_when_the_keep_alive_response_has_a_different_ttl() {
        Lease lease = granted(1);
        world.pass(Duration.ofSeconds(1));
        world.last().answer().complete(List.of(TTL.plusMillis(1)));
        assertThat(lease.state()).isEqualTo(LOST);
    }

    @Test
    void failed_keep_alives_are_retried_until_the_lease_expires() {
        Lease lease = granted(1);
        for (int i = 0; i < 40 && lease.state() != LOST; i++) {
            world.pass(Duration.ofMillis(100));
            if (!world.asked.isEmpty() && !world.last().answer().isDone()) {
                world.last()
                        .answer()
                        .completeExceptionally(new UnavailableException("nobody answers", List.of(), null));
            }
        }
        int asked = world.asked.size();
        assertThat(asked).isBetween(8, 25);
        world.pass(Duration.ofSeconds(10));
        assertThat(world.asked).hasSize(asked);
    }

    @Test
    void the_keep_alive_deadline_is_a_third_of_the_ttl_and_at_most_ten_seconds() {
        granted(1);
        keeper.keep(LeaseRef.any(2), Duration.ofHours(24), world.nanos);
        world.pass(Duration.ofSeconds(1));
        assertThat(world.last().deadline()).isEqualTo(TTL.dividedBy(3));
        world.answerLast();
        world.pass(Duration.ofHours(8));
        assertThat(world.asked).anyMatch(asked -> asked.deadline().equals(Duration.ofSeconds(10)));
    }

    @Test
    void keep_alives_that_are_due_at_about_the_same_time_are_batched() {
        granted(1);
        world.pass(Duration.ofMillis(300));
        granted(2);
        world.pass(Duration.ofMillis(690));
        assertThat(world.asked)
                .singleElement()
                .satisfies(asked -> assertThat(asked.ids()).containsExactly(1L, 2L));
    }

    @Test
    void a_keep_alive_request_holds_at_most_a_thousand_leases() {
        for (long id = 1; id <= 2_500; id++) {
            granted(id);
        }
        world.pass(Duration.ofSeconds(1));
        assertThat(world.asked.stream().map(asked -> asked.ids().size())).containsExactly(1_000, 1_000, 500);
    }

    @Test
    void a_listener_that_throws_an_exception_does_not_affect_other_listeners() {
        Thread thread = Thread.currentThread();
        List<Throwable> uncaught = new ArrayList<>();
        thread.setUncaughtExceptionHandler((where, failure) -> uncaught.add(failure));
        Lease lease = granted(1);
        lease.onState(state -> {
            throw new IllegalStateException("theirs");
        });
        lease.onState(states::add);
        world.pass(TTL);
        assertThat(states).containsExactly(ALIVE, AT_RISK, LOST);
        assertThat(uncaught)
                .hasSize(3)
                .allSatisfy(failure -> assertThat(failure).hasMessage("theirs"));
        thread.setUncaughtExceptionHandler(null);
    }

    @Test
    void a_listener_that_throws_an_error_does_not_affect_other_listeners() {
        Thread thread = Thread.currentThread();
        List<Throwable> uncaught = new ArrayList<>();
        thread.setUncaughtExceptionHandler((where, failure) -> uncaught.add(failure));
        Lease lease = granted(1);
        lease.onState(state -> {
            throw new AssertionError("theirs");
        });
        lease.onState(states::add);
        world.pass(TTL);
        assertThat(states).containsExactly(ALIVE, AT_RISK, LOST);
        assertThat(uncaught).hasSize(3).hasOnlyElementsOfType(AssertionError.class);
        thread.setUncaughtExceptionHandler(null);
    }

    @Test
    void a_listener_can_wait_for_another_thread_that_reads_the_lease_state() {
        Lease lease = granted(1);
        List<Lease.State> seen = new ArrayList<>();
        // Listeners run on the thread that finds out: it must hold no lock by then that the other thread needs.
        lease.onState(state -> seen.add(CompletableFuture.supplyAsync(lease::state)
                .orTimeout(TIMEOUT.toSeconds(), SECONDS)
                .join()));
        world.pass(TTL);
        assertThat(seen).containsExactly(ALIVE, AT_RISK, LOST);
    }

    @Test
    void immediate_listeners_are_notified_before_all_other_listeners_of_all_leases() {
        List<String> order = new ArrayList<>();
        Lease one = granted(1);
        Lease two = granted(2);
        one.onState(state -> order.add("one " + state));
        one.onStateAtOnce(state -> order.add("one at once " + state));
        two.onStateAtOnce(state -> order.add("two at once " + state));
        order.clear();
        world.pass(TTL.multipliedBy(4).dividedBy(5));
        assertThat(order).containsExactly("one at once AT_RISK", "two at once AT_RISK", "one AT_RISK");
    }

    @Test
    void a_listener_can_close_leases() {
        Lease one = granted(1);
        Lease two = granted(2);
        one.onState(state -> {
            if (state == AT_RISK) {
                two.close();
                one.close();
            }
        });
        world.pass(TTL);
        assertThat(one.state()).isEqualTo(CLOSED);
        assertThat(two.state()).isEqualTo(CLOSED);
    }

    @Test
    void closing_revokes_and_abandoning_does_not() {
        Lease closed = granted(1);
        Lease abandoned = granted(2);
        abandoned.onState(states::add);
        closed.close();
        closed.close();
        abandoned.abandon();
        assertThat(world.revoked).containsExactly(LeaseRef.any(1));
        assertThat(closed.state()).isEqualTo(CLOSED);
        assertThat(states).containsExactly(ALIVE, CLOSED);
        world.pass(Duration.ofMinutes(1));
        assertThat(world.asked).isEmpty();
    }

    @Test
    void a_lost_lease_without_a_grant_number_is_not_revoked_on_close() {
        Lease lease = granted(1);
        world.pass(TTL);
        lease.close();
        assertThat(lease.state()).isEqualTo(LOST);
        assertThat(world.revoked).isEmpty();
    }

    @Test
    void a_lost_lease_with_a_grant_number_is_revoked_on_close() {
        LeaseRef numbered = new LeaseRef(1, 17);
        Lease lease = keeper.keep(numbered, TTL, world.nanos);
        world.pass(TTL);
        lease.close();
        assertThat(world.revoked).containsExactly(numbered);
    }

    @Test
    void a_lease_whose_id_is_granted_again_is_lost_and_closing_it_does_not_revoke_the_new_lease() {
        Lease before = granted(1);
        before.onState(states::add);
        Lease now = granted(1);
        assertThat(states).containsExactly(ALIVE, LOST);
        before.close();
        assertThat(world.revoked).isEmpty();
        world.pass(Duration.ofSeconds(1));
        world.answerLast();
        assertThat(now.state()).isEqualTo(ALIVE);
    }

    @Test
    void closing_the_keeper_returns_the_open_leases_and_rejects_new_leases() {
        Lease one = granted(1);
        granted(2).close();
        assertThat(keeper.close()).extracting(Lease::id).containsExactly(one.id());
        assertThatThrownBy(() -> granted(3)).isInstanceOf(ClientClosedException.class);
    }
}
