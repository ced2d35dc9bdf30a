package io.ratiskv.server.metrics;

/** Metrics of the store and its disk. */
public final class StorageMetrics {
    private static final String SUBSYSTEM = "storage";

    public final SampledGauge storeBytes;
    public final SampledGauge freeDiskBytes;
    public final SampledGauge totalDiskBytes;
    public final SampledGauge requiredDiskBytes;
    public final SampledGauge criticalDiskBytes;
    public final SampledGauge usedBytes;
    public final SampledGauge quotaBytes;
    public final SampledGauge pressed;
    public final SampledGauge full;
    public final SampledGauge critical;
    public final SampledCounter reclaimRounds;
    public final SampledCounter reclaimedBytes;
    public final SampledGauge blockCacheBytes;
    public final SampledGauge memtableBytes;
    public final SampledGauge tableBytes;
    public final SampledGauge pendingCompactionBytes;
    public final SampledGauge runningCompactions;
    public final SampledGauge levelZeroFiles;
    public final SampledGauge stalled;

    StorageMetrics(Meters meters) {
        storeBytes = meters.gauge(SUBSYSTEM, "store", Unit.BYTES, "Size of the files of the live store.");
        freeDiskBytes = meters.gauge(SUBSYSTEM, "free_disk", Unit.BYTES, "Free space on the data directory's disk.");
        totalDiskBytes = meters.gauge(SUBSYSTEM, "total_disk", Unit.BYTES, "Capacity of the data directory's disk.");
        requiredDiskBytes = meters.gauge(
                SUBSYSTEM,
                "required_disk",
                Unit.BYTES,
                "Free space below which writes that add data are rejected: storage.min-free-bytes.");
        criticalDiskBytes = meters.gauge(
                SUBSYSTEM,
                "critical_disk",
                Unit.BYTES,
                "Free space below which the whole cluster rejects writes that add data: the effective"
                        + " storage.critical-free-bytes.");
        usedBytes = meters.gauge(
                SUBSYSTEM,
                "used",
                Unit.BYTES,
                "Size of the database: live tables, plus data that is not yet in a table.");
        quotaBytes = meters.gauge(
                SUBSYSTEM, "quota", Unit.BYTES, "Maximum size of the database: storage.quota-bytes; 0 means no limit.");
        pressed = meters.gauge(
                SUBSYSTEM,
                "pressed",
                Unit.STATE,
                "Whether this member is reclaiming space because it is approaching its quota or its disk"
                        + " is filling up.");
        full = meters.gauge(
                SUBSYSTEM, "full", Unit.STATE, "Whether this member has no space for writes that add data.");
        critical = meters.gauge(
                SUBSYSTEM, "critical", Unit.STATE, "Whether only the reserve remains free on this member's disk.");
        reclaimRounds = meters.sampledCount(
                SUBSYSTEM, "reclaim", Unit.ROUNDS, "Rounds in which tables were rewritten because space was low.");
        reclaimedBytes =
                meters.sampledCount(SUBSYSTEM, "reclaimed", Unit.BYTES, "Space reclaimed by rewriting tables.");
        blockCacheBytes = meters.gauge(SUBSYSTEM, "block_cache", Unit.BYTES, "Memory used by RocksDB's block cache.");
        memtableBytes = meters.gauge(
                SUBSYSTEM,
                "memtable",
                Unit.BYTES,
                "Memory used by RocksDB's memtables: data that is applied but not yet on disk.");
        tableBytes = meters.gauge(SUBSYSTEM, "table", Unit.BYTES, "Size of RocksDB's live tables.");
        pendingCompactionBytes = meters.gauge(
                SUBSYSTEM,
                "pending_compaction",
                Unit.BYTES,
                "RocksDB's estimate of the bytes that pending compactions must rewrite.");
        runningCompactions = meters.gauge(SUBSYSTEM, "compaction", Unit.TASKS, "Running RocksDB compactions.");
        levelZeroFiles = meters.gauge(SUBSYSTEM, "level_zero", Unit.FILES, "RocksDB tables in level 0.");
        stalled = meters.gauge(
                SUBSYSTEM,
                "stalled",
                Unit.STATE,
                "Whether RocksDB is stopping or slowing writes until it has caught up.");
    }
}
