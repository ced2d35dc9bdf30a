package io.ratiskv.jepsen.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.jepsen.history.Completion;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MeterTest {
    private final AtomicLong now = new AtomicLong(1_000);

    private Meter meter(double callsPerSecond, long callsMax) {
        return new Meter(callsPerSecond, callsMax, now::get, nanos -> {});
    }

    private int begunWithin(Meter meter, long millis) {
        int begun = 0;
        for (int i = 0; i < millis; i++) {
            begun += meter.mayBegin() ? 1 : 0;
            now.addAndGet(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return begun;
    }

    @Test
    void calls_start_at_the_configured_rate() {
        assertThat(begunWithin(meter(100, 1_000), 1_000)).isBetween(98, 102);
    }

    @Test
    void a_throttled_meter_admits_a_tenth_of_its_rate() {
        Meter meter = meter(100, 1_000);
        meter.throttle(true);
        assertThat(begunWithin(meter, 1_000)).isEqualTo(10);
    }

    @Test
    void unused_rate_does_not_accumulate_into_a_burst() {
        Meter meter = meter(100, 1_000);
        now.addAndGet(TimeUnit.SECONDS.toNanos(5));
        assertThat(begunWithin(meter, 100)).isBetween(9, 12);
    }

    @Test
    void calls_are_not_throttled_without_a_rate() {
        assertThat(begunWithin(meter(0, 1_000), 200)).isEqualTo(200);
    }

    @Test
    void the_meter_stops_at_its_call_limit() {
        Meter meter = meter(0, 7);
        assertThat(begunWithin(meter, 100)).isEqualTo(7);
        assertThat(meter.stopped()).isTrue();
    }

    @Test
    void a_stopped_meter_admits_no_call() {
        Meter meter = meter(0, 100);
        meter.stop();
        assertThat(meter.mayBegin()).isFalse();
    }

    @Test
    void completions_are_counted_by_kind_and_counts_can_be_subtracted() {
        Meter meter = meter(0, 100);
        meter.ended("put", Completion.OK);
        Meter.Counts before = meter.counts();
        meter.ended("put", Completion.OK);
        meter.ended("put", Completion.FAIL);
        meter.ended("put", Completion.INFO);
        assertThat(meter.counts().minus(before)).isEqualTo(new Meter.Counts(1, 1, 1));
        assertThat(meter.counts().total()).isEqualTo(4);
    }

    @Test
    void fewest_ok_is_the_minimum_over_all_functions_including_those_that_never_succeeded() {
        Meter meter = meter(0, 100);
        assertThat(meter.fewestOk()).isZero();
        meter.ended("put", Completion.OK);
        meter.ended("put", Completion.OK);
        meter.ended("get", Completion.OK);
        assertThat(meter.fewestOk()).isEqualTo(1);
        meter.ended("cas", Completion.FAIL);
        assertThat(meter.fewestOk()).isZero();
    }
}
