package io.ratiskv.client.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RetryLimiterTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RetryLimiter pace = new RetryLimiter();

    @Test
    void after_five_consecutive_failures_it_admits_one_retry_a_second_until_a_success() {
        for (int i = 0; i < RetryLimiter.FAILURES_MAX; i++) {
            assertThat(pace.deferral(0)).isZero();
            pace.failed(0);
        }
        assertThat(pace.deferral(0)).hasSeconds(1);
        assertThat(pace.deferral(SECOND)).isZero();
        assertThat(pace.deferral(SECOND)).hasSeconds(1);
        pace.succeeded();
        assertThat(pace.deferral(SECOND)).isZero();
    }

    @Test
    void deferred_messages_return_one_a_second_and_within_the_longest_backoff() {
        IntStream.range(0, RetryLimiter.FAILURES_MAX).forEach(i -> pace.failed(0));
        List<Long> seconds = IntStream.range(0, 100)
                .mapToObj(i -> pace.deferral(0).toSeconds())
                .toList();
        assertThat(seconds).startsWith(1L, 2L, 3L).endsWith(30L, 30L);
    }
}
