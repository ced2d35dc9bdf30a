package io.ratiskv.jepsen.peers.latency;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StallTimerTest {
    private static final long MS = 1_000_000;

    private final StallTimer timer = new StallTimer();

    @Test
    void a_stall_that_is_in_progress_when_the_timer_stops_counts() {
        timer.start(0);
        timer.succeeded(10 * MS);
        timer.succeeded(40 * MS);
        assertThat(timer.longestMillis()).isEqualTo(30);

        timer.stop(100 * MS);
        assertThat(timer.longestMillis()).isEqualTo(60);
    }

    @Test
    void responses_before_the_start_and_after_the_stop_are_ignored() {
        timer.succeeded(50 * MS);
        timer.start(60 * MS);
        timer.stop(70 * MS);
        timer.succeeded(200 * MS);

        assertThat(timer.longestMillis()).isEqualTo(10);
    }
}
