package io.ratiskv.server.storage;

import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures an open store's use of memory and disk, and reclaims space.
 *
 * <p>Thread: any.
 */
public final class StoreSpace {
    private static final Logger LOG = LoggerFactory.getLogger(StoreSpace.class);

    private final RocksStore store;
    private final RocksDB database;
    private final StoreOptions options;
    private final TableSum compacting = new TableSum(System::nanoTime);

    StoreSpace(RocksStore store, RocksDB database, StoreOptions options) {
        this.store = store;
        this.database = database;
        this.options = options;
    }

    /** What it takes now. Asks the database, not the disk. */
    public StoreSize size() {
        store.enter();
        try {
            return currentSize();
        } catch (RocksDBException e) {
            throw store.fault("inspect", e);
        } finally {
            store.exit();
        }
    }

    /** How it is now. Asks the database, not the disk. */
    public StoreStatistics figures() {
        store.enter();
        try {
            long levelZero = 0;
            for (ColumnFamilyHandle family : store.handles()) {
                levelZero += levelZeroTables(family);
            }
            return new StoreStatistics(
                    currentSize(),
                    // One cache for all families.
                    database.getLongProperty("rocksdb.block-cache-usage"),
                    database.getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes"),
                    database.getLongProperty("rocksdb.num-running-compactions"),
                    levelZero,
                    database.getLongProperty("rocksdb.is-write-stopped") != 0
                            || currentWriteRateMax() != WriteThrottle.UNLIMITED);
        } catch (RocksDBException e) {
            throw store.fault("inspect", e);
        } finally {
            store.exit();
        }
    }

    /** The approximate size of the rows in [from, to), flushed or not, estimated from the tables' indexes. */
    public long approximateBytes(Family family, byte[] from, byte[] to) {
        store.settle();
        return approximateWrittenBytes(family, from, to);
    }

    /**
     * Like {@link #approximateBytes}, but never waits for a write. It omits the buffered batches, which hold about twice
     * {@link StoreConfig#backlogBytes} at most. It may still open tables and read their indexes from the disk.
     */
    public long approximateWrittenBytes(Family family, byte[] from, byte[] to) {
        store.enter();
        try (Slice begin = new Slice(from);
                Slice end = new Slice(to)) {
            long[] sizes = database.getApproximateSizes(
                    store.handle(family),
                    List.of(new Range(begin, end)),
                    SizeApproximationFlag.INCLUDE_FILES,
                    SizeApproximationFlag.INCLUDE_MEMTABLES);
            return sizes[0];
        } finally {
            store.exit();
        }
    }

    /**
     * From now on, a compaction starts only if its input fits into the free space that remains after this reserve and
     * the unflushed rows. Call it several times a second. Compactions are unrestricted before the first call.
     */
    public void leaveFree(long reserveBytes) {
        store.enter();
        try {
            long buffered = database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables");
            options.gate().leave(reserveBytes + buffered, compactingBytes());
        } catch (RocksDBException e) {
            throw store.fault("inspect", e);
        } finally {
            store.exit();
        }
    }

    /** Names of the tables in use. Not for every moment: there may be thousands. */
    public Set<String> tables() {
        store.enter();
        try {
            return database.getLiveFilesMetaData().stream()
                    .map(LiveFileMetaData::fileName)
                    .collect(Collectors.toSet());
        } finally {
            store.exit();
        }
    }

    /** Divides all keys into adjacent ranges, at the first key of each table. */
    public List<TableRange> ranges(Family family) {
        NavigableMap<byte[], Long> sizes = new TreeMap<>(Arrays::compareUnsigned);
        sizes.put(new byte[0], 0L);
        store.enter();
        try {
            database.getColumnFamilyMetaData(store.handle(family)).levels().stream()
                    .flatMap(level -> level.files().stream())
                    .forEach(table -> sizes.merge(table.smallestKey(), table.size(), Long::sum));
        } finally {
            store.exit();
        }
        return sizes.entrySet().stream()
                .map(start -> new TableRange(start.getKey(), sizes.higherKey(start.getKey()), start.getValue()))
                .toList();
    }

    /**
     * Rewrites the column family without its deleted rows, in steps and as far as space allows. Reads and writes
     * continue.
     *
     * @return whether it completed; false if the store is closing or damaged, or there was no space for the next step
     */
    public boolean compact(Family family) {
        return compact(family, new byte[0], null);
    }

    /** As above, for the tables with keys in [first, last]; null means no upper bound. */
    public boolean compact(Family family, byte[] first, byte @Nullable [] last) {
        if (store.damage().found().isPresent()) {
            return false;
        }
        store.settle();
        store.enter();
        try {
            database.compactRange(
                    store.handle(family), first.length == 0 ? null : first, last, options.manualCompaction());
            return true;
        } catch (RocksDBException e) {
            if (isGivenUp(e)) {
                LOG.info("{} was not compacted: {}", family.diskName(), e.getMessage());
                return false;
            }
            throw store.fault("compact", e);
        } finally {
            store.exit();
        }
    }

    /** See {@link WriteThrottle#rate}. */
    long writeRateMax() {
        store.enter();
        try {
            return currentWriteRateMax();
        } catch (RocksDBException e) {
            throw store.fault("inspect", e);
        } finally {
            store.exit();
        }
    }

    private long currentWriteRateMax() throws RocksDBException {
        long tables = 0;
        long pendingBytes = 0;
        for (ColumnFamilyHandle family : store.handles()) {
            tables = Math.max(tables, levelZeroTables(family));
            pendingBytes = Math.max(
                    pendingBytes, database.getLongProperty(family, "rocksdb.estimate-pending-compaction-bytes"));
        }
        return WriteThrottle.rate(tables, pendingBytes);
    }

    private long levelZeroTables(ColumnFamilyHandle family) throws RocksDBException {
        return Long.parseLong(database.getProperty(family, "rocksdb.num-files-at-level0"));
    }

    private StoreSize currentSize() throws RocksDBException {
        return new StoreSize(
                database.getAggregatedLongProperty("rocksdb.live-sst-files-size"),
                database.getAggregatedLongProperty("rocksdb.cur-size-all-mem-tables"),
                compactingBytes());
    }

    private long compactingBytes() throws RocksDBException {
        return database.getLongProperty("rocksdb.num-running-compactions") == 0
                ? 0
                : compacting.of(() -> database.getLiveFilesMetaData().stream()
                        .mapToLong(table -> table.beingCompacted() ? table.size() : 0)
                        .toArray());
    }

    void cancelCompactions() {
        options.cancelCompactions();
    }

    // RocksDB aborts a compaction for lack of space and keeps running; only a failed write stops it.
    private static boolean isGivenUp(RocksDBException e) {
        Status status = e.getStatus();
        return status != null
                && (status.getSubCode() == Status.SubCode.NoSpace
                        || (status.getCode() != Status.Code.Corruption && status.getCode() != Status.Code.IOError));
    }
}
