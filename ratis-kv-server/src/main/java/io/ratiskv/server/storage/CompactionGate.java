package io.ratiskv.server.storage;

import java.io.IOException;
import org.rocksdb.Env;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a compaction start only if a second copy of all its input would fit into the free disk space. A compaction frees
 * nothing until it has finished, and one that fills the disk also fails a concurrent flush, which stops the store.
 * Very small compactions may use the reserve, because every snapshot adds tiny tables that would otherwise accumulate.
 *
 * <p>Before each compaction, RocksDB asks its {@link SstFileManager} whether the tables, the input of running
 * compactions, this compaction's input and a buffer stay within a limit. The limit is therefore set out of reach, and
 * several times a second the buffer is set to the difference between it and the free space. RocksDB could instead call
 * back when compactions start and end, but a process that halts while a RocksDB thread is calling into Java deadlocks
 * with that thread.
 *
 * <p>Thread: any.
 */
final class CompactionGate implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(CompactionGate.class);
    private static final long BOUND_BYTES = 1L << 60;

    /** A compaction is very small if it is within both this size and this fraction of the free space. */
    private static final long SMALL_BYTES = 1 << 20;

    private static final long SMALL_SHARE = 64;

    private final SstFileManager tables;
    private final FreeSpace free;
    private boolean bounded;
    private boolean refusesAll;

    CompactionGate(FreeSpace free) throws RocksDBException {
        this.tables = new SstFileManager(Env.getDefault());
        this.free = free;
    }

    SstFileManager tables() {
        return tables;
    }

    /**
     * Makes compactions leave this many bytes free from now on. They are unrestricted before the first call.
     *
     * @param runningBytes the input of running compactions. RocksDB counts it as freed when a compaction ends, but
     *     snapshots may still pin it, so it is treated as used until the next call
     */
    synchronized void leave(long bytes, long runningBytes) {
        if (refusesAll) {
            return;
        }
        long left;
        try {
            long unused = Math.max(0, free.bytes() - runningBytes);
            left = Math.max(unused - bytes, Math.min(SMALL_BYTES, unused / SMALL_SHARE));
        } catch (IOException e) {
            LOG.warn("The space for compactions is unknown, so none starts: {}", e.toString());
            left = 0;
        }
        tables.setCompactionBufferSize(BOUND_BYTES - tables.getTotalSize() - Math.min(left, BOUND_BYTES / 2));
        if (!bounded) {
            tables.setMaxAllowedSpaceUsage(BOUND_BYTES);
            bounded = true;
        }
    }

    /**
     * Lets no compaction start any more. One that reads a damaged block makes RocksDB refuse all writes until it is
     * opened again, and RocksDB cannot exclude a single table. Turning {@code paranoid_checks} off would not do,
     * because failed flushes would then be ignored too.
     */
    synchronized void refuseAll() {
        refusesAll = true;
        tables.setCompactionBufferSize(BOUND_BYTES);
        tables.setMaxAllowedSpaceUsage(BOUND_BYTES);
    }

    @Override
    public void close() {
        tables.close();
    }
}
