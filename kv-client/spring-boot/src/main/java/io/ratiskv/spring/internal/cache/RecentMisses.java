package io.ratiskv.spring.internal.cache;

import io.ratiskv.client.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * Remembers the revisions of each thread's last misses in one cache. Spring calls {@code get}, the method and {@code
 * put} separately, and the put must know how old its value can be.
 */
final class RecentMisses {
    /** For each thread. A miss stays without a put if the method throws, or if its result is not to be cached. */
    private static final int MISSES_MAX = 64;

    // Holds no class of the application, so it cannot keep a class loader alive.
    @SuppressWarnings("ThreadLocalUsage") // each cache has its own misses
    private final ThreadLocal<Map<Bytes, Long>> revisions = ThreadLocal.withInitial(LinkedHashMap::new);

    void add(CacheKey key, long revision) {
        Map<Bytes, Long> misses = revisions.get();
        misses.remove(key.entry());
        misses.put(key.entry(), revision);
        if (misses.size() > MISSES_MAX) {
            misses.remove(misses.keySet().iterator().next());
        }
    }

    /** Forgets all misses of this thread. */
    void clear() {
        revisions.remove();
    }

    /** Forgets this thread's miss of the key and returns its revision. */
    OptionalLong remove(CacheKey key) {
        Long revision = revisions.get().remove(key.entry());
        return revision == null ? OptionalLong.empty() : OptionalLong.of(revision);
    }
}
