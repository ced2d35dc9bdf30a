package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.internal.support.TransactionThread;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the writes of one cache in order for each key, and retries evictions until they succeed.
 *
 * <p>Callers may stop waiting for a write, and the client does not order concurrent requests, so a key has one write in
 * flight; those that arrive meanwhile are merged into one. A put that fails becomes an eviction, because the old value
 * is outdated. A key whose eviction is pending must not be read.
 *
 * <p>Thread-safe and non-blocking. The returned futures never fail; they complete after the first attempt.
 */
final class CacheWriter {
    /** Beyond this many pending evictions, the whole cache is cleared instead. */
    static final int PENDING_MAX = 10_000;

    /** Leaves most of the client's limit on calls in flight to the application. */
    private static final int RETRIES_IN_FLIGHT_MAX = 64;

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(250);

    private final CacheStore store;
    private final CacheCircuitBreaker breaker;
    private final CacheTimer timer;
    private final CacheCounters counters;

    // All guarded by this. Bounded by the client's limit on calls in flight, beyond which writes fail immediately.
    private final Map<Bytes, InFlight> inFlight = new HashMap<>();
    private final Map<Bytes, Pending> pending = new LinkedHashMap<>();
    /** Orders requests and attempts: an attempt settles only what was requested before it started. */
    private long sequence;
    /** The sequence number of the last clear that has not succeeded yet; 0 if there is none. */
    private long pendingClear;

    private CompletableFuture<Boolean> lastClear = CompletableFuture.completedFuture(false);
    private boolean lastClearBegun = true;
    private boolean retryScheduled;

    private record Pending(CacheKey key, long sequence) {}

    private static final class InFlight {
        /** The result of {@link #next} or, if there is none, of the write in flight. */
        CompletableFuture<Boolean> last = new CompletableFuture<>();

        @Nullable
        CacheWrite next;
    }

    CacheWriter(CacheStore store, CacheCircuitBreaker breaker, CacheTimer timer, CacheCounters counters) {
        this.store = store;
        this.breaker = breaker;
        this.timer = timer;
        this.counters = counters;
    }

    /** @return whether an eviction found an entry */
    CompletableFuture<Boolean> write(CacheWrite write) {
        CompletableFuture<Boolean> done;
        synchronized (this) {
            if (breaker.isOpen()) {
                counters.failed(CacheFailure.UNAVAILABLE);
                evictLater(write.key());
                return CompletableFuture.completedFuture(false);
            }
            InFlight running = inFlight.get(write.key().entry());
            if (running != null) {
                if (running.next == null) {
                    running.next = write;
                    running.last = new CompletableFuture<>();
                } else {
                    running.next = running.next.followedBy(write);
                }
                return running.last;
            }
            running = new InFlight();
            inFlight.put(write.key().entry(), running);
            done = running.last;
        }
        start(write, done);
        return done;
    }

    private void start(CacheWrite write, CompletableFuture<Boolean> done) {
        long begun;
        synchronized (this) {
            begun = sequence;
        }
        CacheEntry entry = write.entry();
        CompletableFuture<Boolean> attempt = entry == null
                ? call(() -> store.evict(write.key()))
                : call(() -> store.put(write, entry))
                        .thenApply(stored -> {
                            counters.puts.add(stored ? 1 : 0);
                            return false;
                        })
                        .exceptionallyCompose(failure -> call(() -> store.evict(write.key())));
        attempt.whenComplete((found, failure) -> {
            finish(write, begun, failure == null);
            done.complete(failure == null && found);
        });
    }

    private void finish(CacheWrite write, long begun, boolean succeeded) {
        Bytes key = write.key().entry();
        CacheWrite next;
        CompletableFuture<Boolean> nextDone;
        synchronized (this) {
            if (!succeeded) {
                evictLater(write.key());
            } else if (write.entry() == null) {
                pending.computeIfPresent(key, (same, eviction) -> eviction.sequence() <= begun ? null : eviction);
            }
            InFlight running = inFlight.remove(key);
            if (running == null || running.next == null) {
                return;
            }
            next = running.next;
            nextDone = running.last;
            running.next = null;
            inFlight.put(key, running);
        }
        start(next, nextDone);
    }

    /** @return whether there were entries */
    CompletableFuture<Boolean> clear() {
        synchronized (this) {
            pendingClear = ++sequence;
            if (breaker.isOpen()) {
                counters.failed(CacheFailure.UNAVAILABLE);
                scheduleRetry();
                return CompletableFuture.completedFuture(false);
            }
        }
        return attemptClear();
    }

