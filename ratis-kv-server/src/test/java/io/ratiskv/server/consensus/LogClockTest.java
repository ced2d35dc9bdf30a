package io.ratiskv.server.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.fakes.FakeLog;
import io.ratiskv.server.fakes.ManualClock;
import java.time.Duration;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class LogClockTest {
    private static final Duration LOOK = Duration.ofMillis(5);

    private final ManualClock nanos = new ManualClock();
    private long applied = 5_000;
    private final LogClock clock = new LogClock(() -> applied, nanos);

    @Test
    void log_time_runs_from_the_last_applied_time_once_the_leader_is_ready() {
        clock.observe(FakeLog.leader(1));
        passes(Duration.ofMillis(300));

        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(5_300);
    }

    @Test
    void log_time_stands_still_while_there_is_no_leader() {
        clock.observe(FakeLog.leader(1));
        nanos.advance(Duration.ofMillis(100));
        applied = clock.stamp(FakeLog.leader(1));
        clock.observe(FakeLog.leaderless(2));
        nanos.advance(Duration.ofHours(1));

        assertThat(clock.stamp(FakeLog.leader(3))).isEqualTo(5_100);
    }

    @Test
    void log_time_does_not_restart_within_a_term_and_never_decreases() {
        clock.observe(FakeLog.leader(1));
        nanos.advance(Duration.ofMillis(100));
        clock.observe(FakeLog.leader(1));
        long first = clock.stamp(FakeLog.leader(1));
        nanos.advance(Duration.ofMillis(-50)); // a clock that should be monotonic and is not
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(first);
    }

    @Test
    void time_that_the_system_clock_regains_after_drifting_back_is_not_counted_twice() {
        clock.observe(FakeLog.leader(1));
        nanos.advance(Duration.ofMillis(100));
        clock.observe(FakeLog.leader(1));
        for (int i = 0; i < 20; i++) {
            nanos.advance(Duration.ofMillis(-50));
            clock.observe(FakeLog.leader(1));
            nanos.advance(Duration.ofMillis(50));
            clock.observe(FakeLog.leader(1));
        }

        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(5_100);
    }

    @Test
    void a_forward_clock_jump_is_ignored_and_log_time_continues() {
        clock.observe(FakeLog.leader(1));
        passes(Duration.ofSeconds(1));
        nanos.advance(Duration.ofHours(1));
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(6_000);

        passes(Duration.ofSeconds(1));
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(7_000);
    }

    @Test
    void a_backward_clock_jump_is_ignored_and_log_time_continues() {
        clock.observe(FakeLog.leader(1));
        nanos.advance(Duration.ofHours(-1));
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(5_000);

        passes(Duration.ofSeconds(1));
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(6_000);
    }

    @Test
    void a_clock_step_counts_only_if_it_is_at_most_the_maximum_step() {
        clock.observe(FakeLog.leader(1));
        nanos.advance(LogClock.STEP_MAX);
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(5_000 + LogClock.STEP_MAX.toMillis());

        nanos.advance(LogClock.STEP_MAX.plusNanos(1)); // a pause, for all one knows
        assertThat(clock.stamp(FakeLog.leader(1))).isEqualTo(5_000 + LogClock.STEP_MAX.toMillis());
    }

    @Test
    void a_later_term_starts_from_the_log_time_applied_in_between() {
        clock.observe(FakeLog.leader(1));
        applied = 9_000; // another member led, and stamped
        assertThat(clock.stamp(FakeLog.leader(3))).isEqualTo(9_000);
    }

    @Test
    void a_follower_cannot_issue_timestamps() {
        assertThatThrownBy(() -> clock.stamp(FakeLog.follower(1))).isInstanceOf(IllegalArgumentException.class);
    }

    @Property(tries = 200)
    void log_time_never_runs_ahead_of_real_time_despite_clock_jumps_and_pauses(@ForAll long seed) {
        Random random = new Random(seed);
        ManualClock wrong = new ManualClock();
        LogClock tested = new LogClock(() -> 0, wrong);
        tested.observe(FakeLog.leader(1));
        Duration truth = Duration.ZERO;
        for (int sample = 0; sample < 500; sample++) {
            Duration passed = random.nextInt(50) == 0
                    ? Duration.ofMillis(random.nextInt(5_000))
                    : LOOK.plusNanos(random.nextInt(1_000_000));
            truth = truth.plus(passed);
            wrong.advance(passed);
            if (random.nextInt(20) == 0) {
                wrong.advance(Duration.ofMinutes(random.nextInt(120) - 60L));
            }
            assertThat(tested.stamp(FakeLog.leader(1))).isLessThanOrEqualTo(truth.toMillis());
        }
    }

    private void passes(Duration time) {
        for (Duration left = time; left.toNanos() > 0; left = left.minus(LOOK)) {
            nanos.advance(LOOK);
            clock.observe(FakeLog.leader(1));
        }
    }
}
