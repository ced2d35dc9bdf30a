package io.ratiskv.client.recipes;

import io.ratiskv.client.Fence;
import io.ratiskv.client.Lease;
import java.util.function.Consumer;

/**
 * Permits acquired from a {@link Semaphore}. They are held until they are closed or their lease is lost. Thread-safe.
 */
public final class Permit implements AutoCloseable {
    private final Place place;
    private final int permits;

    Permit(Place place, int permits) {
        this.place = place;
        this.permits = permits;
    }

    public int permits() {
        return permits;
    }

    /** Returns whether the permits are guaranteed to be held. Once false, it stays false. */
    public boolean isHeld() {
        return place.isAlive();
    }

    /** Returns the fence for writes to a protected range that only one holder at a time writes to. */
    public Fence fence() {
        return Fence.of(place.revision());
    }

    /** Registers a listener for the state of the lease; see {@link Lease#onState}. */
    public void onState(Consumer<Lease.State> listener) {
        place.lease().onState(listener);
    }

    /** Releases the permits. */
    @Override
    public void close() {
        place.close();
    }
}
