package io.ratiskv.server.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
    private final List<Long> delays = new ArrayList<>();
    private long rate = WriteThrottle.UNLIMITED;
    private long nowNanos;
    private final WriteThrottle throttle = new WriteThrottle(() -> rate, () -> nowNanos, delays::add);

    @Test
    void the_rate_falls_as_compaction_falls_behind_but_never_to_zero() {
        assertThat(WriteThrottle.rate(WriteThrottle.FIRST_TABLES - 1, 1L << 30)).isEqualTo(WriteThrottle.UNLIMITED);
        assertThat(WriteThrottle.rate(WriteThrottle.FIRST_TABLES, 0)).isEqualTo(WriteThrottle.FIRST_BYTES_PER_SECOND);
        assertThat(WriteThrottle.rate(0, 64L << 30)).isEqualTo(WriteThrottle.FIRST_BYTES_PER_SECOND);
        assertThat(WriteThrottle.rate(36, 0)).isEqualTo(WriteThrottle.LOWEST_BYTES_PER_SECOND);
        assertThat(WriteThrottle.rate(100_000, 1L << 50)).isEqualTo(WriteThrottle.LOWEST_BYTES_PER_SECOND);
    }

    @Test
    void a_write_is_delayed_by_its_size_within_a_limit_and_only_while_compaction_is_behind() {
        throttle.pass(1 << 20);
        changeRateTo(1 << 20);
        throttle.pass(1 << 19);
        throttle.pass(1 << 30);
        changeRateTo(WriteThrottle.UNLIMITED);
        throttle.pass(1 << 20);

        assertThat(delays).containsExactly(TimeUnit.MILLISECONDS.toNanos(500), WriteThrottle.DELAY_NANOS_MAX);
    }

    private void changeRateTo(long bytesPerSecond) {
        rate = bytesPerSecond;
        nowNanos += TimeUnit.SECONDS.toNanos(1);
    }
}
