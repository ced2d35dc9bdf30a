package io.ratiskv.server.reservation;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Counts the conflicts and waits of the current and the previous minute by key. When it has too many keys, it forgets
 * the less contended half, so the counts are lower bounds. Thread-safe.
 */
public final class ContendedKeys {
    static final int KEYS_MAX = 256;
    static final long PERIOD_NANOS = TimeUnit.MINUTES.toNanos(1);

    private Map<byte[], Counts> current = empty();
    private Map<byte[], Counts> previous = empty();
    private long period;

    /** What has happened at one key. */
    public record Counts(long conflicts, long waits, long waitedNanos) {
        private Counts plus(Counts other) {
            return new Counts(conflicts + other.conflicts, waits + other.waits, waitedNanos + other.waitedNanos);
        }
    }

    public synchronized void add(byte[] key, Counts counts, long nowNanos) {
        advance(nowNanos);
        current.merge(key, counts, Counts::plus);
        if (current.size() > KEYS_MAX) {
            descending(current).stream().skip(KEYS_MAX / 2).forEach(entry -> current.remove(entry.getKey()));
        }
    }

    /** Returns the keys, beginning with the most contended. */
    public synchronized List<Map.Entry<byte[], Counts>> hottest(long nowNanos) {
        advance(nowNanos);
        Map<byte[], Counts> both = empty();
        both.putAll(previous);
        current.forEach((key, counts) -> both.merge(key, counts, Counts::plus));
        return descending(both);
    }

    private void advance(long nowNanos) {
        long now = Math.floorDiv(nowNanos, PERIOD_NANOS);
        // Another thread may have read the clock later, and arrived earlier.
        if (now != period && now != period - 1) {
            previous = now == period + 1 ? current : empty();
            current = empty();
            period = now;
        }
    }

    private static List<Map.Entry<byte[], Counts>> descending(Map<byte[], Counts> keys) {
        return keys.entrySet().stream()
                .map(Map.Entry::copyOf)
                .sorted(Map.Entry.comparingByValue(
                        Comparator.comparingLong(counts -> -(counts.conflicts + counts.waits))))
                .toList();
    }

    private static Map<byte[], Counts> empty() {
        return new TreeMap<>(Arrays::compareUnsigned);
    }
}
