package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ratiskv.client.KeyRange;
import io.ratiskv.client.Lease;
import io.ratiskv.client.memory.MemoryKv;
import io.ratiskv.client.memory.MemoryStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tasks that run while a lock is held. */
class HeldTaskTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private final MemoryStore db = new MemoryStore();
    private final MemoryKv alice = db.client("alice");
    private final FencedLock alices = FencedLock.of(alice, "locks/a", TTL);

    @Test
    void a_task_runs_while_the_lock_is_held_and_gets_the_fence() throws Exception {
        alice.admin().protect(KeyRange.prefix("data/"));
        String answer = alices.whileHeld(fence -> {
            alice.withFences(fence).put("data/x", "1");
            assertThat(alices.isHeld()).isTrue();
            return "done";
        });
        assertThat(answer).isEqualTo("done");
        assertThat(alices.isHeld()).isFalse();
        assertThat(alice.admin().protectedRanges().get(0).newestToken()).isPositive();
    }

    @Test
    void a_task_exception_propagates_and_the_lock_is_released() {
        assertThatThrownBy(() -> alices.whileHeld(fence -> {
                    throw new java.io.IOException("theirs");
                }))
                .isInstanceOf(java.io.IOException.class)
                .hasMessage("theirs");
        assertThat(db.leases()).isEmpty();
    }

    @Test
    void a_task_is_interrupted_when_the_lock_is_at_risk() throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Object> task = Elsewhere.run(() -> {
            try {
                return alices.whileHeld(fence -> {
                    started.complete(true);
                    Thread.sleep(BEYOND_TIMEOUT.toMillis());
                    return "not cancelled";
                });
            } finally {
                assertThat(Thread.currentThread().isInterrupted()).isFalse();
            }
        });
        started.join();
        alice.cut(true);
        // The client takes a millisecond off, in which the store counts.
        db.pass(TTL.multipliedBy(4).dividedBy(5).minusMillis(2));
        assertThat(task).isNotDone();
        db.pass(Duration.ofMillis(1));
        assertThatThrownBy(task::join)
                .cause()
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("at risk")
                .hasCauseInstanceOf(InterruptedException.class);
        assertThat(db.openWatches()).isEmpty();
    }

    @Test
    void nested_tasks_are_all_interrupted_when_the_lock_is_at_risk() throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Object> task = Elsewhere.run(() -> alices.whileHeld(fence -> {
            try {
                alices.whileHeld(other -> {
                    started.complete(true);
                    Thread.sleep(BEYOND_TIMEOUT.toMillis());
                    return "not cancelled";
                });
            } catch (LockLostException innerIsLost) {
                // Cleans up, and would continue for a long time.
                Thread.sleep(BEYOND_TIMEOUT.toMillis());
            }
            return "not cancelled";
        }));
        started.join();
        alice.cut(true);
        db.pass(TTL.multipliedBy(9).dividedBy(10));
        assertThatThrownBy(() -> task.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .hasCauseInstanceOf(LockLostException.class)
                .rootCause()
                .isInstanceOf(InterruptedException.class);
    }

    @Test
    void the_interrupt_of_a_task_does_not_wait_for_application_listeners() throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        List<Boolean> before = new CopyOnWriteArrayList<>();
        CompletableFuture<Object> task = Elsewhere.run(() -> {
            alices.lockAndGetFence();
            alices.onState(state -> {
                if (state == Lease.State.AT_RISK) {
                    before.add(interrupted
                            .completeOnTimeout(false, TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                            .join());
                }
            });
            return alices.whileHeld(fence -> {
                started.complete(true);
                try {
                    Thread.sleep(BEYOND_TIMEOUT.toMillis());
                } catch (InterruptedException e) {
                    interrupted.complete(true);
                    throw e;
                }
                return "not cancelled";
            });
        });
        started.join();
        alice.cut(true);
        db.pass(TTL.multipliedBy(4).dividedBy(5));
        assertThat(before).containsExactly(true);
        assertThatThrownBy(task::join).hasCauseInstanceOf(LockLostException.class);
    }

    @Test
    void a_task_that_returns_after_the_lock_was_lost_throws_lock_lost() {
        assertThatThrownBy(() -> alices.whileHeld(fence -> {
                    alice.pause();
                    db.pass(TTL);
                    return "too late";
                }))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("lost before the task had ended");
    }

    @Test
    void a_task_that_returns_while_the_lock_is_at_risk_succeeds() throws Exception {
        String answer = alices.whileHeld(fence -> {
            alice.cut(true);
            db.pass(TTL.multipliedBy(9).dividedBy(10));
            return "just";
        });
        assertThat(answer).isEqualTo("just");
        assertThat(Thread.currentThread().isInterrupted()).isFalse();
    }

    @Test
    void one_lock_acquisition_can_run_many_tasks_in_sequence() throws Exception {
        alices.lockAndGetFence();
        for (int i = 0; i < 1_100; i++) {
            String answer = alices.whileHeld(fence -> "done");
            assertThat(answer).isEqualTo("done");
        }
        alices.unlock();
    }
}
