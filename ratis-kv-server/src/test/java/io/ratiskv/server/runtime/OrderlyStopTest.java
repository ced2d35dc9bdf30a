package io.ratiskv.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.server.fakes.LogLines;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class OrderlyStopTest {
    private final List<Integer> exitCodes = new ArrayList<>();
    private final List<String> steps = new ArrayList<>();

    @RegisterExtension
    final LogLines lines = LogLines.of(OrderlyStop.class);

    @Test
    void a_member_that_closes_ends_its_process_with_exit_code_0() {
        new OrderlyStop(() -> steps.add("closed"), () -> steps.add("afterwards"), Duration.ofMinutes(1), exitCodes::add)
                .run();

        assertThat(steps).containsExactly("closed", "afterwards");
        assertThat(exitCodes).containsExactly(0);
    }

    @ParameterizedTest
    @MethodSource("faults")
    void an_unclean_close_is_logged_and_still_exits_with_code_0(OrderlyStop.Member unclean) {
        new OrderlyStop(unclean, () -> {}, Duration.ofMinutes(1), exitCodes::add).run();

        assertThat(exitCodes).containsExactly(0);
        assertThat(lines.all()).anySatisfy(line -> {
            assertThat(line.getFormattedMessage()).isEqualTo("Stopped, but not cleanly");
            assertThat(line.getThrowableProxy().getMessage()).isEqualTo("a part did not stop cleanly");
        });
    }

    static List<OrderlyStop.Member> faults() {
        return List.of(
                () -> {
                    throw new IOException("a part did not stop cleanly");
                },
                () -> {
                    throw new IllegalStateException("a part did not stop cleanly");
                });
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("real-time")
    void a_member_that_hangs_ends_at_the_bound_with_exit_code_1() {
        CountDownLatch never = new CountDownLatch(1);

        new OrderlyStop(never::await, () -> {}, Duration.ofSeconds(1), exitCodes::add).run();

        assertThat(exitCodes).containsExactly(1);
        assertThat(lines.all())
                .as("names where it hung")
                .anyMatch(line -> line.getFormattedMessage().contains("CountDownLatch.await"));
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("extended")
    @Tag("real-time")
    void a_shutdown_for_a_restart_that_hangs_fails_with_its_step_and_logs_the_stacks() {
        CountDownLatch released = new CountDownLatch(1);

        assertThatThrownBy(() -> OrderlyStop.close(() -> hang(released), Duration.ofSeconds(2)))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll("OrderlyStopTest.hang", "after 2 s");
        released.countDown();

        assertThat(lines.all())
                .anySatisfy(line -> assertThat(line.getFormattedMessage())
                        .contains("CountDownLatch.await", Thread.currentThread().getName() + ": "));
    }

    private static void hang(CountDownLatch released) throws InterruptedException {
        released.await();
    }

    @ParameterizedTest
    @MethodSource("faults")
    void an_unclean_shutdown_for_a_restart_fails(OrderlyStop.Member unclean) {
        assertThatThrownBy(() -> OrderlyStop.close(unclean, Duration.ofMinutes(1)))
                .hasMessageContaining("a part did not stop cleanly");
    }

    @Test
    @Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("extended")
    @Tag("real-time")
    void a_hang_after_the_member_has_closed_still_exits_with_code_0() {
        new OrderlyStop(() -> {}, new CompletableFuture<>()::join, Duration.ofSeconds(2), exitCodes::add).run();

        assertThat(exitCodes).containsExactly(0);
        assertThat(lines.all()).isEmpty();
    }
}
