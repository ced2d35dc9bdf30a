package io.ratiskv.server.storage;

/**
 * Rows that change so often that they are not put into every batch, but only once into the combined write of several
 * batches. See {@link RocksStore#writeLater}.
 *
 * <p>Thread: one at a time; called by the thread that triggers the write.
 */
public interface DeferredRows {
    /** There are none. */
    DeferredRows NONE = new DeferredRows() {
        @Override
        public void addTo(StoreBatch batch) {
            // nothing to add
        }

        @Override
        public void written() {
            // nothing was
        }

        @Override
        public long sizeBytes() {
            return 0;
        }
    };

    /** Puts in, as they are now, those that have changed since this was called last. */
    void addTo(StoreBatch batch);

    /** All that was ever added is in the store. They may have changed since. */
    void written();

    /** The approximate number of bytes that they would add. */
    long sizeBytes();
}
