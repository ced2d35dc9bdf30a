package io.ratiskv.server.runtime;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ratiskv.protocol.platform.Threads;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeriodicTaskTest {
    @Test
    void aligned_tasks_are_due_together_whenever_they_last_ran() {
        long slow = PeriodicTask.nextMultiple(500, 12_345);

        assertThat(PeriodicTask.nextMultiple(500, slow - 499_000_000)).isEqualTo(slow);
        assertThat(PeriodicTask.nextMultiple(100, slow - 7_000_000)).isEqualTo(slow);
        assertThat(PeriodicTask.nextMultiple(100, slow)).isEqualTo(slow + 100_000_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_periodic_task_continues_after_an_error(boolean aligned) throws InterruptedException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Threads.named("guarded"));
        CountDownLatch turns = new CountDownLatch(3);
        try {
            Runnable failing = () -> {
                turns.countDown();
                throw new InternalError("on purpose");
            };
            if (aligned) {
                PeriodicTask.aligned(timer, 1, "do it", failing);
            } else {
                PeriodicTask.every(timer, 1, "do it", failing);
            }
            assertThat(turns.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        } finally {
            timer.shutdownNow();
        }
    }
}
