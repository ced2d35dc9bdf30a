package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import io.ratiskv.client.Lease;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The leadership of an elected candidate, which lasts until it resigns or loses its lease. Thread-safe. */
public final class Leadership implements AutoCloseable {
    private final String name;
    private final Waiter waiter;

    Leadership(String name, Waiter waiter) {
        this.name = name;
        this.waiter = waiter;
    }

    /** Returns the fencing token, which is greater than that of every earlier leader. */
    public long token() {
        return waiter.revision();
    }

    /** Returns the fence to send with writes to protected ranges. */
    public Fence fence() {
        return Fence.of(waiter.revision());
    }

    /** Returns whether this candidate is guaranteed to be the leader. Once false, it stays false. */
    public boolean isLeader() {
        return waiter.isAlive();
    }

    /** Returns how long the leadership is guaranteed to last even if the store stops responding. */
    public Duration remaining() {
        return waiter.lease().remaining();
    }

    /**
     * Registers a listener for the state of the lease; see {@link Lease#onState}. Stop leader-only work when the lease
     * is at risk.
     */
    public void onState(Consumer<Lease.State> listener) {
        waiter.lease().onState(listener);
    }

    /**
     * Runs {@code task} on this thread like {@link FencedLock#whileHeld}, but does not resign afterwards. From then on,
     * closing the client resigns as soon as no such task runs.
     */
    public <T extends @Nullable Object> T whileLeading(HeldTask<T> task) throws Exception {
        return TaskGuard.run(name, waiter, fence -> {
            waiter.usedBy(Waiter.Users.NONE);
            return task.run(fence);
        });
    }

    /** Ends the leadership, so that the next candidate becomes leader. */
    public void resign() {
        waiter.close();
    }

    /** Calls {@link #resign}. */
    @Override
    public void close() {
        resign();
    }
}
