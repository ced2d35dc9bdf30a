package io.ratiskv.spring.internal.cache;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/**
 * Lets a caller wait for its write, so that other instances see it when the call returns. The write continues in the
 * background after the timeout or an interrupt. A thread that must not block does not wait at all.
 */
final class CacheWaits {
    private static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.scheduler.Schedulers", CacheWaits.class.getClassLoader());

    private final Duration timeout;
    private final CacheCircuitBreaker breaker;

    CacheWaits(Duration timeout, CacheCircuitBreaker breaker) {
        this.timeout = timeout;
        this.breaker = breaker;
    }

    Duration timeout() {
        return timeout;
    }

    /** The result of a write that cannot fail, or false if it is still in flight. */
    boolean forWrite(CompletableFuture<Boolean> write) {
        return await(write) && write.join();
    }

    /** Clears a cache and waits for as long as that makes progress; returns whether it is known to have had entries. */
    boolean forClear(CacheWriter writer) {
        long steps = writer.clearSteps();
        CompletableFuture<Boolean> clear = writer.clear();
        while (!await(clear)) {
            if (steps == writer.clearSteps()) {
                return false;
            }
            steps = writer.clearSteps();
        }
        return clear.join();
    }

    private boolean await(CompletableFuture<Boolean> write) {
        if (write.isDone() || (HAS_REACTOR && Reactor.isNonBlockingThread())) {
            return write.isDone();
        }
        try {
            write.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (TimeoutException e) {
            breaker.check();
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException("a write of a cache must not fail", e);
        }
    }

    /** Loaded only if Reactor is present. */
    private static final class Reactor {
        static boolean isNonBlockingThread() {
            return Schedulers.isInNonBlockingThread();
        }
    }
}
