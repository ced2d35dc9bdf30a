package io.ratiskv.transactions;

import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ParallelTest {
    private static String meet(CyclicBarrier all, String name) {
        try {
            all.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            return name;
        } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
            throw new IllegalStateException(name + " was alone", e);
        }
    }

    @Test
    void tasks_run_concurrently_and_results_keep_the_input_order() {
        CyclicBarrier all = new CyclicBarrier(3);
        try (Parallel parallel = new Parallel()) {
            assertThat(parallel.map(List.of("a", "b", "c"), name -> meet(all, name)))
                    .containsExactly("a", "b", "c");
        }
    }

    @Test
    void the_exception_of_a_task_is_rethrown_after_the_other_tasks_have_finished() {
        CyclicBarrier all = new CyclicBarrier(2);
        AtomicInteger ended = new AtomicInteger();
        try (Parallel parallel = new Parallel()) {
            assertThatThrownBy(() -> parallel.map(List.of("a", "b"), name -> {
                        String met = meet(all, name);
                        if (met.equals("a")) {
                            throw new AssertionError("no");
                        }
                        return ended.incrementAndGet();
                    }))
                    .isInstanceOf(AssertionError.class)
                    .hasMessage("no");
        }
        assertThat(ended).hasValue(1);
    }

    @Test
    void after_close_all_tasks_run_on_the_calling_thread() {
        Parallel parallel = new Parallel();
        parallel.close();
        Thread caller = Thread.currentThread();
        assertThat(parallel.map(List.of(1, 2, 3), number -> Thread.currentThread()))
                .containsExactly(caller, caller, caller);
    }
}
