package io.ratiskv.gateway.call;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Limits the bytes of all requests and responses that the gateway holds. Reads wait for them in a {@link Budget}, after
 * the gateway has dropped what it can read again. Other calls cannot wait, because their bytes have arrived. The last
 * eighth is therefore kept for small calls, such as keep-alives and health checks, and half of that also serves those
 * who stay within a share of 1/128. Thread-safe.
 */
public final class MemoryBudget {
    /** The size up to which a call counts as small. */
    static final int SMALL_BYTES = 16 << 10;

    /** Longer than it takes to close a connection that holds all memory and does not read. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(2);

    final Budget bytes;
    final Turns turns = new Turns();

    /** Each releases memory whose content can be read again, on any thread. */
    final Set<Runnable> droppable = ConcurrentHashMap.newKeySet();

    private final long limit;

    public MemoryBudget(long limit) {
        this.limit = limit;
        bytes = new Budget("large reads", limit - limit / 8, limit / 128, limit - limit / 16, limit / 16);
    }

    public long limit() {
        return limit;
    }

    public long used() {
        return bytes.used();
    }

    /** Returns whether more than half of the budget is in use, or a read waits for it. */
    public boolean isShort() {
        return used() > limit / 2 || bytes.isContended();
    }

    public long largeLimit() {
        return limit - limit / 8;
    }

    /** @param total what the call holds if it gets these bytes */
    boolean tryReserve(long wanted, long total) {
        boolean reserved = bytes.tryUse(wanted, total <= SMALL_BYTES ? limit : bytes.limitFor(total));
        if (!reserved) {
            drop();
        }
        return reserved;
    }

    CompletableFuture<Void> await(Call call, long wanted) {
        CompletableFuture<Void> taken = bytes.take(call, wanted, WAIT_MAX, 1);
        if (!taken.isDone()) {
            drop();
        }
        return taken;
    }

    private void drop() {
        for (Runnable release : List.copyOf(droppable)) {
            if (droppable.remove(release)) {
                release.run();
            }
        }
    }

    void reserveAnyway(long more) {
        bytes.tryUse(more, Long.MAX_VALUE);
    }

    void release(long freed) {
        bytes.release(freed);
    }
}
