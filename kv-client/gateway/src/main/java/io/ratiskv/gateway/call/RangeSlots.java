package io.ratiskv.gateway.call;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the reads of several keys that are in flight. The client assembles such a result before the gateway learns
 * its size, so the {@link MemoryBudget} cannot. Further reads wait their turn. Thread-safe.
 */
public final class RangeSlots {
    /** The limit of the gateway's clients for one result. A member sorts at most 16 MiB by default. */
    public static final long RESULT_BYTES_MAX = 16 << 20;

    private static final int SLOTS = 8;
    private static final Duration WAIT_MAX = Duration.ofSeconds(7);

    private final Set<CompletableFuture<Boolean>> waiting = new LinkedHashSet<>();
    private int free = SLOTS;

    /** Starts the read when a slot is free. Completes on the call's event loop, or fails with {@link BusyException}. */
    public <T> CompletableFuture<T> read(Call call, Supplier<CompletableFuture<T>> read) {
        return call.resume(acquire()).thenCompose(granted -> {
            if (!granted) {
                throw new BusyException("too many range reads are waiting in the gateway");
            }
            try {
                if (call.isEnded()) {
                    throw new BusyException("the caller has gone");
                }
                return call.resume(read.get()).whenComplete((result, failure) -> release(call));
            } catch (RuntimeException e) {
                release(call);
                throw e;
            }
        });
    }

    private synchronized CompletableFuture<Boolean> acquire() {
        if (free > 0) {
            free--;
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        waiting.add(turn);
        turn.completeOnTimeout(false, WAIT_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(granted -> forget(turn));
        return turn;
    }

    @SuppressWarnings("CollectionUndefinedEquality") // by identity
    private synchronized void forget(CompletableFuture<Boolean> turn) {
        waiting.remove(turn);
    }

    private void release(Call call) {
        CompletableFuture<Boolean> next;
        synchronized (this) {
            Iterator<CompletableFuture<Boolean>> first = waiting.iterator();
            if (!first.hasNext()) {
                free++;
                return;
            }
            next = first.next();
            first.remove();
        }
        // In a task of its own, because a run of waiters that have gone would overflow the stack.
        call.context().runOnContext(later -> {
            if (!next.complete(true)) {
                release(call);
            }
        });
    }
}
