package io.ratiskv.server.apply;

import io.ratiskv.server.lease.LeaseTable;
import io.ratiskv.server.mvcc.KeyChange;
import io.ratiskv.server.mvcc.KeyVersion;
import io.ratiskv.server.mvcc.ReadView;
import io.ratiskv.server.mvcc.WaiterFilter;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows the fencing tokens of the locks that are held. A token is the create revision of its holder's key, which has a
 * lease and is named after one. The table is derived from these keys, and not stored.
 *
 * <p>Thread: the writer.
 */
final class HeldTokens {
    private static final long TOKEN_HEAP_BYTES = 64;

    /** The number of keys for each token. Bounded by {@link LeaseTable#KEYS_MAX}. */
    private final Map<Long, Integer> keys = new TreeMap<>();

    void load(LeaseTable leases, ReadView state) {
        leases.forEachKey((key, lease) -> {
            if (WaiterFilter.isOfLock(key, lease)) {
                count(state.get(key), 1);
            }
        });
    }

    void follow(KeyChange change) {
        count(change.before(), -1);
        count(change.after(), 1);
    }

    boolean contains(long token) {
        return keys.containsKey(token);
    }

    long heapBytes() {
        return keys.size() * TOKEN_HEAP_BYTES;
    }

    private void count(@Nullable KeyVersion state, int change) {
        if (state != null && WaiterFilter.isOfLock(state.key(), state.lease())) {
            keys.merge(state.createRevision(), change, (old, more) -> old + more == 0 ? null : old + more);
        }
    }
}
