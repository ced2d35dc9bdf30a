package io.ratiskv.server.storage;

/**
 * The size of a store, in bytes.
 *
 * @param tableBytes the tables in use; snapshots may pin more
 * @param bufferedBytes the rows that are written but not yet flushed to a table
 * @param compactingBytes the tables being rewritten, which may temporarily need as much space again
 */
public record StoreSize(long tableBytes, long bufferedBytes, long compactingBytes) {
    public long usedBytes() {
        return tableBytes + bufferedBytes;
    }
}
