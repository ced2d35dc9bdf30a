package io.ratiskv.gateway.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reserves memory for a read whose size is not known in advance. A read that does not fit, or needs another page while
 * others use half of the budget, releases what it holds. It is repeated when it is its turn to wait for memory.
 * Thread: the call's event loop.
 */
public final class ReadMemory {
    private static final Duration TURN_WAIT_MAX = Duration.ofMinutes(2);
    private static final int POLL_MILLIS = 10;
    private static final int POLLS_MAX = 1_500;

    private final Call call;
    private boolean queued;
    private long held;

    private ReadMemory(Call call) {
        this.call = call;
    }

    /** Runs the read once or twice. Its future must complete on the event loop. A failed read holds no memory. */
    public static <T> CompletableFuture<T> run(Call call, Function<ReadMemory, CompletableFuture<T>> read) {
        ReadMemory memory = new ReadMemory(call);
        return memory.attempt(read)
                .exceptionallyCompose(failure -> memory.queued
                        ? call.budget.largeReads.read(
                                call,
                                TURN_WAIT_MAX,
                                () -> memory.await(() -> !call.budget.isShort())
                                        .thenCompose(any -> memory.attempt(read)))
                        : CompletableFuture.failedFuture(failure));
    }

    private <T> CompletableFuture<T> attempt(Function<ReadMemory, CompletableFuture<T>> read) {
        return read.apply(this).whenComplete((result, failure) -> {
            call.release(failure == null ? 0 : held);
            held = 0;
        });
    }

    /** Returns the bytes that this attempt has reserved. */
    public long held() {
        return held;
    }

    /** Completes with a part of the result once its bytes are reserved, or fails with {@link BusyException}. */
    public <T> CompletableFuture<T> reserve(long bytes, boolean isLast, T part) {
        boolean mayGrow = isLast || call.budget.used() - held <= call.budget.limit() / 2;
        CompletableFuture<Boolean> reserved = queued
                ? await(() -> call.tryReserve(bytes))
                : CompletableFuture.completedFuture(mayGrow && call.tryReserve(bytes));
        return reserved.thenApply(granted -> {
            if (!granted) {
                queued = true;
                throw call.busy();
            }
            held += bytes;
            return part;
        });
    }

    private CompletableFuture<Boolean> await(BooleanSupplier condition) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        poll(condition, POLLS_MAX, result);
        return result;
    }

    /** Only one read of a gateway polls, which is cheaper than a notification for every release of memory. */
    private void poll(BooleanSupplier condition, int polls, CompletableFuture<Boolean> result) {
        boolean holds = condition.getAsBoolean();
        if (holds || polls == 0 || call.isEnded()) {
            result.complete(holds);
        } else {
            call.context().owner().setTimer(POLL_MILLIS, id -> call.execute(() -> poll(condition, polls - 1, result)));
        }
    }
}
