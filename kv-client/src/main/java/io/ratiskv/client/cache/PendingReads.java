package io.ratiskv.client.cache;

import io.ratiskv.client.Bytes;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the keys with reads in flight, each with the latest state that any caller has received since. Responses can
 * overtake each other, and a returned state may be evicted or never cached, so without this record a late response
 * could move a key back in time. Its size is bounded by the number of waiting callers.
 *
 * <p>Thread: any, under the cache's lock.
 */
final class PendingReads {
    private final Map<Bytes, Asked> open = new HashMap<>();

    private static final class Asked {
        int askers;

        @Nullable
        Entry shown;
    }

    /** Records the start of a read. */
    void begin(Bytes key) {
        open.computeIfAbsent(key, any -> new Asked()).askers++;
    }

    /** Records the end of a read, whether or not it succeeded. */
    void end(Bytes key) {
        Asked asked = open.get(key);
        if (asked != null && --asked.askers == 0) {
            open.remove(key);
        }
    }

    /** Returns the newer of {@code entry} and the state that other callers received during their reads. */
    Entry shown(Bytes key, Entry entry) {
        Asked asked = open.get(key);
        if (asked == null) {
            return entry;
        }
        Entry newest = asked.shown == null ? entry : asked.shown.mergedWith(entry);
        asked.shown = newest;
        return newest;
    }
}
