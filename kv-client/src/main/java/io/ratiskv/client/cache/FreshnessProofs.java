package io.ratiskv.client.cache;

import org.jspecify.annotations.Nullable;

/**
 * Bounds the staleness of the watch. A linearizable response proves that every write acknowledged before the request is
 * at or below the response's revision. Once the watch has delivered up to that revision, the same holds for the whole
 * cache.
 *
 * <p>At most two proofs are pending, the oldest and the newest. Under constant writes the watch would never reach the
 * newest alone.
 *
 * <p>Thread: any, under the cache's lock, except for {@link #confirmed}.
 */
final class FreshnessProofs {
    /** Everything acknowledged before {@code nanos} is at or below {@code revision}. */
    record Proof(long revision, long nanos) {}

    private volatile @Nullable Proof confirmed;
    private @Nullable Proof oldest;
    private @Nullable Proof newest;
    // A progress request to the watch is in flight.
    private boolean asked;

    /** Returns the latest proof that holds for the whole cache; null if there is none yet. */
    @Nullable
    Proof confirmed() {
        return confirmed;
    }

    /** Returns whether the watch should be asked for its progress. */
    boolean add(Proof proof, long deliveredRevision) {
        if (proof.revision() <= deliveredRevision) {
            confirm(proof);
            return false;
        }
        if (oldest == null) {
            oldest = proof;
        } else {
            newest = proof;
        }
        boolean askNow = !asked;
        asked = true;
        return askNow;
    }

    /** The watch has delivered everything up to {@code revision}. */
    void delivered(long revision) {
        asked = false;
        Proof first = oldest;
        while (first != null && first.revision() <= revision) {
            confirm(first);
            first = newest;
            newest = null;
            oldest = first;
        }
    }

    private void confirm(Proof proof) {
        Proof before = confirmed;
        if (before == null || proof.nanos() - before.nanos() > 0) {
            confirmed = proof;
        }
    }
}
