package io.ratiskv.server.mvcc;

import org.jspecify.annotations.Nullable;

/**
 * One event: the transition of a key to a new state.
 *
 * @param revision the revision of the transition
 * @param before the previous state; null if the key did not exist
 * @param after the new state; a tombstone if the key was deleted
 */
public record KeyChange(long revision, @Nullable KeyVersion before, KeyVersion after) {
    public byte[] key() {
        return after.key();
    }
}
