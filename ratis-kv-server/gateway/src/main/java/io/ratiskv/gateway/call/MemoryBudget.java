package io.ratiskv.gateway.call;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the bytes of all requests and responses that the gateway holds. The last eighth is kept for small calls, so
 * that keep-alives and health checks succeed while large ones are rejected. Half of that also serves calls of up to
 * 1/128 of the budget, so that a caller who does not read its large ranges blocks no ordinary read. Thread-safe.
 */
public final class MemoryBudget {
    /** The size up to which a call counts as small. */
    static final int SMALL_BYTES = 16 << 10;

    /** One slot, because two reads that wait for memory could each hold what the other needs. */
    final RangeSlots largeReads = new RangeSlots("large reads", 1);

    final LargeWrites largeWrites = new LargeWrites();

    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public MemoryBudget(long limit) {
        this.limit = limit;
    }

    public long limit() {
        return limit;
    }

    public long used() {
        return used.get();
    }

    /** Returns whether more than half of the budget is in use. */
    public boolean isShort() {
        return used.get() > limit / 2;
    }

    public long largeLimit() {
        return limit - limit / 8;
    }

    /** @param total what the call holds if it gets these bytes */
    boolean tryReserve(long bytes, long total) {
        long max = total <= SMALL_BYTES ? limit : total <= limit / 128 ? limit - limit / 16 : largeLimit();
        // A refused amount must never be visible, or other threads would be refused too.
        return used.getAndUpdate(now -> now + bytes <= max ? now + bytes : now) + bytes <= max;
    }

    void reserveAnyway(long bytes) {
        used.addAndGet(bytes);
    }

    void release(long bytes) {
        used.addAndGet(-bytes);
    }
}
