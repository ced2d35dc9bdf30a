package io.ratiskv.cli.plan;

import io.ratiskv.protocol.memory.MemoryPlan;

/**
 * The settings and transfer times of a store that needs more than the default quota. These are calculations; see
 * docs/reference/sizing.md.
 *
 * @param quotaBytes a {@code storage.quota-bytes} of which the store uses at most three quarters
 * @param blockCacheBytes a {@code storage.block-cache-bytes} that holds the indexes and filters
 * @param fillSeconds the time to send the store to a new member at 1 Gbit/s
 * @param backupSeconds the time to read the store at the default {@code backup.bytes-per-second}
 */
public record LargeStore(long quotaBytes, long blockCacheBytes, double fillSeconds, double backupSeconds) {
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    /** The size that one cluster is designed for. */
    public static final long BYTES_MAX = 300 * GIB;

    /** The largest store that has been run; docs/reference/sizing.md has the results. */
    public static final long MEASURED_BYTES_MAX = 20 * GIB;

    private static final long DEFAULT_CACHE_BYTES = MemoryPlan.USUAL.blockCacheBytes();
    private static final long DEFAULT_BUFFER_BYTES = MemoryPlan.USUAL.writeBufferBytes();
    private static final long QUOTA_BYTES_PER_BUFFER = 64 * GIB;
    private static final int BUFFER_GROWTH_MAX = 4;
    private static final double FILTER_BYTES_PER_KEY = 1.25;

    /** An index entry is a key and this many bytes. */
    private static final int INDEX_ENTRY_BYTES = 10;

    private static final double BLOCK_BYTES = 8 * 1024;
    private static final double FILL_BYTES_PER_SECOND = 1e9 / 8;
    private static final double BACKUP_BYTES_PER_SECOND = 64 * MIB;

    static LargeStore of(Load.Data data, double storeBytes) {
        double blocks = Math.min(2.0 * data.keys(), storeBytes / BLOCK_BYTES);
        double indexes = data.keys() * FILTER_BYTES_PER_KEY + blocks * (data.keyBytes() + INDEX_ENTRY_BYTES);
        return new LargeStore(
                roundedUp(storeBytes * 4 / 3, GIB),
                roundedUp(indexes + DEFAULT_CACHE_BYTES / 2.0, DEFAULT_CACHE_BYTES),
                storeBytes / FILL_BYTES_PER_SECOND,
                storeBytes / BACKUP_BYTES_PER_SECOND);
    }

    /** Returns what the recommended settings ask for. The default write buffer grows with the quota. */
    MemoryPlan.Demands demands() {
        long buffers = Math.min(BUFFER_GROWTH_MAX, (quotaBytes - 1) / QUOTA_BYTES_PER_BUFFER + 1);
        return MemoryPlan.Demands.DEFAULTS.withStore(blockCacheBytes, buffers * DEFAULT_BUFFER_BYTES);
    }

    private static long roundedUp(double bytes, long unit) {
        return (long) (Math.ceil(bytes / unit) * unit);
    }
}
