package io.ratiskv.client.internal.local;

import io.ratiskv.client.Lease;
import io.ratiskv.client.Leases;
import java.time.Duration;
import java.util.Optional;

/** Saves the recipes round trips. The default methods serve other implementations of the client's interfaces. */
public interface RecipeSupport {
    /** The client's own implementation of {@link Leases}. */
    interface Provider {
        RecipeSupport recipeSupport();
    }

    static RecipeSupport of(Leases leases) {
        return leases instanceof Provider own ? own.recipeSupport() : new RecipeSupport() {};
    }

    /** Returns a lease that was granted in advance and has never had a key. */
    default Optional<Lease> takeSpare(Duration ttl) {
        return Optional.empty();
    }

    /** Keeps a lease that has never had a key as a spare one, or closes it. */
    default void putBack(Lease unused) {
        unused.close();
    }

    /** Records that a lease was used, and grants spare ones in the background if this happens repeatedly. */
    default void replenish(Duration ttl) {}
}
