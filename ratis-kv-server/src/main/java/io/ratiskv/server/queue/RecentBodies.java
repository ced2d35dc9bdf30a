package io.ratiskv.server.queue;

import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Caches the bodies of the most recently sent messages. Most are delivered immediately, and then need not be read from
 * the store, which may not contain them yet. Bounded in bytes; the oldest are evicted first. Thread: any.
 */
public final class RecentBodies {
    private static final long BYTES_MAX = 16 * 1024 * 1024;

    /** The memory overhead of one cached body. */
    private static final long ENTRY_BYTES = 110;

    private final Map<Long, StoredBody> bodies = new LinkedHashMap<>();
    private long bytes;

    synchronized void add(long message, StoredBody body) {
        bodies.put(message, body);
        bytes += size(body);
        Iterator<StoredBody> oldest = bodies.values().iterator();
        while (bytes > BYTES_MAX) {
            bytes -= size(oldest.next());
            oldest.remove();
        }
    }

    synchronized void remove(long message) {
        StoredBody body = bodies.remove(message);
        bytes -= body == null ? 0 : size(body);
    }

    private static long size(StoredBody body) {
        return ENTRY_BYTES + body.body().length;
    }

    /** Null if it is not here. */
    public synchronized @Nullable StoredBody find(long message) {
        return bodies.get(message);
    }
}
