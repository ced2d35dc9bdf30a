package io.ratiskv.server.storage;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** A RocksDB iterator together with its bounds, whose native memory it refers to until it is closed. */
final class BoundedIterator implements AutoCloseable {
    private final Slice lower;
    private final @Nullable Slice upper;
    private final ReadOptions options;
    private final RocksIterator rows;

    BoundedIterator(RocksDB database, ColumnFamilyHandle family, ReadOptions at, byte[] from, byte @Nullable [] to) {
        this.lower = new Slice(from);
        // Clients may send a range that ends before it begins, for which RocksDB's behavior is undefined.
        this.upper = to == null ? null : new Slice(Arrays.compareUnsigned(from, to) <= 0 ? to : from);
        this.options = new ReadOptions(at).setIterateLowerBound(lower);
        if (upper != null) {
            options.setIterateUpperBound(upper);
        }
        this.rows = database.newIterator(family, options);
    }

    RocksIterator rows() {
        return rows;
    }

    @Override
    public void close() {
        rows.close();
        options.close();
        lower.close();
        if (upper != null) {
            upper.close();
        }
    }
}
