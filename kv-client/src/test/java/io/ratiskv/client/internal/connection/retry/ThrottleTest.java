package io.ratiskv.client.internal.connection.retry;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ratiskv.client.Outcome;
import io.ratiskv.client.OverloadedException;
import io.ratiskv.client.Throttling;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;

/** A hundred steps of 10 ms are a window; time passes only here. */
class ThrottleTest {
    private static final long STEP_NANOS = Duration.ofMillis(10).toNanos();
    private static final int WINDOW = 100;

    private long nowNanos;
    private final Throttle throttle =
            new Throttle(new Throttling(1.2, Duration.ofSeconds(1)), () -> nowNanos, new SplittableRandom(1));

    @Test
    void nothing_is_throttled_while_members_accept_every_request() {
        assertThat(sent(10 * WINDOW, 50, 1_000)).isEqualTo(10 * WINDOW * 50);
    }

    @Test
    void a_stalled_disk_that_completes_no_request_causes_no_throttling() {
        int through = 0;
        for (int i = 0; i < 10 * WINDOW; i++) {
            through += let(50);
            nowNanos += STEP_NANOS;
        }
        assertThat(through).isEqualTo(10 * WINDOW * 50);
    }

    @Test
    void at_threefold_overload_about_a_fifth_more_than_members_accept_is_sent() {
        sent(3 * WINDOW, 30, 10);

        assertThat(sent(5 * WINDOW, 30, 10)).isBetween(5 * WINDOW * 11, 5 * WINDOW * 14);
    }

    @Test
    void about_one_request_in_twenty_is_sent_when_all_are_rejected() {
        sent(3 * WINDOW, 40, 0);

        assertThat(sent(10 * WINDOW, 40, 0)).isBetween(10 * WINDOW * 3 / 2, 10 * WINDOW * 3);
    }

    @Test
    void after_a_stall_everything_is_sent_again_within_a_third_of_a_second() {
        sent(3 * WINDOW, 30, 0);
        sent(WINDOW * 3 / 10, 30, 1_000);

        assertThat(sent(WINDOW, 30, 1_000)).isEqualTo(WINDOW * 30);
    }

    @Test
    void the_send_rate_follows_a_doubled_capacity_within_two_windows() {
        sent(3 * WINDOW, 30, 5);
        sent(2 * WINDOW, 30, 10);

        assertThat(sent(2 * WINDOW, 30, 10)).isGreaterThan(2 * WINDOW * 10);
    }

    @Test
    void a_light_user_is_never_throttled() {
        // Ten in a window.
        assertThat(sentEvery(10, 30)).isEqualTo(30);
    }

    @Test
    void a_throttled_call_is_not_applied_and_carries_the_retry_after_of_the_members() {
        sent(WINDOW, 40, 0);
        throttle.refused(700);

        OverloadedException held = null;
        while (held == null) {
            held = catchThrowableOfType(OverloadedException.class, throttle::enter);
        }

        assertThat(held.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(held.retryable()).isTrue();
        assertThat(held.retryAfter()).isEqualTo(Duration.ofMillis(700));
        assertThat(held.getStackTrace()).isEmpty();
    }

    @Test
    void a_disabled_throttle_rejects_nothing() {
        Throttle off = new Throttle(null, () -> nowNanos, new SplittableRandom(1));
        for (int i = 0; i < 1_000; i++) {
            assertThatCode(off::enter).doesNotThrowAnyException();
            off.refused(0);
        }
    }

    @Test
    void a_caller_does_not_wait_for_another_that_is_descheduled_inside_the_throttle() {
        Queue<Runnable> meanwhile = new ConcurrentLinkedQueue<>();
        LongSupplier clock = () -> {
            Optional.ofNullable(meanwhile.poll()).ifPresent(Runnable::run);
            return 0;
        };
        Throttle shared = new Throttle(new Throttling(1.2, Duration.ofSeconds(1)), clock, new Random(1));
        meanwhile.add(
                () -> assertThat(CompletableFuture.runAsync(shared::enter)).succeedsWithin(TIMEOUT));

        shared.enter();

        assertThat(meanwhile).isEmpty();
    }

    /** One call every so many steps, each of them refused. */
    private int sentEvery(int steps, int calls) {
        int through = 0;
        for (int i = 0; i < calls; i++) {
            through += sent(1, 1, 0);
            nowNanos += STEP_NANOS * (steps - 1);
        }
        return through;
    }

    /** Runs steps with a given demand and member capacity, and returns how many calls were sent. */
    private int sent(int steps, int wanted, int takenMax) {
        int total = 0;
        for (int i = 0; i < steps; i++) {
            int through = let(wanted);
            for (int refused = takenMax; refused < through; refused++) {
                throttle.refused(0);
            }
            total += through;
            nowNanos += STEP_NANOS;
        }
        return total;
    }

    private int let(int wanted) {
        int through = 0;
        for (int i = 0; i < wanted; i++) {
            try {
                throttle.enter();
                through++;
            } catch (OverloadedException held) {
                assertThat(held).hasMessageContaining("this client throttles its calls");
            }
        }
        return through;
    }
}
