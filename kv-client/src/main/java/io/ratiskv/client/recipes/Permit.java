package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import io.ratiskv.client.Lease;
import java.util.function.Consumer;

/**
 * Permits acquired from a {@link Semaphore}. They are held until they are closed or their lease is lost. Thread-safe.
 */
public final class Permit implements AutoCloseable {
    private final Waiter waiter;
    private final int permits;

    Permit(Waiter waiter, int permits) {
        this.waiter = waiter;
        this.permits = permits;
    }

    /** Returns the number of permits. */
    public int permits() {
        return permits;
    }

    /** Returns whether the permits are guaranteed to be held. Once false, it stays false. */
    public boolean isHeld() {
        return waiter.isAlive();
    }

    /** Returns the fence for writes to a protected range that only one holder at a time writes to. */
    public Fence fence() {
        return Fence.of(waiter.revision());
    }

    /** Registers a listener for the state of the lease; see {@link Lease#onState}. */
    public void onState(Consumer<Lease.State> listener) {
        waiter.lease().onState(listener);
    }

    /** Releases the permits. */
    @Override
    public void close() {
        waiter.close();
    }
}
