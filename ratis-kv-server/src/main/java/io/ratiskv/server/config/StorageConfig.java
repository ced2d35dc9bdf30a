package io.ratiskv.server.config;

import io.ratiskv.protocol.settings.Setting;
import io.ratiskv.protocol.settings.Settings;
import io.ratiskv.protocol.settings.ValueType;
import java.util.List;

/** Settings for the memory and disk space of the store. */
public final class StorageConfig {
    public static final Setting<Long> BLOCK_CACHE_BYTES = Setting.of(
            "storage.block-cache-bytes",
            ValueType.bytes("1MiB", "1TiB"),
            "128MiB",
            "Size of the store's block cache, outside the Java heap. The default is that for 2 GiB of memory,"
                    + " and follows member.memory-bytes.");

    public static final Setting<Long> WRITE_BUFFER_BYTES = Setting.of(
            "storage.write-buffer-bytes",
            ValueType.bytes("1MiB", "64GiB"),
            "64MiB",
            "Memory for applied data that is not yet in a file, across all column families, outside"
                    + " the Java heap. A table is a quarter of this size. The default is multiplied by 2, 3 or 4 if"
                    + " storage.quota-bytes exceeds 64, 128 or 192 GiB, and otherwise halved if memory is short.");

    public static final Setting<Long> NEWEST_BYTES = Setting.of(
            "storage.newest-bytes",
            ValueType.bytes("0", "64GiB"),
            "64MiB",
            "Size of the cache on the Java heap for the latest states of recently written or read"
                    + " keys. Writes and reads of cached keys do not access the store. New keys share a"
                    + " sixteenth of the cache until they are used again. The default is the minimum: unless this is"
                    + " set, the cache takes the heap that requests and the replicated state do not need.");

    public static final Setting<Long> QUOTA_BYTES = Setting.of(
            "storage.quota-bytes",
            ValueType.bytes("0", "1024TiB"),
            // Fits the volumes of the Kubernetes manifests. docs/reference/sizing.md says what larger stores need.
            "8GiB",
            "Maximum size of the database, including revision history. Above it, writes that add data are"
                    + " rejected until deletes, which remain possible, have freed space. Snapshots and the log"
                    + " are not included: provide a disk of 2.5 times this size. 0 means no limit.");

    public static final Setting<Long> MIN_FREE_BYTES = Setting.of(
            "storage.min-free-bytes",
            ValueType.bytes("0", "1024TiB"),
            "512MiB",
            "Free space on the data directory's disk below which writes that add data are rejected."
                    + " Reclaiming space uses the remainder, for which half of storage.critical-free-bytes plus"
                    + " seven times storage.write-buffer-bytes is enough. The default grows with that"
                    + " of storage.write-buffer-bytes. 0 disables the check.");

    public static final Setting<Long> CRITICAL_FREE_BYTES = Setting.of(
            "storage.critical-free-bytes",
            ValueType.bytes("0", "1024TiB"),
            "128MiB",
            "Free space on this member's disk below which the whole cluster rejects writes that add"
                    + " data. The effective value is at most half of storage.min-free-bytes. Keep it above"
                    + " storage.write-buffer-bytes, with whose default this one grows.");

    static final List<Setting<?>> SETTINGS = List.of(
            BLOCK_CACHE_BYTES, WRITE_BUFFER_BYTES, NEWEST_BYTES, QUOTA_BYTES, MIN_FREE_BYTES, CRITICAL_FREE_BYTES);

    /** The default write buffer makes tables of 16 MiB, so this much data is 4,096 tables. */
    private static final long QUOTA_BYTES_PER_BUFFER = 64L << 30;

    /** Enough for 300 GiB in 5,000 tables. A quota that only stands for "no limit" must not cost much memory. */
    private static final int BUFFER_GROWTH_MAX = 4;

    private StorageConfig() {}

    /**
     * Grows the default write buffer with the quota, and with it the tables, because each table costs a file
     * descriptor and a hard link in every snapshot. Compacting larger tables needs more free space, so the defaults for
     * that grow too; a configured amount of free space limits the growth instead.
     */
    static Settings withDefaultsForQuota(Settings settings) {
        if (!settings.have(QUOTA_BYTES, WRITE_BUFFER_BYTES, MIN_FREE_BYTES, CRITICAL_FREE_BYTES)
                || !settings.isDefault(WRITE_BUFFER_BYTES)) {
            return settings;
        }
        long factor = Math.min(BUFFER_GROWTH_MAX, (settings.get(QUOTA_BYTES) - 1) / QUOTA_BYTES_PER_BUFFER + 1);
        long minFree = settings.get(MIN_FREE_BYTES);
        if (!settings.isDefault(MIN_FREE_BYTES) && minFree > 0) {
            factor = Math.min(factor, minFree / MIN_FREE_BYTES.defaultValue().orElseThrow());
        }
        long criticalFree = settings.get(CRITICAL_FREE_BYTES);
        if (!settings.isDefault(CRITICAL_FREE_BYTES) && criticalFree > 0) {
            factor = Math.min(
                    factor, criticalFree / CRITICAL_FREE_BYTES.defaultValue().orElseThrow());
        }
        if (factor <= 1) {
            return settings;
        }
        Settings grown = settings;
        for (Setting<Long> setting : List.of(WRITE_BUFFER_BYTES, MIN_FREE_BYTES, CRITICAL_FREE_BYTES)) {
            if (settings.isDefault(setting)) {
                grown = grown.with(setting, factor * settings.get(setting), "default for " + QUOTA_BYTES);
            }
        }
        return grown;
    }
}