    /** Grows while a clear makes progress. */
    long clearSteps() {
        return store.clearSteps();
    }

    /** One clear runs at a time; all that are requested meanwhile share the next one. */
    private CompletableFuture<Boolean> attemptClear() {
        CompletableFuture<Boolean> previous;
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        synchronized (this) {
            if (!lastClearBegun) {
                return lastClear;
            }
            previous = lastClear;
            lastClear = done;
            lastClearBegun = false;
        }
        previous.thenRun(() -> startClear(done));
        return done;
    }

    private void startClear(CompletableFuture<Boolean> done) {
        long begun;
        CompletableFuture<Void> earlierWrites;
        synchronized (this) {
            lastClearBegun = true;
            begun = sequence;
            earlierWrites = writesInFlight();
        }
        earlierWrites.thenCompose(applied -> call(store::clear)).whenComplete((found, failure) -> {
            synchronized (this) {
                if (failure != null) {
                    scheduleRetry();
                } else if (pendingClear <= begun) {
                    pendingClear = 0;
                }
            }
            done.complete(failure == null && found);
        });
    }

    /** Completes when the writes of this key that were requested so far have had their first attempt. */
    synchronized CompletableFuture<?> writesOf(CacheKey key) {
        InFlight running = inFlight.get(key.entry());
        return running == null ? CompletableFuture.completedFuture(false) : running.last;
    }

    /** Whether the store may still hold an entry for this key that this instance has evicted. */
    synchronized boolean isEvictionPending(CacheKey key) {
        return pendingClear != 0 || pending.containsKey(key.entry());
    }

    /** A pending clear counts as one. */
    synchronized int pendingEvictions() {
        return pending.size() + (pendingClear == 0 ? 0 : 1);
    }

    /** Makes one more attempt at everything that is pending, and completes with whether nothing is left. */
    CompletableFuture<Boolean> flush() {
        CompletableFuture<Void> running;
        synchronized (this) {
            running = CompletableFuture.allOf(writesInFlight(), lastClear);
        }
        return running.thenCompose(applied -> retryWhileProgressing()).thenApply(retried -> pendingEvictions() == 0);
    }

    private CompletableFuture<Void> writesInFlight() {
        return CompletableFuture.allOf(
                inFlight.values().stream().map(running -> running.last).toArray(CompletableFuture<?>[]::new));
    }

    private void evictLater(CacheKey key) {
        pending.put(key.entry(), new Pending(key, ++sequence));
        if (pending.size() > PENDING_MAX) {
            pending.clear();
            pendingClear = sequence;
        }
        scheduleRetry();
    }

    private void scheduleRetry() {
        if (!retryScheduled) {
            retryScheduled = true;
            timer.after(RETRY_INTERVAL, () -> retryWhileProgressing().thenRun(this::retried));
        }
    }

    private synchronized void retried() {
        retryScheduled = false;
        if (pendingEvictions() > 0) {
            scheduleRetry();
        }
    }

    private CompletableFuture<Void> retryWhileProgressing() {
        int before;
        boolean clear;
        List<Pending> batch;
        synchronized (this) {
            before = pendingEvictions();
            clear = pendingClear != 0;
            batch = pending.values().stream().limit(RETRIES_IN_FLIGHT_MAX).toList();
        }
        if (before == 0 || breaker.isOpen()) {
            return CompletableFuture.completedFuture(null);
        }
        List<CompletableFuture<Boolean>> attempts = new ArrayList<>();
        batch.forEach(eviction -> attempts.add(write(CacheWrite.eviction(eviction.key()))));
        if (clear) {
            attempts.add(attemptClear());
        }
        return CompletableFuture.allOf(attempts.toArray(CompletableFuture<?>[]::new))
                .thenCompose(attempted -> pendingEvictions() < before
                        ? retryWhileProgressing()
                        : CompletableFuture.completedFuture(null));
    }

    /** Counts the failure of a call to the store, including one that is thrown synchronously. */
    private CompletableFuture<Boolean> call(Supplier<CompletableFuture<Boolean>> call) {
        return CompletableFuture.completedFuture(false)
                .thenCompose(ready -> TransactionThread.outside(call))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        counters.failed(CacheFailure.ofCall(failure), failure);
                    }
                });
    }
}
