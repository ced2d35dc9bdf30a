package io.ratiskv.gateway.call;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * The memory for the result of one attempt to read. It grows with the result while the {@link MemoryBudget} has room
 * for the connection. A read that outgrows it releases all of it, waits for its worst case, and starts again.
 *
 * <p>Thread: the call's event loop.
 */
public final class Reservation {
    /** Only a result that grows meanwhile, or exceeds half of the budget, needs more than three. */
    private static final int ATTEMPTS_MAX = 5;

    /** At first, the worst case of an incomplete result is so many times the part that is known. */
    private static final int GROWTH_MAX = 16;

    private final Call call;
    private final int attempt;
    private long held;
    private long needed;

    /** Zero until the read has outgrown the reservation. */
    private long worstCase;

    private Reservation(Call call, int attempt, long held) {
        this.call = call;
        this.attempt = attempt;
        this.held = held;
    }

    /** Runs the read, whose future must complete on the event loop. A failed read holds no memory. */
    public static <T> CompletableFuture<T> run(Call call, Function<Reservation, CompletableFuture<T>> read) {
        return new Reservation(call, 1, 0).run(read);
    }

    private <T> CompletableFuture<T> run(Function<Reservation, CompletableFuture<T>> read) {
        return read.apply(this)
                .whenComplete((result, failure) -> call.releaseForRead(failure == null ? held - needed : held))
                .exceptionallyCompose(failure -> worstCase == 0 || attempt == ATTEMPTS_MAX || call.isEnded()
                        ? CompletableFuture.failedFuture(failure)
                        : call.awaitForRead(worstCase)
                                .thenCompose(granted -> new Reservation(call, attempt + 1, worstCase).run(read)));
    }

    /** Returns the bytes of the result so far. */
    public long needed() {
        return needed;
    }

    /**
     * Releases a large part of the result, which will be read again, and returns whether it did. A read that has waited
     * for its memory keeps it.
     */
    public boolean tryRemove(long bytes) {
        if (attempt > 1 || bytes <= MemoryBudget.SMALL_BYTES) {
            return false;
        }
        needed -= bytes;
        held -= bytes;
        call.releaseForRead(bytes);
        return true;
    }

    /**
     * Adds a part of the result.
     *
     * @param isLast whether that completes the result, whose size is then its worst case
     * @throws BusyException if the read has outgrown the reservation; its future must then fail
     */
    public void add(long bytes, boolean isLast) {
        needed += bytes;
        if (worstCase > 0 || (needed > held && !call.tryReserveForRead(needed - held, attempt > 1))) {
            // Only one read at a time gets half of the budget, so it usually finds room to grow beyond that.
            long half = call.budget.limit() / 2;
            worstCase = isLast ? needed : Math.max(needed, attempt == 1 ? Math.min(half, GROWTH_MAX * needed) : half);
            throw call.busy();
        }
        held = Math.max(held, needed);
    }
}
