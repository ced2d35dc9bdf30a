package io.ratiskv.protocol.time;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class ElapsedTimeTest {
    private static final long SECOND = 1_000_000_000;

    private long nanos = 5 * SECOND;
    private long wallMillis = 1_700_000_000_000L;
    private long up = 77 * SECOND;

    @Test
    void system_suspend_counts_although_the_monotonic_clock_stops() {
        ElapsedTime time = new ElapsedTime(() -> nanos, () -> wallMillis, () -> OptionalLong.of(up));
        long before = time.getAsLong();
        awake(2);
        assertThat(time.getAsLong() - before).isEqualTo(2 * SECOND);
        asleep(60);
        assertThat(time.getAsLong() - before).isEqualTo(62 * SECOND);
        awake(1);
        asleep(5);
        assertThat(time.getAsLong() - before).isEqualTo(68 * SECOND);
    }

    @Test
    void a_wall_clock_step_is_ignored_when_the_kernel_reports_uptime() {
        ElapsedTime time = new ElapsedTime(() -> nanos, () -> wallMillis, () -> OptionalLong.of(up));
        long before = time.getAsLong();
        wallMillis += Duration.ofHours(1).toMillis();
        assertThat(time.getAsLong()).isEqualTo(before);
        wallMillis -= Duration.ofHours(2).toMillis();
        awake(1);
        assertThat(time.getAsLong() - before).isEqualTo(SECOND);
        asleep(10);
        assertThat(time.getAsLong() - before).isEqualTo(11 * SECOND);
    }

    @Test
    void without_uptime_a_forward_clock_step_counts_as_suspend_and_a_backward_step_is_ignored() {
        ElapsedTime time = new ElapsedTime(() -> nanos, () -> wallMillis, OptionalLong::empty);
        long before = time.getAsLong();
        asleep(10);
        assertThat(time.getAsLong() - before).isEqualTo(10 * SECOND);
        wallMillis -= 5_000;
        assertThat(time.getAsLong() - before).isEqualTo(10 * SECOND);
    }

    @Test
    void nano_time_advances_at_least_as_much_as_the_monotonic_clock() {
        long before = ElapsedTime.nanoTime();
        long start = System.nanoTime();
        await().until(() -> System.nanoTime() - start > 0);
        long monotonic = System.nanoTime() - start;

        assertThat(ElapsedTime.nanoTime() - before).isGreaterThanOrEqualTo(monotonic);
    }

    private void awake(long seconds) {
        nanos += seconds * SECOND;
        asleep(seconds);
    }

    private void asleep(long seconds) {
        wallMillis += seconds * 1_000;
        up += seconds * SECOND;
    }
}
