package io.ratiskv.client.internal.connection.threads;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbacksTest {
    private final EmbeddedChannel network = new EmbeddedChannel();
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final ExecutorService pool = Executors.newFixedThreadPool(2);

    @AfterEach
    void end() {
        pool.shutdownNow();
    }

    @Test
    void a_callback_that_waits_for_a_later_callback_of_its_batch_does_not_deadlock() throws InterruptedException {
        Callbacks callbacks = new Callbacks(network.eventLoop(), later::add, pool);
        CountDownLatch second = new CountDownLatch(1);
        CountDownLatch both = new CountDownLatch(2);
        callbacks.execute(() -> {
            await(second);
            both.countDown();
        });
        callbacks.execute(() -> {
            second.countDown();
            both.countDown();
        });
        network.runPendingTasks();

        for (int i = 0; i < 10_000 && !both.await(1, TimeUnit.MILLISECONDS); i++) {
            Runnable next = later.poll(); // None if both have begun.
            if (next != null) {
                next.run();
            }
        }
        assertThat(both.getCount()).isZero();
    }

    @Test
    void close_runs_callbacks_that_are_queued_behind_a_blocked_callback() throws InterruptedException {
        Callbacks callbacks = new Callbacks(network.eventLoop(), later::add, pool);
        CountDownLatch closed = new CountDownLatch(1);
        CountDownLatch last = new CountDownLatch(1);
        callbacks.execute(() -> await(closed));
        callbacks.execute(last::countDown);
        network.runPendingTasks();
        callbacks.close();

        assertThat(last.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        closed.countDown();
    }

    @Test
    void callbacks_of_one_event_loop_iteration_are_submitted_as_one_task() {
        List<Runnable> handedOver = new ArrayList<>();
        Callbacks callbacks = new Callbacks(network.eventLoop(), later::add, handedOver::add);
        List<Integer> run = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            int number = i;
            callbacks.execute(() -> run.add(number));
        }
        network.runPendingTasks();
        assertThat(handedOver).hasSize(1);

        handedOver.get(0).run();
        assertThat(run).hasSize(100);
    }

    @Test
    void callbacks_still_run_after_the_pool_is_shut_down() {
        pool.shutdownNow();
        Callbacks callbacks = new Callbacks(network.eventLoop(), later::add, pool);
        List<String> run = new ArrayList<>();
        callbacks.execute(() -> run.add("first"));
        callbacks.execute(() -> run.add("second"));
        network.runPendingTasks();

        assertThat(run).containsExactly("first", "second");
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
