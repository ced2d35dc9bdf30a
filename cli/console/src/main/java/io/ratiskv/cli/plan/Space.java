package io.ratiskv.cli.plan;

import io.ratiskv.protocol.memory.MemoryPlan;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.Predicate;

/**
 * The memory and disk space that a member needs, according to {@link MemoryPlan} and docs/reference/sizing.md.
 *
 * @param heapBytes JVM heap
 * @param memoryBytes container memory, including the heap
 * @param allKeysBytes the container memory with which the key cache holds all keys; 0 for a large store
 * @param liveBytes size of the current keys
 * @param historyBytes size of the history that an hour of writes creates, as far as the quota has room for it
 * @param shortHistorySeconds present if the quota has room for at most this much of that hour
 * @param diskBytes size of the data directory
 * @param large present if the keys need more than the default quota
 */
public record Space(
        long heapBytes,
        long memoryBytes,
        long allKeysBytes,
        long liveBytes,
        long historyBytes,
        OptionalDouble shortHistorySeconds,
        long diskBytes,
        Optional<LargeStore> large) {
    private static final long GIB = 1L << 30;

    /** Heap and native memory of a watcher with its own connection. */
    private static final long WATCHER_HEAP_BYTES = 3_100;

    private static final long WATCHER_BYTES = 17_000;

    /** Watchers that fit into 1 GiB of heap in addition to everything else. */
    private static final int WATCHERS_INCLUDED = 10_000;

    /** Overhead per key, as measured by {@code bin/peers memory}. History stores the key a second time. */
    private static final long KEY_OVERHEAD_BYTES = 19;

    private static final long CHANGE_OVERHEAD_BYTES = 60;

    /** {@code compaction.retain-time}. */
    private static final double HISTORY_SECONDS = 3_600;

    /** {@code storage.quota-bytes}: from 7/8 of it, history is compacted early. */
    private static final long QUOTA_BYTES = 8 * GIB;

    static Space of(Cluster cluster, Load load) {
        Load.Data data = load.data();
        long watchers = Math.max(0, load.watchers() / cluster.members() - WATCHERS_INCLUDED);
        long live = data.keys() * (data.bytes() + KEY_OVERHEAD_BYTES);
        long change = data.bytes() + data.keyBytes() + CHANGE_OVERHEAD_BYTES;
        boolean isLarge = live > QUOTA_BYTES / 4 * 3;
        // A quota for a large store allows for as much history as keys. Beyond that, history is compacted early.
        long historyMax = isLarge ? live : QUOTA_BYTES - live;
        long hour = (long) (load.writesPerSecond() * HISTORY_SECONDS * change);
        long history = Math.min(historyMax, hour);
        long store = live + history;
        Optional<LargeStore> large = isLarge ? Optional.of(LargeStore.of(data, (double) store)) : Optional.empty();
        long quota = large.map(LargeStore::quotaBytes).orElse(QUOTA_BYTES);
        long room = quota / 8 * 7 - live;
        MemoryPlan.Demands demands = large.map(LargeStore::demands).orElse(MemoryPlan.Demands.DEFAULTS);
        long memory = smallestMemory(demands, plan -> plan.missingBytes() == 0);
        // The disk holds the store, the files that snapshots retain, a snapshot from the leader, and the log.
        return new Space(
                memory / 2 + watchers * WATCHER_HEAP_BYTES,
                memory + watchers * (WATCHER_HEAP_BYTES + WATCHER_BYTES),
                isLarge ? 0 : smallestMemory(demands, plan -> plan.keyCacheBytes() >= data.cachedBytes()),
                live,
                Math.min(room, history),
                room < hour ? OptionalDouble.of(HISTORY_SECONDS * room / hour) : OptionalDouble.empty(),
                Math.min(large.map(LargeStore::quotaBytes).orElse(store) / 2, (Long.MAX_VALUE - GIB) / 5) * 5 + GIB,
                large);
    }

    /** Returns the smallest container that is enough, from the usual size on, in steps of 512 MiB or an eighth. */
    private static long smallestMemory(MemoryPlan.Demands demands, Predicate<MemoryPlan> isEnough) {
        long bytes = MemoryPlan.USUAL.memoryBytes();
        while (bytes < Long.MAX_VALUE / 2
                && !isEnough.test(new MemoryPlan(MemoryPlan.Limits.ofImage(bytes), demands))) {
            bytes += Math.max(GIB / 2, Long.highestOneBit(bytes) / 8);
        }
        return bytes;
    }
}
