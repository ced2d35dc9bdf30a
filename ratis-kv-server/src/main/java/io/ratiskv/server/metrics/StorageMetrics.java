package io.ratiskv.server.metrics;

import io.ratiskv.server.apply.StateStatistics;
import io.ratiskv.server.compaction.SpaceMonitor;
import io.ratiskv.server.space.SpaceLevel;
import io.ratiskv.server.space.SpaceReport;
import io.ratiskv.server.storage.StoreStatistics;

/** Metrics of the store and its disk. */
final class StorageMetrics {

    private StorageMetrics() {}

    static void declare(MetricSources sources) {
        MetricSource<SpaceReport> space = sources.space.map(SpaceMonitor::report);
        MetricSource<StoreStatistics> store =
                sources.member.map(member -> member.state().get().storeFigures());
        sources.statistics.gauge(
                "ratiskv_storage_store_bytes", StateStatistics::storeBytes, "Size of the files of the live store.");
        space.gauge(
                "ratiskv_storage_free_disk_bytes",
                report -> report.figures().freeBytes(),
                "Free space on the data directory's disk.");
        space.gauge(
                "ratiskv_storage_total_disk_bytes",
                report -> report.figures().totalBytes(),
                "Capacity of the data directory's disk.");
        space.gauge(
                "ratiskv_storage_required_disk_bytes",
                report -> report.limits().minFreeBytes(),
                "Free space below which writes that add data are rejected: storage.min-free-bytes.");
        space.gauge(
                "ratiskv_storage_critical_disk_bytes",
                report -> report.limits().criticalFreeBytes(),
                "Free space below which the whole cluster rejects writes that add data: the effective"
                        + " storage.critical-free-bytes.");
        space.gauge(
                "ratiskv_storage_used_bytes",
                report -> report.figures().usedBytes(),
                "Size of the database: live tables, plus data that is not yet in a table.");
        space.gauge(
                "ratiskv_storage_quota_bytes",
                report -> report.limits().quotaBytes(),
                "Maximum size of the database: storage.quota-bytes; 0 means no limit.");
        space.state(
                "ratiskv_storage_pressed_state",
                report -> report.level().isAtLeast(SpaceLevel.PRESSED),
                "Whether this member is reclaiming space because it is approaching its quota or its disk"
                        + " is filling up.");
        space.state(
                "ratiskv_storage_full_state",
                report -> report.level().isAtLeast(SpaceLevel.FULL),
                "Whether this member has no space for writes that add data.");
        space.state(
                "ratiskv_storage_critical_state",
                report -> report.level().isAtLeast(SpaceLevel.CRITICAL),
                "Whether only the reserve remains free on this member's disk.");
        sources.space.counter(
                "ratiskv_storage_reclaim_rounds_total",
                monitor -> monitor.reclaimer().rounds(),
                "Rounds in which tables were rewritten because space was low.");
        sources.space.counter(
                "ratiskv_storage_reclaimed_bytes_total",
                monitor -> monitor.reclaimer().givenBackBytes(),
                "Space reclaimed by rewriting tables.");
        sources.member.gauge(
                "ratiskv_storage_key_cache_bytes",
                member -> member.state().get().keyCacheBytes(),
                "Heap used by the cache of keys.");
        sources.config.gauge(
                "ratiskv_storage_key_cache_limit_bytes",
                config -> config.memory().keyCacheBytes(),
                "The size to which the cache of keys can grow while the replicated state is small.");
        store.gauge(
                "ratiskv_storage_block_cache_bytes",
                StoreStatistics::blockCacheBytes,
                "Memory used by RocksDB's block cache.");
        store.gauge(
                "ratiskv_storage_memtable_bytes",
                figures -> figures.size().bufferedBytes(),
                "Memory used by RocksDB's memtables: data that is applied but not yet on disk.");
        store.gauge(
                "ratiskv_storage_table_bytes",
                figures -> figures.size().tableBytes(),
                "Size of RocksDB's live tables.");
        store.gauge(
                "ratiskv_storage_pending_compaction_bytes",
                StoreStatistics::pendingCompactionBytes,
                "RocksDB's estimate of the bytes that pending compactions must rewrite.");
        store.gauge(
                "ratiskv_storage_compaction_tasks",
                StoreStatistics::runningCompactions,
                "Running RocksDB compactions.");
        store.gauge("ratiskv_storage_level_zero_files", StoreStatistics::levelZeroFiles, "RocksDB tables in level 0.");
        store.state(
                "ratiskv_storage_stalled_state",
                StoreStatistics::stalled,
                "Whether RocksDB is stopping or slowing writes until it has caught up.");
    }
}
