package io.ratiskv.server.space;

import io.ratiskv.server.storage.StoreSize;

/**
 * A measurement of a member's space, in bytes.
 *
 * @param usedBytes the size of the database: its tables, and the rows not yet flushed to one
 * @param bufferedBytes the part of that which is not flushed yet, and will still need disk space
 * @param compactingBytes the tables being rewritten, which may need as much space again
 * @param freeBytes the free disk space, less {@code compactingBytes}
 * @param totalBytes the size of the disk
 */
public record SpaceMeasurement(
        long usedBytes, long bufferedBytes, long compactingBytes, long freeBytes, long totalBytes) {
    /** With a newer measurement of the store; what the disk has free stays. */
    public SpaceMeasurement withStore(StoreSize store) {
        return new SpaceMeasurement(store.usedBytes(), store.bufferedBytes(), compactingBytes, freeBytes, totalBytes);
    }
}
