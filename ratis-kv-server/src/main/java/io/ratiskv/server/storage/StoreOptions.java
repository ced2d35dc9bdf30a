package io.ratiskv.server.storage;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WriteOptions;

/** Holds RocksDB's options, and all native objects that must outlive the open store. */
final class StoreOptions implements AutoCloseable {
    /**
     * The {@code format_version} that every release has written. Older members must be able to read the tables, in
     * snapshots and after a rollback, so it does not follow RocksDB's default.
     */
    private static final int TABLE_FORMAT = 7;

    /** Thresholds that disable RocksDB's write stalls; see {@link WriteThrottle}. */
    private static final int STALL_TABLES = 1 << 24;

    private static final long STALL_PENDING_BYTES = 1L << 60;

    /** The part of the block cache in which data blocks do not evict those of indexes and filters. */
    private static final double INDEX_SHARE = 0.5;

    private static final int BLOOM_BITS_PER_KEY = 10;
    /** Of the memtable's memory. */
    private static final double MEMTABLE_FILTER_RATIO = 0.02;

    private static final int INFO_LOG_FILES = 4;
    private static final int INFO_LOG_BYTES = 4 * 1024 * 1024;
    private static final int BLOCK_BYTES = 8 * 1024;
    private static final int PARTITION_BYTES = 4 * 1024;
    private static final long LEVEL_BUFFERS = 4;

    /**
     * Two families are large, and each fills one memtable while another is flushed. What they hold is applied again
     * after a crash, by code that is not compiled yet.
     */
    private static final long MEMTABLES_PER_BUFFER = 4;

    /**
     * The number of flushed tables that are merged together: twice the write buffer. See
     * {@link StoreConfig#compactionBytes()}.
     */
    private static final int FIRST_LEVEL_TABLES = 8;

    /**
     * A table meets ten of the next level: with smaller ones a compaction takes less disk in addition to what it
     * replaces.
     */
    private static final long TABLES_PER_BUFFER = 4;

    /**
     * Each snapshot copies the MANIFEST while applying is paused. RocksDB starts a new one at this fraction of the
     * write buffer, or at six times its initial size if that is more.
     */
    private static final long MANIFESTS_PER_BUFFER = 128;

    /** Each compaction of history deletes a range, and the next read processes all unflushed ones again. */
    private static final int UNFLUSHED_RANGE_DELETIONS_MAX = 1_000;

    /** The thresholds: a number of deletions within a window of adjacent rows, or a ratio of a whole table. */
    private static final long DELETIONS_WINDOW = 1_024;

    private static final long DELETIONS_TRIGGER = 768;
    private static final double DELETIONS_RATIO = 0.5;

    private final List<AbstractNativeReference> natives = new ArrayList<>();
    private final StoreConfig config;
    private final Cache cache;
    private final CompactRangeOptions manualCompaction;
    private final CompactionGate gate;

    StoreOptions(StoreConfig config, FreeSpace free) throws RocksDBException {
        this.config = config;
        this.gate = new CompactionGate(free);
        this.cache = keep(new LRUCache(config.blockCacheBytes(), -1, false, INDEX_SHARE));
        // In addition to RocksDB's own, not instead of them.
        this.manualCompaction = keep(new CompactRangeOptions()).setExclusiveManualCompaction(false);
    }

