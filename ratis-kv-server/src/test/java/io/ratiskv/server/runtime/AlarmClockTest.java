package io.ratiskv.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.server.fakes.ManualClock;
import io.ratiskv.server.fakes.ManualTimer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AlarmClockTest {
    private final ManualClock clock = new ManualClock();
    private final ManualTimer timer = new ManualTimer(clock);
    private final AlarmClock alarm = new AlarmClock(timer, clock);
    private final List<Duration> ran = new ArrayList<>();
    private final long begun = clock.getAsLong();

    @Test
    void an_alarm_fires_once_at_its_deadline() {
        runsFromNow();
        alarm.by(in(300));
        timer.pass(Duration.ofMinutes(1));

        assertThat(ran).containsExactly(millis(0), millis(300));
        assertThat(timer.waiting()).isZero();
    }

    @Test
    void the_earliest_deadline_wins_in_any_order_and_later_deadlines_cause_no_wakeup() {
        runsFromNow();
        alarm.by(in(300));
        alarm.by(in(100));
        alarm.by(in(200));
        timer.pass(Duration.ofMinutes(1));

        assertThat(ran).containsExactly(millis(0), millis(100));
        assertThat(timer.ran()).isEqualTo(2);
    }

    @Test
    void closely_spaced_deadlines_are_coalesced_into_few_ticks() {
        runsFromNow();
        timer.pass(millis(50));
        for (int i = 0; i < 100; i++) {
            alarm.by(clock.getAsLong());
            timer.pass(Duration.ofNanos(100_000));
        }
        timer.pass(Duration.ofMinutes(1));

        assertThat(ran).containsExactly(millis(0), millis(50), millis(55), millis(60));
    }

    @Test
    void a_deadline_in_the_past_fires_immediately() {
        runsFromNow();
        timer.pass(millis(50));
        alarm.by(in(-1_000));
        timer.pass(millis(1));

        assertThat(ran).containsExactly(millis(0), millis(50));
    }

    @Test
    void an_alarm_set_before_the_tick_is_registered_is_seen_by_the_first_tick() {
        alarm.by(in(1));
        timer.pass(millis(10));
        runsFromNow();
        timer.pass(millis(1));

        assertThat(ran).containsExactly(millis(10));
    }

    @Test
    void a_tick_that_fails_is_tried_again() {
        alarm.runs("do it", () -> {
            ran.add(Duration.ofNanos(clock.getAsLong() - begun));
            if (ran.size() < 3) {
                throw new IllegalStateException("broken on purpose");
            }
        });
        timer.pass(Duration.ofMinutes(1));

        assertThat(ran).containsExactly(millis(0), millis(5), millis(10));
    }

    @Test
    void a_tick_can_set_the_next_alarm() {
        alarm.runs("do it", () -> {
            ran.add(Duration.ofNanos(clock.getAsLong() - begun));
            alarm.by(clock.in(millis(50)));
        });
        timer.pass(millis(120));

        assertThat(ran).containsExactly(millis(0), millis(50), millis(100));
    }

    @Test
    void setting_an_alarm_does_not_throw_after_the_scheduler_has_stopped() {
        AlarmClock stopped = new AlarmClock(
                (delay, task) -> {
                    throw new RejectedExecutionException("stopped");
                },
                clock);

        stopped.runs("do it", () -> ran.add(Duration.ZERO));
        stopped.by(clock.getAsLong());
        assertThat(ran).isEmpty();
    }

    /** Threads start to wait while ticks run. Every waiter must be seen by a later tick. */
    @Test
    void no_deadline_is_missed_when_threads_set_alarms_concurrently() throws InterruptedException {
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        ConcurrentLinkedQueue<Long> waiting = new ConcurrentLinkedQueue<>();
        AtomicInteger seen = new AtomicInteger();
        AlarmClock real = new AlarmClock(AlarmClock.Scheduler.of(executor), System::nanoTime);
        real.runs("look around", () -> {
            long now = System.nanoTime();
            waiting.removeIf(due -> due - now <= 0 && seen.incrementAndGet() > 0);
            Earliest next = new Earliest();
            waiting.forEach(next::add);
            next.set(real);
        });
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            Thread thread = new Thread(() -> {
                for (int i = 0; i < 20_000; i++) {
                    long due = System.nanoTime() + (i * 7919L) % 2_000_000;
                    waiting.add(due);
                    real.by(due);
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        try {
            await().until(() -> seen.get() == 80_000);
        } finally {
            executor.shutdownNow();
        }
    }

    @Test
    void a_tick_that_throws_an_error_is_retried_after_the_minimum_interval() {
        alarm.runs("do it", () -> {
            ran.add(Duration.ofNanos(clock.getAsLong() - begun));
            if (ran.size() == 1) {
                throw new InternalError("on purpose");
            }
        });
        timer.pass(Duration.ofMinutes(1));

        assertThat(ran).containsExactly(millis(0), AlarmClock.PACE);
    }

    @Test
    void after_a_scheduling_failure_the_next_alarm_schedules_the_tick() {
        AtomicBoolean full = new AtomicBoolean(true);
        AlarmClock alarm = new AlarmClock(
                (delay, task) -> {
                    if (full.getAndSet(false)) {
                        throw new InternalError("on purpose");
                    }
                    return timer.after(delay, task);
                },
                clock);
        assertThatThrownBy(() -> alarm.runs("do it", () -> ran.add(Duration.ZERO)))
                .isInstanceOf(InternalError.class);
        alarm.by(in(10));
        timer.pass(millis(20));

        assertThat(ran).hasSize(1);
    }

    private void runsFromNow() {
        alarm.runs("do it", () -> ran.add(Duration.ofNanos(clock.getAsLong() - begun)));
        timer.pass(Duration.ZERO);
    }

    private long in(long millis) {
        return clock.in(millis(millis));
    }

    private static Duration millis(long millis) {
        return Duration.ofMillis(millis);
    }
}
