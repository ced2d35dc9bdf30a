package io.ratiskv.server.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PeriodicTaskTest {
    @Test
    void a_periodic_task_continues_after_an_error() throws InterruptedException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(Threads.named("guarded"));
        CountDownLatch turns = new CountDownLatch(3);
        try {
            PeriodicTask.every(timer, 1, "do it", () -> {
                turns.countDown();
                throw new InternalError("on purpose");
            });
            assertThat(turns.await(60, TimeUnit.SECONDS)).isTrue();
        } finally {
            timer.shutdownNow();
        }
    }
}
