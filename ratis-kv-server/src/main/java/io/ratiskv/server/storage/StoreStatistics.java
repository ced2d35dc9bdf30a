package io.ratiskv.server.storage;

/**
 * RocksDB statistics at one moment, in bytes unless noted.
 *
 * @param size the size of the store
 * @param pendingCompactionBytes the data that compactions still have to rewrite
 * @param runningCompactions the number of running compactions
 * @param levelZeroFiles the number of tables that are not sorted into levels yet
 * @param stalled whether writes are stopped or throttled until compaction has caught up
 */
public record StoreStatistics(
        StoreSize size,
        long blockCacheBytes,
        long pendingCompactionBytes,
        long runningCompactions,
        long levelZeroFiles,
        boolean stalled) {}
