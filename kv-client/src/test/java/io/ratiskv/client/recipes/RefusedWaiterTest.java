package io.ratiskv.client.recipes;

import static io.ratiskv.testing.Timeouts.BEYOND_TIMEOUT;
import static io.ratiskv.testing.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ratiskv.client.KvClient;
import io.ratiskv.client.Lease;
import io.ratiskv.client.Leases;
import io.ratiskv.client.PermissionDeniedException;
import io.ratiskv.client.WatchStream;
import io.ratiskv.client.memory.MemoryStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Waiters whose user is disabled for less than the time to live, so that they cannot revoke their leases. */
class RefusedWaiterTest {
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Duration SOON = Duration.ofMillis(30);

    private final MemoryStore store = new MemoryStore();
    private final KvClient alice = refusing(KvClient.class, store.client("alice"));

    /** The user is disabled at this poll of a watch, and enabled after the revocation of its lease was refused. */
    private final AtomicInteger pollsUntilRefusal = new AtomicInteger();

    private boolean disabled;

    private <T> T refusing(Class<T> type, T target) {
        InvocationHandler calls = (proxy, method, arguments) -> {
            if (method.getName().equals("poll")
                    && !Duration.ZERO.equals(arguments[0])
                    && pollsUntilRefusal.decrementAndGet() == 0) {
                disabled = true;
                throw new PermissionDeniedException("the user is disabled", null);
            }
            if (disabled && target instanceof Lease lease && method.getName().equals("close")) {
                lease.abandon();
                disabled = false;
                throw new PermissionDeniedException("the user is disabled", null);
            }
            try {
                Object result = method.invoke(target, arguments);
                if (result instanceof Leases leases) {
                    return refusing(Leases.class, leases);
                } else if (result instanceof Lease lease) {
                    return refusing(Lease.class, lease);
                }
                return result instanceof WatchStream stream ? refusing(WatchStream.class, stream) : result;
            } catch (InvocationTargetException failure) {
                throw failure.getCause();
            }
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    @Tag("extended")
    @Test
    void a_participant_that_joins_a_barrier_again_during_its_wait_counts_once() throws InterruptedException {
        pollsUntilRefusal.set(2);

        CompletableFuture<Boolean> entering =
                Elsewhere.run(() -> DoubleBarrier.of(alice, "a", 2, TTL).enter(BEYOND_TIMEOUT));

        await().until(() -> pollsUntilRefusal.get() < -1 || entering.isDone());
        assertThat(entering).as("it waits again").isNotDone();

        DoubleBarrier.of(store.client("bob"), "a", 2, TTL).enter();
        assertThat(entering).succeedsWithin(TIMEOUT).isEqualTo(true);
    }

    @Test
    void a_participant_that_calls_again_after_a_refusal_counts_once() throws InterruptedException {
        DoubleBarrier barrier = DoubleBarrier.of(alice, "a", 2, TTL);
        pollsUntilRefusal.set(1);
        assertThatThrownBy(barrier::enter).isInstanceOf(PermissionDeniedException.class);

        assertThat(barrier.enter(SOON)).isFalse();
    }

    @Test
    void a_lock_is_not_blocked_by_the_entry_of_its_own_refused_wait() throws InterruptedException {
        FencedLock holder = FencedLock.of(store.client("bob"), "a", TTL);
        FencedLock lock = FencedLock.of(alice, "a", TTL);
        holder.lockAndGetFence();
        pollsUntilRefusal.set(1);
        assertThatThrownBy(lock::lockAndGetFence).isInstanceOf(PermissionDeniedException.class);
        holder.unlock();

        assertThat(lock.tryLock()).isPresent();
    }

    @Test
    void an_untimed_wait_ends_with_a_refusal_that_lasts() {
        Deadline deadline = Deadline.endless(Duration.ofMillis(300));
        deadline.beginWaiting();
        PermissionDeniedException refusal = new PermissionDeniedException("the user is removed", null);

        assertThatThrownBy(() -> InterruptibleCalls.outlastingFailures("a", deadline, () -> {
                    throw refusal;
                }))
                .isSameAs(refusal);
    }

    @Tag("real-time")
    @Test
    void an_untimed_wait_outlasts_separate_refusals_that_are_too_long_only_together() throws InterruptedException {
        Deadline deadline = Deadline.endless(Duration.ofMillis(300));
        AtomicInteger attempts = new AtomicInteger();

        assertThat(InterruptibleCalls.<Integer>outlastingFailures("a", deadline, () -> {
                    deadline.beginWaiting();
                    if (attempts.incrementAndGet() < 4) {
                        throw new PermissionDeniedException("the user is disabled", null);
                    }
                    return attempts.get();
                }))
                .isEqualTo(4);
    }
}
