package io.ratiskv.server.mvcc;

import io.ratiskv.server.storage.StoreCursor;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * An event without the state that it superseded, read from {@code changes} without copying that state, however large it
 * is. One instance is reused for successive events.
 */
final class ChangeHead {
    /** Of nearly all events this is everything but the state. */
    private static final int PREFIX_BYTES = 256;

    private byte[] prefix = new byte[PREFIX_BYTES];
    private int rowBytes;
    private int beforeBytes;
    private byte kind;
    private byte[] key = RowCodec.NOTHING;
    private long movedRevision;

    /** Reads the event at the cursor's position. */
    void read(StoreCursor changes) {
        rowBytes = changes.rowPrefix(prefix);
        int headBytes = ChangeRow.headBytes(prefix, rowBytes);
        // One byte more: the flags of the superseded state.
        if (headBytes >= prefix.length) {
            prefix = new byte[headBytes + 1];
            changes.rowPrefix(prefix);
        }
        kind = prefix[0];
        movedRevision =
                ChangeRow.holdsBefore(kind) ? 0 : ByteBuffer.wrap(prefix).getLong(1);
        key = Arrays.copyOfRange(prefix, ChangeRow.keyOffset(kind), headBytes);
        beforeBytes = rowBytes == headBytes || RowCodec.isTombstone(prefix[headBytes]) ? 0 : rowBytes - headBytes;
    }

    /** With the state. */
    int rowBytes() {
        return rowBytes;
    }

    /** What reading it is charged: its key, and the superseded row if it holds one that is no tombstone. */
    int readBytes() {
        return key.length + beforeBytes;
    }

    /** Whether the key existed, so that its previous row is still in some table of the newest states. */
    boolean replacesRow() {
        return beforeBytes > 0 || movedRevision > 0;
    }

    boolean deletes() {
        return ChangeRow.deletes(kind);
    }

    /** As {@link ChangeRow#signposted}. */
    boolean signposted() {
        return ChangeRow.signposted(kind);
    }

    byte[] key() {
        return key;
    }

    /**
     * The revision under which the superseded state is stored in {@code versions}; 0 if it is not there, or there was
     * none.
     */
    long movedRevision() {
        return movedRevision;
    }
}
