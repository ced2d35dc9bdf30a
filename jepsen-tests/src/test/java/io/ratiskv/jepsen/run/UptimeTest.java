package io.ratiskv.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.workload.Meter;
import org.junit.jupiter.api.Test;

class UptimeTest {
    private final Uptime uptime = new Uptime();

    @Test
    void uptime_is_short_from_when_it_falls_below_a_third_until_it_reaches_half() {
        pass(10, 300);
        pass(20, 0);
        assertThat(uptime.isShort()).isFalse();

        pass(1, 0);
        assertThat(uptime.isShort()).isTrue();

        pass(10, 300);
        assertThat(uptime.isShort()).isTrue();

        pass(1, 300);
        assertThat(uptime.isShort()).isFalse();
    }

    @Test
    void a_trickle_of_successful_calls_does_not_count_as_uptime() {
        pass(1, 300);
        pass(3, 2);

        assertThat(uptime.isShort()).isTrue();
    }

    private void pass(int seconds, long okEach) {
        for (int i = 0; i < seconds; i++) {
            uptime.add(new Meter.Counts(okEach, 0, 0));
        }
    }
}