    DBOptions database() {
        return keep(new DBOptions())
                .setCreateIfMissing(true)
                .setCreateMissingColumnFamilies(true)
                // Without it, each column family would recover from a crash at a different batch.
                .setAtomicFlush(true)
                .setParanoidChecks(true)
                .setDbWriteBufferSize(config.writeBufferBytes())
                .setMaxOpenFiles(config.openFilesMax())
                .setMaxBackgroundJobs(config.backgroundJobs())
                .setSstFileManager(gate.tables())
                .setMaxManifestFileSize(config.writeBufferBytes() / MANIFESTS_PER_BUFFER)
                .setStatsDumpPeriodSec(0)
                .setKeepLogFileNum(INFO_LOG_FILES)
                .setMaxLogFileSize(INFO_LOG_BYTES)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL);
    }

    List<ColumnFamilyDescriptor> families() {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        for (Family family : Family.values()) {
            descriptors.add(new ColumnFamilyDescriptor(
                    family.diskName().getBytes(java.nio.charset.StandardCharsets.US_ASCII), options(family)));
        }
        return descriptors;
    }

    WriteOptions write() {
        return keep(new WriteOptions()).setDisableWAL(true);
    }

    ReadOptions read() {
        return keep(new ReadOptions()).setVerifyChecksums(true);
    }

    CompactRangeOptions manualCompaction() {
        return manualCompaction;
    }

    CompactionGate gate() {
        return gate;
    }

    /** Makes running manual compactions end soon, and prevents new ones. */
    void cancelCompactions() {
        manualCompaction.setCanceled(true);
    }

    @Override
    public void close() {
        for (int i = natives.size() - 1; i >= 0; i--) {
            natives.get(i).close();
        }
        natives.clear();
        gate.close();
    }

    /** The layout of tables, without their filter. */
    static BlockBasedTableConfig tables(Cache cache) {
        return new BlockBasedTableConfig()
                .setFormatVersion(TABLE_FORMAT)
                .setChecksumType(ChecksumType.kXXH3)
                .setBlockCache(cache)
                .setBlockSize(BLOCK_BYTES)
                // A read loads one partition of an index or filter, so they need not fit into the cache as a whole.
                // Each table records its own layout, so tables of either layout open with either options.
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setMetadataBlockSize(PARTITION_BYTES)
                .setPinTopLevelIndexAndFilter(true)
                .setCacheIndexAndFilterBlocks(true)
                .setPinL0FilterAndIndexBlocksInCache(true);
    }

    private ColumnFamilyOptions options(Family family) {
        BlockBasedTableConfig table = tables(cache);
        if (family == Family.LATEST || family == Family.LEASES) {
            // Most writes ask for one key first, and new keys are on no disk. The same holds for message ids.
            table.setFilterPolicy(keep(new BloomFilter(BLOOM_BITS_PER_KEY)));
        }
        ColumnFamilyOptions options = keep(new ColumnFamilyOptions(denseDeletions()));
        if (family == Family.LATEST) {
            options.setMemtableWholeKeyFiltering(true).setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO);
        }
        return options.setTableFormatConfig(table)
                .setWriteBufferSize(Math.max(1, config.writeBufferBytes() / MEMTABLES_PER_BUFFER))
                .setMemtableMaxRangeDeletions(UNFLUSHED_RANGE_DELETIONS_MAX)
                .setLevel0FileNumCompactionTrigger(FIRST_LEVEL_TABLES)
                .setLevel0SlowdownWritesTrigger(STALL_TABLES)
                .setLevel0StopWritesTrigger(STALL_TABLES)
                .setSoftPendingCompactionBytesLimit(STALL_PENDING_BYTES)
                .setHardPendingCompactionBytesLimit(STALL_PENDING_BYTES)
                .setTargetFileSizeBase(Math.max(1, config.writeBufferBytes() / TABLES_PER_BUFFER))
                .setMaxCompactionBytes(config.compactionBytes() / 2)
                .setMaxBytesForLevelBase(LEVEL_BUFFERS * config.writeBufferBytes())
                .setLevelCompactionDynamicLevelBytes(true)
                .setCompressionType(CompressionType.LZ4_COMPRESSION);
    }

    /**
     * Tables with long runs of deletions are compacted immediately, so that the space of compacted history is reclaimed
     * without waiting for later writes to the same keys.
     */
    private Options denseDeletions() {
        TablePropertiesCollectorFactory dense =
                keep(TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                        DELETIONS_WINDOW, DELETIONS_TRIGGER, DELETIONS_RATIO));
        Options options = keep(new Options());
        options.setTablePropertiesCollectorFactory(List.of(dense));
        return options;
    }

    private <T extends AbstractNativeReference> T keep(T reference) {
        natives.add(reference);
        return reference;
    }
}
