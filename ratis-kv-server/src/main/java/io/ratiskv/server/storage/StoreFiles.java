package io.ratiskv.server.storage;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the files of a store or checkpoint against the checksums that RocksDB computed when it wrote them. A checksum
 * that is computed later from the file itself proves nothing about earlier damage.
 *
 * <p>Each method throws {@link DamagedFileException} if the file is damaged, and {@link FileSystemException} if it could
 * not be examined, for example for lack of file handles.
 *
 * <p>Thread: any.
 */
public final class StoreFiles {
    private static final Logger LOG = LoggerFactory.getLogger(StoreFiles.class);

    /** The partitions of a filter are verified only when they are loaded into a cache, which need not retain them. */
    private static final long CACHE_BYTES = 1 << 20;

    private static final int OPEN_FILES_MAX = 20;

    private StoreFiles() {}

    public static boolean isTable(String fileName) {
        return fileName.endsWith(".sst");
    }

    /** Reads and verifies every block of a table. */
    public static void verifyTable(Path table) throws IOException {
        verifyTable(table, false);
    }

    /** Like {@link #verifyTable}, but bypasses the page cache if the file system supports that. */
    public static void verifyTableOnDisk(Path table) throws IOException {
        try {
            verifyTable(table, true);
        } catch (FileSystemException notDirect) {
            LOG.debug("{} is read through the page cache: {}", table, notDirect.toString());
            verifyTable(table, false);
        }
    }

    /** Reads and verifies the file {@code MANIFEST} of a checkpoint, which lists its tables. */
    public static void verifyTableList(Path checkpoint) throws IOException {
        RocksDB.loadLibrary();
        try (Options options = new Options()) {
            // Opens only the smallest column family, but reads the records of all. It writes nothing.
            RocksDB.openReadOnly(options.setMaxOpenFiles(OPEN_FILES_MAX), checkpoint.toString())
                    .close();
        } catch (RocksDBException e) {
            throw explain(checkpoint, e);
        }
    }

    private static void verifyTable(Path table, boolean direct) throws IOException {
        RocksDB.loadLibrary();
        try (Cache cache = new LRUCache(CACHE_BYTES, 0);
                BloomFilter filter = new BloomFilter();
                Options options = new Options()) {
            options.setUseDirectReads(direct)
                    .setTableFormatConfig(StoreOptions.tables(cache).setFilterPolicy(filter));
            try (SstFileReader reader = new SstFileReader(options)) {
                reader.open(table.toString());
                reader.verifyChecksum();
            }
        } catch (RocksDBException e) {
            throw explain(table, e);
        }
    }

    private static IOException explain(Path file, RocksDBException cause) {
        Status status = cause.getStatus();
        String message = String.valueOf(cause.getMessage());
        // EIO is how a disk reports a sector that it cannot read.
        if (status == null || (status.getCode() == Status.Code.IOError && !message.contains("Input/output error"))) {
            FileSystemException notExamined = new FileSystemException(file.toString(), null, message);
            notExamined.initCause(cause);
            return notExamined;
        }
        return new DamagedFileException(file + " is damaged: it does not match its checksum (" + message + ").", cause);
    }
}
