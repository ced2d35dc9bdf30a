package io.ratiskv.client.internal.cluster;

import io.ratiskv.client.KeyRange;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Remembers which transaction bodies have recently had to wait for which keys, so that their next calls need not
 * conflict first. Other code that only reads such a key is not affected. Thread-safe.
 */
public final class HotKeys {
    private static final long LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final int SIZE_MAX = 1_024;

    private final Map<Use, Latest> uses = new ConcurrentHashMap<>();

    private record Use(Class<?> body, KeyRange keys) {}

    private record Latest(long bodyNanos, long expiryNanos) {}

    /** Returns how long the body has taken in its latest turn; empty if the keys are not hot. */
    public OptionalLong bodyNanos(Class<?> body, KeyRange keys, long nowNanos) {
        Latest latest = uses.isEmpty() ? null : uses.get(new Use(body, keys));
        return latest != null && latest.expiryNanos - nowNanos > 0
                ? OptionalLong.of(latest.bodyNanos)
                : OptionalLong.empty();
    }

    public void add(Class<?> body, KeyRange keys, long bodyNanos, long nowNanos) {
        if (uses.size() >= SIZE_MAX) {
            uses.clear();
        }
        uses.put(new Use(body, keys), new Latest(bodyNanos, nowNanos + LIFETIME_NANOS));
    }

    public void remove(Class<?> body, KeyRange keys) {
        uses.remove(new Use(body, keys));
    }
}
