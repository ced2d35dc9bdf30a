package io.ratiskv.client.cache;

import io.ratiskv.client.Bytes;
import io.ratiskv.client.KeyValue;
import org.jspecify.annotations.Nullable;

/**
 * The cached state of a key.
 *
 * @param state null if the key does not exist
 * @param revision the state was valid at this revision, and no event of the watch has changed it since
 * @param readNanos when the read started that returned this state or an older one
 */
record Entry(@Nullable KeyValue state, long revision, long readNanos) {
    // The approximate memory that an entry needs in addition to its key and value.
    static final int OVERHEAD_BYTES = 96;

    long modRevision() {
        return state == null ? 0 : state.modRevision();
    }

    long bytes(Bytes key) {
        long stateBytes =
                state == null ? 0 : (long) state.key().length() + state.value().length();
        return OVERHEAD_BYTES + key.length() + stateBytes;
    }

    /** Returns the newer of two entries for the same key, with the later read time. */
    Entry mergedWith(Entry other) {
        Entry newer = other.revision > revision ? other : this;
        long proof = other.readNanos - readNanos > 0 ? other.readNanos : readNanos;
        return new Entry(newer.state, newer.revision, proof);
    }
}
