package io.ratiskv.server.config;

import java.util.List;

/**
 * Settings for the memory and disk space of the store.
 *
 * @param blockCacheBytes the size of the block cache
 * @param writeBufferBytes the memory for applied data that is not yet in a file, across all column families
 * @param newestBytes the heap for the latest states of recently written or read keys
 * @param quotaBytes the maximum size of the database; 0 means no limit
 * @param minFreeBytes the free disk space below which writes that add data are rejected; 0 disables the check
 * @param criticalFreeBytes the free disk space below which deletes are throttled
 */
public record StorageConfig(
        long blockCacheBytes,
        long writeBufferBytes,
        long newestBytes,
        long quotaBytes,
        long minFreeBytes,
        long criticalFreeBytes) {
    static final Setting<Long> BLOCK_CACHE_BYTES = Setting.bytes(
            "storage.block-cache-bytes",
            128L << 20,
            1L << 20,
            1L << 40,
            "Size of the store's block cache, outside the Java heap.");

    static final Setting<Long> WRITE_BUFFER_BYTES = Setting.bytes(
            "storage.write-buffer-bytes",
            64L << 20,
            1L << 20,
            1L << 36,
            "Memory for applied data that is not yet in a file, across all column families, outside"
                    + " the Java heap.");

    static final Setting<Long> NEWEST_BYTES = Setting.bytes(
            "storage.newest-bytes",
            64L << 20,
            0,
            1L << 36,
            "Size of the cache on the Java heap for the latest states of recently written or read"
                    + " keys. Writes and reads of cached keys do not access the store. New keys share a"
                    + " sixteenth of the cache until they are used again.");

    static final Setting<Long> QUOTA_BYTES = Setting.bytes(
            "storage.quota-bytes",
            // The size that a member is designed for: it can still be populated, checked and restarted within minutes.
            8L << 30,
            0,
            1L << 50,
            "Maximum size of the database, including history. Above it, writes that add data are"
                    + " rejected until deletes, which remain possible, have freed space. Snapshots and the log"
                    + " are not included: provide a disk of 2.5 times this size. 0 means no limit.");

    static final Setting<Long> MIN_FREE_BYTES = Setting.bytes(
            "storage.min-free-bytes",
            512L << 20,
            0,
            1L << 50,
            "Free space on the data directory's disk below which writes that add data are rejected."
                    + " Reclaiming space uses the remainder, for which half of storage.critical-free-bytes plus"
                    + " seven times storage.write-buffer-bytes is enough. 0 disables the check.");

    static final Setting<Long> CRITICAL_FREE_BYTES = Setting.bytes(
            "storage.critical-free-bytes",
            128L << 20,
            0,
            1L << 50,
            "Free space on this member's disk below which the whole cluster rejects writes that add"
                    + " data. The effective value is at most half of storage.min-free-bytes. Keep it above"
                    + " storage.write-buffer-bytes.");

    static final List<Setting<?>> SETTINGS = List.of(
            BLOCK_CACHE_BYTES, WRITE_BUFFER_BYTES, NEWEST_BYTES, QUOTA_BYTES, MIN_FREE_BYTES, CRITICAL_FREE_BYTES);

    static StorageConfig from(Settings settings) {
        return new StorageConfig(
                settings.get(BLOCK_CACHE_BYTES),
                settings.get(WRITE_BUFFER_BYTES),
                settings.get(NEWEST_BYTES),
                settings.get(QUOTA_BYTES),
                settings.get(MIN_FREE_BYTES),
                settings.get(CRITICAL_FREE_BYTES));
    }
}
