package io.ratiskv.gateway.call;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Limits the large writes in flight. Callers share a client, which keeps its writes in order, so a small write can
 * overtake only those that wait here. Each class of size has slots for about 4 MiB. Thread-safe.
 */
public final class LargeWrites {
    /** An operation costs the leader as much as this many bytes. */
    private static final long OPERATION_BYTES = 1_024;

    private final RangeSlots medium = new RangeSlots("large writes", 32);
    private final RangeSlots large = new RangeSlots("large writes", 8);
    private final RangeSlots huge = new RangeSlots("large writes", 4);

    /** Starts the call's write in its turn, or fails with {@link BusyException} without having started it. */
    public static <T> CompletableFuture<T> run(Call call, int operations, Supplier<CompletableFuture<T>> write) {
        long kib = (call.requestBytes + operations * OPERATION_BYTES) >> 10;
        if (kib < 32) {
            return write.get();
        }
        LargeWrites all = call.budget.largeWrites;
        RangeSlots slots = kib < 128 ? all.medium : kib < 512 ? all.large : all.huge;
        return slots.read(call, RangeSlots.WAIT_MAX, write);
    }
}
