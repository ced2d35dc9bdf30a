package io.ratiskv.server.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.server.fakes.ManualClock;
import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class LogTimeBoundTest {
    private final ManualClock nanos = new ManualClock();
    private OptionalLong own = OptionalLong.empty();
    private final LogTimeBound bound = new LogTimeBound(() -> own, nanos);

    @Test
    void the_bound_is_zero_before_any_log_time_is_reported() {
        nanos.advance(Duration.ofHours(1));
        assertThat(bound.atMostMs()).isZero();
    }

    @Test
    void a_follower_adds_the_time_elapsed_since_it_sent_the_request() {
        long asked = nanos.getAsLong();
        nanos.advance(Duration.ofMillis(30)); // the response was in flight
        bound.noted(5_000, asked);
        nanos.advance(Duration.ofMillis(100));
        assertThat(bound.atMostMs()).isBetween(5_130L, 5_132L);
    }

    @Test
    void the_response_to_the_latest_request_determines_the_bound() {
        long first = nanos.getAsLong();
        nanos.advance(Duration.ofMillis(50));
        bound.noted(4_000, nanos.getAsLong()); // from a leader that continued from an older timestamp
        bound.noted(5_000, first);
        assertThat(bound.atMostMs()).isBetween(4_000L, 4_002L);
    }

    @Test
    void a_leader_uses_its_own_clock_and_extrapolates_from_it_after_losing_leadership() {
        bound.noted(9_000, nanos.getAsLong());
        nanos.advance(Duration.ofMillis(1));
        own = OptionalLong.of(7_000);
        assertThat(bound.atMostMs()).isBetween(7_000L, 7_002L);
        own = OptionalLong.empty();
        nanos.advance(Duration.ofMillis(500));
        assertThat(bound.atMostMs()).isBetween(7_500L, 7_502L);
    }

    @Test
    void a_reported_log_time_of_zero_is_ignored() {
        bound.noted(0, nanos.getAsLong());
        assertThat(bound.atMostMs()).isZero();
    }
}
