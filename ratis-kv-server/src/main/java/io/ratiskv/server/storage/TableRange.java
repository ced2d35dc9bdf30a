package io.ratiskv.server.storage;

import org.jspecify.annotations.Nullable;

/**
 * A range of the keys of one column family.
 *
 * @param to where the next range begins; null for the last range
 * @param bytes the size of the tables that begin in the range
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or modified
public record TableRange(byte[] from, byte @Nullable [] to, long bytes) {
    public TableRange followedBy(TableRange next) {
        return new TableRange(from, next.to, bytes + next.bytes);
    }
}
