package io.ratiskv.server.storage;

import io.ratiskv.protocol.platform.Threads;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB database that holds a member's state.
 *
 * <p>Thread: any; {@link #write} from one thread at a time. {@link StoreGate} prevents the use of native memory after
 * {@link #close}. Cursors and snapshots that are still open are closed with the store.
 */
public final class RocksStore implements StoreReader, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RocksStore.class);
    private static final int BUFFER_BYTES_MIN = 16 * 1024;

    /** Larger buffers are not kept from one batch to the next. */
    private static final int BUFFER_BYTES_MAX = 8 * 1024 * 1024;

    private static final long IDLE_SECONDS = 10;
    private static final int TASKS_MAX = 1_024;

    private final StoreDirectory directory;
    private final StoreConfig config;
    private final StoreOptions options;
    private final RocksDB database;
    private final Map<Family, ColumnFamilyHandle> families = new EnumMap<>(Family.class);
    private final int[] familyIds = new int[Family.values().length];
    private final WriteOptions writeOptions;
    private final ReadOptions readOptions;
    private final StoreGate gate = new StoreGate();
    private final OpenReaders readers;
    private final AtomicReference<byte @Nullable []> spareBuffer = new AtomicReference<>();
    private final StoreSpace space;
    private final WriteThrottle throttle;
    private final Backlog backlog;
    private volatile Prefetcher prefetcher =
            new Prefetcher(threads("prefetch", Prefetcher.THREADS), System::nanoTime, Prefetcher.BYTES_MAX);

    private RocksStore(
            StoreDirectory directory,
            StoreConfig config,
            StoreOptions options,
            RocksDB database,
            List<ColumnFamilyHandle> handles) {
        this.directory = directory;
        this.config = config;
        this.options = options;
        this.database = database;
        this.writeOptions = options.write();
        this.readOptions = options.read();
        for (Family family : Family.values()) {
            ColumnFamilyHandle handle = handles.get(family.position());
            families.put(family, handle);
            familyIds[family.position()] = handle.getID();
        }
        this.readers = new OpenReaders(this, database, gate.shared());
        this.space = new StoreSpace(this, database, options);
        this.throttle = new WriteThrottle(space::writeRateMax, System::nanoTime, LockSupport::parkNanos);
        this.backlog = new Backlog(config.backlogBytes(), this::newBatch, this::writeNow, threads("rows", 1));
    }

    /** Threads that terminate by themselves when idle, so they are also available to a store that is closing. */
    private static Executor threads(String name, int count) {
        // A task may be discarded, because the thread that needs its result runs it itself.
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                count,
                count,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(TASKS_MAX),
                Threads.named(name),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /**
     * Opens what is there, or makes an empty store.
     *
     * @throws StoreException if it is flagged corrupt, has an unknown format, is open elsewhere or cannot be read
     */
    public static RocksStore open(Path path, StoreConfig config) {
        return open(path, config, StoreFormat.OLDEST);
    }

    /**
     * As above.
     *
     * @param newestFormat newest format of a store that the caller reads
     */
    public static RocksStore open(Path path, StoreConfig config, int newestFormat) {
        StoreDirectory directory = new StoreDirectory(path);
        return open(directory, config, newestFormat, directory::freeBytes);
    }

    static RocksStore open(StoreDirectory directory, StoreConfig config, int newestFormat, FreeSpace free) {
        RocksDB.loadLibrary();
        directory.prepare();
        StoreOptions options = options(directory, config, free);
        directory.damage().whenFound(options.gate()::refuseAll);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try {
            RocksDB database = RocksDB.open(options.database(), directory.toString(), options.families(), handles);
            RocksStore store = new RocksStore(directory, config, options, database, handles);
            try {
                StoreFormat.check(store, directory.path(), newestFormat);
                return store;
            } catch (RuntimeException e) {
                store.close();
                throw e;
            }
        } catch (RocksDBException e) {
            directory.damage().close();
            options.close();
            // A newer store may fail to open before its format is read, for example if it has another column family.
            byte[] format = null;
            try {
                format = StoreProbe.read(directory.path(), Integer.MAX_VALUE, StoreFormat.ROW);
            } catch (StoreException unreadable) {
                e.addSuppressed(unreadable);
            }
            StoreFormat.requireKnown(format, directory.path(), newestFormat);
            throw directory.fault("open", e);
        }
    }

    private static StoreOptions options(StoreDirectory directory, StoreConfig config, FreeSpace free) {
        try {
            return new StoreOptions(config, free);
        } catch (RocksDBException e) {
            throw directory.fault("open", e);
        }
    }

    public StoreBatch newBatch() {
        byte[] buffer = spareBuffer.getAndSet(null);
        boolean fits = buffer != null && buffer.length <= BUFFER_BYTES_MAX;
        return new StoreBatch(familyIds, fits ? buffer : new byte[BUFFER_BYTES_MIN]);
    }

    /**
     * Makes the batch visible atomically. It is on disk after the next {@link #flush}. The batch must not be reused.
     */
    public void write(StoreBatch batch) {
        backlog.write(batch);
        spareBuffer.set(batch.buffer());
    }

    /**
     * Like {@link #write}, but the batch is buffered and written together with other batches and with the deferred rows
     * as they are at that time. All reads except {@link #getWritten} see the batch immediately.
     *
     * @param change updates the deferred rows for this batch
     */
    public void writeLater(StoreBatch batch, Runnable change) {
        requireOpen();
        backlog.add(batch, change);
        spareBuffer.set(batch.buffer());
    }

    /** Whose rows are written with what {@link #writeLater} gets. */
    public void writeWith(DeferredRows rows) {
        backlog.with(rows);
    }

    private void writeNow(StoreBatch batch) {
        throttle.pass(batch.sizeBytes());
        enter();
        try (WriteBatch nativeBatch = batch.toNative(this::handleWithId)) {
            database.write(writeOptions, nativeBatch);
        } catch (RocksDBException e) {
            throw fault("write", e);
        } finally {
            exit();
        }
    }

    @Override
    public byte @Nullable [] get(Family family, byte[] key) {
        if (family.isWrittenOnce()) {
            // In this order, because a batch that was buffered before and written meanwhile may have been missed.
            boolean nothingWaited = backlog.isEmpty();
            byte[] row = getWritten(family, key);
            if (row != null || nothingWaited) {
                return row;
            }
        }
        settle();
        return getWritten(family, key);
    }

    /** Reads the row from the database only. For callers that know that no newer row is buffered. */
    public byte @Nullable [] getWritten(Family family, byte[] key) {
        return get(family, readOptions, key);
    }

    @Override
    public StoreCursor cursor(Family family, byte[] from, byte @Nullable [] to) {
        settle();
        return cursor(family, readOptions, from, to);
    }

    /** Returns an empty batch of reads. */
    public Prefetcher.Batch prefetch() {
        return prefetcher.new Batch();
    }

    /** For tests. */
    public void prefetchWith(Prefetcher other) {
        prefetcher = other;
    }

    /** Brings a row's blocks into the cache, and returns its size. */
    public long warm(Family family, byte[] key) {
        byte[] row = getWritten(family, key);
        return row == null ? 0 : row.length;
    }

    /** Like {@link #cursor}, but without the buffered batches. */
    public StoreCursor cursorOverWritten(Family family, byte[] from, byte @Nullable [] to) {
        return cursor(family, readOptions, from, to);
    }

    /** Freezes the store as it is now, for one reader. */
    public StoreSnapshot snapshot() {
        settle();
        enter();
        try {
            return readers.snapshot();
        } finally {
            exit();
        }
    }

    /** Writes all buffered batches to the database. */
    void settle() {
        backlog.settle();
    }

    /** Flushes all column families to disk, as of the same batch. Writes may continue meanwhile. */
    public void flush() {
        settle();
        enter();
        try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
            database.flush(wait, List.copyOf(families.values()));
        } catch (RocksDBException e) {
            throw fault("flush", e);
        } finally {
            exit();
        }
    }

    /** Writes a copy that shares files with this store. The target must not exist, and no write may be in progress. */
    public void checkpoint(Path target) {
        settle();
        enter();
        try (Checkpoint checkpoint = Checkpoint.create(database)) {
            checkpoint.createCheckpoint(target.toString());
        } catch (RocksDBException e) {
            throw fault("checkpoint", e);
        } finally {
            exit();
        }
    }

    /**
     * Reads every row of every family, and so checks the checksums of all blocks.
     *
     * @return how many rows there are
     */
    public long readAll() {
        long rows = 0;
        for (Family family : Family.values()) {
            try (StoreCursor cursor = cursorOverAll(family)) {
                for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
                    rows++;
                }
            }
        }
        return rows;
    }

    /** What it takes, and how it gets smaller. */
    public StoreSpace space() {
        return space;
    }

    public StoreDamage damage() {
        return directory.damage();
    }

    /** Bytes of the files on disk. */
    public long diskBytes() {
        return directory.sizeBytes();
    }

    /**
     * Flushes and closes the store. Waits for operations in progress, but not for open cursors and snapshots.
     *
     * @throws StoreException if an operation did not finish in time; the store then stays open, because closing it
     *     during an operation would crash the process
     */
    @Override
    public void close() {
        if (gate.isClosed()) {
            return;
        }
        // A running compaction would delay closing until it has finished.
        space.cancelCompactions();
        try {
            // Only for a faster restart: what it leaves out is applied again from the Raft log.
            flush();
        } catch (StoreClosedException e) {
            return; // another thread closed it
        } catch (StoreException e) {
            LOG.warn("What was written last is applied again after the next start: {}", e.getMessage());
        }
        if (!gate.close(config.closeWait(), this::free)) {
            throw new StoreException(
                    StoreException.Kind.IO,
                    "an operation on " + directory + " did not end within " + config.closeWait());
        }
    }

    private void free() {
        directory.damage().close();
        readers.closeAll();
        families.values().forEach(ColumnFamilyHandle::close);
        database.close();
        options.close();
    }

    byte @Nullable [] get(Family family, ReadOptions at, byte[] key) {
        enter();
        try {
            return database.get(handle(family), at, key);
        } catch (RocksDBException e) {
            throw readFault(e);
        } finally {
            exit();
        }
    }

    StoreCursor cursor(Family family, ReadOptions at, byte[] from, byte @Nullable [] to) {
        enter();
        try {
            return readers.cursor(handle(family), at, from, to);
        } finally {
            exit();
        }
    }

    /**
     * @throws StoreClosedException if the store is closed; for callers that would otherwise respond without reading it
     */
    public void requireOpen() {
        gate.requireOpen();
    }

    /** See {@link StoreGate#enter}. */
    void enter() {
        gate.enter();
    }

    void exit() {
        gate.exit();
    }

    StoreException fault(String doing, RocksDBException cause) {
        return directory.fault(doing, cause);
    }

    StoreException readFault(RocksDBException cause) {
        return directory.readFault(cause);
    }

    Collection<ColumnFamilyHandle> handles() {
        return families.values();
    }

    private ColumnFamilyHandle handleWithId(int id) {
        return families.entrySet().stream()
                .filter(family -> familyIds[family.getKey().position()] == id)
                .findFirst()
                .orElseThrow()
                .getValue();
    }

    ColumnFamilyHandle handle(Family family) {
        ColumnFamilyHandle handle = families.get(family);
        if (handle == null) {
            throw new IllegalStateException("no such family: " + family);
        }
        return handle;
    }
}
