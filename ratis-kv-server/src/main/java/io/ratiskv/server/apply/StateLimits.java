package io.ratiskv.server.apply;

import io.ratiskv.protocol.memory.MemoryPlan;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.server.command.LogFormats;
import io.ratiskv.server.config.LimitsConfig;
import io.ratiskv.server.config.ServerConfig;
import io.ratiskv.server.storage.StoreConfig;

/**
 * The limits of the state that each member may configure for itself. None of them affects the outcome of a command.
 *
 * @param store the limits of the underlying store
 * @param sortBytesMax memory for one range read that is not in ascending key order
 * @param newestBytesMin the size down to which the cache of keys shrinks as the other tables grow
 * @param newestBytesMax the size of that cache while they are small
 * @param batchBytesMax the size above which the changes of one Raft entry are written in several steps
 * @param formats the formats of entries that this build reads
 */
public record StateLimits(
        StoreConfig store,
        long sortBytesMax,
        long newestBytesMin,
        long newestBytesMax,
        long batchBytesMax,
        LogFormats formats) {
    private static final long MIB = 1024 * 1024;

    /** With a cache of a fixed size, and the formats of this build. */
    public StateLimits(StoreConfig store, long sortBytesMax, long newestBytesMax, long batchBytesMax) {
        this(store, sortBytesMax, newestBytesMax, newestBytesMax, batchBytesMax, LogFormats.OURS);
    }

    /** Returns the limits of a member with these settings. */
    public static StateLimits of(Settings settings, MemoryPlan plan) {
        return new StateLimits(
                StoreConfig.of(plan.blockCacheBytes(), plan.writeBufferBytes()),
                settings.get(LimitsConfig.MAX_SORT_BYTES),
                plan.keyCacheBytesMin(),
                plan.keyCacheBytes(),
                32 * MIB,
                LogFormats.OURS);
    }

    /** Returns the default limits for a process that has other work too, so that the cache of keys does not grow. */
    public static StateLimits defaults() {
        MemoryPlan.Limits shared = new MemoryPlan.Limits(Long.MAX_VALUE, 512 * MIB, 256 * MIB);
        return of(ServerConfig.DEFAULTS, new MemoryPlan(shared, MemoryPlan.Demands.DEFAULTS));
    }

    public StateLimits reading(LogFormats known) {
        return new StateLimits(store, sortBytesMax, newestBytesMin, newestBytesMax, batchBytesMax, known);
    }
}
