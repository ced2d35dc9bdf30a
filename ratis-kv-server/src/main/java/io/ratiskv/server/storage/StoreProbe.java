package io.ratiskv.server.storage;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads one row of {@link Family#META} from a store that is not open, without changing any of its files. */
public final class StoreProbe {
    /** Without a limit, RocksDB opens every table first. */
    private static final int OPEN_FILES_MAX = 32;

    private StoreProbe() {}

    /**
     * Returns the row, or null if it is absent or the store has a format that this build does not read.
     *
     * @throws StoreException if the store cannot be read
     */
    public static byte @Nullable [] read(Path store, int newestFormat, byte[] key) {
        RocksDB.loadLibrary();
        try (Options options = new Options().setMaxOpenFiles(OPEN_FILES_MAX);
                RocksDB database = RocksDB.openReadOnly(options, store.toString())) {
            return StoreFormat.isKnown(database.get(StoreFormat.ROW), newestFormat) ? database.get(key) : null;
        } catch (RocksDBException e) {
            throw new StoreException(
                    StoreException.Kind.IO, "the store in " + store + " cannot be read: " + e.getMessage(), e);
        }
    }
}
